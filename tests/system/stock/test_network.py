"""Corosync, DRBD, the witness and the service address on a VLAN over a bond, set up with ifupdown."""

from tests.harness import lab as labs
from tests.harness.qemu.cluster import on_each
from tests.harness.qemu.guest import FIRST_CARD, SECOND_CARD
from tests.harness.recipe import ADDRESS
from tests.system.stock.case import StockTest

VLAN = 7
BOND = f"""
auto bond0
iface bond0 inet manual
    bond-slaves {FIRST_CARD} {SECOND_CARD}
    bond-mode active-backup
    bond-primary {FIRST_CARD}
    bond-miimon 100
auto bond0.{VLAN}
iface bond0.{VLAN} inet static
    address {{address}}/24
"""
# The host's kernel may lack VLANs, so the witness connects the tagged network to the client's.
UNTAG = f"""
ip link add untag up type bridge
ip link set {SECOND_CARD} up
ip link add link {SECOND_CARD} name tagged up master untag type vlan id {VLAN}
ip link set {FIRST_CARD} master untag
ip address flush dev {FIRST_CARD}
ip address add {{address}}/24 dev untag
"""
ACTIVE_CARD = ("cat", "/sys/class/net/bond0/bonding/active_slave")


class Network(StockTest):
    """The nodes keep their addresses, but only tagged frames reach them."""

    def move_to_vlan(self):
        """Connects both cards of each node to a second switch."""
        witness, link = self.cluster.witness, ("ip", "-n", self.cluster.switch, "link")
        labs.run(*link, "add", "trunk", "up", "type", "bridge")
        for port in (witness.port(SECOND_CARD), *(node.port(card) for node in self.nodes for card in (FIRST_CARD, SECOND_CARD))):
            labs.run(*link, "set", port, "master", "trunk")
        witness.run("sh", "-ec", UNTAG.format(address=witness.address))
        on_each(self.nodes, lambda node: node.configure_network(BOND.format(address=node.address)))

    def test_a_bond_with_a_vlan_fails_over_only_without_both_cables(self):
        with self.stopped_cluster():
            self.move_to_vlan()
        self.assert_whole()
        first, second = self.cluster.roles()
        server = first.output("systemctl show --property InvocationID cyrus-imapd")
        self.assertEqual(first.output(*ACTIVE_CARD), FIRST_CARD)

        first.set_carrier(FIRST_CARD, False)
        first.wait_for_output(SECOND_CARD, *ACTIVE_CARD)
        self.assert_serves(first)
        self.assert_whole()
        self.assertEqual(first.output("systemctl show --property InvocationID cyrus-imapd"), server)

        first.set_carrier(SECOND_CARD, False)
        self.client.wait_for_commits()
        self.assertIn(f"bond0.{VLAN}", second.output("ip", "-brief", "address", "show", "to", ADDRESS))
        self.assertEqual(first.output("ip", "-brief", "address", "show", "to", ADDRESS), "")

        first.set_carrier(FIRST_CARD, True)
        first.wait_for_boot(self.boots[first])
        self.assert_whole(first)
