"""What clients need to run: other people's runtimes, and packages installed in the user's cache directory.

A suite that cannot get what it needs is skipped with the reason: exit code 77. Where the environment has CI=true
nothing is skipped: a missing runtime, or an installation that fails or takes too long, is a failure.
"""

import fcntl
import hashlib
import os
import platform
import re
import shutil
import signal
import subprocess
import sys
import time
from pathlib import Path

SKIPPED = 77
# Shared by every preset and clone.
ROOT = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "writ-tests"
# All tries of an installation together; below the TIMEOUT of the ctest entries, so that there is a reason to read.
INSTALL_SECONDS = 900
TRIES = 2

# What npm, pip and go say when the network or the registry is away, as opposed to a wrong pin.
UNREACHABLE = re.compile(
    r"EAI_AGAIN|ENOTFOUND|ENETUNREACH|EHOSTUNREACH|ECONNREFUSED|ECONNRESET|ETIMEDOUT|ERR_SOCKET_TIMEOUT|\bE40[37]\b|"
    r"\bE429\b|\bE50\d\b|no such host|dial tcp|i/o timeout|TLS handshake timeout|[Cc]onnection (?:refused|reset)|"
    r"[Nn]ame resolution|Could not resolve|Network is unreachable|No route to host|ConnectTimeout|ReadTimeout|NewConnectionError|"
    r"\b(?:403 Forbidden|429 Too Many|50[0234] [A-Z])")


def end_on_signals():
    """Makes SIGTERM and SIGHUP an exception, so that what was started is ended."""
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda received, _: sys.exit(128 + received))


def skip(reason):
    """Ends the suite as skipped, or as failed in CI."""
    if os.environ.get("CI") == "true":
        print(f"failed: with CI=true this suite has to run, but {reason}", flush=True)
        sys.exit(1)
    print(f"skipped: {reason}", flush=True)
    sys.exit(SKIPPED)


def need(program, advice):
    """Returns the path of a program, or skips."""
    found = shutil.which(program)
    if not found:
        skip(f"there is no {program}: {advice}")
    return found


def need_go(version):
    """Returns the path of a Go that can build what needs this version, and the environment for it; skips without."""
    advice = f"install Go {version}, or 1.21 or newer, which then fetches what it needs"
    go = shutil.which("go") or shutil.which("go", path="/usr/local/go/bin") or need("go", advice)
    environment = {"GOTOOLCHAIN": "auto", **os.environ}
    found = subprocess.run([go, "version"], check=True, capture_output=True, text=True, env=environment).stdout
    if tuple(map(int, re.search(r"go(\d+)\.(\d+)", found).groups())) < (1, 21):
        skip(f"this is {found.strip()}, which is too old: {advice}")
    return go, environment


def need_node():
    """Skips without npm and a Node that can run the clients; prints its version."""
    advice = "install nodejs and npm"
    need("npm", advice)
    version = subprocess.run([need("node", advice), "--version"], check=True, capture_output=True, text=True).stdout
    if int(re.match(r"v(\d+)", version)[1]) < 18:
        skip(f"Node 18 or newer is needed, this is {version.strip()}")
    print(f"node {version.strip()}", flush=True)


def run_installer(command, **options):
    """Runs one step of an installation, several times if need be; skips where the registry cannot be reached."""
    deadline = time.monotonic() + INSTALL_SECONDS
    output = ""
    for attempt in range(TRIES):
        if attempt:
            time.sleep(5 * attempt)
        left = deadline - time.monotonic()
        if left < 1:
            break
        try:
            done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, stdin=subprocess.DEVNULL,
                                  text=True, errors="replace", timeout=left, check=False, **options)
        except subprocess.TimeoutExpired:
            skip(f"installing took too long: {' '.join(map(str, command))}")
        if done.returncode == 0:
            return
        output = done.stdout
        if not UNREACHABLE.search(output):
            break
    print(output[-4000:], flush=True)
    if UNREACHABLE.search(output):
        skip(f"the registry cannot be reached: {' '.join(map(str, command))}")
    sys.exit(f"failed: {' '.join(map(str, command))}")


def installed(name, pins, install):
    """Returns a folder that `install(folder)` has filled for these pins, now or in an earlier run.

    pins: text that says exactly what belongs there; another text makes the folder anew.
    """
    ROOT.mkdir(parents=True, exist_ok=True)
    folder, stamp = ROOT / name, ROOT / f"{name}.stamp"
    wanted = hashlib.sha256(f"{pins}\n{folder}\n{platform.machine()}\n".encode()).hexdigest()
    with open(ROOT / f"{name}.lock", "w", encoding="ascii") as lock:
        # Suites that share a folder run side by side.
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not stamp.exists() or stamp.read_text() != wanted:
            stamp.unlink(missing_ok=True)
            shutil.rmtree(folder, ignore_errors=True)
            folder.mkdir()
            begin = time.monotonic()
            install(folder)
            stamp.write_text(wanted)
            print(f"installed {name} in {time.monotonic() - begin:.0f} s", flush=True)
    return folder


def installed_go_program(name, source, build=("build",)):
    """Returns the program that `go` makes of a folder with a go.mod; skips without Go."""
    go, environment = need_go(re.search(r"^go (\d+\.\d+)", (source / "go.mod").read_text(), re.MULTILINE)[1])
    files = sorted(file for file in source.iterdir() if file.name.startswith("go.") or file.suffix == ".go")

    def install(folder):
        for file in files:
            shutil.copy(file, folder)
        run_installer([go, *build, "-o", str(folder / "program"), "."], cwd=folder,
                      env={**environment, "GOFLAGS": "-mod=readonly"})

    pins = "program: " + " ".join(build) + "".join(file.read_text() for file in files)
    return installed(name, pins, install) / "program"


def installed_python_packages(name, pins):
    """Returns a virtual environment with what the file `pins` names; skips where there can be none."""
    if sys.version_info < (3, 11):
        skip("Python 3.11 or newer is needed")
    try:
        import ensurepip  # pylint: disable=import-outside-toplevel,unused-import
    except ImportError:
        skip("Python has no ensurepip: install python3-venv")

    def install(folder):
        run_installer([sys.executable, "-m", "venv", folder])
        run_installer([folder / "bin" / "python", "-m", "pip", "install", "--quiet", "--no-input",
                       "--disable-pip-version-check", "--retries", "5", "--requirement", pins])

    return installed(name, f"{pins.read_text()}{sys.version}{sys.executable}", install)


def use_python_packages(name, pins):
    """Begins the suite again, by a Python that has what the file `pins` names. There it does nothing."""
    if "WRIT_CLIENTS_VENV" in os.environ:
        return
    python = str(installed_python_packages(name, pins) / "bin" / "python")
    os.environ["WRIT_CLIENTS_VENV"] = "yes"
    os.execv(python, [python, *sys.argv])  # the whole path tells Python where its packages are


def installed_npm_packages():
    """Returns the folder whose node_modules holds what npm/package-lock.json names; skips without Node."""
    need_node()
    source = Path(__file__).parent / "npm"
    files = [source / "package.json", source / "package-lock.json"]

    def install(folder):
        for file in files:
            shutil.copy(file, folder)
        run_installer(["npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund", "--no-update-notifier",
                       "--loglevel=error", "--fetch-timeout=60000", "--fetch-retry-mintimeout=1000"], cwd=folder)

    return installed("npm", "".join(file.read_text() for file in files), install)


def installed_conda_packages(name, *packages):
    """Returns the folder with the programs of these conda-forge packages; skips without micromamba."""
    def install(folder):
        micromamba = need("micromamba", f"it installs {', '.join(packages)}")
        run_installer([micromamba, "create", "-y", "-q", "-p", folder / "env", "-c", "conda-forge", *packages])

    return installed(name, " ".join(packages), install) / "env" / "bin"
