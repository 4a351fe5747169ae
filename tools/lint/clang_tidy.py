"""Runs clang-tidy on some files of a unity build, and reports nothing about the others."""

import json
import os
import re
import shlex
import subprocess
import tempfile
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

CLANG_TIDY = "clang-tidy-22"  # older ones spend most of their time in system headers
# Tests may be inefficient, use fixed seeds, and contain wrong code on purpose.
NOT_IN_TESTS = ("-performance-*,-bugprone-string-constructor,-bugprone-suspicious-missing-comma,"
                "-bugprone-random-generator-seed,-bugprone-throwing-static-initialization")
# Boost.Test turns a case into a struct.
TEST_NAMES = "  - { key: readability-identifier-naming.StructIgnoredRegexp, value: '[a-z0-9_]+' }\n"


class Unit(NamedTuple):
    """A translation unit of the build."""

    path: Path
    flags: tuple[str, ...]


def units_by_source(build: Path) -> dict[Path, Unit]:
    """What Clang needs of each compile command: GCC's warnings and precompiled headers are left out."""
    found = {}
    for entry in json.loads((build / "compile_commands.json").read_text(encoding="utf-8")):
        words = shlex.split(entry["command"].replace("-isystem ", "-isystem"))
        flags = tuple(word for word in words if word.startswith(("-D", "-I", "-isystem", "-std=")))
        unit = Path(entry["file"])
        sources = re.findall(r'#include "(.+)"', unit.read_text(encoding="utf-8")) if unit.parent.name == "Unity" else [unit]
        found.update({Path(source): Unit(unit, flags) for source in sources})
    return found


def findings(root: Path, build: Path, files: list[str]) -> str:
    """Files of one unit are parsed together, since their headers take most of the time."""
    unit_of = units_by_source(build)
    units: dict[Unit, list[Path]] = defaultdict(list)
    for file in (root / name for name in files):
        # A header has no compile command, and takes that of the source with the most similar path.
        _, nearest = max((len(os.path.commonprefix([str(source), str(file)])), source) for source in unit_of)
        units[unit_of[nearest]].append(file)

    def check(unit: Unit) -> str:
        paths = units[unit]
        only = "|".join(str(path.relative_to(root)).replace(".", r"\.") for path in paths)
        in_tests = paths[0].is_relative_to(root / "tests")
        relaxed = NOT_IN_TESTS if in_tests else ""
        config = (root / ".clang-tidy").read_text(encoding="utf-8") + (TEST_NAMES if in_tests else "")
        with tempfile.NamedTemporaryFile("w", suffix=".cc") as source:
            source.writelines(f'#include "{path}"  // NOLINT(bugprone-suspicious-include)\n' for path in paths)
            source.flush()
            done = subprocess.run([CLANG_TIDY, "--quiet", f"--config={config}", "--warnings-as-errors=*",
                                   f"--checks={relaxed}", f"--header-filter=/({only})$",
                                   source.name, "--", *unit.flags], capture_output=True, text=True, check=False)
        return "" if done.returncode == 0 else done.stdout or done.stderr or f"crashed on {only}\n"

    with ThreadPoolExecutor(os.cpu_count()) as pool:
        return "".join(pool.map(check, units))
