"""A new mirror on small machines. The default test run has the test of the pulled plug."""

import os
import unittest

from tests.harness import lab as labs
from tests.harness.uml import mirror_disks
from tests.harness.uml.mirror_site import SECONDS, YES, MirrorSite


class NewMirror(unittest.TestCase):
    """The mirror has only a file system, on a directory that does not exist yet."""

    def setUp(self):
        self.site = self.enterContext(MirrorSite.of_this_run("lab-mirror"))
        self.site.add_witness()
        self.site.boot()

    def add_mirror(self):
        """Runs the three commands of the README. The long tolerance is for a busy host."""
        self.site.create_cluster("--tolerate 10s")
        self.site.add_fence_devices()
        self.site.nodes[0].run(f"systole service add files --mirror /dev/sdb,/srv/files {YES}", timeout=SECONDS)
        self.site.wait_until_ready()

    def test_synced_data_outlive_a_pulled_plug(self):
        """The other node reads them, with only the witness to let it take over."""
        self.add_mirror()
        primary, standby = self.site.roles()
        data = os.urandom(1 << 20)
        (primary.directory / "written").write_bytes(data)
        primary.run("cp /lab/written /srv/files/data && sync /srv/files/data /srv/files")
        primary.kill()
        labs.wait_until(lambda: " /srv/files " in standby.ask("cat", "/proc/mounts"), SECONDS,
                        lambda: f"the standby has taken over:\n{standby.journal()[-8000:]}", 1)
        standby.run("cp /srv/files/data /lab/read && sync /lab/read")
        self.assertEqual((standby.directory / "read").read_bytes(), data)

    def test_used_disks_become_equal(self):
        """The first verify finds none of their old contents."""
        self.site.nodes[1].run("yes | dd of=/dev/sdb bs=1M count=100 seek=100 iflag=fullblock conv=fsync")
        self.add_mirror()
        self.assertIn("are equal", self.site.nodes[0].run("systole mirror verify files --yes", timeout=SECONDS).stdout)

    def add_mirror_with_larger_disk(self, node):
        """DRBD rewrites the bitmap of the larger disk during the handshake, so a slow one is connected later than its peer."""
        mirror_disks.grow(node)
        with mirror_disks.slow(node, 300):
            self.add_mirror()
        for each in self.site.nodes:
            self.assertIn("ds:UpToDate/UpToDate", each.ask("cat", "/proc/drbd"))

    def test_the_first_disk_may_be_larger_and_slower(self):
        """That node has the data."""
        self.add_mirror_with_larger_disk(self.site.nodes[0])

    def test_the_second_disk_may_be_larger_and_slower(self):
        """That node gets the data."""
        self.add_mirror_with_larger_disk(self.site.nodes[1])
