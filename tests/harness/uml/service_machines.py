"""Two new machines with kernels of their own, systemd, sshd and two blank disks, and the base class of the tests on them."""

import pathlib
import re
import subprocess
import time
import unittest
from collections.abc import Callable

from tests.harness import examples, recipe
from tests.harness import lab as labs
from tests.harness.site import SECONDS
from tests.harness.uml.systemd_machines import SystemdLab

CLIENT = pathlib.Path(__file__).with_name("sql_client.py")
COMMIT = re.compile(r"(\d+) (\S+)\n")
# The disk has all packages, with their units disabled. Installing one starts its unit, as on Debian.
PRELUDE = r"""
cd /
apt() {
    shift
    dpkg-query --show "$@" >/dev/null
    for package; do
        case $package in
        postgresql) systemctl enable postgresql; systemctl start postgresql postgresql@15-main ;;
        cyrus-imapd) systemctl enable --now cyrus-imapd ;;
        mariadb-server) systemctl enable --now mariadb ;;
        nfs-kernel-server) systemctl enable --now nfs-server ;;
        esac
    done
}
systole() {
    case "$1 $2" in
    "fence add" | "service add" | "set "* | "apply "*) command systole "$@" --yes --allow-interruption ;;
    *) command systole "$@" ;;
    esac
}
"""
# The fence device of the lab has no address and no login. A node that it has fenced boots again.
FENCE_DEVICE = (r"ipmilan node1=\S+ node2=\S+ username=\S+", "netns socket=/power.socket node1=node1 node2=node2")
# The machines' disk has Systole's packages already.
OWN_PACKAGES = ("sh /srv/systole/install", "apt install")
SUBSTITUTIONS = (FENCE_DEVICE, OWN_PACKAGES)


class ServiceLab(SystemdLab):
    """The server is a client of the services, or runs etcd."""

    kind = "lab-services"

    def shell(self, machine: labs.Node, script: str, check: bool = True) -> subprocess.CompletedProcess[str]:
        """Runs lines of the manual as root."""
        done: subprocess.CompletedProcess[str] = machine.run("bash", "-ec", PRELUDE + script, timeout=3 * SECONDS, check=False)
        if check and done.returncode != 0:
            raise labs.LabError(f"{machine.name}: exit {done.returncode} of\n{script}\n{done.stdout}")
        return done

    def follow(self, page: str, blocks: slice = slice(None), others: dict[str, Callable[[str], object]] | None = None) -> None:
        """Runs the blocks of a recipe. `others` run those that are not for a node."""
        for place, script in recipe.blocks(page, SUBSTITUTIONS)[blocks]:
            if others and place in others:
                others[place](script)
            for node in self.nodes:
                if place in ("both nodes", node.name):
                    print(self.shell(node, script).stdout, end="", flush=True)

    def install_postgresql(self) -> None:
        """Installs PostgreSQL and creates the database, as the tutorial does."""
        self.follow("../first-cluster.md")

    def add_postgresql(self) -> None:
        """Runs the tutorial's command that moves PostgreSQL into the cluster."""
        (command,) = examples.commands("first-cluster.md#service", {recipe.ADDRESS: "192.0.2.100"})
        print(self.shell(self.nodes[0], command).stdout, end="", flush=True)


class SqlClient:
    """Writes numbers to PostgreSQL from the lab's switch or another namespace, and notes which were committed and when."""

    program = CLIENT

    def __init__(self, lab: labs.Lab, hosts: str, pause: float = 0.1, host: labs.NetworkHost | None = None) -> None:
        # Debian's Python has the module for PostgreSQL.
        self.command = (host or lab.hub).command("/usr/bin/python3", self.program, hosts)
        self.notes = lab.directory / f"commits-{time.monotonic_ns()}"
        self.notes.touch()
        self._parsed: tuple[int, list[tuple[str, float]]] = 0, []
        # pylint: disable-next=consider-using-with
        self.process = subprocess.Popen([*self.command, "write", str(self.notes), str(pause)], stdin=subprocess.DEVNULL)

    def commits(self) -> list[tuple[str, float]]:
        """Each number with its time on the monotonic clock."""
        offset, known = self._parsed
        text = self.notes.read_text()
        known = known + [(number, float(when)) for number, when in COMMIT.findall(text, offset)]
        self._parsed = text.rfind("\n") + 1, known
        return known

    def servers(self) -> set[str]:
        """The start time of each server process that has answered."""
        return set(re.findall(r"server=(\S+)\n", self.notes.read_text()))

    def sessions(self) -> list[tuple[str, float, float]]:
        """For each connection with commits, its server and the times of the first and the last."""
        parts = ((part.partition("\n")[0], COMMIT.findall(part)) for part in self.notes.read_text().split("server="))
        return [(server, float(found[0][1]), float(found[-1][1])) for server, found in parts if found]

    def wait_for_commits(self) -> None:
        """Waits for five more."""
        before = len(self.commits())
        labs.wait_until(lambda: len(self.commits()) >= before + 5, SECONDS, "the client commits", 0.5)

    def outage(self, since: float) -> float:
        """The longest time without a commit that has ended after `since`."""
        times = [when for _, when in self.commits()]
        return max(later - earlier for earlier, later in zip(times, times[1:]) if later > since)

    def lost(self) -> set[str]:
        """The committed numbers that the database does not have."""
        committed = {number for number, _ in self.commits()}
        return committed - set(labs.run(*self.command, "read").stdout.split())

    def stop(self) -> None:
        """Ends the process."""
        self.process.kill()
        self.process.wait()


class MailClient(SqlClient):
    """Stores each number as a mail, with IMAP. It cannot tell the servers apart."""

    program = CLIENT.with_name("mail_client.py")


class ServiceTest(unittest.TestCase):
    """Each class has new machines, on which the first two commands of the recipes have run."""

    lab: ServiceLab
    kind = ServiceLab.kind
    has_client = False

    @classmethod
    def setUpClass(cls) -> None:
        cls.lab = cls.enterClassContext(ServiceLab.of_this_run(cls.kind))
        cls.lab.boot(cls.has_client)
        cls.lab.follow("README.md")

    def exits(self, code: int, command: str, *texts: str, node: int = 0) -> str:
        """Runs a command without the answers of PRELUDE, and checks its exit status and output."""
        return self.lab.nodes[node].expect_exit(command, code, *texts, timeout=3 * SECONDS)

    def wait(self, condition: Callable[[], object], what: str) -> None:
        """The error shows the problems of the cluster."""
        self.lab.wait(condition, what)

    def wait_healthy(self) -> None:
        """Waits until both nodes are online and every copy is current."""
        self.lab.wait_until_ready()

    def roles(self, address: str) -> list[labs.Node]:
        """The node whose kernel has the address, and the other node."""
        holders = self.lab.wait(lambda: self.lab.nodes_with(address), f"a node has {address}")
        return sorted(self.lab.nodes, key=lambda node: node not in holders)

    def cut_power(self, node: labs.Node) -> None:
        """The fencing switches the machine on again."""
        node.kill()
        labs.wait_until(lambda: node.init_pid, SECONDS, f"{node.name} is fenced", 0.5)
