"""A disk that one machine writes and another has a copy of (DRBD), with a file system and an address on it."""

from tests.system.lab.machine_test import ADDRESS, MachineTest, Writer, clone, primitive

RESOURCE = """\
resource r0 {
    protocol C;
    device /dev/drbd0;
    disk /dev/ubdb;
    meta-disk internal;
    disk { fencing resource-and-stonith; }
    handlers {
        fence-peer /usr/lib/drbd/crm-fence-peer.sh;
        after-resync-target /usr/lib/drbd/crm-unfence-peer.sh;
    }
    on node1 { address 10.99.0.1:7789; }
    on node2 { address 10.99.0.2:7789; }
}
"""
RESOURCES = (clone("copies", primitive("drbd", "ocf:linbit:drbd", ("Promoted", "Unpromoted"), drbd_resource="r0"),
                   promotable="true", notify="true") +
             '<group id="service">' +
             primitive("data", "ocf:heartbeat:Filesystem", device="/dev/drbd0", directory="/data", fstype="ext4") +
             primitive("address", "ocf:heartbeat:IPaddr2", ip=ADDRESS, cidr_netmask="24", nic="vec0") + "</group>")
CONSTRAINTS = ('<rsc_order id="order" first="copies" first-action="promote" then="service" then-action="start"/>'
               '<rsc_colocation id="colocation" rsc="service" with-rsc="copies" with-rsc-role="Promoted" score="INFINITY"/>')


class ReplicatedDisk(MachineTest):
    def make_file_system(self):
        first, second = self.lab.nodes
        for node in (first, second):
            (node.directory / "srv/r0.res").write_text(RESOURCE)
            node.run("cp /srv/r0.res /etc/drbd.d/ && modprobe drbd && drbdadm create-md --force r0 && drbdadm up r0")
        self.wait(lambda: "Connected" in first.run("drbdadm cstate r0").stdout, "the machines are connected")
        # Both disks are empty: nothing needs to be copied.
        first.run("drbdadm new-current-uuid --clear-bitmap r0/0 && drbdadm primary r0 && mkfs.ext4 -q /dev/drbd0 && sync")
        first.run("drbdadm secondary r0")
        for node in (first, second):
            # The power cut must not take the configuration with it.
            node.run("drbdadm down r0 && sync")

    def test_no_acknowledged_data_is_lost_with_the_machine_that_writes(self):
        self.make_file_system()
        self.configure(RESOURCES, CONSTRAINTS)
        self.wait(lambda: len(self.where("address") or []) == 1, "the address is served")
        self.wait_active("drbd", *self.lab.nodes)
        writers = [Writer(self.lab, ADDRESS, f"/data/{number}") for number in range(3)]
        for writer in writers:
            self.wait(lambda writer=writer: len(writer.acknowledged) > 10, f"{writer.path} is written")
        serving = self.lab.node(self.where("address")[0])
        other = next(node for node in self.lab.nodes if node is not serving)

        self.cut_power(serving)
        before = [len(writer.acknowledged) for writer in writers]
        self.wait_active("address", other)
        for writer, count in zip(writers, before):
            self.wait(lambda writer=writer, count=count: len(writer.acknowledged) > count + 5, f"{writer.path} is written again")
            writer.stop()
            self.assertEqual(writer.lost(other), [], writer.path)
        # The lost machine comes back and gets what it has missed.
        self.wait_active("drbd", *self.lab.nodes)
        self.wait(lambda: "UpToDate/UpToDate" in other.run("drbdadm dstate r0", check=False).stdout, "both copies are whole")
