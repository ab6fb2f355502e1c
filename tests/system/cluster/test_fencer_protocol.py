"""Fencers with different protocol ranges on real Corosync, without the other daemons."""

import os
import subprocess
import unittest

from tests.harness import lab as labs


def fencer_command(protocol):
    """Returns the command for a fencer without a CIB that offers this range of levels."""
    return ["env", f"SYSTOLE_PEER_PROTOCOL={protocol}", "PCMK_logfacility=none",
            "/usr/lib/pacemaker/pacemaker-fenced", "-c"]


def wait_for_corosync(node):
    """Waits until Corosync on `node` sees all three nodes."""
    def complete():
        return "Total votes:      3" in node.run("corosync-quorumtool", "-s", check=False).stdout
    labs.wait_until(complete, 60, f"{node.name} sees all nodes")


class FencerProtocol(unittest.TestCase):
    """Three nodes on which the test starts the fencers itself."""

    def setUp(self):
        self.lab = labs.Lab(os.environ.get("LAB_NAME", "test"), os.environ["LAB_STAGE"],
                            manager="none")
        self.addCleanup(self.lab.destroy)
        self.lab.create()
        self.lab.start()
        for node in self.lab.nodes:
            wait_for_corosync(node)

    def start_fencer(self, node, protocol, expected):
        """Starts a fencer and waits until it logs the text `expected`."""
        # pylint: disable-next=consider-using-with
        self.lab.children.append(subprocess.Popen(node.command(*fencer_command(protocol))))
        labs.wait_until(lambda: expected in node.log(), 60, f"{node.name} logs '{expected}'")

    def test_a_fencer_with_an_unsupported_range_exits_and_the_others_fence(self):
        """The ranges 1-7 and 7 agree on level 7."""
        node1, node2, node3 = self.lab.nodes
        for protocol in ("many", "1-6", "7-99"):
            self.assertEqual(node3.run(*fencer_command(protocol), check=False).returncode, 100)
        self.start_fencer(node1, "1-7", "ready to fence")
        self.start_fencer(node2, "7", "ready to fence")
        node2.run("stonith_admin", "--register", "device", "--agent", "fence_dummy",
                  "-o", "mode=pass", "-o", "pcmk_host_list=victim")
        node1.run("stonith_admin", "--fence", "victim")
        self.assertIn("peer protocol level 7", node1.log())
        self.assertNotIn("ready to fence", node3.log())
        self.assertNotIn("going on without it", node1.log() + node2.log())
