"""One server of an installation on an external database, which tests and benchmarks can kill and restart."""

import contextlib
import http.client
import json
import os
import re
import signal
import subprocess
import tempfile
import time
from pathlib import Path

SETTINGS = "flyteidl2.settings.SettingsService/"
UNSET = {"state": "SETTING_STATE_UNSET"}
GPU = "task_resource.max.gpu"


def until(condition, seconds=60):
    deadline = time.monotonic() + seconds
    while not (result := condition()):
        if time.monotonic() > deadline:
            raise AssertionError("the condition did not come true in time")
        time.sleep(0.05)
    return result


def lifetimes():
    """Seconds for something that must not expire before a step has ended. Repeat the step with the next one if it did."""
    yield from (1, 2, 4, 8, 16, 32)
    raise AssertionError("every lifetime passed before the step had ended")


def settings(values):
    """ProtoJSON from values by path."""
    tree = {}
    for path, value in values.items():
        *groups, name = re.sub(r"_(.)", lambda found: found[1].upper(), path).split(".")
        group = tree
        for step in groups:
            group = group.setdefault(step, {})
        if value is UNSET:
            group[name] = UNSET
            continue
        text = "quantityValue" if path.startswith("task_resource.") else "stringValue"
        typed = {dict: {"mapValue": {"entries": value}}, bool: {"boolValue": value}, int: {"intValue": str(value)}}
        group[name] = {"state": "SETTING_STATE_VALUE", **typed.get(type(value), {text: value})}
    return tree


def key(scope):
    """Of `domain/project`, `domain` or ``."""
    return dict(zip(("domain", "project"), scope.split("/"), strict=False))


class Refused(Exception):
    pass


class Node:
    """`warnings` has those of the last call."""

    def __init__(self, program, database, *arguments, environment=()):
        self.program, self.arguments = Path(program).resolve(), arguments
        self._folder = tempfile.TemporaryDirectory(prefix="writ_node_")
        self.place = Path(self._folder.name)
        self.environment = {name: value for name, value in os.environ.items() if not name.startswith(("PG", "WRIT_"))}
        self.environment |= {"WRIT_DATABASE_URL": database, **dict(environment)}

    def __enter__(self):
        self.start()
        return self

    def __exit__(self, *_):
        with self._folder:
            self.stop()

    def start(self):
        with open(self.place / "log", "wb") as log:
            self.process = subprocess.Popen(
                ["setpriv", "--pdeathsig", "KILL", self.program, "serve", "--listen", "127.0.0.1:0", "--log-level", "warn",
                 *self.arguments], stderr=log, cwd=self.place, env=self.environment)
        serving = until(lambda: self.process.poll() is not None or re.search(r"serving http://(\S+)\n", self.log()))
        assert self.process.poll() is None, self.log()
        self.environment["WRIT_URL"] = f"http://{serving[1]}"
        self._connection = http.client.HTTPConnection(serving[1], timeout=60)
        self._used = 0

    def stop(self):
        self._connection.close()
        if self.process.returncode != -signal.SIGKILL:
            self.process.terminate()
            assert self.process.wait(60) == 0, self.log()

    def kill(self):
        self._connection.close()
        self.process.kill()
        self.process.wait()

    @contextlib.contextmanager
    def frozen(self):
        self.process.send_signal(signal.SIGSTOP)
        try:
            yield
        finally:
            self.process.send_signal(signal.SIGCONT)

    def log(self):
        return (self.place / "log").read_text()

    def memory_mib(self, field="VmHWM"):
        return int(re.search(rf"{field}:\s*(\d+)", Path(f"/proc/{self.process.pid}/status").read_text())[1]) / 1024

    def spawn(self, *arguments):
        return subprocess.Popen([self.program, *arguments], cwd=self.place, env=self.environment, text=True,
                                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def cli(self, *arguments, code=0):
        """Both outputs of a command that must exit with `code`."""
        process = self.spawn(*arguments)
        output = process.communicate(timeout=120)[0]
        assert process.returncode == code, f"{arguments} exited with {process.returncode}:\n{output}\n{self.log()}"
        return output

    def request(self, path, body=None):
        if time.monotonic() > self._used + 2:
            self._connection.close()  # before the server's idle timeout does
        headers = {"Content-Type": "application/json", "Writ-Reason": "test"}
        if token := self.environment.get("WRIT_TOKEN"):
            headers["Authorization"] = f"Bearer {token}"
        self._connection.request("POST" if body else "GET", path, body, headers)
        response = self._connection.getresponse()
        text = response.read().decode()
        self._used = time.monotonic()
        self.warnings = response.getheader("Warning", "")
        if response.status != 200:
            raise Refused(text)
        return text

    def call(self, method, **message):
        return json.loads(self.request(f"/{method}", json.dumps(message).encode()))

    def apply(self, *changes):
        return self.call("writ.guard.v1.GuardService/ApplyChanges", changes=changes)

    def change(self, scope, values=None, **guard):
        """Replaces a record, changes its guard, or both."""
        return self.apply({"key": key(scope), **({} if values is None else {"settings": settings(values)}), **guard})

    def grant(self, scope, values, seconds=3600):
        return self.change(scope, grant={"values": settings(values), "duration": f"{seconds}s"})

    def effective(self, scope):
        return self.call(SETTINGS + "GetSettings", key=key(scope))["settingsRecord"].get("settings", {})

    def head(self):
        return int(self.call("writ.audit.v1.AuditService/GetHead").get("position", 0))

    def mirror(self):
        return self.call("writ.flyte.v1.MirrorService/GetMirrorStatus")

    def await_mirror(self, state="current"):
        until(lambda: self.mirror()["state"] == state)

    def metric(self, name):
        return float(re.search(rf"(?m)^{re.escape(name)} (\S+)", self.request("/metrics"))[1])

    def is_ready(self):
        with contextlib.suppress(Refused):
            return self.request("/readyz")
