#!/usr/bin/env python3
"""grpcurl, which learns everything from the server, and curl over HTTP/2, against a running Writ.

    grpcurl_test.py WRIT
"""

import json
import re
import subprocess
import sys
import unittest
from pathlib import Path

import runtimes
from with_writ import WritServer

GRPCURL = "github.com/fullstorydev/grpcurl/cmd/grpcurl@v1.9.3"
SERVICE = "flyteidl2.settings.SettingsService"
FLOW = Path(__file__).parents[1] / "acceptance" / "settings" / "flow"


def run(*command):
    return subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)


class Grpcurl(unittest.TestCase):
    writ = None
    grpcurl = None
    tls = False

    def call(self, writ, *asked, message=None):
        trust, address = (["-cacert", writ.authority], writ.tls_address) if self.tls else (["-plaintext"], writ.url.removeprefix("http://"))
        return run(self.grpcurl, *trust, "-d", json.dumps(message or {}), address, *asked)

    def test_services_and_messages_are_described(self):
        self.assertIn(SERVICE, self.call(self.writ, "list").stdout.split())
        done = self.call(self.writ, "describe", f"{SERVICE}.GetSettings")
        self.assertIn("rpc GetSettings ( .flyteidl2.settings.GetSettingsRequest )", done.stdout, done.stderr)

    def test_the_customer_flow_holds(self):
        files = sorted(FLOW.glob("*.json"))
        self.assertEqual(len(files), 8)
        with self.writ.beside(tls=self.tls) as writ:
            for file in files:
                step = json.loads(file.read_text())
                done = self.call(writ, f"{SERVICE}/{step['method']}", message=step["request"])
                self.assertEqual(done.returncode, 0, done.stderr)
                self.assertEqual(json.loads(done.stdout), step["response"], file)

    def test_a_failed_call_names_its_code(self):
        done = self.call(self.writ, f"{SERVICE}/UpdateSettings",
                         message={"key": {"domain": "nowhere"}, "settings": {}, "version": 1})
        self.assertIn("Code: NotFound\n  Message: settings not found: v1::nowhere:\n", done.stderr)

    def test_health_needs_no_files(self):
        done = self.call(self.writ, "grpc.health.v1.Health/Check")
        self.assertEqual(json.loads(done.stdout), {"status": "SERVING"}, done.stderr)


class GrpcurlOverTls(Grpcurl):
    tls = True


class Curl(unittest.TestCase):
    writ = None

    def test_http_2_answers_as_http_1_1(self):
        def ask(server, option, path, *more):
            done = run("curl", "-sS", "--cacert", self.writ.authority, option, "-w", "\n%{http_version} %{http_code}", *more,
                       f"{server}{path}")
            body, outcome = done.stdout.rsplit("\n", 1)
            return body, outcome.split(), done.stderr

        json_call = ("-H", "Content-Type: application/json", "-d", '{"key": {"domain": "production"}}')
        for path, more in (("/healthz", ()), (f"/{SERVICE}/GetSettings", json_call), ("/nothing", ())):
            for server, option in ((self.writ.url, "--http2-prior-knowledge"), (f"https://{self.writ.tls_address}", "--http2")):
                with self.subTest(path=path, option=option):
                    old, (version, status), _ = ask(server, "--http1.1", path, *more)
                    new, outcome, error = ask(server, option, path, *more)
                    self.assertEqual((version, outcome), ("1.1", ["2", status]), error)
                    self.assertEqual(new, old)

    def test_an_upgrade_is_declined_and_the_request_answered(self):
        done = run("curl", "-sS", "--http2", "-w", "\n%{http_version}", f"{self.writ.url}/healthz")
        self.assertEqual(done.stdout.rsplit("\n", 1)[1], "1.1", done.stderr)


def installed_grpcurl():
    go, environment = runtimes.need_go("1.24")
    return runtimes.installed("grpcurl", GRPCURL, lambda folder: runtimes.run_installer(
        [go, "install", GRPCURL], cwd=folder, env={**environment, "GOBIN": str(folder)})) / "grpcurl"


def main():
    runtimes.end_on_signals()
    program = sys.argv.pop(1)
    if not re.search(r"\bHTTP2\b", run(runtimes.need("curl", "install curl"), "--version").stdout):
        runtimes.skip("this curl does not speak HTTP/2: install another")
    Grpcurl.grpcurl = installed_grpcurl()
    with WritServer(program, tls=True) as writ:
        Grpcurl.writ = Curl.writ = writ
        return unittest.main(verbosity=2, exit=False).result.wasSuccessful()


if __name__ == "__main__":
    sys.exit(0 if main() else 1)
