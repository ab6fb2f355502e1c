"""A refusal of the interlock as an operator sees it, and `systole claims`."""

import json
import urllib.request

from tests.harness import examples, history
from tests.harness.operated import OperatedTest
from tests.system.cluster.node_dashboard import NodeDashboard
from tests.system.cluster.test_fence_test import validate

ON_NODE2 = '<rsc_location id="prefer" rsc="service" node="node2" score="100"/>'
ACLS = ('<acls><acl_role id="reader"><acl_permission id="read-cib" kind="read" xpath="/cib"/></acl_role>'
        '<acl_target id="nobody"><role id="reader"/></acl_target></acls>')
RELEASE = "systole claims release service node2"
IN_MANUAL = {"service": "db", "renamed": "orders"}


class Claims(OperatedTest):
    """node2 leaves with a service that is no longer configured, and the service is added again under another name."""

    lab_options = {"count": 2}

    def setUp(self):
        super().setUp()
        self.one, two = self.lab.nodes
        self.form(constraints=ON_NODE2)
        self.dashboard = NodeDashboard(self.one, "--public-metrics")
        self.addCleanup(self.dashboard.stop)
        self.assertRegex(self.one.run("systole claims").stdout, r"\nservice +node2 +active +ocf:heartbeat:Dummy")
        self.one.run("crm_attribute --name maintenance-mode --update true")
        two.stop_manager()
        self.assert_fails("crm_node --force --remove node2", "it may still run service")
        for path in ("//rsc_location", "//primitive[@id='service']", "//node_state[@uname='node2']/lrm"):
            self.one.run("cibadmin", "--delete", "--xpath", path)
        self.one.run("crm_attribute --name maintenance-mode --delete")

    def refusals(self):
        """The interlock's problems in the status."""
        status = json.loads(self.one.run("systole status --output-as=json", check=False).stdout)
        return [each for each in status["problems"] if each["kind"] == "interlock_refusal"]

    def metrics(self):
        """The text that Prometheus would get."""
        with urllib.request.urlopen(f"http://127.0.0.1:{self.dashboard.port}/metrics", timeout=30) as answer:
            return answer.read().decode()

    def assert_reported(self, task, label):
        """The event reaches the alert agent, the history and the counter."""
        self.until(lambda: f"configuration {task} node2" in self.one.alerts(), f"the alert {task}")
        self.until(lambda: task.replace("-", "_") in [each.get("topic") for each in history.entries(self.one, "events")],
                   f"{task} is in the history")
        self.until(lambda: f'systole_interlock_events_total{{event="{label}"}} 1\n' in self.metrics(), f"{task} is counted once")

    def assert_fails(self, command, message):
        """The command fails, and says why."""
        done = self.one.run(f"{command} </dev/null 2>&1", check=False)
        self.assertNotEqual(done.returncode, 0, done.stdout)
        self.assertIn(message, done.stdout)

    def test_a_refusal_shows_everywhere_until_a_person_releases_the_claim(self):
        """Mistakes and users without the right release nothing."""
        self.one.add("renamed")
        self.until(self.refusals, "the status shows the refusal")
        self.assert_reported("interlock-refusal", "refusal")
        self.assertIn(RELEASE, self.refusals()[0]["message"])
        self.assertIn('kind="interlock_refusal",node="node2",resource="renamed"} 1', self.metrics())
        self.assertIn("interlock", [each["kind"] for each in history.entries(self.one, "incidents")])
        validate(self.dashboard.get("/api/v1/status"), "status-1.schema.json")
        examples.follow("limits.md#refusal", lambda command: self.one.run(command, check=False).stdout, names=IN_MANUAL)

        self.assert_fails(RELEASE, "--yes")
        self.assert_fails("systole claims release service node1 --yes", "there is no claim")
        self.one.run("cibadmin", "--create", "--scope", "configuration", "--xml-text", ACLS)
        self.one.run("crm_attribute --name enable-acl --update true")
        as_user = "setpriv --regid=haclient --clear-groups --reuid"
        self.assert_fails(f"{as_user} nobody {RELEASE} --yes", "may not write the status of node2")
        self.assert_fails(f"{as_user} daemon systole claims", "may not read")
        report = json.loads(self.one.run(f"{as_user} nobody systole claims --json").stdout)
        validate(report, "claims-1.schema.json")
        self.assertEqual([(each["resource"], each["deleted"], each["node_down"]) for each in report["claims"]],
                         [("service", True, True)])

        examples.follow("limits.md#release", lambda command: self.one.run(command).stdout, names=IN_MANUAL)
        self.wait_where("renamed", ["node1"])
        self.assert_reported("claim-released", "release")
        self.until(lambda: not self.refusals(), "the problem ends")

    def test_the_emergency_switch_lets_the_start_pass_and_reports_it(self):
        """interlock=warn."""
        self.one.run("crm_attribute --name interlock --update warn")
        self.assertIn("interlock-not-enforced", self.one.run("systole check", check=False).stdout)
        self.one.add("renamed")
        self.wait_where("renamed", ["node1"])
        self.assert_reported("interlock-warning", "warning")
        self.assertEqual(self.refusals(), [])
