"""Two machines with kernels of their own that run PostgreSQL on a mirrored disk.

    with Site.of_this_run() as site:
        site.set_up()
        primary, standby = site.roles()
        with mirror_clients.Clients(site) as clients:
            clients.wait_for_commits()
            with mirror_disks.stalled(primary):
                clients.wait_for_commits()
            assert not clients.lost()

The faults are in mirror_machines.py (power), mirror_network.py and mirror_disks.py. A site runs until destroy() or the end of
its `with`, and Site.open() finds it from another process. With LAB_KEEP=1 it outlives the `with` too.
"""

import contextlib
import dataclasses
import os
import pathlib
import shutil

from tests.harness import lab as labs
from tests.harness.devices import witness
from tests.harness.uml import image, mirror_network, systemd_machines
from tests.harness.uml.mirror_machines import Machine, Machines, Status
from tests.harness.uml.service_machines import SECONDS, YES

KIND = "lab-services"
DISK_FILES = ("system.cow", "own.img", "second.img", "sectors")
# An installed tree has no units, and those of Debian's Pacemaker do not start what a witness needs.
WITNESS_UNITS = ("pacemaker.service", "systole-guard.service", "systole-lone-start.service")


@dataclasses.dataclass(frozen=True)
class Mirror:
    """A service on a mirror."""

    name: str
    minor: int
    disk: str
    directory: str
    address: str
    unit: str

    @property
    def add_command(self) -> str:
        """The command that creates it."""
        return (f"systole service add {self.name} --mirror {self.disk},{self.directory} --address {self.address}"
                f" --unit {self.unit} {YES}")


DB = Mirror("db", 0, "/dev/sdb", "/var/lib/postgresql", "10.99.0.100", "postgresql@15-main")
SECOND = Mirror("second", 1, "/dev/sdc", "/srv/second", "10.99.0.101", "postgresql@15-second")
MAIL = Mirror("mail", 1, "/dev/sdc", "/srv/mail", "10.99.0.101", "cyrus-imapd")

# The log of PostgreSQL must fit the small disk, and DRBD must not report the installation to its makers.
CONFIGURE = f"""
printf '%s\\n' "listen_addresses = '{DB.address}'" max_wal_size=64MB min_wal_size=32MB ssl=off \\
    >/etc/postgresql/15/main/conf.d/lab.conf
echo 'host all all 10.99.0.0/24 trust' >>/etc/postgresql/15/main/pg_hba.conf
sed -i '/usage-count/s/yes/no/' /etc/drbd.d/global_common.conf
"""
CREATE_DATABASE = """
printf '%s\\n' 'CREATE USER shop' 'CREATE DATABASE shop OWNER shop STRATEGY file_copy' |
    runuser -u postgres -- /usr/lib/postgresql/15/bin/postgres --single -F -D /etc/postgresql/15/main postgres
"""
# A copy of the first instance is much cheaper than pg_createcluster.
CONFIGURE_SECOND = f"""
cp -a /etc/postgresql/15/main /etc/postgresql/15/second
sed -i 's,{DB.directory}/15/main,{SECOND.directory}/data,; s,15\\(.\\)main,15\\1second,' /etc/postgresql/15/second/postgresql.conf
printf '%s\\n' "listen_addresses = '{SECOND.address}'" "unix_socket_directories = '/tmp'" \\
    >>/etc/postgresql/15/second/conf.d/lab.conf
install -d -o postgres -g postgres {SECOND.directory}
"""


def make_image(work: pathlib.Path, packages: pathlib.Path | None = None) -> image.Image:
    """The image with the packages of a folder, or the one for a staged tree. `work` keeps one of each."""
    if packages is None:
        return image.base(work.resolve(), KIND)
    return image.install(sorted(packages.glob("systole*.deb")), work.resolve(), KIND)


def copy_disks(source: pathlib.Path, target: pathlib.Path) -> None:
    """Copies the disks of a machine that is off."""
    target.mkdir(parents=True, exist_ok=True)
    labs.run("cp", "--sparse=always", *(source / name for name in DISK_FILES), target, timeout=SECONDS)


class Site(contextlib.AbstractContextManager):
    """Sites with different names can run side by side."""

    def __init__(self, lab: Machines) -> None:
        self.lab = lab
        self.nodes: list[Machine] = lab.nodes
        self.witness = witness.Witness(lab)
        self.has_power_device = True
        self.power_device_command = "systole fence add netns socket=/power.socket node1=node1 node2=node2"

    @classmethod
    def create(cls, name: str, made: image.Image, stage: pathlib.Path | None = None) -> "Site":
        """A site whose machines are off until set_up() or restore(). It replaces any site of that name."""
        site = cls(Machines(name, made.kernel, made.disk, memory_mib=768, count=2, stage=stage and stage.resolve()))
        site.destroy()
        site.lab.create()
        mirror_network.create(site.lab)
        return site

    @classmethod
    def of_this_run(cls) -> "Site":
        """Like create(), with the name and the packages or tree that tests/system/lab/run.py was given."""
        stage = os.environ["LAB_STAGE"]
        return cls.create(os.environ["LAB_NAME"], image.of_this_run(KIND), pathlib.Path(stage) if stage else None)

    @classmethod
    def open(cls, name: str) -> "Site":
        """The running site of that name. Raises LabError if there is none."""
        return cls(Machines.load(name))

    def destroy(self) -> None:
        """Removes the machines with their disks and logs."""
        self.witness.destroy()
        mirror_network.destroy(self.lab)
        self.lab.destroy()

    def __exit__(self, *_: object) -> None:
        if not os.environ.get("LAB_KEEP"):
            self.destroy()

    def add_witness(self, has_power_device: bool = False) -> None:
        """Starts a witness for set_up() or restore()."""
        self.has_power_device = has_power_device
        self.witness.create()
        for node in self.nodes if self.lab.stage else []:
            (node.directory / "units").mkdir(parents=True)
            for unit in WITNESS_UNITS:
                shutil.copy(labs.SOURCE / f"packaging/debian/systole.{unit}", node.directory / "units" / unit)

    def set_up(self, cluster_options: str = "") -> None:
        """Boots new machines, runs the commands of the recipe, and waits until the site is ready."""
        systemd_machines.boot(self.nodes)
        for node in self.nodes:
            node.run("sh", "-ec", CONFIGURE)
        members = " ".join(f"{node.name}={node.address}" for node in self.nodes)
        for command in (CREATE_DATABASE, f"systole cluster create {members} {cluster_options}",
                        f"systole set defaults resource-stickiness=100 timeout=60s {YES}"):
            self.nodes[0].run(command, timeout=SECONDS)
        if self.witness.exists:
            self.nodes[0].run(f"systole fence add witness {self.witness.url} --yes", timeout=SECONDS)
        if self.has_power_device:
            self.nodes[0].run(f"{self.power_device_command} {YES}", timeout=SECONDS)
        self._add(DB)

    def add_second_mirror(self) -> None:
        """Adds SECOND, on the node that does not serve DB."""
        for node in self.nodes:
            node.run("sh", "-ec", CONFIGURE_SECOND)
        self.nodes[0].run(f"cp -a {DB.directory}.before-mirror/15/main {SECOND.directory}/data", timeout=SECONDS)
        self._add(SECOND)
        self.place(self.roles()[1], SECOND)

    def _add(self, mirror: Mirror) -> None:
        self.nodes[0].run(mirror.add_command, timeout=3 * SECONDS)
        for node in self.nodes:
            node.run("sync")
        self.wait_until_ready()

    def save(self, folder: pathlib.Path) -> None:
        """Stops the cluster, switches the machines off and copies their disks. The copy is valid until the image changes."""
        self.nodes[0].run("systole cluster stop --all --yes", timeout=SECONDS)
        for node in self.nodes:
            node.run("sync")
            node.kill()
            copy_disks(node.directory, folder / node.name)
        if self.witness.exists:
            self.witness.save(folder / "witness")

    def restore(self, folder: pathlib.Path) -> None:
        """Boots the machines from the disks that any site has saved, and waits until the site is ready."""
        for node in self.nodes:
            node.kill()
        for node in self.nodes:
            copy_disks(folder / node.name, node.directory)
        if self.witness.exists:
            self.witness.restore(folder / "witness")
        self.lab.start()
        self.wait_until_ready()

    def set_power_off_seconds(self, seconds: float) -> None:
        """From now on, a fenced machine runs for this long before it goes off."""
        (self.lab.directory / "power/off-seconds").write_text(str(seconds))

    def fencings(self) -> list[str]:
        """The target of each fencing so far, also if it was off already."""
        lines = map(str.split, (self.lab.directory / "power.log").read_text().splitlines())
        return [words[2] for words in lines if words[1:2] == ["off"]]

    def roles(self, mirror: Mirror = DB) -> tuple[Machine, Machine]:
        """The primary and the other node, according to the kernels. Raises LabError if there is no primary."""
        for node in self.nodes:
            if (copy := node.copies().get(mirror.minor)) and copy.role == "Primary":
                return node, node.peer
        raise labs.LabError(f"the mirror {mirror.name} has no primary")

    def place(self, node: Machine, mirror: Mirror = DB) -> None:
        """Moves a service to this node, unless it is there."""
        if self.roles(mirror)[0] is not node:
            node.run(f"systole move {mirror.name} {node.name} {YES}", timeout=SECONDS)
            self.wait_until_ready()

    def status_on(self, node: Machine) -> Status:
        """The JSON of `systole status`; empty if the node does not answer."""
        return node.status()

    def status(self) -> Status:
        """The JSON of `systole status` on the first node that has one; otherwise empty."""
        return next((status for status in map(self.status_on, self.nodes) if "health" in status), {})

    def is_whole(self) -> bool:
        """Whether both kernels say that all copies are connected and current."""
        return all(copies and all(copy.is_whole for copy in copies.values()) for copies in map(Machine.copies, self.nodes))

    def are_guards_at_rest(self) -> bool:
        """Whether either node could go on alone with the witness, if there is one."""
        return not self.witness.exists or all(witness.is_at_rest(node.ask(witness.REPORT)) for node in self.nodes)

    def is_ready(self) -> bool:
        """Whether the mirrors are whole, and the cluster is healthy and idle."""
        status = self.status() if self.is_whole() and self.are_guards_at_rest() else {}
        return status.get("health") == "healthy" and not status["planned_actions"] and not status["pending_operations"]

    def wait_until_ready(self, seconds: float = SECONDS) -> None:
        """The error shows the problems of the cluster."""
        labs.wait_until(self.is_ready, seconds,
                        lambda: f"the site is ready: {[each['message'] for each in self.status().get('problems', [])]}", 2)
