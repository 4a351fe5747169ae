"""Commits that a standby lacks, and promotions."""

import contextlib
import http.client
import http.server
import json
import signal
import struct
import threading
import time

from cluster import AUDIT, TYPES, Case, Node, Server, later, main, until, url_of

WAITING = "FROM pg_stat_activity WHERE wait_event = 'SyncRep'"
NOTES = "/apis/personal.example/v1/namespaces/default/notes"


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


def watch_changes(server, after):
    """The changes of one WatchChanges call."""
    request = json.dumps({"afterPosition": after}).encode()
    with contextlib.closing(http.client.HTTPConnection(server.address, timeout=120)) as connection:
        connection.request("POST", AUDIT + "WatchChanges", struct.pack(">BI", 0, len(request)) + request,
                           {"Content-Type": "application/connect+json"})
        response = connection.getresponse()
        while response.status == 200 and (prefix := response.read(5)):
            if change := json.loads(response.read(struct.unpack(">BI", prefix)[1])).get("change"):
                yield change


class Consumers(Case):
    def watch(self, server, after):
        """Returns a growing list of the names of changed resources. Resumes as a client does, until the server stops."""
        names = []

        def follow(position):
            with contextlib.suppress(OSError, http.client.HTTPException):
                while True:
                    for change in watch_changes(server, position):
                        position = change["position"]
                        names.append(change["resource"].rpartition("/")[2])
                    time.sleep(0.1)

        later(follow, after)
        return names

    def webhook(self):
        """Returns a webhooks file, and a growing list of the names of the resources in its deliveries."""
        names = []

        class Receiver(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                message = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                names.append(message["data"]["resource"].rpartition("/")[2])
                self.send_response_only(204)
                self.end_headers()

        receiver = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Receiver))
        threading.Thread(target=receiver.serve_forever).start()
        self.addCleanup(receiver.shutdown)
        file = self.directory() / "webhooks.yaml"
        url = f"http://127.0.0.1:{receiver.server_port}"
        file.write_text(json.dumps({"public_url": url, "webhooks": [
            {"name": "test", "url": url, "secret": "whsec_" + "A" * 32, "filter": {"types": ["resource.*"]}}]}))
        return file, names

    def test_a_commit_that_is_lost_reaches_no_list_watch_or_webhook(self):
        def create(server, name):
            return server.request(NOTES, {"metadata": {"name": name}}, {"Idempotency-Key": name}).status

        def head():
            return int(primary.sql("SELECT position FROM writ.log_head"))

        def interrupt():
            return primary.sql(f"SELECT count(pg_cancel_backend(pid)) {WAITING}")

        primary = Node(self)
        standby = Node(self, primary)
        primary.require_standby()
        arguments = [url_of(primary, standby), *self.key(), "--definitions", TYPES]
        file, delivered = self.webhook()
        writer, reader = Server(self, *arguments), Server(self, *arguments, "--webhooks", file)
        watched = self.watch(reader, head())
        self.assertEqual(create(writer, "first"), 201)
        until(lambda: watched and delivered)
        replicated = head()
        standby.stop()
        later(create, writer, "lost")
        until(lambda: interrupt() and head() > replicated)
        writer.stop(signal.SIGKILL)  # or it would write it again
        lists = [later(reader.request, NOTES + query) for query in ("", "?limit=1", "?index=topic&value=a")]
        until(lambda: interrupt() and all(call.done() for call in lists))
        self.assertEqual([call.result().status for call in lists], [503] * len(lists))
        until(lambda: interrupt() and "no synchronous standby" in reader.request("/readyz").text)
        primary.stop()
        standby.start()
        standby.promote()
        until(lambda: create(reader, "last") == 201)
        until(lambda: "last" in watched and "last" in delivered)
        self.assertEqual(watched, ["first", "last"])
        self.assertEqual(set(delivered), {"first", "last"})  # at least once
        self.assertEqual([one["metadata"]["name"] for one in json.loads(reader.request(NOTES).text)["items"]], ["first", "last"])


if __name__ == "__main__":
    main()
