"""Records the writes to /dev/sdb of a machine, and shows the disk as a power cut after each of them would leave it.

A real power cut rarely hits the few milliseconds in which a service's files do not fit together.
The format of the log is that of the kernel's target dm-log-writes, which keeps it on /dev/sdc.
"""

import contextlib
import pathlib
import struct
from collections.abc import Iterator

from tests.harness import lab as labs
from tests.harness.uml.mirror_disks import RESUME, WORKING

TABLE = '"0 $(blockdev --getsz /dev/ubdb) {}"'
HARDWARE = f"""
modprobe -a dm-mod dm-log-writes loop
dmsetup create data --noudevsync --table {TABLE.format(WORKING)}
ln -sf ../dm-0 /dev/mapper/data
ln -sf dm-0 /dev/sdb
"""
COPY = "power-cut.img"
HEADER = struct.Struct("<QQQI")  # magic, version, entries, sector size
ENTRY = struct.Struct("<QQQ")  # sector, sectors, flags
MAGIC = 0x6a736677736872
DISCARD = 4


def prepare(node: labs.Node) -> None:
    """Puts the device mapper below /dev/sdb, from the machine's next boot on."""
    node.directory.mkdir(parents=True, exist_ok=True)
    (node.directory / "hardware.sh").write_text(HARDWARE)


def switch(node: labs.Node, target: str) -> None:
    """Holds the disk's requests. The command RESUME then sends them to this target of the device mapper."""
    node.run(f"dmsetup load data --table {TABLE.format(target)} && dmsetup suspend --noudevsync --nolockfs data")


@contextlib.contextmanager
def recording(node: labs.Node) -> Iterator[None]:
    """Copies the disk, and logs its writes from then on."""
    switch(node, "log-writes /dev/ubdb /dev/sdc")
    labs.run("cp", "--sparse=always", node.directory / "own.img", node.directory / "before.img")
    node.run(RESUME)
    try:
        yield
    finally:
        node.run("dmsetup message data 0 mark end")
        switch(node, WORKING)
        node.run(RESUME)


def writes(path: pathlib.Path) -> Iterator[tuple[int, bytes]]:
    """The offset and the data of each write in a log."""
    with open(path, "rb") as log:
        magic, version, entries, size = HEADER.unpack(log.read(HEADER.size))
        if (magic, version) != (MAGIC, 1):
            raise labs.LabError(f"{path} is not a log of dm-log-writes, version 1")
        log.seek(size)
        for _ in range(entries):
            sector, sectors, flags = ENTRY.unpack_from(log.read(size))
            if sectors and not flags & DISCARD:
                yield sector * size, log.read(sectors * size)


def power_cuts(node: labs.Node) -> Iterator[str]:
    """For each recorded write, the path on the machine of an image that ends with it. The caller may change the image."""
    for offset, data in writes(node.directory / "second.img"):
        with open(node.directory / "before.img", "r+b") as disk:
            disk.seek(offset)
            disk.write(data)
        labs.run("cp", "--sparse=always", "--remove-destination", node.directory / "before.img", node.directory / COPY)
        yield f"/lab/{COPY}"
