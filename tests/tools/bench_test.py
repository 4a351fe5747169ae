"""The settings benchmarks start their servers and print their ratios. No speed is checked.

bench_test.py WRIT [programs that the benchmarks need]
"""

import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

BENCH = pathlib.Path(__file__).resolve().parents[2] / "tools/bench"
BUILD = pathlib.Path(sys.argv[1]).parent


class Benchmarks(unittest.TestCase):
    def ratios(self, script, *arguments):
        command = [BENCH / script, "--build", BUILD, "--rounds=1", "--seconds=0.3", *arguments]
        # Not a pipe, which a server that outlives its benchmark would hold open.
        with tempfile.TemporaryFile("w+") as output:
            done = subprocess.run(command, stdout=output, stderr=output, check=False)
            output.seek(0)
            text = output.read()
        self.assertEqual(done.returncode, 0, text)
        return re.findall(r"\d+\.\d+ \(at (?:least|most)", text)

    def test_apply(self):
        self.assertEqual(len(self.ratios("apply", "--records=100")), 2)

    def test_settings(self):
        self.assertEqual(len(self.ratios("settings")), 7)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
