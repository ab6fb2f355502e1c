"""The commands for a cluster that waits for a person: fence node, fence confirm and cluster unblock."""

import json
import os
import unittest

from tests.harness.operated import OperatedNode, OperatedTest
from tests.system.cluster import test_quorum_device

LONG = unittest.skipUnless(os.environ.get("LAB_LONG"), "a long test: set LAB_LONG=1")
BREAK_DEVICE = "crm_resource --resource fencing --set-parameter socket --parameter-value /run/none"


class WayOutTest(OperatedTest):
    """Helpers for the tests below."""

    def expect(self, node: OperatedNode, command: str, code: int, text: str = "") -> None:
        """Runs a systole command, and checks its exit status and a part of its output."""
        done = node.run(f"systole {command}", check=False, timeout=120)
        self.assertEqual(done.returncode, code, done.stdout)
        self.assertIn(text, done.stdout)

    def await_status(self, node: OperatedNode, text: str) -> None:
        """Waits until the status has this text."""
        self.until(lambda: text in node.run("systole status", check=False).stdout, f"the status says '{text}'")

    def boot_alone(self, survivor: OperatedNode) -> None:
        """All nodes lose power, and one returns."""
        self.wait_for_replicas()
        for node in self.lab.nodes:
            node.kill()
        survivor.boot()
        self.await_status(survivor, "systole cluster unblock")

    def has_quorum(self, node: OperatedNode) -> bool:
        """Asks Corosync."""
        return node.succeeds("corosync-quorumtool -s")


class OneOfTwo(WayOutTest):
    """Two nodes with wait_for_all, as `cluster create` makes them."""

    lab_options = {"count": 2, "quorum": "    two_node: 1\n"}

    def test_the_absent_node_is_fenced_before_the_service_starts(self) -> None:
        """node1 has power but no network. Afterwards, a node that boots alone waits again."""
        node1, node2 = self.lab.nodes
        self.form()
        self.expect(node2, "cluster unblock", 0, "waits for no absent node")
        for command in ("fence confirm", "cluster unblock --confirm"):
            self.expect(node2, f"{command} node1 --yes", 3, "so it is not off")
        self.boot_alone(node2)
        node1.make_network()
        node1.link(False)
        node1.boot()
        for command in ("status", "explain service", "start service --yes"):
            self.assertRegex(node2.run(f"systole {command}", check=False).stdout, "waits for node1 .*systole cluster unblock")
        self.expect(node2, "cluster unblock", 1, "use --yes")
        self.assertEqual((node1.is_on(), self.has_quorum(node2)), (True, False))
        self.expect(node2, "cluster unblock --yes", 0, "goes on without node1")
        self.assertFalse(node1.is_on())
        self.wait_where("service", ["node2"])
        self.assertEqual(len(self.fence_events("node1", node2)), 1)
        self.boot_alone(node2)
        self.assertFalse(self.has_quorum(node2))

    @LONG
    def test_a_failed_fencing_needs_a_confirmation(self) -> None:
        """Neither --yes nor --force stands in for it."""
        _, node2 = self.lab.nodes
        self.form()
        node2.run(BREAK_DEVICE)
        for commands in (["cluster unblock --confirm"], ["fence confirm NODE1", "cluster unblock"]):
            self.boot_alone(node2)
            self.expect(node2, "cluster unblock --yes --force", 1, "unblock --confirm")
            self.assertFalse(self.has_quorum(node2))
            for command in commands:
                self.expect(node2, f"{command} --yes", 0)
            self.wait_where("service", ["node2"])

    @LONG
    def test_a_confirmation_counts_just_after_the_fencer_has_started(self) -> None:
        """The command often reaches the new fencer before the controller does."""
        _, node2 = self.lab.nodes
        self.form()
        node2.run(BREAK_DEVICE)
        for _ in range(4):
            self.boot_alone(node2)
            node2.run("kill", "-KILL", *node2.pids("pacemaker-fenced"))
            node2.run("until systole fence confirm node1 --yes; do :; done")
            self.await_status(node2, "node1 is offline")

    @LONG
    def test_fencing_and_confirming_with_quorum(self) -> None:
        """A person fences the serving node. The second time the device is broken."""
        node1, node2 = self.lab.nodes
        self.form(constraints='<rsc_location id="prefers" rsc="service" node="node1" score="50"/>')
        self.expect(node2, "fence node node7 --yes", 1, "no node 'node7'")
        self.expect(node2, "fence node node1 --yes --dry-run", 1, "does not take --dry-run")
        self.expect(node2, "fence node node1", 1, "use --yes")
        self.assertTrue(node1.is_on())
        self.assertEqual(json.loads(node2.run("systole fence node node1 --yes --output-as=json").stdout)["result"], "done")
        self.assertFalse(node1.is_on())
        self.wait_where("service", ["node2"])
        node2.run(BREAK_DEVICE)
        for command in ("fence confirm node1", "cluster unblock --confirm", "cluster unblock --confirm node1"):
            node1.kill()
            node1.boot()
            self.wait_where("service", ["node1"])
            node1.kill()
            self.await_status(node2, "systole cluster unblock --confirm node1")
            self.expect(node2, "fence node node1 --yes", 1, "node1 was not fenced")
            self.expect(node2, f"{command} --yes", 0)
            self.wait_where("service", ["node2"])


@LONG
class OneOfThree(WayOutTest):
    """A majority cluster, whose nodelist has no names."""

    lab_options = {"count": 3, "named": False}

    def test_quorum_protects_again_when_a_node_returns(self) -> None:
        """The expected votes rise with each node that joins."""
        node1, node2, node3 = self.lab.nodes
        self.form()
        self.boot_alone(node3)
        node3.run("crm_attribute --name startup-fencing --update false")
        self.expect(node3, "cluster unblock --yes", 3, "could run twice")
        node3.run("crm_attribute --name startup-fencing --delete")
        for returning in ([node2], [node1, node2]):
            self.expect(node3, "cluster unblock --yes", 0, "without node1, node2")
            self.wait_where("service", ["node3"])
            for node in returning:
                node.boot()
            self.wait_for_coordinator()
            self.assertRegex(node3.run("corosync-quorumtool -s").stdout, f"Expected votes: +{len(returning) + 1}")
            for node in returning:
                node.kill()
            self.until(lambda: not self.has_quorum(node3), "node3 alone has no quorum")


@LONG
class WithoutTheArbiter(WayOutTest):
    """Two nodes whose quorum device does not answer."""

    lab_options = {"count": 2, "quorum": test_quorum_device.QUORUM}

    def test_one_node_goes_on_until_the_other_returns(self) -> None:
        """From then on, one vote is too few again."""
        node1, node2 = self.lab.nodes
        for node in self.lab.nodes:
            node.install("before-manager", test_quorum_device.START_DEVICE)
        self.form()
        self.boot_alone(node2)
        self.expect(node2, "cluster unblock --yes", 0)
        self.wait_where("service", ["node2"])
        node1.boot()
        self.wait_for_coordinator()
        self.assertTrue(self.has_quorum(node2))
        self.expect(node2, "check --no-ssh", 2, "qdevice-no-vote")
        node1.kill()
        self.await_status(node2, "systole cluster unblock")
