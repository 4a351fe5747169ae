#!/usr/bin/env python3
"""The web console in Debian's Chromium, driven by Playwright, with axe-core (both npm).

    console_test.py WRIT [FILE ...]

Pictures of every screen stay in ~/.cache/writ-tests/console.
"""

import contextlib
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import notes
import runtimes
from proxy import NGINX, proxy
from with_writ import WritServer

RUN_SECONDS = 1700

# Everybody who reaches this proxy is ana.
SIGNING_IN = NGINX.replace("SERVER", """server {{
    listen 127.0.0.1:{port};
    location / {{ proxy_pass http://{writ}; proxy_set_header X-Forwarded-User ana; }}
  }}""")


def make_token(program, file, role, scope, *more, name=None):
    command = [program, "token", "create", "--token-file", file, "--name", name or role, "--role", role, "--scope", scope, *more]
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout.strip()


def main():
    runtimes.end_on_signals()
    program, *arguments = sys.argv[1:]
    chromium = runtimes.need("chromium-headless-shell", "tools/setup --all installs it")
    packages = runtimes.installed_npm_packages()
    with contextlib.ExitStack() as stack:
        # Inside of the packages' folder, where Node finds them.
        run = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="console_", dir=packages)))
        for file in (Path(__file__).parent / "console").glob("*.mjs"):
            shutil.copy(file, run)
        writ = stack.enter_context(WritServer(program))
        empty = stack.enter_context(writ.beside())
        tokens = run / "tokens.json"
        editor = make_token(program, tokens, "editor", "*")
        viewer = make_token(program, tokens, "viewer", "production/recsys")
        guarded = stack.enter_context(writ.beside("--token-file", tokens))
        people = run / "people.json"
        make_token(program, people, "editor", "*", "--behind-proxy", name="ana")
        behind = stack.enter_context(writ.beside("--token-file", people, "--actor-header", "X-Forwarded-User", "--trusted-proxy", "127.0.0.1",
                                                 "--definitions", notes.DEFINITIONS))
        proxied = stack.enter_context(proxy([runtimes.need("nginx", "tools/setup --all installs it"), "-c"], SIGNING_IN, behind))
        edited = stack.enter_context(writ.beside())
        many = stack.enter_context(writ.beside())
        journeys = stack.enter_context(writ.beside())
        resources = stack.enter_context(writ.beside("--definitions", notes.DEFINITIONS))
        over_tls = stack.enter_context(writ.beside(tls=True))
        environment = {**os.environ, "WRIT_URL": writ.url, "WRIT_EMPTY_URL": empty.url, "WRIT_GUARDED_URL": guarded.url,
                       "WRIT_TLS_URL": f"https://{over_tls.tls_address}",
                       "WRIT_RESOURCES_URL": resources.url, "WRIT_MANY_URL": many.url, "WRIT_EDITED_URL": edited.url,
                       "WRIT_JOURNEYS_URL": journeys.url, "WRIT_PROXIED_URL": f"http://{proxied}", "WRIT_BEHIND_URL": behind.url,
                       "WRIT_PROGRAM": os.path.abspath(program), "WRIT_TOKENS": str(tokens),
                       "WRIT_EDITOR_TOKEN": editor, "WRIT_VIEWER_TOKEN": viewer, "WRIT_CHROMIUM": chromium,
                       "WRIT_SCREENSHOTS": str(runtimes.ROOT / "console")}
        tests = arguments or sorted(file.name for file in run.glob("*_test.mjs"))
        return subprocess.run(["node", "--test", "--test-reporter=spec", *tests], cwd=run, check=False,
                              env=environment, stdin=subprocess.DEVNULL, timeout=RUN_SECONDS).returncode


if __name__ == "__main__":
    sys.exit(main())
