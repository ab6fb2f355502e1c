"""A requested stop of Docker, as by its package, is a pause of the project and no failure.

The rules and the folder are those that the executor has for units (agents/executor/shell/unit_pauses.h). It excuses the node's
health checks while the folder has a recent file."""

import contextlib
import fcntl
import os
import struct
import time
from collections.abc import Callable
from pathlib import Path

from _compose.containers import RUN_FILE, Failure, run

FOLDER = Path("/run/systole-pauses-1")
MARKER = FOLDER / RUN_FILE.name
PACKAGE_LOCKS = ("/var/lib/dpkg/lock-frontend", "/var/lib/dpkg/lock", "/var/lib/rpm/.rpm.lock")
GRACE_SECONDS, LONGEST_SECONDS = 15, 900


def begin() -> None:
    """Marks all running projects. systemd also runs this ExecStop after Docker has ended by itself, but then without MAINPID."""
    for expected in RUN_FILE.parent.glob("systole-compose-*.expected-1") if os.environ.get("MAINPID") else ():
        FOLDER.mkdir(exist_ok=True)
        (FOLDER / expected.stem).write_text(str(time.monotonic()), encoding="utf-8")


def are_packages_changing() -> bool:
    """Only asks for the locks. Taking one for a moment could make the package manager fail."""
    question = struct.pack("hhqqi4x", fcntl.F_RDLCK, os.SEEK_SET, 0, 0, 0)
    for path in PACKAGE_LOCKS:
        with contextlib.suppress(OSError), open(path, "rb") as file:
            if struct.unpack_from("h", fcntl.fcntl(file, fcntl.F_GETLK, question))[0] != fcntl.F_UNLCK:
                return True
    return False


def lasts() -> bool:
    """Does not call Docker, whose socket would start the old program."""
    age = 0.0
    with contextlib.suppress(ValueError):
        age = time.monotonic() - float(MARKER.read_text(encoding="utf-8"))
    state = run("systemctl", "show", "--property=ActiveState", "--value", "docker.service").strip()
    if state == "active" or age > LONGEST_SECONDS:
        return False
    return state in ("activating", "deactivating") or age < GRACE_SECONDS or are_packages_changing()


def tolerate(monitor: Callable[[], None], resume: Callable[[], None], is_managed: Callable[[], bool]) -> None:
    """Runs a recurring monitor, unless the project pauses. At the end of the pause, `resume` runs first."""
    if MARKER.exists():
        MARKER.touch()
        resumes = is_managed()
        if resumes and lasts():
            return
        try:
            if resumes:
                resume()
        finally:
            MARKER.unlink(missing_ok=True)
    try:
        monitor()
    except (Failure, SystemExit):
        # The pause may have begun during the monitor.
        if not MARKER.exists():
            raise
