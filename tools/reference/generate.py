#!/usr/bin/env python3
"""Generates the API, CLI, configuration, settings and metrics references from a built `writ`."""

import argparse
import contextlib
import difflib
import http.client
import json
import os
import re
import socket
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

from api_page import api_page
from cli_pages import cli_page, configuration_page, read_commands
from metrics_page import metrics_page
from settings_page import settings_page

ROOT = Path(__file__).resolve().parents[2]


@contextlib.contextmanager
def temporary_server(program: str) -> Iterator[http.client.HTTPConnection]:
    """The server gets a certificate, and an idle mirror and webhook, because some metrics exist only with those."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith(("PG", "WRIT_"))}
    with tempfile.TemporaryDirectory() as folder, socket.create_server(("127.0.0.1", 0)) as receiver:
        url = f"http://127.0.0.1:{receiver.getsockname()[1]}"
        webhooks = {"public_url": url, "webhooks": [{"name": "idle", "url": url, "format": "slack"}]}
        Path(folder, "webhooks").write_text(json.dumps(webhooks), encoding="utf-8")
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                        "-subj", "/CN=writ", "-keyout", "key", "-out", "cert"], cwd=folder, capture_output=True, check=True)
        command = [program, "serve", "--listen", "https://127.0.0.1:0", "--listen", "http://127.0.0.1:0",
                   "--tls-cert", "cert", "--tls-key", "key", "--webhooks", "webhooks", "--flyte-database-url", f"host={folder}"]
        with subprocess.Popen(command, cwd=folder, env=environment, stderr=subprocess.PIPE, text=True) as server:
            try:
                assert server.stderr
                log = ""
                while not (address := re.search(r"serving .*http://(\S+)", log)):
                    if not (line := server.stderr.readline()):
                        raise RuntimeError(f"the server did not start:\n{log}")
                    log += line
                with contextlib.closing(http.client.HTTPConnection(address[1], timeout=60)) as connection:
                    yield connection
            finally:
                server.terminate()
                server.communicate()
                # Root's cluster is outside the data directory.
                subprocess.run([program, "delete-data", "--yes", "--data-dir", f"{folder}/.writ"],
                               env=environment, capture_output=True, check=False)


def get(connection: http.client.HTTPConnection, path: str) -> str:
    connection.request("GET", path)
    response = connection.getresponse()
    if response.status != 200:
        raise RuntimeError(f"GET {path} returned {response.status}; is the binary up to date?")
    return response.read().decode()


def generate(program: str) -> dict[str, str]:
    commands = list(read_commands(program))
    with temporary_server(program) as server:
        return {
            "cli.md": cli_page(commands),
            "configuration.md": configuration_page(commands),
            "api.md": api_page(json.loads(get(server, "/openapi.json"))),
            "settings.md": settings_page(json.loads(get(server, "/schema/settings"))),
            "metrics.md": metrics_page(get(server, "/metrics")),  # last: request metrics appear after the first request
        }


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("writ", nargs="?", type=Path, default=ROOT / "build/release/writ", help="default: the release build")
    parser.add_argument("--check", action="store_true", help="write nothing, and fail if a page is out of date")
    arguments = parser.parse_args()
    differences: list[str] = []
    for name, text in generate(str(arguments.writ.resolve())).items():
        path = ROOT / "docs/reference" / name
        if arguments.check:
            stored = path.read_text(encoding="utf-8")
            differences += difflib.unified_diff(stored.splitlines(True), text.splitlines(True), name, "generated", n=0)
        else:
            path.write_text(text, encoding="utf-8")
    if differences:
        sys.exit("".join(differences) + f"docs/reference is out of date; run tools/reference/generate.py {arguments.writ}")


if __name__ == "__main__":
    main()
