"""Imports on real Corosync. A haresources is compared with Heartbeat's own ResourceManager."""

import os
import pathlib
import shutil
import unittest
import xml.etree.ElementTree as ET

from tests.harness import cluster
from tests.harness import lab as labs

HEARTBEAT = pathlib.Path(__file__).resolve().parents[3] / "build" / "heartbeat"

# SendArp has an address of its own, because it takes the pid file of IPaddr2's announcements for its own.
HARESOURCES = """\
node1 step::a::first IPaddr2::10.99.0.100/24/eth0 step::a::second Filesystem::none::/srv/a::tmpfs \\
      SendArp::10.99.0.110/eth0 step::a::third
node2 step::b::first IPaddr2::10.99.0.101/24/eth0 step::b::second Filesystem::none::/srv/b::tmpfs step::b::third
"""
HA_CF = "node node1 node2\nbcast eth0\nauto_failback on\n"

# Stands between Heartbeat's scripts, and records which of them are active when it starts or stops.
STEP = """#!/bin/sh
state=/run/step-$1-$2
case $1 in a) address=10.99.0.100 ;; *) address=10.99.0.101 ;; esac
case $3 in
    start) touch "$state" ;;
    stop) rm -f "$state" ;;
    *) if [ -e "$state" ]; then echo running; exit 0; else echo stopped; exit 3; fi ;;
esac
echo "$3 $2 address=$(ip -o address show to $address | wc -l) mount=$(grep -c " /srv/$1 " /proc/mounts)" >>"/srv/trace-$1"
"""

START = ["start first address=0 mount=0", "start second address=1 mount=0", "start third address=1 mount=1"]
STOP = ["stop third address=1 mount=1", "stop second address=1 mount=0", "stop first address=0 mount=0"]


def apply_import(node, *words, check=True):
    """Imports the node's files, adds the lab's fence device as the report asks, and applies the result."""
    node.run("systole", "import", *words, "--output-dir", "/srv/new")
    path = node.directory / "srv/new/cib.xml"
    cib = ET.parse(path)
    configuration = cib.find("configuration")
    resources = configuration.find("resources")
    for placeholder in resources.findall("primitive[@id='fence-placeholder']"):
        resources.remove(placeholder)
    resources.append(ET.fromstring(cluster.FENCING))
    ET.SubElement(configuration.find("crm_config/cluster_property_set"), "nvpair",
                  id="action", name="stonith-action", value="off")
    cib.write(path)
    node.run("systole", "apply", "--yes", "/srv/new/cib.xml", check=check, timeout=2 * cluster.SETTLE_SECONDS)


class ImportedHeartbeat(cluster.ClusterTest):
    """The addresses and the file systems use Systole's agents, and the other resources Heartbeat's scripts."""

    lab_options = {"count": 2}
    import_options = ()

    def install_heartbeat(self, node):
        """Puts the files of Debian's package at /etc/ha.d, until the node is powered off."""
        srv = node.directory / "srv"
        if not (srv / "ha.d").exists():
            shutil.copytree(HEARTBEAT / "etc/ha.d", srv / "ha.d")
            shutil.copy("/etc/ha.d/shellfuncs", srv / "ha.d")
            shutil.copy(HEARTBEAT / "usr/share/heartbeat/ResourceManager", srv)
            (srv / "ha.d/haresources").write_text(HARESOURCES)
            (srv / "ha.d/ha.cf").write_text(HA_CF)
            (srv / "ha.d/resource.d/step").write_text(STEP)
            (srv / "ha.d/resource.d/step").chmod(0o755)
            for name in "ab":
                (srv / name).mkdir()
        node.run("mount", "--bind", "/srv/ha.d", "/etc/ha.d")

    def take_trace(self, node, group, expected):
        """Waits for as many steps as are expected, compares them and forgets them."""
        path = node.directory / "srv" / f"trace-{group}"
        labs.wait_until(lambda: path.exists() and len(path.read_text().splitlines()) >= len(expected),
                        cluster.SETTLE_SECONDS, f"{node.name} has run {len(expected)} steps of group {group}")
        self.assertEqual(path.read_text().splitlines(), expected)
        path.unlink()

    def test_fails_over_and_back_in_heartbeats_order(self):
        self.assertTrue(HEARTBEAT.exists(), "./dev test unpacks Debian's heartbeat package")
        node1, node2 = self.lab.nodes
        for node in self.lab.nodes:
            self.install_heartbeat(node)
        for action, steps in (("takegroup", START), ("givegroup", STOP)):
            node1.run("/srv/ResourceManager", action, "step::a::first", timeout=120)
            self.take_trace(node1, "a", steps)

        apply_import(node1, "haresources", "/etc/ha.d/haresources", *self.import_options)
        self.take_trace(node1, "a", START)
        self.take_trace(node2, "b", START)
        self.settle()

        node1.kill()
        self.take_trace(node2, "a", START)
        self.assertTrue(self.fence_events("node1", node2))

        # The node gets Heartbeat's scripts only after it has booted, so it must not start anything before.
        node2.run("crm_attribute", "--node", "node1", "--name", "standby", "--update", "on")
        node1.start()
        self.wait_for_coordinator()
        self.install_heartbeat(node1)
        node1.run("crm_resource", "--refresh", "--node", "node1")
        self.settle()
        node2.run("crm_attribute", "--node", "node1", "--name", "standby", "--delete")
        self.take_trace(node1, "a", START)
        self.take_trace(node2, "a", STOP)
        self.settle()
        for node in self.lab.nodes:
            self.assertFalse((node.directory / "srv/trace-b").exists(), "the other line was not touched")
        self.assertEqual([failure.attrib for failure in self.monitor().findall("failures/failure")], [])


class ImportedHeartbeatWithAllScripts(ImportedHeartbeat):
    """Heartbeat's IPaddr2 and Filesystem scripts stay in use too."""

    import_options = ("--keep-scripts",)


KEEPALIVED = """\
vrrp_instance web {
    interface front0
    @node1 priority 110
    virtual_ipaddress {
        198.51.100.50/24
    }
    notify /srv/hook
}
"""


@unittest.skipUnless(os.environ.get("LAB_LONG"), "it waits for failure timeouts")
class ImportedKeepalived(cluster.ClusterTest):
    """The addresses and the hooks of an imported VRRP instance."""

    lab_options = {"count": 2, "token": 3000}

    @staticmethod
    def add_interface(node):
        """Creates the interface of the service, as a restart of the network does."""
        node.run("ip link add link eth0 name front0 type macvlan mode bridge && ip link set front0 up")

    def wait_state(self, node, state):
        """Waits until the node's latest hook is that of `state`, and only a master has the address."""
        def reached():
            trace = node.directory / "srv/trace"
            has_address = "198.51.100.50" in node.run("ip", "-oneline", "address").stdout
            return trace.exists() and trace.read_text().endswith(f"{state}\n") and has_address == state.startswith("MASTER")
        labs.wait_until(reached, 2 * cluster.SETTLE_SECONDS, f"{node.name} is {state}", 0.3)

    def test_recovers_from_the_loss_of_each_interface(self):
        node1, node2 = self.lab.nodes
        for node in self.lab.nodes:
            node.install("hook", '#!/bin/sh\necho "$3 $4" >>/srv/trace\n')
            self.add_interface(node)
        node1.install("keepalived.conf", KEEPALIVED)
        # The plan cannot predict a start that waits for a check.
        apply_import(node1, "keepalived", "/srv/keepalived.conf", "--node", "node1", "--node", "node2", check=False)
        self.wait_state(node1, "MASTER 110")
        self.wait_state(node2, "BACKUP 100")
        node1.run("ip link delete front0")
        self.wait_state(node1, "FAULT 110")
        self.wait_state(node2, "MASTER 100")
        node2.run("ip link set front0 down")
        self.wait_state(node2, "FAULT 100")
        node2.run("ip link set front0 up")
        self.wait_state(node2, "MASTER 100")
        self.add_interface(node1)
        self.wait_state(node1, "MASTER 110")
        self.wait_state(node2, "BACKUP 100")


@unittest.skipUnless(os.environ.get("LAB_LONG"), "a long test: set LAB_LONG=1")
class ImportedPair(cluster.ClusterTest):
    """The files are applied as the import has written them, so the cluster has no fence device."""

    lab_options = {"count": 2, "token": 3000}

    def test_the_address_moves_after_a_power_cut(self):
        node1, node2 = self.lab.nodes
        instance = "vrrp_instance V {\n interface eth0\n priority 100\n%s virtual_ipaddress {\n 10.99.0.100/24\n }\n}\n"
        tracked = 'vrrp_script up {\n script "/bin/true"\n}\n' + instance % " track_script {\n up\n }\n"
        for number, text in enumerate((instance % "", tracked)):
            node1.install("keepalived.conf", text)
            node1.run("systole", "import", "keepalived", "/srv/keepalived.conf", "--node", "node1", "--node", "node2",
                      "--output-dir", f"/srv/new-{number}")
            node1.run("systole", "apply", "--yes", "--allow-interruption", f"/srv/new-{number}/cib.xml", check=False,
                      timeout=2 * cluster.SETTLE_SECONDS)
            labs.wait_until(self.holders, 2 * cluster.SETTLE_SECONDS, "a node has the address")
            labs.wait_until(lambda: node1.run("systole", "status", check=False).returncode == 0, cluster.SETTLE_SECONDS,
                            "the cluster is healthy")
            (lost,) = self.holders()
            lost.kill()
            labs.wait_until(self.holders, 2 * cluster.SETTLE_SECONDS, "the other node has the address")
            lost.start()
            labs.wait_until(lambda: len(self.online(node2)) == 2, 2 * cluster.SETTLE_SECONDS, "the node has returned")

    def holders(self):
        """The running nodes that have the address."""
        return [node for node in self.lab.nodes if node.is_on() and "10.99.0.100" in node.run("ip", "-oneline", "address").stdout]
