apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name | quote }}
  labels: {{ include "writ.labels" . }}
spec:
  selector: {{ include "writ.labels" . }}
  ports:
    - {name: http, port: 8080, targetPort: http}
