"""Commits that a standby lacks, and promotions."""

from cluster import AUDIT, Case, Node, Server, later, main, until, url_of

WAITING = "FROM pg_stat_activity WHERE wait_event = 'SyncRep'"


class Replication(Case):
    def setUp(self):
        self.primary = Node(self)
        self.standby = Node(self, self.primary)
        url, key = url_of(self.primary, self.standby), self.key()
        self.servers = [Server(self, url, *key), Server(self, url, *key, "--read-from", "table")]

    def write_first(self):
        self.assertEqual(self.servers[0].write("first").status, 200)
        for server in self.servers:
            self.assertIn("first", server.get().text)

    def interrupt_commit(self, function):
        """Makes a commit visible on the primary alone, and checks that nobody sees it. Returns the pending write."""
        self.primary.require_standby()
        self.write_first()
        self.standby.stop()
        write = later(self.servers[0].write, "second", 1)
        until(lambda: self.primary.sql(f"SELECT {function}(pid) {WAITING}"))
        until(lambda: self.primary.sql("SELECT position FROM writ.log_head") == "2")
        calls = [later(self.servers[1].write, "second", 1)]
        for server in self.servers:
            calls += [later(server.get), later(server.request, "/writ.settings.v1.ScopeService/ListScopes", {})]
            calls += [later(server.request, AUDIT + method, {}) for method in ("GetHead", "GetCheckpoint", "ListChanges")]
        # The barriers are interrupted, too.
        until(lambda: self.primary.sql(f"SELECT count({function}(pid)) {WAITING}") and all(call.done() for call in calls))
        self.assertEqual([call.result().status for call in calls], [503] * len(calls))
        self.assertFalse(write.done() and write.result().status == 200)
        until(lambda: "no synchronous standby" in self.servers[1].request("/readyz").text)
        for server in self.servers:
            checkpoint = server.data / "checkpoint"
            self.assertFalse(checkpoint.exists() and checkpoint.read_text().split()[1] == "2")
        return write

    def check_written_once(self, write):
        write.result()
        until(lambda: self.servers[1].write("second", 1).status == 200)
        for server in self.servers:
            response = server.get()
            self.assertIn("second", response.text)
            self.assertIsNone(response.headers["Warning"])
        until(lambda: self.standby.sql("SELECT count(*) FROM writ.events") == "2")

    def test_a_canceled_commit_is_hidden_and_written_again_after_promotion(self):
        write = self.interrupt_commit("pg_cancel_backend")
        self.primary.stop()
        self.standby.start()
        self.standby.promote()
        self.check_written_once(write)

    def test_a_terminated_commit_is_hidden_until_the_standby_is_back(self):
        write = self.interrupt_commit("pg_terminate_backend")
        self.standby.start()
        self.check_written_once(write)

    def test_writes_resume_while_the_old_primary_hangs(self):
        self.primary.require_standby()
        self.write_first()
        self.primary.freeze()
        write = later(self.servers[0].write, "second", 1)
        self.standby.promote()
        self.assertEqual(write.result(timeout=15).status, 200)
        self.check_written_once(write)
        self.primary.thaw()
        self.check_written_once(write)

    def test_responses_warn_after_a_lagging_standby_is_promoted(self):
        self.write_first()
        until(lambda: self.primary.sql("SELECT replay_lsn = pg_current_wal_lsn() FROM pg_stat_replication") == "t")
        self.standby.stop()
        self.assertEqual(self.servers[0].write("second", 1).status, 200)
        self.servers[1].cli("checkpoint")
        self.primary.stop()
        self.standby.start()
        self.standby.promote()
        self.assertIn("lost acknowledged changes", self.servers[0].get().headers["Warning"])
        for server in self.servers:
            self.assertEqual(server.write("third", 1).status, 503)
            shown = server.cli("get")
            self.assertIn("first", shown.stdout)
            self.assertEqual(shown.stderr.count("lost acknowledged changes"), 1)


if __name__ == "__main__":
    main()
