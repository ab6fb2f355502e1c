"""Mistakes in the configuration, and a clean stop in maintenance, get no node fenced and interrupt no other service."""

import json
import os
import unittest

from tests.harness.operated import OperatedTest

ON_NODE2 = '<rsc_location id="prefer" rsc="service" node="node2" score="100"/>'
STATE = "/run/resource-agents/Dummy-service.state"
WRONG_ROUTE = {"destination": "203.0.113.0/24", "device": "eth7"}

# Debian's agents that act only on their own node, each with a wrong parameter.
MISTAKES = {
    "Route": WRONG_ROUTE,
    "symlink": {"link": "/srv/missing/link", "target": "/srv"},
    "Filesystem": {"device": "/dev/missing", "directory": "/srv/mount", "fstype": "ext4"},
    "IPaddr": {"ip": "203.0.113.7", "nic": "eth7"},
    "IPaddr2": {"ip": "203.0.113.8", "nic": "eth7"},
    "IPv6addr": {"ipv6addr": "2001:db8::g"},
    "IPsrcaddr": {"ipaddress": "203.0.113.300"},
    "iface-vlan": {"vlan_interface": "eth7", "vlan_id": "7"},
    "iface-macvlan": {"macvlan_interface": "eth7", "macvlan_name": "virtual7"},
    "iface-bridge": {"bridge_name": "bridge7", "bridge_slaves": "eth7"},
    "portblock": {"protocol": "tpc", "portno": "7", "action": "block"},
    "anything": {"binfile": "/usr/bin/missing"},
    "Dummy": {"state": "/srv/missing/dummy"},
    "Delay": {"startdelay": "soon", "stopdelay": "0", "mondelay": "0"},
    "ClusterMon": {"user": "missing"},
    "apache": {"configfile": "/etc/missing.conf"},
    "mysql": {"binary": "/usr/bin/missing"},
    "pgsql": {"pgdata": "/srv/missing"},
    "rsyncd": {"conffile": "/etc/missing.conf"},
    "Squid": {"squid_exe": "/usr/bin/missing", "squid_conf": "/etc/missing.conf",
              "squid_pidfile": "/run/squid.pid", "squid_port": "3128"},
}


def primitive(name, agent, parameters):
    """XML of a resource with one of Debian's agents."""
    pairs = "".join(f'<nvpair id="{name}-{key}" name="{key}" value="{value}"/>' for key, value in parameters.items())
    return (f'<primitive id="{name}" class="ocf" provider="heartbeat" type="{agent}">'
            f'<instance_attributes id="{name}-values">{pairs}</instance_attributes>'
            f'<operations><op id="{name}-monitor" name="monitor" interval="10s" timeout="20s"/></operations></primitive>')


class Mistakes(OperatedTest):
    """A service runs on node2 of two."""

    lab_options = {"count": 2, "quorum": "    two_node: 1\n"}

    def setUp(self):
        super().setUp()
        self.one, self.two = self.lab.nodes
        self.form(constraints=ON_NODE2)
        self.started = self.two.run(f"stat --format=%i,%y {STATE}").stdout

    def problems(self, kind):
        """The messages of the status's problems of this kind."""
        status = json.loads(self.one.run("systole status --output-as=json", check=False).stdout)
        return [each["message"] for each in status["problems"] if each["kind"] == kind]

    def add(self, name, agent, parameters):
        """Adds a resource, and waits until the cluster has done what it can."""
        self.one.run("cibadmin", "--create", "--scope", "resources", "--xml-text", primitive(name, agent, parameters))
        self.settle()

    def assert_undisturbed(self):
        """No node was fenced, and the service was never stopped."""
        for node in self.lab.nodes:
            self.assertTrue(node.is_on(), f"{node.name} was fenced")
            self.assertEqual(self.fence_events(node.name, self.one), [])
        self.assertEqual(self.two.run(f"stat --format=%i,%y {STATE}").stdout, self.started)
        self.assertFalse(self.one.succeeds(f"test -e {STATE}"))

    def test_a_typing_error_and_a_stop_in_maintenance_fence_nobody(self):
        """The status names a way out of each, and that way works."""
        self.add("route", "Route", WRONG_ROUTE)
        [blocked] = self.problems("resource_blocked")
        self.assertIn("never worked there with these settings (correct its settings or delete it", blocked)
        self.assertIn("Start route", self.one.run("systole cleanup route --yes", check=False).stdout)
        self.until(lambda: self.problems("resource_blocked"), "the route is blocked again")
        self.one.run("crm_resource --resource route --set-parameter device --parameter-value lo")
        self.until(lambda: not self.problems("resource_blocked") and len(self.where("route")) == 1, "the corrected route runs")
        self.settle()

        self.one.run("crm_attribute --name maintenance-mode --update true")
        self.two.stop_manager()
        self.one.run("crm_attribute --name maintenance-mode --delete")
        self.settle()
        [offline] = self.problems("node_offline")
        self.assertRegex(offline, "may still run .*service.*systole cluster start node2")
        self.assert_undisturbed()

    @unittest.skipUnless(os.environ.get("LAB_LONG"), "a long test: set LAB_LONG=1")
    def test_twenty_agents_with_a_wrong_parameter(self):
        """Each is added, and later deleted."""
        self.assertEqual(len(MISTAKES), 20)
        for agent, parameters in MISTAKES.items():
            self.add(f"wrong-{agent}", agent, parameters)
            self.assertTrue(all(node.is_on() for node in self.lab.nodes), f"{agent} got a node fenced")
        self.assert_undisturbed()
        blocked = self.problems("resource_blocked")
        print(*blocked, sep="\n")
        self.assertTrue(any(each.startswith("wrong-Route ") for each in blocked), blocked)
        for agent in MISTAKES:
            self.one.run("cibadmin", "--delete", "--xml-text", f'<primitive id="wrong-{agent}"/>')
        self.settle()
        self.assertEqual(self.problems("resource_blocked"), [])
        self.assert_undisturbed()

    @unittest.skipUnless(os.environ.get("LAB_LONG"), "a long test: set LAB_LONG=1")
    def test_a_group_stays_and_recovers_beside_a_wrong_member(self):
        """The route is appended to a group that runs."""
        first = primitive("first", "Dummy", {}).replace('interval="10s"', 'interval="1s"')
        sticky = '<meta_attributes id="m"><nvpair id="m-stay" name="resource-stickiness" value="100"/></meta_attributes>'
        self.one.run("cibadmin", "--create", "--scope", "resources", "--xml-text", f'<group id="shop">{sticky}{first}</group>')
        self.settle()
        home, state = self.lab.node(*self.where("first")), "/run/resource-agents/Dummy-first.state"
        started = home.run(f"stat --format=%i,%y {state}").stdout
        self.one.run("cibadmin", "--create", "--xpath", "//group[@id='shop']", "--xml-text",
                     primitive("route", "Route", WRONG_ROUTE))
        self.until(lambda: self.problems("resource_blocked"), "the route is blocked")
        self.settle()
        self.assertEqual(home.run(f"stat --format=%i,%y {state}").stdout, started)
        home.run(f"rm {state}")
        self.until(lambda: home.succeeds(f"test -e {state}"), "the first member has restarted")
        self.assert_undisturbed()

    @unittest.skipUnless(os.environ.get("LAB_LONG"), "a long test: set LAB_LONG=1")
    def test_a_node_that_lacks_an_interface_is_not_fenced(self):
        """The route has worked on the other node."""
        self.one.run("ip link add link eth0 name eth7 type macvlan && ip link set eth7 up")
        self.add("route", "Route", WRONG_ROUTE)
        self.one.run("crm_resource --resource route --ban --node node1")
        self.until(lambda: self.problems("resource_blocked"), "the route is blocked")
        self.settle()
        self.assert_undisturbed()
