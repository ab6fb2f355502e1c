"""The machines of a mirror site: their power, their shell, and what their kernels and their status say."""

import contextlib
import dataclasses
import os
import pathlib
import re
import shutil
import signal
from collections.abc import Iterable, Iterator
from typing import Self

from tests.harness import lab as labs
from tests.harness.uml.systemd_machines import SystemdNode

HARDWARE = pathlib.Path(__file__).with_name("mirror_hardware.sh")
MANAGEMENT_NETWORK = "10.98.0"
# /dev/sdb begins smaller than the disk below it, so that it can grow.
DATA_MIB = 320
SECTORS_PER_MIB = 2048
PROMOTION = "role( Secondary -> Primary )"  # in the kernel's log


@dataclasses.dataclass(frozen=True)
class Copy:
    """The state of one DRBD device, in the words of /proc/drbd."""

    connection: str
    role: str
    disk: str
    peer_disk: str
    is_suspended: bool
    out_of_sync_kib: int

    @property
    def is_whole(self) -> bool:
        """Whether both disks take each write, and no difference is known."""
        return self == Copy("Connected", self.role, "UpToDate", "UpToDate", False, 0)


def parse_copies(text: str) -> dict[int, Copy]:
    """The configured devices in the text of /proc/drbd, by minor number."""
    found = re.findall(r"(\d+): cs:(\w+) ro:(\w+)/\w+ ds:(\w+)/(\w+) . ([rs]).*\n.* oos:(\d+)", text)
    return {int(minor): Copy(connection, role, disk, peer_disk, flag == "s", int(kib))
            for minor, connection, role, disk, peer_disk, flag, kib in found}


class MirrorNode(SystemdNode):
    """A node. Its shell has a network of its own, and so works during each fault of the cluster's network."""

    answer_seconds = 20

    def __init__(self, lab: labs.Lab, number: int) -> None:
        super().__init__(lab, number)
        # Values of unshare_pid, each of which stands for one boot. A boot that ends and is not among the first was fenced.
        self.boots_ended_by_test: set[int | None] = set()
        self.paused_boot: int | None = None

    @property
    def shell_address(self) -> str:
        return f"{MANAGEMENT_NETWORK}.{self.number}"

    @property
    def peer(self) -> Self:
        """The other node."""
        return next(node for node in self.lab.nodes if node is not self)

    @property
    def is_running(self) -> bool:
        return self.unshare_pid not in (None, self.paused_boot)

    def make_disk(self) -> None:
        super().make_disk()
        shutil.copy(HARDWARE, self.directory / "hardware.sh")
        if not (self.directory / "sectors").exists():
            (self.directory / "sectors").write_text(str(DATA_MIB * SECTORS_PER_MIB))

    def use_plain_disks(self) -> None:
        """Before the first boot: /dev/sdb becomes a disk like /dev/sdc, without the faults of mirror_disks.py."""
        self.directory.mkdir(parents=True, exist_ok=True)
        (self.directory / "plain-disks").touch()

    def swap_disks(self) -> None:
        """The two plain disks of a machine that is off change places."""
        for old, new in (("own", "swapped"), ("second", "own"), ("swapped", "second")):
            (self.directory / f"{old}.img").rename(self.directory / f"{new}.img")

    def kill(self) -> None:
        """Cuts the power. A fence device or start() switches the machine on again."""
        self.boots_ended_by_test.add(self.unshare_pid)
        super().kill()

    def shut_down(self) -> None:
        """Shuts down in order, and waits until the machine is off."""
        boot = self.unshare_pid
        self.boots_ended_by_test.add(boot)
        self.ask("systemctl", "--no-block", "poweroff")
        labs.wait_until(lambda: not boot or self.unshare_pid != boot, 300, f"{self.name} has shut down", 0.2)

    @contextlib.contextmanager
    def paused(self) -> Iterator[None]:
        """The kernel stands still while its clock runs on. A fencing ends that too."""
        self.paused_boot = self.unshare_pid
        os.kill(self.init_pid, signal.SIGSTOP)
        try:
            yield
        finally:
            if self.unshare_pid == self.paused_boot:
                os.kill(self.init_pid, signal.SIGCONT)
            self.paused_boot = None

    def has_started_cluster(self) -> bool:
        """Whether the boot has come as far as the cluster manager. This is much cheaper than systemctl."""
        return "invocation:pacemaker.service" in self.ask("ls", "/run/systemd/units")

    def copies(self) -> dict[int, Copy]:
        """DRBD's devices by minor number. It is empty if the machine does not answer."""
        return parse_copies(self.ask("cat", "/proc/drbd", timeout=8))

    def journal(self) -> str:
        """The journal of all boots with the kernel's messages, also while the machine is off."""
        path = self.directory / "journal.log"
        return path.read_text(errors="replace") if path.exists() else ""


def are_whole(nodes: Iterable[MirrorNode]) -> bool:
    """Whether the kernels say that all copies are connected and current."""
    return all(copies and all(copy.is_whole for copy in copies.values()) for copies in map(MirrorNode.copies, nodes))
