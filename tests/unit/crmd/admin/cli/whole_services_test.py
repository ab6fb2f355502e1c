#!/usr/bin/python3
"""The verbs, the status and what-if treat a group and its companions as one service. They run on a file.

The variable SYSTOLE names the program.
"""

import json
import os
import pathlib
import re
import unittest
from unittest import mock

import jsonschema
from changes_test import CIB, FileTest

SCHEMAS = pathlib.Path(__file__).resolve().parents[5] / "schemas/api"
DEGRADED, DOWN = 1, 2


def pairs(tag, owner, name, value):
    """A set with one value."""
    return f'<{tag} id="{owner}-{tag}"><nvpair id="{owner}-{name}" name="{name}" value="{value}"/></{tag}>'


RESOURCES = f"""<group id="db"><primitive id="db-mount" class="systemd" type="srv.mount"/>
<primitive id="db-address" class="ocf" provider="heartbeat" type="IPaddr2">
{pairs("instance_attributes", "db-address", "ip", "192.0.2.1")}</primitive></group>
<clone id="db-mirror">{pairs("meta_attributes", "db-mirror", "promotable", "true")}
<primitive id="db-drbd" class="ocf" provider="systole" type="mirror">{pairs("instance_attributes", "db-drbd", "resource", "disk")}
<operations><op id="db-monitor" name="monitor" interval="7s"/></operations></primitive></clone>
<clone id="db-needs"><primitive id="db-reach" class="ocf" provider="systole" type="reach"/></clone>"""
CONSTRAINTS = '<rsc_colocation id="on-disk" rsc="db" with-rsc="db-mirror" with-rsc-role="Promoted" score="INFINITY"/>'


class ServiceTest(FileTest):
    """The service db runs on node a, and has two companions."""

    def setUp(self):
        super().setUp()
        self.load(RESOURCES, CONSTRAINTS)

    def load(self, resources, constraints):
        """Replaces the file, and starts its resources."""
        text = CIB.replace("</resources><constraints/>", f"{resources}</resources><constraints>{constraints}</constraints>")
        for name, score in (("a", 20), ("b", 10)):
            text = text.replace(f'uname="{name}"/>',
                                f'uname="{name}">{pairs("instance_attributes", name, "master-db-drbd", score)}</node>')
        self.file.write_text(text)
        self.simulate()

    def simulate(self, options=""):
        """Records the results of the planned actions."""
        self.run_tool(f"crm_simulate -Q -S -x cib.xml -O cib.xml {options}")

    def fail_mirror(self):
        """The monitor finds the second copy stopped."""
        self.run_tool("crm_simulate -Q -x cib.xml -i db-drbd_monitor_7000@b=7 -I cib.xml")

    def report(self, command, code, options=""):
        """The JSON of a command, checked against its schema."""
        document = json.loads(self.run_tool(f"systole {command} --output-as=json {options}", code))
        jsonschema.validate(document, json.loads((SCHEMAS / f"{command}-1.schema.json").read_text()))
        return document

    def in_maintenance(self):
        """The ids of the resources and nodes that have the attribute, and None for the cluster."""
        return [owner for name in ("maintenance-mode", "maintenance")
                for owner in self.values(f"nvpair[@name='{name}'][@value='true']/../..", "id")]


class Verbs(ServiceTest):
    """Which verbs include the companions."""

    def test_maintenance_covers_the_companions(self):
        """The cluster does not recover the mirror meanwhile."""
        self.change("maintenance on db")
        self.assertEqual(self.in_maintenance(), ["db", "db-mirror", "db-needs"])
        self.fail_mirror()
        self.assertEqual(self.report("status", DEGRADED)["planned_actions"], [])
        self.change("maintenance off db")
        self.assertEqual(self.in_maintenance(), [])

    def test_cleanup_covers_the_companions(self):
        """That of a member does not."""
        self.fail_mirror()
        self.assertIn("failures db-drbd on b", self.run_tool("systole cleanup db --dry-run", 2))
        self.assertNotIn("failures db-drbd", self.run_tool("systole cleanup db-mount --dry-run"))

    def test_stop_leaves_the_mirror_running_and_start_starts_it(self):
        """The service could not start without it."""
        self.change("stop db")
        self.assertEqual(self.values("nvpair[@name='target-role']/../..", "id"), ["db"])
        self.change("stop db-mirror")
        self.change("start db")
        self.assertEqual(self.values("nvpair[@name='target-role']"), [])

    def test_an_agent_that_shares_data_is_never_stateless(self):
        """Without a fence device, only a stateless resource starts elsewhere."""
        for agent, code, nodes in (('class="systemd" type="proxy"', DEGRADED, ["a"]),
                                   ('class="systemd" type="srv.mount"', DOWN, ["b"]),
                                   ('class="ocf" provider="heartbeat" type="LVM-activate"', DOWN, ["b"])):
            self.load(f'<primitive id="x" {agent}>{pairs("meta_attributes", "x", "stateless", "true")}</primitive>',
                      '<rsc_location id="on-b" rsc="x" node="b" score="10"/>')
            self.run_tool("""cibadmin --delete-all --force --xpath '//*[@id="power"]'""")
            self.simulate("--node-fail b")
            self.assertEqual(self.report("status", code)["services"][0]["nodes"], nodes, agent)


class Plans(ServiceTest):
    """A plan says what will happen. The group web starts after the clone helpers, and cache runs with web."""

    def setUp(self):
        super().setUp()
        unit = '<primitive id="{0}" class="systemd" type="{0}"/>'.format
        self.load(f'<group id="web">{unit("address")}{unit("server")}</group>'
                  f'<clone id="helpers">{unit("helper")}</clone>{unit("cache")}',
                  '<rsc_colocation id="with" rsc="cache" with-rsc="web" score="INFINITY"/>'
                  '<rsc_order id="order" first="helpers" then="web"/>')

    def create(self, resource):
        """Adds a resource in XML."""
        self.run_tool("cibadmin --create --scope resources --xml-pipe", text=resource)

    def plan(self, words, code):
        """The JSON of a dry run."""
        return json.loads(self.run_tool(f"systole {words} --dry-run --output-as=json", code))

    def test_a_stop_lists_only_stops(self):
        """What needs the resource stops with it, which is no reason for an objection."""
        for words in ("stop helpers", "stop helper", "set helpers target-role=Stopped"):
            plan = self.plan(words, 3)
            self.assertEqual({each["kind"] for each in plan["actions"]}, {"stop"}, words)
            self.assertEqual(plan["objections"], [], words)
            self.assertIn("web, helpers, cache stay stopped.", plan["warnings"], words)
        self.assertNotRegex(self.run_tool("systole stop helpers --dry-run", 3), "Start |cannot start")

    def test_a_start_behind_a_stopped_resource_is_objected_to(self):
        """So is the removal of a resource that others need."""
        self.assertIn("could run nowhere", str(self.plan("service remove helpers", 3)["objections"]))
        self.create(f'<primitive id="off" class="systemd" type="off">{pairs("meta_attributes", "off", "target-role", "Stopped")}'
                    "</primitive>")
        self.assertIn("could run nowhere", str(self.plan("service change web --after off", 3)["objections"]))
        self.change("stop helpers web")
        self.simulate()
        self.assertIn("it needs helpers, which is stopped on purpose", str(self.plan("start web", 2)["objections"]))

    def test_a_plan_names_what_stays_stopped(self):
        """After a restart or a move, nothing does. A fence device works without running."""
        self.assertIn("web, helpers, cache stay stopped.", self.plan("drain a b", 3)["warnings"])
        self.assertIn("server, cache stay stopped.", self.plan("stop server", 3)["warnings"])
        for words in ("restart web", "move web", "drain a"):
            self.assertNotIn("stopped.", str(self.plan(words, 3)["warnings"]), words)

    def test_the_last_fence_device_is_not_stopped_without_force(self):
        """A second device makes the first one dispensable."""
        for words in ("stop power", "set power target-role=Stopped"):
            self.assertEqual(self.plan(words, 2)["objections"], [f"{node} could no longer be fenced" for node in "ab"], words)
        self.assertEqual(self.plan("move power", 3)["objections"], [])
        self.create('<primitive id="spare" class="stonith" type="fence_none"/>')
        self.assertEqual(self.plan("stop power", 2)["objections"], [])

    def test_the_recovery_of_another_service_is_no_interruption_of_the_change(self):
        """It needs no consent either."""
        self.run_tool("crm_simulate -Q -x cib.xml -i cache_monitor_7000@a=1 -i cache_monitor_7000@b=1 -I cib.xml")
        plan = self.plan("set helpers priority=1", 2)
        self.assertEqual(plan["actions"], [])
        self.assertIn("Apart from this change, the cluster has work to do for cache.", plan["warnings"])


class Files(ServiceTest):
    """What a file does to a maintenance."""

    def save(self, name):
        """Exports the configuration."""
        self.run_tool(f"systole config show --output-to {name}")

    def test_a_file_neither_ends_nor_repeats_the_maintenance_of_the_command(self):
        """One file was saved before it, and one during it."""
        self.save("before.xml")
        self.change("maintenance on db b")
        self.change("maintenance on")
        self.save("during.xml")
        output = self.change("apply before.xml")
        for text in ("No changes", "of db continues", "of node b continues", "of the cluster continues"):
            self.assertIn(text, output)
        self.assertEqual(self.in_maintenance(), [None, "2", "db", "db-mirror", "db-needs"])
        self.change("maintenance off db b")
        self.change("maintenance off")
        self.change("apply during.xml")
        self.assertEqual(self.in_maintenance(), [])

    def test_a_file_that_says_false_ends_it_with_the_companions(self):
        """The command has replaced the file's own value."""
        self.run_tool("crm_resource --resource db --meta --set-parameter maintenance --parameter-value false")
        self.save("false.xml")
        self.change("maintenance on db")
        self.change("apply false.xml")
        self.assertEqual(self.in_maintenance(), [])

    def test_a_patch_and_the_editor_end_it(self):
        """Both remove it on purpose."""
        (self.folder / "before.xml").write_text(self.file.read_text())
        self.change("maintenance on b")
        (self.folder / "patch.xml").write_text(self.run_tool("crm_diff --no-version -o cib.xml -n before.xml", 1))
        self.change("apply patch.xml")
        self.assertEqual(self.in_maintenance(), [])
        self.change("maintenance on b")
        with mock.patch.dict(os.environ, VISUAL="sed -i /maintenance/d"):
            self.change("config edit --syntax xml")
        self.assertEqual(self.in_maintenance(), [])

    def test_a_file_ends_what_another_tool_or_a_file_began(self):
        """A raw copy of the CIB has the mark, but does not pass it on."""
        self.save("before.xml")
        self.change("maintenance on db")
        (self.folder / "raw.xml").write_text(self.file.read_text())
        self.change("maintenance off db")
        self.change("apply raw.xml")
        self.assertIn("No changes", self.change("apply raw.xml"))
        self.run_tool("crm_attribute --name maintenance-mode --update true")
        self.assertEqual(self.in_maintenance(), [None, "db", "db-mirror", "db-needs"])
        self.change("apply before.xml")
        self.assertEqual(self.in_maintenance(), [])


class MirrorInServicesFile(ServiceTest):
    """A service with a mirror and a needed host, in the form that `service add` gives it."""

    def setUp(self):
        super().setUp()

        def primitive(name, agent, **parameters):
            values = "".join(f'<nvpair id="{name}-{key}" name="{key}" value="{value}"/>' for key, value in parameters.items())
            return (f'<primitive id="{name}" class="ocf" provider="systole" type="{agent}">'
                    f'<instance_attributes id="{name}-parameters">{values}</instance_attributes></primitive>')

        def location(name, resource, score, attribute, test, *values):
            terms = "".join(f'<expression id="{name}-{value}" attribute="{attribute}" operation="{test}" value="{value}"/>'
                            for value in values)
            rule = f'<rule id="{name}-rule" score="{score}">{terms}</rule>'
            return f'<rsc_location id="{name}" rsc="{resource}">{rule}</rsc_location>'

        mount = primitive("db-mount", "filesystem", device="/dev/drbd0", directory="/srv/db", fstype="ext4",
                          options="data=journal")
        self.load(f"""<group id="db">{mount}</group>
            <clone id="db-mirror">{pairs("meta_attributes", "db-mirror", "promotable", "true")}
            {primitive("db-drbd", "mirror", resource="db", nodes="a b")}</clone>
            <clone id="db-needs">{primitive("db-reach", "reach", hosts="router", attribute="db-needs")}</clone>""",
                  CONSTRAINTS.replace("on-disk", "db-with-db-mirror")
                  + location("db-mirror-nodes", "db-mirror", "-INFINITY", "#uname", "ne", "a", "b")
                  + location("db-needs-reachable", "db-mount", 10000, "db-needs", "eq", "reachable"))

    def test_the_file_has_the_mount_option(self):
        """The parameters that follow from the mirror are not in it."""
        lines = self.run_tool("systole config show --services").splitlines()
        self.assertEqual([line.strip() for line in lines if " parameter " in line], ["parameter options: data=journal"])

    def test_a_renamed_service_keeps_its_mirror(self):
        """Only the probe of the needed host restarts, because its attribute changes."""
        (self.folder / "new.yaml").write_text(self.run_tool("systole config show --services").replace("  db:", "  sql:"))
        self.assert_rejected("apply new.yaml", "to rename the service, add --prune")
        self.assert_rejected("apply new.yaml --prune --yes", "the constraint names 'db")
        text = (self.folder / "new.yaml").read_text()
        (self.folder / "new.yaml").write_text(re.sub(r'="db(-mirror|-needs|)"', r'="sql\1"', text))
        self.assertNotRegex(self.change("apply new.yaml --prune"), r"(Stop|Restart|Demote|Move) db-(mount|drbd)")
        self.assertEqual(self.values("resources/*", "id"), ["power", "sql", "sql-mirror", "sql-needs"])
        self.assertEqual(self.values("constraints/*", "id"), ["sql-with-sql-mirror", "sql-mirror-nodes", "sql-needs-reachable"])
        self.assertEqual(self.values("nvpair[@name='attribute']") + self.values("expression[@value='reachable']", "attribute"),
                         ["sql-needs"] * 2)
        printed = self.run_tool("systole config show --services")
        for text in ("  sql:\n    mirror: /dev/drbd0,/srv/db\n    needs: router\n", "options: data=journal"):
            self.assertIn(text, printed)
        self.assertIn("No changes", self.run_tool("systole plan new.yaml --prune"))
        self.assertIn("with the old name db", self.change("service remove sql --force"))


class Screens(ServiceTest):
    """A service is one row of the status, and one column of what-if."""

    def test_the_status_has_one_row_with_the_problems_of_the_companions(self):
        """The mirror's name differs from that of the service."""
        self.run_tool("crm_attribute --node a --name systole-mirror-disk --update current")
        self.run_tool("crm_attribute --node b --name systole-mirror-disk --update current")
        self.assertRegex(self.run_tool("systole status"),
                         r"NOTES\nok +db +running +a +192.0.2.1 +current +unknown +no report from the observer of a\n\n")
        self.run_tool("crm_attribute --node b --name systole-mirror-disk --update 'syncing 40'")
        self.assertRegex(self.run_tool("systole status", DEGRADED),
                         r"\nwarning +db .* b syncing, 40 % +not ready +mirror not current")
        self.fail_mirror()
        status = self.report("status", DEGRADED)
        (service,) = status["services"]
        self.assertEqual((service["companions"], service["mirror"]), (["db-mirror", "db-needs"], "disk"))
        self.assertIn("operation_failed", [status["problems"][index]["kind"] for index in service["problems"]])

    def test_the_row_names_a_member_that_is_stopped_on_purpose(self):
        """The other members run, but the service may serve nobody."""
        self.change("stop db-address")
        self.simulate()
        self.assertEqual(self.report("status", 0)["services"][0]["notes"], "db-address stopped (disabled)")

    def test_what_if_has_one_column(self):
        """The loss of the second copy does not affect the service."""
        (self.folder / "corosync.conf").write_text(
            "totem {\nversion: 2\n}\nquorum {\nprovider: corosync_votequorum\ntwo_node: 1\n}\nnodelist {\n"
            + "".join(f"node {{\nname: {name}\nnodeid: {number}\nring0_addr: 192.0.2.1{number}\n}}\n"
                      for number, name in enumerate("ab", 1)) + "}\n")
        options = "--failures node --corosync-conf corosync.conf"
        self.assertRegex(self.run_tool(f"systole what-if {options}"),
                         r"Failure +db\n\(none\) +a\na fails +-> b\nb fails +stays\n")
        self.assertRegex(self.run_tool(f"systole what-if {options} --wide"), r"db-mount +db-address +db-mirror +db-needs\n")
        report = self.report("what-if", 0, options)
        self.assertEqual((len(report["resources"]), report["services"]), (4, [{"id": "db", "nodes": ["a"], "promoted": []}]))
        self.change("stop db")
        self.assertRegex(self.run_tool(f"systole what-if {options}"), r"Failure +db-mirror +db-needs\n")


if __name__ == "__main__":
    unittest.main()
