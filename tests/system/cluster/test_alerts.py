"""Alert agents are told what happens, by the nodes that are to tell it, and once."""

import time

from tests.harness import lab as labs
from tests.harness.cluster import ClusterTest, configuration, dummy

# One file for each run: its user first, then the variables.
AGENT = """#!/bin/sh
file=/srv/alerts/$(date +%s.%N).$$
{ id -un; env; } >"$file.part"
mv "$file.part" "$file.alert"
"""
ALERTS = """<alerts>
<alert id="all" path="/srv/agent">
  <select><select_nodes/><select_fencing/><select_resources/>
    <select_attributes><attribute id="all-color" name="color"/></select_attributes></select>
  <meta_attributes id="all-meta"><nvpair id="all-format" name="timestamp-format" value="%Y %s"/></meta_attributes>
  <instance_attributes id="all-params"><nvpair id="all-tone" name="tone" value="high"/></instance_attributes>
  <recipient id="all-one" value="one"/>
</alert>
<alert id="late" path="/srv/slow"><meta_attributes id="late-meta"><nvpair id="late-timeout" name="timeout" value="1s"/>
  </meta_attributes></alert>
</alerts>"""


class Alerts(ClusterTest):

    def setUp(self):
        for node in self.lab.nodes:
            self.prepare(node)
            node.start()
        self.wait_for_coordinator()
        self.load(configuration(dummy("service"), '<rsc_location id="l2" rsc="service" node="node2" score="50"/>')
                  .replace("</configuration>", ALERTS + "</configuration>"))
        self.wait_where("service", ["node2"])
        self.settle()
        self.wait_for_replicas()

    def prepare(self, node):
        folder = node.directory / "srv/alerts"
        folder.mkdir(parents=True, exist_ok=True)
        folder.chmod(0o777)
        node.install("agent", AGENT)
        node.install("slow", "#!/bin/sh\nsleep 60\n")

    def told(self, node, kind):
        """The variables of each alert of a kind that a node's agent was run for, in order of their numbers."""
        runs = []
        for file in (self.lab.node(node).directory / "srv/alerts").glob("*.alert"):
            user, *lines = file.read_text().splitlines()
            run = dict(line.split("=", 1) for line in lines if "=" in line)
            run["user"] = user
            happened = int(run["CRM_alert_timestamp_epoch"]) + int(run["CRM_alert_timestamp_usec"]) / 1e6
            if run["CRM_alert_kind"] == kind and happened >= self.since:
                runs.append(run)
        return sorted(runs, key=lambda run: int(run["CRM_alert_node_sequence"]))

    def forget(self):
        """What has happened so far does not count, though its agents may still be on their way."""
        self.since = time.time()

    def wait_told(self, where, kind, /, **wanted):
        """The one alert of a node with these values."""
        def found():
            return [run for run in self.told(where, kind)
                    if all(run.get(f"CRM_alert_{name}") == value for name, value in wanted.items())]
        runs = labs.wait_until(found, 60, f"{where} tells {kind} {wanted}")
        self.assertEqual(len(runs), 1, runs)
        return runs[0]

    def test_a_failed_monitor_and_its_recovery_are_told_by_their_node(self):
        self.forget()
        self.lab.node("node2").run("rm", "-f", "/run/resource-agents/Dummy-service.state")
        run = self.wait_told("node2", "resource", task="monitor", interval="1000", rc="7", status="0")
        self.assertEqual(run["user"], "hacluster")
        self.assertEqual(run["tone"], "high")
        self.assertEqual(run["CRM_alert_recipient"], "one")
        self.assertEqual(run["CRM_alert_desc"], "not running")
        self.assertEqual(run["CRM_alert_target_rc"], "0")
        self.assertEqual(run["CRM_alert_timestamp"].split()[1], run["CRM_alert_timestamp_epoch"])
        for name, value in run.items():
            if name.startswith("CRM_alert_"):
                self.assertEqual(run["CRM_notify_" + name[len("CRM_alert_"):]], value)
        self.wait_told("node2", "resource", task="start", rc="0")
        for node in ("node1", "node3"):
            self.assertEqual(self.told(node, "resource"), [])
        self.lab.nodes[0].run("crm_resource", "--cleanup", "--resource", "service")

    def test_a_lost_node_and_its_fencing_are_told_by_every_other(self):
        self.forget()
        self.lab.node("node3").kill()
        for node in ("node1", "node2"):
            run = self.wait_told(node, "node", node="node3", nodeid="3", desc="lost")
            self.assertEqual(run["CRM_alert_kind"], "node")
            run = self.wait_told(node, "fencing", node="node3", task="st_notify_fence", rc="0")
            self.assertRegex(run["CRM_alert_desc"],
                             r"^Operation reboot of node3 by node\d for pacemaker-controld\.\d+@node\d: OK \(ref=.+\)$")
        self.lab.node("node3").start()
        for node in ("node1", "node2"):
            self.wait_told(node, "node", node="node3", desc="member")
        self.wait_for_coordinator()
        self.assertEqual(self.told("node3", "node"), [])

    def test_a_selected_attribute_is_told_by_the_coordinator(self):
        self.forget()
        coordinator = self.coordinator()
        self.lab.node("node2").run("attrd_updater", "-n", "other", "-U", "1")
        for _ in range(2):
            self.lab.node("node2").run("attrd_updater", "-n", "color", "-U", "red")
        self.wait_told(coordinator, "attribute", node="node2", nodeid="2", attribute_name="color", attribute_value="red")
        self.lab.node("node2").run("attrd_updater", "-n", "color", "-D")
        self.wait_told(coordinator, "attribute", attribute_name="color", attribute_value="")
        self.assertEqual(sum(len(self.told(node.name, "attribute")) for node in self.lab.nodes), 2)

    def test_an_agent_that_does_not_end_is_killed_and_holds_nothing_up(self):
        self.lab.nodes[0].run("crm_resource", "--resource", "service", "--ban", "--node", "node2")
        labs.wait_until(lambda: self.where("service") in (["node1"], ["node3"]), 30, "service has moved")
        labs.wait_until(lambda: "alert late ran out of time" in self.lab.node("node2").log(), 30, "the slow agent is killed")
        labs.wait_until(lambda: not self.lab.node("node2").pids("sleep"), 30, "nothing of the slow agent is left")
        self.lab.nodes[0].run("crm_resource", "--resource", "service", "--clear")

    def tasks(self, prefix):
        """The tasks that begin with `prefix`, of the alerts of all nodes."""
        return sorted(run["CRM_alert_task"] for node in self.lab.nodes for run in self.told(node.name, "configuration")
                      if run["CRM_alert_task"].startswith(prefix))

    def report_copy(self, node, words, task):
        """Publishes the report of a mirror's copy, and waits for an alert from any node."""
        node.run(f"attrd_updater -n systole-copy-db -U '1 {words}' && attrd_updater -n systole-mirror-db -U current")
        labs.wait_until(lambda: task in self.tasks(task), 60, f"the alert {task}", 0.2)

    def test_a_problem_has_one_alert_and_one_all_clear_although_the_coordinator_is_lost(self):
        first = self.lab.node(self.coordinator())
        other = next(node for node in self.lab.nodes if node is not first)
        self.forget()
        self.report_copy(other, "free=5 low-space", "mirror-low-space")
        self.wait_told(first.name, "configuration", task="mirror-low-space", node=other.name)
        labs.wait_until(lambda: "mirror-low-space" in other.output("cibadmin --query"), 30, "the alert is on record", 0.2)
        first.kill()
        self.report_copy(other, "free=4 low-space fs-errors", "mirror-file-system-errors")
        self.report_copy(other, "free=50 fs-errors", "mirror-low-space-ended")
        # The node returns with an outdated record.
        self.wait_told(other.name, "fencing", node=first.name, rc="0")
        first.start()
        self.wait_for_coordinator()
        self.report_copy(other, "free=50", "mirror-file-system-errors-ended")
        self.assertEqual(self.tasks("mirror-"), ["mirror-file-system-errors", "mirror-file-system-errors-ended",
                                                 "mirror-low-space", "mirror-low-space-ended"])
        labs.wait_until(lambda: "Ended: The file system" in other.output("systole history events"), 30, "the history has it", 0.5)
        self.assertNotIn("conflict", other.run("systole history --output-as=json").stdout)

    def test_waiting_writes_are_an_outage_with_one_alert_although_all_controllers_restart(self):
        node = self.lab.node("node2")
        self.forget()
        node.run("attrd_updater -n systole-mirror-service -U current && attrd_updater -n systole-copy-service -U '1 writes-wait'")
        for each in self.lab.nodes:
            labs.wait_until(lambda each=each: each.succeeds("grep -q writes-wait /var/lib/pacemaker/cib/announced-problems"),
                            60, "the node has stored the record", 0.2)
        labs.wait_until(lambda: "writes are held; service is still down" in node.output("systole history"), 30, "the outage", 0.5)
        for each in self.lab.nodes:
            each.run("kill", "-KILL", *each.pids("pacemaker-controld"))
        self.wait_for_coordinator()
        node.run("attrd_updater -n systole-copy-service -U 1")
        labs.wait_until(lambda: self.tasks("mirror-writes-wait-ended"), 60, "the all-clear", 0.2)
        self.assertEqual(self.tasks("mirror-"), ["mirror-writes-wait", "mirror-writes-wait-ended"])
        labs.wait_until(lambda: "writes are held; service was down" in node.output("systole history"), 30, "its end", 0.5)

    def test_a_change_of_the_configuration_holds_at_once(self):
        coordinator = self.coordinator()
        self.lab.node(coordinator).run("cibadmin", "--delete", "--scope", "alerts", "--xml-text", '<alert id="all"/>')
        self.forget()
        self.lab.node(coordinator).run("attrd_updater", "-n", "color", "-U", "green")
        # Unlike the update, this is answered only once the change is made.
        self.lab.node(coordinator).run("attrd_updater", "-n", "color", "--query")
        (self.lab.node(coordinator).directory / "srv/alerts.xml").write_text(ALERTS)
        self.lab.node(coordinator).run("cibadmin", "--replace", "--scope", "alerts", "--xml-file", "/srv/alerts.xml")
        self.lab.node(coordinator).run("attrd_updater", "-n", "color", "-U", "blue")
        self.wait_told(coordinator, "attribute", attribute_name="color")
        self.assertEqual(self.told(coordinator, "attribute")[0]["CRM_alert_attribute_value"], "blue")
