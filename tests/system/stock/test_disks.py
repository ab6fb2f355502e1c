"""A mirror finds its own disks, with the names and links that a real kernel and udev give them."""

import dataclasses

from tests.harness.qemu.cluster import MAIL_DISK, on_each, sudo
from tests.harness.qemu.disk import Disk
from tests.harness.qemu.guest import Guest
from tests.system.stock.case import StockTest

SMALL_MIB = 64
XFS_MIB = 400


def swap_virtio_disks(node):
    """Each of the two disks gets the slot and the name of the other."""
    first, second = (disk for disk in node.disks if disk.bus == "virtio")
    node.disks.unplug(first)
    node.disks.unplug(second)
    node.disks.plug(dataclasses.replace(second, slot=first.slot))
    node.disks.plug(dataclasses.replace(first, slot=second.slot))


def holder(node, path):
    """The device that uses a disk according to the kernel, such as "drbd0"; empty if there is none."""
    return node.output(f"disk=$(realpath --canonicalize-existing {path}) && ls /sys/class/block/${{disk##*/}}/holders")


class Disks(StockTest):
    """The mail's mirror is drbd0. Further services get the next numbers, and each has one file with a text."""

    def add_service(self, name, disks, file_system="ext4"):
        """Its file has its name as the text."""
        self.nodes[0].run(f"mkdir /srv/{name} && echo {name} >/srv/{name}/text")
        sudo(self.nodes[0], f"systole service add {name} --mirror {disks},/srv/{name},{file_system}")
        self.cluster.wait_until_ready()

    def text_of(self, name):
        """Reads the file of a service on the node that has mounted it."""
        return self.cluster.roles(f"/srv/{name}")[0].output("cat", f"/srv/{name}/text")

    def move(self, name):
        """Moves a service to the other node."""
        target = self.cluster.roles(f"/srv/{name}")[1]
        sudo(target, f"systole move {name} {target.name}")
        self.assertEqual(self.cluster.roles(f"/srv/{name}")[0].name, target.name)

    def test_swapped_disks_stay_with_their_services(self):
        def assert_own_disks():
            self.assertEqual([self.text_of("one"), self.text_of("two")], ["one", "two"])
            for node in self.nodes:
                self.assertEqual({disk.medium: holder(node, disk.link(node.pci_bus)) for disk in node.disks},
                                 {"mail": "drbd0", "one": "drbd1", "two": "drbd2"})

        for slot, name, path in ((1, "one", "/dev/vda"), (2, "two", "/dev/vdb")):
            for node in self.nodes:
                node.disks.plug(Disk(name, "virtio", slot, mib=SMALL_MIB))
            self.add_service(name, path)

        with self.stopped_cluster():
            swap_virtio_disks(self.nodes[0])
        self.assert_whole()
        assert_own_disks()
        self.assertEqual([holder(node, "/dev/vda") for node in self.nodes], ["drbd2", "drbd1"])

        # Now on both nodes, and during a power failure.
        for step in (Guest.kill, swap_virtio_disks, Guest.start, Guest.wait_for_boot):
            on_each(self.nodes, step)
        self.assert_whole(*self.nodes)
        assert_own_disks()
        self.assertEqual([holder(node, "/dev/vda") for node in self.nodes], ["drbd1", "drbd2"])

    def test_renamed_disks_are_found(self):
        moved = dataclasses.replace(MAIL_DISK, bus="virtio", serial="moved")
        with self.stopped_cluster():
            for node in self.nodes:
                node.disks.unplug(MAIL_DISK)
                node.disks.plug(moved)
        self.assert_whole()
        self.assertEqual([holder(node, "/dev/disk/by-id/virtio-moved") for node in self.nodes], ["drbd0", "drbd0"])

    def test_a_second_path_does_not_stop_the_mirror(self):
        second_path = dataclasses.replace(MAIL_DISK, slot=2)
        with self.stopped_cluster():
            on_each(self.nodes, lambda node: node.disks.plug(second_path))
        self.assert_whole()
        for node in self.nodes:
            # Both paths have the same serial number, so udev may give its link to either.
            self.assertCountEqual([holder(node, disk.link(node.pci_bus)) for disk in node.disks], ["drbd0", ""])

    def test_disks_with_different_names_and_sectors_carry_xfs(self):
        self.nodes[0].disks.plug(Disk("files", "scsi", 2, mib=XFS_MIB))
        self.nodes[1].disks.plug(Disk("files", "virtio", 1, sector_bytes=4096, mib=XFS_MIB))
        self.assertEqual(self.nodes[1].output("blockdev --getss /dev/vda"), "4096")
        self.add_service("files", "node1=/dev/sdc,node2=/dev/vda", "xfs")
        self.assertEqual(self.text_of("files"), "files")
        self.move("files")
        self.assertEqual(self.text_of("files"), "files")
        self.assert_whole()

    def test_a_replacement_with_4k_sectors_carries_ext4(self):
        # By default, mkfs.ext4 uses blocks of 1K on a disk of this size.
        self.standby.disks.unplug(MAIL_DISK)
        self.assert_serves(self.primary)
        self.standby.disks.plug(Disk("new", "virtio", 1, sector_bytes=4096))
        sudo(self.primary, f"systole mirror replace mail {self.standby.name} /dev/vda")
        self.assert_whole()
        journal = self.standby.journal()
        self.assertIn("Began resync as SyncTarget", journal)
        self.assertNotIn("gone back in time", journal)
        self.primary.kill()
        self.assert_serves(self.standby)
        self.assertEqual(self.standby.output("blockdev --getss /dev/drbd0"), "4096")

    def test_an_lvm_snapshot_is_never_taken_for_its_volume(self):
        def assert_volume_in_use(volume, snapshot):
            self.assert_whole()
            self.assertEqual(self.text_of("files"), "newer")
            for node in self.nodes:
                self.assertEqual([holder(node, f"/dev/data/{name}") for name in (volume, snapshot)], ["drbd1", ""])

        on_each(self.nodes, lambda node: node.disks.plug(Disk("lvm", "scsi", 2)))
        on_each(self.nodes, lambda node: node.run(f"vgcreate data /dev/sdc && lvcreate --size {SMALL_MIB}M --name files data"))
        self.add_service("files", "/dev/data/files")
        on_each(self.nodes, lambda node: node.run(f"lvcreate --snapshot --size {SMALL_MIB}M --name backup data/files"))
        self.cluster.roles("/srv/files")[0].run("echo newer >/srv/files/text")
        with self.stopped_cluster():
            pass
        assert_volume_in_use("files", "backup")

        with self.stopped_cluster():
            on_each(self.nodes, lambda node: node.run("lvrename data files renamed && lvrename data backup files"))
        assert_volume_in_use("renamed", "files")
