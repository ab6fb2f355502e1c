"""Processes that use a directory in one way each. The judge decides later which of them are bystanders."""

import contextlib
import ctypes
import dataclasses
import mmap
import os
import pathlib
import select
import shutil
import signal
import socket
import threading
import time
import traceback
from collections.abc import Callable
from typing import NoReturn

from tests.system.generated.filesystem import kernel
from tests.system.generated.filesystem.plan import Step
from tests.system.generated.isolation import CLONE_NEWNS, LIBC, MS_REC, checked, mount

CLONE_FS, CLONE_FILES, CLONE_NEWUSER = 0x200, 0x400, 0x10000000
PR_SET_NAME = 15
PF_EXITING = 4
NOBODY = 65534
READY = 3  # The descriptor on which a new process reports. It closes it when it is ready.
NAMESPACE = 9  # The descriptor that keeps a container without processes.
THREADS = {"thread's files": CLONE_FILES, "thread's cwd": CLONE_FS, "last thread": 0}


@dataclasses.dataclass(frozen=True)
class Process:
    """A child of process 1 that is never reaped, so that its id stays its own."""

    pid: int
    step: Step
    held: int  # The id of the mount that it keeps busy, or -1.
    handle: str  # The path of its mount namespace in /proc.

    def __str__(self) -> str:
        container = f", {self.step.new_container} container" if self.step.new_container else ""
        return f"process {self.pid} ({self.step.how} in {self.step.path}{container})"

    def is_dead(self) -> bool:
        """Whether all its threads have ended, or are in the kernel's exit code."""
        for thread in os.listdir(f"/proc/{self.pid}/task"):
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                if not int(kernel.read(f"/proc/{self.pid}/task/{thread}/stat").rpartition(")")[2].split()[6]) & PF_EXITING:
                    return False
        return True

    def was_signalled(self) -> bool:
        """A blocked signal stays pending, and so does a fatal one while the process exits."""
        status = kernel.read(f"/proc/{self.pid}/status")
        pending = int(status.split("ShdPnd:")[1].split()[0], 16) & ~(1 << signal.SIGCHLD - 1)
        return pending != 0 or os.waitid(os.P_PID, self.pid, os.WEXITED | os.WNOHANG | os.WNOWAIT) is not None


def rest() -> NoReturn:
    """Sleeps until a signal ends the process."""
    while True:
        time.sleep(3600)


def create(path: str) -> int:
    """Opens a new file with one byte."""
    descriptor = os.open(path, os.O_RDWR | os.O_CREAT)
    os.write(descriptor, b"x")
    return descriptor


def map_file(path: str) -> None:
    """Python's mmap would keep a descriptor."""
    descriptor = create(path)
    LIBC.mmap(None, ctypes.c_size_t(1), mmap.PROT_READ | mmap.PROT_WRITE, mmap.MAP_SHARED, descriptor, ctypes.c_long(0))
    os.close(descriptor)


def bind_socket(path: str) -> None:
    """Leaves a listening socket open."""
    listener = socket.socket(socket.AF_UNIX)
    listener.bind(path)
    listener.listen()
    listener.detach()


def send_away(path: str) -> None:
    """Leaves the only descriptor of a file in the queue of a socket."""
    ends, descriptor = socket.socketpair(), create(path)
    socket.send_fds(ends[0], [b"x"], [descriptor])
    os.close(descriptor)
    for end in ends:
        end.detach()


def supervise(path: str) -> NoReturn:
    """Replaces a worker that has the file open as soon as it ends. The supervisor does not use the file system."""
    while True:
        if os.fork() == 0:
            LIBC.open(os.fsencode(path), os.O_RDWR)
            LIBC.close(READY)
            rest()
        LIBC.close(READY)
        os.wait()


def use(how: str, directory: str, file: str) -> None:
    """Takes a reference to the directory's mount, or prepares the file for a use that begins later."""
    actions: dict[str, Callable[[], object]] = {
        "nothing": lambda: None,
        "read": lambda: os.open(directory, os.O_RDONLY),
        "O_PATH": lambda: os.open(directory, os.O_PATH),
        "chroot": lambda: (os.chroot(directory), os.chdir("/")),
        "mapping": lambda: map_file(file),
        "deleted mapping": lambda: (map_file(file), os.unlink(file)),
        "socket": lambda: bind_socket(file),
        "relative socket": lambda: (os.chdir(directory), bind_socket(os.path.basename(file)), os.chdir("/")),
        "inotify": lambda: kernel.Superblock().watch(directory),
        "file in flight": lambda: send_away(file),
        "supervisor": lambda: os.close(create(file)),
        "program": lambda: shutil.copy("/bin/sleep", file),
        **dict.fromkeys(("cwd", "thread's cwd", "cluster daemon"), lambda: os.chdir(directory)),
        **dict.fromkeys(("write", "thread's files", "last thread"), lambda: create(file)),
    }
    actions[how]()


def enter_container(kind: str, directory: str) -> None:
    """Gives the calling thread a mount namespace of its own."""
    checked(LIBC.unshare(CLONE_NEWNS | (CLONE_NEWUSER if kind == "rootless" else 0)), "unshare")
    if kind == "rootless":
        for name, text in (("setgroups", "deny"), ("uid_map", "0 0 1"), ("gid_map", "0 0 1")):
            pathlib.Path("/proc/self", name).write_text(text, encoding="ascii")
    elif kind != "shared":
        kernel.propagate("/", "private" if kind == "private" else "slave", MS_REC)
    if kind == "pivot_root":
        mount(directory, directory, flags=kernel.MS_BIND | MS_REC)
        os.chdir(directory)
        checked(LIBC.pivot_root(b".", b"."), "pivot_root")
        kernel.unmount(".", kernel.MNT_DETACH)
        os.chdir("/")


def take_hold(step: Step, file: str) -> None:
    """Runs in the thread that uses the directory, and reports its mount and its namespace."""
    handle = f"/proc/{os.getpid()}/task/{threading.get_native_id()}/ns/mnt"
    checked(LIBC.unshare(THREADS.get(step.how, 0)), "unshare")
    if step.new_container == "without process":
        with kernel.inside("/proc/self/ns/mnt"):
            enter_container("slave", step.path)
            with open(handle, "rb") as namespace:
                os.dup2(namespace.fileno(), NAMESPACE)
        handle = f"/proc/{os.getpid()}/fd/{NAMESPACE}"
    elif step.new_container:
        enter_container(step.new_container, step.path)
    if step.source:
        mount(step.source, step.path, flags=kernel.MS_BIND)
    if step.new_container == "pivot_root":
        held = kernel.root_mount_id()
    else:
        held = -1 if step.how in ("nothing", "inotify", "supervisor") else kernel.mount_id(step.path)
        use(step.how, step.path, file)
    os.write(READY, f"{held} {handle}".encode())
    if step.how == "thread's files":
        os.close(READY)


def in_thread(function: Callable[[], None]) -> None:
    """Runs a function in a thread that then stays."""
    done = threading.Event()

    def run() -> None:
        guarded(function)
        done.set()
        rest()

    threading.Thread(target=run).start()
    done.wait()


def guarded(function: Callable[[], None]) -> None:
    """Ends the process if the function fails: silently if the kernel refuses, else with a report."""
    try:
        function()
    except Exception as error:  # pylint: disable=broad-except  # A forked child must never return.
        if not isinstance(error, OSError):
            os.write(READY, traceback.format_exc().encode())
        os._exit(1)  # pylint: disable=protected-access


def live(step: Step, file: str) -> NoReturn:
    """The life of the new process."""
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    if step.option == "ignores SIGTERM":
        signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
    if step.option == "named sbdump":
        LIBC.prctl(PR_SET_NAME, b"sbdump")
    if step.how in THREADS or step.new_container == "thread's":
        in_thread(lambda: take_hold(step, file))
    else:
        take_hold(step, file)
    if step.how == "supervisor":
        supervise(file)
    if step.option == "unprivileged" and step.new_container != "rootless" and step.how != "cluster daemon":
        os.setuid(NOBODY)
    if step.how in ("program", "cluster daemon"):
        os.set_inheritable(READY, False)
        os.execv(file if step.how == "program" else shutil.copy("/bin/sleep", "/run/corosync"), ["sleep", "infinity"])
    os.close(READY)
    if step.how == "last thread":
        LIBC.pthread_exit(None)
    rest()


def simplified(step: Step) -> Step:
    """Drops the combinations that cannot exist."""
    if step.new_container in ("pivot_root", "without process"):
        return dataclasses.replace(step, how="nothing")
    if (step.new_container, step.how) in (("thread's", "program"), ("thread's", "cluster daemon"), ("thread's", "supervisor")) \
            or (step.new_container == "rootless" and step.how in THREADS):
        return dataclasses.replace(step, how="cwd")
    return step


def spawn(step: Step, number: int) -> Process | None:
    """Starts a process in the current mount namespace, and waits until it is ready. None if the kernel refuses the step."""
    step = simplified(step)
    reader, writer = os.pipe()
    pid = os.fork()
    if pid == 0:
        os.dup2(writer, READY)
        os.closerange(READY + 1, 1024)
        guarded(lambda: live(step, f"{step.path}/file{number}"))
    os.close(writer)
    with open(reader, encoding="utf-8") as pipe:
        if not select.select([pipe], [], [], 120)[0]:
            raise TimeoutError(f"no answer for {step}")
        answer = pipe.read()
    if "Traceback" in answer:
        raise RuntimeError(answer)
    if not answer:
        os.waitpid(pid, 0)
        return None
    held, handle = answer.split()
    if step.option == "stopped":
        os.kill(pid, signal.SIGSTOP)
        os.waitid(os.P_PID, pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)
    return Process(pid, step, int(held), handle)
