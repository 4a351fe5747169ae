"""Seeded random requests for a custom resource. Each is a function of one server's own uids and versions."""

import copy
import dataclasses

from support import STRING, crd

NAMES = ["a", "b", "c", "d"]
TYPE = {"apiVersion": "shop.example/v1", "kind": "Cup"}
INTEGER = {"type": "integer"}
# For each field of the spec: its schema, valid values and invalid ones.
FIELDS = {
    "text": (STRING | {"maxLength": 5, "pattern": "^[^!]*$"}, ["", "blue", "red", "größe"], ["too long", "a!", 1]),
    "size": (INTEGER | {"minimum": 0, "maximum": 9, "default": 1}, [0, 2, 9], [-1, 10, 1.5, "2"]),
    "ratio": ({"type": "number", "nullable": True}, [0.5, 3, None], [True]),
    "color": (STRING | {"enum": ["x", "y"]}, ["x", "y"], ["z"]),
    "port": ({"x-kubernetes-int-or-string": True}, [80, "http"], [[]]),
    "since": (STRING | {"format": "date-time"}, ["2024-02-29T12:00:00Z"], ["2023-02-29T12:00:00Z"]),
    "tags": ({"type": "array", "items": STRING, "maxItems": 3, "x-kubernetes-list-type": "set"}, [[], ["b", "a"]], [["a", "a"]]),
    "parts": ({"type": "array", "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["k"], "items": {
        "type": "object", "required": ["k"], "properties": {"k": STRING, "v": INTEGER | {"default": 7}}}},
        [[{"k": "a"}], [{"k": "b", "v": 1}, {"k": "a", "unknown": 1}]], [[{"v": 1}], [{"k": "a"}, {"k": "a"}]]),
    "free": ({"type": "object", "x-kubernetes-preserve-unknown-fields": True}, [{}, {"a": {"b": [1, None]}}, {"a": None}], [1]),
    "serial": (INTEGER | {"x-kubernetes-validations": [{"rule": "self >= oldSelf"}]}, [1, 2, 3], ["1"]),
    "release": (STRING | {"maxLength": 20, "x-kubernetes-validations": [{"rule": "isSemver(self)"}]}, ["1.2.3"], ["1.2"]),
}
LABEL_SELECTORS = ["a=1", "a==2", "a!=1", "a", "!b", "a in (1,2)", "b notin (1)", "a>1", "b<2", "a=1,b", "a="]
FIELD_SELECTORS = ["metadata.name=a", "metadata.name!=b", "spec.text=blue", "spec.text!=,spec.size=1", "metadata.namespace!=x"]


def definition():
    manifest = crd(**{name: schema for name, (schema, _, _) in FIELDS.items()})
    version = manifest["spec"]["versions"][0]
    version["schema"]["openAPIV3Schema"]["properties"]["spec"]["default"] = {}
    version["schema"]["openAPIV3Schema"]["properties"]["status"] = {"type": "object", "properties": {"size": INTEGER}}
    version["subresources"] = {"status": {}, "scale": {"specReplicasPath": ".spec.size", "statusReplicasPath": ".status.size"}}
    version["selectableFields"] = [{"jsonPath": ".spec.text"}, {"jsonPath": ".spec.size"}]
    return manifest


@dataclasses.dataclass
class Request:
    method: str
    path: str  # below the collection
    body: object = None
    query: dict = dataclasses.field(default_factory=dict)


class Requests:
    """seen: by name, every version that the server has returned. lists: the versions and cursors of its lists."""

    def __init__(self, rng, owners):
        self.rng, self.owners = rng, owners
        self.seen = {name: [] for name in NAMES}
        self.versions, self.cursors = [], []
        self.errors = 0
        self.created = None

    def note(self, request, body):
        if body["kind"] == "Cup" and not request.query.get("dryRun") and body["metadata"]["name"] in NAMES:
            self.seen[body["metadata"]["name"]].append(body)
            self.created = body["metadata"]["name"] if request.method == "POST" else None
        if body["kind"] == "CupList":
            self.versions.append(body["metadata"]["resourceVersion"])
            if cursor := body["metadata"].get("continue"):
                self.cursors.append({"continue": cursor})

    def next(self):
        self.errors = 0
        if self.created:  # stops field tracking, whose timestamps turn no-ops into writes
            return Request("PATCH", f"/{self.created}", {"metadata": {"managedFields": [{}], "annotations": {"new": ""}}})
        kinds = [self.create, self.replace, self.merge_patch, self.json_patch, self.scale, self.delete, self.get, self.list]
        return self.rng.choices(kinds, [3, 3, 4, 3, 1, 2, 1, 3])[0](self.rng.choice(NAMES))

    def pick(self, valid, invalid=()):
        """At most one invalid value in a request: which of two errors is reported is not specified."""
        if invalid and not self.errors and self.rng.random() < 0.06:
            self.errors += 1
            return self.rng.choice(invalid)
        return copy.deepcopy(self.rng.choice(valid))

    def some(self, **choices):
        return {name: self.pick(*values) for name, values in choices.items() if self.rng.random() < 0.25}

    def known(self, name):
        """Usually the newest version."""
        never = {**TYPE, "metadata": {"name": name, "uid": self.owners[0]["uid"], "resourceVersion": "1"}}
        versions = self.seen[name] or [never]
        return copy.deepcopy(self.pick(versions[-1:], versions))

    def write_options(self):
        return self.some(dryRun=[["All"]], fieldValidation=[["Strict", "Warn", "Ignore"]], fieldManager=[["me"]], pretty=[["1"]])

    def content(self, *more):
        spec = self.some(**{name: ([*valid, None], invalid) for name, (_, valid, invalid) in FIELDS.items()}, unknown=[[1]])
        metadata = self.some(labels=([{}, {"a": "1"}, {"a": "2", "b": "1"}, {"a": ""}, None, *more], [{"a b": ""}, {"a": "-"}]),
                             annotations=([{"x.y/z": "any\n"}, None], [{"/": ""}]),
                             finalizers=([[], None, ["x.y/a"], ["x.y/a", "x.y/b"]], [["a b"]]),
                             ownerReferences=[[[], self.owners[:1], self.owners]])
        return {"metadata": metadata, "spec": spec, **self.some(status=([{"size": 1}, {"size": 2}, {}], [{"size": "x"}]))}

    def change(self, name, *more):
        """A path and content. Keeps clear of what ends two ways: see the differences in the manual."""
        content, part = self.content(*more), self.pick(["", "", "/status"])
        if part:
            content = content | {"metadata": self.some(labels=[[{"a": "9"}]]), "spec": self.some(size=[[5]])}
        elif "finalizers" in content["metadata"] and any("deletionTimestamp" in one["metadata"] for one in self.seen[name][-1:]):
            content = {"metadata": {"finalizers": content["metadata"]["finalizers"]}}
        return f"/{name}{part}", content

    def create(self, name):
        body = TYPE | self.content()
        body["metadata"] |= {"name": self.pick([name], ["a b"]), **self.some(namespace=([""], ["other"]))}
        return Request("POST", "", body, self.write_options())

    def replace(self, name):
        known, (path, content) = self.known(name), self.change(name)
        body = known | content | {"metadata": known["metadata"] | content["metadata"]}
        body["metadata"].pop(self.pick(["uid", "managedFields"], ["resourceVersion"]), None)
        return Request("PUT", path, body, self.write_options())

    def merge_patch(self, name):
        path, body = self.change(name, {"a": None})
        body["metadata"] |= self.some(resourceVersion=[[self.known(name)["metadata"]["resourceVersion"]]])
        return Request("PATCH", path, body, self.write_options())

    def json_patch(self, name):
        def step():
            field = self.rng.choice(list(FIELDS))
            return self.rng.choice([
                {"op": "add", "path": f"/spec/{field}", "value": self.pick(*FIELDS[field][1:])},
                {"op": "remove", "path": self.pick([f"/spec/{field}", "/spec/tags/0"])},
                {"op": "replace", "path": "/spec/size", "value": self.rng.randrange(9)},
                {"op": "test", "path": "/spec/size", "value": 1},
                {"op": "add", "path": "/spec/tags/-", "value": self.rng.choice(NAMES)},
                {"op": self.pick(["copy", "move"]), "from": "/spec/size", "path": "/spec/serial"}])

        steps = [step() for _ in range(self.rng.randrange(3))]
        # kube-apiserver also replaces and copies a missing value, against RFC 6902.
        if steps and steps[0]["op"] in ("remove", "move"):
            steps = self.rng.choice([steps[:1], [{"op": "remove", "path": "/metadata/finalizers"}]])
        return Request("PATCH", f"/{name}", steps, self.write_options())

    def scale(self, name):
        metadata = {"name": name, **self.some(resourceVersion=[[self.known(name)["metadata"]["resourceVersion"]]])}
        body = {"apiVersion": "autoscaling/v1", "kind": "Scale", "metadata": metadata,
                "spec": {"replicas": self.pick([0, 3], [10])}}
        return Request(self.pick(["PUT", "PATCH"]), f"/{name}/scale", body, self.write_options())

    def delete(self, name):
        # Foreground and Orphan need the garbage collector, which is no part of kube-apiserver.
        options = self.some(propagationPolicy=[["Background"]], gracePeriodSeconds=[[0, 30]], dryRun=[["All"]])
        if self.rng.random() < 0.5:
            return Request("DELETE", f"/{name}", None, options)
        known = self.known(name)["metadata"]
        body = options | {"preconditions": self.some(uid=[[known["uid"]]], resourceVersion=[[known["resourceVersion"]]])}
        dry_run = {"dryRun": "All"} if "dryRun" in options else {}
        return Request("DELETE", f"/{name}", body | {"dryRun": list(dry_run.values())}, dry_run)

    def get(self, name):
        query = self.some(resourceVersion=[["0", *(one["metadata"]["resourceVersion"] for one in self.seen[name][-3:])]])
        return Request("GET", f"/{name}{self.pick(['', '/status', '/scale'], ['/other'])}", None, query)

    def list(self, _):
        limit = {"limit": self.pick([0, 1, 1, 2, 500], ["x"])}
        if self.cursors and self.rng.random() < 0.4:
            return Request("GET", "", None, self.pick(self.cursors[-3:], [{"continue": "x"}]) | limit)
        query = self.some(labelSelector=(LABEL_SELECTORS, ["a in 1", "a=b=c", "a>x"]),
                          fieldSelector=(FIELD_SELECTORS, ["spec.color=x", "metadata.name"]))
        if self.versions and self.rng.random() < 0.5:
            query |= {"resourceVersion": self.rng.choice(self.versions),
                      "resourceVersionMatch": self.pick(["Exact", "NotOlderThan"])}
        return Request("GET", "", None, query | limit)
