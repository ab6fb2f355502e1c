"""Follows doc/admin/first-cluster.md and the README on new machines, and then the last resort of doc/admin/outage.md."""

import os
import pathlib
import shutil
import unittest

from tests.harness import examples, recipe
from tests.harness import lab as labs
from tests.harness.recipe import ADDRESS
from tests.harness.site import SECONDS, YES
from tests.harness.uml import service_machines
from tests.harness.uml.service_machines import SqlClient

TERMINAL = pathlib.Path(__file__).with_name("terminal.py")
# The lab's addresses and interface, and those in the manual.
NAMES = {**recipe.NODE_ADDRESSES, "10.99.0.11": "192.0.2.30", ADDRESS: "192.0.2.100", "vec0": "eth0"}
# The default for virtual machines, whatever systemd takes user-mode Linux for.
TOLERANCE = " --tolerate 10s"


@unittest.skipIf(os.environ.get("LAB_STAGE"), "only the packages have systole-guard.service")
class FirstCluster(service_machines.ServiceTest):
    """The server becomes the witness. Each test begins where the one before has ended."""

    @classmethod
    def setUpClass(cls):
        cls.lab = cls.enterClassContext(service_machines.ServiceLab.of_this_run())
        cls.lab.boot()
        for node in cls.lab.nodes:
            shutil.copy(TERMINAL, node.directory)

    def type_example(self, node, example, status=0):
        """Types the command of an example on a terminal, compares its output and its exit status, and returns the output."""
        (command,) = examples.commands(example, NAMES)
        if command.startswith("systole cluster create"):
            command += TOLERANCE
        done = node.run("python3", f"/lab/{TERMINAL.name}", f"cd /; {command}", timeout=3 * SECONDS, check=False)
        print(f"$ {command}\n{done.stdout}", flush=True)
        self.assertEqual(done.returncode, status, command)
        examples.compare(example, done.stdout, names=NAMES)
        return done.stdout

    @staticmethod
    def await_example(node, example):
        """Repeats an example that changes nothing until the cluster has reached the state that it shows."""
        examples.follow(example, lambda command: node.run(command, check=False).stdout, names=NAMES, seconds=SECONDS)

    def test_1_three_commands_give_a_healthy_cluster(self):
        """The README shows the same commands with less of their output."""
        first = self.lab.nodes[0]
        places = {"both nodes": self.lab.nodes, "the witness": self.lab.servers, "node1": [first]}
        for place, script in recipe.blocks("../first-cluster.md", [service_machines.OWN_PACKAGES]):
            for machine in places[place]:
                self.lab.shell(machine, script)
        *cluster, service = (self.type_example(first, example) for example in
                             ("first-cluster.md#create", "first-cluster.md#witness", "first-cluster.md#service"))
        examples.compare("README.md#cluster", *cluster, names=NAMES)
        examples.compare("README.md#service", service, names=NAMES)
        self.await_example(first, "README.md#result")
        self.await_example(first, "first-cluster.md#status")
        self.type_example(first, "first-cluster.md#write")
        self.type_example(first, "first-cluster.md#check", status=1)

    def test_2_the_row_survives_a_pulled_plug(self):
        """The node then rejoins, and takes the service back."""
        first, second = self.lab.nodes
        for node in self.lab.nodes:
            # A reader is slower than this test, so the kernel has stored the settings by the time of the power cut.
            node.run("sync --file-system /", timeout=SECONDS)
        first.kill()
        self.await_example(second, "first-cluster.md#failover")
        self.type_example(second, "first-cluster.md#read")
        first.start()
        self.wait_healthy()
        self.assertEqual(self.roles(ADDRESS)[0], second)
        second.run(f"systole move db node1 {YES}", timeout=SECONDS)
        self.assertEqual(self.roles(ADDRESS)[0], first)

    def test_3_the_service_starts_without_the_cluster(self):
        """Both nodes lose power, and one returns with a Corosync that cannot start. The cluster later keeps its commits."""
        self.wait_healthy()
        first, second = self.roles(ADDRESS)
        client = SqlClient(self.lab, ADDRESS, 0.5)
        self.addCleanup(client.stop)
        client.wait_for_commits()
        self.assertIn("the cluster runs on this node", first.ask("systole emergency start db --yes --force 2>&1"))
        first.run("mv /etc/corosync/authkey /root && sync", timeout=SECONDS)
        first.kill()
        second.kill()
        first.start()
        labs.wait_until(lambda: first.succeeds("systemctl is-failed corosync"), SECONDS, "Corosync has failed", 2)
        self.assertFalse(first.succeeds("systemctl is-active pacemaker"))
        self.type_example(first, "outage.md#emergency-start")
        # This takes longer than a lease, so a guard would have held the service by then.
        for _ in range(4):
            client.wait_for_commits()
        # Neither the repaired cluster nor a peer that is switched on too early starts a second copy.
        first.run("mv /root/authkey /etc/corosync")
        self.assertFalse(first.succeeds("systemctl start pacemaker"))
        self.assertIn("systole emergency stop", first.ask("systole status 2>&1"))
        second.start()
        labs.wait_until(lambda: "was allowed to go on alone" in second.ask("systole status"), 2 * SECONDS,
                        "the witness bars the other node", 2)
        client.wait_for_commits()
        self.type_example(first, "outage.md#emergency-stop")
        self.wait_healthy()
        client.wait_for_commits()
        self.assertEqual(client.lost(), set())
        # The other copy must have the commits from the emergency too.
        active, standby = self.roles(ADDRESS)
        active.run(f"systole move db {standby.name} {YES}", timeout=SECONDS)
        client.wait_for_commits()
        self.assertEqual(client.lost(), set())
