"""Runs a function as process 1 of new namespaces, without the cost of starting a program."""

import ctypes
import os
import pickle
import signal
import sys
import traceback
from collections.abc import Callable
from typing import TypeVar

CLONE_NEWNS, CLONE_NEWPID, CLONE_NEWNET = 0x20000, 0x20000000, 0x40000000
MS_REC, MS_PRIVATE = 0x4000, 0x40000
PR_SET_PDEATHSIG = 1

LIBC = ctypes.CDLL(None, use_errno=True)
T = TypeVar("T")


def checked(result: int, what: str) -> int:
    """Turns the failure of a C function into an OSError."""
    if result < 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()), what)
    return result


def mount(source: str, target: str, fstype: str = "", flags: int = 0, data: str = "") -> None:
    """Calls mount(2)."""
    checked(LIBC.mount(os.fsencode(source), os.fsencode(target), fstype.encode(), ctypes.c_ulong(flags), data.encode()), target)


def forked(function: Callable[[], T]) -> T:
    """Runs `function` in a child process that dies with this one. Returns its result, or raises RuntimeError."""
    sys.stdout.flush()
    # A pipe would stay open in the processes that the function leaves behind.
    with open(os.memfd_create("result"), "w+b") as channel:
        child = os.fork()
        if child == 0:
            try:
                LIBC.prctl(PR_SET_PDEATHSIG, signal.SIGKILL)
                channel.write(pickle.dumps((function(), "")))
            except BaseException:  # pylint: disable=broad-except  # The parent raises it.
                channel.write(pickle.dumps((None, traceback.format_exc())))
            finally:
                channel.flush()
                sys.stdout.flush()
                os._exit(0)  # pylint: disable=protected-access  # The parent's clean-up must not run here.
        status = os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
        if status != 0:
            raise RuntimeError(f"the child process ended with status {status}")
        channel.seek(0)
        result, error = pickle.load(channel)
    if error:
        raise RuntimeError(error)
    return result


def isolated(function: Callable[[], T]) -> T:
    """Like forked(), as process 1 of private mount, PID and network namespaces. Their end removes all that it leaves."""

    def init() -> T:
        mount("", "/", flags=MS_REC | MS_PRIVATE)
        mount("proc", "/proc", "proc")
        return function()

    def enter() -> T:
        checked(LIBC.unshare(CLONE_NEWNS | CLONE_NEWPID | CLONE_NEWNET), "unshare")
        return forked(init)

    return forked(enter)
