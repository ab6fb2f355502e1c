"""Nodes that offer different ranges of peer protocol levels."""

from tests.harness.operated import OperatedTest

ON_NODE2 = '<rsc_location id="prefers" rsc="service" node="node2" score="50"/>'


def offer(node, levels):
    """Sets the levels that the node offers from its next boot on."""
    node.install("before-manager", f"export SYSTOLE_PEER_PROTOCOL={levels}\n")


class Protocol(OperatedTest):
    """SYSTOLE_PEER_PROTOCOL stands for releases that support other levels."""

    def test_a_node_without_a_common_level_stays_out_and_nobody_is_fenced(self):
        """node1 would lead the round of agreement. It joins once it offers the cluster's level, too."""
        node1, node2, _ = self.lab.nodes
        for node in self.lab.nodes:
            offer(node, "1")
        self.form(constraints=ON_NODE2)
        node1.shut_down()
        offer(node1, "2")
        node1.boot()
        self.until(lambda: "supports peer protocol 2, but the cluster needs level 1" in node1.log(), "node1 says why")
        self.until(lambda: not node1.pids("pacemakerd"), "the manager of node1 has exited")
        self.until(lambda: "node node1 stays out of the cluster" in node2.log(), "node2 says why")
        node2.add("added")
        node2.run("crm_resource", "--wait")
        self.assertEqual(self.node_status("node1", node2).get("unclean"), "false")
        self.assertEqual(self.where("service", node2), ["node2"])
        self.assertTrue(all(node.is_on() for node in self.lab.nodes))

        node1.kill()
        offer(node1, "1-2")
        node1.boot()
        self.wait_for_coordinator()
        self.settle()
        self.assert_nothing_lost({"service", "added"})
        self.assertEqual([self.fence_events(node.name, node2) for node in self.lab.nodes], [[], [], []])
