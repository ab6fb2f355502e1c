"""A mirror watches its storage, and repairs what is safe to repair."""

import time

from tests.harness import lab as labs
from tests.harness.uml import mirror_disks, mirror_network
from tests.harness.uml.mirror_site import DB, SECONDS, YES
from tests.system.lab.mirror_test_case import MirrorTest


class Storage(MirrorTest):
    """The sections "Repairs" and "Disks and space" of mirror.md."""

    def test_it_reconnects_after_a_lost_address(self):
        """DRBD gives up if it cannot bind its address."""
        with mirror_network.no_fence_device(*self.site.nodes), mirror_network.address_away(self.standby):
            labs.wait_until(lambda: self.standby.copies()[0].connection == "StandAlone", SECONDS, "DRBD gives up", 1)
        self.assert_whole()

    def test_maintenance_stops_the_repairs(self):
        """They begin when it ends."""
        self.systole(self.primary, "maintenance on db --yes")
        self.standby.run("drbdadm down db")
        time.sleep(10)
        self.assertEqual(self.standby.copies(), {})
        self.standby.run("drbdadm up db")
        self.primary.run("drbdadm disconnect db")
        time.sleep(8)
        self.assertEqual(self.primary.copies()[0].connection, "StandAlone")
        self.systole(self.primary, "maintenance off db --yes")
        self.assert_whole()

    def test_a_disk_is_attached_again(self):
        """On either node, the service goes on meanwhile."""
        for node in (self.standby, self.primary):
            with mirror_disks.failing(node):
                self.wait_for_problem(node, "mirror_not_current")
                self.clients.wait_for_commits()
            self.assert_whole()

    def test_a_bad_block_of_the_only_copy_ends_the_resyncs(self):
        """Each resync makes DRBD drop the disk below the service. After two, the service runs until a person acts."""
        with mirror_disks.bad_block(self.primary):
            self.standby.run("drbdadm invalidate db")
            self.assertIn("drbdadm connect db", self.wait_for_problem(self.standby, "mirror_disk_unfit")["message"])
            self.clients.wait_for_commits()
            time.sleep(30)
            self.assertEqual(self.primary.copies()[0].connection, "StandAlone")
            self.assertNotIn("mirror replace", self.standby.ask("systole status"))
            self.clients.wait_for_commits()
        self.primary.run("drbdadm connect db")
        self.assert_whole()

    def test_killed_watchers_are_replaced(self):
        """The primary needs both to write without its link."""
        with mirror_network.broken_replication(self.site):
            for node in self.site.nodes:
                node.run("pkill -KILL -x systole-mirror")
            self.wait_for_problem(self.primary, "mirror_not_current")
            self.clients.wait_for_commits()
        self.assert_whole()

    def test_a_watcher_outlasts_failed_reads(self):
        """Without descriptors, it cannot open /proc/drbd for some seconds. A successor would have no lease."""
        find = "pgrep --oldest --exact systole-mirror"
        watcher = self.standby.run(find).stdout.strip()
        self.standby.run(f"prlimit --pid {watcher} --nofile=3: && sleep 4 && prlimit --pid {watcher} --nofile=1024:")
        self.assert_whole()
        self.assertEqual(self.standby.run(find).stdout.strip(), watcher)

    def test_a_stalled_primary_fails_over(self):
        """A new limit needs no restart."""
        self.systole(self.primary, "set db-drbd stall_limit=25s --yes")
        with mirror_disks.stalled(self.primary):
            self.assertEqual(self.wait_for_problem(self.standby, "mirror_stalled")["severity"], "down")
            self.clients.wait_for_commits()
        self.assert_whole([self.primary])

    def test_a_stall_of_both_fences_nobody(self):
        """It lasts longer than the limit."""
        with mirror_disks.stalled(self.primary), mirror_disks.stalled(self.standby):
            self.wait_for_problem(self.standby, "mirror_stalled")
            time.sleep(45)
        self.assert_whole()

    def test_file_system_errors_are_repaired_by_a_restart(self):
        """The status names that command."""
        mirror_disks.flag_errors(self.primary)
        self.assertIn("systole restart db", self.wait_for_problem(self.standby, "mirror_file_system_errors")["message"])
        self.systole(self.primary, f"restart db {YES}")
        self.assert_whole()
        self.assertRegex(self.site.roles()[0].run("dumpe2fs -h /dev/drbd0").stdout, "state: +clean\n")

    def test_a_nearly_full_mirror_grows(self):
        """It needs both disks to be larger, and the other node can then serve."""
        # The manual's table has the primary in its first row.
        self.site.place(self.site.nodes[0])
        self.primary, self.standby = self.site.nodes  # pylint: disable=attribute-defined-outside-init  # setUp() defines them.
        free = int(self.primary.run(f"df --output=avail -m {DB.directory}").stdout.split()[-1])
        self.primary.run(f"fallocate --length {free - 20}M {DB.directory}/filler")
        self.wait_for_problem(self.standby, "mirror_low_space")
        self.compare("mirror.md#status", self.systole(self.standby, "mirror status", "nearly full", code=1))
        mirror_disks.grow(self.primary)
        self.systole(self.standby, "mirror grow db --yes", "already fills")
        mirror_disks.grow(self.standby)
        self.compare("mirror.md#grow", self.systole(self.standby, "mirror grow db --yes", "512 MiB"))
        self.assert_whole()
        self.site.place(self.standby)
        self.standby.run(f"rm {DB.directory}/filler")
        self.assert_whole()

    def test_verify_finds_a_rotten_block(self):
        """It stays until a person chooses the copy to overwrite."""
        self.systole(self.primary, "mirror verify db --yes", "are equal")
        path = mirror_disks.rot_block(self.primary, self.standby)
        discard = f"mirror discard db {self.standby.name}"
        self.compare("mirror.md#verify", self.systole(self.standby, "mirror verify db --yes", "differ in 4 KiB", discard, code=4))
        self.systole(self.standby, "mirror status db", discard, code=1)
        self.systole(self.primary, f"{discard} {YES}")
        self.assert_whole()
        self.systole(self.standby, "mirror status db", time.strftime("%Y-"))
        self.site.place(self.standby)
        self.assertIn("intact", self.standby.run("cat", path).stdout)
