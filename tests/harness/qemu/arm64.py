"""A node with an ARM processor, and the cluster in which it is the second node."""

import pathlib
import shutil
from collections.abc import Callable

from tests.harness import cross, emulation
from tests.harness import root as roots
from tests.harness.qemu import image
from tests.harness.qemu.cluster import Cluster
from tests.harness.qemu.guest import CARDS, Guest

# The slots of the board "virt" have no numbers that udev would use.
CARD_NAME = "[Match]\nPath=*-0000:00:0{slot}.0\n[Link]\nName={card}\n"


class ArmImage(image.Image):
    """Its folder is below that of the roots for Debian 13. The programs of the chroot run under qemu-user."""

    def base(self) -> pathlib.Path:
        base = self.work / "base"
        if not (base / "etc/debian_version").exists() or (base / "debootstrap").exists():
            shutil.rmtree(base, ignore_errors=True)
            roots.run("debootstrap", "--foreign", f"--arch={cross.ARCHITECTURE}", "--variant=minbase",
                      "--include=ca-certificates", roots.CODENAMES[image.DEBIAN], base, roots.host_mirror(roots.host_release()))
            # A user namespace may mount /proc and /sys only for processes and a network of its own. It cannot make devices,
            # which debootstrap accepts in a container.
            roots.run(*self._launcher(), "unshare", "--mount", "--pid", "--net", "--fork", "env", "container=lxc",
                      "chroot", base, "/debootstrap/debootstrap", "--second-stage", timeout=image.INSTALL_SECONDS)
        return base

    def layer(self, name: str, layers: list[pathlib.Path], inputs: list[bytes],
              fill: Callable[[roots.Root], None]) -> list[pathlib.Path]:
        def fill_with_emulator(root: roots.Root) -> None:
            root.launcher, root.command_seconds = self._launcher(), image.INSTALL_SECONDS
            fill(root)
        return super().layer(name, layers, inputs, fill_with_emulator)

    def install_kernels(self, root: roots.Root) -> None:
        """There is no kernel from the backports."""
        root.install("linux-image-arm64")
        for card in CARDS:
            root.file(f"/etc/systemd/network/10-{card}.link").write_text(CARD_NAME.format(slot=card[-1], card=card))

    def _launcher(self) -> tuple[str, ...]:
        return emulation.launcher(cross.emulator(self.work.parent))


class ArmGuest(Guest):
    """It has the processor of a Raspberry Pi 4, with the first version of the instruction set."""

    emulator = ("qemu-system-aarch64", "-machine", "virt", "-cpu", "cortex-a72")
    serial_port = "ttyAMA0"
    pci_bus = "platform-4010000000.pcie-pci-0000:00"

    def __init__(self, lab: "MixedCluster", number: int) -> None:
        super().__init__(lab, number)
        self.image = lab.arm_image


class MixedCluster(Cluster):
    """node1 and the witness are amd64 machines, and node2 is an arm64 machine."""

    def __init__(self, name: str, work: str | pathlib.Path) -> None:
        super().__init__(name, work)
        self.arm_image = ArmImage(self.image.work / cross.ARCHITECTURE)
        self.nodes[1] = self.guests[1] = ArmGuest(self, self.nodes[1].number)

    def _follow_manual(self) -> None:
        """Each of the two images has keys of its own, so the nodes first learn to trust each other."""
        for path in ("/home/admin/.ssh/authorized_keys", "/home/admin/.ssh/known_hosts"):
            both = "\n".join(node.output(f"cat {path}") for node in self.nodes)
            for node in self.nodes:
                node.run("sh", "-c", 'echo "$0" >"$1"', both, path)
        super()._follow_manual()
