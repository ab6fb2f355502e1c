"""Two nodes with a real etcd as their only fence device, judged by the nodes' kernels."""

import os
import time
import unittest

from tests.harness import lab as labs
from tests.harness.devices.witness import DAEMON, GUARD
from tests.harness.operated import OperatedTest
from tests.system.cluster import switch_witness

LONG = unittest.skipUnless(os.environ.get("LAB_LONG"), "a long test: set LAB_LONG=1")
STATE = "/run/resource-agents/Dummy-program.state"
SERVICE = """<group id="web">
<meta_attributes id="sticky"><nvpair id="stays" name="resource-stickiness" value="100"/></meta_attributes>
<primitive id="address" class="ocf" provider="systole" type="ip">
  <instance_attributes id="values"><nvpair id="ip" name="ip" value="{address}"/></instance_attributes>
  <operations><op id="address-monitor" name="monitor" interval="1s" timeout="20s"/></operations></primitive>
<primitive id="program" class="ocf" provider="heartbeat" type="Dummy">
  <meta_attributes id="meta"><nvpair id="consent" name="writes-only-to-mirror" value="true"/></meta_attributes></primitive>
</group>"""


class Witness(OperatedTest):
    """The etcd runs at the switch."""

    lab_options = {"count": 2, "quorum": "    two_node: 1\n"}

    def setUp(self):
        super().setUp()
        self.address = f"{self.lab.subnet}.100"
        switch_witness.start(self.lab)
        self.first, self.second = self.lab.nodes
        for node in self.lab.nodes:
            node.boot()
        self.wait_for_coordinator()
        switch_witness.enable(self.first)
        self.first.run("cibadmin", "--create", "--scope", "resources", "--xml-text", SERVICE.format(address=self.address))
        self.taken_over_by(self.first)
        self.assert_undisturbed(self.first)

    def holders(self):
        """The nodes whose kernels have the address. There must never be two."""
        found = self.lab.nodes_with(self.address)
        self.assertLess(len(found), 2)
        return found

    def taken_over_by(self, node):
        """Marks the running service, so that a restart shows."""
        labs.wait_until(lambda: self.holders() == [node] and node.succeeds(f"test -e {STATE}"), 90, f"{node.name} serves", 0.3)
        node.run(f"echo original >{STATE}")

    def assert_undisturbed(self, node):
        """Either node could go on alone again, and the marked service still runs. A busy host makes the health degraded."""
        self.until(lambda: all(each.run(f"{GUARD} report").stdout == "1 id=lab clear hears-peer\n" for each in self.lab.nodes),
                   "the guards have settled")
        self.status_becomes(node, lambda text: "works for both nodes" in text and text.count(" online  ") == 2)
        self.settle()
        self.assertEqual(self.holders(), [node])
        self.assertEqual(node.run(f"cat {STATE}").stdout, "original\n")

    def status_becomes(self, node, condition):
        """A failure shows the status."""
        try:
            labs.wait_until(lambda: condition(node.run("systole status", check=False).stdout), 60, "it holds", 0.5)
        except labs.LabError:
            self.fail(node.run("systole status", check=False).stdout)

    def kill_witness(self):
        """Returns when the status has noticed."""
        self.lab.hub.stop_daemon(DAEMON)
        self.status_becomes(self.first, lambda text: "the witness does not answer" in text)

    def test_a_switch_restart_holds_the_service_and_a_pulled_cable_moves_it(self):
        """The guard that ends the hold is another than the one that began it."""
        for node in self.lab.nodes:
            node.link(False)
        self.until(lambda: not self.holders(), "the address expires")
        self.first.run("pkill -KILL -x systole-guard")
        for node in self.lab.nodes:
            node.link(True)
        self.until(self.holders, "the address returns")
        self.assert_undisturbed(self.first)

        self.first.link(False)
        self.taken_over_by(self.second)
        self.first.link(True)
        self.until(lambda: not self.first.is_on(), "the fenced node resets itself")
        self.first.boot()
        self.assert_undisturbed(self.second)

    @LONG
    def test_an_idle_node_returns_without_a_reset(self):
        """It can then take over from a node that an administrator fences."""
        self.second.link(False)
        self.until(lambda: "deposed" in self.first.run("cat /srv/state/witness/promises").stdout, "the idle node is fenced")
        self.second.link(True)
        self.assert_undisturbed(self.first)
        self.second.run("stonith_admin --reboot node1")
        self.taken_over_by(self.second)
        self.assertFalse(self.first.is_on())

    @LONG
    def test_a_clean_stop_needs_no_witness(self):
        """The service outlives the last lease that the stopped node has confirmed."""
        self.kill_witness()
        self.first.shut_down()
        self.taken_over_by(self.second)
        time.sleep(6)
        self.assertEqual(self.holders(), [self.second])

    @LONG
    def test_a_person_ends_the_hold_if_the_witness_and_the_peer_are_dead(self):
        """The status names the command."""
        self.kill_witness()
        self.second.kill()
        self.until(lambda: not self.holders(), "the address expires")
        self.status_becomes(self.first, lambda text: "systole cluster unblock --confirm" in text)
        self.assertFalse(self.first.succeeds("systole cluster unblock --yes"))
        self.first.run("systole cluster unblock --confirm --yes")
        self.until(self.holders, "the address returns")
        self.assertEqual(self.first.run(f"cat {STATE}").stdout, "original\n")

    @LONG
    def test_the_survivor_follows_a_record_that_was_handed_over(self):
        """The node that has handed it over dies at once, and nobody gives the other one new settings."""
        copy = "/etc/systole/witness/next/settings"
        for node in self.lab.nodes:
            node.run(f"mkdir {os.path.dirname(copy)} && sed s/id=lab/id=next/ /etc/systole/witness/settings >{copy}")
        self.first.run(f"{GUARD} follow {copy}")
        self.first.kill()
        self.taken_over_by(self.second)
        self.assertIn("id=next", self.second.run("cat /etc/systole/witness/settings").stdout)

    @LONG
    def test_a_node_that_cannot_send_keeps_its_service(self):
        """It still receives, so its new membership comes later than that of the idle node."""
        self.first.run("nft 'add table ip mute; add chain ip mute out { type filter hook output priority 0; };"
                       " add rule ip mute out udp dport 5405 drop'")
        self.until(lambda: "barred" in self.second.run(f"{GUARD} report").stdout, "the idle node has lost")
        self.first.run("nft delete table ip mute")
        self.assert_undisturbed(self.first)

    @LONG
    def test_a_node_whose_corosync_hangs_gives_way(self):
        """Its guard still runs, and reaches the witness."""
        self.first.run("pkill -STOP -x corosync")
        self.taken_over_by(self.second)

    @LONG
    def test_a_node_without_a_guard_gives_way(self):
        """Its executor reports no failure, so the fencer must end the outage."""
        self.first.run("touch /run/guard-broken; pkill -KILL -x systole-guard")
        self.taken_over_by(self.second)

    @LONG
    def test_a_held_node_resets_itself_instead_of_stopping(self):
        """Its stops would wait for the lease forever."""
        self.first.link(False)
        self.taken_over_by(self.second)
        self.first.run("pkill -x pacemakerd")
        self.until(lambda: not self.first.is_on(), "the node resets itself")
