"""The base class of the tests on a mirrored PostgreSQL."""

import os
import pathlib
import unittest

from tests.harness import examples
from tests.harness import lab as labs
from tests.harness.uml import image
from tests.harness.uml.mirror_clients import Clients
from tests.harness.uml.mirror_site import KIND, SECONDS, MirrorSite


def release_6_site():
    """Machines with the packages of release 0.6. Without these packages, the test is skipped."""
    folder = os.environ.get("LAB_RELEASE_6_PACKAGES")
    if not folder:
        raise unittest.SkipTest("it needs the packages of release 0.6: run ./dev lab")
    packages = sorted(pathlib.Path(folder).glob("systole*.deb"))
    made = image.install(packages, pathlib.Path(os.environ["LAB_WORK"]), KIND, "release-6")
    return MirrorSite.of_image(os.environ["LAB_NAME"], made)


class MirrorTest(unittest.TestCase):
    """Each class has new machines. After each test, the cluster must become healthy by itself and have every commit."""

    site: MirrorSite

    @classmethod
    def setUpClass(cls):
        cls.site = cls.enterClassContext(MirrorSite.of_this_run())
        cls.site.set_up("--tolerate 6s")

    def setUp(self):
        self.primary, self.standby = self.site.roles()
        self.earlier_fencings = len(self.site.fencings())
        self.clients = self.enterContext(Clients(self.site))
        self.clients.wait_for_commits()

    def assert_whole(self, fenced=()):
        """`fenced` are the nodes that the test may have got fenced."""
        self.clients.wait_for_commits()
        self.site.wait_until_ready()
        self.assertEqual(self.clients.lost(), set())
        self.assertLessEqual(set(self.site.fencings()[self.earlier_fencings:]), {node.name for node in fenced})

    def systole(self, node, arguments, *texts, code=0):
        """Runs a command, checks its exit status and output, and returns the output."""
        return node.expect_exit(f"systole {arguments}", code, *texts, timeout=SECONDS)

    def compare(self, example, output):
        """The manual calls the first primary node1."""
        examples.compare(example, output, names={self.primary.name: "node1", self.standby.name: "node2"}, varies=[r"\d+ %"])

    def wait_for_problem(self, node, kind):
        """Returns the problem as that node's status has it."""
        def find():
            return next((each for each in node.status().get("problems", []) if each["kind"] == kind), None)
        return labs.wait_until(find, SECONDS, lambda: f"the status shows {kind}: {node.ask('systole status')}", 3)
