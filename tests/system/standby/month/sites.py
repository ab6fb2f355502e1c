"""The two kinds of machines on which the month runs. On both, node N is 10.99.0.N, and the client is 10.99.0.254."""

import abc
import contextlib
import pathlib
import re
import shutil
import subprocess
import uuid
from collections.abc import Iterator, Sequence

from tests.harness import lab as labs
from tests.harness import rack
from tests.harness import root as roots
from tests.harness.site import SECONDS, YES
from tests.harness.uml import image, machines
from tests.system.standby.layers import Layers
from tests.system.standby.site import new_disk, record, shared_folder, write_entry_scripts

NETWORK = "10.99.0"
SCRIPT_SECONDS = 900
# The commands of the manual ask a question, which the month answers with yes.
PRELUDE = f"""cd /tmp
systole() {{
    case "$1 $2" in
    "service add" | "service change" | "maintenance "*) command systole "$@" {YES} ;;
    *) command systole "$@" ;;
    esac
}}
"""
MIRROR = re.compile(r"--mirror (?:/dev/\w+,)?(\S+)")
HAS_BOOTED = "systemctl is-system-running | grep -qx -e running -e degraded"


class Office(abc.ABC):
    """Two nodes and a client. The file `log` in `folder` has every script with its output."""

    # Corosync's patience with a busy host. Each power cut costs as much.
    tolerance: str
    has_packet_filter: bool

    def __init__(self, nodes: Sequence[labs.Computer], client: labs.Computer, folder: pathlib.Path) -> None:
        self.nodes, self.client, self.folder = list(nodes), client, folder
        self.serving, self.standby = nodes

    @abc.abstractmethod
    def switch_on(self, node: labs.Computer) -> None:
        """Starts a node that is off, with its network."""

    def cut_power(self, node: labs.Computer) -> None:
        """The node stays off, also when it is fenced."""
        node.kill()

    def prepare_mirrors(self, script: str) -> str:
        """The script as these machines can run it."""
        return script

    def machines_at(self, place: str) -> list[labs.Computer]:
        """The places are those that the recipes name."""
        return {"both nodes": self.nodes, "node1": self.nodes[:1], "the serving node": [self.serving],
                "the standby": [self.standby], "the client": [self.client]}[place]

    def run(self, machine: labs.Computer, script: str, check: bool = True) -> "subprocess.CompletedProcess[str]":
        """Runs a script until its first error."""
        done = machine.run("bash", "-ec", PRELUDE + script, check=False, timeout=SCRIPT_SECONDS)
        record(self.folder, f"{'client' if machine is self.client else machine.name}# {script}", done, check)
        return done

    def perform(self, place: str, script: str) -> None:
        """Runs a script on each machine of a place, one after the other."""
        for machine in self.machines_at(place):
            self.run(machine, self.prepare_mirrors(script))

    def boot(self, *nodes: labs.Computer) -> None:
        """Returns when systemd has started everything."""
        for node in nodes:
            self.switch_on(node)
        labs.wait_until(lambda: all(node.succeeds(HAS_BOOTED) for node in nodes), SECONDS, "the nodes have booted", 2)
        write_entry_scripts(self.folder, [*self.nodes, self.client])


class SharedFolderOffice(Office):
    """Machines in namespaces. A folder that both nodes can mount stands in for each mirror, and no cached write is lost."""

    tolerance = "10s"
    has_packet_filter = True

    def __init__(self, site: rack.Rack, folder: pathlib.Path) -> None:
        super().__init__(site.nodes, site.hub, folder)
        self.rack = site
        site.hub.run(f"ip address add {NETWORK}.254/24 dev switch")
        for node in site.nodes:
            node.more_addresses += f" {NETWORK}.{node.number}/24"
            node.run(f"ip address add {NETWORK}.{node.number}/24 dev eth0")
        write_entry_scripts(self.folder, [*self.nodes, self.client])

    def switch_on(self, node: labs.Computer) -> None:
        self.rack.boot(self.rack.node(node.name))
        self.rack.plug_in(self.rack.node(node.name))

    def cut_power(self, node: labs.Computer) -> None:
        self.rack.pull_plug(self.rack.node(node.name))

    def prepare_mirrors(self, script: str) -> str:
        """Moves the data as `--mirror` would."""
        if directories := MIRROR.findall(script):
            for node in self.nodes:
                self.run(node, f"systemctl stop {' '.join(re.findall('--unit ([^ ]+)', script))}", check=False)
            for directory in directories:
                self.run(self.serving, f"cp -a {directory} {shared_folder(directory)}")
                for node in self.nodes:
                    self.run(node, f"mkdir -p {directory}; find {directory} -mindepth 1 -delete")
        return MIRROR.sub(lambda found: f"--mount {shared_folder(found[1])},{found[1]},none,bind", script)


class MirrorOffice(Office):
    """Machines of user-mode Linux with DRBD. A power cut loses what was not on the disk."""

    tolerance = "20s"
    has_packet_filter = False

    def switch_on(self, node: labs.Computer) -> None:
        node.start()


class MirrorNode(machines.Machine):
    """A node with two blank disks."""

    def make_disk(self) -> None:
        super().make_disk()
        shutil.copy(pathlib.Path(__file__).with_name("machine_init.sh"), self.directory)


class MirrorLab(machines.Machines):
    """The switch and the nodes of a MirrorOffice."""

    node_class = MirrorNode


class SwitchClient(labs.NetworkHost):
    """Runs the programs of a root at a lab's switch. A third kernel would be much slower."""

    def __init__(self, lab: labs.Lab, root: roots.Root) -> None:
        super().__init__(lab, lab.hub.name)
        self.root = root

    def command(self, *words: object) -> list[str]:
        return super().command("chroot", self.root.path, "env", "-i", "PATH=/usr/sbin:/usr/bin", "HOME=/root", "LC_ALL=C.UTF-8",
                               *words)


def new_root(stack: contextlib.ExitStack, folder: pathlib.Path, layers: Layers) -> roots.Root:
    """A mounted root on a new disk, without a name server."""
    shutil.rmtree(folder, ignore_errors=True)
    folder.with_suffix(".img").unlink(missing_ok=True)
    root = roots.Root(stack.enter_context(new_disk(folder)), "system", *layers).mount()
    root.file("/etc/resolv.conf").write_text("")
    return root


@contextlib.contextmanager
def with_shared_folders(folder: pathlib.Path, layers: Layers) -> Iterator[Office]:
    """Running machines without a cluster. They have no route out."""
    with contextlib.ExitStack() as stack:
        shutil.rmtree(folder / "power", ignore_errors=True)
        (folder / "power.img").unlink(missing_ok=True)
        power = stack.enter_context(new_disk(folder / "power"))
        copies = [new_root(stack, folder / f"disk{number}", layers) for number in (1, 2, 3)]
        for root in copies:
            roots.run("mount", "--bind", power, root.file("/power"))
            root.file("/etc/machine-id").write_text(f"{uuid.uuid4().hex}\n")
        copies[-1].run("systemctl mask corosync pacemaker apache2 postgresql postgresql@ cron timers.target")
        site = rack.Rack(stack.enter_context(rack.booted(copies)))
        stack.enter_context(site.power_switch(power / "socket"))
        yield SharedFolderOffice(site, folder)


@contextlib.contextmanager
def with_mirrors(folder: pathlib.Path, layers: Layers) -> Iterator[Office]:
    """Running machines without a cluster. They have no route out."""
    with contextlib.ExitStack() as stack:
        root, disk = new_root(stack, folder / "disk3", layers), folder / "system.img"
        shutil.rmtree(folder / "view", ignore_errors=True)
        disk.unlink(missing_ok=True)
        image.write_disk(root, disk)
        stack.callback(disk.unlink)
        lab = stack.enter_context(MirrorLab(folder.name, image.kernel_in(layers), disk, memory_mib=1024, disk_mib=384, count=2))
        office = MirrorOffice(lab.nodes, SwitchClient(lab, root), folder)
        office.boot(*office.nodes)
        yield office
