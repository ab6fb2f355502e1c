"""The everyday commands of systole on a running cluster."""

import json
import re

from tests.harness import lab as labs
from tests.harness.cluster import SETTLE_SECONDS, ClusterTest, configuration

FORCED = "--yes --allow-interruption"
STATEFUL = """<clone id="db"><meta_attributes id="db-m"><nvpair id="db-p" name="promotable" value="true"/></meta_attributes>
<primitive id="state" class="ocf" provider="heartbeat" type="Stateful"/></clone>"""


class Verbs(ClusterTest):
    """Two nodes, and the service web on the first."""

    lab_options = {"count": 2}

    def setUp(self):
        self.node = self.lab.nodes[0]
        self.load(configuration("", count=2))
        self.settle()
        self.systole("service add web --agent Dummy --agent Dummy,fake=2 --force")
        self.systole("move web node1")

    def systole(self, words, code=0):
        """Runs a command that may interrupt services, and returns its output."""
        done = self.node.run(f"systole {words} {FORCED}", check=False)
        self.assertEqual(done.returncode, code, done.stdout)
        return done.stdout

    def constraints(self):
        """The XML of all constraints."""
        return self.node.run("cibadmin --query --scope constraints").stdout

    def test_move_and_restart_leave_no_constraint(self):
        """That also holds if the command returns before the move is complete."""
        self.systole("move web")
        self.assertEqual(self.where("web-Dummy"), ["node2"])
        self.assertRegex(self.systole("restart web"), r"(?s)Stop web-Dummy .*\(down for .*start of web-Dummy on node2 succeeded")
        self.assertNotIn("rsc_location", self.constraints())
        self.assertEqual(json.loads(self.systole("move web node2 --output-as=json"))["result"], "unchanged")
        self.systole("move web node1 --no-wait")
        labs.wait_until(lambda: "rsc_location" not in self.constraints(), SETTLE_SECONDS, "the constraint is gone")
        self.assertEqual(self.where("web-Dummy"), ["node1"])
        self.node.run("crm_resource --move --resource web --node node2 && crm_resource --wait")
        self.assertIn("nothing was changed", self.systole("move web node1", 3))

    def test_commands_survive_the_stop_of_the_mount_in_which_they_were_started(self):
        """The stop kills every process whose working directory is in the mount."""
        self.systole("service add data --mount tmpfs,/srv/data,tmpfs --force")
        for words in ("move data node2", "move data node2 --no-wait", "restart data", "apply changed.xml"):
            self.systole("move data node1")
            self.node.run("cibadmin --query --scope configuration | sed s,/srv/data,/srv/other, >/srv/data/changed.xml")
            self.node.run(f"env --chdir /srv/data systole {words} {FORCED}")
            labs.wait_until(lambda: "rsc_location" not in self.constraints(), SETTLE_SECONDS, "the constraint is gone")
        self.node.run("mountpoint /srv/other")
        self.systole("service remove data")

    def test_drain_refuses_the_last_node_and_undo_takes_it_back_once(self):
        """A second undo does not drain the node again."""
        self.systole("drain node1")
        self.assertIn("could run nowhere", self.systole("drain node2", 3))
        self.systole("drain node2 --force")
        self.assertEqual(self.where("web-Dummy"), [])
        for _ in range(2):
            self.systole("undo")
            self.assertEqual(self.where("web-Dummy"), ["node2"])
        self.systole("resume node1")
        self.assertNotIn("standby", self.node.run("cibadmin --query --scope nodes").stdout)

    def test_undo_moves_a_service_back_and_names_the_direction_of_a_maintenance(self):
        """A second undo does not move it again, and a restart has nothing to take back."""
        self.systole("move web node2")
        self.assertIn("Move web-Dummy from node2 to node1", self.systole("undo"))
        self.assertIn("The last change was an undo", self.systole("undo"))
        self.assertEqual(self.where("web-Dummy"), ["node1"])
        version = re.findall(r"systole undo.*\(version ([\d.]+)\)", self.node.run("systole history changes").stdout)[-1]
        self.assertIn("Move web-Dummy from node1 to node2", self.systole(f"undo {version}"))
        self.assertNotIn("rsc_location", self.constraints())
        self.systole("restart web")
        self.assertIn("A restart leaves nothing to undo", self.systole("undo"))
        self.systole("maintenance on web")
        self.assertIn("This turns maintenance off again for web.", self.systole("undo --dry-run", 2))
        self.systole("maintenance off web")
        self.assertIn("This turns maintenance on again for web.", self.systole("undo --dry-run", 2))

    def test_stop_start_maintenance_cleanup_edit_and_remove(self):
        """The exported configuration is the same after each pair of commands."""
        before = self.node.run("systole config show").stdout
        self.systole("stop web")
        self.assertEqual(self.where("web-Dummy"), [])
        self.systole("start web")
        self.systole("maintenance on web")
        self.assertIn("would keep running", self.systole("stop web", 3))
        self.systole("maintenance off web")
        self.assertEqual(self.node.run("systole config show").stdout, before)
        self.node.run("crm_resource --fail --resource web-Dummy --node node1 && crm_resource --wait")
        self.assertIn("failures web-Dummy on node1", self.systole("cleanup web"))
        self.assertIn("No changes", self.systole("cleanup"))
        self.node.install("editor", """#!/bin/sh\nsed -i '/fake/s/value="2"/value="3"/' "$1"\n""")
        self.node.run(f"EDITOR=/srv/editor systole config edit --syntax xml {FORCED}")
        self.assertEqual(self.node.run("crm_resource --resource web-Dummy-2 --get-parameter fake").stdout.strip(), "3")
        self.systole("service remove web")
        self.assertNotIn("web", self.node.run("systole config show").stdout)

    def test_move_switches_the_promoted_role(self):
        """The role goes to each node in turn."""
        self.load(configuration(STATEFUL, count=2))
        self.settle()
        for name in ("node1", "node2", "node1"):
            self.systole(f"move db {name}")
            self.assertRegex(self.node.run("crm_resource --locate --resource db").stdout, f"{name} (Promoted|Master)")
        self.systole("undo")
        self.assertRegex(self.node.run("crm_resource --locate --resource db").stdout, "node2 (Promoted|Master)")
        self.systole("move db node1")
        self.assertNotIn("rsc_location", self.constraints())
        for name in ("node2", "node1"):
            self.systole(f"move db {name}")
            self.systole("restart db")
            self.assertRegex(self.node.run("crm_resource --locate --resource db").stdout, f"{name} (Promoted|Master)")
        self.node.run("cibadmin", "--create", "--scope", "constraints", "--xml-text",
                      '<rsc_location id="home" rsc="db" role="Promoted" node="node1" score="1000"/>')
        self.assertIn("would move back", self.systole("move db node2", 3))

    def test_force_covers_only_the_objections_that_were_shown(self):
        """A further resource that cannot leave the node changes no action of the plan."""
        self.systole("maintenance on web")
        shown = json.loads(self.node.run("systole drain node1 --dry-run --output-as=json", check=False).stdout)
        self.assertEqual(len(shown["objections"]), 2)
        for words in ("service add more --agent Dummy --force", "move more node1", "maintenance on more"):
            self.systole(words)
        self.assertIn("review the new plan", self.systole(f"drain node1 --force --expect {shown['id']}", 1))
        self.systole("maintenance off web more")

    def leave_ban(self, resource, end="2999-01-01", role=""):
        """Sets the constraint that a restart from another machine can leave behind, and returns the status."""
        self.node.run("cibadmin", "--create", "--scope", "constraints", "--xml-text",
                      f'<rsc_location id="systole-temporary-{resource}" rsc="{resource}"><rule id="ban" score="-INFINITY" {role}>'
                      '<expression id="all" attribute="#uname" operation="defined"/>'
                      f'<date_expression id="expiry" operation="lt" end="{end}"/></rule></rsc_location>')
        self.settle()
        return self.node.run("systole status", check=False).stdout

    def test_the_ban_of_a_restart_that_was_cut_off_is_named_and_can_be_removed(self):
        """The ban would otherwise last until it expires."""
        self.node.run("cibadmin", "--create", "--scope", "resources", "--xml-text", STATEFUL)
        for verb, resource, role in (("start", "web", ""), ("restart", "web", ""), ("restart", "web-Dummy", ""),
                                     ("restart", "db", ""), ("start", "db", 'role="Promoted"')):
            self.assertIn(f"run systole start {resource})", self.leave_ban(resource, role=role))
            self.systole(f"{verb} {resource}")
            self.assertNotIn("rsc_location", self.constraints())
            self.assertEqual([len(self.where("web-Dummy")), len(self.where("state"))], [1, 2])

    def test_an_expired_ban_is_not_blamed(self):
        """The service is down for another reason."""
        for node in self.lab.nodes:
            self.node.run(f"crm_resource --ban --resource web --node {node.name}")
        status = self.leave_ban("web", end="2001-01-01")
        self.assertIn("should run but is stopped", status)
        self.assertNotIn("banned by a command", status)
        self.assertIn("web is not running", self.systole("restart web", 1))

    def test_an_interrupted_addition_admits_its_commit(self):
        """The service stays configured, so the command must not say that nothing has changed."""
        self.node.run(f"systole service add slow --agent Delay,startdelay=5,stopdelay=0,mondelay=0 --force {FORCED}"
                      " >/srv/said 2>&1 & until grep -q Committed /srv/said; do sleep 0.1; done; kill $!; wait")
        self.assertIn("Interrupted. The work is incomplete.", self.node.run("cat /srv/said").stdout)

    def test_a_running_group_is_not_deleted_without_its_order(self):
        """Only `service remove` stops it first."""
        self.systole("service add two --agent Dummy --agent Dummy,fake=2 --force")
        self.assertIn("stop in no order; use systole service remove", self.systole("undo", 3))
        self.assertNotEqual(self.where("two-Dummy"), [])
        self.assertIn("a part of the cluster", self.systole("service add own --unit corosync.service --force", 1))
