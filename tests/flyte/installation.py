"""The fixture of each case: Writ and Flyte on databases of two clusters, and random histories."""

import collections
import os
import random
import unittest

from flyte_database import FlyteDatabase
from flyte_reader import FlyteReader, merge, storage_keys
from writ_node import GPU, UNSET, Node, Refused, key, settings

# "1" sorts before the instance's key, and "a-b" before "a".
WRITTEN = ["", "a", "a-b", "1", "a/x", "a/y", "a-b/x", "1/x", "bare/x"]
SCOPES = [*WRITTEN, "bare", "a/new", "a-b/new", "1/new", "new/new"]
VALUES = {
    GPU: ["1", "4", "8", "32"],
    "task_resource.max.memory": ["1Gi", "1024Mi", "2G", "64Gi"],
    "run.max_action_concurrency": [0, 2, 50],
    "run.default_queue": ["fast", "it's \"slow\" \\ 慢", ""],
    "app.disallow_anonymous": [True, False],
    "labels": [{"team": "a"}, {"team": "b", "tier": "1"}, {"cost": "c"}],
}
LOCKS = [*VALUES, 'labels["team"]']


class Installation(unittest.TestCase):
    program = writ_postgres = flyte_postgres = None
    maxDiff = None

    def setUp(self):
        self.database = self.writ_postgres.create_database()
        self.flyte = FlyteDatabase(self.flyte_postgres)
        self.reader = FlyteReader(self.flyte.url)
        self.addCleanup(self.reader.close)
        self.seed = int(os.environ.get("WRIT_SEED", 1))
        self.random = random.Random(f"{self.seed} {self.id()}")
        self.accepted = collections.Counter()

    def serve(self, *arguments, database=None, **environment):
        environment = {"WRIT_FLYTE_DATABASE_URL": self.flyte.url, "WRIT_FLYTE_TIMEOUT": "10", **environment}
        return self.enterContext(Node(self.program, database or self.database, *arguments, environment=environment))

    def attached(self, *arguments, **environment):
        node = self.serve(*arguments, **environment)
        node.cli("flyte", "import", "-m", "move")
        node.await_mirror()
        return node

    def gpu(self, scope):
        return self.reader.read(scope).get(GPU)

    def random_change(self, node, scope):
        choice = self.random.choice
        kind = choice(["settings", "settings", "lock", "unlock", "grant", "grant", "revoke"])
        if kind == "settings":
            stored = node.call("flyteidl2.settings.SettingsService/GetSettingsForEdit", key=key(scope))["levels"][-1]
            values = {path: UNSET if value is None else value for path, value in merge([stored["settings"]]).items()}
            for path in self.random.sample(list(VALUES), 1 if values else 4):
                values[path] = choice([*VALUES[path], *VALUES[path], UNSET, None])
            return {kind: settings({path: value for path, value in values.items() if value is not None})}
        if kind == "grant":
            path = choice(list(VALUES))
            return {kind: {"values": settings({path: choice(VALUES[path])}), "duration": "3600s"}}
        return {kind: [choice(LOCKS)]}

    def random_history(self, node, steps):
        while steps:
            scopes = self.random.sample(WRITTEN, self.random.choice([1, 1, 2]))
            changes = [{"key": key(scope), **self.random_change(node, scope)} for scope in scopes]
            before = node.head()
            try:
                node.apply(*changes)
            except Refused as refusal:
                self.assertRegex(str(refusal), "failed_precondition|invalid_argument|not_found")
            if node.head() > before:
                self.accepted.update(name for change in changes for name in change)
                steps -= 1

    def assert_agrees(self, node):
        """Flyte reads what GetSettings returns, but for two things that its rows cannot express and the status lists."""
        read = {scope: self.reader.read(scope) for scope in SCOPES}
        for scope, actual in read.items():
            expected = merge([node.effective(scope)])
            if actual != expected:
                findings = {one["key"]: one["message"] for one in node.mirror().get("findings", [])}
                notes = " ".join(findings.get(name, "") for name in storage_keys(scope))
                for path in VALUES:
                    if "/" not in scope and f"{path} is mirrored as the scope's own lock" in notes:
                        expected[path] = merge([node.effective(f"{scope}/new")])[path]
                # The extra labels are exactly those above the narrowest row.
                rows = self.flyte.rows()
                row = next((name for name in reversed(storage_keys(scope)) if name in rows), None)
                if "labels keeps all inherited entries" in findings.get(row, "") and expected["labels"]:
                    above = storage_keys(scope)[:storage_keys(scope).index(row)]
                    expected["labels"] = merge(rows[name] for name in above if name in rows)["labels"] | expected["labels"]
            self.assertEqual(actual, expected, f"scope {scope!r}, WRIT_SEED={self.seed}")
