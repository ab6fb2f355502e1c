"""The data disks of a guest."""

import dataclasses
import json
import os
import pathlib
from collections.abc import Iterator
from typing import TYPE_CHECKING, Any, Literal

from tests.harness import lab as labs

if TYPE_CHECKING:
    from tests.harness.qemu.guest import Guest

PLUG_SECONDS = 120
SCSI_PCI_SLOT = 7
FIRST_VIRTIO_PCI_SLOT = 16
DEVICES = {"path": "/machine/peripheral"}  # in QEMU's tree of objects


@dataclasses.dataclass(frozen=True)
class Disk:
    """How a medium is connected. Two values with the same medium are the same disk, in two places or with two names."""

    medium: str  # A file in the guest's folder, which is blank at first.
    bus: Literal["scsi", "virtio"]
    slot: int  # From 1 to 15 on each bus.
    serial: str = ""  # Without one, a virtio disk has no link in /dev/disk/by-id.
    sector_bytes: int = 512
    mib: int = 320

    @property
    def qemu_id(self) -> str:
        """QEMU's name for the device."""
        return f"{self.bus}-disk{self.slot}"

    def link(self, pci_bus: str) -> str:
        """The link that udev makes for its slot."""
        if self.bus == "scsi":
            return f"/dev/disk/by-path/{pci_bus}:{SCSI_PCI_SLOT:02x}.0-scsi-0:0:{self.slot}:0"
        return f"/dev/disk/by-path/{pci_bus}:{FIRST_VIRTIO_PCI_SLOT + self.slot:02x}.0"

    def device(self) -> dict[str, Any]:
        """The properties for QEMU's -device and device_add."""
        place = ({"driver": "scsi-hd", "scsi-id": self.slot} if self.bus == "scsi" else
                 {"driver": "virtio-blk-pci", "addr": f"{FIRST_VIRTIO_PCI_SLOT + self.slot:x}"})
        return {**place, **({"serial": self.serial} if self.serial else {}), "id": self.qemu_id, "drive": self.medium,
                "share-rw": True, "logical_block_size": self.sector_bytes, "physical_block_size": self.sector_bytes}


def block_device(medium: pathlib.Path) -> dict[str, Any]:
    """The properties for QEMU's -blockdev and blockdev-add."""
    return {"driver": "file", "node-name": medium.stem, "filename": str(medium), "discard": "unmap", "cache": {"no-flush": True}}


class DiskBay:
    """The disks that are plugged into a guest. They can change while it runs or is off."""

    def __init__(self, guest: "Guest") -> None:
        self.guest = guest

    def __iter__(self) -> Iterator[Disk]:
        return iter([Disk(**json.loads(path.read_text())) for path in sorted(self.guest.directory.glob("*.plugged"))])

    def qemu_options(self) -> list[str]:
        """The words for QEMU's command line."""
        words = []
        for medium in self.guest.directory.glob("*.medium"):
            words += ["-blockdev", json.dumps(block_device(medium))]
        for disk in self:
            words += ["-device", json.dumps(disk.device())]
        return words

    def plug(self, disk: Disk) -> None:
        """Connects a disk. If the guest is on, this waits until udev has processed it."""
        medium = self.guest.directory / f"{disk.medium}.medium"
        if not medium.exists():
            medium.touch()
            os.truncate(medium, disk.mib << 20)
            if self.guest.is_on():
                self.guest.qmp("blockdev-add", block_device(medium))
        if self.guest.is_on():
            self.guest.qmp("device_add", disk.device())
            self.guest.run("udevadm", "wait", f"--timeout={PLUG_SECONDS}", disk.link(self.guest.pci_bus))
        (self.guest.directory / f"{disk.qemu_id}.plugged").write_text(json.dumps(dataclasses.asdict(disk)))

    def unplug(self, disk: Disk) -> None:
        """Removes a disk. Its medium keeps the data."""
        (self.guest.directory / f"{disk.qemu_id}.plugged").unlink()
        if self.guest.is_on():
            self.guest.qmp("device_del", {"id": disk.qemu_id})
            self.guest.run("udevadm", "wait", "--removed", f"--timeout={PLUG_SECONDS}", disk.link(self.guest.pci_bus))
            labs.wait_until(
                lambda: all(each["name"] != disk.qemu_id for each in self.guest.qmp("qom-list", DEVICES)),
                PLUG_SECONDS, f"{self.guest.name} releases {disk.qemu_id}", 0.2)
