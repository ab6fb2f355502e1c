"""ocf:systole:filesystem and ocf:systole:ip on real kernels: DRBD with power cuts, and disks that another machine uses."""

from tests.system.lab import test_replicated_disk as replicated
from tests.system.lab.machine_test import ADDRESS, SECONDS, MachineTest, Writer, clone, primitive

POWER_CUTS = 10
SHARED_DISK = "/dev/ubdc"
RESOURCES = (clone("copies", primitive("drbd", "ocf:linbit:drbd", ("Promoted", "Unpromoted"), drbd_resource="r0"),
                   promotable="true", notify="true") +
             '<group id="service">' +
             primitive("data", "ocf:systole:filesystem", device="/dev/drbd0", directory="/data", fstype="ext4") +
             primitive("address", "ocf:systole:ip", ip=ADDRESS, cidr_netmask="24", nic="vec0") + "</group>")


class NativeDisk(MachineTest):
    """The tests run in the order of their names. Only the last one gives the disk to the cluster."""

    make_file_system = replicated.ReplicatedDisk.make_file_system

    def expect(self, code, node, action, disk):
        """Runs the agent by hand for a pair of device and options, checks its exit code and returns its messages."""
        device, options = disk
        done = node.run("env", f"OCF_RESKEY_device={device}", "OCF_RESKEY_directory=/mnt/by-hand", "OCF_RESKEY_fstype=ext4",
                        f"OCF_RESKEY_options={options}", "/usr/lib/ocf/resource.d/systole/filesystem", action,
                        check=False, timeout=SECONDS)
        self.assertEqual(done.returncode, code, f"{action} on {node.name}: {done.stdout}")
        return done.stdout

    def assert_refuses(self, node, device, reason):
        """Start fails and mounts nothing, even read-only, and the stop that follows succeeds."""
        for options in ("rw", "ro"):
            self.assertIn(reason, self.expect(1, node, "start", (device, options)))
            self.assertNotIn("by-hand", node.run("cat /proc/mounts").stdout)
            self.expect(7, node, "monitor", (device, options))
            self.expect(0, node, "stop", (device, options))

    def test_1_ext4_with_mmp_is_refused_while_the_other_machine_has_it(self):
        first, second = self.lab.nodes
        first.run(f"mkfs.ext4 -q -O mmp {SHARED_DISK}")
        self.expect(0, first, "start", (SHARED_DISK, "rw"))
        first.run("echo kept >/mnt/by-hand/file")
        self.assert_refuses(second, SHARED_DISK, f"is in use by {first.name}")
        self.expect(0, first, "stop", (SHARED_DISK, "rw"))
        self.expect(0, second, "start", (SHARED_DISK, "rw"))
        self.assertEqual(second.run("cat /mnt/by-hand/file").stdout, "kept\n")
        self.expect(0, second, "stop", (SHARED_DISK, "rw"))

    def test_2_drbd_secondary_is_refused_and_no_acknowledged_write_is_lost_in_power_cuts(self):
        self.make_file_system()
        self.configure(RESOURCES, replicated.CONSTRAINTS)
        serving, other = self.wait_whole()
        self.assert_refuses(other, "/dev/drbd0", "is not primary")
        writers = []
        for cut in range(1, POWER_CUTS + 1):
            # A new file for each cut, so that a later write cannot hide a lost one.
            writer = Writer(self.lab, ADDRESS, f"/data/{cut}")
            self.addCleanup(writer.stop)
            writers.append(writer)
            self.wait_writes(writer)
            self.cut_power(serving)
            self.wait(lambda other=other: self.where("address") == [other.name], f"{other.name} has the address")
            self.wait_writes(writer)
            writer.stop()
            for each in writers:
                self.assertEqual(each.lost(other), [], f"{each.path} after power cut {cut}")
            print(f"power cut {cut} of {serving.name}: all {len(writer.acknowledged)} acknowledged writes are there", flush=True)
            serving, other = self.wait_whole()

    def wait_writes(self, writer):
        """Waits until some more writes are acknowledged."""
        before = len(writer.acknowledged)
        self.wait(lambda: len(writer.acknowledged) > before + 5, f"{writer.path} is written")

    def wait_whole(self):
        """Waits until both copies are up to date and either may be promoted. Returns the serving and the other machine."""
        first = self.lab.nodes[0]
        self.wait_active("drbd", *self.lab.nodes)
        self.wait(lambda: "UpToDate/UpToDate" in first.run("drbdadm dstate r0", check=False).stdout, "both copies are whole")
        self.wait(lambda: "drbd-fence" not in first.run("cibadmin --query --scope constraints").stdout, "DRBD lifts its ban")
        self.wait_active("drbd", *self.lab.nodes)
        serving = self.lab.node(self.wait(lambda: self.where("address"), "the address is served")[0])
        return serving, next(node for node in self.lab.nodes if node is not serving)
