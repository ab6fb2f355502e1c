"""A service address works: UDP answers come from it, a conflict is reported, and the node keeps its own source address."""

import json
import os
import socket
import unittest

from tests.harness import cluster
from tests.harness import lab as labs
from tests.system.cluster import connections
from tests.system.cluster.connections import SECONDS, V4, V6

long_test = unittest.skipUnless(os.environ.get("LAB_LONG"), "a long test: set LAB_LONG=1")
OWN_V6 = "2001:db8::1"
PORT = 7000
# It listens on all addresses of both families, and does not ask where a request was sent.
UDP_SERVER = f"""#!/usr/bin/python3
import contextlib, socket
server = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
server.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 0)
server.bind(("", {PORT}))
while True:
    # The firewall refuses an answer that is sent before the table is back.
    with contextlib.suppress(PermissionError):
        server.sendto(*server.recvfrom(9000))
"""
FIREWALL = f"""flush ruleset
table inet firewall {{
    chain in {{ type filter hook input priority 0; udp dport {PORT} ip daddr != {{ {V4}, 10.99.0.1 }} drop; }}
    chain out {{ type filter hook output priority 0; udp sport {PORT} ct state != established drop; }}
}}
"""


class AddressTest(cluster.ClusterTest):
    """One node has an IPv4 and an IPv6 address of a service."""

    lab_options = {"count": 1}
    agent = "systole:ip"

    @classmethod
    def make_lab(cls):
        return connections.ConnectionLab(os.environ.get("LAB_NAME", "test"), os.environ["LAB_STAGE"], **cls.lab_options)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.node = cls.lab.nodes[0]
        cls.node.run("ip", "address", "add", f"{OWN_V6}/64", "dev", "eth0", "nodad")
        cls.node.install("udp", UDP_SERVER)
        cls.node.run("setsid /srv/udp </dev/null >/dev/null 2>&1 &")
        cls.load(cls.lab.configuration(cls.agent))  # pylint: disable=no-member  # make_lab() returns a ConnectionLab.
        cls.settle()

    def client(self, address):
        """An unconnected socket at the switch, which sees the source of each answer."""
        with self.lab.at_switch():  # pylint: disable=no-member
            client = self.enterContext(socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, socket.SOCK_DGRAM))
        client.settimeout(1)
        return client

    def expect_answers(self):
        """One client port asks at the service's address and at the node's in turn."""
        def source(client, address, size=1):
            client.sendto(b"x" * size, (address, PORT))
            try:
                return client.recvfrom(9000)[1][0]
            except TimeoutError:
                return None
        for service, own in ((V4, self.node.address), (V6, OWN_V6)):
            client = self.client(service)
            labs.wait_until(lambda c=client, a=service: source(c, a) == a, SECONDS, f"{service} answers")
            client = self.client(service)
            client.settimeout(SECONDS)
            # The kernel computes and checks the checksum of a fragmented datagram, also on a virtual link.
            for address, size in ((service, 1), (own, 1), (service, 4000), (own, 4000)):
                self.assertEqual(source(client, address, size), address)

    def status(self):
        """The status as JSON."""
        return json.loads(self.node.run("systole", "status", "--output-as=json", check=False).stdout)

    def conflicts(self):
        """The text of the status's conflicts."""
        return json.dumps([each for each in self.status()["problems"] if each["kind"] == "address_conflict"])

    def plug_in_printer(self):
        """Returns another machine that has both addresses, and its MAC address."""
        printer = labs.NetworkHost(self.lab, "printer")
        self.addCleanup(printer.kill)
        printer.plug_in("printer", V4)
        printer.run("ip", "address", "add", f"{V6}/64", "dev", "eth0", "nodad")
        return printer, printer.output("cat", "/sys/class/net/eth0/address")


class Udp(AddressTest):
    """The default run has only this class."""

    def test_answers_come_from_the_address_that_was_asked_also_after_a_reload_of_the_firewall(self):
        self.expect_answers()
        (self.node.directory / "srv/firewall").write_text(FIREWALL)
        self.node.run("nft", "--file", "/srv/firewall")
        self.expect_answers()
        # Many people save their firewall like this, and our table is then a part of it.
        self.node.run("{ echo flush ruleset; nft list ruleset; } >/srv/saved && nft --file /srv/saved")
        self.expect_answers()
        # The saved table may be that of earlier addresses.
        self.node.run(f"sed -i '/^table inet systole_udp/,/^}}/{{s/{V4}/203.0.113.9/g; s/addresses_/addresses_1/}}' /srv/saved "
                      "&& nft --file /srv/saved")
        self.expect_answers()


@long_test
class DebiansAgent(AddressTest):
    """Neither the answers nor the defence depend on the agent."""

    agent = "heartbeat:IPaddr2"

    def test_answers_and_a_silent_conflict(self):
        # This agent makes an IPv6 address the node's source unless it has the parameter preferred_lft=0.
        labs.wait_until(lambda: V6 in self.node.output("ip", "address", "show", "-tentative"), SECONDS, "the address is usable")
        self.node.run("ip", "address", "change", f"{V6}/64", "dev", "eth0", "preferred_lft", "0")
        self.expect_answers()
        _, mac = self.plug_in_printer()
        labs.wait_until(lambda: f"{V4} of v4; its MAC address is {mac}" in self.conflicts()
                        and f"{V6} of v6; its MAC address is {mac}" in self.conflicts(), SECONDS, "both conflicts are reported")


@long_test
class OwnAgent(AddressTest):
    """The tests leave the addresses running."""

    def test_a_conflict_is_answered_and_reported_until_it_ends(self):
        starts = self.node.output("cibadmin", "--query", "--xpath", "//lrm_rsc_op[@operation='start']")
        printer, mac = self.plug_in_printer()
        own = self.node.output("ip", "-brief", "link", "show", "eth0").split()[2]
        for address in (V4, V6):
            self.lab.hub.run("ip", "neigh", "replace", address, "dev", "br0", "lladdr", mac, "nud", "stale")
        printer.run("arping", "-U", "-c", "1", "-I", "eth0", V4)
        for address in (V4, V6):
            labs.wait_until(lambda a=address: own in self.lab.hub.output("ip", "neigh", "show", a), SECONDS,
                            f"the client has {address} at the node again")
        labs.wait_until(lambda: mac in self.conflicts(), SECONDS, "the conflict is reported")
        self.assertEqual([row["health"] for row in self.status()["services"]], ["degraded"])
        printer.run("ip", "link", "del", "eth0")
        labs.wait_until(lambda: self.conflicts() == "[]", SECONDS, "the conflict ends")
        self.assertEqual(self.node.output("cibadmin", "--query", "--xpath", "//lrm_rsc_op[@operation='start']"), starts)

    def test_a_hosted_address_gets_the_interface_of_the_gateway(self):
        self.node.run("ip", "route", "add", "default", "via", f"{self.lab.subnet}.254")
        self.node.run("systole service add hosted --address 203.0.113.50/32 --yes")
        self.addCleanup(self.node.run, "systole service remove hosted --yes --allow-interruption")
        self.assertIn("203.0.113.50/32", self.node.output("ip", "address", "show", "eth0"))
        self.assertIn("address: 203.0.113.50/32/eth0", self.node.output("systole config show --services"))
        # A file of release 0.6 names no interface, and must not remove it.
        self.node.run("systole config show --services | sed 's|/32/eth0|/32|' >/srv/old.yaml")
        self.node.run("systole apply /srv/old.yaml --yes")
        self.assertIn("address: 203.0.113.50/32/eth0", self.node.output("systole config show --services"))

    def test_the_node_is_its_own_source_after_its_address_has_returned(self):
        self.node.run("ip link add lan up type veth peer name lan-peer && ip link set lan-peer up &&"
                      "echo 1 >/proc/sys/net/ipv4/conf/lan/promote_secondaries && ip address add 198.51.100.1/24 dev lan")
        self.node.run("systole service add pair --address 198.51.100.8 --address 198.51.100.9/24/lan --yes")
        self.addCleanup(self.node.run, "systole service remove pair --yes --allow-interruption")
        # Only the kernel's notification can then cause a monitor in time.
        for member in self.node.output("crm_resource", "--list-raw").split():
            if member.startswith("pair-"):
                self.node.run(f"systole set {member} monitor.interval=1h --yes")
        self.node.run("ip address del 198.51.100.1/24 dev lan && ip address add 198.51.100.1/24 dev lan")
        labs.wait_until(lambda: "src 198.51.100.1 " in self.node.output("ip", "route", "get", "198.51.100.77"), SECONDS,
                        "the node's address is the source")
        self.settle()
        self.assertEqual(self.node.output("ip", "address", "show", "lan").count(" secondary "), 2)
        self.assertNotIn("fail-count", self.node.output("cibadmin", "--query", "--scope", "status"))


@long_test
class DeadUplink(cluster.ClusterTest):
    """The gateway is at the switch. The power device has a path of its own."""

    lab_options = {"count": 2, "quorum": "    two_node: 1\n"}

    def test_the_node_without_a_gateway_loses_the_split(self):
        first, second = self.lab.nodes
        for node in self.lab.nodes:
            node.run("ip", "route", "add", "default", "via", f"{self.lab.subnet}.254")
        address = ('<primitive id="address" class="ocf" provider="systole" type="ip"><instance_attributes id="values">'
                   f'<nvpair id="ip" name="ip" value="{V4}"/></instance_attributes></primitive>')
        places = "".join(f'<rsc_location id="{name}-place" rsc="{name}" node="node1" score="100"/>'
                         for name in ("address", "fencing"))
        self.load(cluster.configuration(address, places, [("two-node-fencing-delay", "8s"), ("stonith-action", "off")], 2))
        self.wait_where("address", ["node1"])
        self.settle()
        # The switch's kernel would answer for the gateway on a port outside of the bridge too.
        labs.run("ip", "-n", self.lab.switch, "link", "set", "p1", "nomaster", "arp", "off")
        labs.wait_until(lambda: not (first.is_on() and second.is_on()), SECONDS, "a node is fenced")
        self.assertEqual([first.is_on(), second.is_on()], [False, True])
        self.wait_where("address", ["node2"])
