"""`service add --stateless` on two nodes, judged by a client at the switch and by the nodes' kernels."""

import os
import unittest

from tests.harness import lab as labs
from tests.harness.cluster import FENCING
from tests.harness.operated import OperatedTest

LONG = unittest.skipUnless(os.environ.get("LAB_LONG"), "a long test: set LAB_LONG=1")
IPV6 = "fd00:5::100"
STATE = "/run/resource-agents/Dummy-web-Dummy.state"
# The nodes have no ssh, so the command cannot check them.
FORCED = "--yes --allow-interruption --force"
SERVER = """mkdir -p /srv/www; hostname >/srv/www/index.html
ip address add fd00:5::{number}/64 dev eth0 nodad
python3 -m http.server --bind :: --directory /srv/www 80 >/dev/null 2>&1 &
"""


class Stateless(OperatedTest):
    """Each node has a web server that answers with its name. The cluster begins without a fence device."""

    lab_options = {"count": 2, "quorum": "    two_node: 1\n"}

    def setUp(self):
        super().setUp()
        self.addresses = (f"{self.lab.subnet}.100", IPV6)
        self.at_switch("ip address add fd00:5::fe/64 dev br0 nodad")
        # Like a router, the client keeps a MAC address until another one is announced.
        for cache in ("arp_cache", "ndisc_cache"):
            self.at_switch(f"ip ntable change name {cache} dev br0 base_reachable 3600000 delay_probe 3600000")
        for node in self.lab.nodes:
            node.install("before-manager", SERVER.format(number=node.number))
            node.boot()
        self.wait_for_coordinator()
        self.first, self.second = self.lab.nodes
        self.add = f"systole service add web --stateless --address {self.addresses[0]} --address {IPV6} --agent Dummy {FORCED}"
        self.assertIn("can run twice", self.first.run(self.add).stdout)
        self.served_by(self.first)

    def at_switch(self, command):
        """Runs a command in the network of the switch and the client."""
        labs.run("ip", "netns", "exec", self.lab.switch, *command.split())

    def isolate(self, state):
        """With "on" the nodes lose each other, and the client still reaches both."""
        for node in self.lab.nodes:
            self.at_switch(f"bridge link set dev p{node.number} isolated {state}")

    def parts_on(self, node):
        """Whether each member of the service is on the node."""
        listed = node.run("ip address show").stdout
        return [f" {address}/" in listed for address in self.addresses] + [node.succeeds(f"test -e {STATE}")]

    def served_by(self, node):
        """Waits until the node has the whole service, and the client gets its page through both addresses."""
        self.until(lambda: all(self.parts_on(node)), f"{node.name} has the service")
        for host in (self.addresses[0], f"[{IPV6}]"):
            self.until(lambda host=host: self.lab.http_get(host, 1) == node.name + "\n", f"{node.name} answers at {host}")

    def check_split(self, serving, standby):
        """With monitors that are an hour apart, only the end of the split can cause the announcement."""
        for name in serving.run("crm_resource --list-raw").stdout.split():
            serving.run("cibadmin", "--modify", "--xml-text", f'<op id="{name}-monitor" interval="1h"/>')
        self.settle()
        serving.run(f"echo original >{STATE}")
        self.isolate("on")
        self.served_by(standby)
        self.assertTrue(all(self.parts_on(serving)))
        self.until(lambda: not serving.pids("ip") and not standby.pids("ip"), "the announcements of the starts have ended")
        self.isolate("off")
        self.until(lambda: not any(self.parts_on(standby)), "the second copy is gone")
        self.served_by(serving)
        self.settle()
        self.assertEqual(serving.run(f"cat {STATE}").stdout, "original\n", "a restart would have replaced the file")
        self.assertIn("stateless services without fencing", serving.run("systole status").stdout)
        serving.kill()
        self.served_by(standby)

    def test_one_copy_stays_after_a_split_and_takes_the_clients_back(self):
        """The copy that ran before the split stays."""
        self.check_split(self.first, self.second)

    @LONG
    def test_the_older_copy_stays_on_the_second_node_too(self):
        """Neither the names of the nodes nor the order of their starts chooses the copy."""
        self.first.run("crm_resource --resource web --move --node node2")
        self.served_by(self.second)
        self.first.run("crm_resource --resource web --clear")
        self.check_split(self.second, self.first)

    @LONG
    def test_the_commands_tell_stateless_services_from_others(self):
        """A service with data still needs a fence device."""
        def output(command, code):
            done = self.first.run(command, check=False)
            self.assertEqual(done.returncode, code, done.stdout)
            return done.stdout
        output("crm_verify --live-check", 0)
        output(self.add, 0)
        self.assertIn("is in use", output(self.add.replace("--stateless", ""), 1))
        self.assertIn("stateless services do not wait", self.first.run("systole check", check=False).stdout)
        self.assertNotIn("node-without-fencing", self.first.run("systole check", check=False).stdout)
        self.assertIn("it is stateless, and runs on node1 and node2", self.first.run("systole what-if", check=False).stdout)
        for mount in ("--mount /dev/none,/srv/data,ext4", "--agent Filesystem", "--unit srv-data.mount"):
            self.assertIn("does not allow mounts", output(f"systole service add db --stateless {mount} {FORCED}", 1))
        refusal = output("systole service add db --agent Dummy --yes", 3)
        self.assertIn("--stateless", refusal)
        self.assertNotIn("--force", refusal)
        output(f"systole service add db --agent Dummy {FORCED}", 0)
        self.assertEqual(self.where("db-Dummy"), [])
        self.assertIn("only stateless resources", output("systole status", 2))
        self.assertIn("node-without-fencing", self.first.run("systole check", check=False).stdout)
        output(f"systole move web node2 {FORCED}", 0)
        self.served_by(self.second)
        output(f"systole service remove web {FORCED}", 0)
        self.assertFalse(any(self.parts_on(self.second)))

    @LONG
    def test_a_node_that_boots_alone_serves_and_keeps_the_service(self):
        """It has no quorum, because two_node implies wait_for_all."""
        self.first.run("crm_attribute --name dc-deadtime --update 2s")
        self.wait_for_replicas()
        self.first.kill()
        self.second.kill()
        self.second.boot()
        self.served_by(self.second)
        self.assertNotIn("unblock", self.second.run("systole status", check=False).stdout)
        self.first.boot()
        self.until(lambda: self.first.succeeds("systole status"), "the cluster is healthy")
        self.settle()
        self.assertFalse(any(self.parts_on(self.first)))
        self.served_by(self.second)

    @LONG
    def test_the_service_survives_one_pulled_cable_after_the_other(self):
        """The failures of the address expire without a cleanup."""
        for victim, other in ((self.second, self.first), (self.first, self.second)):
            victim.link(False)
            self.until(lambda node=other: len(self.online(node)) == 1, "the loss is noticed")
            self.served_by(other)
            other.run(f"echo original >{STATE}")
            # An address outlasts a short loss of its carrier, and would then be the copy that stays.
            self.until(lambda node=victim: not any(self.parts_on(node)), "the node without a cable gives the service up")
            victim.link(True)
            self.until(lambda node=other: node.succeeds("systole status"), "the cluster is healthy")
            self.assertFalse(any(self.parts_on(victim)))
            self.assertEqual(other.run(f"cat {STATE}").stdout, "original\n")

    @LONG
    def test_clients_return_from_a_second_copy_that_loses_its_power(self):
        """The first node never learns of that copy."""
        self.isolate("on")
        self.served_by(self.second)
        self.second.kill()
        self.served_by(self.first)

    def check_takeover_beside_data(self, parameter, value):
        """Only the stateless service moves while this parameter keeps the fencing from succeeding."""
        self.first.run("cibadmin", "--create", "--scope", "resources", "--xml-text", FENCING)
        self.first.run(f"systole service add db --agent Dummy {FORCED}")
        self.first.run(f"systole move db node1 {FORCED}")
        self.first.run(f"crm_resource --resource fencing --set-parameter {parameter} --parameter-value {value}")
        self.settle()
        self.first.link(False)
        self.served_by(self.second)
        self.second.run(f"ip address del {self.addresses[0]}/24 dev eth0")
        self.served_by(self.second)
        self.assertTrue(self.first.is_on())
        self.assertFalse(self.second.succeeds("test -e /run/resource-agents/Dummy-db-Dummy.state"))

    @LONG
    def test_a_delayed_fencing_holds_only_the_service_with_data(self):
        """The fencing is in flight during the takeover and during a later recovery."""
        self.check_takeover_beside_data("pcmk_delay_base", "600s")

    @LONG
    def test_a_failing_fencing_holds_only_the_service_with_data(self):
        """Each failure of the device causes a new plan."""
        self.check_takeover_beside_data("pcmk_reboot_action", "unsupported")
