"""What `soak` and `growth` share: a server on a private PostgreSQL, and a client."""

import http.client
import json
import pathlib
import re
import subprocess
import tempfile
import time
from typing import Any

ROOT = pathlib.Path(__file__).resolve().parents[2]
SETTINGS = "/flyteidl2.settings.SettingsService/"
AUDIT = "/writ.audit.v1.AuditService/"


class Server:
    """`close` deletes its data."""

    def __init__(self, binary: str, *arguments: str) -> None:
        self.binary, self.arguments = binary, arguments
        self.directory = tempfile.TemporaryDirectory(prefix="writ-bench-")
        self.data = pathlib.Path(self.directory.name) / "data"
        self.start()

    def start(self) -> None:
        log = self.data.with_name("log")
        with log.open("w") as output:
            self.process = subprocess.Popen([self.binary, "serve", "--listen", "127.0.0.1:0", "--log-level", "warn",
                                             "--data-dir", str(self.data), *self.arguments], stderr=output)
        while not (serving := re.search(r"serving http://(\S+)", log.read_text())):
            if self.process.poll() is not None:
                raise RuntimeError(log.read_text())
            time.sleep(0.005)
        self.address = serving[1]
        self.database = re.findall(r"connect: psql '(.*)'", (self.data / "POSTGRES").read_text())[0]
        self.connection = http.client.HTTPConnection(self.address, timeout=60)

    def stop(self) -> None:
        self.connection.close()
        self.process.terminate()
        self.process.wait()

    def close(self) -> None:
        self.stop()
        subprocess.run([self.binary, "delete-data", "--yes", "--data-dir", self.data], capture_output=True, check=True)
        self.directory.cleanup()

    def sql(self, text: str) -> str:
        return subprocess.run(["psql", "-qAtX", "-v", "ON_ERROR_STOP=1", self.database], text=True, check=True,
                              input=f"SET search_path = writ; SET timezone = UTC; {text}", stdout=subprocess.PIPE).stdout.strip()

    def cli(self, *arguments: str) -> None:
        subprocess.run([self.binary, *arguments, "--url", f"http://{self.address}"], stdout=subprocess.DEVNULL, check=True)

    def call(self, path: str, body: object = None, method: str = "POST") -> dict[str, Any]:
        self.connection.request(method, path, None if body is None else json.dumps(body).encode(),
                                {"Content-Type": "application/json"})
        response = self.connection.getresponse()
        result: dict[str, Any] = json.load(response)
        if response.status >= http.HTTPStatus.MULTIPLE_CHOICES:
            raise RuntimeError(f"{path}: {result}")
        return result

    def write(self, key: dict[str, str], version: int) -> None:
        settings = {"run": {"defaultQueue": {"state": "SETTING_STATE_VALUE", "stringValue": f"q{version}"}}}
        if version:
            self.call(SETTINGS + "UpdateSettings", {"key": key, "settings": settings, "version": version})
        else:
            self.call(SETTINGS + "CreateSettings", {"key": key, "settings": settings})

    def status(self, field: str) -> int:
        """A number from /proc/PID/status."""
        return int(re.findall(rf"{field}:\s+(\d+)", pathlib.Path(f"/proc/{self.process.pid}/status").read_text())[0])
