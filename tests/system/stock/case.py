"""The base class of the tests on the saved cluster."""

import contextlib
import os
import pathlib
import unittest
from collections.abc import Iterator

from tests.harness.qemu.cluster import Cluster, sudo
from tests.harness.qemu.guest import Guest
from tests.harness.recipe import ADDRESS
from tests.harness.uml.service_machines import MailClient

MAIL_PAUSE_SECONDS = 1


class StockTest(unittest.TestCase):
    """Each test has its own copy of the cluster, in which a client keeps storing mails."""

    def setUp(self):
        self.cluster = self.enterContext(Cluster(os.environ["LAB_NAME"], os.environ["LAB_WORK"]))
        with self._logs_on_failure():
            self.cluster.restore()
            self.nodes = self.cluster.nodes
            self.primary, self.standby = self.cluster.roles()
            self.boots = {node: node.boot_id() for node in self.nodes}
            self.client = MailClient(self.cluster, ADDRESS, MAIL_PAUSE_SECONDS)
            self.addCleanup(self.client.stop)
            self.client.wait_for_commits()

    def _callTestMethod(self, method):  # pylint: disable=invalid-name  # unittest does not tell a cleanup about a failure.
        with self._logs_on_failure():
            method()

    def _logs_on_failure(self) -> contextlib.AbstractContextManager[None]:
        return self.cluster.logs_on_failure(pathlib.Path(os.environ["LAB_LOGS"], self.id().rpartition(".")[2]))

    def assert_serves(self, node: Guest) -> None:
        """The client stores more mails, this node has the mailbox, and no acknowledged mail is missing."""
        self.client.wait_for_commits()
        self.assertEqual(self.cluster.roles()[0].name, node.name)
        self.assertEqual(self.client.lost(), set())

    def assert_whole(self, *rebooted: Guest) -> None:
        """The cluster becomes ready by itself, it has every mail, and exactly these nodes have booted during the test."""
        self.cluster.wait_until_ready()
        self.client.wait_for_commits()
        self.assertEqual(self.client.lost(), set())
        self.assertEqual({node.name for node in self.nodes if node.boot_id() != self.boots[node]},
                         {node.name for node in rebooted})

    def assert_outlives_a_power_cut(self) -> None:
        """The primary loses power, and returns when the standby serves."""
        self.primary.kill()
        self.assert_serves(self.standby)
        self.primary.start()
        self.primary.wait_for_boot()
        self.assert_whole(self.primary)

    @contextlib.contextmanager
    def stopped_cluster(self) -> Iterator[None]:
        """DRBD releases the disks on both nodes, as in a reboot, which takes much longer."""
        sudo(self.primary, "systole cluster stop --all")
        self.assertEqual([node.copies() for node in self.nodes], [{}, {}])
        yield
        sudo(self.primary, "systole cluster start --all")
