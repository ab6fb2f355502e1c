"""Clusters of earlier releases are upgraded. LAB_RELEASE_1 to LAB_RELEASE_5 name their trees; `./dev upgrade` builds them."""

import os
import re
import shutil
import unittest

from tests.harness.operated import OperatedTest

RELEASE_1 = os.environ.get("LAB_RELEASE_1")
RELEASE_2 = os.environ.get("LAB_RELEASE_2")
RELEASE_3 = os.environ.get("LAB_RELEASE_3")
RELEASE_4 = os.environ.get("LAB_RELEASE_4")
RELEASE_5 = os.environ.get("LAB_RELEASE_5")
NOT_BUILT = "needs a build of that release: ./dev upgrade"
LEVEL = 7  # the highest peer protocol level of this build


class ThreeNodes(OperatedTest):
    """The configuration is changed at each step, on an old and on a new node where there are both."""

    release = RELEASE_1
    level = 1  # the highest peer protocol level of that release
    version = "0.2 or older"  # as the status shows it

    def setUp(self):
        if not self.release:
            self.skipTest(NOT_BUILT)
        super().setUp()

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
            node.stage = self.release
        self.form()
        self.assertNotIn(f"peer protocol level {self.level + 1}", self.lab.nodes[0].log())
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
        if version == self.version:
            self.skipTest("this build still has the version number of that release")
        line = f"The nodes run different versions of Systole: {self.version} on {old}; {version} on node2"
        self.until(lambda: line in node2.run("systole", "status", check=False).stdout, "the status names both versions")
        self.settle()
        node2.run("systole", "status")
        self.wait_for_replicas()
        self.assertNotIn("systole-version", node1.run("crm_mon", "-1", "-A", "--output-as=xml").stdout)

        node2.shut_down()
        node2.stage = self.release
        node2.boot()
        self.wait_for_coordinator()
        versions = re.findall(r'systole-version" value="(.*?)"', node1.run("cibadmin", "--query").stdout)
        self.assertEqual(set(versions), set() if self.version == ThreeNodes.version else {self.version})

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
        if self.release != RELEASE_1:
            # The first node had left when the service stopped, and gets that event from another one.
            command = ("systole", "history", "events", "--limit=0", "--resource", "service")
            self.until(lambda: re.search(r"(?s)start.*stop.*start", self.lab.nodes[0].run(*command).stdout),
                       "the history has the stop between the two starts")
            availability = self.lab.nodes[0].run("systole", "history", "availability", "--resource", "service").stdout
            # The last of three nodes has to stop the service for lack of quorum. The last of two stops it as planned.
            row = r"[\d.]+ % +1 +[\d.]+ s " if len(self.lab.nodes) == 3 else r"100 % +0 +- +- +[\d.]+ s "
            self.assertRegex(availability, f"service +{row}")

    def test_a_node_that_needs_a_higher_level_stays_out(self):
        """The new node must leave before it is taken for a member, also by release 1, which cannot negotiate."""
        if self.level == LEVEL:
            self.skipTest("this build has no higher level than that release")
        resources = self.set_up_release()
        node1, node2 = self.lab.nodes[:2]
        node2.shut_down()
        node2.stage = None
        node2.install("before-manager", f"export SYSTOLE_PEER_PROTOCOL={self.level + 1}\n")
        node2.boot()
        self.until(lambda: f"but the cluster needs level {self.level}" in node2.log(), "node2 says why it stays out")
        self.until(lambda: not node2.pids("pacemakerd"), "the manager of node2 has exited")
        node1.add("added")
        node1.run("crm_resource", "--wait")
        self.assertEqual(node1.resources(), resources | {"added"})
        status = self.node_status("node2", node1)
        # Release 4 shows the node as pending, which crm_mon counts as online.
        name, value = ("pending", "true") if self.level >= 6 else ("online", "false")
        self.assertEqual((status.get(name), status.get("unclean")), (value, "false"))


class TwoNodes(ThreeNodes):
    """The same with Corosync's defaults for two nodes."""

    lab_options = {"count": 2, "quorum": "    two_node: 1\n"}


class ThreeNodesOfRelease2(ThreeNodes):
    """The same from release 2."""

    release = RELEASE_2
    level = 3


class TwoNodesOfRelease2(ThreeNodesOfRelease2):
    """The same with Corosync's defaults for two nodes."""

    lab_options = TwoNodes.lab_options


class ThreeNodesOfRelease3(ThreeNodes):
    """The same from release 3."""

    release = RELEASE_3
    level = 5
    version = "0.3.0"


class TwoNodesOfRelease3(ThreeNodesOfRelease3):
    """The same with Corosync's defaults for two nodes."""

    lab_options = TwoNodes.lab_options


class ThreeNodesOfRelease4(ThreeNodes):
    """The same from release 4."""

    release = RELEASE_4
    level = 6
    version = "0.4.0"


class TwoNodesOfRelease4(ThreeNodesOfRelease4):
    """The same with Corosync's defaults for two nodes."""

    lab_options = TwoNodes.lab_options


class ThreeNodesOfRelease5(ThreeNodes):
    """The same from release 5."""

    release = RELEASE_5
    level = 7
    version = "0.5.0"


class TwoNodesOfRelease5(ThreeNodesOfRelease5):
    """The same with Corosync's defaults for two nodes."""

    lab_options = TwoNodes.lab_options


class RunningNode(OperatedTest):
    """The packages are installed on a running node, and its daemons die. Their successors read the files below /run."""

    lab_options = {"count": 1}

    def replace_daemons(self, release):
        """Returns the node, on which the service must not have been restarted."""
        node = self.lab.nodes[0]
        node.stage = release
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
        return node

    @unittest.skipUnless(RELEASE_1, NOT_BUILT)
    def test_release_1(self):
        """The executor's journal opens."""
        self.replace_daemons(RELEASE_1)

    def assert_both_files_open(self, release: str) -> None:
        """From release 2 on, the controller has a checkpoint too."""
        node = self.replace_daemons(release)
        self.assertIn('value="kept"', node.run("attrd_updater", "--name", "note", "--query").stdout)

    @unittest.skipUnless(RELEASE_2, NOT_BUILT)
    def test_release_2(self) -> None:
        self.assert_both_files_open(RELEASE_2)

    @unittest.skipUnless(RELEASE_3, NOT_BUILT)
    def test_release_3(self) -> None:
        self.assert_both_files_open(RELEASE_3)

    @unittest.skipUnless(RELEASE_4, NOT_BUILT)
    def test_release_4(self) -> None:
        self.assert_both_files_open(RELEASE_4)

    @unittest.skipUnless(RELEASE_5, NOT_BUILT)
    def test_release_5(self) -> None:
        self.assert_both_files_open(RELEASE_5)
