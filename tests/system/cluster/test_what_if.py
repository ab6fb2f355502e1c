"""Each test asks `systole what-if` about a failure, causes it, and compares the real cluster with the prediction."""

import json

import jsonschema

from tests.harness import lab as labs
from tests.harness.cluster import configuration, dummy
from tests.harness.devices import quorum_server
from tests.harness.operated import OPTIONS, OperatedTest
from tests.system.cluster.test_quorum_device import QUORUM as QUORUM_DEVICE
from tests.system.cluster.test_quorum_device import START_DEVICE

STATE = "/run/resource-agents"
LIST_STATES = f'for f in {STATE}/*.state; do [ -f "$f" ] && echo "$f $(cat "$f")"; done; true'
DATABASE = """<clone id="database"><meta_attributes id="database-meta">
  <nvpair id="database-promotable" name="promotable" value="true"/></meta_attributes>
  <primitive id="db" class="ocf" provider="heartbeat" type="Stateful"><operations>
    <op id="db-promoted" name="monitor" interval="1s" role="Promoted"/>
    <op id="db-unpromoted" name="monitor" interval="2s" role="Unpromoted"/>
  </operations></primitive></clone>"""
ACL = ('<acls><acl_role id="reader"><acl_permission id="reads" kind="read" xpath="{}"/></acl_role>'
       '<acl_target id="nobody"><role id="reader"/></acl_target></acls>')
GROUP = f'<group id="web">{dummy("address")}{dummy("server")}</group>'
WEB_WITH_DATABASE = '<rsc_colocation id="web-with-db" rsc="web" with-rsc="database" with-rsc-role="Promoted" score="INFINITY"/>'


def location(resource, node, score):
    """XML of a location constraint."""
    return f'<rsc_location id="{resource}-{node}" rsc="{resource}" node="{node}" score="{score}"/>'


class WhatIfTest(OperatedTest):
    """Compares with the agents' state files and the nodes' power, and not with what the cluster reports."""

    def form_with(self, resources, constraints="", options=(), device=""):
        """Boots all nodes and loads a configuration. `device` is a parameter NAME=VALUE of the fence device."""
        for node in self.lab.nodes:
            node.boot()
        self.wait_for_coordinator()
        text = configuration(resources, constraints, OPTIONS + tuple(options), count=len(self.lab.nodes))
        if device:
            name, value = device.split("=")
            hosts = '<nvpair id="fencing-hosts"'
            text = text.replace(hosts, f'<nvpair id="extra" name="{name}" value="{value}"/>{hosts}')
        self.load(text)
        self.wait_for_start()

    def wait_for_start(self):
        """Until the cluster is idle and all resources run where what-if expects them before any failure."""
        def started():
            self.settle()
            report = self.what_if()
            return report["resources"] and not report["already_down"] and self.observed(report) == self.expected(report, [])
        self.until(started, "all resources run")
        self.wait_for_replicas()

    def what_if(self):
        """The report for the running cluster."""
        done = self.running()[0].run("systole", "what-if", "--pairs", "--output-as=json", check=False)
        self.assertIn(done.returncode, (0, 1), done.stderr)
        report = json.loads(done.stdout)
        jsonschema.validate(report, json.loads((self.lab.stage / "usr/share/systole/schemas/what-if-1.schema.json").read_text()))
        return report

    @staticmethod
    def expected(report, changes):
        """By resource, the nodes on which it runs and those on which it is promoted."""
        places = {each["id"]: (each["nodes"], each["promoted"]) for each in report["resources"]}
        return places | {each["resource"]: (each["nodes"], each["promoted"]) for each in changes}

    def observed(self, report):
        """The same as expected(), from the state files."""
        places = {each["id"]: ([], []) for each in report["resources"]}
        for node in self.lab.nodes:
            try:
                listing = node.run(LIST_STATES, check=False).stdout
            except labs.LabError:
                continue  # It is off.
            for path, *content in map(str.split, listing.splitlines()):
                name = path.removesuffix(".state").split("-")[-1].replace("db", "database")
                places[name][0].append(node.name)
                if content in (["master"], ["Promoted"]):
                    places[name][1].append(node.name)
        return places

    def has_reacted(self, members):
        """Whether each node that is on sees the given members, or only itself, and has nothing left to do."""
        for node in self.running():
            try:
                seen = self.online(node)
                # Until it has noticed the failure, the node may ask a DC that is gone.
                coordinator = self.coordinator(node) or node.name
                idle = "S_IDLE" in node.run("crmadmin", "--timeout=1s", "--status", coordinator, check=False).stdout
            except labs.LabError:
                return False  # It was fenced at this moment.
            if seen != (members if node.name in members else [node.name]) or not idle:
                return False
        return True

    def check(self, description, cause, members, reacted=None):
        """Causes a failure, waits for the predicted end, and returns the effects by resource.

        `members` are the nodes that stay together. `reacted` replaces the wait for an idle cluster."""
        report = self.what_if()
        [failure] = [each for each in report["failures"] if each["description"] == description]
        [outcome] = failure["outcomes"]
        off = set(outcome["fenced"]) | (set() if failure["kind"] == "resource" else set(failure["nodes"]))
        expected = self.expected(report, outcome["changes"])
        cause()

        def state():
            return {node.name for node in self.lab.nodes if not node.is_on()}, self.observed(report)

        try:
            self.until(lambda: (reacted() if reacted else self.has_reacted(members)) and state() == (off, expected), description)
        finally:
            self.assertEqual(state(), (off, expected), description)
        for node in outcome["fenced"]:
            self.assertTrue(self.fence_events(node), f"{node} was fenced")
        return {each["resource"]: each["effect"] for each in outcome["changes"]}

    def break_resource(self, node, file):
        """The state file becomes a dangling link, so the monitor and every later start fail."""
        self.lab.node(node).run("ln", "-sf", "/nonexistent/state", f"{STATE}/{file}.state")


class WhatIfThreeNodes(WhatIfTest):
    """A group with a promoted database, and a resource that may run on node3 only."""

    def setUp(self):
        super().setUp()
        self.form_with(GROUP + DATABASE + dummy("pinned"),
                       location("web", "node1", 100) + location("pinned", "node1", "-INFINITY")
                       + location("pinned", "node2", "-INFINITY") + WEB_WITH_DATABASE)

    def test_resources_fail_and_then_two_nodes(self):
        """The failures add up, and each prediction starts from the state that the last one left."""
        nodes = ["node1", "node2", "node3"]

        def gave_up():
            # The broken state file looks like the predicted stop before a monitor has noticed it.
            count = self.lab.node("node3").run("crm_failcount --query --quiet --resource pinned --node node3").stdout
            return count.strip() == "INFINITY" and self.has_reacted(nodes)
        effects = self.check("pinned cannot run on node3", lambda: self.break_resource("node3", "Dummy-pinned"), nodes, gave_up)
        self.assertEqual(effects, {"pinned": "stops"})
        self.lab.node("node3").run("rm", f"{STATE}/Dummy-pinned.state")
        self.lab.node("node3").run("crm_resource", "--cleanup")
        self.wait_for_start()
        [host] = self.where("server")
        effects = self.check(f"server cannot run on {host}", lambda: self.break_resource(host, "Dummy-server"), nodes)
        self.assertEqual(effects["server"], "moves")
        effects = self.check("node2 and node3 fail", lambda: [node.kill() for node in self.lab.nodes[1:]], ["node1"])
        self.assertEqual(set(effects.values()), {"stops"})

    def test_the_node_of_the_promoted_instance_fails_and_then_the_rest_splits(self):
        """Two of three votes are left after the first failure, so the split leaves no quorum."""
        [host] = self.where("server")
        first, second = [node for node in self.lab.nodes if node.name != host]
        effects = self.check(f"{host} fails", self.lab.node(host).kill, [first.name, second.name])
        self.assertEqual((effects["database"], effects["server"]), ("moves", "moves"))
        report = self.what_if()
        [split] = [each for each in report["failures"] if each["kind"] == "partition"]
        self.assertEqual({each["cause"] for each in split["outcomes"][0]["changes"]}, {"no-quorum"})
        expected = self.expected(report, split["outcomes"][0]["changes"])
        second.link(False)
        self.until(lambda: self.has_reacted([first.name]) and self.observed(report) == expected, "both sides stop")

    def test_a_node_is_isolated(self):
        """The majority fences it."""
        effects = self.check("partition node1 node2 | node3", lambda: self.lab.node("node3").link(False), ["node1", "node2"])
        self.assertEqual(effects["pinned"], "stops")

    def test_a_node_fails_with_its_fence_device(self):
        """Nothing of the lost node may start elsewhere."""
        [host] = self.where("server")
        survivor = next(node for node in self.lab.nodes if node.name != host)

        def cause():
            socket = self.lab.directory / "power/socket"
            socket.rename(socket.with_name("unplugged"))
            self.lab.node(host).kill()

        def failed_twice():
            history = survivor.run("stonith_admin", "--history", host, "--verbose", "--output-as=xml", check=False).stdout
            return history.count('status="failed"') >= 2
        effects = self.check(f"{host} and device fencing fail", cause, [], failed_twice)
        self.assertEqual(effects["server"], "blocked")


class WhatIfTwoNodes(WhatIfTest):
    """two_node gives both sides of a partition quorum."""

    lab_options = {"count": 2, "quorum": "    two_node: 1\n"}

    def split(self, winner):
        """Returns the effects of the partition."""
        return self.check("partition node1 | node2", lambda: self.lab.node("node2").link(False), [winner])

    def test_a_node_fails(self):
        """The survivor has quorum alone."""
        self.form_with(GROUP, location("web", "node1", 100))
        self.assertEqual(self.check("node1 fails", self.lab.node("node1").kill, ["node2"]),
                         {"address": "moves", "server": "moves"})

    def test_access_control_applies(self):
        """A user who may not read the status gets an error, and not a prediction from assumptions."""
        self.form_with(GROUP, options=[("enable-acl", "true")])
        node = self.lab.nodes[0]
        as_nobody = ("setpriv", "--reuid=nobody", "--regid=haclient", "--clear-groups", "systole", "what-if")
        for path, status in ((None, 77), ("/cib/configuration", 77), ("/cib", 1)):
            if path:
                node.run("cibadmin", "--modify", "--allow-create", "--scope", "configuration", "--xml-text", ACL.format(path))
            done = node.run(*as_nobody, check=False)
            self.assertEqual((done.returncode, "node1 fails" in done.stdout), (status, status == 1), done.stderr)

    def test_a_static_delay_decides_the_race(self):
        """The fencing of node2 is delayed, so it wins although the service runs on node1."""
        self.form_with(dummy("service"), location("service", "node1", 100), device="pcmk_delay_base=node2:20s")
        self.assertEqual(self.split("node2"), {"service": "moves"})

    def test_the_nodes_take_turns_without_any_delay(self):
        """The node with the service wins, although nobody has configured that."""
        self.form_with(dummy("service"), location("service", "node1", 100))
        self.assertEqual(self.split("node1"), {})

    def test_the_priority_delay_protects_the_service(self):
        """The node with the service wins."""
        self.form_with(dummy("service", meta=[("priority", "10")]), location("service", "node1", 100),
                       [("priority-fencing-delay", "20s")])
        self.assertEqual(self.split("node1"), {})

    def test_without_fencing_the_service_runs_twice(self):
        """Each side takes the other for dead."""
        self.form_with(dummy("service"), options=[("stonith-enabled", "false")])
        self.assertEqual(self.split("node1"), {"service": "duplicated"})


class WhatIfTieBreaker(WhatIfTest):
    """Only the node with the highest id keeps the quorum."""

    lab_options = {"count": 2, "quorum": "    auto_tie_breaker: 1\n    auto_tie_breaker_node: highest\n"}

    def test_the_tie_breaker_decides_a_partition(self):
        """There is no race."""
        self.form_with(dummy("service"), location("service", "node1", 100))
        effects = self.check("partition node1 | node2", lambda: self.lab.node("node2").link(False), ["node2"])
        self.assertEqual(effects, {"service": "moves"})

    def test_the_tie_breaker_itself_fails(self):
        """The other node cannot go on alone."""
        self.form_with(dummy("service"), location("service", "node1", 100))
        self.assertEqual(self.check("node2 fails", self.lab.node("node2").kill, ["node1"]), {"service": "stops"})


class WhatIfQuorumDevice(WhatIfTest):
    """Two nodes and corosync-qnetd, whose tie breaker is node1."""

    lab_options = {"count": 2, "quorum": QUORUM_DEVICE}

    def test_the_tie_breaker_fails(self):
        """The device gives its vote to the survivor."""
        quorum_server.start(self.lab)
        for node in self.lab.nodes:
            node.install("before-manager", START_DEVICE)
        self.form_with(dummy("service"), location("service", "node1", 100))
        has_vote = "corosync-quorumtool -s | grep -Eq '^Total votes: +3'"
        self.until(lambda: all(node.succeeds(has_vote) for node in self.lab.nodes), "the device votes")
        # The fencers report a missing vote while the nodes start, and withdraw that report up to two seconds late.
        self.until(lambda: "has no vote" not in self.lab.nodes[0].run("cibadmin", "--query").stdout, "no report is left")
        self.assertEqual(self.check("node1 fails", self.lab.node("node1").kill, ["node2"]), {"service": "moves"})
