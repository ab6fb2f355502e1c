"""Fencers with different protocol ranges on real Corosync, without the other daemons."""

import os
import subprocess
import unittest

import lab as labs


class FencerProtocol(unittest.TestCase):

    def setUp(self):
        self.lab = labs.Lab(os.environ.get("LAB_NAME", "test"), os.environ["LAB_STAGE"], manager="none")
        self.addCleanup(self.lab.destroy)
        self.lab.create()
        self.lab.start()
        for node in self.lab.nodes:
            self.wait_for_corosync(node)

    @staticmethod
    def wait_for_corosync(node):
        labs.wait_until(lambda: "Total votes:      3" in node.run("corosync-quorumtool", "-s", check=False).stdout, 60,
                        f"{node.name} sees all nodes")

    @staticmethod
    def fencer_command(protocol):
        return ["env", f"SYSTOLE_PEER_PROTOCOL={protocol}", "PCMK_logfacility=none", "/usr/lib/pacemaker/pacemaker-fenced", "-c"]

    def start_fencer(self, node, protocol, expected):
        # pylint: disable-next=consider-using-with
        self.lab.children.append(subprocess.Popen(node.command(*self.fencer_command(protocol))))
        labs.wait_until(lambda: expected in node.log(), 60, f"the fencer of {node.name} logs '{expected}'")

    def test_an_incompatible_fencer_stays_out_and_the_others_fence(self):
        node1, node2, node3 = self.lab.nodes
        self.assertEqual(node3.run(*self.fencer_command("many"), check=False).returncode, 100)
        self.start_fencer(node1, "1-2", "peer protocol level 2")
        self.start_fencer(node2, "1", "peer protocol level 1")
        self.start_fencer(node3, "2", "this fencer stays out")
        node2.run("stonith_admin", "--register", "device", "--agent", "fence_dummy", "-o", "mode=pass", "-o", "pcmk_host_list=victim")
        node1.run("stonith_admin", "--fence", "victim")
        self.assertNotIn("ready to fence", node3.log())
        self.assertNotIn("going on without it", node1.log() + node2.log())
