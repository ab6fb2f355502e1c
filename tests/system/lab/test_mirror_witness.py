"""A mirror whose only fencing is a witness keeps every commit through snapshots and failed storage."""

import os
import time
import unittest

from tests.harness import lab as labs
from tests.harness.devices import witness
from tests.harness.uml import mirror_disks, mirror_network
from tests.harness.uml.mirror_site import SECONDS, MirrorSite, copy_disks
from tests.system.lab.mirror_test_case import MirrorTest


class WithWitness(MirrorTest):
    """The client commits throughout."""

    @classmethod
    def setUpClass(cls):
        cls.site = cls.enterClassContext(MirrorSite.of_this_run())
        cls.site.add_witness()
        cls.site.set_up("--tolerate 10s")

    @staticmethod
    def count_of(node):
        """The line that the node has stored about the age of the copies."""
        return node.ask("cat /var/lib/systole/mirror-disks/db.disk-count")

    def return_to_snapshot(self, node):
        """The snapshot is of the running machine. It is off afterwards."""
        folder = self.site.directory / "snapshot"
        node.run("sync")
        with node.paused():
            copy_disks(node.directory, folder)
        for _ in range(4):
            before = self.count_of(node.peer)
            labs.wait_until(lambda old=before: self.count_of(node.peer) != old, SECONDS, "the counts grow", 2)
        node.kill()
        copy_disks(folder, node.directory)

    def test_a_standby_from_a_snapshot_gets_all_data(self):
        """A crash alone causes no full resync."""
        self.standby.kill()
        self.standby.start()
        self.assert_whole()
        self.assertNotIn("gone back in time", self.standby.journal())
        self.return_to_snapshot(self.standby)
        self.standby.start()
        self.assert_whole()
        self.assertIn("gone back in time", self.standby.journal())
        self.site.place(self.standby)
        self.assert_whole()

    def outlive_snapshot(self):
        """Returns the folder with a snapshot of the standby whose generation DRBD has forgotten. The standby is off."""
        folder = self.site.directory / "snapshot"
        self.standby.run("sync")
        with self.standby.paused():
            copy_disks(self.standby.directory, folder)
        for _ in range(4):
            before = self.count_of(self.primary)
            self.primary.run("drbdadm disconnect db", timeout=SECONDS)
            self.assert_whole()
            labs.wait_until(lambda old=before: self.count_of(self.primary) != old, SECONDS, "the counts grow", 2)
        self.standby.kill()
        return folder

    def test_an_old_snapshot_gets_all_data(self):
        """DRBD takes the two copies for unrelated."""
        copy_disks(self.outlive_snapshot(), self.standby.directory)
        self.standby.start()
        self.assert_whole()
        self.site.place(self.standby)
        self.assert_whole()

    def test_an_old_snapshot_that_nobody_notices_is_discarded(self):
        """Only the mirror's disk returns, and the node cannot keep its mark."""
        mark = "/var/lib/systole/mirror-disks/db.disk-mark-1"
        self.standby.run(f"rm -f {mark}; mkdir {mark}")
        self.addCleanup(self.standby.run, f"rmdir {mark}")
        labs.run("cp", "--sparse=always", self.outlive_snapshot() / "own.img", self.standby.directory)
        self.standby.start()
        labs.wait_until(lambda: "Unrelated data" in self.standby.ask("dmesg"), SECONDS, "DRBD refuses the copy", 2)
        self.systole(self.primary, f"mirror discard db {self.standby.name} --yes --allow-interruption")
        self.assert_whole()
        self.site.place(self.standby)
        self.assert_whole()

    def test_discard_keeps_the_copy_if_the_peer_has_lost_its_address(self):
        """DRBD then gives up the connection too, as it does with an unrelated copy, which discard would invalidate."""
        mirror_network.add_cable(self.site, "10.96.0")
        self.systole(self.standby, "cluster link add node1=10.96.0.1 node2=10.96.0.2", "Connecting the mirror db")
        self.assert_whole()
        address = f"10.96.0.{self.primary.number}/24 dev cable96"
        self.primary.run(f"ip address del {address}")
        try:
            labs.wait_until(lambda: "cs:StandAlone" in self.primary.ask("cat /proc/drbd"), SECONDS, "DRBD gives up", 1)
            self.systole(self.primary, f"mirror discard db {self.standby.name} --yes --allow-interruption",
                         "not found on this host", code=1)
            self.assertIn("ds:Outdated", self.standby.ask("cat /proc/drbd"))
        finally:
            self.primary.run(f"ip address add {address}")
        self.assert_whole()
        self.systole(self.standby, "cluster link remove 1")
        self.assert_whole()

    def test_a_primary_from_a_snapshot_overwrites_nothing(self):
        """Both nodes boot together, so DRBD would copy from the one that was primary."""
        self.return_to_snapshot(self.primary)
        self.standby.kill()
        for node in self.site.nodes:
            node.start()
        self.assert_whole()
        self.site.place(self.primary)
        self.assert_whole()

    def test_a_mirror_leaves_the_clients_network_for_a_second_link(self):
        """It stays while its port is closed there, and returns when the link is removed. A resource of the user never moves."""
        own = "skip { address 10.99.0.1:7800; }\n"
        self.primary.run(f"printf '{own}' >/etc/drbd.d/own.res")
        self.addCleanup(self.primary.run, "rm /etc/drbd.d/own.res")
        mirror_network.add_cable(self.site, "10.97.0")

        def change_link(command, network, *texts):
            self.systole(self.standby, f"cluster link {command}", *texts)
            self.assert_whole()
            connections = self.primary.ask("ss -Htn state established '( sport = 7789 or dport = 7789 )'")
            self.assertEqual(connections.count(network), 4, connections)
            self.assertEqual(self.primary.ask("cat /etc/drbd.d/own.res"), own)

        add = "add node1=10.97.0.1 node2=10.97.0.2"
        with mirror_network.dropping(self.site, "forward", "ip daddr 10.97.0.0/24 tcp dport 7789"):
            change_link(add, "10.99.0.", "Link 1 connects all nodes", "the mirrors have not moved", "needs TCP port 7789")
        change_link(add, "10.97.0.", "Connecting the mirror db")
        change_link("remove 1", "10.99.0.", "Connecting the mirror db")

    def test_a_read_only_standby_is_reported(self):
        """Its Corosync would exit during a failover, because it cannot store the new ring."""
        self.standby.run("sync; mount -o remount,abort /", check=False)
        problem = self.wait_for_problem(self.primary, "node_not_ready")
        self.assertIn(f"The system disk of {self.standby.name} is not writable", problem["message"])
        self.standby.kill()
        self.standby.start()
        self.assert_whole()

    @unittest.skipIf(os.environ.get("LAB_STAGE"), "only the packages make Corosync start the guard")
    def test_a_node_with_corosync_alone_can_be_fenced(self):
        """Its cluster manager is disabled. The other node waits for it until it dies."""
        self.standby.run("systemctl disable pacemaker && sync")
        for node in self.site.nodes:
            node.kill()
        for node in self.site.nodes:
            node.start()
        labs.wait_until(lambda: "hears-peer" in self.primary.ask(witness.REPORT), SECONDS, "both guards run", 2)
        self.standby.run("systemctl enable pacemaker && sync")
        self.standby.kill()
        self.clients.wait_for_commits()
        self.standby.start()
        self.assert_whole()

    def test_a_link_that_drops_large_packets_is_left_alone(self):
        """Each connection would stop the writes again, because only the pings pass."""
        large = ["udp dport 7789 meta length > 1400"]
        with mirror_network.dropping(self.site, "forward", *large):
            labs.wait_until(lambda: "cs:StandAlone" in self.primary.ask("cat /proc/drbd"), SECONDS, "the primary disconnects", 2)
            self.clients.wait_for_commits()
            self.assertIn("cs:StandAlone", self.primary.ask("cat /proc/drbd"))
        self.assert_whole()

    def test_a_fencing_by_hand_warns_of_a_dead_witness(self):
        """Nobody answers the question, so nothing is fenced."""
        self.site.witness.kill()
        labs.wait_until(lambda: "trouble=" in self.primary.ask(witness.REPORT), SECONDS, "the witness is silent", 1)
        self.systole(self.primary, f"fence node {self.standby.name}", "all services stop until", code=1)
        self.site.witness.start()
        self.assert_whole()

    def test_a_node_whose_storage_has_failed_does_not_serve_alone(self):
        """It could not record that itself."""
        self.primary.run("sync; mount -o remount,abort /", check=False)
        self.primary.run(mirror_disks.load_command(self.primary, "error"))
        labs.wait_until(lambda: "unlisted=db" in self.primary.ask(witness.REPORT), SECONDS, "the copy is off the list", 1)
        self.clients.wait_for_commits()
        for node in self.site.nodes:
            node.kill()
        self.primary.start()
        labs.wait_until(self.primary.has_started_cluster, SECONDS, "the node has booted", 2)
        # Only the packages start a node alone, which they try after 60 s.
        time.sleep(0 if os.environ["LAB_STAGE"] else 80)
        self.assertFalse(self.clients.is_served())
        self.assertIn("unlisted=db", self.primary.ask(witness.REPORT))
        self.standby.start()
        self.assert_whole()
