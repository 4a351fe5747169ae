"""A test case with a database of its own, a token file with the admin `root`, and any number of servers."""

import collections
import contextlib
import http.client
import json
import os
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

import runtimes
from with_writ import WritServer

ACCESS = "/writ.identity.v1.AccessService/"
AUDIT = "/writ.audit.v1.AuditService/"
SETTINGS = "/flyteidl2.settings.SettingsService/"
WHO = "/writ.identity.v1.IdentityService/WhoAmI"
NOTES = "/apis/acme.example/v1/namespaces/team/notes"
# The documented bound on a revocation. A server that is slower must refuse, so sleeping this long is no race.
REVOCATION_SECONDS = 1.05

Response = collections.namedtuple("Response", "status text headers")


def lifetimes():
    """Seconds for something that must not expire before a step has ended. Repeat the step with the next one if it did."""
    yield from (1, 2, 4, 8, 16, 32)
    raise AssertionError("every lifetime passed before the step had ended")


def frame(message):
    data = message if isinstance(message, bytes) else json.dumps(message).encode()
    return b"\0" + len(data).to_bytes(4, "big") + data


@contextlib.contextmanager
def opened(server, path, token=None, body=None, headers=None, method=None):
    with contextlib.closing(http.client.HTTPConnection(server.url.removeprefix("http://"), timeout=40)) as connection:
        fields = {"Content-Type": "application/connect+json" if isinstance(body, bytes) else "application/json"}
        if token:
            fields["Authorization"] = f"Bearer {token}"
        data = json.dumps(body) if isinstance(body, dict) else body
        connection.request(method or ("GET" if body is None else "POST"), path, data, fields | (headers or {}))
        yield connection.getresponse()


def send(*arguments, **options):
    with opened(*arguments, **options) as response:
        return Response(response.status, response.read().decode(errors="replace"), response.headers)


class Installation(unittest.TestCase):
    host = None  # the server whose private PostgreSQL holds every test's database

    def setUp(self):
        self.home = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="writ_identity_")))
        self.database = self.host.beside().conninfo()
        self.file = self.home / "tokens.json"
        self.server = self.root = None
        self.root = self.file_token("root", "admin", "*")

    def serve(self, *flags, file=None, database=None, tls=False):
        """The first one becomes `self.server`."""
        flags = ("--token-file", file or self.file, *flags)
        server = self.enterContext(WritServer(self.host.program, database or self.database, flags, tls))
        self.server = self.server or server
        return server

    def environment(self, token=None):
        return {"PATH": os.environ["PATH"], "HOME": str(self.home), "WRIT_URL": self.server.url if self.server else "",
                "WRIT_TOKEN": (self.root or "") if token is None else token}

    def writ(self, *arguments, token=None, status=0):
        """Returns standard output, or standard error if the command is to fail."""
        done = subprocess.run([self.host.program, *arguments], env=self.environment(token), cwd=self.home, check=False,
                              capture_output=True, text=True, timeout=120)
        self.assertEqual(done.returncode, status, f"{arguments}: {done.stdout}{done.stderr}")
        return (done.stderr if status else done.stdout).strip()

    def file_token(self, name, role, scope, *more, file=None):
        return self.writ("token", "create", "--token-file", file or self.file, "--name", name, "--role", role, "--scope", scope,
                         *more)

    def issue(self, name, role, scope, *more, **options):
        return self.writ("token", "create", "--url", self.server.url, "--name", name, "--role", role, "--scope", scope, *more,
                         **options)

    def revoke_token(self, name, **options):
        return self.writ("token", "revoke", "--url", self.server.url, name, **options)

    def call(self, path, body, token=None, server=None):
        response = send(server or self.server, path, token or self.root, body)
        self.assertIn(response.status, (200, 201), response.text)
        return json.loads(response.text)

    def who(self, token, server=None):
        return self.call(WHO, {}, token, server)

    def accepts(self, token, server=None):
        return send(server or self.server, WHO, token, {}).status == 200

    def assert_refused(self, token, status, cause, server=None):
        response = send(server or self.server, WHO, token, {})
        self.assertEqual(response.status, status, response.text)
        self.assertIn(cause, json.loads(response.text)["message"])

    def changes(self):
        return self.call(AUDIT + "ListChanges", {"oldestFirst": True, "pageSize": 500}).get("changes", [])

    def sql(self, statement, database=None):
        return subprocess.run(["psql", "-XAtq", "-v", "ON_ERROR_STOP=1", database or self.database], input=statement, check=True,
                              stdout=subprocess.PIPE, text=True).stdout.strip()

    def eventually(self, condition):
        deadline = time.monotonic() + 40
        while not condition():
            self.assertLess(time.monotonic(), deadline, "the condition never held")
            time.sleep(0.1)


def main():
    """The command line is WRIT [TEST ...]."""
    runtimes.end_on_signals()
    with WritServer(sys.argv.pop(1)) as Installation.host:
        passed = unittest.main(verbosity=2, exit=False).result.wasSuccessful()
    sys.exit(0 if passed else 1)
