"""A recovery does not wait for an unrelated operation. What depends on that operation does."""

import json

from tests.harness import cluster
from tests.harness import lab as labs
from tests.system.cluster.watched import primitive


def prefer(resource, node, score=100):
    """XML of a location constraint."""
    return f'<rsc_location id="{resource}-{node}" rsc="{resource}" node="{node}" score="{score}"/>'


class SlowStart(cluster.ClusterTest):
    """The start of `archive` ends only when the test creates /run/go on its node."""

    def test_a_recovery_that_waits_keeps_its_cause(self):
        """`base` fails while a resource that is ordered after it starts."""
        node = self.lab.nodes[0]
        resources, constraints = cluster.dummy("base"), prefer("base", node.name)
        self.load(cluster.configuration(resources, constraints))
        self.settle()
        self.load(cluster.configuration(
            resources + primitive("app", "ocf:systole:script", {
                "start_cmd": "touch /run/app; until test -e /run/app-go; do sleep 0.1; done", "stop_cmd": "rm -f /run/app",
                "monitor_cmd": "test -e /run/app"}),
            constraints + prefer("app", node.name) + '<rsc_order id="base-app" first="base" then="app"/>'))
        node.wait_for_output("/run/app", "ls", "/run/app")
        node.run("rm", "/run/resource-agents/Dummy-base.state")
        labs.wait_until(lambda: "waits for the start of app" in node.run("systole", "status", check=False).stdout,
                        cluster.SETTLE_SECONDS, "the recovery waits")
        node.run("touch", "/run/app-go")
        self.settle()

        def recovery():
            return [line for line in node.run("systole", "history").stdout.splitlines() if "base restarted" in line]
        self.assertRegex(labs.wait_until(recovery, cluster.SETTLE_SECONDS, "the history has the recovery")[0], "base.* failed")
        self.load(cluster.configuration(""))
        self.settle()

    def test_only_dependents_wait(self):
        """A service fails, and then the DC is lost, while the start is in flight."""
        coordinator = self.lab.node(self.coordinator())
        slow, spare = (node for node in self.lab.nodes if node is not coordinator)
        resources = cluster.dummy("web")
        constraints = prefer("web", coordinator.name) + prefer("web", spare.name, 50)
        self.load(cluster.configuration(resources, constraints, [("stonith-action", "off")]))
        self.settle()
        resources += cluster.dummy("index") + primitive("archive", "ocf:systole:script", {
            "start_cmd": "echo >>/run/starts; until test -e /run/go; do sleep 0.1; done; touch /run/archive",
            "stop_cmd": "rm -f /run/archive", "monitor_cmd": "test -e /run/archive"})
        constraints += prefer("archive", slow.name) + prefer("index", spare.name)
        constraints += '<rsc_order id="archive-index" first="archive" then="index"/>'
        self.load(cluster.configuration(resources, constraints, [("stonith-action", "off")]))
        slow.wait_for_output("1", "grep", "-c", "", "/run/starts")

        state = "/run/resource-agents/Dummy-web.state"
        coordinator.run("rm", state)
        labs.wait_until(lambda: coordinator.run("test", "-e", state, check=False).returncode == 0, cluster.SETTLE_SECONDS,
                        "web is restarted")
        coordinator.kill()
        self.wait_for_move("web", [spare.name])

        self.assertEqual(self.where("index"), [])
        self.assertIn(f"waits for the start of archive on {slow.name}", spare.run("systole", "status", check=False).stdout)
        planned = json.loads(spare.run("systole", "status", "--output-as=json", check=False).stdout)["planned_actions"]
        self.assertEqual([action["waits_for"] for action in planned if action["resource"] == "index"],
                         [{"resource": "archive", "node": slow.name, "operation": "start"}])

        slow.run("touch", "/run/go")
        self.settle()
        self.assertEqual(self.where("index"), [spare.name])
        self.assertEqual(slow.run("grep", "-c", "", "/run/starts").stdout, "1\n", "archive was started once")


class SlowFencing(cluster.ClusterTest):
    """A fencing that a person has requested stays in flight until the test confirms it."""

    def test_nothing_starts_on_the_target(self) -> None:
        """The controllers learn of the fencing from their fencers, and the status shows the wait."""
        coordinator = self.lab.node(self.coordinator())
        target, spare = (node for node in self.lab.nodes if node is not coordinator)
        self.load(cluster.configuration(""))
        self.settle()
        spare.run(f"stonith_admin --fence {target.name} --delay 600 >/dev/null 2>&1 &")
        labs.wait_until(lambda: "pending" in coordinator.run("stonith_admin", "--history", target.name, "--verbose").stdout,
                        cluster.SETTLE_SECONDS, "the fencing is in flight")
        self.load(cluster.configuration(cluster.dummy("web"), prefer("web", target.name) + prefer("web", spare.name, 50)))

        def waits() -> list[dict[str, object]]:
            planned = json.loads(spare.run("systole", "status", "--output-as=json", check=False).stdout)["planned_actions"]
            return [action["wait"] for action in planned if action["resource"] == "web" and action["wait"]]
        fencing = {"reason": "fencing", "resource": None, "operation": None, "node": target.name, "limit": None}
        labs.wait_until(lambda: waits() == [fencing], cluster.SETTLE_SECONDS, "the start waits for the fencing")
        self.assertEqual(self.where("web"), [])

        target.kill()
        spare.run("stonith_admin", "--confirm", target.name)
        self.wait_for_move("web", [spare.name])
