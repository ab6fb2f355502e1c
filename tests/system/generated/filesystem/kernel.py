"""Reads the kernel's state: mount tables, mount ids and the life of a superblock."""

import contextlib
import ctypes
import functools
import os
import re
import struct
from collections.abc import Iterator
from typing import NamedTuple

from tests.system.generated.isolation import CLONE_NEWNS, LIBC, MS_PRIVATE, checked, mount

MS_RDONLY, MS_REMOUNT, MS_BIND, MS_SLAVE, MS_SHARED = 1, 32, 0x1000, 0x80000, 0x100000
MNT_DETACH = 2
AT_FDCWD, STATX_MNT_ID, STATX_MNT_ID_OFFSET = -100, 0x1000, 0x90
IN_UNMOUNT, IN_DELETE_SELF = 0x2000, 0x400
ESCAPE = re.compile(r"\\([0-7]{3})")
PROPAGATION_FLAGS = {"": (), "private": (MS_PRIVATE,), "slave": (MS_SLAVE,), "shared": (MS_SHARED,),
                     "slave and shared": (MS_SLAVE, MS_SHARED)}


class Mount(NamedTuple):
    """A line of mountinfo."""

    id: int
    parent: int
    device: str
    root: str
    target: str
    options: str
    tags: dict[str, str]  # "shared" and "master", with their peer groups.
    fstype: str
    source: str
    container: int

    def __str__(self) -> str:
        where = f"container {self.container}" if self.container else "the host"
        return f"{self.target} ({self.source}, {self.root}) in {where}"


Mounts = dict[int, Mount]


def read(path: str) -> str:
    """The text of a file."""
    with open(path, "rb", buffering=0) as file:
        return file.readall().decode()


@functools.cache
def parse_mount(line: str, container: int) -> Mount:
    """Parses a line of mountinfo."""
    words = [ESCAPE.sub(lambda match: chr(int(match[1], 8)), word) if "\\" in word else word for word in line.split(" ")]
    end = words.index("-", 6)
    tags = dict(word.partition(":")[::2] for word in words[6:end])
    return Mount(int(words[0]), int(words[1]), *words[2:6], tags, *words[end + 1:end + 3], container)


def parse_mounts(text: str, container: int) -> Mounts:
    """Parses mountinfo."""
    return {each.id: each for each in (parse_mount(line, container) for line in text.splitlines())}


def mount_point(mounts: Mounts, child: Mount) -> tuple[str, str]:
    """The device and the path inside it of the directory that `child` covers. It is the same in all copies."""
    parent = mounts.get(child.parent, child)
    return parent.device, os.path.normpath(os.path.join(parent.root, os.path.relpath(child.target, parent.target)))


def mount_id(path: str) -> int:
    """The mount that `path` leads to; -1 if it leads nowhere. It works on a file system that has shut down."""
    try:
        descriptor = os.open(path, os.O_PATH)
    except OSError:
        return -1
    try:
        return int(read(f"/proc/thread-self/fdinfo/{descriptor}").split("mnt_id:")[1].split()[0])
    finally:
        os.close(descriptor)


def root_mount_id() -> int:
    """Like mount_id("/"), where there is no /proc."""
    buffer = ctypes.create_string_buffer(256)
    checked(LIBC.statx(AT_FDCWD, b"/", 0, STATX_MNT_ID, buffer), "statx")
    return struct.unpack_from("Q", buffer, STATX_MNT_ID_OFFSET)[0]


def propagate(path: str, propagation: str, flags: int = 0) -> None:
    """Changes the propagation of a mount."""
    for flag in PROPAGATION_FLAGS[propagation]:
        mount("", path, flags=flag | flags)


def unmount(path: str, flags: int = 0) -> None:
    """Calls umount2(2)."""
    checked(LIBC.umount2(os.fsencode(path), flags), path)


def join(namespace: int) -> None:
    """Enters the mount namespace of a descriptor, at its root."""
    checked(LIBC.setns(namespace, CLONE_NEWNS), "setns")


@contextlib.contextmanager
def inside(handle: str) -> Iterator[None]:
    """Visits the mount namespace that a path in /proc names."""
    with open("/proc/self/ns/mnt", "rb", buffering=0) as home, open(handle, "rb", buffering=0) as namespace:
        join(namespace.fileno())
        try:
            yield
        finally:
            join(home.fileno())


class Superblock:
    """Tells whether a file system is still active anywhere.

    An inotify watch holds no mount, and the kernel sends IN_UNMOUNT when the last reference to the file system has gone.
    This also sees references that no table lists, such as a lazy unmount or a descriptor in a socket's queue.
    """

    def __init__(self) -> None:
        self.events = checked(LIBC.inotify_init1(os.O_NONBLOCK | os.O_CLOEXEC), "inotify_init1")
        self.watches: set[int] = set()

    def watch(self, root: str) -> None:
        """Watches the file system that is mounted on `root`."""
        self.watches.add(checked(LIBC.inotify_add_watch(self.events, os.fsencode(root), IN_DELETE_SELF), root))

    def is_active(self) -> bool:
        """False before the first watch, too."""
        with contextlib.suppress(BlockingIOError):
            for watch, mask, _, _ in struct.iter_unpack("iIII", os.read(self.events, 4096)):
                if mask & IN_UNMOUNT:
                    self.watches.discard(watch)
        return bool(self.watches)
