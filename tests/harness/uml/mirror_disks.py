"""Faults of /dev/sdb, which holds the mirror db, and of its file system. A boot ends those of the disk."""

import contextlib
import mmap
import uuid
from collections.abc import Iterator

from tests.harness import lab as labs
from tests.harness.uml.mirror_machines import SECTORS_PER_MIB, MirrorNode
from tests.harness.uml.mirror_site import DB

WORKING = "linear /dev/ubdb 0"
RESUME = "dmsetup resume --noudevsync --nolockfs data"


def load_command(node: MirrorNode, target: str) -> str:
    """The command that gives the disk another target of the device mapper."""
    return f"dmsetup load data --table '0 {(node.directory / 'sectors').read_text()} {target}' && {RESUME}"


@contextlib.contextmanager
def changed(node: MirrorNode, command: str, undo: str) -> Iterator[None]:
    """Runs a command, and another at the end unless the machine has gone off since."""
    boot = node.unshare_pid
    node.run(command)
    try:
        yield
    finally:
        if node.unshare_pid == boot:
            node.run(undo)


def stalled(node: MirrorNode) -> contextlib.AbstractContextManager[None]:
    """Each request waits until the end of the fault."""
    return changed(node, "dmsetup suspend --noudevsync --nolockfs --noflush data", RESUME)


def failing(node: MirrorNode) -> contextlib.AbstractContextManager[None]:
    """Each request fails."""
    return changed(node, load_command(node, "error"), load_command(node, WORKING))


def bad_block(node: MirrorNode) -> contextlib.AbstractContextManager[None]:
    """One block near the end of the file system fails. No file uses it."""
    size = int((node.directory / "sectors").read_text())
    bad = size - 4 * SECTORS_PER_MIB
    table = f"0 {bad} {WORKING}\\n{bad} 8 error\\n{bad + 8} {size - bad - 8} linear /dev/ubdb {bad + 8}\\n"
    return changed(node, f"printf '{table}' | dmsetup load data && {RESUME}", load_command(node, WORKING))


def slow(node: MirrorNode, milliseconds: int = 200) -> contextlib.AbstractContextManager[None]:
    """Each request takes this much longer."""
    return changed(node, load_command(node, f"delay /dev/ubdb 0 {milliseconds}"), load_command(node, WORKING))


def grow(node: MirrorNode, mib: int = 512) -> None:
    """Enlarges the disk for good, to at most 512 MiB."""
    (node.directory / "sectors").write_text(str(mib * SECTORS_PER_MIB))
    node.run(load_command(node, WORKING))


def expect_write_error(primary: MirrorNode, command: str, error: str) -> None:
    """Runs a command, after which a write to the file system must fail with this error."""
    output = primary.ask(f"{command}; head -c 32M /dev/zero >>{DB.directory}/filler", timeout=120)
    if error not in output:
        raise labs.LabError(f"a write to {DB.directory} on {primary.name} did not fail with '{error}': {output}")


@contextlib.contextmanager
def full(primary: MirrorNode) -> Iterator[None]:
    """A file takes all the space. At the end it is removed, on the node that has mounted the file system by then."""
    filler = f"{DB.directory}/filler"
    expect_write_error(primary, f"fallocate --length 1G {filler} 2>/dev/null; sync {filler}", "No space left")
    yield
    labs.wait_until(lambda: any("removed" in node.ask("rm", "--verbose", filler) for node in primary.lab.nodes), 180,
                    f"a node has mounted {DB.directory}, so that space can be freed", 2)


def make_read_only(primary: MirrorNode) -> None:
    """The kernel refuses all writes until the next mount, as after an error of the journal."""
    expect_write_error(primary, f"mount -o remount,abort {DB.directory}", "Read-only file system")


def flag_errors(primary: MirrorNode) -> None:
    """The kernel notes an error in the superblock, which stays until a check."""
    primary.run(f"echo 'fault of the lab' >/sys/fs/ext4/drbd{DB.minor}/trigger_fs_error")


def rot_block(primary: MirrorNode, victim: MirrorNode) -> str:
    """Writes a file, and changes "intact" to "rotten" in the victim's copy without DRBD's knowledge. Returns its path."""
    path, mark = f"{DB.directory}/sample", uuid.uuid4().hex
    primary.run(f"echo intact {mark} >{path} && sync {path}")
    with open(victim.directory / "own.img", "r+b") as file, mmap.mmap(file.fileno(), 0) as disk:
        offset = disk.find(f"intact {mark}".encode())
        if offset < 0:
            raise labs.LabError(f"{path} has not reached the disk of {victim.name}")
        disk.seek(offset)
        disk.write(b"rotten")
    return path
