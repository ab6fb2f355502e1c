"""crm_resource restarts and cleans what people name, with all that hangs on it."""

import xml.etree.ElementTree as ET

from tests.harness import lab as labs
from tests.harness.cluster import ClusterTest, configuration, dummy


def slow(name, parameter, seconds, role="Started"):
    """XML of a primitive that takes its time for one operation."""
    return (f'<primitive id="{name}" class="ocf" provider="heartbeat" type="Delay"><meta_attributes id="{name}-ma">'
            f'<nvpair id="{name}-r" name="target-role" value="{role}"/></meta_attributes><instance_attributes id="{name}-ia">'
            f'<nvpair id="{name}-s" name="startdelay" value="0"/><nvpair id="{name}-e" name="stopdelay" value="0"/>'
            f'<nvpair id="{name}-m" name="mondelay" value="0"/></instance_attributes><operations>'
            f'<op id="{name}-start" name="start" interval="0" timeout="60s"/>'
            f'<op id="{name}-stop" name="stop" interval="0" timeout="60s"/></operations></primitive>'
            ).replace(f'name="{parameter}" value="0"', f'name="{parameter}" value="{seconds}"')


class Restart(ClusterTest):

    def setUp(self):
        quick = '<op id="{0}" name="{1}" interval="0" timeout="2s"/>'
        address = dummy("address").replace(
            "<operations>", "<operations>" + quick.format("a-start", "start") + quick.format("a-stop", "stop"))
        many = ('<clone id="many"><meta_attributes id="many-m"><nvpair id="many-u" name="globally-unique" value="true"/>'
                f'</meta_attributes>{dummy("one", "ocf:pacemaker:Dummy")}</clone>')
        self.load(configuration(
            address + slow("database", "stopdelay", 9) + slow("other", "startdelay", 12, "Stopped") + many,
            '<rsc_location id="there" rsc="address" node="node2" score="50"/>'
            '<rsc_colocation id="with" rsc="database" with-rsc="address" score="INFINITY"/>'
            '<rsc_order id="after" first="address" then="database"/>'))
        self.wait_where("database", ["node2"])
        self.first = self.lab.nodes[0]
        self.settle()

    def role(self):
        return self.first.run("crm_resource --resource address --meta --get-parameter target-role").stdout

    def test_what_depends_on_the_resource_has_its_time(self):
        done = self.first.run("crm_resource", "--restart", "--resource", "address")
        self.assertIn("Waiting for 2 resources to stop:\n * address\n * database\n", done.stdout)
        self.assertEqual((self.where("address"), self.where("database")), (["node2"], ["node2"]))
        self.assertIn("not found", self.role())

    def test_a_slow_start_elsewhere_does_not_count(self):
        self.first.run("crm_resource --resource other --meta --set-parameter target-role --parameter-value Started")
        labs.wait_until(lambda: "other_start_0" in self.first.run("cibadmin", "--query", "--scope", "status").stdout, 20,
                        "the start has begun")
        self.first.run("crm_resource", "--restart", "--resource", "address")
        self.assertEqual(self.where("address"), ["node2"])

    def test_nothing_stays_stopped_when_somebody_ends_the_tool(self):
        done = self.first.run("timeout", "--signal", "INT", "2", "crm_resource", "--restart", "--resource", "address", check=False)
        self.assertEqual(done.returncode, 124, done.stdout)
        self.assertIn("not found", self.role())
        self.wait_where("database", ["node2"])

    def test_nothing_stays_stopped_when_the_controller_ends_meanwhile(self):
        done = self.first.run(
            "crm_resource --restart --resource address & sleep 2; kill -9 $(pidof pacemaker-controld); wait $!", check=False)
        self.assertEqual(done.returncode, 0, done.stdout)
        self.assertIn("not found", self.role())
        self.wait_where("database", ["node2"])

    def test_failures_of_a_numbered_instance_are_forgotten(self):
        place = self.where("one:0")[0]

        def count():
            return self.first.run("crm_failcount", "--query", "--quiet", "--resource", "one:0", "--node", place).stdout.strip()

        self.first.run("crm_resource", "--fail", "--resource", "one:0", "--node", place)
        labs.wait_until(lambda: count() == "1", 20, "the failure is counted")
        self.first.run("crm_resource", "--cleanup", "--resource", "one:0", "--node", place)
        labs.wait_until(lambda: count() == "0", 20, "the failure is forgotten")


class RestartOfMany(ClusterTest):
    """Restarts of resources that consist of others, or that others of many instances need."""

    def setUp(self):
        def own_role(name):
            return dummy(name, meta=[("target-role", "Started")])

        self.load(configuration(
            f'<group id="several">{own_role("front")}{dummy("middle")}{own_role("back")}</group>'
            f'<clone id="copies">{own_role("copy")}</clone>'
            f'<clone id="servers"><meta_attributes id="servers-m"><nvpair id="servers-max" name="clone-max" value="2"/>'
            f'</meta_attributes>{dummy("server")}</clone><clone id="users">{dummy("user")}</clone>',
            '<rsc_order id="then" first="servers" then="users"/>'))
        self.wait_where("user", ["node1", "node2", "node3"])
        self.first = self.lab.nodes[0]
        self.settle()

    def starts(self, resource):
        """The last calls of the resource's agents to start, by which one sees that there were others."""
        status = ET.fromstring(self.first.run("cibadmin", "--query", "--scope", "status").stdout)
        return {(state.get("uname"), operation.get("call-id")) for state in status.iter("node_state")
                for operation in state.iter("lrm_rsc_op") if operation.get("operation_key") == f"{resource}_start_0"}

    def restart(self, resource, *words):
        done = self.first.run("crm_resource", "--restart", "--resource", resource, *words, timeout=120, check=False)
        self.assertEqual(done.returncode, 0, done.stdout)

    def test_members_with_a_role_of_their_own(self):
        for whole, members in (("several", ["front", "middle", "back"]), ("copies", ["copy"])):
            with self.subTest(whole):
                before = {member: self.starts(member) for member in members}
                self.restart(whole)
                for member in members:
                    self.assertTrue(self.where(member))
                    self.assertFalse(before[member] & self.starts(member))
        roles = self.first.run("cibadmin", "--query", "--scope", "resources").stdout
        self.assertEqual(roles.count('name="target-role" value="Started"'), 3)
        self.assertEqual(roles.count('name="target-role"'), 3)

    def test_dependants_that_restart_in_place(self):
        before = self.starts("user")
        self.restart("servers", "--node", self.where("server")[0])
        self.assertEqual(self.where("user"), ["node1", "node2", "node3"])
        self.assertFalse(before & self.starts("user"))
