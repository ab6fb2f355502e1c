"""A cluster of release 1 is upgraded node by node. LAB_RELEASE_1 names its installed tree; `./dev upgrade` builds it."""

import os
import unittest

from tests.harness.operated import OperatedTest

RELEASE_1 = os.environ.get("LAB_RELEASE_1")


@unittest.skipUnless(RELEASE_1, "needs a build of release 1: ./dev upgrade")
class ThreeNodes(OperatedTest):
    """The configuration is changed at each step, on an old and on a new node where there are both."""

    def change(self, resources):
        """Adds a resource through each running node."""
        for node in self.running():
            name = f"step{len(resources)}"
            self.assertEqual(node.add(name), "")
            resources.add(name)
        self.settle()
        for name in resources:
            self.assertEqual(len(self.where(name)), 1, f"{name} runs once")

    def set_up_release_1(self):
        """Forms the cluster and returns its resources."""
        for node in self.lab.nodes:
            node.stage = RELEASE_1
        self.form()
        self.assertNotIn("peer protocol", self.lab.nodes[0].log())
        return {"service"}

    def assert_upgraded(self, resources):
        """Nothing was lost, nobody was fenced, and the controllers use the new level."""
        self.wait_for_replicas()
        self.assert_nothing_lost(resources)
        for node in self.lab.nodes:
            self.assertEqual(self.fence_events(node.name), [])
            levels = [line for line in node.log().splitlines() if "the controllers use peer protocol level" in line]
            self.assertTrue(levels[-1].endswith("level 4"), levels)
            self.assertNotIn("unknown kind of message", node.log())

    def test_services_keep_running_and_nothing_is_lost(self):
        """Each node is stopped, gets the new release, and is started."""
        resources = self.set_up_release_1()
        for node in self.lab.nodes:
            node.shut_down()
            self.change(resources)
            node.stage = None
            node.boot()
            self.wait_for_coordinator()
            self.change(resources)
        self.assert_upgraded(resources)

    def test_a_node_that_needs_level_2_stays_out_of_release_1(self):
        """Release 1 cannot negotiate, so the new node must leave before it is taken for a member."""
        resources = self.set_up_release_1()
        node1, node2 = self.lab.nodes[:2]
        node2.shut_down()
        node2.stage = None
        node2.install("before-manager", "export SYSTOLE_PEER_PROTOCOL=2\n")
        node2.boot()
        self.until(lambda: "but the cluster needs level 1" in node2.log(), "node2 says why it stays out")
        self.until(lambda: not node2.pids("pacemakerd"), "the manager of node2 has exited")
        node1.add("added")
        node1.run("crm_resource", "--wait")
        self.assertEqual(node1.resources(), resources | {"added"})
        status = self.node_status("node2", node1)
        self.assertEqual((status.get("online"), status.get("unclean")), ("false", "false"))


class TwoNodes(ThreeNodes):
    """The same with Corosync's defaults for two nodes."""

    lab_options = {"count": 2, "quorum": "    two_node: 1\n"}
