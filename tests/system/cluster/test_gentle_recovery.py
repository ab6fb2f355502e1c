"""What a dead command, a slow service and an optional agent do to the other resources."""

import os
import unittest

from tests.harness import lab as labs
from tests.harness.cluster import SETTLE_SECONDS, ClusterTest, configuration

FORCED = "--force --yes --allow-interruption"
DUMMY = "/usr/lib/ocf/resource.d/heartbeat/Dummy"
# A Dummy whose actions wait while /srv/hold-ACTION exists, and fail while /srv/outage does.
AGENT = f"""#!/bin/sh
while [ -e /srv/hold-$1 ]; do sleep 0.2; done
[ $1 = meta-data ] || [ ! -e /srv/outage ] || exit 1
exec {DUMMY} "$@"
"""


@unittest.skipUnless(os.environ.get("LAB_LONG"), "a long test: set LAB_LONG=1")
class GentleRecovery(ClusterTest):
    """Two nodes, on which the agent Delay is replaced."""

    lab_options = {"count": 2, "token": 10000}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        for node in cls.lab.nodes:
            node.install("Held", AGENT)
            node.run("mount --bind /srv/Held /usr/lib/ocf/resource.d/heartbeat/Delay")

    def setUp(self):
        self.node = self.lab.nodes[0]
        self.everywhere("rm -f /srv/hold-* /srv/outage")
        self.load(configuration("", count=2))
        self.settle()

    def systole(self, words):
        """Runs a command that must succeed."""
        return self.node.run(f"systole {words} {FORCED}").stdout

    def everywhere(self, command):
        """Runs a command on the running nodes."""
        for node in self.running():
            node.run(command)

    def status(self):
        """The text of the status."""
        return self.node.run("systole status", check=False).stdout

    def await_text(self, read, text, is_present=True):
        """Waits until `read` returns the text, or no longer does."""
        labs.wait_until(lambda: (text in read()) == is_present, 3 * SETTLE_SECONDS, f"'{text}' is present: {is_present}", 0.5)

    def configured(self):
        """The XML of the configuration."""
        return self.node.run("cibadmin --query --scope configuration").stdout

    def begin_restart(self, node):
        """The command waits for the stop, with its ban in place."""
        self.systole("service add web --agent Delay --prefer node1")
        self.everywhere("touch /srv/hold-stop")
        node.run(f"systole restart web {FORCED} >/dev/null 2>&1 &")
        self.await_text(self.configured, "-of-command-1.")

    def test_a_ban_ends_with_its_command_and_not_before(self):
        """The clean-up process is killed too."""
        self.begin_restart(self.node)
        self.node.run("sleep 6")
        self.assertIn("systole-temporary", self.configured())
        self.node.run("kill -KILL $(pgrep -f '^systole restart')")
        self.await_text(self.configured, "systole-temporary", False)
        self.everywhere("rm /srv/hold-stop")
        self.settle()
        self.assertEqual(self.where("web-Delay"), ["node1"])

    def test_a_command_does_not_wait_for_a_slow_service(self):
        """The start of the other service never ends."""
        self.everywhere("touch /srv/hold-start")
        self.systole("service add slow --agent Delay --no-wait")
        self.systole("set slow start.timeout=1h --no-wait")
        for words in ("add web --agent Dummy", "change web --agent Dummy,fake=2", "change web --remove web-Dummy", "remove web"):
            self.assertNotIn("slow-Delay on", self.systole(f"service {words} --timeout 15s"))
        self.everywhere("rm /srv/hold-start")

    def test_an_optional_agent_stops_nothing_else(self):
        """An outage of its API is only reported. A lost route is set again."""
        self.systole("service add web --optional-agent Delay --agent Dummy --prefer node1")
        started = "stat --format=%y /run/resource-agents/Dummy-web-Dummy.state"
        before = self.node.run(started).stdout
        self.systole("set web-Delay monitor.interval=1s")
        route = "/run/resource-agents/Dummy-web-Delay.state"
        self.everywhere("touch /srv/outage")
        self.await_text(self.status, "of web-Delay failed")
        self.lab.nodes[1].run("crm_resource --refresh --force --resource web-Delay --node node2")
        self.settle()
        self.assertEqual(self.where("web-Delay"), ["node1"])
        self.node.run(f"rm {route}")
        self.everywhere("rm /srv/outage")
        self.await_text(lambda: self.node.run(f"ls {route} || true").stdout, "No such file", False)
        self.assertEqual(self.node.run(started).stdout, before)
        self.everywhere("touch /srv/outage")
        self.node.run(f"systole move web node2 {FORCED}", check=False)
        self.everywhere("rm /srv/outage")
        self.await_text(lambda: str(len(self.where("web-Delay"))), "1")
        self.everywhere("touch /srv/outage")
        self.systole("service change web --remove web-Delay")
        self.settle()
        self.assertNotIn("Plan: Fence", "".join(node.log() for node in self.lab.nodes))

    def test_the_check_of_release_6_forgets_a_deleted_program(self):
        """crmsh refuses every change while the meta attribute names nothing."""
        self.load(configuration("""<group id="web"><meta_attributes id="m"><nvpair id="off" name="target-role" value="Stopped"/>
            </meta_attributes><primitive id="check" class="ocf" provider="systole" type="url"><meta_attributes id="check-m">
            <nvpair id="gone" name="container" value="deleted"/></meta_attributes></primitive></group>""", count=2))
        self.await_text(self.configured, 'name="container"', False)
        self.assertIn('id="check"', self.configured())

    def test_z_a_ban_ends_with_the_node_of_its_command(self):
        """This test is the last, because the node stays off for a while."""
        self.begin_restart(self.lab.nodes[1])
        self.lab.nodes[1].kill()
        self.node.run("rm /srv/hold-stop")
        self.await_text(self.configured, "systole-temporary", False)
        self.wait_where("web-Delay", ["node1"], 3 * SETTLE_SECONDS)
