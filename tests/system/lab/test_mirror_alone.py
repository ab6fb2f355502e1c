"""When one copy of a mirror goes on without the other."""

import os
import unittest

from tests.harness import lab as labs
from tests.harness.uml import mirror_disks, mirror_network
from tests.harness.uml.mirror_clients import Clients
from tests.harness.uml.mirror_site import SECOND, SECONDS, YES
from tests.system.lab.mirror_test_case import MirrorTest

UNBLOCK = "cluster unblock --confirm --yes"


class Alone(MirrorTest):
    """The sections "When a node is lost" and "Start with only one copy" of mirror.md."""

    def boot_alone(self, node):
        """Both nodes lose power, and this one returns."""
        for each in self.site.nodes:
            each.kill()
        node.start()
        labs.wait_until(node.has_started_cluster, SECONDS, f"{node.name} has booted", 2)
        self.wait_for_problem(node, "no_quorum")

    def test_a_confirmation_ends_the_wait_for_a_dead_standby(self):
        """Until then the service is down, and the status names the command."""
        with mirror_network.pulled_plug(self.standby):
            command = f"cluster unblock --confirm {self.standby.name}"
            self.assertIn(command, self.wait_for_problem(self.primary, "mirror_writes_wait")["message"])
            self.assertEqual([each["health"] for each in self.primary.status()["resources"] if each["id"] == "db"], ["down"])
            self.systole(self.primary, f"{command} --yes", "has every completed write")
            self.clients.wait_for_commits()
            self.assertIn("because the other node has been fenced", self.primary.journal())
        self.assert_whole([self.standby])

    def test_a_stop_waits_for_held_writes(self):
        """The unmount outlasts its timeout, but the only complete copy must not be fenced for that."""
        stop = "crm_resource --meta --set-parameter target-role --parameter-value Stopped --resource"
        # The database's own stop would simply outlast the hold.
        self.primary.run(f"{stop} db-postgresql-15-main && crm_resource --wait", timeout=SECONDS)
        with mirror_network.pulled_plug(self.standby):
            try:
                self.wait_for_problem(self.primary, "mirror_writes_wait")
                self.primary.run(f"{stop} db-mount")
                labs.wait_until(lambda: "/dev/drbd" not in self.primary.ask("mount"), SECONDS, "the mirror is unmounted", 2)
            finally:
                for member in ("db-mount", "db-postgresql-15-main"):
                    self.primary.run(f"crm_resource --resource {member} --meta --delete-parameter target-role")
            self.assertIn("Repeating the stop of db-mount", self.primary.journal())
        self.assert_whole([self.standby])

    def test_a_late_confirmation_starts_the_standby(self):
        """Its right to take over has expired by then."""
        with mirror_network.pulled_plug(self.primary):
            self.wait_for_problem(self.standby, "mirror_needs_consent")
            self.systole(self.standby, f"fence confirm {self.primary.name} --yes", "Writes are lost if")
            self.clients.wait_for_commits()
        self.assert_whole([self.primary])

    def test_either_copy_serves_after_a_power_failure(self):
        """The other catches up without a split brain."""
        for node, text in ((self.primary, "was serving"), (self.standby, "last contact")):
            self.boot_alone(node)
            output = self.systole(node, UNBLOCK, text)
            if node is self.primary:
                self.compare("outage.md#unblock-mirror", output)
            self.clients.wait_for_commits()
            node.peer.start()
            self.assert_whole()

    @unittest.skipIf(os.environ.get("LAB_STAGE"), "only the packages have systole-lone-start.service")
    def test_the_newer_copy_boots_by_itself(self):
        """Its fencing switches the peer on, but the peer cannot reach it."""
        self.primary.run("sync")
        self.standby.shut_down()
        with mirror_network.split(self.site):
            self.boot_alone(self.primary)
            self.clients.wait_for_commits()
            self.assertIn(self.standby.name, self.site.fencings()[self.earlier_fencings:])
        self.assert_whole([self.standby])

    @unittest.skipIf(os.environ.get("LAB_STAGE"), "only the packages have systole-lone-start.service")
    def test_the_newer_copy_boots_beside_a_drained_peer_that_is_off(self):
        """The peer stays off, because somebody may be repairing it. At the first attempt, it still runs."""
        self.systole(self.primary, f"drain {self.standby.name} {YES}")
        self.standby.run("systemctl stop pacemaker corosync", timeout=SECONDS)
        self.primary.run("sync")
        self.primary.kill()
        self.primary.start()
        labs.wait_until(lambda: "is drained, so this node waits" in self.primary.journal(), 2 * SECONDS, "the node waits", 2)
        self.assertEqual(self.site.fencings()[self.earlier_fencings:], [])
        self.standby.shut_down()
        self.clients.wait_for_commits(2 * SECONDS)
        self.assertFalse(self.standby.is_on())
        self.standby.start()
        labs.wait_until(self.standby.has_started_cluster, SECONDS, "the peer has booted", 2)
        self.systole(self.primary, f"resume {self.standby.name} {YES}")
        self.assert_whole([self.standby])

    def test_an_outdated_copy_needs_force(self):
        """Both copies then have writes of their own. The administrator keeps those of the first primary."""
        self.standby.shut_down()
        self.clients.wait_for_commits()
        self.clients.stop()
        self.boot_alone(self.standby)
        self.systole(self.standby, UNBLOCK, "add --force", "stay down: db", code=1)
        self.assertIn("--force", self.wait_for_problem(self.standby, "mirror_needs_consent")["message"])
        self.systole(self.standby, "cluster unblock --force --yes", "All writes since then are lost")
        with Clients(self.site) as doomed:
            doomed.wait_for_commits()
            self.assertTrue(self.clients.lost())
            self.primary.start()
            self.wait_for_problem(self.standby, "mirror_split_brain")
            self.assertEqual(self.site.roles()[0], self.standby)
        self.systole(self.standby, f"mirror discard db {self.standby.name} {YES}")
        self.site.wait_until_ready()
        self.assertEqual(self.clients.lost(), set())

    def test_a_half_copied_disk_is_never_promoted(self):
        """Not even with --force."""
        with mirror_disks.slow(self.standby, 1000):
            self.standby.run("drbdadm invalidate db", timeout=SECONDS)
            labs.wait_until(lambda: self.standby.copies()[0].connection == "SyncTarget", SECONDS, "the resync begins", 1)
            missing = self.standby.copies()[0].out_of_sync_kib
            labs.wait_until(lambda: self.standby.copies()[0].out_of_sync_kib < missing - 1024, SECONDS, "a part is copied", 1)
            self.boot_alone(self.standby)
        self.systole(self.standby, f"{UNBLOCK} --force", "half copied", "stay down: db", code=1)
        self.assertIn("incomplete", self.wait_for_problem(self.standby, "mirror_not_current")["message"])
        self.assertEqual(self.standby.copies()[0].role, "Secondary")
        self.primary.start()
        self.assert_whole()


class TwoMirrors(MirrorTest):
    """Each node serves one."""

    def test_a_long_split_loses_no_commit(self):
        """Both primaries write alone, and the fence devices return before the network."""
        self.site.add_second_mirror()
        with Clients(self.site, SECOND) as others:
            with mirror_network.split(self.site):
                with mirror_network.no_fence_device(*self.site.nodes):
                    self.wait_for_problem(self.primary, "mirror_writes_wait")
                    self.clients.wait_for_commits()
                    others.wait_for_commits()
                labs.wait_until(self.site.fencings, SECONDS, "a node is fenced", 1)
                winner = next(node for node in self.site.nodes if node.name not in self.site.fencings())
                self.wait_for_problem(winner, "node_offline")
                self.wait_for_problem(winner, "mirror_needs_consent")
            self.assert_whole([winner.peer])
            self.assertEqual(others.lost(), set())
