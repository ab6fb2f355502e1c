"""The section "Speed" of mirror.md, and a verify that is interrupted."""

import re
import unittest

from tests.harness import lab as labs
from tests.harness.uml import mirror_disks
from tests.harness.uml.mirror_site import SECONDS, YES, MirrorSite

FILE = "/etc/drbd.d/files.res"
MAKE_THIN_VOLUME = """
modprobe -a dm-thin-pool loop
truncate -s 8M /lab/meta.disk && truncate -s 400M /lab/pool.disk
dmsetup create pool --table "0 819200 thin-pool $(losetup -f --show /lab/meta.disk) $(losetup -f --show /lab/pool.disk) 128 0"
dmsetup message pool 0 create_thin 0
dmsetup create thin --table '0 655360 thin /dev/mapper/pool 0'
"""
# This disk accepts discards, and keeps the old data. So does a virtual disk of QEMU by default.
MAKE_FORGETFUL_DISK = """
modprobe -a sd_mod
modprobe scsi_debug dev_size_mb=96 lbpu=1 lbpws=1 lbprz=0 delay=0
udevadm settle
ln -sf "$(ls /sys/bus/pseudo/drivers/scsi_debug/adapter0/host*/target*/*/block)" /dev/forgetful
"""


def setting(node, name):
    """The value in the kernel."""
    return re.findall(rf"\s{name}\s+(\w+);", node.output("drbdsetup show files --show-defaults"))[0]


def sent_mib(node):
    """The data that DRBD has sent."""
    return int(re.findall(r"ns:(\d+)", node.output("cat /proc/drbd"))[0]) >> 10


def allocated_mib(node):
    """Of the thin volume."""
    return int(node.output("dmsetup status thin").split()[3]) >> 11


class Speed(unittest.TestCase):
    """Each test makes a new mirror in the same cluster. The first node serves."""

    @classmethod
    def setUpClass(cls):
        cls.site = cls.enterClassContext(MirrorSite.of_this_run("lab-mirror"))
        cls.nodes = cls.first, cls.second = cls.site.nodes
        cls.site.boot()
        cls.site.create_cluster("--tolerate 30s")
        cls.site.add_fence_devices()

    def tearDown(self):
        self.first.ask(f"systemctl stop writer; systole service remove files {YES}", timeout=SECONDS)
        for node in self.nodes:
            node.ask("drbdsetup down files; umount /sys/class/net/eth0/speed")
            node.ask("blkdiscard -f /dev/sdb; blkdiscard -f /dev/sdc")
            node.run("rm -f /etc/drbd.d/files.*")

    def systole(self, arguments, *texts):
        """The command must succeed."""
        return self.first.expect_exit(f"systole {arguments}", 0, *texts, timeout=SECONDS)

    def add_mirror(self, disk):
        """Waits until both watchers have tuned it."""
        self.systole(f"service add files --mirror {disk},/srv/files {YES}")
        self.site.wait_until_ready()
        if self.site.roles()[0] is not self.first:
            self.systole(f"move files {self.first.name} {YES}")
        for node in self.nodes:
            self.wait_for_setting(node, "c-min-rate", "0k".__eq__)

    def wait_for_setting(self, node, name, is_right):
        """The watcher looks at the settings once a minute."""
        labs.wait_until(lambda: is_right(setting(node, name)), SECONDS, lambda: f"{name} is right: {setting(node, name)}", 1)

    def add_own_setting(self, text):
        """Does what the manual says."""
        for node in self.nodes:
            node.run("sed", "-i", f"s/c-min-rate 20M;/& {text};/", FILE)
        for node in self.nodes:
            node.run("drbdadm adjust files")

    def copy_everything(self):
        """To the second node."""
        self.second.run("drbdsetup invalidate 0")
        self.site.wait_until_ready()

    def verify_starts(self):
        """The first sector of each verify that the first node has begun."""
        return [int(sector) for sector in re.findall(r"Starting Online Verify from sector (\d+)", self.first.output("dmesg"))]

    def test_settings_follow_the_link_and_keep_those_of_the_user(self):
        """None of them needs a new connection."""
        for node in self.nodes:
            node.run("echo 20 >/run/speed && mount --bind /run/speed /sys/class/net/eth0/speed")
        self.add_mirror("/dev/sdc")
        self.first.run("head -c 40M /dev/urandom >/srv/files/data && sync -f /srv/files")
        handshakes = self.first.output("dmesg").count("Handshake successful")
        self.assertEqual(setting(self.first, "al-extents"), "1237")
        self.second.run("drbdsetup invalidate 0")
        # Four fifths of what TCP can send over 20 Mbit/s, because Corosync has no other link.
        self.wait_for_setting(self.second, "c-max-rate", "1835k".__eq__)
        self.site.wait_until_ready()

        for node in self.nodes:
            node.run("echo 1000 >/run/speed")
        self.add_own_setting("c-max-rate 7M")
        for node in self.nodes:
            self.wait_for_setting(node, "al-extents", "6433".__eq__)
            self.assertGreater(int(setting(node, "max-buffers")), 8000)
            self.assertEqual((setting(node, "c-max-rate"), setting(node, "c-min-rate")), ("7168k", "20480k"))
        self.assertEqual(self.first.output("dmesg").count("Handshake successful"), handshakes)

    def test_a_resync_gives_way_to_the_service(self):
        """It has no limit again when the service rests."""
        self.add_mirror("/dev/sdc")
        self.first.run("head -c 300M /dev/urandom >/srv/files/data && sync -f /srv/files", timeout=SECONDS)
        self.site.hub.run("tc qdisc replace dev p2 root tbf rate 50mbit burst 128k latency 20ms")
        self.addCleanup(self.site.hub.run, "tc qdisc delete dev p2 root")
        self.first.start_daemon("writer", "dd", "if=/dev/zero", "of=/srv/files/log", "bs=64", "oflag=dsync")
        self.second.run("drbdsetup invalidate 0")
        # Half of the link is 2870 KiB/s.
        self.wait_for_setting(self.second, "c-max-rate", lambda rate: int(rate[:-1]) < 2870)
        labs.wait_until(lambda: re.search(r"syncing.* [KM]iB/s, \d+ (s|min) left", self.first.ask("systole mirror status")),
                        SECONDS, "the status shows the rate", 2)
        self.first.run("systemctl stop writer")
        self.wait_for_setting(self.second, "c-max-rate", "4194304k".__eq__)

    def test_empty_areas_are_neither_sent_nor_allocated(self):
        """The disks are sparse files of 320 MiB."""
        for node in self.nodes:
            node.run("modprobe loop && truncate -s 320M /var/tmp/sparse")
            node.run("ln -s $(losetup -f --show /var/tmp/sparse) /dev/sparse")
        self.add_mirror("/dev/sparse")
        self.first.run("head -c 32M /dev/urandom >/srv/files/data && sync -f /srv/files")
        before = sent_mib(self.first)
        self.copy_everything()
        self.assertLess(sent_mib(self.first) - before, 100)
        self.assertLess(int(self.second.output("sync; du -m /var/tmp/sparse").split()[0]), 120)
        self.systole("mirror verify files --yes", "are equal")

    def test_thin_volumes_get_their_space_back(self):
        """That of deleted data on Monday, and that of the empty areas after a resync."""
        for node in self.nodes:
            node.run("sh", "-ec", MAKE_THIN_VOLUME)
        self.add_mirror("/dev/mapper/thin")
        self.first.run("head -c 64M /dev/urandom >/srv/files/data && sync -f /srv/files")
        self.first.run("rm /srv/files/data && sync -f /srv/files")
        used = allocated_mib(self.first)
        monday, now = map(int, self.first.output("date --date 'next Monday 00:10' +%s; date +%s").split())
        for node in self.nodes:
            node.run("date", "--set", f"+{monday - now} seconds")
        labs.wait_until(lambda: max(map(allocated_mib, self.nodes)) <= used - 60, SECONDS, "both volumes have shrunk", 2)
        self.copy_everything()
        labs.wait_until(lambda: allocated_mib(self.second) < 100, SECONDS, "the new copy is thin", 2)
        self.systole("mirror verify files --yes", "are equal")

    def test_zeros_reach_a_disk_that_ignores_discards(self):
        """The other disk passes the test of its discards."""
        self.second.run("sh", "-ec", MAKE_FORGETFUL_DISK)
        self.add_mirror("node1=/dev/sdc,node2=/dev/forgetful")
        self.assertEqual(setting(self.first, "discard-zeroes-if-aligned"), "no")
        self.assertNotEqual(setting(self.first, "rs-discard-granularity"), "0")
        self.assertEqual(setting(self.second, "rs-discard-granularity"), "0")
        self.second.run("tr '\\0' x </dev/zero | dd of=/dev/forgetful bs=1M seek=40 count=16 iflag=fullblock oflag=direct")
        self.copy_everything()
        self.systole("mirror verify files --yes", "are equal")

    def test_a_verify_gives_way_and_continues(self):
        """The user's own rate makes it slow, and is the same afterwards."""
        self.add_mirror("/dev/sdb")
        self.add_own_setting("c-max-rate 4M")
        earlier = len(self.verify_starts())
        self.systole("mirror verify files --yes --no-wait", "still running")
        labs.wait_until(lambda: re.search(r"[1-9]\d % verified, .*/s, .* left", self.first.ask("systole mirror status")), SECONDS,
                        "a tenth has been compared", 2)
        for node in self.nodes:
            mirror_disks.grow(node, 340)
        self.systole("mirror grow files --yes", "is interrupted", "340 MiB")
        self.assertEqual(setting(self.first, "c-max-rate"), "4096k")
        self.assertEqual(self.first.ask("systole mirror status").count("never"), 2)
        labs.wait_until(lambda: len(self.verify_starts()) == earlier + 2, SECONDS, "the verify continues", 2)
        self.assertGreater(self.verify_starts()[-1], 0)

        self.systole("set files-drbd verify_days=0 --yes")
        self.first.run("drbdadm disconnect files")
        self.site.wait_until_ready()
        self.first.run("drbdsetup disk-options 0 --c-max-rate=100M")
        self.systole("mirror verify files --yes", "The last comparison stopped at", "are equal")
        self.assertGreater(self.verify_starts()[-1], 0)
        labs.wait_until(lambda: "never" not in self.first.ask("systole mirror status"), SECONDS, "both nodes have noted it", 1)
