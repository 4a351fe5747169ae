"""A throw-away PostgreSQL with Flyte's table. Needs only the standard library and psql.

    with Postgres() as postgres:
        flyte = FlyteDatabase(postgres)
        # writ serve --flyte-database-url {flyte.url}; writ flyte import --flyte-database-url {flyte.url} -m why
        flyte.rows()["v1::production:recsys"]
"""

import contextlib
import itertools
import json
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

TABLE = (Path(__file__).parents[2] / "docs/examples/flyte.sql").read_text().partition("INSERT")[0]


def sql(url, text):
    done = subprocess.run(["psql", "-XqAt", "-v", "ON_ERROR_STOP=1", url], input=text, capture_output=True, text=True)
    if done.returncode:
        raise RuntimeError(done.stderr)
    return done.stdout.strip()


class Postgres:
    """A cluster on a Unix socket. It syncs to disk only if `durable`."""

    def __init__(self, durable=False):
        self._durable = durable
        self._numbers = itertools.count()
        self._bin = max(Path("/usr/lib/postgresql").glob("*/bin/pg_ctl")).parent

    def __enter__(self):
        self._place = Path(tempfile.mkdtemp(prefix="writ_flyte_"))
        if os.geteuid() == 0:
            shutil.chown(self._place, "postgres")
        # Not byte order, as in most installations.
        self._run("initdb", "-E", "UTF8", "--locale=C", "--locale-provider=icu", "--icu-locale=en-US", "-U", "postgres",
                  "--auth=trust", "--no-sync")
        self._start()
        return self

    def __exit__(self, *_):
        self._run("pg_ctl", "stop", "-m", "immediate")
        shutil.rmtree(self._place)

    def url(self, database="postgres", user="postgres"):
        return f"postgresql://{user}@/{database}?host={self._place}"

    def create_database(self):
        """The URL of a new database, as an ordinary role that owns it."""
        name = f"db{next(self._numbers)}"
        sql(self.url(), f"CREATE ROLE {name} LOGIN; CREATE DATABASE {name} OWNER {name}")
        return self.url(name, name)

    @contextlib.contextmanager
    def outage(self):
        self._run("pg_ctl", "stop", "-m", "immediate")
        try:
            yield
        finally:
            self._start()

    def _start(self):
        self._run("pg_ctl", "start", "-w", "-l", "log", "-o",
                  f"-c listen_addresses= -k {self._place} -c fsync={self._durable}")

    def _run(self, program, *arguments):
        subprocess.run([self._bin / program, "-D", self._place / "data", *arguments], cwd=self._place, env={"LC_ALL": "C"},
                       user="postgres" if os.geteuid() == 0 else None, stdout=subprocess.DEVNULL, check=True)


class FlyteDatabase:
    def __init__(self, postgres):
        self.url = postgres.create_database()
        self.sql(TABLE)

    def sql(self, text):
        return sql(self.url, text)

    def rows(self):
        """The data of each key."""
        return json.loads(self.sql("SELECT coalesce(json_object_agg(key, data), '{}') FROM settings"))

    def put(self, rows, lift_trigger=False):
        """Writes data by key, behind Writ's back."""
        self.sql(("SET writ.mirror = on;" if lift_trigger else "") +
                 f"INSERT INTO settings (key, data) SELECT * FROM jsonb_each($json${json.dumps(rows)}$json$)"
                 " ON CONFLICT (key) DO UPDATE SET data = excluded.data, version = settings.version + 1")
