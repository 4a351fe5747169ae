{{- define "writ.labels" -}}
{{ dict "app.kubernetes.io/name" "writ" "app.kubernetes.io/instance" .Release.Name | toJson }}
{{- end }}
