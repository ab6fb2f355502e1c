"""Finds the processes of a server, and starts programs on it. All process ids are the host's."""

import contextlib
import os
import pathlib
import signal

from tests.faults.kinds import verify
from tests.faults.server import Server


def unit_group(server: Server, unit: str) -> pathlib.Path:
    """The control group of a service of the server's systemd."""
    return server.machine.group / f"system.slice/{unit}.service"


def status(pid: int, field: str) -> str:
    """The first word of a field in /proc/PID/status. It is empty if the process has ended."""
    try:
        return ("\n" + pathlib.Path(f"/proc/{pid}/status").read_text(encoding="utf-8")).split(f"\n{field}:")[1].split()[0]
    except OSError:
        return ""


def is_real_time(pid: int) -> bool:
    """Whether the process exists and has a real-time priority."""
    with contextlib.suppress(ProcessLookupError):
        return os.sched_getparam(pid).sched_priority > 0
    return False


def find(group: pathlib.Path, *prefixes: str) -> list[int]:
    """The processes in and below a control group whose names begin with one of these words."""
    pids: list[int] = []
    for folder, _, _ in os.walk(group):
        with contextlib.suppress(OSError):  # The unit has just stopped.
            pids += map(int, pathlib.Path(folder, "cgroup.procs").read_text(encoding="ascii").split())
    return [pid for pid in pids if status(pid, "Name").startswith(prefixes)]


def manager(server: Server) -> list[int]:
    """The daemons of the cluster manager, including the witness's guard."""
    pids = find(server.machine.group, "pacemaker", "systole")
    verify(lambda: pids, f"{server.name} has a cluster manager", 0)
    return pids


def send(pids: list[int], number: signal.Signals) -> None:
    """Signals those processes that still exist."""
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)


def start_stopped(server: Server, perl: str, copies: int = 1) -> list[int]:
    """Starts copies of a Perl program, which begin their work at SIGCONT. That leaves time to limit them."""
    server.machine.root.file("/srv/fault.pl").write_text(f"fork or last for 2..{copies}; kill STOP => $$; {perl}")
    server.machine.run("systemd-run --unit fault perl /srv/fault.pl")
    group = unit_group(server, "fault")
    verify(lambda: [status(pid, "State") for pid in find(group, "perl")] == ["T"] * copies, "its program has started")
    return find(group, "perl")


def kill_started(server: Server) -> None:
    """Ends the programs of start_stopped() with their children."""
    with contextlib.suppress(FileNotFoundError):  # They have ended by themselves.
        (unit_group(server, "fault") / "cgroup.kill").write_text("1")
