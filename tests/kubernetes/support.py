"""A small client of the Kubernetes API, manifests, and a test case with a server of its own."""

import contextlib
import dataclasses
import http.client
import json
import os
import ssl
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from urllib.parse import urlencode, urlsplit

import kubectl_test
import runtimes
from with_writ import WritServer

CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
RULES = "/apis/writ.dev/v1/resourcerules"
CUPS = "/apis/shop.example/v1/namespaces/a/cups"
NAME = "cups.shop.example"
STRING = {"type": "string"}


@dataclasses.dataclass
class Response:
    status: int
    body: dict
    warnings: list


class Client:
    def __init__(self, url, token=None, authority=None):
        self.address = urlsplit(url).netloc
        self.headers = {"Authorization": f"Bearer {token}"} if token else {}
        self.tls = authority and ssl.create_default_context(cafile=authority)
        self.idle = []  # TLS connections, whose handshakes would take most of the time

    @contextlib.contextmanager
    def open(self, method, path, body=None, media=None, **query):
        connection = self.connect()
        media = media or ("json" if method != "PATCH" else "json-patch+json" if isinstance(body, list) else "merge-patch+json")
        connection.request(method, f"{path}?{urlencode(query)}", json.dumps(body) if isinstance(body, dict | list) else body,
                           {**self.headers, "Content-Type": f"application/{media}"})
        response = connection.getresponse()
        yield response
        if self.tls and response.isclosed():
            self.idle.append(connection)
        else:
            connection.close()

    def connect(self):
        with contextlib.suppress(IndexError):
            return self.idle.pop()
        if self.tls:
            return http.client.HTTPSConnection(self.address, context=self.tls, timeout=60)
        return http.client.HTTPConnection(self.address, timeout=60)

    def send(self, *request, **query):
        with self.open(*request, **query) as response:
            return Response(response.status, json.load(response), response.headers.get_all("Warning", []))

    def ok(self, *request, **query):
        response = self.send(*request, **query)
        assert response.status < 300, (request[:2], response)
        return response.body

    def error(self, *request, **query):
        """The status code and the cause."""
        response = self.send(*request, **query)
        return response.status, response.body["details"]["causes"][0]["reason"] if response.status >= 400 else None

    def names(self, path, **query):
        """Of all pages."""
        page = self.ok("GET", path, **query)
        cursor = page["metadata"].get("continue")
        rest = self.names(path, **query | {"continue": cursor}) if cursor else []
        return [one["metadata"]["name"] for one in page["items"]] + rest


def crd(kind="Cup", versions=("v1",), scope="Namespaced", **fields):
    schema = {"type": "object", "properties": {"spec": {"type": "object", "properties": {"text": STRING, **fields}}}}
    return {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
            "metadata": {"name": f"{kind.lower()}s.shop.example"},
            "spec": {"group": "shop.example", "scope": scope, "names": {"kind": kind, "plural": f"{kind.lower()}s"},
                     "versions": [{"name": name, "served": True, "storage": name == versions[0],
                                   "schema": {"openAPIV3Schema": schema}} for name in versions]}}


def rules(**spec):
    return {"apiVersion": "writ.dev/v1", "kind": "ResourceRules", "metadata": {"name": NAME}, "spec": spec}


def cup(name, text="blue", **metadata):
    return {"metadata": {"name": name, **metadata}, "spec": {"text": text}}


class ServerTest(unittest.TestCase):
    host = None  # whose PostgreSQL has a database for each test

    def setUp(self):
        self.place = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.database = self.host.beside().conninfo()
        self.arguments = []
        self.admin = None

    def start(self, *manifests):
        """Another server on this test's database, which declares these in a file."""
        files = ["--definitions", self.file(*manifests).parent, "--apply-definitions"] if manifests else []
        self.server = self.enterContext(WritServer(self.host.program, self.database, [*self.arguments, *files]))
        return Client(self.server.url, self.admin)

    def file(self, *manifests):
        file = Path(tempfile.mkdtemp(dir=self.place)) / "manifests.yaml"
        file.write_text("".join(f"---\n{json.dumps(one)}\n" for one in manifests))
        return file

    def token(self, name, role, scope="*", instance="default"):
        """Call it before `start`."""
        self.arguments = ["--token-file", self.place / "tokens.json"]
        return self.run_program(self.host.program, "token", "create", *self.arguments, "--name", name, "--role", role,
                                "--scope", scope, "--instance", instance).stdout.strip()

    def run_program(self, *command, code=0, **environment):
        done = subprocess.run(command, capture_output=True, text=True, check=False, timeout=90, cwd=self.place,
                              env={**os.environ, **environment})
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done

    def writ(self, *arguments):
        return self.run_program(self.host.program, *arguments, WRIT_URL=self.server.url, WRIT_TOKEN=self.admin or "").stdout

    def kubectl(self, *arguments, code=0):
        url = self.server.url.replace("//", f"//any:{self.admin}@" if self.admin else "//")
        done = self.run_program(kubectl_test.program(37), "--server", url, "--kubeconfig=/dev/null", "--cache-dir=cache",
                                *arguments, code=code)
        return done.stdout + done.stderr

    def sql(self, statement):
        return self.run_program("psql", "-XAtq", "-d", self.database, "-c", statement).stdout.strip()


def main():
    runtimes.end_on_signals()
    kubectl_test.program(37)
    with WritServer(sys.argv.pop(1)) as ServerTest.host:
        unittest.main(verbosity=2)
