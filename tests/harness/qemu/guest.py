"""A machine that QEMU emulates, with disks and cables that can be plugged while it runs."""

import contextlib
import pathlib
import shlex
from collections.abc import Iterator
from typing import Any

from tests.harness import lab as labs
from tests.harness.qemu import qmp
from tests.harness.qemu.disk import SCSI_PCI_SLOT, DiskBay
from tests.harness.qemu.image import Image
from tests.harness.uml import machines, mirror_machines

BOOT_SECONDS = 600
# udev names a network card after its PCI slot. The second card is not connected to the switch at first.
FIRST_CARD, SECOND_CARD, SHELL_CARD = CARDS = ("ens3", "ens4", "ens5")
# These save time under emulation. With fixed addresses, QEMU translates a program once instead of at each start.
FAST_BOOT = "norandmaps mitigations=off cryptomgr.notests no_timer_check init_on_alloc=0"


class Guest(mirror_machines.MirrorNode):
    """A node. Its folder has all of its state, so another process can control it too."""

    kind = "node"
    memory_mib = 768
    command_seconds = 300
    emulator: tuple[str, ...] = ("qemu-system-x86_64",)
    serial_port = "ttyS0"
    pci_bus = "pci-0000:00"  # in the names of /dev/disk/by-path

    def __init__(self, lab: labs.Lab, number: int) -> None:
        super().__init__(lab, number)
        self.disks = DiskBay(self)
        self.image: Image = self.lab.image

    @property
    def shell_address(self) -> str:
        return f"10.98.{self.number}.1"

    @property
    def init_pid(self) -> int | None:
        """QEMU is the machine's only process on the host."""
        return self.unshare_pid

    def port(self, card: str) -> str:
        """The interface in the switch's namespace to which a card is connected."""
        return f"p{self.number}" if card == FIRST_CARD else f"p{self.number}-{card}"

    def make_network(self) -> None:
        ip_command = ("ip", "-n", self.lab.switch)
        if labs.run(*ip_command, "link", "show", self.port(SHELL_CARD), check=False).returncode == 0:
            return
        super().make_network()
        for card in (SECOND_CARD, SHELL_CARD):
            labs.run(*ip_command, "tuntap", "add", self.port(card), "mode", "tap")
            # A restored guest remembers the hardware address.
            labs.run(*ip_command, "link", "set", self.port(card), "address", f"02:00:00:01:0{card[-1]}:{self.number:02x}", "up")
        labs.run(*ip_command, "address", "add", f"10.98.{self.number}.254/24", "dev", self.port(SHELL_CARD))

    def make_disk(self) -> None:
        if not self.directory.exists():
            self.directory.mkdir()
            labs.run("qemu-img", "create", "-f", "qcow2", "-F", "raw", "-b", self.image.disk(self.kind),
                     self.directory / "system.qcow2")
            self.choose_kernel("stable")

    def choose_kernel(self, kernel: str) -> None:
        """The next start() boots the kernel "stable" or "backports"."""
        for name, target in zip(("vmlinuz", "initrd"), self.image.boot_files(kernel)):
            (self.directory / name).unlink(missing_ok=True)
            (self.directory / name).symlink_to(target)

    def kernel_command(self) -> list[str]:
        words = [*self.emulator, "-accel", "tcg", "-nodefaults", "-display", "none", "-m", str(self.memory_mib),
                 "-kernel", "vmlinuz", "-initrd", "initrd", "-serial", "stdio", "-qmp", "unix:qmp,server=on,wait=off",
                 "-append", f"root=LABEL=system ro quiet console={self.serial_port} {FAST_BOOT} systemd.hostname={self.name}"
                            f" systemd.default_device_timeout_sec={BOOT_SECONDS}"
                            f" systemd.setenv=LAB_SHELL_ADDRESS={self.shell_address}",
                 "-device", "virtio-rng-pci,addr=6", "-device", f"virtio-scsi-pci,addr={SCSI_PCI_SLOT}",
                 # The host's cache outlives QEMU, so a flush need not wait for the host's disk.
                 "-drive", "if=none,id=system,file=system.qcow2,cache=unsafe", "-device", "scsi-hd,scsi-id=0,drive=system"]
        for card in CARDS:
            words += ["-netdev", f"tap,id=to-{card},ifname={self.port(card)},script=no,downscript=no",
                      "-device", f"virtio-net-pci,id={card},netdev=to-{card},addr={card[-1]},romfile=,"
                                 f"mac=02:00:00:00:0{card[-1]}:{self.number:02x}"]
        return words + self.disks.qemu_options()

    def start(self) -> None:
        if not self.is_on():
            self._launch()

    def _launch(self, *options: str) -> None:
        self.make_network()
        self.make_disk()
        machines.prefer(self.lab.launch(self.lab.hub.command(*self.kernel_command(), *options), self.directory / "console.log",
                                        self.pid_file, cwd=self.directory))
        labs.wait_until(self._run_state, 60, lambda: f"QEMU starts: {self.console()[-1000:]}")

    def kill(self) -> None:
        pid = self.unshare_pid
        super().kill()
        # The other threads of QEMU keep its disks locked a little longer.
        labs.wait_until(lambda: len(list(pathlib.Path(f"/proc/{pid}/task").glob("*"))) <= 1, 60, "QEMU has exited")

    def qmp(self, command: str, arguments: dict[str, Any] | None = None) -> Any:
        """Sends a command to QEMU, and returns its result."""
        return qmp.execute(self.directory / "qmp", command, arguments or {})

    def _run_state(self) -> str | None:
        try:
            return self.qmp("query-status")["status"]
        except OSError:
            return None

    def console(self) -> str:
        """What QEMU and the serial console have printed in all boots."""
        return (self.directory / "console.log").read_text(errors="replace")

    def journal(self) -> str:
        """The journal of all boots. It is empty if the guest does not answer."""
        return self.ask("journalctl", "--merge", "--output=short-precise", timeout=120)

    def boot_id(self) -> str:
        """It changes with each boot, and is empty if the guest does not answer."""
        return self.ask("grep", "-H", "", "/proc/sys/kernel/random/boot_id").partition("boot_id:")[2].strip()

    def wait_for_boot(self, earlier_boot: str = "") -> None:
        """Waits until the shell answers in a boot with another id, and sets the clock."""
        labs.wait_until(lambda: self.boot_id() not in ("", earlier_boot), BOOT_SECONDS, f"{self.name} has booted", 2)
        self.set_clock()

    def set_clock(self) -> None:
        """Does the work of a time server. The cluster reports clocks that differ by a quarter of a second."""
        def is_set() -> bool:
            # `date --set` would not do: on a slow host, the start of a program alone takes longer.
            # On a busy host, a new session gets a processor sooner.
            return float(labs.run(*self.command("--set-clock"), start_new_session=True).stdout) < 0.15
        labs.wait_until(is_set, BOOT_SECONDS, f"{self.name} sets its clock without delay", 0.5)

    def configure_network(self, interfaces: str) -> None:
        """Replaces the settings of ifupdown, and applies them."""
        self.run("sh", "-ec", 'ifdown --all --exclude lo; echo "$0" >/etc/network/interfaces; ifup --all; sync',
                 f"auto lo\niface lo inet loopback\n{interfaces}")

    def set_carrier(self, card: str, has_carrier: bool) -> None:
        """Plugs or pulls a cable. Unlike with link(), the guest notices it."""
        self.qmp("set_link", {"name": card, "up": has_carrier})

    @contextlib.contextmanager
    def paused(self) -> Iterator[None]:
        """The hypervisor stops the guest and all of its clocks."""
        self.qmp("stop")
        self.paused_boot = self.unshare_pid
        try:
            yield
        finally:
            self.paused_boot = None
            self.qmp("cont")

    def save(self, folder: pathlib.Path) -> None:
        """Writes the memory and the disks to a new folder, and switches the guest off."""
        folder.mkdir(parents=True)
        self.qmp("migrate-set-parameters", {"max-bandwidth": 1 << 40})
        self.qmp("migrate", {"uri": f"exec:cat >{shlex.quote(str(folder / 'memory'))}"})
        labs.wait_until(lambda: self.qmp("query-migrate")["status"] == "completed", BOOT_SECONDS, f"{self.name} is saved", 0.2)
        self.kill()
        labs.run("cp", "-aT", "--sparse=always", self.directory, folder / "files")

    def load(self, folder: pathlib.Path) -> None:
        """Makes the guest a copy of a saved one. It stands still until QEMU gets the command "cont"."""
        labs.run("cp", "-aT", folder / "files", self.directory)
        self._launch("-S", "-incoming", f"exec:cat {shlex.quote(str(folder / 'memory'))}")
        labs.wait_until(lambda: self._run_state() == "paused", 120,
                        lambda: f"{self.name} is loaded: {self.console()[-1000:]}", 0.2)


class Witness(Guest):
    """The third machine."""

    kind = "witness"
    memory_mib = 384

    def __init__(self, lab: labs.Lab) -> None:
        super().__init__(lab, 30)
        self.rename("witness")
