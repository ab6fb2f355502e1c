"""doc/admin/recipes/mail.md on the cluster of the README, with a witness as the only fencing."""

import re

from tests.harness import examples, readiness
from tests.harness.recipe import ADDRESS
from tests.harness.site import SECONDS
from tests.harness.uml import service_machines
from tests.harness.uml.service_machines import MailClient
from tests.system.lab import write_log

NAMES = {"10.99.0.1": "192.0.2.11", "10.99.0.2": "192.0.2.12", "10.99.0.11": "192.0.2.30", ADDRESS: "192.0.2.100"}
# Only this command sees the mount.
READ_MAILBOX = """unshare --mount sh -ec 'mount -t ext4 -o loop {} /var/spool/cyrus
    mount --bind /var/spool/cyrus/systole_directories/var-lib-cyrus /var/lib/cyrus
    /usr/lib/cyrus/bin/mbexamine user.office 2>&1'"""


class Mail(service_machines.ServiceTest):
    """A client judges whether its mails survive. The server becomes the witness."""

    @classmethod
    def setUpClass(cls):
        cls.lab = cls.enterClassContext(service_machines.ServiceLab.of_this_run("lab-year"))
        for node in cls.lab.nodes:
            write_log.prepare(node)
        cls.lab.boot()

    def show(self, example, node, seconds=0, nodes=()):
        """Runs an example on a node. The page calls `nodes` node1 and node2."""
        names = NAMES | {"cluster-node1": "cluster-node1"} | {each.name: f"node{number}" for number, each in enumerate(nodes, 1)}
        examples.follow(example, lambda command: self.lab.shell(node, command, check=not seconds).stdout, names=names,
                        seconds=seconds, varies=[r"\d+ %"])

    def boot_ids(self):
        """They change with each boot."""
        return [node.output("cat /proc/sys/kernel/random/boot_id") for node in self.lab.nodes]

    def check_power_cuts(self, standby):
        """Cyrus reads the mailbox on the standby's copy, as a power cut after each write of five mails would leave it."""
        client = MailClient(self.lab, ADDRESS, 0.5)
        self.addCleanup(client.stop)
        client.wait_for_commits()
        with write_log.recording(standby):
            client.wait_for_commits()
        client.stop()
        outputs = [standby.run(READ_MAILBOX.format(disk), check=False).stdout for disk in write_log.power_cuts(standby)]
        counts = [int(found[1]) for output in outputs if (found := re.search(r"Number of Messages: (\d+)", output))]
        self.assertEqual(len(counts), len(outputs), "the mailbox is readable after each power cut")
        self.assertEqual(counts, sorted(counts), "no mail disappears")
        self.assertGreaterEqual(counts[-1] - counts[0], 3, "the log has the writes of several mails")

    def test_a_pulled_plug_loses_no_mail(self):
        """The set-up resets no node, and each possible power cut leaves a readable mailbox."""
        boots = self.boot_ids()
        self.lab.follow("mail.md", slice(2))
        self.show("README.md#cluster", self.lab.nodes[0])
        self.lab.follow("mail.md", slice(2, None))
        self.wait_healthy()
        self.assertEqual(self.boot_ids(), boots, "the set-up has reset no node")
        # The new copies are equal, so either may be promoted.
        first, second = nodes = self.roles(ADDRESS)
        self.show("recipes/mail.md#healthy", first, 10, nodes)
        self.exits(0, "systole check --ignore single-link", "0 errors, 0 warnings")
        self.check_power_cuts(second)
        client = MailClient(self.lab, ADDRESS, 0.5)
        self.addCleanup(client.stop)
        client.wait_for_commits()
        first.run("sync", timeout=SECONDS)
        first.kill()
        client.wait_for_commits()
        self.assertEqual(client.lost(), set())
        self.show("recipes/mail.md#failover", second, 30, nodes)
        first.start()
        self.wait_healthy()
        readiness.assert_no_finding(second)
        self.assertEqual(client.lost(), set())
