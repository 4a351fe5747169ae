#!/usr/bin/env python3
"""Controllers written in Go with controller-runtime, as for Kubernetes.

    controller_test.py WRIT

One is docs/examples/controller/main.go; the other is controller/main.go.
"""

import json
import os
import shutil
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.request
from pathlib import Path

import notes
import runtimes
from with_writ import WritServer

EXAMPLES = Path(__file__).parents[2] / "docs/examples"
SOURCE = Path(__file__).parent / "controller"
MANY = 1000
SECONDS = 120


class Controllers(unittest.TestCase):
    writ = None
    programs = {}

    def start(self, name):
        """Returns the process, and the file with what it says."""
        log = tempfile.NamedTemporaryFile(mode="r")
        self.addCleanup(log.close)
        kubeconfig = Path(self.enterContext(tempfile.TemporaryDirectory())) / "kubeconfig"
        kubeconfig.write_text(json.dumps({"clusters": [{"name": "writ", "cluster": {"server": self.writ.url}}], "current-context": "writ",
                                          "contexts": [{"name": "writ", "context": {"cluster": "writ"}}]}))
        running = subprocess.Popen([self.programs[name]], stderr=log.fileno(),
                                   env={**os.environ, "WRIT_URL": self.writ.url, "KUBECONFIG": str(kubeconfig)})
        self.addCleanup(running.wait)
        self.addCleanup(running.terminate)
        return running, Path(log.name)

    def until(self, condition):
        deadline = time.monotonic() + SECONDS
        while not (value := condition()):
            self.assertLess(time.monotonic(), deadline, "it is not done in time")
            time.sleep(0.05)
        return value

    def test_the_example_counts_1000_notes_through_a_restart_of_the_server(self):
        api, namespace = "personal.example/v1", "v1:many"
        everything = f"{self.writ.url}/apis/{api}/namespaces/{namespace}/notes"

        def counted():
            return [note for note in notes.call(everything)["items"] if "status" in note]

        made = notes.create(self.writ.url, namespace, [f"note-{i:04}" for i in range(MANY)], {"text": "two words"}, api)
        self.start("example")
        self.until(lambda: len(counted()) > MANY / 5)
        self.writ.restart()
        self.assertLess(len(counted()), MANY, "all was done before the restart, which proves nothing")
        changed = {"spec": {"text": "these are four words"}}
        notes.commit(self.writ.url, *({"op": "patch", **notes.handle(note), "patch": changed} for note in made[::10]), api=api)
        for note in made[5::100]:
            notes.call(f"{everything}/{note['metadata']['name']}", "DELETE")
        wanted = {note["metadata"]["name"]: 2 for note in made}
        wanted.update({note["metadata"]["name"]: 4 for note in made[::10]})
        for note in made[5::100]:
            del wanted[note["metadata"]["name"]]
        self.until(lambda: {note["metadata"]["name"]: note["status"]["words"] for note in counted()} == wanted)

    def test_two_replicas_elect_a_leader_that_adopts_finalizes_and_records_events(self):
        here = f"{self.writ.url}/apis/{notes.API}/namespaces/v1:kept"
        lease = f"{self.writ.url}/apis/coordination.k8s.io/v1/namespaces/v1:kept/leases/keeper"
        leader, leader_log = self.start("keeper")
        holder = self.until(lambda: notes.call(lease))["spec"]["holderIdentity"]
        _, standby_log = self.start("keeper")
        existing = notes.create(self.writ.url, "v1:kept", ["first"])[0]
        task = notes.call(f"{here}/tasks", "POST", {"metadata": {"name": "first"}})
        # So it can go only after the program has seen it.
        self.assertEqual(task["metadata"]["finalizers"], ["acme.example/cleanup"])
        self.until(lambda: "ownerReferences" in notes.call(f"{here}/notes/first")["metadata"])
        note = notes.call(f"{here}/notes/first")
        self.assertEqual(note["metadata"]["uid"], existing["metadata"]["uid"])
        owner = note["metadata"]["ownerReferences"][0]
        self.assertEqual((owner["uid"], owner["controller"]), (task["metadata"]["uid"], True))
        notes.call(f"{here}/notes/first", "DELETE")
        another = self.until(lambda: notes.call(f"{here}/notes/first"))
        self.assertNotEqual(another["metadata"]["uid"], note["metadata"]["uid"])
        self.assertIn("acme.example/keeper", notes.call(f"{here}/tasks/first")["metadata"]["finalizers"])

        def events(reason):
            return notes.call(f"{self.writ.url}/api/v1/events?fieldSelector=reason={reason}")["items"]

        self.until(lambda: events("Kept") and events("LeaderElection") and any(one["count"] > 1 for one in events("Seen")))
        self.until(lambda: "acquire leader lease" in standby_log.read_text())
        renewed = notes.call(lease)["spec"]["renewTime"]
        self.until(lambda: notes.call(lease)["spec"]["renewTime"] != renewed)
        self.assertNotIn("Starting workers", standby_log.read_text())
        leader.terminate()
        leader.wait()
        notes.call(f"{here}/tasks/first", "DELETE")
        self.until(lambda: not notes.call(f"{here}/tasks/first"))
        self.assertIsNone(notes.call(f"{here}/notes/first"))
        self.assertNotIn(notes.call(lease)["spec"]["holderIdentity"], (holder, ""))
        self.assertNotIn("Server rejected event", leader_log.read_text() + standby_log.read_text())


def main():
    runtimes.end_on_signals()
    program = sys.argv.pop(1)
    Controllers.programs = {"keeper": runtimes.installed_go_program("controller", SOURCE),
                            "example": runtimes.installed_go_program("controller_example", EXAMPLES / "controller")}
    with tempfile.TemporaryDirectory() as definitions:
        shutil.copy(notes.DEFINITIONS / "notes.yaml", definitions)
        shutil.copy(EXAMPLES / "types/notes.yaml", Path(definitions) / "example.yaml")
        with WritServer(program, arguments=["--definitions", definitions]) as writ:
            Controllers.writ = writ
            return unittest.main(verbosity=2, exit=False).result.wasSuccessful()


if __name__ == "__main__":
    sys.exit(0 if main() else 1)
