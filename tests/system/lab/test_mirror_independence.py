"""A mirror depends on nothing beside it, and the status tells when it cannot write."""

import os
import pathlib
import shutil
import time
import unittest

from tests.harness import lab as labs
from tests.harness.uml import mirror_network
from tests.harness.uml.mirror_site import DB, SECONDS, YES, MirrorSite
from tests.system.lab.mirror_test_case import MirrorTest, release_6_site

AGENT = "/usr/lib/ocf/resource.d/systole/mirror"
MARK = "cat /var/lib/systole/mirror-disks/db.disk-mark-1"
BREAK_SURROUNDINGS = "cp /etc/drbd.d/db.res /etc/drbd.d/db-old.res && echo typo >/etc/drbd.d/own.res && sync"


class Independence(MirrorTest):
    """The client commits throughout."""

    @classmethod
    def setUpClass(cls):
        cls.site = cls.enterClassContext(MirrorSite.of_this_run())
        cls.site.add_witness(has_power_device=True)
        cls.site.set_up("--tolerate 10s")

    def test_other_files_and_host_names_do_not_matter(self):
        """The standby even gets the name of its peer."""
        for node, name in ((self.primary, "renamed.example.org"), (self.standby, self.primary.name)):
            node.run(f"{BREAK_SURROUNDINGS} && hostname {name}")
            self.addCleanup(node.run, f"rm /etc/drbd.d/db-old.res /etc/drbd.d/own.res; hostname {node.name}")
            self.assertNotEqual(node.run("drbdadm dump", check=False).returncode, 0)
        with mirror_network.broken_replication(self.site):
            problem = self.wait_for_problem(self.primary, "mirror_link_unfit")
            self.assertIn("no connection to TCP port 7789", problem["message"])
            self.clients.wait_for_commits()
        self.assert_whole()
        self.systole(self.primary, f"drain {self.primary.name} {YES}")
        self.clients.wait_for_commits()
        self.systole(self.standby, f"resume {self.primary.name} {YES}")
        self.assert_whole()
        self.assertEqual(self.primary.ask(f"{AGENT} drbdadm role db").strip(), "Secondary/Primary")

    def test_a_frozen_file_system_is_down(self):
        """A short freeze is not."""
        offset = len(self.primary.journal())
        self.primary.run(f"fsfreeze --freeze {DB.directory} && sleep 6; fsfreeze --unfreeze {DB.directory}", timeout=SECONDS)
        self.clients.wait_for_commits()
        self.assertNotIn("held by fsfreeze", self.primary.journal()[offset:])
        self.primary.run(f"fsfreeze --freeze {DB.directory}", timeout=SECONDS)
        try:
            problem = self.wait_for_problem(self.standby, "mirror_writes_blocked")
            self.assertEqual(self.standby.status()["health"], "down")
        finally:
            self.primary.run(f"fsfreeze --unfreeze {DB.directory}")
        self.assertIn(f"fsfreeze --unfreeze {DB.directory} on {self.primary.name}", problem["message"])
        self.assert_whole()
        self.assertEqual(self.clients.restarts(), 0)

    def test_a_frozen_database_moves_without_a_fencing(self):
        """PostgreSQL writes while it stops."""
        self.primary.run(f"fsfreeze --freeze {DB.directory}", timeout=SECONDS)
        self.systole(self.standby, f"move db {self.standby.name} --yes --allow-interruption")
        self.assertEqual(self.site.roles()[0], self.standby)
        self.assert_whole()

    def test_a_wrong_mtu_stalls_the_writes_once(self):
        """Corosync's large packets are lost too."""
        def connections():
            return self.primary.run("dmesg").stdout.count("Handshake successful")

        before = connections()
        with mirror_network.dropping(self.site, "forward", "iifname { p1, p2 } oifname { p1, p2 } meta length > 1450"):
            self.assertIn("drops large packets", self.wait_for_problem(self.primary, "mirror_link_unfit")["message"])
            self.clients.wait_for_commits()
            time.sleep(25)
            self.assertEqual(connections(), before)
        self.assert_whole()

    def test_a_disk_from_a_snapshot_is_filled_again(self):
        """Only the mirror's disk returns, during a power failure."""
        snapshot = self.site.directory / "snapshot.img"
        with self.standby.paused():
            labs.run("cp", "--sparse=always", self.standby.directory / "own.img", snapshot)
        for _ in range(2):
            before = self.standby.ask(MARK)
            labs.wait_until(lambda old=before: self.standby.ask(f"{MARK}; sync") != old, SECONDS, "the mark moves", 3)
        self.standby.kill()
        labs.run("cp", "--sparse=always", snapshot, self.standby.directory / "own.img")
        self.standby.start()
        advice = f"mirror replace db {self.standby.name} {DB.disk}"
        labs.wait_until(lambda: advice in (text := self.primary.ask("systole mirror status")) and "gone back in time" in text,
                        SECONDS, lambda: f"the status names the disk: {self.primary.ask('systole mirror status')}", 3)
        self.systole(self.primary, f"{advice} {YES}", "gets all data")
        self.assert_whole([self.standby])
        self.site.place(self.standby)
        self.assert_whole([self.standby])

    def test_a_disk_that_was_mounted_directly_is_filled_again(self):
        """A read-only mount empties the journal, so a takeover would ignore all that is added to it afterwards."""
        self.systole(self.primary, f"cluster stop {self.standby.name} --yes")
        self.standby.run(f"mount -t ext4 -o ro {DB.disk} /mnt && umount /mnt")
        self.standby.run("systemctl start pacemaker", timeout=SECONDS)
        advice = f"mirror replace db {self.standby.name} {DB.disk}"
        labs.wait_until(lambda: advice in (text := self.primary.ask("systole mirror status")) and "without DRBD" in text,
                        SECONDS, lambda: f"the status names the disk: {self.primary.ask('systole mirror status')}", 3)
        self.systole(self.primary, f"{advice} {YES}", "gets all data")
        self.assert_whole()

    @unittest.skipIf(os.environ.get("LAB_STAGE"), "only the packages have systole-lone-start.service")
    def test_a_lone_boot_spares_a_drained_peer(self):
        """The crashed node serves again, so it has not taken its own disk for a snapshot."""
        self.systole(self.primary, f"drain {self.standby.name} {YES}")
        self.systole(self.primary, f"cluster stop {self.standby.name} --yes")
        self.primary.run("sync")
        self.primary.kill()
        labs.wait_until(lambda: not self.clients.is_served(), SECONDS, "the service is down", 1)
        self.primary.start()
        self.clients.wait_for_commits(2 * SECONDS)
        self.standby.run("systemctl start pacemaker", timeout=SECONDS)
        self.systole(self.primary, f"resume {self.standby.name} {YES}")
        self.assert_whole()


class IndependenceAfterUpgrade(MirrorTest):
    """Release 0.6 has made the mirror, and it keeps running."""

    @classmethod
    def setUpClass(cls):
        cls.site = cls.enterClassContext(release_6_site())
        cls.site.set_up("--tolerate 10s")

    def test_a_running_mirror_keeps_its_settings(self):
        """The nodes would refuse each other if one lost `after-sb-2pri`."""
        connections = self.primary.run("dmesg").stdout.count("Handshake successful")
        self.systole(self.primary, "maintenance on --yes")
        for node in self.site.nodes:
            node.run("sed -i 's/^\tnet {/& after-sb-2pri violently-as0p;/' /etc/drbd.d/global_common.conf &&"
                     " sed -i 's/protocol C;/& max-buffers 4000;/' /etc/drbd.d/db.res && drbdadm adjust db")
        for node in (self.standby, self.primary):
            for package in pathlib.Path(os.environ["LAB_PACKAGES"]).glob("systole*.deb"):
                shutil.copy(package, node.directory)
            node.run(f"{BREAK_SURROUNDINGS} && systemctl stop pacemaker && dpkg --install /lab/systole*.deb &&"
                     " systemctl start pacemaker", timeout=3 * SECONDS)
            labs.wait_until(lambda on=node: "health" in on.status(), SECONDS, "the node has joined", 2)
        self.systole(self.primary, "maintenance off --yes")
        for node in self.site.nodes:
            labs.wait_until(lambda on=node: "systole-journal-mark" in on.ask(MARK), SECONDS, "the new watcher runs", 2)
        self.assert_whole()
        self.assertEqual(self.primary.run("dmesg").stdout.count("Handshake successful"), connections)
        self.primary.run("hostname renamed")
        self.standby.run(f"{AGENT} drbdadm disconnect --force db")
        self.assert_whole()
        for node in self.site.nodes:
            self.assertRegex(node.ask("drbdsetup show db"), r"(?s)max-buffers\s+4000;.*after-sb-2pri\s+violently-as0p;")
        self.assertEqual(self.clients.restarts(), 0)
