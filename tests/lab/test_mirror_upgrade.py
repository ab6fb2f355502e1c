"""A mirror that the packages of release 0.4 have made goes through a rolling upgrade and the conversion."""

import os
import pathlib
import shutil
import unittest

from tests.lab import image
from tests.lab.mirror_site import DB, KIND, SECONDS, YES, Site
from tests.lab.mirror_test_case import MirrorTest

OLD_PACKAGES = os.environ.get("LAB_RELEASE_4_PACKAGES", "")
CHECK = "check --ignore single-link"


@unittest.skipUnless(OLD_PACKAGES, "it needs the packages of release 0.4: run ./dev lab")
class Upgrade(MirrorTest):
    """The client commits throughout."""

    @classmethod
    def setUpClass(cls):
        packages = sorted(pathlib.Path(OLD_PACKAGES).glob("systole*.deb"))
        made = image.install(packages, pathlib.Path(os.environ["LAB_WORK"]), KIND, "release-4")
        cls.site = cls.enterClassContext(Site.create(os.environ["LAB_NAME"], made))
        cls.site.set_up("--tolerate 6s")

    def upgrade(self, node):
        """The steps of upgrading.md."""
        for package in pathlib.Path(os.environ["LAB_PACKAGES"]).glob("systole*.deb"):
            shutil.copy(package, node.directory)
        node.run("systemctl stop pacemaker && dpkg --install /lab/systole*.deb && sync && systemctl start pacemaker",
                 timeout=3 * SECONDS)
        self.assert_whole()

    def test_every_row_survives(self):
        """The converted mirror then fails over."""
        self.upgrade(self.standby)
        self.systole(self.standby, f"mirror convert db {YES}", "upgrade Systole there first", code=1)
        self.upgrade(self.primary)
        node = self.site.roles()[0]
        # Release 0.4 gave its units no guards, so the first repetition adds them.
        self.systole(node, DB.add_command.removeprefix("systole "), "0 changes, 0 actions")
        self.systole(node, DB.add_command.removeprefix("systole "), "No changes")
        self.systole(node, "config show --services", "mirror: /dev/")
        self.systole(node, "config show --services | systole plan --prune -", "No changes")
        self.systole(node, CHECK, "systole mirror convert db", code=2)
        resyncs = node.run("dmesg").stdout.count("Began resync")
        self.systole(node, f"mirror convert db {YES}")
        self.assert_whole()
        self.assertEqual(node.run("dmesg").stdout.count("Began resync"), resyncs)
        self.assertEqual(self.site.roles()[0], node)
        self.systole(node, CHECK, "0 errors, 0 warnings")
        for command in (f"mirror convert db {YES}", DB.add_command.removeprefix("systole ")):
            self.systole(node, command, "No changes")
        node.kill()
        self.assert_whole([node])
