"""Clients that only wait learn of a move or a failover, and live connections are left alone."""

import os
import select
import unittest

from tests.harness import lab as labs
from tests.harness.cluster import ClusterTest
from tests.system.cluster import connections
from tests.system.cluster.connections import V4, V6

long_test = unittest.skipUnless(os.environ.get("LAB_LONG"), "a long test: set LAB_LONG=1")


class ConnectionTest(ClusterTest):
    """The addresses run, and each node has an echo server."""

    lab_options = {"count": 2}
    agent = "systole:ip"

    @classmethod
    def make_lab(cls):
        return connections.ConnectionLab(os.environ.get("LAB_NAME", "test"), os.environ["LAB_STAGE"], **cls.lab_options)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        # pylint: disable=no-member  # make_lab() returns a ConnectionLab.
        for node in cls.lab.nodes:
            node.run("ip", "address", "add", f"2001:db8::{node.number}/64", "dev", "eth0", "nodad")
            cls.lab.listen(node)
        cls.load(cls.lab.configuration(cls.agent))

    def connect(self, port=connections.PORT, own_port=0):
        """One connection of each family."""
        self.lab.holder()
        return [self.enterContext(self.lab.connect(address, port, own_port)) for address in (V4, V6)]

    def wait_for_lists(self, node, least=1):
        """Waits until a standby knows so many connections of each address."""
        for address in (V4, V6):
            connections.wait_for_list(node, address, least)

    def assert_reset(self, links):
        """Waits for a reset on each connection, and sends nothing."""
        for link in links:
            with self.assertRaises(ConnectionResetError, msg=link):
                link.recv(1)

    def assert_alive(self, links):
        """Each connection still works."""
        for link in links:
            self.assertTrue(connections.echoes(link), link)


class MoveAndFailover(ConnectionTest):
    """Two nodes with our own agent."""

    def test_waiting_clients_are_reset_when_their_port_has_a_listener(self):
        first, (second,) = self.lab.holder(), self.lab.standbys()
        self.lab.listen(first, 7001)
        early, late = self.connect(), self.connect(7001)
        self.lab.move(second)
        self.assert_reset(early)
        renewed = self.connect()
        labs.wait_until(lambda: connections.open_sockets(first) == 0, connections.SECONDS, "the old node drops its sockets")
        self.assertEqual(select.select(late, [], [], 0)[0], [])
        self.lab.listen(second, 7001)
        self.assert_reset(late)
        self.assert_alive(renewed)

        # The list has the new connection, and for some seconds the two old ones.
        self.wait_for_lists(first, 3)
        connections.pull_plug(second)
        self.assert_reset(renewed)


@long_test
class DebiansAgentOnThreeNodes(ConnectionTest):
    """The list does not depend on the agent, and reaches every node."""

    lab_options = {"count": 3}
    agent = "heartbeat:IPaddr2"

    def test_the_list_survives_restarts_and_a_node_without_a_listener(self):
        first, (second, third) = self.lab.holder(), self.lab.standbys()
        for node in (first, third):
            self.lab.listen(node, 7001)
        links = self.connect(7001)
        self.wait_for_lists(third)
        for node in (third, first):
            known = third.log().count("Known connections")
            node.run("kill", "-KILL", *node.pids("systole-tickler"))
            labs.wait_until(lambda known=known: third.log().count("Known connections") >= known + 2, connections.SECONDS,
                            "the lists are sent again")
        self.assert_alive(links)
        self.lab.move(second)
        second.run("crm_resource", "--move", "--resource", "service", "--node", third.name)
        self.assert_reset(links)
        links = self.connect()
        self.wait_for_lists(first, 2)
        connections.pull_plug(third)
        self.assert_reset(links)


@long_test
class AddressReturns(ConnectionTest):
    """For the tickler, this is the same as a hold."""

    def test_live_connections_survive_a_restart_of_the_address(self):
        node, (standby,) = self.lab.holder(), self.lab.standbys()
        self.lab.listen(node, 7001)
        live, lost = self.connect(), self.connect(7001)
        self.wait_for_lists(standby, 2)
        standby.run("crm_standby", "--update", "on")
        node.run("crm_resource", "--resource", "service", "--meta", "--set-parameter", "target-role",
                 "--parameter-value", "Stopped")
        self.settle()
        # The server aborts these connections while it cannot tell the clients.
        node.run("nft", "add table inet t; add chain inet t out { type filter hook output priority 0; }; "
                 "add rule inet t out tcp sport 7001 drop")
        node.run("ss", "--kill", "-tn", "state", "established", "sport = :7001")
        node.run("nft", "delete table inet t")
        node.run("crm_resource", "--resource", "service", "--meta", "--delete-parameter", "target-role")
        self.assert_reset(lost)
        self.assert_alive(live)


FIREWALL = """
table inet firewall {
    chain in {
        type filter hook input priority 0
        meta l4proto tcp ct state invalid drop
        ct state new tcp flags & syn == 0 drop
    }
}"""

CONTAINER = f"""
ip netns add container
ip link add to-container type veth peer eth0 netns container
ip address add 172.30.0.1/24 dev to-container; ip address add fd30::1/64 dev to-container nodad; ip link set to-container up
ip -n container address add 172.30.0.2/24 dev eth0; ip -n container address add fd30::2/64 dev eth0 nodad
ip -n container link set eth0 up
ip -n container route add default via 172.30.0.1; ip -n container route add default via fd30::1
echo 1 >/proc/sys/net/ipv4/ip_forward; echo 1 >/proc/sys/net/ipv6/conf/all/forwarding
nft 'add table inet published; add chain inet published in {{ type nat hook prerouting priority -100; }}
     add rule inet published in ip daddr {V4} tcp dport 7002 dnat ip to 172.30.0.2:7003
     add rule inet published in ip6 daddr {V6} tcp dport 7002 dnat ip6 to [fd30::2]:7003'
"""


@long_test
class Netfilter(ConnectionTest):
    """The nodes and the client drop every segment that does not fit a tracked connection."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        labs.run("ip", "netns", "exec", cls.lab.switch, "nft", FIREWALL)
        for node in cls.lab.nodes:
            node.run("nft", FIREWALL)

    def test_a_client_comes_back_from_the_same_port(self):
        # Each connection has other sequence numbers, and needs one of the four variants.
        links = [link for _ in range(15) for link in self.connect()] + self.connect(own_port=800)
        first = self.lab.holder()
        self.lab.move(*self.lab.standbys())
        self.assert_reset(links)
        for link in links:
            link.close()
        links = self.connect(own_port=800)
        self.lab.move(first)
        self.assert_reset(links)

    def test_the_connections_of_a_container_are_reset(self):
        for node in self.lab.nodes:
            node.run("sh", "-ec", CONTAINER)
            self.lab.listen(node, 7003, ("ip", "netns", "exec", "container"))
            # A container engine listens on each published port.
            self.lab.listen(node, 7002)
        links = self.connect(7002)
        self.assertEqual(connections.open_sockets(self.lab.holder(), 7002), 0)
        self.lab.move(*self.lab.standbys())
        self.assert_reset(links)
        self.assert_alive(self.connect(7002))
