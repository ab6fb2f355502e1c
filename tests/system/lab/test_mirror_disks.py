"""A mirror knows its own disks. Loop devices stand for disks with serial numbers, which are the names of their files."""

import unittest

from tests.harness import lab as labs
from tests.harness.uml.mirror_site import SECONDS, YES, MirrorSite

ADD = f"service add files {YES} --mirror "
FORGET = "rm -r /etc/drbd.d/files.* /var/lib/systole/mirror-disks /var/lib/drbd/*"


def plug(node, number, name, sector=512):
    """Gives the node /dev/loopNUMBER. The disk is blank if its name is new, and its size is no multiple of 4 KiB."""
    node.run(f"truncate -s '>{(340 << 20) + sector}' /lab/{name}.disk &&"
             f" losetup --sector-size {sector} /dev/loop{number} /lab/{name}.disk")


def unplug(node):
    """Removes all disks that plug() has added."""
    node.run("udevadm settle; losetup --detach-all")


def clone(node, name, new_name):
    """Takes a snapshot of a disk."""
    node.run("sync")
    labs.run("cp", "--sparse=always", node.directory / f"{name}.disk", node.directory / f"{new_name}.disk")


def attached(node):
    """The kernel's name of the mirror's disk."""
    return node.ask("ls /sys/block/drbd0/slaves").strip()


class OwnDisks(unittest.TestCase):
    """Each test makes a new mirror in the same cluster."""

    @classmethod
    def setUpClass(cls):
        cls.site = cls.enterClassContext(MirrorSite.of_this_run("lab-mirror"))
        cls.nodes = cls.first, cls.second = cls.site.nodes
        cls.site.boot()
        for node in cls.nodes:
            node.run("modprobe loop")
        cls.site.create_cluster("--tolerate 10s")
        cls.site.add_fence_devices()

    def tearDown(self):
        self.first.ask(f"systole service remove files {YES}", timeout=SECONDS)
        for node in self.nodes:
            node.ask("drbdsetup down files")
            unplug(node)
            node.run("rm -f /etc/drbd.d/files.res /lab/*.disk")

    def systole(self, arguments, text="", code=0):
        """Runs a command. With the code None, its exit status may be any."""
        done = self.first.run(f"systole {arguments}", timeout=SECONDS, check=False)
        print(f"# systole {arguments}\n{done.stdout}", flush=True)
        self.assertIn(code, (None, done.returncode), done.stdout)
        self.assertIn(text, done.stdout)
        self.assertNotIn("wipefs", done.stdout)

    def add_mirror(self, sector=512, suffix=""):
        """It is on loop0 of the first node, and on loop1 of the second."""
        plug(self.first, 0, "data")
        plug(self.second, 1, "data", sector)
        self.systole(f"{ADD} node1=/dev/loop0,node2=/dev/loop1,/srv/files{suffix}")
        self.write("first")

    def serve_on(self, node):
        """Waits for a healthy cluster, and moves the service."""
        self.site.wait_until_ready()
        if self.site.roles()[0] is not node:
            self.systole(f"move files {node.name} {YES}")

    def write(self, text):
        """The first node writes."""
        self.serve_on(self.first)
        self.first.run(f"printf {text} >/srv/files/text && sync -f /srv/files")

    def assert_standby_has(self, text):
        """The second node reads."""
        self.serve_on(self.second)
        self.assertEqual(self.second.run("cat /srv/files/text").stdout, text)

    def wait_for_problem(self, text):
        """Waits until the status has a problem with this text."""
        def problems():
            return " ".join(each["message"] for each in self.first.status().get("problems", []))
        labs.wait_until(lambda: text in problems(), SECONDS, lambda: f"the status says '{text}': {problems()}", 3)

    def replug_standby(self, *disks):
        """The second node gets these disks while it is drained."""
        self.systole(f"drain node2 {YES}")
        unplug(self.second)
        for disk in disks:
            plug(self.second, *disk)
        self.systole(f"resume node2 {YES}", code=None)

    def test_a_snapshot_is_used_only_on_request(self):
        """It has the name of the disk, and DRBD would not copy all that it lacks."""
        self.add_mirror()
        clone(self.second, "data", "snapshot")
        self.write("later")
        self.replug_standby((1, "snapshot"), (2, "data"))
        self.site.wait_until_ready()
        self.assertEqual(attached(self.second), "loop2")
        self.replug_standby((2, "snapshot"))
        self.wait_for_problem("run systole mirror replace files node2 /dev/loop2")
        self.second.ask("drbdadm attach files")
        self.assertEqual(attached(self.second), "")
        self.systole(f"mirror replace files node2 /dev/loop2 {YES}", "gets all data from node1")
        self.assert_standby_has("later")

    def test_both_copies_are_taken_back(self):
        """They have other names and serial numbers, and one has grown."""
        self.add_mirror(4096)
        self.systole(f"stop files-mirror {YES}")
        self.second.run("truncate -s +16M /lab/data.disk")
        for node in self.nodes:
            unplug(node)
            clone(node, "data", "moved")
            plug(node, 3, "moved")
        self.systole(f"start files-mirror {YES}", code=None)
        for node in self.nodes:
            self.wait_for_problem(command := f"mirror replace files {node.name} /dev/loop3")
            self.systole(f"{command} {YES}", "its data")
        self.assert_standby_has("first")

    def test_a_rebuilt_cluster_takes_its_copies_back(self):
        """First it has both, and then only one. Another service never gets them."""
        self.add_mirror(4096, ",xfs")
        plug(self.second, 2, "blank")
        for disk in ("loop1,/srv/files", "loop2,/srv/files --force"):
            self.systole(f"service remove files {YES}")
            self.systole(f"service add other {YES} --mirror node1=/dev/loop0,node2=/dev/{disk}", "a copy of the mirror files", 1)
            for node in self.nodes:
                node.ask(FORGET)
            self.systole(f"service add other {YES} --mirror node1=/dev/loop0,node2=/dev/{disk}", "has the label sy1:files", 1)
            self.systole(f"{ADD} node1=/dev/loop0,node2=/dev/{disk}", "keeps its data")
            self.assert_standby_has("first")

    def test_large_sectors_are_refused_or_reported(self):
        """The file system has the small blocks that release 0.5 gave it."""
        self.add_mirror()
        self.systole(f"stop files {YES}")
        self.site.roles()[0].run("mkfs.ext4 -q -F -b 1024 -E nodiscard /dev/drbd0")
        self.systole(f"start files {YES}")
        self.serve_on(self.first)
        plug(self.second, 2, "large", 4096)
        self.systole(f"mirror replace files node2 /dev/loop2 {YES} --force", "has sectors of 4096 bytes", 1)
        self.systole(f"drain node2 {YES}")
        self.second.run("losetup --sector-size 4096 /dev/loop1")
        self.systole(f"resume node2 {YES}", code=None)
        self.wait_for_problem("has larger sectors")

    def test_a_foreign_disk_is_never_promoted(self):
        """An administrator has attached it."""
        self.add_mirror()
        self.systole(f"stop files-mirror {YES}")
        plug(self.first, 2, "foreign")
        self.first.run("sed -i s/loop0/loop2/ /etc/drbd.d/files.res && drbdadm create-md --force files &&"
                       " mkfs.ext4 -q -F -E nodiscard /dev/loop2 100M &&"
                       " drbdadm -- --force 10:0:0:0:1:1:0:0:0:1 set-gi files/0 &&"
                       " drbdadm up files", timeout=SECONDS)
        agent = "OCF_RESOURCE_INSTANCE=files-drbd OCF_RESKEY_resource=files OCF_RESKEY_nodes='node1 node2' " \
                "/usr/lib/ocf/resource.d/systole/mirror"
        self.assertIn("does not have the file system", self.first.ask(f"{agent} promote", timeout=SECONDS))
        self.wait_for_problem("has another file system")
        self.first.run(f"{agent} stop", timeout=SECONDS)
        self.systole(f"start files-mirror {YES}", code=None)
        self.assert_standby_has("first")
        self.assertEqual(attached(self.first), "loop0")

    def test_a_kernel_without_drbd_is_a_problem(self):
        """The other node keeps serving."""
        self.add_mirror()
        self.systole(f"drain node2 {YES}")
        self.second.run("rmmod drbd && mount -t tmpfs tmpfs /usr/lib/uml/modules")
        self.addCleanup(self.second.run, "umount /usr/lib/uml/modules")
        self.systole(f"resume node2 {YES}", code=None)
        self.wait_for_problem("cannot run the mirror")
        self.assertEqual(self.first.status()["health"], "degraded")
