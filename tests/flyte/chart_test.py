#!/usr/bin/env python3
"""Runs the Kubernetes commands of docs/guides/flyte.md against a real kube-apiserver: chart_test.py WRIT

There is no kubelet. The pods are local processes with the environment and files that the Deployment specifies.
"""

import base64
import json
import os
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests/clients"))

import runtimes
from flyte_database import FlyteDatabase, Postgres
from kube_apiserver import KubeApiserver
from writ_node import GPU, Node, settings, until

CHART = "tools/packaging/chart"


class Chart(unittest.TestCase):
    def setUp(self):
        self.place = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.place / "tools").symlink_to(ROOT / "tools")
        self.environment = {"HOME": str(self.place), "KUBECONFIG": str(KUBE.kubeconfig),
                            "PATH": f"{PROGRAM.parent}:{HELM}:{Path(KUBE.kubectl[0]).parent}:{os.environ['PATH']}"}

    def shell(self, command, environment=(), code=0, stdin=""):
        done = subprocess.run(["bash", "-o", "pipefail", "-c", command], cwd=self.place, input=stdin, text=True,
                              env=dict(environment) | self.environment, capture_output=True, timeout=120)
        self.assertEqual(done.returncode, code, f"{command}\n{done.stdout}{done.stderr}")
        return done.stderr if code else done.stdout

    def get(self, kind):
        return json.loads(self.shell(f"kubectl -n flyte get {kind} writ -o json"))

    def start_pod(self, pod, root):
        container, = pod["containers"]
        self.assertEqual(container["args"], ["serve"])
        secret = {name: base64.b64decode(value).decode() for name, value in self.get("secret")["data"].items()}
        for mount in container["volumeMounts"]:
            folder = Path(f"{root}{mount['mountPath']}")
            folder.mkdir(parents=True)
            volume, = (volume for volume in pod["volumes"] if volume["name"] == mount["name"])
            for name, text in secret.items() if "secret" in volume else ():
                (folder / f"..{name}").write_text(text)
                (folder / f"..{name}").chmod(volume["secret"]["defaultMode"])
                (folder / name).symlink_to(f"..{name}")
        environment = {}
        for variable in container["env"]:
            if "value" in variable:
                environment[variable["name"]] = re.sub("^/", f"{root}/", variable["value"])
            elif (source := variable["valueFrom"]["secretKeyRef"])["key"] in secret or not source["optional"]:
                environment[variable["name"]] = secret[source["key"]]
        self.assertEqual(environment.pop("WRIT_LISTEN"), f":{container['ports'][0]['containerPort']}")
        node = self.enterContext(Node(PROGRAM, environment["WRIT_DATABASE_URL"], environment=environment))
        until(node.is_ready)
        for probe in ("livenessProbe", "readinessProbe"):
            node.request(container[probe]["httpGet"]["path"])
        return node

    def test_the_guide_leads_there_in_five_commands_and_back(self):
        blocks = re.findall(r"(?s)```sh\n(.*?)```", (ROOT / "docs/guides/flyte.md").read_text())
        there, back = (block.replace("\\\n", "").replace(" --wait", "").splitlines() for block in blocks)
        token, secret, install, take_over, route = there
        detach, uninstall = back
        postgres = self.enterContext(Postgres())
        flyte = FlyteDatabase(postgres)
        flyte.put({"v1::a:": settings({GPU: "8"})})
        self.environment |= {"WRIT_DB": postgres.create_database(), "FLYTE_DB": flyte.url, "IMAGE": "writ:test"}
        self.shell("kubectl create namespace flyte")
        self.shell(" && ".join((token, secret, install)))
        self.assertEqual(self.shell("kubectl -n flyte get ingress -o name"), "")
        deployment = self.get("deployment")["spec"]
        self.assertEqual(self.get("service")["spec"]["selector"], deployment["template"]["metadata"]["labels"])
        first, second = (self.start_pod(deployment["template"]["spec"], self.place / f"pod{number}")
                         for number in range(deployment["replicas"]))
        self.assertIn("imported 1 ", self.shell(take_over.partition(" -- ")[2], first.environment))
        self.shell(route)
        rule, = self.get("ingress")["spec"]["rules"]
        self.assertEqual([(path["path"], path["backend"]["service"]["name"]) for path in rule["http"]["paths"]],
                         [("/flyteidl2.settings.SettingsService/", "writ")])
        self.shell(f"WRIT_TOKEN=$(cat admin.token) writ set -d a {GPU}=4", second.environment)
        until(lambda: flyte.rows() == {"v1::a:": settings({GPU: "4"})})
        self.shell(detach.partition(" -- ")[2], second.environment)
        self.shell(uninstall)
        flyte.put({"v1::a:": {}})
        self.assertEqual(self.shell("kubectl -n flyte get ingress,deployment,service,pdb -o name"), "")

    def test_every_value_renders_to_valid_objects_under_the_restricted_pod_security_standard(self):
        self.shell("kubectl create namespace strict && kubectl label namespace strict pod-security.kubernetes.io/warn=restricted")
        values = {"image": "writ:test", "imagePullSecrets": [{"name": "pull"}], "podAnnotations": {"a": "b: c"},
                  "env": {"WRIT_MAX_BODY_BYTES": 8388608, "WRIT_REQUIRE_REASON": True},
                  "ingress": {"host": "flyte.example", "className": "nginx", "tlsSecret": "tls", "annotations": {"order": "1"}}}
        rendered = self.shell(f"helm template writ {CHART} -f -", stdin=json.dumps(values))
        self.assertIn('value: "8388608"', rendered)
        validate = "kubectl -n strict create --dry-run=server --validate=strict --warnings-as-errors -o name -f -"
        self.assertEqual(len(self.shell(validate, stdin=rendered).split()), 4)
        self.assertIn("PodSecurity", self.shell(validate, code=1, stdin=rendered.replace("runAsNonRoot: true", "")))
        self.assertIn("set image", self.shell(f"helm template writ {CHART}", code=1))
        self.assertIn("hots", self.shell(f"helm template writ {CHART} --set image=writ,ingress.hots=x", code=1))


if __name__ == "__main__":
    runtimes.end_on_signals()
    PROGRAM = Path(sys.argv.pop(1)).resolve()
    HELM = runtimes.installed_conda_packages("helm", "kubernetes-helm=4.2.0")
    with KubeApiserver() as KUBE:
        unittest.main(verbosity=2)
