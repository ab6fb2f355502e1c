#!/usr/bin/python3 -I
"""Usage: set-id [--restart-units] user|group NAME ID

Gives a user or group another id on this node, together with its files on the local file systems.
An account that has the id already gets a free one. A missing group is created.
Mirrors, shared file systems and the files of containers stay as they are.
With --restart-units, the units that run with these accounts are stopped for the change.

Exit status: 0 done, 1 failed, 3 refused without a change, 64 incorrect usage."""

from __future__ import annotations

import contextlib
import fcntl
import grp
import os
import pwd
import re
import shutil
import signal
import stat
import struct
import subprocess
import sys
from pathlib import Path
from typing import Iterator, NamedTuple
from xml.etree import ElementTree

CIB = Path("/var/lib/pacemaker/cib/cib.xml")
MOUNT_POINTS = Path("/var/lib/systole/mount-points")
FILESYSTEM_AGENT = "/usr/lib/ocf/resource.d/systole/filesystem"
LOCAL_TYPES = {"bcachefs", "btrfs", "ext2", "ext3", "ext4", "f2fs", "jfs", "tmpfs", "xfs", "zfs"}
DRBD_MAJOR = "147"
# The ids in these folders belong to other account databases.
FOREIGN_FOLDERS = {"/.snapshots", *(f"/var/lib/{name}" for name in "containerd containers docker incus lxc lxd machines".split())}
VITAL_UNITS = ("corosync", "dbus", "getty@", "pacemaker", "sbd", "ssh", "systemd-networkd", "systole", "user@")
RESERVED_IDS = {0, 65534, 65535, 2**32 - 1}
FIRST_PERSON = 1000
CAPABILITIES = "security.capability"
# After a version of four bytes, each entry has a tag, permissions and an id (linux/posix_acl_xattr.h).
ACLS = {"system.posix_acl_access", "system.posix_acl_default"}
ACL_ENTRY = struct.Struct("<HHI")


class Refusal(Exception):
    """The change could not be finished, so it does not begin."""


class Kind(NamedTuple):
    """What differs between users and groups."""
    word: str
    database: Path
    stat_field: int
    acl_tag: int
    process_fields: str


USER = Kind("user", Path("/etc/passwd"), stat.ST_UID, 0x02, "Uid")
GROUP = Kind("group", Path("/etc/group"), stat.ST_GID, 0x08, "Gid|Groups")


class Move(NamedTuple):
    """One account's change of id."""
    name: str
    old: int
    new: int


def read(path: Path) -> str:
    """Names and paths need not be UTF-8."""
    return os.fsdecode(path.read_bytes())


def local_accounts(kind: Kind) -> dict[str, int]:
    """The ids by name, without those of a directory service."""
    return {name: int(number) for name, number in re.findall(r"^([^#:\n]+):[^:\n]*:(\d+):", read(kind.database), re.M)}


def look_up(kind: Kind, key: str | int) -> str | None:
    """The name of an account from any source."""
    try:
        if isinstance(key, int):
            return pwd.getpwuid(key).pw_name if kind is USER else grp.getgrgid(key).gr_name
        return pwd.getpwnam(key).pw_name if kind is USER else grp.getgrnam(key).gr_name
    except KeyError:
        return None


def free_id(kind: Kind, old: int) -> int:
    """Chooses as useradd does. A person gets no id from a gap, because a deleted account may have left files."""
    highest = max(each for each in local_accounts(kind).values() if each < 60000)
    for number in range(FIRST_PERSON - 1, 99, -1) if old < FIRST_PERSON else range(max(highest + 1, FIRST_PERSON), 60000):
        if look_up(kind, number) is None:
            return number
    raise Refusal(f"no id is free for the {kind.word} that has the id {old}")


def plan_moves(kind: Kind, name: str, number: int) -> list[Move]:
    """The present holder of the id comes first."""
    accounts = local_accounts(kind)
    holder = look_up(kind, number)
    for each in (look_up(kind, name), holder):
        if each is not None and each not in accounts:
            raise Refusal(f"the {kind.word} {each} is not in {kind.database}; change it in its directory service")
    if kind is USER and name not in accounts:
        raise Refusal(f"there is no user {name}; create it, or install its package")
    if RESERVED_IDS & {number, accounts.get(name)}:
        raise Refusal("the ids of root and nobody are reserved")
    moves = [Move(holder, number, free_id(kind, number))] if holder else []
    if name in accounts:
        moves.append(Move(name, accounts[name], number))
    for move in moves:
        names = [each for each, value in accounts.items() if value == move.old]
        if len(names) > 1:
            raise Refusal(f"{' and '.join(names)} share the id {move.old}, so their files cannot be told apart")
    return moves


def find_users(kind: Kind, moves: list[Move]) -> set[tuple[str, str]]:
    """Each unit or process that runs with one of the old ids, and the name of that account."""
    users = set()
    for process in Path("/proc").glob("[0-9]*"):
        try:
            status, groups = read(process / "status"), read(process / "cgroup")
        except (FileNotFoundError, ProcessLookupError):
            continue
        if "\nState:\tZ" in status or re.search(r"/(docker|libpod|lxc)[-./](?!service)", groups):
            continue
        ids = " ".join(re.findall(rf"^(?:{kind.process_fields}):(.*)", status, re.M)).split()
        unit = re.search(r"[^/]+\.service", groups)
        users |= {(unit[0] if unit else f"process {process.name}", move.name) for move in moves if str(move.old) in ids}
    return users


def require_idle(kind: Kind, users: set[tuple[str, str]]) -> None:
    """A process keeps its ids, so it would lose its own files and gain those of another account."""
    if users:
        clauses = [f"{user} runs with the {kind.word} {name}" for user, name in sorted(users)]
        raise Refusal(f"{', and '.join(clauses)}; stop that first")


def may_restart(user: str) -> bool:
    """The cluster's programs, the units that it manages, and the sessions of people must keep running."""
    if not user.endswith(".service") or user.startswith(VITAL_UNITS):
        return False
    return not CIB.exists() or all(element.get("type") not in (user, user.removesuffix(".service"))
                                   for element in ElementTree.parse(CIB).iter("primitive"))


@contextlib.contextmanager
def units_stopped(kind: Kind, moves: list[Move], restarts: bool) -> Iterator[None]:
    """Refuses if anything else runs with the old ids."""
    users = find_users(kind, moves)
    require_idle(kind, {each for each in users if not (restarts and may_restart(each[0]))})
    units = sorted({user for user, _ in users})
    try:
        if units:
            print(f"Restarting {', '.join(units)}.", flush=True)
            subprocess.run(["systemctl", "stop", "--", *units], check=True)
            require_idle(kind, find_users(kind, moves))
        yield
    finally:
        if units:
            subprocess.run(["systemctl", "start", "--", *units], check=False)


def cluster_paths(parameter: str) -> set[str]:
    """The paths in one parameter of the cluster's mounts. Only the configuration tells a shared disk from a local one."""
    found = set()
    for element in ElementTree.parse(CIB).iter() if CIB.exists() else ():
        values = {pair.get("name"): pair.get("value", "") for pair in element.findall("instance_attributes/nvpair")}
        is_mount = "directory" in values and ("device" in values or element.get("template"))
        if is_mount and values.get(parameter, "").startswith("/"):
            found.add(os.path.realpath(values[parameter]))
    return found


def excluded_paths() -> set[str]:
    """The folders and mounts whose files do not belong to this node alone."""
    mounts = {}
    for line in read(Path("/proc/self/mountinfo")).rstrip("\n").split("\n"):
        fields = line.split(" ")
        path = re.sub(r"\\([0-7]{3})", lambda match: chr(int(match[1], 8)), fields[4])
        mounts[path] = (fields[2], fields[fields.index("-") + 1])
    root_device, _ = mounts.pop("/", ("", ""))
    managed = cluster_paths("directory") & mounts.keys()
    # A bind mount shows a shared disk in a second place.
    shared = {mounts[path][0] for path in managed} - {root_device}
    foreign = {path for path, (device, file_system) in mounts.items()
               if file_system not in LOCAL_TYPES or device in shared or device.split(":")[0] == DRBD_MAJOR}
    # A standby can see the source of a bind mount that only the serving node has mounted.
    return managed | foreign | cluster_paths("device") | {os.path.realpath(path) for path in FOREIGN_FOLDERS}


def local_files() -> Iterator[str]:
    """Follows no links."""
    excluded = excluded_paths()
    folders = ["/"]
    while folders:
        try:
            entries = [entry for entry in os.scandir(folders.pop()) if entry.path not in excluded]
        except FileNotFoundError:
            continue
        folders += [entry.path for entry in entries if entry.is_dir(follow_symlinks=False)]
        yield from (entry.path for entry in entries)


def acl_entries(path: str, name: str) -> list[tuple[int, ...]]:
    """The tag, permissions and id of each entry."""
    return list(ACL_ENTRY.iter_unpack(os.getxattr(path, name)[4:]))


def find_files(kind: Kind, ids: set[int]) -> dict[str, os.stat_result]:
    """The files that have one of the ids as their owner or in an access control list."""
    found = {}
    for path in local_files() if ids else ():
        try:
            status = os.lstat(path)
            named = {number for name in ACLS.intersection(os.listxattr(path, follow_symlinks=False))
                     for tag, _, number in acl_entries(path, name) if tag == kind.acl_tag}
            if ids & {status[kind.stat_field], *named}:
                require_changeable(path)
                found[path] = status
        except FileNotFoundError:
            continue
    return found


def require_changeable(path: str | Path) -> None:
    """Setting the same times fails like chown for a read-only, immutable or append-only file, but clears no setuid bit."""
    status = os.lstat(path)
    try:
        os.utime(path, ns=(status.st_atime_ns, status.st_mtime_ns), follow_symlinks=False)
    except OSError as error:
        raise Refusal(f"{str(path)!r} cannot be changed: {error.strerror}") from error


def change_file(kind: Kind, move: Move, path: str, seen: os.stat_result) -> None:
    """Works on a descriptor, so that a user who swaps the path cannot get a setuid bit onto another file."""
    try:
        descriptor = os.open(path, os.O_PATH | os.O_NOFOLLOW)
    except FileNotFoundError:
        return
    try:
        status, handle = os.fstat(descriptor), f"/proc/self/fd/{descriptor}"
        if status.st_dev != seen.st_dev:
            return
        names = os.listxattr(handle)
        for name in ACLS.intersection(names):
            entries = sorted((tag, move.new if (tag, number) == (kind.acl_tag, move.old) else number, permissions)
                             for tag, permissions, number in acl_entries(handle, name))
            packed = b"".join(ACL_ENTRY.pack(tag, permissions, number) for tag, number, permissions in entries)
            os.setxattr(handle, name, os.getxattr(handle, name)[:4] + packed)
        if status[kind.stat_field] != move.old:
            return
        capabilities = os.getxattr(handle, CAPABILITIES) if CAPABILITIES in names else None
        os.chown(handle, *((move.new, -1) if kind is USER else (-1, move.new)))
        if status.st_mode & (stat.S_ISUID | stat.S_ISGID):
            os.chmod(handle, stat.S_IMODE(status.st_mode))
        if capabilities:
            os.setxattr(handle, CAPABILITIES, capabilities)
    finally:
        os.close(descriptor)


def change_account(kind: Kind, move: Move) -> None:
    """usermod is not used, because it also changes the home folder and the mailbox on a shared file system."""
    if kind is GROUP:
        subprocess.run(["groupmod", "--gid", str(move.new), "--", move.name], check=True)
        return
    # This is the lock of lckpwdf(3).
    with open(os.open("/etc/.pwd.lock", os.O_WRONLY | os.O_CREAT, 0o600), "wb") as lock:
        fcntl.lockf(lock, fcntl.LOCK_EX)
        text = re.sub(rf"^({re.escape(move.name)}:[^:\n]*:)\d+", rf"\g<1>{move.new}", read(kind.database), flags=re.M)
        with open(f"{kind.database}+", "wb") as draft:
            shutil.copystat(kind.database, draft.name)
            draft.write(os.fsencode(text))
            draft.flush()
            os.fsync(draft)
        os.replace(draft.name, kind.database)
    if shutil.which("nscd"):
        subprocess.run(["nscd", "--invalidate=passwd"], check=False)


@contextlib.contextmanager
def mount_points_open() -> Iterator[None]:
    """The empty mount points of mirrors are immutable."""
    def tell_agent(verb: str) -> None:
        if MOUNT_POINTS.exists():
            subprocess.run([FILESYSTEM_AGENT, "mount-point", verb, str(os.getpid())], check=False)

    tell_agent("open")
    try:
        yield
    finally:
        tell_agent("close")


def set_id(kind: Kind, name: str, number: int, restarts: bool) -> None:
    """An account changes after its files, so the same command can finish the work after a failure."""
    present = local_accounts(kind).get(name)
    if present == number:
        print(f"The {kind.word} {name} already has the id {number}.")
        return
    if os.geteuid() != 0:
        raise Refusal("only root may change an id; use sudo")
    with contextlib.ExitStack() as stack:
        try:
            moves = plan_moves(kind, name, number)
            for needed in (Path("/etc"), USER.database, kind.database):
                require_changeable(needed)
            for each in (signal.SIGHUP, signal.SIGPIPE):
                signal.signal(each, signal.SIG_IGN)
            stack.enter_context(units_stopped(kind, moves, restarts))
            stack.enter_context(mount_points_open())
            files = find_files(kind, {move.old for move in moves})
            require_idle(kind, find_users(kind, moves))
        except (OSError, ElementTree.ParseError) as error:
            raise Refusal(f"cannot examine this node: {error}") from error
        for each in (signal.SIGINT, signal.SIGTERM):
            signal.signal(each, signal.SIG_IGN)
        for move in moves:
            for path, seen in files.items():
                change_file(kind, move, path, seen)
            change_account(kind, move)
    if present is None:
        subprocess.run(["groupadd", "--gid", str(number), "--", name], check=True)
        print(f"Created the group {name} with the id {number}.")
    for move in moves:
        print(f"The {kind.word} {move.name} and its local files now have the id {move.new} instead of {move.old}.")


def main(words: list[str]) -> int:
    """Returns the exit status."""
    if words == ["--help"]:
        print(__doc__)
        return 0
    restarts = words[:1] == ["--restart-units"]
    words = words[1:] if restarts else words
    if len(words) != 3 or not re.fullmatch(r"(user|group) (?!\d+ )\w[\w.@$-]{0,31} \d{1,10}", " ".join(words), re.A) \
            or int(words[2]) >= 2**32:
        print(__doc__, file=sys.stderr)
        return 64
    os.environ["PATH"] = "/usr/sbin:/usr/bin:/sbin:/bin"
    try:
        set_id(USER if words[0] == "user" else GROUP, words[1], int(words[2]), restarts)
    except Refusal as refusal:
        print(f"set-id: {refusal}. Nothing was changed.", file=sys.stderr)
        return 3
    except (OSError, subprocess.CalledProcessError) as error:
        print(f"set-id: {error}\nThe work is incomplete. Run the same command again to finish it.", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
