"""The recipe for sbd on a shared disk, with softdog and the kernel's iSCSI target on a third machine.

The tests judge by the kernels' messages and boot IDs, and by which machine answers for the service address.
"""

import pathlib
import re
import subprocess
import sys
import time

from tests.harness import lab as labs
from tests.harness import recipe
from tests.system.lab import test_recipe_shared_disk as shared_disk
from tests.system.lab.recipe_test import RecipeTest

HOLDERS = pathlib.Path(__file__).with_name("address_holders.py")
# Three times the page's watchdog timeout: how long a test looks for a reset that must not happen.
QUIET_SECONDS = 30
BY_SBD = b"sysrq: Resetting"
BY_WATCHDOG = b"softdog: Initiating system reboot"
RESET = re.compile(BY_SBD + b"|" + BY_WATCHDOG)

# What systemd-modules-load.service, open-iscsi.service and sbd.service do.
BEFORE_MANAGER = shared_disk.UNITS + """\
modprobe -a $(cat /etc/modules-load.d/watchdog.conf)
if ! pidof -q iscsid; then
    start_iscsid
    until iscsiadm --mode node --loginall=automatic; do sleep 1; done
fi
set -a
. /etc/default/sbd
set +a
sbd -p /run/sbd.pid watch
"""
UNITS = shared_disk.UNITS + f"""\
stop_pacemaker() {{ pacemakerd --shutdown; while pidof -q pacemakerd; do sleep 0.5; done; }}
stop_corosync() {{ killall --wait corosync; }}
enable_sbd() {{ cat >/srv/before-manager <<'END'
{BEFORE_MANAGER}END
}}
start_corosync() {{ corosync; }}
start_pacemaker() {{ . /srv/before-manager >/dev/console 2>&1; setsid pacemakerd >/dev/null 2>&1 & }}
"""


class QuorumDisk(RecipeTest):
    """doc/admin/recipes/quorum-disk.md. Each test ends with a healthy cluster, which the next one uses."""

    servers = 1
    # /dev/watchdog is a driver of user-mode Linux that needs a program on the host. softdog gets the next name.
    substitutions = (*shared_disk.SharedDisk.substitutions, (r"=/dev/watchdog\b", "=/dev/watchdog1"))
    stand_ins = RecipeTest.stand_ins + UNITS

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls().follow_page()

    def setUp(self):
        self.node1, self.node2 = self.lab.nodes
        self.boots = {}
        self.holders_file = self.lab.directory / "holders"

    def follow_page(self):
        """Connects the disk and runs the page."""
        super().setUp()
        self.run_block("both nodes", "mkdir -p /etc/modules-load.d")  # part of the package systemd
        self.boot_server().run("sh", "-ec", shared_disk.TARGET)
        self.run_block(*recipe.blocks("README.md")[0])
        self.run_block(*recipe.blocks("shared-disk.md", self.substitutions)[0])
        *preparation, service = recipe.blocks("quorum-disk.md", self.substitutions)
        for block in preparation:
            self.run_block(*block)
        self.wait_for_coordinator()
        self.run_block(*service)
        recipe.show("recipes/quorum-disk.md#slots", self.lab.nodes[0])
        # To save time at later boots. No test lets a node rejoin while it is being fenced.
        self.run_block("both nodes", "echo SBD_DELAY_START=no >>/etc/default/sbd; sync")
        self.assert_clean()

    def split(self, isolated):
        """Separates the nodes from each other, but not from the disk."""
        for node in self.lab.nodes:
            labs.run("bridge", "-n", self.lab.switch, "link", "set", "dev", f"p{node.number}", "isolated", isolated)

    def disk_route(self, verb, *nodes):
        """With "add", the disk stops answering these nodes. "del" repairs that."""
        for node in nodes:
            self.lab.servers[0].run("ip", "route", verb, "blackhole", node.address)

    @staticmethod
    def boot_id(node):
        """The random ID of the running kernel, or None while the machine does not answer."""
        done = node.run("cat", "/proc/sys/kernel/random/boot_id", check=False)
        return done.stdout if done.returncode == 0 else None

    def holders(self):
        """The machines that have answered for the service address since `begin_on`, in order."""
        return [f"node{number}" for number in self.holders_file.read_text().split()]

    def begin_on(self, node):
        """Moves the service to a node, notes the boot IDs, and starts to record who has the address."""
        self.doCleanups()
        if self.where("address") != [node.name]:
            node.run(f"crm_resource -r address --move --node {node.name} && crm_resource --wait")
            node.run("crm_resource -r address --clear")
        self.wait_active("address", node)
        self.boots = {each: self.boot_id(each) for each in self.lab.nodes}
        command = ["ip", "netns", "exec", self.lab.switch, sys.executable, HOLDERS, "br0", recipe.ADDRESS]
        with open(self.holders_file, "wb") as output:
            recorder = self.enterContext(subprocess.Popen(command, stdout=output))  # pylint: disable=consider-using-with
        self.addCleanup(recorder.kill)
        self.wait(self.holders, "the address answers")

    def power_on(self, node):
        """Boots a machine and notes its new boot ID."""
        node.start()
        self.boots[node] = self.wait(lambda: self.boot_id(node), f"{node.name} has booted")

    def expect_reset(self, node, cause):
        """Calls `cause`, after which the machine's kernel must reset itself. Boots it again, and returns the kernel's message.

        User-mode Linux stops at a reset, but it does not come back by itself."""
        console = node.directory / "console.log"
        before = console.stat().st_size
        cause()
        message = self.wait(lambda: RESET.search(console.read_bytes(), before), f"{node.name} resets itself")
        node.kill()
        self.power_on(node)
        return message.group()

    def wait_for_holder(self, node):
        """Waits until the machine answers for the address."""
        self.wait(lambda: self.holders()[-1] == node.name, f"{node.name} has the address")

    def assert_recovers(self, *holders):
        """Both nodes are online again without another reset, and only these have had the address, one after the other."""
        self.wait_for_coordinator()
        self.wait_active("address", holders[-1])
        self.assertEqual({node: self.boot_id(node) for node in self.lab.nodes}, self.boots)
        self.assertEqual(self.holders(), [node.name for node in holders])
        self.assertEqual([node for node in self.lab.nodes if recipe.ADDRESS in node.run("ip address").stdout], [holders[-1]])

    def test_exactly_one_node_survives_each_partition(self):
        """node1 wins wherever the service runs. node2 boots into the partition and does not strike back."""
        for holders in ([self.node2, self.node1], [self.node1], [self.node2, self.node1]):
            self.begin_on(holders[0])
            self.assertEqual(self.expect_reset(self.node2, lambda: self.split("on")), BY_SBD)
            self.wait_for_holder(self.node1)
            self.wait(lambda: self.online(self.node2), "node2 runs the manager")
            time.sleep(QUIET_SECONDS)
            self.assertRegex(self.node2.run("corosync-quorumtool -s", check=False).stdout, r"Quorate:\s+No")
            self.split("off")
            self.assert_recovers(*holders)

    def test_a_power_cut(self):
        """node2 takes over, although node1 cannot read the request."""
        self.begin_on(self.node1)
        self.cut_power(self.node1)
        self.wait_for_holder(self.node2)
        self.power_on(self.node1)
        self.assert_recovers(self.node1, self.node2)

    def test_the_watchdog_resets_a_node_whose_sbd_hangs(self):
        """sbd cannot read the request, so only the watchdog keeps the address from existing twice."""
        def hang():
            self.node2.run("killall -STOP sbd")
            self.split("on")
        self.begin_on(self.node2)
        self.assertEqual(self.expect_reset(self.node2, hang), BY_WATCHDOG)
        self.wait_for_holder(self.node1)
        self.split("off")
        self.assert_recovers(self.node2, self.node1)

    def test_the_loss_of_the_disk_alone_resets_nothing(self):
        """Both nodes lose the disk, and the service stays. The fence device recovers when the disk returns."""
        self.begin_on(self.node2)
        self.disk_route("add", *self.lab.nodes)
        self.wait(lambda: self.monitor().find("failures/failure") is not None, "the monitor of the fence device fails")
        time.sleep(QUIET_SECONDS)
        self.disk_route("del", *self.lab.nodes)
        self.wait(lambda: self.monitor().find("failures/failure") is None and self.where("fence-sbd"), "the device recovers")
        self.assert_recovers(self.node2)

    def test_a_node_without_the_disk_loses_a_partition(self):
        """node1 would win the race, but it can neither write nor read a request. It resets itself."""
        self.begin_on(self.node1)
        self.disk_route("add", self.node1)
        time.sleep(QUIET_SECONDS)
        self.assertEqual(self.boot_id(self.node1), self.boots[self.node1])
        self.expect_reset(self.node1, lambda: self.split("on"))
        self.disk_route("del", self.node1)
        self.wait_for_holder(self.node2)
        self.split("off")
        self.assert_recovers(self.node1, self.node2)
