"""ocf:systole:filesystem on the real kernel, in a mount and PID namespace of its own."""

import os
import pathlib
import shlex
import shutil
import subprocess
import tempfile
import unittest

from tests.harness import lab as labs

TMPFS = {"device": "tmpfs", "fstype": "tmpfs"}
BIND = {"device": "/mnt/source/part", "fstype": "none", "options": "bind"}
SHORT = {"CRM_meta_timeout": "1500"}
DATA = "/mnt/data"
PRIVATE, SLAVE = (f"unshare --mount --propagation {kind}" for kind in ("private", "slave"))


def has_file_system(name):
    """Whether this machine can make and mount the file system."""
    return bool(shutil.which(f"mkfs.{name}")) and name in pathlib.Path("/proc/filesystems").read_text(encoding="utf-8").split()


class Namespace(unittest.TestCase):
    """The namespace has an empty /mnt. Its end removes all mounts and processes of the test."""

    def setUp(self):
        # pylint: disable=consider-using-with  # enterContext() closes them.
        self.outside = self.enterContext(tempfile.TemporaryDirectory())
        self.stage = os.environ["LAB_STAGE"]
        self.agent = f"{self.stage}/usr/lib/ocf/resource.d/systole/filesystem"
        self.holder = self.enterContext(subprocess.Popen(
            ["unshare", "--mount", "--pid", "--fork", "--mount-proc", "sh", "-ec",
             "mount -t tmpfs test /mnt; mount --make-shared /mnt; mount -t tmpfs test /run; echo ready; read -r _"],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True))
        self.assertEqual(self.holder.stdout.readline(), "ready\n")
        self.inherited = self.shell("findmnt -rn -o ID,TARGET").splitlines()

    def run_inside(self, *words):
        """Runs a program in the namespace."""
        spaces = f"/proc/{self.holder.pid}/ns"
        return labs.run("nsenter", f"--mount={spaces}/mnt", f"--pid={spaces}/pid_for_children", *words, check=False, timeout=120)

    def shell(self, command):
        """Runs a shell command that must succeed, and returns its output."""
        done = self.run_inside("sh", "-ec", command)
        self.assertEqual(done.returncode, 0, f"{command}: {done.stdout}")
        return done.stdout.strip()

    def expect(self, code, action, depth=0, instance="default", **parameters):
        """Runs the agent, checks its exit code and returns its messages."""
        variables = [f"OCF_RESKEY_{name}={value}" for name, value in {"directory": DATA, **parameters}.items()]
        done = self.run_inside("env", f"OCF_CHECK_LEVEL={depth}", f"OCF_RESOURCE_INSTANCE={instance}", *variables,
                               self.agent, action)
        self.assertEqual(done.returncode, code, f"{action} {parameters}: {done.stdout}")
        return done.stdout

    def mounted(self):
        """The mount points that the test has added."""
        lines = self.shell("findmnt -rn -o ID,TARGET").splitlines()
        return sorted(line.split()[1] for line in lines if line not in self.inherited)

    def user(self, setup, prefix=""):
        """Starts a process that sleeps after the shell commands `setup`, and returns its id."""
        script = shlex.quote(f"{setup}; exec sleep infinity")
        pid = self.shell(f"{prefix} sh -ec {script} >/dev/null 2>&1 & echo $!")
        labs.wait_until(lambda: self.shell(f"cat /proc/{pid}/comm") == "sleep", 30, f"'{setup}' has run")
        return pid

    def lives(self, pid):
        """Whether the process runs and is not a zombie."""
        return self.run_inside("readlink", f"/proc/{pid}/exe").returncode == 0

    def assert_life_cycle(self, **parameters):
        """All actions work and can be repeated."""
        self.expect(7, "monitor", **parameters)
        for action in ("stop", "validate-all", "start", "start"):
            self.expect(0, action, **parameters)
        self.assertEqual(len(self.mounted()), 1)
        # The agent must also recognise a mount that it has not made.
        self.shell("rm /run/resource-agents/*")
        for depth in (0, 10, 20):
            self.expect(0, "monitor", depth, **parameters)
        for action in ("stop", "stop"):
            self.expect(0, action, **parameters)
        self.assertEqual(self.mounted(), [])
        self.expect(7, "monitor", **parameters)

    def assert_passes_tester(self, **parameters):
        """The agent tester reports no failure and no warning."""
        done = self.run_inside(f"{self.stage}/usr/sbin/systole", "agent", "test",
                               "--strict", self.agent, f"directory={DATA}", *(f"{k}={v}" for k, v in parameters.items()))
        self.assertEqual(done.returncode, 0, done.stdout)


class NativeMounts(Namespace):  # pylint: disable=too-many-public-methods  # They are tests.
    """Mounts that need no disk."""

    def test_tmpfs_on_a_path_with_a_link_and_a_space(self):
        self.shell("mkdir /mnt/real; ln -s real /mnt/link")
        self.assert_life_cycle(**TMPFS, directory="/mnt/link//new folder/")

    def test_bind_mount(self):
        self.shell("mkdir -p /mnt/source/part")
        self.assert_life_cycle(**BIND)
        self.assert_life_cycle(**{**BIND, "options": "bind,ro"})

    def test_passes_the_agent_tester(self):
        self.assert_passes_tester(**TMPFS)

    def test_a_wrong_parameter_is_named_and_does_not_fail_probe_or_stop(self):
        for name, value in (("device", ""), ("device", "sda1"), ("directory", ""), ("directory", "data"),
                            ("directory", "/mnt/.."),
                            ("fstype", ""), ("fstype", "ext4,xfs"), ("options", "remount"), ("run_fsck", "x"),
                            ("force_unmount", "x"), ("signal_delay", "x"), ("statusfile_prefix", "../x")):
            parameters = {"device": "/mnt/absent", "fstype": "ext4"} | {name: value}
            for action in ("validate-all", "start"):
                self.assertIn(f"'{name}'", self.expect(6, action, **parameters))
            self.expect(7, "monitor", **parameters)
            self.expect(0, "stop", **parameters)

    def test_a_missing_device_or_driver_only_fails_start(self):
        for parameters in ({"device": "/mnt/absent", "fstype": "ext4"}, BIND, {"device": "x", "fstype": "nosuchfs"}):
            self.expect(0, "validate-all", **parameters)
            self.expect(5, "start", **parameters)
            self.expect(7, "monitor", **parameters)
            self.expect(0, "stop", **parameters)

    def test_a_clone_of_a_local_file_system_is_refused(self):
        clone = {"device": "/mnt/absent", "CRM_meta_clone_max": "2"}
        self.assertIn("force_clones", self.expect(6, "start", **clone, fstype="ext4"))
        self.expect(0, "validate-all", **clone, fstype="ext4", force_clones="true")
        self.expect(0, "validate-all", **clone, fstype="gfs2")

    def test_stop_ends_only_the_users_of_a_bind_mount(self):
        self.shell(f"mkdir -p /mnt/source/part {DATA}2; cp /bin/sleep /mnt/source/part")
        self.expect(0, "start", **BIND)
        users = [self.user(f"cd {DATA}"), self.user(f"trap '' TERM; exec 3>{DATA}/file"),
                 self.user(f"exec {DATA}/sleep infinity"), self.user(f"cd {DATA}", "unshare --mount --propagation slave")]
        others = [self.user("cd /mnt/source/part; exec 3<file"), self.user(f"cd {DATA}2")]
        self.assertIn("SIGKILL", self.expect(0, "stop", **BIND, signal_delay="200ms"))
        self.assertEqual(self.mounted(), [])
        self.assertEqual([pid for pid in users + others if self.lives(pid)], others)

    def test_stop_ends_a_process_that_has_only_a_socket_on_the_mount(self):
        self.shell("mkdir -p /mnt/source/part")
        self.expect(0, "start", **BIND)
        program = ("import os, socket, sys; s = socket.socket(socket.AF_UNIX); s.bind(sys.argv[1]); "
                   "s.set_inheritable(True); os.execvp('sleep', ['sleep', 'infinity'])")
        user, other = (self.user(f'cd /; exec python3 -c "{program}" "{path}"') for path in (f"{DATA}/a b", "/mnt/source/part/c"))
        self.expect(0, "stop", **BIND, CRM_meta_timeout="10000")
        self.assertEqual([pid for pid in (user, other) if self.lives(pid)], [other])

    def python_user(self, program):
        """Starts Python statements, which call ready() and then sleep in some thread. Returns the process id."""
        prelude = ("import ctypes, mmap, os, socket, threading, time; libc = ctypes.CDLL(None); "
                   "ready = lambda: (os.write(9, b'x'), time.sleep(999))")
        pid = self.shell(f"cd /; python3 -c {shlex.quote(f'{prelude}; {program}')} 9>/run/ready >/dev/null 2>&1 & echo $!")
        labs.wait_until(lambda: self.run_inside("test", "-s", "/run/ready").returncode == 0, 30, f"'{program}' has run")
        self.shell("rm /run/ready")
        return pid

    def test_stop_finds_users_in_threads_and_chroots_and_spares_a_covered_socket(self):
        self.shell(f"mkdir {DATA}")
        other = self.python_user(f"s = socket.socket(socket.AF_UNIX); s.bind('{DATA}/covered'); ready()")
        self.expect(0, "start", **TMPFS)
        # The flags are CLONE_FS and CLONE_FILES.
        users = [self.python_user(program) for program in (
            f"threading.Thread(target=lambda: (libc.unshare(0x200), os.chdir('{DATA}'), ready())).start()",
            f"threading.Thread(target=lambda: (libc.unshare(0x400), os.open('{DATA}', 0), ready())).start()",
            f"os.chroot('{DATA}'); ready()",
            f"os.chdir('{DATA}'); s = socket.socket(socket.AF_UNIX); s.bind('relative'); os.chdir('/'); ready()")]
        self.expect(0, "stop", **TMPFS)
        self.assertEqual([pid for pid in (*users, other) if self.lives(pid)], [other])

    def test_copies_are_found_by_propagation_and_not_by_path(self):
        self.shell("mkdir -p /mnt/source/part /mnt/srv/data /mnt/export; mount --bind /mnt/srv /mnt/export")
        others = [self.user("mount --bind /mnt/source/part /mnt/srv/data; cd /mnt/srv/data", kind) for kind in (PRIVATE, SLAVE)]
        self.expect(0, "start", **BIND, directory="/mnt/srv/data")
        users = [self.user("cd /mnt/export/data"), self.user("cd /mnt/export/data", SLAVE)]
        self.expect(0, "stop", **BIND, directory="/mnt/srv/data")
        self.assertEqual([pid for pid in users + others if self.lives(pid)], others)
        self.assertEqual(self.mounted(), ["/mnt/export"])

    def test_a_submount_goes_with_its_copies_also_if_they_are_hidden(self):
        self.shell("mkdir -p /mnt/source/part/sub /mnt/srv; mount --bind /mnt/srv /mnt/srv")
        self.expect(0, "start", **BIND, directory="/mnt/srv/data")
        self.shell("mount -t tmpfs sub /mnt/srv/data/sub")
        self.expect(0, "stop", **BIND, directory="/mnt/srv/data")
        self.assertEqual(self.mounted(), ["/mnt/srv"])

    def test_a_bind_mount_is_still_the_resource_after_its_source_was_renamed(self):
        self.shell("mkdir -p /mnt/source/part; touch /mnt/source/file /mnt/file")
        file = BIND | {"device": "/mnt/source/file", "directory": "/mnt/file"}
        for resource, change in ((BIND, "mv part old; mkdir part"), (file, "mv file old-file; touch file")):
            self.expect(0, "start", **resource)
            self.shell(f"cd /mnt/source; {change}")
            self.expect(0, "monitor", **resource)
            self.expect(0, "stop", **resource)
            self.assertEqual(self.mounted(), [])

    def test_a_mount_that_has_replaced_the_resource_is_left_alone(self):
        self.shell("mkdir -p /mnt/source/part /mnt/source/other")
        for resource, replacement in ((BIND, "--bind /mnt/source/other"), (TMPFS, "-t tmpfs other")):
            self.expect(0, "start", **resource)
            self.shell(f"umount {DATA}; mount {replacement} {DATA}")
            self.expect(7, "monitor", **resource)
            self.expect(0, "stop", **resource)
            self.shell(f"umount {DATA}")

    def test_start_does_not_hide_a_mount(self):
        self.shell(f"mkdir -p {DATA}/logs; mount -t tmpfs logs {DATA}/logs")
        self.assertIn("would hide", self.expect(1, "start", **TMPFS))
        self.expect(0, "stop", **TMPFS)
        self.assertEqual(self.mounted(), [f"{DATA}/logs"])

    def test_stop_leaves_a_later_mount_on_the_source_or_on_a_parent(self):
        self.shell("mkdir -p /mnt/source/part")
        for cover in ("/mnt/source/part", "/mnt/srv"):
            self.expect(0, "start", **BIND, directory="/mnt/srv/data")
            self.shell(f"mount -t tmpfs cover {cover}")
            self.expect(0, "stop", **BIND, directory="/mnt/srv/data")
            self.assertEqual(self.mounted(), [cover])
            self.shell(f"umount {cover}")

    def test_stop_removes_the_duplicate_on_its_directory_but_no_other_clone(self):
        resource = {**BIND, "directory": "/mnt/srv/data"}
        self.shell("mkdir -p /mnt/source/part /mnt/other")
        self.expect(0, "start", **resource)
        self.shell("for place in /mnt/other /mnt/srv; do mount --rbind /mnt/srv $place; mount --make-private $place; done")
        user, bystander = self.user("cd /mnt/srv/data"), self.user("cd /mnt/other/data")
        self.expect(0, "stop", **resource)
        self.expect(7, "monitor", **resource)
        self.assertEqual((self.lives(user), self.lives(bystander)), (False, True))
        self.assertEqual(self.mounted(), ["/mnt/other", "/mnt/other/data", "/mnt/srv"])

    def test_a_name_that_only_starts_like_a_daemon_is_not_protected(self):
        self.expect(0, "start", **TMPFS)
        pid = self.shell(f"cp /bin/sleep /mnt/sbdump; cd {DATA}; /mnt/sbdump infinity >/dev/null 2>&1 & echo $!")
        labs.wait_until(lambda: self.shell(f"cat /proc/{pid}/comm") == "sbdump", 30, "the process runs")
        self.expect(0, "stop", **TMPFS)
        self.assertFalse(self.lives(pid))

    def test_a_bind_mount_may_be_read_only_if_its_source_is(self):
        self.shell("mkdir -p /mnt/source/part; mount -t tmpfs -o ro source /mnt/source/part")
        for action in ("start", "monitor", "stop"):
            self.expect(0, action, **BIND)

    def test_stop_names_the_processes_that_block_it(self):
        self.expect(0, "start", **TMPFS)
        pid = self.user(f"cd {DATA}")
        self.assertIn(f"used by sleep ({pid})", self.expect(1, "stop", **TMPFS, **SHORT, force_unmount="false"))
        self.assertTrue(self.lives(pid))
        self.assertNotIn("SIGKILL", self.expect(0, "stop", **TMPFS, signal_delay="10s"))

    def test_stop_does_not_signal_a_daemon_of_the_cluster(self):
        self.expect(0, "start", **TMPFS)
        pid = self.shell(f"cp /bin/sleep /mnt/corosync; cd {DATA}; /mnt/corosync infinity >/dev/null 2>&1 & echo $!")
        labs.wait_until(lambda: self.shell(f"cat /proc/{pid}/comm") == "corosync", 30, "the process runs")
        self.assertIn(f"corosync ({pid})", self.expect(1, "stop", **TMPFS, **SHORT))
        self.assertTrue(self.lives(pid))

    def test_stop_removes_submounts_but_not_their_originals(self):
        self.shell("mkdir -p /mnt/source/part/sub; mount -t tmpfs sub /mnt/source/part/sub")
        recursive = {**BIND, "options": "rbind"}
        self.expect(0, "start", **recursive)
        self.assertIn(f"{DATA}/sub", self.mounted())
        self.expect(0, "stop", **recursive)
        self.assertEqual(self.mounted(), ["/mnt/source/part/sub"])

    def test_a_covered_mount_fails_the_monitor_and_is_stopped(self):
        self.expect(0, "start", **TMPFS)
        self.shell(f"mkdir {DATA}/sub; mount -t tmpfs sub {DATA}/sub; mount -t ramfs cover {DATA}")
        self.assertIn("covers", self.expect(1, "monitor", **TMPFS))
        self.expect(0, "stop", **TMPFS)
        self.assertEqual(self.mounted(), [])

    def test_the_write_check_follows_no_link(self):
        self.expect(0, "start", **TMPFS)
        self.shell(f"mkdir /mnt/other; ln -s /mnt/other {DATA}/.Filesystem_status")
        self.expect(1, "monitor", 20, **TMPFS)
        self.assertEqual(self.shell("ls /mnt/other"), "")

    @unittest.skipUnless(os.path.exists("/dev/fuse"), "needs FUSE")
    def test_checks_and_stop_survive_a_server_that_never_answers(self):
        self.user(f"mkdir {DATA}; exec 3<>/dev/fuse; mount -i -t fuse -o fd=3,rootmode=40000,user_id=0,group_id=0 dead {DATA}")
        dead = {"device": "dead", "fstype": "fuse"}
        self.expect(0, "monitor", **dead)
        for depth in (10, 20):
            self.assertIn("did not answer", self.expect(1, "monitor", depth, **dead, CRM_meta_timeout="300"))
        self.expect(0, "stop", **dead)
        self.assertEqual(self.mounted(), [])

    @unittest.skipUnless(os.path.exists("/dev/fuse"), "needs FUSE")
    def test_the_default_monitor_fails_if_the_fuse_server_has_gone(self):
        self.shell(f"mkdir {DATA}; exec 3<>/dev/fuse; mount -i -t fuse -o fd=3,rootmode=40000,user_id=0,group_id=0 gone {DATA}")
        self.assertIn("has shut down", self.expect(1, "monitor", device="gone", fstype="fuse"))
        self.expect(0, "stop", device="gone", fstype="fuse")


@unittest.skipUnless(os.path.exists("/dev/loop-control"), "needs loop devices")
class NativeDisks(Namespace):  # pylint: disable=too-many-public-methods  # They are tests.
    """File systems on loop devices."""

    def image(self, name, options="", fstype="ext4", size="16M"):
        """Makes an image file with a file system and returns its path."""
        path = f"{self.outside}/{name}"
        self.shell(f"truncate -s {size} {path}; mkfs.{fstype} -q {options} {path}")
        return path

    def disk(self, image):
        """The parameters for a new loop device."""
        device = self.shell(f"losetup --find --show {image}")
        self.addCleanup(labs.run, "losetup", "--detach", device)
        return {"device": device, "fstype": "ext4"}

    def test_disk_by_path_link_label_and_image(self):
        label = f"native{os.getpid()}"
        disk = self.disk(self.image("a", f"-L {label}"))
        self.shell(f"ln -s {disk['device']} /mnt/link")
        for device in (disk["device"], "/mnt/link", f"LABEL={label}", f"-L {label}", self.image("b")):
            with self.subTest(device):
                self.assert_life_cycle(device=device, fstype="auto")
        self.assert_passes_tester(**disk)

    def test_stop_thaws_a_file_system_that_was_left_frozen(self):
        disk = self.disk(self.image("a"))
        self.expect(0, "start", **disk)
        self.shell(f"fsfreeze --freeze {DATA}")
        self.expect(0, "stop", **disk, CRM_meta_timeout="4000")
        self.assertEqual(self.mounted(), [])

    def test_a_device_with_a_similar_name_is_left_alone(self):
        for name in ("drbd1", "drbd10"):
            self.shell(f"cp -a {self.disk(self.image(name))['device']} /mnt/{name}")
        one, ten = ({"device": f"/mnt/{name}", "fstype": "ext4"} for name in ("drbd1", "drbd10"))
        self.expect(0, "start", **ten)
        self.expect(7, "monitor", **one)
        self.assertIn("already mounted", self.expect(1, "start", **one))
        self.expect(0, "stop", **one)
        self.assertEqual(self.mounted(), [DATA])

    def test_stop_finds_the_mount_after_the_name_of_its_device_has_gone(self):
        self.shell(f"ln -s {self.disk(self.image('a'))['device']} /mnt/link")
        self.expect(0, "start", device="/mnt/link", fstype="ext4")
        self.shell("rm /mnt/link")
        self.expect(0, "stop", device="/mnt/link", fstype="ext4")
        self.assertEqual(self.mounted(), [])

    def test_a_disk_that_is_mounted_elsewhere_is_refused(self):
        disk = self.disk(self.image("a"))
        self.assertIn("'fstype'", self.expect(2, "start", **{**disk, "fstype": "xfs"}))
        self.shell(f"mkdir /mnt/other; mount {disk['device']} /mnt/other")
        self.assertIn("already mounted", self.expect(1, "start", **disk))
        self.assertIn("still mounted on /mnt/other", self.expect(1, "stop", **disk, **SHORT))
        self.assertEqual(self.mounted(), ["/mnt/other"])
        pid = self.user("cd /mnt/other")
        self.shell("umount --lazy /mnt/other")
        self.assertIn("still in use", self.expect(1, "stop", **disk, **SHORT))
        self.shell(f"kill {pid}")
        self.expect(0, "stop", **disk)

    def test_stop_fails_until_the_kernel_has_released_the_disk(self):
        disk = self.disk(self.image("a"))
        self.expect(0, "start", **disk)
        self.shell(f"mkdir {DATA}/a {DATA}/b /mnt/other; mount -t overlay -o lowerdir={DATA}/a:{DATA}/b overlay /mnt/other")
        self.assertIn("still in use", self.expect(1, "stop", **disk, **SHORT))
        self.assertIn("still uses", self.expect(1, "monitor", **disk))
        self.shell("umount /mnt/other")
        self.expect(0, "stop", **disk)

    def assert_stop_frees(self, disk, users, others):
        """Stop ends exactly `users`, and the kernel lets go of the disk."""
        self.expect(0, "stop", **disk, signal_delay="100ms")
        os.close(os.open(disk["device"], os.O_RDONLY | os.O_EXCL))
        self.assertEqual([pid for pid in users + others if self.lives(pid)], others)

    def test_stop_removes_the_disk_from_bind_mounts_and_containers(self):
        disk = self.disk(self.image("a"))
        self.expect(0, "start", **disk)
        self.shell(f"mkdir {DATA}/sub /mnt/idle /mnt/lazy /mnt/sandbox; mount --bind {DATA}/sub /mnt/idle")
        self.shell(f"mount --bind {DATA} /mnt/lazy")
        sandbox = f"mount --bind {DATA}/sub /mnt/sandbox"
        users = [self.user("cd /mnt/lazy"), self.user(f"cd {DATA}", PRIVATE), self.user(f"{sandbox}; cd /mnt/sandbox", SLAVE)]
        others = [self.user("cd /", PRIVATE), self.user(sandbox, SLAVE)]
        self.shell("umount --lazy /mnt/lazy")
        self.assert_stop_frees(disk, users, others)

    def test_stop_spares_the_mount_of_a_container_over_the_copies_of_the_disk_and_its_cover(self):
        disk = self.disk(self.image("a"))
        other = self.user(f"mkdir {DATA}; mount -t tmpfs own {DATA}; cd {DATA}", SLAVE)
        self.expect(0, "start", **disk)
        user = self.user(f"cd {DATA}")
        self.shell(f"mount -t tmpfs cover {DATA}")
        self.assert_stop_frees(disk, [user], [other])

    def test_stop_shuts_out_users_that_keep_coming(self):
        disk = self.disk(self.image("a"))
        self.expect(0, "start", **disk)
        self.shell(f"touch {DATA}/queue")
        source = self.shell(f"(while :; do sleep 60 <{DATA}/queue & sleep 0.01; done) >/dev/null 2>&1 & echo $!")
        self.assert_stop_frees(disk, [self.user(f"trap '' TERM; cd {DATA}")], [source])

    def test_stop_spares_the_originals_of_a_tree_below_the_disk(self):
        disk = self.disk(self.image("a"))
        self.shell("mkdir -p /mnt/host/shm; mount -t tmpfs shm /mnt/host/shm")
        self.expect(0, "start", **disk)
        self.shell(f"mkdir {DATA}/jail; mount --rbind /mnt/host {DATA}/jail")
        self.assert_stop_frees(disk, [self.user(f"cd {DATA}/jail/shm", SLAVE)], [self.user("cd /mnt/host/shm")])
        self.assertEqual(self.mounted(), ["/mnt/host/shm"])

    def test_stop_removes_all_mounts_of_an_image_that_lies_on_the_resource(self):
        self.shell("mkdir -p /mnt/source/part/sub")
        self.expect(0, "start", **BIND)
        self.shell(f"cp {self.image('a')} {DATA}/image; mount {DATA}/image {DATA}/sub")
        self.assertIn("/mnt/source/part/sub", self.mounted())
        self.expect(0, "stop", **BIND)
        self.assertEqual(self.mounted(), [])

    @unittest.skipUnless(has_file_system("btrfs"), "needs Btrfs and mkfs.btrfs")
    def test_each_btrfs_resource_frees_its_subvolume_and_the_last_one_the_disk(self):
        disk = self.btrfs()
        first, last = disk | {"options": "subvol=a", "directory": "/mnt/a", "instance": "a"}, disk | {"options": "subvol=b"}
        for each in (first, last):
            self.expect(0, "start", **each)
        users = [self.user(f"cd {path}", PRIVATE) for path in ("/mnt/a", DATA)]
        self.expect(0, "stop", **first)
        self.assertEqual([self.lives(pid) for pid in users], [False, True])
        self.assert_stop_frees(last, users, [])

    def btrfs(self):
        """The parameters for a Btrfs with the subvolumes a and b and the directory plain."""
        disk = self.disk(self.image("a", "--mixed", "btrfs", "32M")) | {"fstype": "btrfs"}
        self.shell(f"mkdir /mnt/other; mount {disk['device']} /mnt/other; cd /mnt/other; mkdir plain; "
                   "btrfs subvolume create a; btrfs subvolume create b; cd /; umount /mnt/other")
        return disk

    def assert_stop_fails_for_other_mount(self, disk):
        """The mount on /mnt/other and its user survive the stop. Both are removed afterwards."""
        pid = self.user("cd /mnt/other")
        self.assertIn("still mounted on /mnt/other", self.expect(1, "stop", **disk, **SHORT))
        self.assertTrue(self.lives(pid))
        self.shell(f"kill {pid}; umount --lazy /mnt/other")
        self.expect(0, "stop", **disk)

    @unittest.skipUnless(has_file_system("btrfs"), "needs Btrfs and mkfs.btrfs")
    def test_a_later_subvolume_that_no_resource_owns_fails_the_stop(self):
        disk = self.btrfs()
        bind = f"mount --bind {DATA}/a /mnt/other"
        for monitor, change in ((0, f"mount -o subvol=a {disk['device']} /mnt/other"),
                                (0, f"{bind}; mount --make-private /mnt/other"), (1, f"{bind}; umount {DATA}")):
            self.expect(0, "start", **disk)
            self.shell(change)
            self.expect(monitor, "monitor", **disk)
            self.assert_stop_fails_for_other_mount(disk)
        self.expect(0, "start", **disk)
        self.shell(bind)
        self.assert_stop_frees(disk, [self.user("cd /mnt/other")], [])

    @unittest.skipUnless(has_file_system("btrfs"), "needs Btrfs and mkfs.btrfs")
    def test_an_earlier_subvolume_stays_and_does_not_hide_a_leftover_from_the_monitor(self):
        disk = self.btrfs()
        self.shell(f"mkdir /mnt/b /mnt/later; mount -o subvol=b {disk['device']} /mnt/b")
        other = self.user("cd /mnt/b")
        for monitor, change in ((0, "mount --bind /mnt/b /mnt/later"), (7, f"umount {DATA}"),
                                (1, f"mount --bind {DATA}/plain /mnt/other; umount {DATA}")):
            self.expect(0, "start", **disk)
            self.shell(change)
            self.expect(monitor, "monitor", **disk)
            self.expect(0, "stop", **disk)
            self.assertEqual(self.mounted(), ["/mnt/b", "/mnt/later"])
        self.assertTrue(self.lives(other))

    def test_a_mount_that_was_made_after_the_release_of_the_disk_is_left_alone(self):
        ext4 = self.disk(self.image("b"))
        cases = [(ext4, False, 1), (ext4, True, 7)] + ([(self.btrfs(), True, 1)] if has_file_system("btrfs") else [])
        for disk, is_noticed, monitor in cases:
            self.expect(0, "start", **disk)
            self.shell(f"umount {DATA}")
            if is_noticed:
                self.expect(7, "monitor", **disk)
            self.shell(f"mkdir -p /mnt/other; mount {disk['device']} /mnt/other")
            self.expect(monitor, "monitor", **disk)
            self.assert_stop_fails_for_other_mount(disk)

    def test_stop_removes_a_bind_mount_that_has_outlived_the_resource(self):
        disk = self.disk(self.image("a"))
        self.expect(0, "start", **disk)
        self.shell(f"mkdir /mnt/other; mount --bind {DATA} /mnt/other; umount {DATA}")
        self.expect(1, "monitor", **disk)
        self.assert_stop_frees(disk, [self.user("cd /mnt/other")], [])

    def test_stop_explains_a_mount_that_a_user_namespace_has_locked(self):
        if self.run_inside("unshare", "-Urm", "true").returncode != 0:
            self.skipTest("needs user namespaces")
        disk = self.disk(self.image("a"))
        self.expect(0, "start", **disk)
        pid = self.user(f"mkdir {DATA}/a /mnt/other; mount --bind {DATA}/a /mnt/other; cd /; "
                        "exec unshare -Urm --propagation unchanged sleep infinity", SLAVE)
        self.assertIn("a user namespace has locked it", self.expect(1, "stop", **disk, CRM_meta_timeout="3000"))
        self.shell(f"kill {pid}")
        self.expect(0, "stop", **disk)

    def test_another_image_with_the_same_loop_device_or_path_is_not_the_resource(self):
        one, two = ({"device": self.image(name), "fstype": "ext4", "directory": f"/mnt/{name}", "instance": name}
                    for name in "ab")
        self.expect(0, "start", **one)
        self.shell("umount /mnt/a")
        self.expect(0, "start", **two)
        self.user(f"mount --bind {self.image('c')} {one['device']}; mount {one['device']} /mnt/a", PRIVATE)
        for action in ("stop", "start", "stop"):
            self.expect(0, action, **one)
        self.assertEqual(self.mounted(), ["/mnt/b"])

    def test_the_state_file_of_version_1_is_read(self):
        disk = self.disk(self.image("a"))
        self.shell(f"mkdir {DATA} /run/resource-agents; mount {disk['device']} {DATA}")
        mount, number = self.shell(f"findmnt -no ID {DATA}"), os.stat(disk["device"]).st_rdev
        state = f"systole-filesystem 1\n/mnt/gone {DATA}\n{mount} {number} ext4 / {disk['device']}\n{number} {disk['device']}"
        self.shell(f"echo '{state}' >/run/resource-agents/systole-filesystem-default")
        self.expect(0, "stop", device="/mnt/gone", fstype="ext4")
        self.assertEqual(self.mounted(), [])

    def test_the_default_monitor_fails_on_a_file_system_that_has_shut_down(self):
        for fstype, options, size in (("ext4", "", "16M"), ("xfs", "", "300M"), ("btrfs", "--mixed", "32M")):
            with self.subTest(fstype):
                if not has_file_system(fstype):
                    self.skipTest(f"needs {fstype} and its mkfs")
                disk = {"device": self.image(fstype, options, fstype, size), "fstype": fstype}
                self.expect(0, "start", **disk)
                self.expect(0, "monitor", **disk)
                # This is FS_IOC_SHUTDOWN without a flush of the log. Btrfs has it only in recent kernels.
                program = f"import fcntl, os, struct; fcntl.ioctl(os.open('{DATA}', 0), 0x8004587d, struct.pack('I', 2))"
                if self.run_inside("python3", "-c", program).returncode == 0 or fstype != "btrfs":
                    self.assertIn("has shut down", self.expect(1, "monitor", **disk))
                self.expect(0, "stop", **disk)

    def test_fsck_policy(self):
        for number, (features, policy, runs) in enumerate((("", "auto", False), ("", "force", True),
                                                           ("-O ^has_journal", "auto", True), ("-O ^has_journal", "no", False))):
            disk = {"device": self.image(number, features), "fstype": "ext4", "run_fsck": policy}
            self.assertEqual("clean" in self.expect(0, "start", **disk), runs, disk)
            self.expect(0, "stop", **disk)

    def flagged_disk(self, damage="sif lost+found links_count 7"):
        """A disk with a fault, and with the flag that the kernel sets when it meets one."""
        image = self.image("a")
        self.shell(f"debugfs -w -R '{damage}' {image}; debugfs -w -R 'ssv state 3' {image}")
        return self.disk(image)

    def is_flagged(self, disk):
        """Whether the superblock records errors."""
        return "with errors" in self.shell(f"dumpe2fs -h {disk['device']}")

    def test_a_flagged_file_system_is_repaired_unless_that_is_forbidden(self):
        disk = self.flagged_disk()
        for parameters in ({"run_fsck": "no"}, {"options": "ro"}, {}):
            self.assertTrue(self.is_flagged(disk))
            self.expect(0, "start", **disk, **parameters)
            self.expect(0, "stop", **disk)
        self.assertFalse(self.is_flagged(disk))
        self.shell(f"e2fsck -fn {disk['device']}")

    def test_a_check_leaves_no_empty_lost_and_found_on_a_mirror(self):
        for number, (label, damage, stays) in enumerate((("sy1:db", "ssv state 3", False), ("data", "ssv state 3", True),
                                                         ("sy1:db", "mkdir /lost+found\nmkdir /lost+found/saved", True))):
            image = self.image(number, f"-L {label}")
            self.shell(f"printf 'rmdir lost+found\n{damage}\n' | debugfs -w -f - {image}; e2fsck -fy {image} || [ $? = 1 ]")
            self.assertIn("lost+found", self.shell(f"debugfs -R ls {image}"))
            disk = self.disk(image)
            self.expect(0, "start", **disk)
            self.assertEqual("lost+found" in self.shell(f"ls {DATA}"), stays, (label, damage))
            self.expect(0, "stop", **disk)

    def test_the_start_repairs_a_mirror_that_has_no_lost_and_found(self):
        image = self.image("a", "-L sy1:db")
        self.shell(f"printf 'rmdir lost+found\nssv state 3\n' | debugfs -w -f - {image}")
        disk = self.disk(image)
        self.expect(0, "start", **disk)
        self.assertEqual(self.shell(f"ls {DATA}"), "")
        self.expect(0, "stop", **disk)
        self.assertFalse(self.is_flagged(disk))

    def test_damage_that_needs_a_person_fails_the_start(self):
        self.assertIn("by hand", self.expect(1, "start", **self.flagged_disk("unlink lost+found")))
        self.assertEqual(self.mounted(), [])

    def test_a_check_that_would_outlast_the_start_is_cancelled(self):
        disk = self.flagged_disk()
        self.shell("printf '#!/bin/sh\\nexec sleep 100\\n' >/mnt/slow; chmod +x /mnt/slow;"
                   " mount --bind /mnt/slow $(command -v fsck.ext4)")
        self.expect(0, "start", **disk, **SHORT)
        self.assertIn(DATA, self.mounted())
        self.assertTrue(self.is_flagged(disk))

    def test_after_a_power_cut_only_a_flag_in_the_journal_causes_a_check(self):
        for state in (1, 3):
            image = self.image(state, "-b 1024")
            self.shell(f"cp {image} /mnt/later; debugfs -w -R 'ssv state {state}' /mnt/later;"
                       " dd if=/mnt/later of=/mnt/superblock bs=1024 skip=1 count=1;"
                       f" printf 'jo\\njw -b 1 /mnt/superblock\\njc\\n' | debugfs -w -f - {image}")
            disk = self.disk(image)
            self.assertFalse(self.is_flagged(disk))
            self.assertEqual(" files" in self.expect(0, "start", **disk), state == 3)
            self.expect(0, "stop", **disk)
            self.assertFalse(self.is_flagged(disk))

    def test_the_monitor_fails_on_a_file_system_that_became_read_only(self):
        disk = self.disk(self.image("a"))
        self.expect(0, "start", **disk)
        self.shell(f"mount -o remount,ro {DATA}")
        for depth in (0, 10, 20):
            self.assertIn("read-only", self.expect(1, "monitor", depth, **disk))
        self.expect(0, "monitor", **disk, options="ro")

    def test_ext4_that_fsck_has_marked_in_its_mmp_block_is_refused(self):
        # A mark of a running node takes 11 seconds to confirm; tests/system/lab/test_native_disk.py covers it.
        image = self.image("a", "-b 1024 -O mmp,^metadata_csum")
        with open(image, "r+b") as file:
            file.seek(1024 + 0x168)
            file.seek(int.from_bytes(file.read(8), "little") * 1024 + 4)
            file.write((0xE24D4D50).to_bytes(4, "little") + bytes(8) + b"other\0")
        disk = self.disk(image)
        for options in ("rw", "ro"):
            self.assertIn("in use by fsck on other", self.expect(1, "start", **disk, options=options))
        self.assertEqual(self.mounted(), [])
