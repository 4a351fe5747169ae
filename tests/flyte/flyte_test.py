#!/usr/bin/env python3
"""Runs the cases of this folder: flyte_test.py WRIT [MODULE[.CLASS[.CASE]] ...]"""

import os
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parents[1] / "clients"))

import runtimes
from flyte_database import Postgres

if __name__ == "__main__":
    # Before Python is replaced: the SDK's installation is shared with other suites, and tied to their interpreter.
    if "FLYTE_SDK" not in os.environ:
        pins = Path(runtimes.__file__).with_name("requirements.txt")
        os.environ["FLYTE_SDK"] = str(runtimes.installed_python_packages("flyte", pins))
    runtimes.use_python_packages("flyte_mirror", Path(__file__).with_name("requirements.txt"))
    runtimes.end_on_signals()
    from installation import Installation

    Installation.program = sys.argv.pop(1)
    with Postgres() as Installation.writ_postgres, Postgres() as Installation.flyte_postgres:
        modules = [file.stem for file in sorted(Path(__file__).parent.glob("*_cases.py"))]
        unittest.main(None, argv=[sys.argv[0], *(sys.argv[1:] or modules)], verbosity=2)
