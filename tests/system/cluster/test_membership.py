"""A Corosync nodelist that has addresses and no names."""

from tests.harness.operated import OperatedTest


class NamelessNodes(OperatedTest):
    """Each node knows only its own host name; the CIB remembers the others."""

    lab_options = {"named": False}

    def test_an_absent_node_keeps_its_name_and_is_fenced_by_it(self):
        """Two of three nodes start after a power failure."""
        node1, node2, _ = self.lab.nodes
        self.form()
        for node in self.lab.nodes:
            node.kill()
        node1.boot()
        node2.boot()
        self.wait_for_move("service", ["node1", "node2"])
        # The DC repeats a fencing during which the other controller has joined.
        is_repeated = any("the fencing of node3 does not count" in node.log() for node in (node1, node2))
        self.assertEqual(len(self.fence_events("node3")), 2 if is_repeated else 1)
        self.assertEqual([node.get("name") for node in self.monitor().findall("nodes/node")], ["node1", "node2", "node3"])
