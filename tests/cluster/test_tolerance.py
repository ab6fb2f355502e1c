"""Two nodes with the corosync.conf of `systole cluster create` stay together through pauses and packet loss."""

import contextlib
import os
import pathlib
import re
import signal
import time
import unittest

from tests.harness import lab as labs
from tests.harness.cluster import ClusterTest, configuration, dummy

# knet gives a link more time during its first pings, which would hide the effect of a pause.
WARM_UP_SECONDS = 20


class CreatedLab(labs.Lab):
    """It differs from a real cluster in its log file, and has no key."""

    def corosync_conf(self) -> str:
        text = labs.run(f"{self.stage}/usr/sbin/systole", "cluster", "create", "--dry-run",
                        *(f"{node.name}={node.address}" for node in self.nodes)).stdout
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


@unittest.skipUnless(os.environ.get("LAB_LONG"), "a long test: set LAB_LONG=1")
class DefaultTolerance(ClusterTest):
    """Corosync's log is the judge, because a fence delay could hide a short split."""

    @classmethod
    def make_lab(cls) -> labs.Lab:
        return CreatedLab(os.environ.get("LAB_NAME", "test"), os.environ["LAB_STAGE"], count=2)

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

    def test_a_pause_of_both_nodes(self) -> None:
        """Their host stalls for longer than the tolerance."""
        for _ in range(4):
            pids = [pid for node in self.lab.nodes for pid in process_tree(node.init_pid)]
            for number in (signal.SIGSTOP, signal.SIGCONT):
                for pid in pids:
                    with contextlib.suppress(ProcessLookupError):
                        os.kill(pid, number)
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
