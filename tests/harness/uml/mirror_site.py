"""Two machines with kernels of their own that run PostgreSQL on a mirrored disk.

    with MirrorSite.of_this_run() as site:
        site.set_up()
        primary, standby = site.roles()
        with mirror_clients.Clients(site) as clients:
            clients.wait_for_commits()
            with mirror_disks.stalled(primary):
                clients.wait_for_commits()
            assert not clients.lost()

The faults are in mirror_machines.py (power), mirror_network.py and mirror_disks.py. A site runs until the end of its
`with`, and MirrorSite.load() finds it from another process. With LAB_KEEP=1 it outlives the `with` too.
"""

import dataclasses
import pathlib
import shutil
from typing import Any

from tests.harness import lab as labs
from tests.harness.devices import ipmi, witness
from tests.harness.site import SECONDS, YES
from tests.harness.uml import image, mirror_network
from tests.harness.uml.mirror_machines import MirrorNode, are_whole
from tests.harness.uml.systemd_machines import SystemdLab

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
MAIL = Mirror("mail", 1, "/dev/sdc", "/var/spool/cyrus", "10.99.0.101", "cyrus-imapd")

# The log of PostgreSQL must fit the small disk.
CONFIGURE = f"""
printf '%s\\n' "listen_addresses = '{DB.address}'" max_wal_size=64MB min_wal_size=32MB ssl=off \\
    >/etc/postgresql/15/main/conf.d/lab.conf
echo 'host all all 10.99.0.0/24 trust' >>/etc/postgresql/15/main/pg_hba.conf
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


class MirrorSite(SystemdLab):
    """Its machines are off until boot(), set_up() or restore(). Sites with different names can run side by side."""

    nodes: list[MirrorNode]
    node_class = MirrorNode
    server_count = 0
    kind = KIND

    def __init__(self, *arguments: Any, **options: Any) -> None:
        super().__init__(*arguments, **options)
        self.witness = witness.Witness(self)
        self.has_power_device = True
        self.power_device_command = "systole fence add netns socket=/power.socket node1=node1 node2=node2"

    def create(self) -> None:
        super().create()
        mirror_network.create(self)

    def destroy(self) -> None:
        self.witness.destroy()
        for node in self.nodes:
            mirror_network.side_of(node).kill()
        super().destroy()

    def add_ipmi(self) -> None:
        """Makes the ipmi_sim of the machines' image their power device. It runs at the switch."""
        usr = pathlib.Path(self.kernel).parents[1]
        libraries = ":".join(map(str, usr.glob("lib/*-linux-gnu")))
        addresses = {node.name: mirror_network.ipmi_address(node) for node in self.nodes}
        chassis = ipmi.chassis(image.FENCE_AGENT, self.directory / "power/socket", answers_first=True)
        ipmi.start_simulators(self.hub, self.bridge, addresses, chassis, folder=self.directory / "ipmi",
                              program=("env", f"LD_LIBRARY_PATH={libraries}", usr / "bin/ipmi_sim"))
        plugs = " ".join(f"{name}={address}" for name, address in addresses.items())
        self.power_device_command = (f"echo {ipmi.PASSWORD} >/root/password && systole fence add ipmilan {plugs}"
                                     f" username={ipmi.USER} cipher=3 --password-file /root/password")

    def add_witness(self, has_power_device: bool = False) -> None:
        """Starts a witness for set_up() or restore()."""
        self.has_power_device = has_power_device
        self.witness.create()
        for node in self.nodes if self.stage else []:
            (node.directory / "units").mkdir(parents=True)
            for unit in WITNESS_UNITS:
                shutil.copy(labs.SOURCE / f"packaging/debian/systole.{unit}", node.directory / "units" / unit)

    def boot(self, with_server: bool = True) -> None:
        super().boot(with_server)
        for node in self.nodes:
            # DRBD must not report the installation to its makers.
            node.run("sed -i '/usage-count/s/yes/no/' /etc/drbd.d/global_common.conf")

    def create_cluster(self, options: str) -> None:
        """Makes a cluster of the running nodes."""
        members = " ".join(f"{node.name}={node.address}" for node in self.nodes)
        self.nodes[0].run(f"systole cluster create {members} {options}", timeout=SECONDS)

    def add_fence_devices(self) -> None:
        """Adds the witness, the power device, or both to the cluster."""
        if self.witness.exists:
            self.nodes[0].run(f"systole fence add witness {self.witness.url} --yes", timeout=SECONDS)
        if self.has_power_device:
            self.nodes[0].run(f"{self.power_device_command} {YES}", timeout=SECONDS)

    def set_up(self, cluster_options: str = "") -> None:
        """Boots new machines, runs the commands of the recipe, and waits until the site is ready."""
        self.boot()
        for node in self.nodes:
            node.run("sh", "-ec", CONFIGURE)
        self.nodes[0].run(CREATE_DATABASE, timeout=SECONDS)
        self.create_cluster(cluster_options)
        self.nodes[0].run(f"systole set defaults resource-stickiness=100 timeout=60s {YES}", timeout=SECONDS)
        self.add_fence_devices()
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

    def save_disks(self, folder: pathlib.Path) -> None:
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
        self.start()
        self.wait_until_ready()

    def set_power_off_seconds(self, seconds: float) -> None:
        """From now on, a fenced machine runs for this long before it goes off."""
        (self.directory / "power/off-seconds").write_text(str(seconds))

    def fencings(self) -> list[str]:
        """The target of each fencing so far, also if it was off already."""
        lines = map(str.split, (self.directory / "power.log").read_text().splitlines())
        return [words[2] for words in lines if words[1:2] == ["off"]]

    def roles(self, mirror: Mirror = DB) -> tuple[MirrorNode, MirrorNode]:
        """The primary and the other node, according to the kernels. Raises LabError if there is no primary."""
        for node in self.nodes:
            if (copy := node.copies().get(mirror.minor)) and copy.role == "Primary":
                return node, node.peer
        raise labs.LabError(f"the mirror {mirror.name} has no primary")

    def place(self, node: MirrorNode, mirror: Mirror = DB) -> None:
        """Moves a service to this node, unless it is there."""
        if self.roles(mirror)[0] is not node:
            node.run(f"systole move {mirror.name} {node.name} {YES}", timeout=SECONDS)
            self.wait_until_ready()

    def is_whole(self) -> bool:
        """Whether both kernels say that all copies are connected and current."""
        return are_whole(self.nodes)

    def are_guards_at_rest(self) -> bool:
        """Whether either node could go on alone with the witness, if there is one."""
        return not self.witness.exists or witness.are_at_rest(self.nodes)

    def is_ready(self) -> bool:
        return self.is_whole() and self.are_guards_at_rest() and super().is_ready()
