"""A server runs out of processor time, processes, descriptors or memory. The web server is never limited."""

import contextlib
import itertools
import os
import pathlib
import re
import signal
from collections.abc import Iterator, Mapping

from tests.faults.kinds import processes, verify
from tests.faults.server import Server
from tests.faults.site import ServerSite
from tests.harness import lab as labs

MEMORY_MIB = 256
REAL_TIME_MICROSECONDS = 20000  # of each second
CAP_SYS_RESOURCE = 24


class Group:
    """A control group for some processes of one server. It is below the benchmark's own group, whose limits still apply."""

    def __init__(self, server: Server, controller: str) -> None:
        own = re.search(rf"^\d+:[^:]*\b{controller}\b[^:]*:/(.*)", pathlib.Path("/proc/self/cgroup").read_text("ascii"), re.M)
        if not own:
            # In version 2, the daemons would have to leave the group of their unit.
            raise labs.LabError(f"this row needs the {controller} controller of cgroup version 1; "
                                "boot with systemd.unified_cgroup_hierarchy=0")
        self.path = pathlib.Path("/sys/fs/cgroup", controller, own[1], server.machine.group.name)
        self.path.mkdir()

    def count(self, file: str, key: str) -> int:
        """One of the kernel's counters."""
        return int(dict(line.split() for line in (self.path / file).read_text().splitlines())[key])

    def try_to_remove(self) -> bool:
        """Releases the processes. Fails while one of them forks or exits."""
        move(processes.find(self.path, ""), self.path.parent)
        with contextlib.suppress(OSError):
            self.path.rmdir()
        return not self.path.exists()


def move(pids: list[int], group: pathlib.Path) -> None:
    """Moves those processes that still exist."""
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            (group / "cgroup.procs").write_text(str(pid))


@contextlib.contextmanager
def limited(server: Server, limits: Mapping[str, int], daemons: list[int], rivals: list[int]) -> Iterator[Group]:
    """Makes the daemons share these limits of one controller with the processes of start_stopped()."""
    with server.until_off() as undo:
        group = Group(server, min(limits).split(".")[0])
        undo.callback(labs.wait_until, group.try_to_remove, 30, f"{group.path} is empty")
        undo.callback(processes.kill_started, server)
        for file, value in limits.items():
            (group.path / file).write_text(str(value))
        # Where the kernel has this file, a group without such time refuses a real-time process, as the guard is.
        real_time = group.path / "cpu.rt_runtime_us"
        if real_time.exists() and any(map(processes.is_real_time, daemons)):
            real_time.write_text(str(REAL_TIME_MICROSECONDS))
        move(daemons + rivals, group.path)
        processes.send(rivals, signal.SIGCONT)
        yield group


@contextlib.contextmanager
def starvation(_site: ServerSite, server: Server) -> Iterator[None]:
    """The manager and its agents share 2 % of a processor with 20 busy loops."""
    rivals = processes.start_stopped(server, "1 while 1", 20)
    with limited(server, {"cpu.cfs_quota_us": 2000}, processes.manager(server), rivals) as group:
        verify(lambda: group.count("cpu.stat", "nr_throttled"), "the kernel throttles the manager")
        yield


@contextlib.contextmanager
def no_fork(_site: ServerSite, server: Server) -> Iterator[None]:
    """The manager can create neither processes nor threads."""
    with limited(server, {"pids.max": 1}, processes.manager(server), processes.start_stopped(server, "fork")) as group:
        verify(lambda: group.count("pids.events", "max"), "the kernel refuses a fork")
        yield


def descriptor_limit(pid: int, new: int | None = None) -> int | None:
    """Sets the soft limit if `new` is given, and returns the limit. None if the process has ended."""
    with contextlib.suppress(OSError):
        owner = os.stat(f"/proc/{pid}")
        if new is not None:
            labs.run("prlimit", "--pid", pid, f"--nofile={new}:", user=owner.st_uid, group=owner.st_gid, check=False)
        return int(re.findall(r"open files +(\d+)", pathlib.Path(f"/proc/{pid}/limits").read_text("ascii"))[0])
    return None


@contextlib.contextmanager
def no_descriptors(_site: ServerSite, server: Server) -> Iterator[None]:
    """Each daemon of the manager has reached its limit of open files."""
    def exhaust(pid: int) -> bool:
        first_free = next(number for number in itertools.count() if not os.path.lexists(f"/proc/{pid}/fd/{number}"))
        return descriptor_limit(pid, first_free) in (first_free, None)

    with server.until_off() as undo:
        daemons = processes.manager(server)
        for pid in daemons:
            undo.callback(descriptor_limit, pid, descriptor_limit(pid))
        verify(lambda: all(map(exhaust, daemons)), "no daemon has a free descriptor", 0)
        yield


def make_room_for_oom_scores() -> None:
    """Raises the OOM score that the machines inherit, on a host that allows no negative score, such as a container.

    The kernel only compares scores, so a daemon that lowers its own to 0 is then as safe as one with -900 elsewhere."""
    if not int(processes.status(os.getpid(), "CapEff"), 16) >> CAP_SYS_RESOURCE & 1:
        pathlib.Path("/proc/self/oom_score_adj").write_text("900", "ascii")


@contextlib.contextmanager
def memory_hogs(_site: ServerSite, server: Server, mib: int, with_corosync: bool = True) -> Iterator[None]:
    """Processes of this size ask for a quarter more memory than is free."""
    daemons = processes.manager(server) + (processes.find(server.machine.group, "corosync") if with_corosync else [])
    hogs = processes.start_stopped(server, f"""
        for (1..{MEMORY_MIB * 5 // 4 // mib}) {{
            if (!fork) {{ vec($memory, {mib << 20}, 8) = 1; last }}
            select(undef, undef, undef, 0.02);
        }}
        sleep""")
    limits = {"memory.limit_in_bytes": MEMORY_MIB << 20, "memory.swappiness": 0}
    with limited(server, limits, daemons, hogs) as group:
        verify(lambda: group.count("memory.oom_control", "oom_kill"), "the OOM killer ends a process", 30)
        yield
