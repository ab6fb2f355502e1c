"""`systole fence-test` with the lab's power switch."""

import json
import os
import socket
import subprocess
import urllib.request

from tests.harness import history
from tests.harness import lab as labs
from tests.harness.cluster import FENCING, SETTLE_SECONDS, ClusterTest, configuration
from tests.harness.operated import OperatedTest
from tests.system.cluster.node_dashboard import NodeDashboard

VALIDATE = "import json, sys, jsonschema; jsonschema.validate(json.load(sys.stdin), json.load(open(sys.argv[1])))"
ACLS = """<acls>
  <acl_role id="reader"><acl_permission id="reader-all" kind="read" xpath="/cib"/></acl_role>
  <acl_role id="fencer">
    <acl_permission id="fencer-status" kind="write" xpath="/cib/status"/>
    <acl_permission id="fencer-secret" kind="deny" reference="lost-socket"/>
  </acl_role>
  <acl_target id="ann"><role id="reader"/></acl_target>
  <acl_target id="ben"><role id="reader"/><role id="fencer"/></acl_target>
</acls>"""


def device(name, agent="fence_netns", **parameters):
    """A fence device that is never started, so that only the test runs its agent."""
    pairs = "".join(f'<nvpair id="{name}-{key}" name="{key}" value="{value}"/>' for key, value in parameters.items())
    return (f'<primitive id="{name}" class="stonith" type="{agent}"><instance_attributes id="{name}-params">{pairs}'
            f'</instance_attributes><meta_attributes id="{name}-meta">'
            f'<nvpair id="{name}-unmanaged" name="is-managed" value="false"/></meta_attributes></primitive>')


def validate(report, schema):
    """Holds a report against a published schema. Debian's Python has the validator."""
    subprocess.run(["/usr/bin/python3", "-c", VALIDATE, labs.SOURCE / "schemas/api" / schema], input=json.dumps(report),
                   text=True, check=True)


def fence_test(node, *words):
    """The exit status and the JSON of the command."""
    done = node.run("systole", "fence-test", "--output-as=json", *words, check=False, timeout=180)
    if done.returncode > 2:
        raise labs.LabError(f"systole fence-test exited with {done.returncode}: {done.stdout}")
    return done.returncode, json.loads(done.stdout)


def summary(report):
    """For each target its verdict, and then "DEVICE@EXECUTOR=RESULT" for each path."""
    return {target["node"]: " ".join([target["verdict"]] + [f"{path['device']}@{path['executor']}={path['result']}"
                                                            for path in target["paths"]]) for target in report["targets"]}


def recorded(node):
    """The fence tests in a node's history."""
    return [event for event in history.entries(node, "events") if event["kind"] == "fence_test"]


class Devices(ClusterTest):
    """Three nodes, none of which may ever lose its power."""

    lab_options = {"token": 3000}

    def setUp(self):
        self.node = self.lab.nodes[0]
        self.boots = [node.unshare_pid for node in self.lab.nodes]

    def tearDown(self):
        self.assertEqual([node.unshare_pid for node in self.lab.nodes], self.boots, "nobody was fenced")

    def use(self, devices, constraints="", more="", options=()):
        """Replaces the fence devices, and waits until every fencer has read the change."""
        marker = f"m{os.urandom(4).hex()}"
        text = configuration(device(marker, pcmk_host_list="nobody"), constraints, options)
        self.load(text.replace(FENCING, devices).replace("</configuration>", more + "</configuration>"))
        for node in self.lab.nodes:
            labs.wait_until(lambda node=node: marker in node.run("stonith_admin", "--list-registered").stdout, SETTLE_SECONDS,
                            f"the fencer of {node.name} has the devices")

    def test_every_path_works_and_is_recorded(self):
        """The device has no host list, so each node asks it for one. A dashboard that starts later knows the result."""
        self.use(device("switch"))
        status, report = fence_test(self.node)
        validate(report, "fence-test-1.schema.json")
        self.assertEqual((status, report["not_tested_from"]), (0, []))
        self.assertEqual(summary(report), {"node1": "working switch@node2=on switch@node3=on",
                                           "node2": "working switch@node1=on switch@node3=on",
                                           "node3": "working switch@node1=on switch@node2=on"})
        other = self.lab.nodes[2]
        labs.wait_until(lambda: sum(event["time"] == report["time"] for event in recorded(other)) == 3, SETTLE_SECONDS,
                        "another node has recorded the test")
        validate(history.report(other, "events"), "history-1.schema.json")

        self.use(device("switch", socket="/run/none"))
        self.assertEqual(fence_test(self.node, "NODE2")[0], 2)
        dashboard = NodeDashboard(other, "--public-metrics")
        self.addCleanup(dashboard.stop)

        def metrics():
            with urllib.request.urlopen(f"http://127.0.0.1:{dashboard.port}/metrics", timeout=30) as answer:
                lines = [line.split() for line in answer.read().decode().splitlines() if line.startswith("systole_fence_test")]
            found = {name: float(value) for name, value in lines}
            return found if found.get('systole_fence_test_succeeded{node="node2"}') == 0 else None
        found = labs.wait_until(metrics, SETTLE_SECONDS, "the metrics have the failed test", 0.2)
        self.assertEqual(found['systole_fence_test_succeeded{node="node1"}'], 1)
        seconds = float(self.node.run("date", "--date", report["time"], "+%s.%3N").stdout)
        self.assertAlmostEqual(found['systole_fence_test_last_success_timestamp_seconds{node="node2"}'], seconds, places=2)

    def test_broken_banned_and_wrong_devices(self):
        """A level needs all of its devices. A device that sees a running node as off is worse than none."""
        self.use(device("good", pcmk_host_list="node1 node2 node3") +
                 device("lost", pcmk_host_list="node1 node2", socket="/run/none") +
                 device("wrong", "fence_dummy", pcmk_host_list="node3", power="/srv/power"),
                 '<rsc_location id="ban" rsc="lost" node="node3" score="-INFINITY"/>',
                 '<fencing-topology><fencing-level id="level" index="1" target="node2" devices="good,lost"/></fencing-topology>')
        for node in self.lab.nodes:
            node.run("mkdir -p /srv/power && echo off >/srv/power/node3")
        status, report = fence_test(self.node)
        self.assertEqual(summary(report), {"node1": "degraded good@node2=on good@node3=on lost@node2=failed",
                                           "node2": "no-path good@node1=on good@node3=on lost@node1=failed",
                                           "node3": "unsafe good@node1=on good@node2=on wrong@node1=wrong wrong@node2=wrong"})
        self.assertEqual(status, 2)
        done = self.node.run("systole", "fence-test", "node1", check=False)
        self.assertEqual(done.returncode, 1)
        self.assertRegex(done.stdout, r"node1 +lost +node2 +[\d.]+ +failed: .*/run/none")

        self.node.run("cibadmin --query >/srv/cib.xml")
        self.assertEqual(summary(fence_test(self.node, "node1", "-x", "/srv/cib.xml")[1]),
                         {"node1": "unknown good@node2=skipped lost@node2=skipped good@node3=skipped"})

    def test_a_device_that_hangs_or_would_fence(self):
        """The status action of one device is mapped to off, so it must not be run."""
        mute = socket.create_server(str(self.lab.directory / "power/mute"), family=socket.AF_UNIX)
        self.addCleanup(mute.close)
        self.use(device("slow", pcmk_host_list="node2", socket="/run/power/mute") + device("trap", pcmk_status_action="off"))
        self.assertEqual(summary(fence_test(self.node, "node2", "--timeout", "2s")[1]),
                         {"node2": "unknown slow@node1=failed slow@node3=failed trap@node1=skipped trap@node3=skipped"})

    def test_access_control_and_bad_input(self):
        """A user needs the permission to fence, and sees no error message of a device with hidden parameters."""
        self.use(device("lost", pcmk_host_list="node2", socket="/run/secret"), more=ACLS, options=[("enable-acl", "true")])
        with open(self.node.directory / "etc/passwd", "a", encoding="utf-8") as file:
            file.write("ann:x:4001:4000::/:/bin/sh\nben:x:4002:4000::/:/bin/sh\n")
        command = "setpriv --regid=haclient --clear-groups --reuid={} systole fence-test node2"
        self.assertEqual(self.node.run(command.format(4001), check=False).returncode, 77)
        done = self.node.run(command.format(4002), check=False)
        self.assertEqual(done.returncode, 2, done.stdout)
        self.assertNotIn("secret", done.stdout)
        for words, status in (("node9", 105), ("node1 node2", 64), ("--timeout 0", 64)):
            self.assertEqual(self.node.run(f"systole fence-test {words}", check=False).returncode, status, words)


class AbsentNodes(OperatedTest):
    """Nodes that cannot take part."""

    lab_options = {"token": 3000}

    def test_an_offline_node(self):
        """The device rightly reports it as off."""
        self.form()
        node1, _, node3 = self.lab.nodes
        node3.shut_down()
        self.until(lambda: "node3" not in node1.run("corosync-quorumtool", "-l", check=False).stdout, "Corosync has lost node3")
        status, report = fence_test(node1)
        self.assertEqual((status, report["not_tested_from"]), (0, [{"node": "node3", "reason": "offline"}]))
        self.assertEqual(summary(report)["node3"], "working fencing@node1=off fencing@node2=off")
