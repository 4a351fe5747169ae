"""Installs the build that holds the given binary, then builds and runs the C++ examples against it."""

import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from with_writ import WritServer

BUILD = Path(sys.argv.pop(1)).resolve().parent
ROOT = Path(__file__).resolve().parents[2]


class InstalledTree(unittest.TestCase):
    def run_command(self, *command, code=0):
        done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=900, check=False)
        self.assertEqual(done.returncode, code, done.stdout)
        return done.stdout

    def test_examples_build_and_work_together(self):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.run_command("cmake", "--install", BUILD, "--prefix", folder / "first")
        prefix = (folder / "first").rename(folder / "moved")
        self.assertNotIn(f"{ROOT}/", (prefix / "lib/cmake/Writ/WritTargets.cmake").read_text())
        examples = prefix / "share/doc/writ/docs/examples/cpp"
        self.run_command("cmake", "-G", "Ninja", "-S", examples, "-B", folder, f"-DCMAKE_PREFIX_PATH={prefix}")
        self.run_command("cmake", "--build", folder)
        with WritServer(folder / "jobs_server") as server:
            client = (folder / "jobs_client", server.url)
            self.assertEqual(self.run_command(*client), 'a waits\nc waits\n{"node":"n1"}\nDELETED a\n')
            # The index is computed by the example's code, so verify must know the type too.
            verify = (server.program, "verify", "--database-url", server.conninfo())
            self.run_command(*verify)
            self.assertIn("already exists", self.run_command(*client, code=1))
            self.run_command("psql", "-X", server.conninfo(), "-c", "DELETE FROM writ.resource_index")
            self.run_command(*verify, code=8)


unittest.main()
