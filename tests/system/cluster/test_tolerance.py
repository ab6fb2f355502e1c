"""Two nodes with the corosync.conf of `systole cluster create` stay together through pauses and network faults."""

import contextlib
import os
import pathlib
import re
import signal
import time
import unittest
from collections.abc import Iterator

from tests.harness import lab as labs
from tests.harness.cluster import ClusterTest, configuration, dummy
from tests.harness.switch_port import SwitchPort

# knet gives a link more time during its first pings, which would hide the effect of a pause.
WARM_UP_SECONDS = 20
IPV4, IPV6 = "10.99.0.{}", "fd00:99::{}"
PROMISED_SHARE = 0.8
REPEATS = 6


class InstalledNode(labs.Node):
    """It has an IPv6 address too, and the package's settings of the network."""

    def make_network(self) -> None:
        super().make_network()
        labs.run("ip", "-n", self.netns, "address", "add", f"{IPV6.format(self.number)}/64", "dev", "eth0", "nodad")
        labs.run("ip", "netns", "exec", self.netns, "/lib/systemd/systemd-sysctl", "--prefix=/net",
                 self.lab.stage / "usr/lib/sysctl.d/60-systole.conf")


class CreatedLab(labs.Lab):
    """It differs from a real cluster in its log file, and has no key. All links use one card."""

    node_class = InstalledNode

    def __init__(self, tolerance: int, links: tuple[str, ...]) -> None:
        super().__init__(os.environ.get("LAB_NAME", "test"), os.environ["LAB_STAGE"], count=2)
        self.tolerance, self.links = tolerance, links

    def corosync_conf(self) -> str:
        members = (f"{node.name}={','.join(link.format(node.number) for link in self.links)}" for node in self.nodes)
        text = labs.run(f"{self.stage}/usr/sbin/systole", "cluster", "create", "--dry-run", "--tolerate", f"{self.tolerance}s",
                        *members).stdout
        text = text.replace("to_syslog: yes", "to_syslog: no\nto_logfile: yes\nlogfile: /var/log/corosync.log")
        return re.sub(r"(crypto_\w+): .*", r"\1: none", text) + "system {\nmove_to_root_cgroup: no\n}\n"


def process_tree(pid: int) -> list[int]:
    """A process and its descendants."""
    found = [pid]
    with contextlib.suppress(OSError):
        for children in pathlib.Path(f"/proc/{pid}/task").glob("*/children"):
            for child in children.read_text().split():
                found += process_tree(int(child))
    return found


@contextlib.contextmanager
def paused(*nodes: labs.Node) -> Iterator[None]:
    """All processes of these nodes stand still."""
    pids = [pid for node in nodes for pid in process_tree(node.init_pid)]

    def send(number: int) -> None:
        for pid in pids:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)

    send(signal.SIGSTOP)
    yield
    send(signal.SIGCONT)


@unittest.skipUnless(os.environ.get("LAB_LONG"), "a long test: set LAB_LONG=1")
class ToleranceTest(ClusterTest):
    """Corosync's log is the judge, because a fence delay could hide a short split."""

    tolerance = 3
    links: tuple[str, ...] = (IPV4,)

    @classmethod
    def make_lab(cls) -> labs.Lab:
        return CreatedLab(cls.tolerance, cls.links)

    def port(self, node: labs.Node) -> SwitchPort:
        """Its port of the switch."""
        return SwitchPort(f"/run/netns/{self.lab.switch}", "br0", f"p{node.number}")

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.load(configuration(dummy("service"), options=[("stonith-action", "off")], count=2))
        time.sleep(WARM_UP_SECONDS)

    def assert_never_split(self) -> None:
        """No node has seen the other leave."""
        for node in self.lab.nodes:
            self.assertEqual(re.findall(".*Members.* left.*", (node.directory / "var-log/corosync.log").read_text()), [])
        self.assertEqual(self.online(), ["node1", "node2"])


class ShortFaults(ToleranceTest):
    """Each fault lasts as long as the manual allows."""

    def repeat(self, fault) -> None:
        """The waits differ, so that the faults meet the token and the pings at different points of their periods."""
        for number in range(REPEATS):
            end = time.monotonic() + PROMISED_SHARE * self.tolerance
            with fault(self.lab.nodes[number % 2]):
                time.sleep(max(0, end - time.monotonic()))
            time.sleep(2.5 + number * 0.07)
            self.assert_never_split()

    def test_a_pause(self) -> None:
        self.repeat(paused)

    def test_a_silence(self) -> None:
        self.repeat(lambda node: self.port(node).detached())

    def test_a_carrier_loss(self) -> None:
        self.repeat(lambda node: self.port(node).down())


class ShortFaultsWithIpv6(ShortFaults):
    """IPv6 has its own table of neighbours."""

    links = (IPV6,)


class ShortFaultsWithTwoLinks(ShortFaults):
    """knet gives up a link sooner if it has a spare."""

    links = (IPV4, IPV6)

    def tearDown(self) -> None:
        """The first link times out in each fault, but it is not broken."""
        self.assertEqual([line for node in self.lab.nodes for line in re.findall(".*link . .*down.*", node.log())], [])
        super().tearDown()


class ShortFaultsWithOneSecond(ShortFaults):
    """The token's rest and the next join message leave only 65 ms to spare, so this needs a calm host."""

    tolerance = 1


class ShortFaultsWithOneSecondAndTwoLinks(ShortFaultsWithTwoLinks):
    """knet would need more than half of this tolerance to restore a link."""

    tolerance = 1


class SilentNeighbour(ToleranceTest):
    """The kernel checks a neighbour about twice a minute. A fault of more than 3 s can outlast such a check."""

    tolerance = 10
    links = (IPV6, IPV4)

    def test_its_hardware_address_is_kept(self) -> None:
        first, second = self.lab.nodes
        addresses = [link.format(second.number) for link in self.links]
        with self.port(first).down():
            for address in addresses:
                first.run("ip", "neighbour", "change", address, "dev", "eth0", "nud", "probe")
            time.sleep(0.6 * self.tolerance)
            entries = [first.output("ip", "neighbour", "show", address) for address in addresses]
        for entry in entries:
            self.assertIn("lladdr", entry)
        time.sleep(5)
        self.assert_never_split()


class DefaultTolerance(ToleranceTest):
    """Longer faults that do no harm either."""

    def test_a_pause_of_both_nodes(self) -> None:
        """Their host stalls for longer than the tolerance."""
        for _ in range(4):
            with paused(*self.lab.nodes):
                time.sleep(8)
            time.sleep(8)
            self.assert_never_split()

    def test_packet_loss(self) -> None:
        """Each node loses a share of Corosync's packets for a while, and then all of them for a moment."""
        for percent, seconds in ((5, 30), (20, 30), (100, 1.5)):
            for node in self.lab.nodes:
                node.run("nft", "add table ip loss; add chain ip loss in { type filter hook input priority 0; }; "
                         f"add rule ip loss in udp dport 5405 numgen random mod 100 <= {percent - 1} counter drop")
            time.sleep(seconds)
            tables = [node.run("nft list table ip loss && nft delete table ip loss").stdout for node in self.lab.nodes]
            self.assertRegex("".join(tables), "counter packets [1-9]")
            time.sleep(5)
            self.assert_never_split()
