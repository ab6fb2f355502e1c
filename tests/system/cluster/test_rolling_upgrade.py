"""Clusters of release 0.6 are upgraded. LAB_RELEASE_6 names its tree; `./dev upgrade` builds it."""

import os
import re
import shutil
import unittest

from tests.harness.operated import OperatedTest

RELEASE = os.environ.get("LAB_RELEASE_6")
VERSION = "0.6.0"
NOT_BUILT = "needs a build of release 0.6: ./dev upgrade"
LEVEL = 8  # the highest peer protocol level of this build


@unittest.skipUnless(RELEASE, NOT_BUILT)
class ThreeNodes(OperatedTest):
    """The configuration is changed at each step, on an old and on a new node where there are both."""

    def change(self, resources):
        """Adds a resource through each running node."""
        for node in self.running():
            name = f"step{len(resources)}"
            self.assertEqual(node.add(name), "")
            resources.add(name)
        self.settle()
        for name in resources:
            self.assertEqual(len(self.where(name)), 1, f"{name} runs once")

    def set_up_release(self):
        """Forms the cluster and returns its resources."""
        for node in self.lab.nodes:
            node.stage = RELEASE
        self.form()
        return {"service"}

    def assert_upgraded(self, resources):
        """Nothing was lost, nobody was fenced, and the controllers use the new level."""
        self.wait_for_replicas()
        self.assert_nothing_lost(resources)
        for node in self.lab.nodes:
            self.assertEqual(self.fence_events(node.name), [])
            levels = [line for line in node.log().splitlines() if "the controllers use peer protocol level" in line]
            self.assertTrue(levels[-1].endswith(f"level {LEVEL}"), levels)
            self.assertNotIn("unknown kind of message", node.log())

    def test_services_keep_running_and_nothing_is_lost(self):
        """Each node is stopped, gets the new release, and is started."""
        resources = self.set_up_release()
        for node in self.lab.nodes:
            node.shut_down()
            self.change(resources)
            node.stage = None
            node.boot()
            self.wait_for_coordinator()
            self.change(resources)
        self.assert_upgraded(resources)

    def test_status_shows_the_old_nodes(self):
        """The old DC applies the new node's version like any attribute, and the cluster stays healthy."""
        self.set_up_release()
        node1, node2 = self.lab.nodes[:2]
        old = ", ".join(node.name for node in self.lab.nodes if node is not node2)
        node2.shut_down()
        node2.stage = None
        node2.boot()
        version = node2.run("systole", "--version").stdout.split()[1]
        if version == VERSION:
            self.skipTest("this build still has the version number of that release")
        line = f"The nodes run different versions of Systole: {VERSION} on {old}; {version} on node2"
        self.until(lambda: line in node2.run("systole", "status", check=False).stdout, "the status names both versions")
        self.settle()
        node2.run("systole", "status")
        self.wait_for_replicas()
        self.assertNotIn("systole-version", node1.run("crm_mon", "-1", "-A", "--output-as=xml").stdout)

        node2.shut_down()
        node2.stage = RELEASE
        node2.boot()
        self.wait_for_coordinator()
        versions = re.findall(r'systole-version" value="(.*?)"', node1.run("cibadmin", "--query").stdout)
        self.assertEqual(set(versions), {VERSION})

    def test_old_and_new_nodes_fence_each_other(self):
        """In the middle of the upgrade, Corosync hangs on the service's node: first a new node, then an old one."""
        self.set_up_release()
        old, new = self.lab.nodes[:2]
        new.shut_down()
        new.stage = None
        new.boot()
        for victim, survivor in ((new, old), (old, new)):
            self.wait_for_coordinator()
            survivor.run("cibadmin", "--modify", "--allow-create", "--scope", "constraints", "--xml-text",
                         f'<rsc_location id="home" rsc="service" node="{victim.name}" score="INFINITY"/>')
            self.wait_where("service", [victim.name])
            self.settle()
            victim.run("sh", "-c", f"kill -STOP {victim.pids('corosync')[0]}")
            self.wait_for_move("service", [node.name for node in self.lab.nodes if node is not victim])
            self.assertFalse(victim.is_on())
            self.assertEqual(len(self.fence_events(victim.name, survivor)), 1)
            victim.boot()

    def test_the_files_of_a_stopped_cluster_open(self):
        """No old node is left from which the new daemons could get the configuration or the history."""
        resources = self.set_up_release()
        # The first two nodes would fence the third if it boots more than the usual 2 s after them.
        self.lab.nodes[0].run("crm_attribute", "--name=dc-deadtime", "--update=60s")
        self.change(resources)
        for node in self.lab.nodes:
            node.shut_down()
        for node in self.lab.nodes:
            node.stage = None
            node.boot()
        self.wait_for_coordinator()
        self.change(resources)
        self.assert_upgraded(resources)
        # The first node had left when the service stopped, and gets that event from another one.
        command = ("systole", "history", "events", "--limit=0", "--resource", "service")
        self.until(lambda: re.search(r"(?s)start.*stop.*start", self.lab.nodes[0].run(*command).stdout),
                   "the history has the stop between the two starts")
        availability = self.lab.nodes[0].run("systole", "history", "availability", "--resource", "service").stdout
        # The last of three nodes has to stop the service for lack of quorum. The last of two stops it as planned.
        row = r"[\d.]+ % +1 +[\d.]+ s " if len(self.lab.nodes) == 3 else r"100 % +0 +- +- +[\d.]+ s "
        self.assertRegex(availability, f"service +{row}")

    def test_a_node_that_needs_a_higher_level_stays_out(self):
        """The old nodes are held at a lower level. The new node must leave before it is taken for a member."""
        for node in self.lab.nodes:
            node.install("before-manager", "export SYSTOLE_PEER_PROTOCOL=1-6\n")
        resources = self.set_up_release()
        node1, node2 = self.lab.nodes[:2]
        node2.shut_down()
        node2.stage = None
        node2.install("before-manager", f"export SYSTOLE_PEER_PROTOCOL={LEVEL}\n")
        node2.boot()
        self.until(lambda: "but the cluster needs level 6" in node2.log(), "node2 says why it stays out")
        self.until(lambda: not node2.pids("pacemakerd"), "the manager of node2 has exited")
        node1.add("added")
        node1.run("crm_resource", "--wait")
        self.assertEqual(node1.resources(), resources | {"added"})
        status = self.node_status("node2", node1)
        self.assertEqual((status.get("pending"), status.get("unclean")), ("true", "false"))
        self.assertTrue(all(node.is_on() for node in self.lab.nodes))


class TwoNodes(ThreeNodes):
    """The same with Corosync's defaults for two nodes."""

    lab_options = {"count": 2, "quorum": "    two_node: 1\n"}


@unittest.skipUnless(RELEASE, NOT_BUILT)
class RunningNode(OperatedTest):
    """The packages are installed on a running node, and its daemons die. Their successors read the files below /run."""

    lab_options = {"count": 1}

    def test_the_journal_and_the_checkpoint_open(self):
        """The service is not restarted, and a transient attribute stays."""
        node = self.lab.nodes[0]
        node.stage = RELEASE
        self.form()
        node.run("attrd_updater", "--name", "note", "--update", "kept")
        self.settle()
        started = node.run("sh", "-c", "stat --format=%i,%y /run/resource-agents/Dummy-service.state").stdout
        shutil.copytree(self.lab.stage / "usr", node.directory / "srv/new", symlinks=True)
        node.run("mount", "-t", "overlay", "-o", "ro,lowerdir=/srv/new:/usr", "overlay", "/usr")
        for program in ("pacemaker-execd", "pacemaker-fenced"):
            old = node.pids(program)
            node.run("sh", "-c", f"kill -9 {old[0]}")
            self.until(lambda name=program, gone=old: node.pids(name) not in ([], gone), f"{program} is back")
        node.kill_controller()
        self.settle()
        self.assertIn(f"the controllers use peer protocol level {LEVEL}", node.log())
        self.assertEqual(self.where("service"), [node.name])
        self.assertEqual(node.run("sh", "-c", "stat --format=%i,%y /run/resource-agents/Dummy-service.state").stdout, started)
        self.assertIn('value="kept"', node.run("attrd_updater", "--name", "note", "--query").stdout)
