"""File systems that several machines write at the same time, with the kernel's distributed lock manager."""

from tests.system.lab.machine_test import MachineTest, Writer, clone, primitive

MANAGER = primitive("locks", "ocf:pacemaker:controld")
AGENT = "OCF_ROOT=/usr/lib/ocf /usr/lib/ocf/resource.d/pacemaker/controld"
CONSTRAINTS = ('<rsc_order id="order" first="base" then="mounts"/>'
               '<rsc_colocation id="colocation" rsc="mounts" with-rsc="base" score="INFINITY"/>')


class SharedDiskMixin:
    """Derived classes say what kind of file system, how it is made and what runs below it."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.lab.nodes[0].run(cls.make.format(cluster=cls.lab.cluster_name))
        data = primitive("data", "ocf:heartbeat:Filesystem", device="/dev/ubdc", directory="/data", fstype=cls.kind)
        cls.configure(clone("base", cls.below, interleave="true") + clone("mounts", data, interleave="true"), CONSTRAINTS,
                      **{"no-quorum-policy": "freeze"})

    def setUp(self):
        self.wait_active("data", *self.lab.nodes)

    def test_a_lost_machine_is_fenced_and_the_other_goes_on_writing(self):
        first, second = self.lab.nodes
        stopped = first.run(f"{AGENT} stop", check=False)
        self.assertEqual(stopped.returncode, 1, "the lock manager is in use")

        writers = [Writer(self.lab, node.address, f"/data/{node.name}") for node in (first, second)]
        for writer in writers:
            self.wait(lambda writer=writer: len(writer.acknowledged) > 10, f"{writer.path} is written")
        self.cut_power(second)
        before = len(writers[0].acknowledged)
        self.wait(lambda: len(writers[0].acknowledged) > before + 10, "the other machine goes on writing")
        for writer in writers:
            writer.stop()
            self.assertEqual(writer.lost(first), [], writer.path)
        # The lock manager asked the cluster's fencer itself, and was content with its answer. The fencer's log does not
        # show that: of a machine that is fenced already, only the history is asked for.
        self.assertRegex((first.directory / "console.log").read_text(errors="replace"), r"fence result 2 pid \d+ result 0 ")

    def test_a_machine_whose_lock_manager_dies_is_fenced(self):
        first, second = self.lab.nodes
        self.expect_fencing(second, lambda: second.run("killall -9 dlm_controld"))
        self.wait_active("data", first, second)


class Gfs2(SharedDiskMixin, MachineTest):
    kind = "gfs2"
    make = "mkfs.gfs2 -O -q -p lock_dlm -t {cluster}:data -j 2 -J 8 /dev/ubdc"
    below = MANAGER


class Ocfs2(SharedDiskMixin, MachineTest):
    kind = "ocfs2"
    make = ("modprobe ocfs2_stack_user && mkfs.ocfs2 -q -N 2 --cluster-stack=pcmk --cluster-name={cluster} /dev/ubdc </dev/null && "
            "rmmod ocfs2_stack_user")
    below = f'<group id="ocfs2">{MANAGER}{primitive("stack", "ocf:pacemaker:o2cb")}</group>'
