"""The mirror through crashes, outages and restores."""

import subprocess

import psycopg
from flyte_database import sql
from installation import Installation
from writ_node import GPU, Node, key, settings, until


def dump(url):
    return subprocess.run(["pg_dump", "--clean", "--if-exists", url], capture_output=True, text=True, check=True).stdout


class Faults(Installation):
    def assert_recovers(self, node):
        until(node.is_ready)
        node.await_mirror()
        self.assert_agrees(node)
        self.random_history(node, 10)
        self.assert_agrees(node)

    def test_another_server_takes_over_from_a_killed_or_hung_one(self):
        first, second = self.attached("--flyte-timeout", "1"), self.serve()
        self.random_history(second, 30)
        with psycopg.connect(self.flyte.url) as blocker:
            blocker.execute("LOCK settings IN SHARE MODE")
            first.change("other", {"pod_template_name": "late"})
            self.assertIn("has not reached Flyte", first.warnings)
            self.random_history(first, 10)
            first.kill()
        self.assert_recovers(second)
        self.assertEqual(self.reader.read("other")["pod_template_name"], "late")
        first.arguments = ()
        first.start()
        with second.frozen():
            until(lambda: first.metric("writ_flyte_leader"))
            self.assert_recovers(first)
        until(lambda: not second.metric("writ_flyte_leader"))
        self.assert_recovers(second)

    def test_outages_of_either_database_and_a_rebuild(self):
        node = self.attached()
        self.random_history(node, 20)
        with self.flyte_postgres.outage():
            self.random_history(node, 20)
            node.kill()
            node.start()
            self.assertIn("has not reached Flyte", node.cli("set", "pod_template_name=late"))
            self.assertIn("has not reached Flyte", node.cli("undo", str(node.head())))
            until(node.is_ready)
            self.assertIn("failing", node.cli("flyte", "status", code=9))
            until(lambda: node.metric("writ_flyte_lag_seconds") > 2)
        self.reader.reconnect()
        self.assert_recovers(node)
        until(lambda: node.metric("writ_flyte_lag_seconds") < 2)
        rows = self.flyte.rows()
        with self.writ_postgres.outage():
            until(lambda: not node.metric("writ_flyte_leader"))
            self.assertEqual(self.flyte.rows(), rows)
            self.assertIn("cannot read Writ's database", node.cli("flyte", "status", code=9))
        self.assert_recovers(node)
        rebuild = node.spawn("rebuild", "settings")
        self.random_history(node, 10)
        self.assertIn("rebuilt settings", rebuild.communicate()[0])
        self.assert_recovers(node)

    def test_an_unreplicated_commit_is_not_mirrored(self):
        node = self.attached()
        node.change("a", {GPU: "8"})
        cluster = self.writ_postgres.url()
        sql(cluster, "ALTER SYSTEM SET synchronous_standby_names = 'absent'; SELECT pg_reload_conf()")
        try:
            until(lambda: sql(cluster, "SHOW synchronous_standby_names"))
            write = node.spawn("set", "-d", "a", f"{GPU}=32")
            # A canceled wait for the standby leaves the commit visible on the primary alone.
            until(lambda: sql(cluster, "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'")
                  and sql(self.database, "SELECT position FROM writ.log_head") == "2")
            until(lambda: node.metric("writ_flyte_lag_seconds") > 4 or self.gpu("a") != "8")
            self.assertEqual(self.gpu("a"), "8")
        finally:
            sql(cluster, "ALTER SYSTEM RESET synchronous_standby_names; SELECT pg_reload_conf()")
        write.communicate()
        until(lambda: self.gpu("a") == "32")

    def test_a_restore_of_flytes_database_is_caught_up(self):
        node = self.attached()
        self.random_history(node, 10)
        backup = dump(self.flyte.url)
        self.random_history(node, 20)
        self.flyte.sql(backup)
        until(lambda: self.flyte.sql("SELECT position FROM writ_mirror") == str(node.head()))
        self.assert_recovers(node)

    def test_a_backlog_of_50001_events_rewrites_the_table(self):
        node = self.attached()
        node.change("untouched", {GPU: "1"})
        node.stop()
        self.flyte.put({"v1::untouched:": {}, "v1::foreign:": settings({GPU: "2"})}, lift_trigger=True)
        with Node(self.program, self.database) as unmirrored:
            scopes = ["big", *(f"big/p{number}" for number in range(999))]
            for count in range(1, 51):
                unmirrored.apply(*({"key": key(scope), "settings": settings({GPU: str(count + index % 2)})}
                                   for index, scope in enumerate(scopes)))
            unmirrored.change("big", lock=[GPU])
            self.assertEqual(unmirrored.head() - int(self.flyte.sql("SELECT position FROM writ_mirror")), 50_001)
        node.start()
        self.assertEqual(node.mirror().get("head"), "50002")
        node.await_mirror()
        self.assertEqual({self.gpu(scope) for scope in scopes}, {"50"})
        self.assertEqual((self.gpu("untouched"), self.gpu("foreign")), ("1", "2"))
        # Only a rewrite corrects an untouched row without counting it as drift.
        self.assertEqual(self.flyte.sql("SELECT repaired, (SELECT count(*) FROM settings) FROM writ_mirror"), "0|1002")
        node.change("big", {GPU: "8"})
        self.assertEqual(self.gpu("big/p998"), "8")

    def restore_and_confirm(self, node, accept):
        node.cli("confirm-access", "-m", "an old confirmation does not count")
        self.random_history(node, 20)
        backup = dump(self.database)
        self.random_history(node, 5)
        node.change("lost", {"pod_template_name": "lost"})
        rows, head = self.flyte.rows(), node.head()
        node.stop()
        sql(self.database, backup)
        accept()
        node.start()
        while node.head() <= head:
            self.random_history(node, 5)
        node.cli("flyte", "import", "-m", "this is no confirmation")
        self.assertRegex(node.cli("flyte", "status", code=9), "suspended.*confirm-access")
        self.assertEqual(self.flyte.rows(), rows)
        node.cli("confirm-access", "-m", "reviewed")
        self.assert_recovers(node)
        self.assertNotIn("v1::lost:", self.flyte.rows())

    def test_accept_log_suspends_the_mirror_until_it_is_confirmed(self):
        node = self.attached()
        node.stop()
        subprocess.run(["openssl", "genpkey", "-algorithm", "ed25519", "-out", node.place / "key"], check=True)
        node.environment["WRIT_SIGNING_KEY"] = "key"
        node.start()
        self.restore_and_confirm(node, lambda: self.assertIn("accepted at", node.cli("accept-log", "-m", "disk failure")))

    def test_so_does_a_restore_that_no_checkpoint_reveals(self):
        self.restore_and_confirm(self.attached(), lambda: None)

    def test_the_server_stops_while_flytes_database_hangs(self):
        node = self.attached("--flyte-timeout", "1")
        with psycopg.connect(self.flyte.url) as blocker:
            blocker.execute("LOCK settings IN SHARE MODE")
            node.change("a", {GPU: "8"})
            self.assertNotEqual(node.mirror()["state"], "current")
            node.stop()
        self.assertIn("writ: stopped", node.log())
