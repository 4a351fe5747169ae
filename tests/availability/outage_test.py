"""--stale-reads, a slow database, and a full WAL disk."""

import os
import re
import shutil
import subprocess
import sys
import time

from cluster import OWNER, PROGRAM, SETTINGS, Case, Node, Server, later, main, sql, until, writ

APPLY = "/writ.apply.v1.ApplyService/ApplyRun"


class SlowDatabase(Case):
    def test_maintenance_streams_send_heartbeats_while_a_step_is_blocked(self):
        node = Node(self)
        server = Server(self, node.url)
        server.write("a")
        for command in (["rebuild", "settings"], ["verify"], ["export"]):
            holder = later(node.sql, "LOCK writ.events; SELECT pg_sleep(60)")
            sleeping = "FROM pg_stat_activity WHERE wait_event = 'PgSleep'"
            until(lambda query=f"SELECT pid {sleeping}": node.sql(query))
            with subprocess.Popen([PROGRAM, *command, "--url", f"http://{server.address}"], text=True,
                                  stdout=subprocess.DEVNULL, stderr=subprocess.PIPE) as client:
                first = client.stderr.readline()
                node.sql(f"SELECT pg_cancel_backend(pid) {sleeping}")
                holder.exception()
                self.assertIn("0 of 0", first)
                self.assertEqual(client.wait(), 0, client.stderr.read())


class StaleReads(Case):
    def serve(self, *arguments):
        server = Server(self, self.node.url, *arguments)
        server.cli("set", "run.default_queue=cached")
        self.assertIn("cached", self.fresh(server).text)
        return server

    def fresh(self, server, domain=""):
        """Waits for a read without a warning: a database that takes over a second counts as unavailable."""
        def read():
            response = server.get(domain)
            return response if response.status == 200 and "Warning" not in response.headers else None

        return until(read)

    def age(self, response):
        """Of a response that must be stale."""
        self.assertEqual((response.status, "Writ-Stale-Seconds" in response.headers), (200, True), response.text)
        return int(response.headers["Writ-Stale-Seconds"])

    def setUp(self):
        self.node = Node(self)

    def test_cached_settings_outlive_the_database_up_to_the_limit(self):
        strict, brief, server = self.serve(), self.serve("--stale-reads", "3s"), self.serve("--stale-reads", "1h")
        self.node.stop()
        self.assertEqual((strict.get().status, strict.request("/readyz").status), (503, 503))
        self.age(server.get())
        until(lambda: brief.get().status == 503)
        self.assertEqual(brief.request("/readyz").status, 503)
        until(lambda: self.age(server.get()) > 3)
        for response in (server.get(), server.request(APPLY, {"key": {}})):
            self.assertGreater(self.age(response), 3)
            self.assertIn("cached", response.text)
            self.assertRegex(response.headers["Warning"], r"current \d+ s ago")
        self.assertIn("s ago", server.cli("get", "-o", "json").stderr)
        ready = server.request("/readyz")
        self.assertEqual(ready.status, 200, ready.text)
        self.assertIn("the database is unavailable", ready.text)
        self.assertEqual(server.get("never-read").status, 503)
        self.assertEqual(server.request(SETTINGS + "GetSettingsForEdit", {"key": {}}).status, 503)
        self.assertEqual(server.write("refused", 1).status, 503)
        self.node.start()
        self.assertEqual(strict.write("fresh", 1).status, 200)
        self.assertIn("fresh", self.fresh(server).text)

    def test_exceptions_expire_during_an_outage(self):
        server = self.serve("--stale-reads", "1h")
        server.cli("set", "task_resource.max.gpu=8")
        server.cli("lock", "task_resource.max.gpu", "-m", "budget")
        # A slow machine may use up the exception before the outage begins, and then gets a longer one.
        for seconds in (4, 16, 64):
            valid_until = time.time() + seconds - 1
            server.cli("exception", "grant", "-d", "lab", "task_resource.max.gpu=32", "--for", f"{seconds}s", "-m", "deadline")
            before = self.fresh(server, "lab")
            self.node.stop()
            during = server.get("lab")
            if time.time() < valid_until:
                break
            self.node.start()
            self.fresh(server)
        self.assertIn('"32"', before.text)
        self.age(during)
        self.assertIn('"32"', during.text)
        until(lambda: '"8"' in server.get("lab").text, seconds + 60)
        self.assertIn("s ago", server.cli("get", "-d", "lab").stderr)
        server.cli("set", "task_resource.max.gpu=8", status=7)

    def test_a_hung_database_counts_as_away(self):
        server = self.serve("--stale-reads", "1h")
        self.node.freeze()
        for _ in range(3):
            response = server.get()
            self.age(response)
            self.assertIn("cached", response.text)
        self.assertEqual(server.request("/readyz").status, 200)


class Options(Case):
    def test_stale_reads_need_the_cache(self):
        refused = writ("serve", "--listen", "127.0.0.1:0", "--stale-reads", "1m", "--read-from", "table", status=2)
        self.assertIn("needs the cache", refused.stderr)


class FullDisk(Case):
    def setUp(self):
        if "WRIT_OWN_MOUNTS" not in os.environ:
            reason = "a small file system needs root and a mount namespace"
            if os.environ.get("CI") == "true":
                self.fail(f"with CI=true this test has to run, but {reason}")
            self.skipTest(reason)
        self.disk = self.directory()
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=64m", "tmpfs", self.disk], check=True)
        self.addCleanup(subprocess.run, ["umount", "--lazy", self.disk], check=True)

    def move_wal(self, cluster):
        shutil.move(cluster / "pg_wal", self.disk)
        (cluster / "pg_wal").symlink_to(self.disk / "pg_wal")
        subprocess.run(["chown", "-R", OWNER["user"], self.disk], check=True)

    def fill(self):
        (self.disk / "filler").write_bytes(bytes(shutil.disk_usage(self.disk).free))

    def test_of_the_private_database(self):
        server = Server(self, None)
        server.stop()
        note = server.data / "POSTGRES"
        self.move_wal(server.data / re.search(r"cluster: (.*)", note.read_text())[1] / "cluster")
        server = Server(self, None, data=server.data)
        self.fill()
        with self.assertRaises(subprocess.CalledProcessError):
            sql(re.search(r"psql '(.*)'", note.read_text())[1], "CREATE TABLE ballast AS SELECT generate_series(1, 2000000)")
        until(lambda: "WAL disk is full" in server.request("/readyz").text)
        (self.disk / "filler").unlink()
        until(lambda: server.write("again").status == 200)

    def test_of_an_external_database(self):
        node = Node(self)
        # So that the write itself runs out of space, and the database stays down.
        for setting in ("wal_recycle = off", "restart_after_crash = off", "autovacuum = off", "wal_writer_delay = '10s'"):
            node.sql(f"ALTER SYSTEM SET {setting}")
        node.stop()
        self.move_wal(node.data)
        node.start()
        server = Server(self, node.url)
        current = node.sql("SELECT pg_walfile_name(pg_current_wal_insert_lsn())")
        for segment in (self.disk / "pg_wal").glob("0*"):
            if segment.name > current:
                segment.unlink()
        self.fill()
        node.sql("SELECT pg_switch_wal()")
        write = later(server.write, "first")
        until(lambda: "WAL disk is full" in server.request("/readyz").text)
        until(lambda: not (node.data / "postmaster.pid").exists())
        (self.disk / "filler").unlink()
        node.start()
        write.result()
        until(lambda: server.request("/readyz").status == 200)
        self.assertEqual(server.write("first").status, 200)


if __name__ == "__main__":
    UNSHARE = ["unshare", "--mount", "--propagation=private"]
    if OWNER and "WRIT_OWN_MOUNTS" not in os.environ and subprocess.run([*UNSHARE, "true"], check=False).returncode == 0:
        os.execvpe("unshare", [*UNSHARE, sys.executable, __file__, PROGRAM, *sys.argv[1:]],
                   {**os.environ, "WRIT_OWN_MOUNTS": "1"})
    main()
