"""The recipe for fence_scsi, with the kernel's iSCSI target on a third machine."""

from tests.harness import lab as labs
from tests.harness import recipe
from tests.system.lab.machine_test import Writer
from tests.system.lab.recipe_test import RecipeTest

DISK = "/dev/disk/by-id/wwn-0x60014050123456789abcdef012345678"
# The serial number gives the disk the name that the page uses.
TARGET = """\
modprobe -a configfs target_core_iblock iscsi_target_mod
mountpoint -q /sys/kernel/config || mount -t configfs configfs /sys/kernel/config
store=/sys/kernel/config/target/core/iblock_0/disk
mkdir -p $store /var/target/pr /etc/target/pr
echo udev_path=/dev/ubdb >$store/control
echo 1 >$store/enable
echo 0123456789abcdef012345678 >$store/wwn/vpd_unit_serial
portal=/sys/kernel/config/target/iscsi/iqn.2000-01.com.example:disk/tpgt_1
mkdir -p $portal/lun/lun_0 $portal/np/10.99.0.11:3260
ln -s $store $portal/lun/lun_0/disk
echo 0 >$portal/attrib/authentication
for node in node1 node2; do
    mkdir -p $portal/acls/iqn.2000-01.com.example:$node/lun_0
    ln -s $portal/lun/lun_0 $portal/acls/iqn.2000-01.com.example:$node/lun_0/disk
done
echo 1 >$portal/enable
"""
UNITS = """\
start_iscsid() {
    echo InitiatorName=iqn.2000-01.com.example:$(hostname) >/etc/iscsi/initiatorname.iscsi
    modprobe -a iscsi_tcp sd_mod
    iscsid
}
"""


class SharedDisk(RecipeTest):
    """doc/admin/recipes/shared-disk.md"""

    servers = 1
    substitutions = ((r"192\.0\.2\.21\b", "10.99.0.11"),)
    stand_ins = RecipeTest.stand_ins + UNITS

    def split(self, isolated):
        """Separates the nodes from each other, but not from the disk."""
        for node in self.lab.nodes:
            labs.run("bridge", "-n", self.lab.switch, "link", "set", "dev", f"p{node.number}", "isolated", isolated)

    def keys(self):
        """The keys that are registered with the disk."""
        # The first command after a change of the reservations only reports that change.
        listing = self.lab.nodes[0].run(f"sg_turs {DISK} >/dev/null 2>&1; sg_persist --no-inquiry --in --read-keys {DISK}").stdout
        return {line.strip() for line in listing.splitlines() if line.strip().startswith("0x")}

    def test_the_loser_of_a_split_cannot_write_and_resets_itself(self):
        """node2 has the file system. node1 takes over with all acknowledged data."""
        node1, node2 = self.lab.nodes
        self.boot_server().run("sh", "-ec", TARGET)
        self.run_block(*recipe.blocks("README.md")[0])
        self.follow("shared-disk.md")
        both_keys = self.keys()
        self.assertEqual(len(both_keys), 2)
        recipe.show("recipes/shared-disk.md#keys", node1, [r"0x[0-9a-f]+"])
        self.assert_clean()
        node1.run("crm_resource -r data --ban --node node1 && crm_resource --wait && crm_resource -r data --clear")
        self.wait_active("data", node2)
        writer = Writer(self.lab, node2.address, "/data/numbers")
        self.addCleanup(writer.stop)
        self.wait(lambda: len(writer.acknowledged) > 5, "node2 writes")

        # An agent that fails says nothing about the key, so node2 runs until the disk has been examined.
        node2.run("mount --bind /bin/false /usr/sbin/fence_scsi")
        self.expect_fencing(node2, lambda: self.split("on"))
        self.wait_active("data", node1)
        writer.stop()
        self.assertEqual(writer.lost(node1), [])
        self.assertEqual(len(self.keys()), 1)
        # ext4 does not use the first sector.
        write = f"dd if=/dev/zero of={DISK} bs=512 count=1 oflag=direct"
        self.assertIn("error writing", node2.run(write, check=False).stdout)
        self.assertIn("reservation conflict", node2.run("dmesg").stdout)
        node1.run("echo later >/data/later && sync /data/later")
        node2.run("umount --lazy /usr/sbin/fence_scsi")
        self.wait(lambda: b"sysrq: Resetting" in (node2.directory / "console.log").read_bytes(), "node2 resets itself")

        node2.kill()
        node2.start()
        self.wait(lambda: node2.run("true", check=False).returncode == 0, "node2 has booted")
        self.run_block("node2",
                       f"systemctl start iscsid; iscsiadm --mode node --loginall=automatic; udevadm wait --timeout=60 {DISK}")
        self.wait(lambda: self.online(node2), "node2 runs the manager")
        self.assertEqual(len(self.keys()), 1, "node2 waits for its peer")
        self.split("off")
        self.wait(lambda: self.keys() == both_keys, "node2 is unfenced")
        self.wait_for_coordinator()
        node1.run("crm_standby", "--node", "node1", "--update", "on")
        self.wait_active("data", node2)
        self.assertEqual(node2.run("cat", "/data/later").stdout, "later\n")
