"""`systole status` on a running cluster, and on the CIB saved from it."""

import json

from tests.harness import flaky
from tests.harness.cluster import dummy
from tests.harness.operated import OperatedTest
from tests.system.cluster.node_dashboard import NodeDashboard

PREFER_NODE3 = '<rsc_location id="prefer" rsc="service" node="node3" score="100"/>'


class StatusTest(OperatedTest):
    """The exit status and the problems, live and from a file."""

    def expect(self, node, code, problems):
        """Waits until a node reports exactly these kinds of problems, and returns its status."""
        def reported():
            done = node.run("systole", "status", "--output-as=json", check=False)
            status = json.loads(done.stdout) if done.returncode == code else None
            return status if status and {problem["kind"] for problem in status["problems"]} == problems else None

        status = self.until(reported, f"{node.name} exits with {code} and reports {problems}")
        node.run("cibadmin --query >/srv/saved.xml")
        saved = node.run("systole", "status", "-x", "/srv/saved.xml", "--output-as=json", check=False)
        self.assertEqual(saved.returncode, code)
        # Only the fencer knows of a failed fencing.
        self.assertEqual(json.loads(saved.stdout)["problems"],
                         [problem for problem in status["problems"] if problem["kind"] != "fencing_failed"])
        text = node.run("systole", "status", check=False)
        self.assertEqual(text.returncode, code)
        for problem in status["problems"]:
            # The line of a problem can also have the others with the same repair.
            self.assertIn(problem["shown"] or problem["message"].split(" (")[0], text.stdout)
        return status

    def test_healthy_then_degraded(self):
        """A failure that was recovered, and a node in standby, each make the cluster degraded."""
        self.form()
        node = self.lab.nodes[0]
        status = self.expect(node, 0, set())
        name, version = node.run("systole", "--version").stdout.split()
        self.assertEqual(name, "Systole")
        self.assertEqual(status["cluster"]["versions"], [{"version": version, "nodes": ["node1", "node2", "node3"]}])
        for daemon in ("pacemakerd", "pacemaker-controld", "pacemaker-execd", "pacemaker-fenced"):
            self.assertIn(f"starting {daemon} of Systole {version}", node.log())

        for member in self.lab.nodes:
            # A node's /usr is read-only, so the agent takes the place of one that the test does not need.
            member.install("Flaky", flaky.AGENT)
            member.run("mount --bind /srv/Flaky /usr/lib/ocf/resource.d/heartbeat/Delay")
        node.run("cibadmin", "--create", "--scope", "resources", "--xml-text", dummy("flaky", "ocf:heartbeat:Delay"))
        self.settle()
        self.lab.node(self.where("flaky")[0]).install("fail", b"bad \xff byte")
        self.until(lambda: "operation_failed" in node.run("systole status --output-as=json", check=False).stdout,
                   "the monitor fails")
        self.settle()
        status = self.expect(node, 1, {"operation_failed"})
        self.assertRegex(status["failures"][0]["exit_reason"], "^bad .* byte$")
        self.assertIsNotNone(status["problems"][0]["since"])

        node.run("crm_resource --cleanup && crm_standby --node node2 --update on")
        # A service that moves away from node2 is down for a moment.
        self.settle()
        self.expect(node, 1, {"node_standby"})

    def test_split(self):
        """Without a working fence device, each side reports the other as unclean and the service as down."""
        self.form(constraints=PREFER_NODE3)
        majority, _, minority = self.lab.nodes
        majority.run("crm_resource --resource fencing --meta --set-parameter target-role --parameter-value Stopped")
        self.settle()
        minority.link(False)
        status = self.expect(minority, 2, {"no_quorum", "node_unclean", "resource_down", "node_not_fenceable"})
        self.assertEqual([node["state"] for node in status["nodes"]], ["unclean", "unclean", "online"])
        status = self.expect(majority, 2, {"node_unclean", "resource_down", "fencing_failed", "node_not_fenceable"})
        for words in (["status"], ["status", "--at", "now"], ["explain", "service"]):
            self.assertRegex(majority.run("systole", *words, check=False).stdout,
                             "Fencing of node3 failed: .+ systole cluster unblock --confirm node3")
        self.assertTrue(status["cluster"]["quorate"])
        self.assertEqual([(action["kind"], action["node"]) for action in status["planned_actions"]][0], ("fence", "node3"))
        dashboard = NodeDashboard(majority)
        self.until(lambda: "fencing_failed" in json.dumps(dashboard.get("/api/v1/status")), "the dashboard shows the failure")
        minority.kill()
        majority.run("stonith_admin --confirm node3")
        self.expect(majority, 1, {"node_offline", "node_not_fenceable"})

    def test_unreachable(self):
        """A node on which the cluster does not run reports an error, and not a health."""
        node = self.lab.nodes[0]
        node.boot(manager=False)
        done = node.run("systole", "status", check=False)
        self.assertEqual(done.returncode, 102)
        self.assertIn("could not reach the cluster", done.stdout)
