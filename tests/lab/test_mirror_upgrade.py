"""Mirrors that the packages of release 0.6 have made go through a rolling upgrade."""

import os
import pathlib
import shutil
import unittest

from tests.harness import lab as labs
from tests.lab import image, witness
from tests.lab.mirror_clients import Clients
from tests.lab.mirror_site import DB, KIND, SECOND, SECONDS, Site
from tests.lab.mirror_test_case import MirrorTest


class UpgradeTest(MirrorTest):
    """The client commits throughout."""

    has_witness = False

    @classmethod
    def setUpClass(cls):
        folder = os.environ.get("LAB_RELEASE_6_PACKAGES")
        if not folder:
            raise unittest.SkipTest("it needs the packages of release 0.6: run ./dev lab")
        packages = sorted(pathlib.Path(folder).glob("systole*.deb"))
        made = image.install(packages, pathlib.Path(os.environ["LAB_WORK"]), KIND, "release-6")
        cls.site = cls.enterClassContext(Site.create(os.environ["LAB_NAME"], made))
        for node in cls.site.nodes:
            node.use_plain_disks()
        if cls.has_witness:
            cls.site.add_witness()
        cls.site.set_up("--tolerate 6s")

    def install(self, node):
        """The steps of upgrading.md."""
        for package in pathlib.Path(os.environ["LAB_PACKAGES"]).glob("systole*.deb"):
            shutil.copy(package, node.directory)
        node.run("systemctl stop pacemaker && dpkg --install /lab/systole*.deb && sync && systemctl start pacemaker",
                 timeout=3 * SECONDS)

    def upgrade(self, node):
        """The node's services move meanwhile."""
        self.install(node)
        self.assert_whole()

    def swap_disks(self, node):
        """The node shuts down for that."""
        node.shut_down()
        node.swap_disks()
        node.start()
        self.assert_whole()


class UpgradeFrom6(UpgradeTest):
    """Two mirrors, so that each finds the other's copy under its name."""

    def test_every_row_survives_swapped_disks(self):
        """One node is upgraded with its services running, and one without."""
        self.site.add_second_mirror()
        second = self.enterContext(Clients(self.site, SECOND))
        second.wait_for_commits()
        self.upgrade(self.standby)
        self.swap_disks(self.standby)
        for node in self.site.nodes:
            self.systole(node, DB.add_command.removeprefix("systole "), "No changes")

        resyncs = self.primary.run("dmesg").stdout.count("Began resync")
        self.systole(self.primary, "maintenance on --yes")
        self.install(self.primary)
        labs.wait_until(lambda: "health" in self.primary.status(), SECONDS, "the node has joined", 2)
        self.systole(self.standby, "maintenance off --yes")
        labs.wait_until(lambda: len({node.ask("cat /etc/drbd.d/*") for node in self.site.nodes}) == 1, SECONDS,
                        "the nodes agree on the disks", 2)
        self.assert_whole()
        self.assertEqual(self.clients.restarts(), 0)
        self.assertEqual(self.primary.run("dmesg").stdout.count("Began resync"), resyncs)
        self.systole(self.primary, "config show --services | systole plan --prune -", "No changes")

        for node in self.site.nodes:
            node.kill()
        for node in self.site.nodes:
            node.swap_disks()
            node.start()
        self.assert_whole()
        for node in self.site.nodes:
            for mirror, clients in ((DB, self.clients), (SECOND, second)):
                self.site.place(node, mirror)
                clients.wait_for_commits()
                self.assertEqual(clients.lost(), set())


class UpgradeFrom6WithWitness(UpgradeTest):
    """The witness is the only fencing."""

    has_witness = True

    def test_every_row_survives_a_pulled_plug_halfway(self):
        """Each node dies once while it serves, before the second one is upgraded."""
        self.upgrade(self.standby)
        for node in (self.primary, self.standby):
            self.site.place(node)
            node.kill()
            labs.wait_until(lambda: not self.clients.is_served(), SECONDS, "the service is down", 1)
            self.clients.wait_for_commits()
            node.start()
            self.assert_whole()
        self.upgrade(self.primary)
        victim = self.site.roles()[0]
        victim.kill()
        labs.wait_until(lambda: not self.clients.is_served(), SECONDS, "the service is down", 1)
        self.clients.wait_for_commits()
        self.assertIn("holder=", victim.peer.ask(witness.REPORT))
        victim.start()
        self.assert_whole()
