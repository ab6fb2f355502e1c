"""The machines of `bench mirror`, and the file systems on them that it compares."""

import dataclasses
import os
import pathlib

from tests.harness import lab as labs
from tests.harness.site import SECONDS, YES
from tests.harness.uml import image
from tests.harness.uml.mirror_machines import MirrorNode
from tests.harness.uml.mirror_site import MirrorSite

KIND = "lab-speed"
BARE, GUIDE, BASELINE, PLAIN, ENCRYPTED = NAMES = "bare disk", "tuned DRBD", "baseline", "Systole", "encrypted"
MIB = 1 << 20
DISK_MIB = 16 << 10
# The first node's disks begin with so many MiB of old data. A measurement must end before the empty areas, which a resync skips.
FILLED_MIB = 2040
# The random writes meet 3072 extents of the activity log. DRBD's default has 1237, and its guide 3389.
SCATTER_GIB = 12
CABLE = "10.97.0"
POSTGRES = "/usr/lib/postgresql/15/bin"

# The chapter "Optimizing DRBD throughput" of the DRBD 8.4 User's Guide gives the buffers and the extents. It leaves the rates
# to the administrator: here a resync may take the whole link, and three tenths of it beside a service.
GUIDE_RESOURCE = """resource guide {{
    device /dev/drbd1; disk /dev/ubdd; meta-disk internal;
    net {{ protocol C; max-buffers 8000; max-epoch-size 8000; sndbuf-size 0; }}
    disk {{ al-extents 3389; c-fill-target 4M; c-max-rate {link}k; c-min-rate {share}k; resync-rate {share}k; }}
    on node1 {{ address {cable}.1:7799; }}
    on node2 {{ address {cable}.2:7799; }}
}}
"""
MAKE_DATABASE = f"""
cd /tmp
cp -a /var/lib/postgresql/15/main /var/tmp/database
printf '%s\\n' "listen_addresses = ''" "shared_buffers = 32MB" "autovacuum = off" >/var/tmp/database/postgresql.conf
echo 'local all all trust' >/var/tmp/database/pg_hba.conf
install -d -o postgres /run/postgresql
runuser -u postgres -- {POSTGRES}/pg_ctl -w -t {SECONDS} -D /var/tmp/database -l /tmp/postgres.log -o -F start
{POSTGRES}/pgbench --username postgres --initialize --init-steps dtGp --quiet postgres
runuser -u postgres -- {POSTGRES}/pg_ctl -w -t {SECONDS} -D /var/tmp/database stop
"""


@dataclasses.dataclass(frozen=True)
class Hardware:
    """What the machines seem to have."""

    link_mbit: int
    write_delay_ms: int


@dataclasses.dataclass(frozen=True)
class Contender:
    """A mounted file system."""

    name: str
    node: MirrorNode
    directory: str
    minor: int | None = None  # of its DRBD device

    def prepare(self) -> None:
        """Makes the files that the workloads use."""
        self.node.run("sh", "-ec", f"cd {self.directory}; cp -a /var/tmp/database .; fallocate --length {SCATTER_GIB}G scatter;"
                      " fallocate --length 128M stream; sync --file-system .", timeout=SECONDS)


def fill(disk: pathlib.Path) -> None:
    """Leaves out the places that `service add` compares, so that it begins no resync of its own."""
    block = os.urandom(MIB)
    with open(disk, "r+b") as file:
        file.seek(4 * MIB)
        for _ in range(FILLED_MIB - 4):
            file.write(block)
        file.flush()
        os.fsync(file.fileno())


class SpeedSite(MirrorSite):
    """Two machines with large disks and a link of limited speed."""

    def set_up_machines(self, hardware: Hardware, disks: tuple[str, ...]) -> None:
        """Boots the machines. `disks` are the files of the disks that get a mirror."""
        for node in self.nodes:
            node.use_plain_disks()
            node.make_disk()
        for disk in disks:
            fill(self.nodes[0].directory / disk)
        self.boot()
        for node in self.nodes:
            self.hub.run(f"tc qdisc replace dev p{node.number} root tbf rate {hardware.link_mbit}mbit burst 256k latency 20ms")
            # A card of user-mode Linux reports no speed.
            node.run("sh", "-ec", f"""
                ip link add eth1 link vec0 address 02:00:00:00:02:0{node.number} up type macvlan
                ip address add {CABLE}.{node.number}/24 dev eth1
                echo {hardware.link_mbit} >/run/speed
                for card in vec0 eth0 eth1; do mount --bind /run/speed /sys/class/net/$card/speed; done""")
        self.nodes[0].run("sh", "-ec", MAKE_DATABASE, timeout=SECONDS)

    def add_disk(self, node: MirrorNode, device: str, hardware: Hardware) -> str:
        """Returns the name of a disk on top of `device` whose writes take the time that `hardware` says."""
        if not hardware.write_delay_ms:
            return f"/dev/{device}"
        table = f"0 {DISK_MIB * MIB // 512} delay /dev/{device} 0 0 /dev/{device} 0 {hardware.write_delay_ms}"
        node.run("dmsetup", "create", f"slow-{device}", "--table", table)
        return f"/dev/mapper/slow-{device}"

    def add_mirror(self, name: str, hardware: Hardware, has_cable: bool) -> Contender:
        """Makes a cluster with one mirror. Without a direct cable, the mirror shares the clients' network."""
        first = self.nodes[0]
        disk = [self.add_disk(node, "ubdb", hardware) for node in self.nodes][0]
        # The workloads starve Corosync on machines with one processor.
        self.create_cluster("--tolerate 30s")
        if has_cable:
            first.run(f"systole cluster link add node1={CABLE}.1 node2={CABLE}.2 --yes", timeout=SECONDS)
        self.add_fence_devices()
        first.run(f"systole service add data --mirror {disk},/srv/data --address {self.subnet}.100 --from node1 {YES}",
                  timeout=3 * SECONDS)
        labs.wait_until(self.is_whole, SECONDS, "the copies are in sync", 1)
        if self.roles()[0] is not first:
            first.run(f"systole move data node1 {YES}", timeout=SECONDS)
        if bool(first.output("ip link show type tun; ip link show type wireguard")) == has_cable:
            raise labs.LabError(f"the mirror '{name}' {'has a' if has_cable else 'has no'} tunnel")
        return Contender(name, first, "/srv/data", 0)

    def add_guide(self, hardware: Hardware) -> Contender:
        """Sets up DRBD by hand, on the direct cable."""
        link = hardware.link_mbit * 1_000_000 // 8 // 1024
        text = GUIDE_RESOURCE.format(link=link, share=link * 3 // 10, cable=CABLE)
        for node in self.nodes:
            node.put("/etc/drbd.d/guide.res", text.replace("/dev/ubdd", self.add_disk(node, "ubdd", hardware)))
            node.run("modprobe drbd && drbdadm create-md --force guide && drbdadm up guide", timeout=SECONDS)
        labs.wait_until(lambda: all(node.copies()[1].connection == "Connected" for node in self.nodes), SECONDS,
                        "DRBD connects", 1)
        self.nodes[0].run("drbdadm new-current-uuid --clear-bitmap guide/0")
        labs.wait_until(self.is_whole, SECONDS, "the copies are in sync", 1)
        self.nodes[0].run("drbdadm primary guide")
        return Contender(GUIDE, self.nodes[0], self.mount_new("/dev/drbd1", "/srv/guide"), 1)

    def add_bare_disk(self, hardware: Hardware) -> Contender:
        """Uses a disk of the first node alone."""
        return Contender(BARE, self.nodes[0], self.mount_new(self.add_disk(self.nodes[0], "ubdc", hardware), "/srv/bare"))

    def mount_new(self, device: str, directory: str) -> str:
        """Makes a file system as `service add` does, and returns `directory`."""
        self.nodes[0].run(f"mkfs.ext4 -q -b 4096 -E nodiscard {device} && mount --mkdir {device} {directory}", timeout=SECONDS)
        return directory


def new_site(name: str, made: image.Image, stage: pathlib.Path | None) -> SpeedSite:
    """`with` creates and destroys it."""
    return SpeedSite(f"speed-{os.getpid()}-{name}", made.kernel, made.disk, memory_mib=1024, disk_mib=DISK_MIB,
                     count=2, stage=stage)
