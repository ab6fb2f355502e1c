"""The two nodes and the witness of the README, with the mirrored mail server of the recipe."""

import concurrent.futures
import contextlib
import dataclasses
import pathlib
import shutil
from collections.abc import Callable, Iterable, Iterator

from tests.harness import examples, reader, recipe
from tests.harness import lab as labs
from tests.harness.devices import witness
from tests.harness.qemu.disk import Disk
from tests.harness.qemu.guest import FIRST_CARD, Guest, Witness
from tests.harness.qemu.image import Image
from tests.harness.site import is_healthy_and_idle
from tests.harness.uml.mirror_machines import are_whole
from tests.harness.uml.service_machines import PRELUDE

MAIL_DISK = Disk("mail", "scsi", 1, serial="mail")
# The lab's addresses, and those in the manual.
NAMES = {**recipe.NODE_ADDRESSES, "10.99.0.30": "192.0.2.30", recipe.ADDRESS: "192.0.2.100"}
NEW_CLUSTER = "README.md#cluster"
# The manual's advice for virtual machines.
TOLERANCE = "--tolerate 10s"


def on_each(guests: Iterable[Guest], work: Callable[[Guest], object]) -> None:
    """Does the work for all guests at the same time."""
    with concurrent.futures.ThreadPoolExecutor() as pool:
        list(pool.map(work, guests))


@dataclasses.dataclass(frozen=True)
class Login:
    """The user admin on a guest, with a terminal."""

    guest: Guest

    def command(self, line: str) -> list[str]:
        """The host's command line that runs a line of the user's shell."""
        lab, key = self.guest.lab, self.guest.image.ssh_key
        return ["ip", "netns", "exec", lab.switch, "env", "TERM=dumb", "ssh", "-tt", "-F", "none", "-i", str(key),
                "-oIdentityAgent=none", "-oLogLevel=quiet", f"-oUserKnownHostsFile={key.with_name('known_hosts')}",
                "-oKexAlgorithms=curve25519-sha256", f"admin@{self.guest.shell_address}", line]


def sudo(guest: Guest, command: str, code: int = 0) -> str:
    """Types a command after sudo, answers its questions, checks its exit status, and returns the text on the screen."""
    status, output = reader.type_command(Login(guest), f"sudo {command}")
    if status != code:
        raise AssertionError(f"{guest.name}: {command}: exit {status} instead of {code}\n{output}")
    return output


class Cluster(labs.Lab):
    """`with` makes the switch, and removes everything at its end. The guests are off until set_up() or restore()."""

    nodes: list[Guest]
    node_class = Guest

    def __init__(self, name: str, work: str | pathlib.Path) -> None:
        """`work` is the folder of the roots for Debian 13."""
        self.image = Image(pathlib.Path(work).resolve())
        super().__init__(name, count=2)
        self.witness = Witness(self)
        self.guests: list[Guest] = [*self.nodes, self.witness]

    def destroy(self) -> None:
        self.witness.kill()
        super().destroy()

    def set_up(self) -> None:
        """Boots new guests, and follows the mail recipe and the README."""
        on_each(self.guests, self._boot_new)
        # At a boot, the kernel sometimes calls the system disk /dev/sdb.
        on_each(self.nodes, lambda node: node.disks.plug(MAIL_DISK))
        self._follow_manual()

    @staticmethod
    def _boot_new(guest: Guest) -> None:
        guest.start()
        guest.wait_for_boot()
        guest.run("systemctl is-system-running --wait || { systemctl --failed; exit 1; }")
        guest.run(f"echo {guest.name} >/etc/hostname && echo 127.0.1.1 {guest.name}.example.org {guest.name} >>/etc/hosts")
        # With the installer's allow-hotplug, the boot does not wait for the address.
        guest.configure_network(f"allow-hotplug {FIRST_CARD}\niface {FIRST_CARD} inet static\n address {guest.address}/24")
        guest.run("systemctl", "start", f"ifup@{FIRST_CARD}")

    def _follow_manual(self) -> None:
        first = self.nodes[0]
        on_both, on_first, add_service = (script for _, script in recipe.blocks("mail.md"))
        on_each(self.nodes, lambda node: node.run("bash", "-ec", PRELUDE + on_both))
        first.run("bash", "-ec", on_first)
        create, *others = examples.commands(NEW_CLUSTER, NAMES)
        examples.compare(NEW_CLUSTER, *(sudo(first, command) for command in (f"{create} {TOLERANCE}", *others)), names=NAMES)
        for command in add_service.splitlines()[1:]:
            sudo(first, command)
        on_each(self.guests, lambda guest: guest.run("sync"))
        self.wait_until_ready()

    def save_guests(self) -> None:
        """Replaces the saved cluster with this one, and switches the guests off."""
        partial = self.image.saved_cluster.with_suffix(".partial")
        for folder in (partial, self.image.saved_cluster):
            shutil.rmtree(folder, ignore_errors=True)
        # No guest may notice that the others are silent.
        on_each(self.guests, lambda guest: guest.qmp("stop"))
        on_each(self.guests, lambda guest: guest.save(partial / guest.name))
        partial.rename(self.image.saved_cluster)

    def restore(self) -> None:
        """Resumes a copy of the saved cluster, and waits until it is ready."""
        on_each(self.guests, lambda guest: guest.load(self.image.saved_cluster / guest.name))
        on_each(self.guests, lambda guest: guest.qmp("cont"))
        on_each(self.guests, Guest.set_clock)
        self.wait_until_ready()

    def roles(self, directory: str = "/var/spool/cyrus") -> tuple[Guest, Guest]:
        """The node whose kernel has mounted a mirror's directory, and the other node."""
        holders = [node for node in self.nodes if f" {directory} " in node.ask("cat", "/proc/mounts")]
        if len(holders) != 1:
            raise labs.LabError(f"{len(holders)} nodes have mounted {directory}")
        return holders[0], holders[0].peer

    def is_ready(self) -> bool:
        """Whether the mirrors are whole, the witness would let either node go on, and the cluster is healthy and idle."""
        return are_whole(self.nodes) and is_healthy_and_idle(self.nodes[0].status()) and witness.are_at_rest(self.nodes)

    @contextlib.contextmanager
    def logs_on_failure(self, folder: pathlib.Path) -> Iterator[None]:
        """After an exception, writes the console, the journal and the cluster's log of each guest into a folder."""
        try:
            yield
        except Exception:
            folder.mkdir(parents=True, exist_ok=True)
            on_each(self.guests, lambda guest: (folder / f"{guest.name}.log").write_text(
                guest.console() + guest.journal() + guest.ask("cat", "/var/log/pacemaker/pacemaker.log")))
            print(f"The guests' logs are in {folder}.", flush=True)
            raise
