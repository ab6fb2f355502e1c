"""Plants a violation for each audit, which must find it. Run with: python3 -m tests.system.soak.run --self-test"""

import os
import pathlib
import signal
import subprocess
import sys
import unittest
from unittest import mock

from tests.harness import lab as labs
from tests.system.soak import audits, downtime, faults, observe, steps
from tests.system.soak import cluster as clusters

AGENT = "/usr/lib/ocf/resource.d/soak/Service"
# Runs each line of its input as a statement.
OBEDIENT = "import sys\nkept = []\nfor line in sys.stdin:\n    exec(line)\n    print(flush=True)"


class WithoutCluster(unittest.TestCase):
    """The steps, and the audit of growth on a real process."""

    def test_a_seed_fixes_the_steps_and_they_include_every_kind(self):
        def run(seed):
            return [steps.draw(seed, 5, number) for number in range(1, 1001)]
        self.assertEqual(run(1), run(1))
        self.assertNotEqual(run(1), run(2))
        self.assertEqual({step.kind for step in run(1)}, set(steps.WEIGHTS))

    def test_the_history_must_have_the_downtime_that_was_seen(self):
        names = {name for members in downtime.SUBJECTS.values() for name in members}
        samples = [downtime.Sample(second, {name: frozenset(() if name == "writer" and 10 <= second <= 30 else ["node1"])
                                            for name in names}) for second in range(60)]

        def findings(troubled=(), **writer):
            rows = [{"resource": resource, "role": role, "unplanned_seconds": 0, "planned_seconds": 0, "unknown_seconds": 0,
                     "down": False, **(writer if resource == "writer" else {})} for resource, role in downtime.SUBJECTS]
            return " ".join(downtime.findings(samples, rows, troubled, 2.2))
        self.assertEqual(findings(unplanned_seconds=12, unknown_seconds=8), "")
        self.assertIn("was down for 20.0 s", findings())
        self.assertIn("was down or out of reach for 22.0 s", findings(unplanned_seconds=40))
        self.assertEqual(findings(["node1"], unplanned_seconds=40), "")
        self.assertIn("but it runs", findings(unplanned_seconds=20, down=True))

    def growth_after(self, statement):
        """The findings after a process has run the statement before each of 20 samples."""
        growth, findings = audits.Growth(), []
        with subprocess.Popen([sys.executable, "-c", OBEDIENT], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                              text=True) as child:
            for _ in range(20):
                print(statement, file=child.stdin, flush=True)
                child.stdout.readline()
                findings = growth.sample("child", child.pid)
        return " ".join(findings)

    def test_leaks_are_found_but_not_steady_use(self):
        self.assertIn("descriptors", self.growth_after("kept += [open('/dev/null'), open('/dev/null')]"))
        self.assertIn("KiB", self.growth_after("kept.append(b'x' * 500_000)"))
        self.assertEqual(self.growth_after("kept = [open('/dev/null'), b'x' * 500_000]"), "")


class OnTwoNodes(unittest.TestCase):
    """Each test has a new cluster that passes all audits before the violation is planted."""

    def setUp(self):
        self.cluster = self.enterContext(clusters.created(os.environ["LAB_NAME"], pathlib.Path(os.environ["LAB_STAGE"]), "two"))
        self.cluster.form()
        self.cluster.audit()

    def assert_found(self, text, audit=None):
        """Repeats an audit until it fails with this text."""
        def found():
            try:
                (audit or self.cluster.audit)()
            except audits.Violation as error:
                return text in str(error)
            return False
        labs.wait_until(found, clusters.PATIENCE_SECONDS, f"an audit reports '{text}'", 0.1)

    def place_of(self, name):
        """The node that has a service, and the other node."""
        return sorted(self.cluster.nodes, key=lambda node: name not in self.cluster.services()[node.name])

    def test_services_that_run_twice_or_out_of_order(self):
        other = self.place_of("writer")[1]
        other.run("env", "OCF_RESOURCE_INSTANCE=late", "OCF_RESKEY_needs=db", AGENT, "start")
        self.assert_found("it needs db, which is unpromoted")
        other.run("env", "OCF_RESOURCE_INSTANCE=db", AGENT, "promote")
        self.assert_found("db promote VIOLATION: it is already active on another node")
        self.place_of("slow")[0].run("env", "OCF_RESOURCE_INSTANCE=slow", AGENT, "stop")
        self.assert_found("a service that needs it has not been stopped")
        self.place_of("address")[1].run("ip", "addr", "add", f"{observe.ADDRESS}/24", "dev", "eth0")
        self.assert_found("hold the address at the same time")

    def test_lost_changes_stopped_services_and_crashes(self):
        cluster, node = self.cluster, self.cluster.nodes[1]
        cluster.intent.stamp = 7
        self.assertIn("has lost the acknowledged change 7", cluster.disagreements()[0])
        cluster.intent.stamp = 0

        node.run("crm_resource", "--resource", "web", "--meta", "--set-parameter", "target-role", "--parameter-value", "Stopped")
        cluster.patience = 0
        self.assert_found("address and server must be active", cluster.settle)
        cluster.patience = clusters.PATIENCE_SECONDS
        cluster.wait(cluster.disagreements)
        stored = node.directory / "var-lib-pacemaker/cib/cib.xml"
        stored.write_text(stored.read_text().replace("Stopped", "Started"))
        self.assertIn("against the file of node2", cluster.disagreements()[0])

        stored.with_name("conflict-1.xml").touch()
        self.assert_found("has the conflict file")
        os.kill(observe.programs(node)["pacemaker-fenced"], signal.SIGABRT)
        self.assert_found("a daemon crashed on node2")
        if observe.read("/proc/sys/kernel/core_pattern").startswith("core"):
            self.assert_found("node2 has the core dump")

    def test_a_broken_ring_keeps_the_cluster_from_settling(self):
        cluster = self.cluster
        labs.run("ip", "-n", cluster.lab.switch, "link", "set", "p2", "master", "br1")
        self.assertIn("messages do not reach node2", cluster.undelivered("lost"))

    def test_side_effects_of_a_harmless_step(self):
        for instead, text in (("kill_service", "services were restarted"), ("kill_node", "node2 went down without a reason")):
            action = faults.Action(self.cluster, steps.Step(1, "kill-daemon", ("node2",), "server"))
            action.kill_daemon = getattr(action, instead)
            with mock.patch.object(faults, "TOKEN_LOST", "no excuse"), self.assertRaisesRegex(audits.Violation, text):
                action.perform()
