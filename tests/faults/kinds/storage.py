"""A file system or the log of a server is full, read-only or stalled."""

import contextlib
import os
import signal
import socket
from collections.abc import Iterator

from tests.faults.kinds import processes, verify
from tests.faults.layout import DISK
from tests.faults.server import Server
from tests.faults.site import ServerSite
from tests.harness import lab as labs


def fill(server: Server, folder: str, error: str = "No space left") -> None:
    """Writes to a file system that has little room, until that fails with this error."""
    verify(lambda: error in server.machine.run(f"head -c 16M /dev/zero >>{folder}/filler", check=False).stdout,
           f"a write to {folder} fails with '{error}'", 0)


@contextlib.contextmanager
def full_tmpfs(_site: ServerSite, server: Server, folder: str) -> Iterator[None]:
    """A program fills a tmpfs once. The tmpfs shrinks first, to spare the host's memory."""
    size, used = map(int, server.machine.output(f"df -k --type tmpfs --output=size,used {folder}").split()[-2:])
    with server.until_off() as undo:
        undo.callback(server.machine.run, f"rm -f {folder}/filler; mount -o remount,size={size}k {folder}")
        server.machine.run(f"mount -o remount,size={used + 8192}k {folder}")
        fill(server, folder)
        yield


@contextlib.contextmanager
def shm_kept_full(site: ServerSite, server: Server) -> Iterator[None]:
    """A program takes all the space that becomes free in /dev/shm."""
    writer = processes.start_stopped(server, """open FILE, ">>/dev/shm/filler"; $block = "x" x 65536;
        while (-s FILE < 2e8) { syswrite(FILE, $block) or select(undef, undef, undef, 0.02) }""")
    with full_tmpfs(site, server, "/dev/shm"), server.until_off() as undo:
        undo.callback(processes.kill_started, server)
        processes.send(writer, signal.SIGCONT)
        server.machine.run("truncate --size -64K /dev/shm/filler")
        verify(lambda: os.statvfs(server.file("/dev/shm")).f_bfree == 0, "/dev/shm fills up again")
        yield


def require_disk(server: Server) -> None:
    """Without this check, a row with the wrong layout would fill or freeze a file system of the host."""
    if not server.machine.run(f"findmnt --noheadings --output SOURCE {DISK}", check=False).stdout.startswith("/dev/loop"):
        raise labs.LabError(f"{server.name} has no disk of its own")


@contextlib.contextmanager
def full_disk(_site: ServerSite, server: Server) -> Iterator[None]:
    """The disk with the cluster's state and log files is full."""
    require_disk(server)
    space = os.statvfs(server.file(DISK))
    server.machine.run(f"fallocate --length {space.f_bavail * space.f_frsize - (1 << 20)} {DISK}/filler")
    fill(server, DISK)
    yield
    server.machine.root.file(f"{DISK}/filler").unlink()


@contextlib.contextmanager
def read_only_disk(_site: ServerSite, server: Server) -> Iterator[None]:
    """The kernel makes that disk read-only after an error. This cannot be undone."""
    require_disk(server)
    server.machine.run(f"mount -o remount,abort {DISK}", check=False)
    fill(server, DISK, "Read-only file system")
    yield


@contextlib.contextmanager
def frozen_disk(_site: ServerSite, server: Server) -> Iterator[None]:
    """Each write to that disk waits, as during a backup."""
    require_disk(server)
    writer = processes.start_stopped(server, f'mkdir "{DISK}/probe"')
    with server.until_off() as undo:
        undo.callback(labs.run, "fsfreeze", "--unfreeze", server.machine.root.file(DISK))
        server.machine.run(f"fsfreeze --freeze {DISK}")
        processes.send(writer, signal.SIGCONT)
        verify(lambda: processes.status(writer[0], "State") == "D", "a write to the disk blocks")
        yield


@contextlib.contextmanager
def stalled_syslog(_site: ServerSite, server: Server) -> Iterator[None]:
    """journald stands still, and other programs have filled the queue of /dev/log."""
    def blocks() -> bool:
        # A new socket has an empty send buffer, so only the receiver's queue can be full.
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as sender:
            try:
                sender.sendto(b"", socket.MSG_DONTWAIT, str(server.file("/run/systemd/journal/dev-log")))
            except BlockingIOError:
                return True
        return False

    group = processes.unit_group(server, "systemd-journald")
    with server.until_off() as undo:
        undo.callback((group / "cgroup.freeze").write_text, "0")
        (group / "cgroup.freeze").write_text("1")
        verify(lambda: "frozen 1" in (group / "cgroup.events").read_text() and any(blocks() for _ in range(1000)),
               "a write to /dev/log blocks")
        yield
