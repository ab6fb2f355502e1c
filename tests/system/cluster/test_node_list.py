"""The procedures of doc/admin/nodes.md, and what the controllers leave for their successors."""

import xml.etree.ElementTree as ET

from tests.harness.cluster import configuration, dummy
from tests.harness.operated import OPTIONS, OperatedNode, OperatedTest

NEEDS_TICKET = '<rsc_ticket id="needs" rsc="service" ticket="site" loss-policy="fence"/>'


class NodeList(OperatedTest):
    """node3 is a spare machine beside a cluster of two."""

    lab_options = {"count": 3}

    def write_nodelist(self, listed: list[OperatedNode]) -> None:
        """Edits corosync.conf on the running nodes and reloads it."""
        machines, self.lab.nodes = self.lab.nodes, listed
        text = type(self.lab).corosync_conf(self.lab)
        self.lab.nodes = machines
        self.lab.corosync_conf = lambda: text  # type: ignore[method-assign]  # Nodes get it when they boot.
        for node in self.running():
            (node.directory / "etc-corosync/corosync.conf").write_text(text)
        for node in self.running()[:1]:
            node.run("corosync-cfgtool", "-R")

    def form_pair(self, constraints: str = "") -> None:
        """Starts node1 and node2 with one service."""
        pair = self.lab.nodes[:2]
        self.write_nodelist(pair)
        for node in pair:
            node.boot()
        self.until(lambda: len(self.online()) == 2 and self.coordinator(), "the cluster has formed")
        self.load(configuration(dummy("service"), constraints, OPTIONS, count=2))
        self.settle()

    def entries(self) -> list[str]:
        """The names in the nodes section."""
        nodes = ET.fromstring(self.lab.nodes[0].run("cibadmin", "--query", "--scope", "nodes").stdout)
        return sorted(node.attrib["uname"] for node in nodes)

    def test_a_node_is_added_and_removed_and_nobody_is_fenced(self) -> None:
        """The new node's Corosync starts before its manager."""
        node1, node2, node3 = self.lab.nodes
        self.form_pair()
        self.write_nodelist([node1, node2, node3])
        node3.boot(manager=False)
        self.until(lambda: "node3" in node1.run("corosync-quorumtool", "-l").stdout, "node3 is in Corosync")
        node1.add("added")
        self.until(lambda: self.where("added"), "a new resource starts")
        self.assertEqual(self.entries(), ["node1", "node2"])
        node3.start_manager()
        self.until(lambda: "node3" in self.online(), "node3 has joined")
        node3.shut_down()
        self.write_nodelist([node1, node2])
        node1.run("crm_node", "--remove", "node3", "--force")
        self.settle()
        self.assertEqual(self.entries(), ["node1", "node2"])
        self.assertEqual(self.fence_events("node3"), [])

    def test_a_ticket_and_a_clean_stop_outlast_the_controllers(self) -> None:
        """First both controllers are killed, then both managers are stopped and one is started."""
        node1, node2 = pair = self.lab.nodes[:2]
        self.form_pair(NEEDS_TICKET)
        grant = ("crm_ticket", "--ticket", "site", "--grant", "--force")
        node1.run(*grant)
        self.until(lambda: self.where("service"), "the service runs")
        controllers = [(node, node.pids("pacemaker-controld")[0]) for node in pair]
        for signal in ("STOP", "KILL"):
            for node, pid in controllers:
                node.run(f"kill -{signal} {pid}")
        node1.wait_for_output("true", "crm_ticket", "--ticket", "site", "--get-attr", "granted")
        self.settle()

        node2.stop_manager()
        node1.stop_manager()
        node1.run("setsid pacemakerd </dev/null >/dev/null 2>&1 &")
        self.until(lambda: self.online(node1) and self.coordinator(node1), "node1 is back")
        self.assertFalse(node1.succeeds("crm_ticket", "--ticket", "site", "--get-attr", "granted"))
        node1.run(*grant)
        self.wait_where("service", ["node1"])
        self.assertTrue(node2.is_on())
