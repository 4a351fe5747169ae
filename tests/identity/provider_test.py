"""A real provider on loopback: the console in Chromium, `writ login`, and its ID token in kubectl and Flyte's CLI."""

import concurrent.futures
import json
import shutil
import subprocess
import tempfile
from pathlib import Path

import flyte_cli_test
import kubectl_test
import notes
import runtimes
from installation import Installation, main
from proxy import NGINX, proxy

HERE = Path(__file__).parent


def provider_packages():
    def install(folder):
        shutil.copytree(HERE / "npm", folder, dirs_exist_ok=True)
        runtimes.run_installer(["npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error"], cwd=folder)

    return runtimes.installed("oidc_provider", (HERE / "npm/package-lock.json").read_text(), install)


class RealProvider(Installation):
    def beside_packages(self, packages, *files):
        folder = self.enterContext(tempfile.TemporaryDirectory(prefix="identity_", dir=packages))
        for file in files:
            shutil.copy(file, folder)
        return folder

    def run_client(self, *command, **options):
        environment = self.environment() | {"DO_NOT_TRACK": "1", "FLYTE_DISABLE_TELEMETRY": "true"} | options.pop("env", {})
        done = subprocess.run(command, env=environment, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False,
                              timeout=900, **{"cwd": self.home, **options})
        return done.returncode, done.stdout

    def test_from_sign_in_to_the_audit_trail(self):
        provider = self.enterContext(subprocess.Popen(["node", "provider.mjs"], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                                      text=True, cwd=self.beside_packages(PROVIDER, HERE / "provider.mjs")))
        issuer = next(line for line in provider.stdout if line.startswith("http")).strip()
        flags = ("--oidc-issuer", issuer, "--definitions", notes.DEFINITIONS, "--oidc-client-id")
        (self.home / "secret").write_text("a+secret:with/signs\r\n")
        servers = {"WRIT_URL": self.serve(*flags, "writ", tls=True), "WRIT_OTHER_URL": self.serve(*flags, "writ"),
                   "WRIT_CONFIDENTIAL_URL": self.serve(*flags, "confidential", "--oidc-client-secret-file", self.home / "secret")}
        self.writ("grant", "editor", "--group", "ml")
        self.writ("grant", "admin", "-d", "production", "--user", "ann@example.com")

        # `localhost` is another site than the provider's 127.0.0.1.
        urls = {name: server.url.replace("127.0.0.1", "localhost") for name, server in servers.items()}
        status, output = self.run_client(
            "node", "--test", "--test-reporter=spec", "sign_in_test.mjs",
            cwd=self.beside_packages(BROWSER, HERE / "sign_in_test.mjs", HERE.parent / "clients/console/browser.mjs"),
            env=urls | {"WRIT_ISSUER": issuer, "WRIT_PROGRAM": self.host.program, "WRIT_CHROMIUM": CHROMIUM,
                        "WRIT_SCREENSHOTS": runtimes.ROOT / "console"})
        self.assertEqual(status, 0, output)

        at = ("--url", urls["WRIT_URL"])
        self.check_saved_login(at)
        token = self.writ("login", *at, "--print-token")
        self.check_other_clients(token)
        self.writ("logout", *at)
        self.assertIn("writ login", self.writ("whoami", *at, token="", status=6))
        written = self.writ("export") + "".join(server.log.read_text() for server in servers.values())
        for secret in (token.split(".")[2], token.split(".")[0], "a+secret", "code="):
            self.assertNotIn(secret, written)

    def check_saved_login(self, at):
        [file] = (self.home / ".config/writ/logins").iterdir()
        self.assertEqual(file.stat().st_mode & 0o777, 0o600)
        saved = json.loads(file.read_text())
        file.write_text(json.dumps(saved | {"expires": 1}))
        with concurrent.futures.ThreadPoolExecutor() as pool:
            for output in pool.map(lambda _: self.writ("whoami", *at, token=""), range(4)):
                self.assertIn("bob@example.com", output)
        self.assertNotEqual(json.loads(file.read_text())["refreshToken"], saved["refreshToken"])
        self.writ("whoami", token="", status=6)  # another URL gets no token

    def check_other_clients(self, token):
        def check_last(kind, output):
            change = self.changes()[-1]
            self.assertEqual((change["type"], change["actor"]), (kind, "bob@example.com"), output)

        check_last("resource.created", self.run_client(
            KUBECTL, "--server", f"https://{self.server.tls_address}", "--certificate-authority", self.server.authority,
            "--token", token, "create", "-f", "-", input=kubectl_test.NOTE % ("first", "tea")))

        # As Flyte's ingress does. nginx limits the length of one parameter.
        parts = [token[i:i + 2000] for i in range(0, len(token), 2000)]
        forward = 'set $jwt ""; ' + "".join(f'set $jwt "${{{{jwt}}}}{part}"; ' for part in parts)
        ingress = NGINX.replace("SERVER", "server {{ listen 127.0.0.1:{port}; location / {{ " + forward +
                                'proxy_pass http://{writ}; proxy_set_header Authorization "Bearer $jwt"; }} }}')
        (self.home / "wanted.yaml").write_text("run.default_queue: fast\n")
        with proxy([NGINX_PROGRAM, "-c"], ingress, self.server) as address:
            check_last("settings.created", self.run_client(
                FLYTE, "--no-progress", "--endpoint", address, "--insecure", "--org", "acme", "edit", "settings",
                "--domain", "production", "--from-file", "wanted.yaml", input=""))


if __name__ == "__main__":
    CHROMIUM, NGINX_PROGRAM = (runtimes.need(name, "tools/setup --all installs it")
                               for name in ("chromium-headless-shell", "nginx"))
    BROWSER, PROVIDER = runtimes.installed_npm_packages(), provider_packages()
    KUBECTL = kubectl_test.program(33)
    FLYTE = runtimes.installed_python_packages("flyte", flyte_cli_test.PINS) / "bin/flyte"
    main()
