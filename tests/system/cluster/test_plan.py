"""systole plan and systole apply on a real cluster: predictions are true, and a change is made completely or not at all."""

import json
import os
import random
import re
import select
import subprocess
import time
import unittest
import xml.etree.ElementTree as ET

from tests.harness import lab as labs
from tests.harness.cluster import FORM_SECONDS, SETTLE_SECONDS, ClusterTest, configuration

CRMSH = labs.SOURCE / "build/crmsh"  # Debian's package, unpacked by ./dev deps

# Keeps its state and a log in /srv, so that the tests need not trust the CIB. /srv/broken-NAME makes a start fail, and
# /srv/held-NAME delays it.
AGENT = """#!/bin/sh
name=${OCF_RESOURCE_INSTANCE%%:*}
state=/srv/active-$name
score() { [ -z "$OCF_RESKEY_CRM_meta_promoted_max" ] || crm_attribute --promotion "$name" "$@" >/dev/null; }
case $1 in
    start)
        while [ -e "/srv/held-$name" ]; do sleep 0.1; done
        [ ! -e "/srv/broken-$name" ] || { echo "ocf-exit-reason:it is broken" >&2; exit 1; }
        score --update 10; echo started >"$state" ;;
    stop) score --delete; rm -f "$state" ;;
    promote) echo promoted >"$state" ;;
    demote) echo started >"$state" ;;
    monitor) [ -e "$state" ] || exit 7; ! grep -q promoted "$state" || exit 8; exit 0 ;;
    meta-data) echo '<resource-agent name="Logged"><version>1.1</version><parameters>
        <parameter name="port"><content type="string"/></parameter><parameter name="password"><content type="string"/></parameter>
        </parameters><actions><action name="start" timeout="20s"/><action name="stop" timeout="20s"/>
        <action name="monitor" timeout="20s" interval="10s"/></actions></resource-agent>'; exit 0 ;;
    *) exit 0 ;;
esac
echo "$1 $name" >>/srv/operations
"""


def pairs(tag, owner, values):
    """XML of an attribute set; nothing if it would be empty."""
    inner = "".join(f'<nvpair id="{owner}-{tag}-{name}" name="{name}" value="{value}"/>' for name, value in values.items())
    return f'<{tag} id="{owner}-{tag}">{inner}</{tag}>' if values else ""


def service(name, role=None, **parameters):
    """XML of a primitive of our agent."""
    return (f'<primitive id="{name}" class="ocf" provider="systole" type="Logged">'
            f'{pairs("instance_attributes", name, parameters)}'
            f'{pairs("meta_attributes", name, {"target-role": role} if role else {})}'
            f'<operations><op id="{name}-monitor" name="monitor" interval="60s" timeout="20s"/></operations></primitive>')


def group(*members):
    """XML of the group "site"."""
    return f'<group id="site">{"".join(members)}</group>'


def clone(name, **meta):
    """XML of a clone of our agent."""
    meta = {key.replace("_", "-"): value for key, value in meta.items()}
    return f'<clone id="{name}-clone">{pairs("meta_attributes", f"{name}-clone", meta)}{service(name)}</clone>'


def location(resource, node, score, role=""):
    """XML of a location constraint."""
    role = f' role="{role}"' if role else ""
    return f'<rsc_location id="{resource}-location" rsc="{resource}" node="{node}" score="{score}"{role}/>'


def whole(resources, constraints="", options=()):
    """A configuration as a user keeps it in a file: without nodes and without the properties that the cluster sets."""
    return configuration(resources, constraints, options, count=0)


# Each edit sets or removes one entry of the configuration; a tuple holds arguments instead.
EDITS = (
    ("add a resource", {"r web": service("web", port=80)}),
    ("prefer a node", {"c web": location("web", "node3", 100)}),
    ("change a parameter", {"r web": service("web", port=81)}),
    ("add a group", {"r site": group(service("address"), service("disk"), service("app"))}),
    ("change the middle of the group", {"r site": group(service("address"), service("disk", port=1), service("app"))}),
    ("colocate", {"c with": '<rsc_colocation id="with" rsc="site" with-rsc="web" score="INFINITY"/>'}),
    ("order", {"c order": '<rsc_order id="order" first="web" then="site"/>'}),
    ("change a secret", {"r web": service("web", port=81, password="hunter2")}),
    ("add a clone", {"r cache": clone("cache")}),
    ("shrink the clone", {"r cache": clone("cache", clone_max=2)}),
    ("add a promotable clone", {"r db": clone("db", promotable="true"), "c db": location("db-clone", "node2", 500, "Promoted")}),
    ("promote elsewhere", {"c db": location("db-clone", "node1", 500, "Promoted")}),
    ("standby", ("--standby", "node3")),
    ("move", ("--move", "web", "node2")),
    ("ban from the preferred node", {"c web": location("web", "node3", "-INFINITY")}),
    ("disable", {"r web": service("web", "Stopped", port=81, password="hunter2")}),
    ("enable", {"r web": service("web", port=81, password="hunter2")}),
    ("remove a member", {"r site": group(service("address"), service("app"))}),
    ("maintenance hides a change", {"o maintenance-mode": "true", "r web": service("web", port=82)}),
    ("leave maintenance", {"o maintenance-mode": None}),
    ("remove the clones", {"r cache": None, "r db": None, "c db": None}),
    ("stop everything", {"o stop-all-resources": "true"}),
)

ACLS = """<acls>
  <acl_role id="switcher">
    <acl_permission id="switcher-read" kind="read" xpath="/cib"/>
    <acl_permission id="switcher-role" kind="write" xpath="//nvpair[@name='target-role']"/>
  </acl_role>
  <acl_target id="ben"><role id="switcher"/></acl_target>
</acls></configuration>"""


class CrmshNode(labs.Node):
    """A node that has crmsh."""

    def programs(self):
        # The node's /usr is an overlay whose lower directories begin with "$LAB_STAGE/usr".
        return {**super().programs(), "LAB_STAGE": f"{CRMSH}/usr:{self.lab.stage}"}


class CrmshLab(labs.Lab):
    """A lab of CrmshNodes."""

    node_class = CrmshNode


class PlanTest(ClusterTest):
    """One cluster for all tests of a class; each test begins with one running resource."""

    @classmethod
    def make_lab(cls):
        return CrmshLab(os.environ.get("LAB_NAME", "test"), os.environ["LAB_STAGE"])

    @classmethod
    def setUpClass(cls):
        if not (CRMSH / "usr").is_dir():
            raise labs.LabError(f"crmsh is not unpacked in {CRMSH}: run ./dev deps")
        super().setUpClass()
        for node in cls.lab.nodes:
            node.install("Logged", AGENT)
            node.run("mount -t tmpfs tmpfs /usr/lib/ocf/resource.d/systole && cp /srv/Logged /usr/lib/ocf/resource.d/systole/")

    def setUp(self):
        self.node = self.lab.nodes[0]
        for node in self.lab.nodes:
            for file in [*(node.directory / "srv").glob("broken-*"), *(node.directory / "srv").glob("held-*")]:
                file.unlink()
        self.load(configuration(service("web", port=80), location("web", "node1", 100)))
        self.settle()

    def file(self, text, name="new.xml", node=None):
        """Writes a file on a node and returns its path there."""
        ((node or self.node).directory / "srv" / name).write_text(text)
        return f"/srv/{name}"

    def web(self, **parameters):
        """The first configuration with other parameters."""
        return whole(service("web", **parameters), location("web", "node1", 100))

    def systole(self, status, *words, answer="", prefix=()):
        """Runs systole after the words of `prefix`, checks its exit status (None: 2 or 3) and returns the finished process."""
        done = subprocess.run(self.node.command(*prefix, "systole", *words), input=answer, capture_output=True, text=True,
                              timeout=2 * SETTLE_SECONDS, check=False)
        self.assertIn(done.returncode, (2, 3) if status is None else (status,), f"{words}\n{done.stdout}{done.stderr}")
        return done

    def apply(self, *words, status=0):
        """Applies a change without asking and returns the report."""
        return json.loads(self.systole(status, "apply", "--yes", "--allow-interruption", "--output-as=json", *words).stdout)

    def ask(self, *words, node=None):
        """Starts systole apply and returns the process when it has asked its question."""
        process = subprocess.Popen((node or self.node).command("systole", "apply", *words), text=True,  # pylint: disable=consider-using-with
                                   stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        self.assertTrue(select.select([process.stderr], [], [], SETTLE_SECONDS)[0], "apply asks")
        self.assertIn(b"[y/N]", os.read(process.stderr.fileno(), 4096))
        return process

    def current(self):
        """The text of the configuration."""
        return self.node.run("cibadmin", "--query", "--scope", "configuration").stdout

    def active(self):
        """What runs where by the agents' own files, as sorted triples of resource, node and whether it is promoted."""
        return sorted((file.name.removeprefix("active-"), node.name, file.read_text() == "promoted\n")
                      for node in self.lab.nodes for file in (node.directory / "srv").glob("active-*"))

    def take_operations(self):
        """The starts and stops that the agents have logged since the last call, as sorted triples."""
        found = []
        for node in self.lab.nodes:
            log = node.directory / "srv/operations"
            found += [(*line.split(), node.name) for line in (log.read_text().splitlines() if log.exists() else ())]
            log.write_text("")
        return sorted(entry for entry in found if entry[0] in ("start", "stop"))

    def assert_true_prediction(self, words):
        """Plans and applies a change, and compares the plan with what the agents did."""
        self.take_operations()
        before = [entry[:2] for entry in self.active()]
        planned = self.systole(None, "plan", "--output-as=json", *words)
        self.assertNotIn("hunter2", planned.stdout)
        plan = json.loads(planned.stdout)
        self.assertEqual(self.apply("--expect", plan["id"], *words)["result"], "settled")
        self.assertEqual(self.active(), sorted((entry["resource"], entry["node"], entry["promoted"])
                                               for entry in plan["placement"] if entry["resource"] != "fencing"))
        expected = []
        for action in plan["actions"]:
            resource = action["resource"].split(":")[0]
            if resource == "fencing" or action["blocked"]:
                continue
            if action["kind"] in ("stop", "restart", "move"):
                expected.append(("stop", resource, action["from_node"] or action["node"]))
            # The promotion of a stopped instance includes its start.
            was_stopped = (resource, action["node"]) not in before
            if action["kind"] in ("start", "restart", "move") or (action["kind"] == "promote" and was_stopped):
                expected.append(("start", resource, action["node"]))
        operations = self.take_operations()
        self.assertEqual(operations, sorted(expected))
        if any(entry[0] == "stop" for entry in operations):
            self.assertEqual(planned.returncode, 3)
        self.systole(0, "plan", *words)


class PlanAndApply(PlanTest):
    """All tests share one cluster, because its start takes longer than most of them."""

    def test_the_cluster_ends_as_planned_for_each_edit(self):
        """The agents start and stop exactly what the plan lists, and a second plan finds no change."""
        self.apply(self.file(whole("")))
        entries = {}
        for name, edit in EDITS:
            words = edit
            if isinstance(edit, dict):
                entries = {key: value for key, value in {**entries, **edit}.items() if value is not None}
                part = {kind: {key[2:]: value for key, value in entries.items() if key[0] == kind} for kind in "rco"}
                words = [self.file(whole("".join(part["r"].values()), "".join(part["c"].values()), part["o"].items()))]
            with self.subTest(name):
                self.assert_true_prediction(words)
        self.assertEqual(self.online(), ["node1", "node2", "node3"])
        self.assertIn("dc-version", self.current())

    def test_an_interruption_needs_consent_and_shows_its_downtime(self):
        """--yes alone refuses a restart, no is no, and the history supplies the expected downtime."""
        before = self.current()
        path = self.file(self.web(port=81))
        self.assertIn("--allow-interruption", self.systole(3, "apply", "--yes", path).stderr)
        self.systole(1, "apply", path, answer="n\n")
        self.systole(1, "apply", path, answer="")
        self.systole(1, "apply", "--yes", "--allow-interruption", "--expect", "0123456789ab", path)
        self.assertEqual(self.current(), before)
        self.assertIn("settled as predicted", self.systole(0, "apply", path, answer="y\n").stdout)
        self.assertEqual(self.apply(path)["result"], "unchanged")
        path = self.file(self.web(port=82))
        labs.wait_until(lambda: re.search(r"Restart web on node1: .*\(down for about ", self.systole(3, "plan", path).stdout),
                        FORM_SECONDS, "the plan shows a downtime")

    def test_of_two_concurrent_calls_one_wins(self):
        """Both have shown their plans and are answered at once, on different nodes."""
        nodes = self.lab.nodes[:2]
        calls = [self.ask("--no-wait", self.file(self.web(port=81 + n), node=node), node=node) for n, node in enumerate(nodes)]
        for call in calls:
            call.stdin.write("y\n")
            call.stdin.flush()
        errors = [call.communicate(timeout=SETTLE_SECONDS)[1] for call in calls]
        self.assertEqual(sorted(call.returncode for call in calls), [0, 1], errors)
        winner = [call.returncode for call in calls].index(0)
        self.assertIn(f"root on node{winner + 1} (systole apply) changed the configuration", errors[1 - winner])
        self.wait_for_replicas()
        self.assertIn(f'value="{81 + winner}"', self.current())

    def test_status_changes_count_only_if_they_change_the_plan(self):
        """A stream of attribute updates and a cleanup do not matter, but a node that goes into standby does."""
        call = self.ask(self.file(self.web(port=81)))
        self.node.run("crm_resource", "--refresh", "--resource", "fencing")
        self.settle()
        self.file("", "busy")
        updates = 'n=0; while [ -e /srv/busy ]; do attrd_updater --name load --update $((n += 1)); done'
        with subprocess.Popen(self.node.command("sh", "-c", updates)):
            try:
                labs.wait_until(lambda: 'name="load"' in self.node.run("cibadmin", "--query").stdout, FORM_SECONDS,
                                "updates arrive")
                call.stdin.write("y\n")
                call.stdin.flush()
                labs.wait_until(lambda: call.poll() is not None or 'value="81"' in self.current(), SETTLE_SECONDS,
                                "apply commits")
            finally:
                (self.node.directory / "srv/busy").unlink()
        output = call.communicate(timeout=SETTLE_SECONDS)
        self.assertEqual(call.returncode, 0, output)

        call = self.ask(self.file(self.web(port=82)))
        standby = ("crm_attribute", "--node", "node1", "--lifetime", "reboot", "--name", "standby")
        self.node.run(*standby, "--update", "on")
        self.addCleanup(self.node.run, *standby, "--delete")
        labs.wait_until(lambda: self.where("web") in (["node2"], ["node3"]), SETTLE_SECONDS, "web has left node1")
        self.assertIn("no longer: Restart web on node1", call.communicate("y\n", timeout=SETTLE_SECONDS)[1])
        self.assertEqual(call.returncode, 1)
        self.assertIn('value="81"', self.current())

    def test_a_killed_call_has_changed_everything_or_nothing(self):
        """The kill comes at random times around the commit, and once after it."""
        def generation(number):
            return self.file(whole("".join(service(f"r{n}", "Stopped", port=number) for n in range(30))))

        def ports():
            return {pair.get("value") for pair in ET.fromstring(self.current()).iter("nvpair") if pair.get("name") == "port"}
        self.apply(generation(0))
        outcomes = set()
        for number, delay in enumerate([None, *(random.uniform(0, 0.03) for _ in range(6)), "committed"], 1):
            call = self.ask(generation(number))
            (pid,) = self.node.pids("systole")
            before = ports()
            if delay is not None:
                call.stdin.write("y\n")
                call.stdin.flush()
                if delay == "committed":
                    next(line for line in call.stdout if line.startswith("Committed"))
                else:
                    time.sleep(delay)
            self.node.run("sh", "-c", f"kill -9 {pid}", check=False)
            call.wait(SETTLE_SECONDS)
            self.settle()
            self.assertIn(ports(), (before, {str(number)}), f"killed after {delay}")
            outcomes.add(ports() == before)
        self.assertEqual(outcomes, {True, False})

    def test_a_failed_or_slow_start_is_reported(self):
        """The report names the failure and where the resource ended up instead."""
        self.file("", "broken-app")
        report = self.apply(self.file(whole(service("app"), location("app", "node1", 100))), status=4)
        self.assertEqual(report["differences"][0], "start of app on node1 failed: it is broken")
        self.assertRegex("\n".join(report["differences"]), "app is on node[23]; predicted: on node1")

        self.file("", "held-slow")
        report = self.apply("--timeout", "300ms", self.file(whole(service("slow"), location("slow", "node1", 100))), status=5)
        self.assertEqual((report["result"], report["changed"]), ("timeout", True))

    def hold_a_start(self):
        """The cluster stays busy with a start on node3, until the test removes the file that this returns."""
        self.file("", "held-slow", self.lab.nodes[2])
        slow = service("slow").replace("<operations>", '<operations><op id="slow-start" name="start" interval="0" timeout="1h"/>')
        self.load(configuration(service("web", port=80) + slow + service("later"),
                                location("web", "node1", 100) + location("slow", "node3", "INFINITY")
                                + '<rsc_order id="order" first="slow" then="later"/>'))
        pending = "//lrm_resource[@id='slow']/*[@operation='start'][@op-status='-1']"
        labs.wait_until(lambda: self.node.run("cibadmin", "--query", "--xpath", pending, check=False).returncode == 0,
                        SETTLE_SECONDS, "the start has begun")
        return self.lab.nodes[2].directory / "srv/held-slow"

    def expect_settled(self, line):
        """Runs a command that has an effect, and must not wait for the held start or tell of it."""
        report = json.loads(self.systole(0, *line.split(), "--yes", "--allow-interruption", "--timeout=20s",
                                         "--output-as=json").stdout)
        self.assertEqual(report["result"], "settled", line)
        self.assertNotIn("later", [each["resource"] for each in report["plan"]["actions"]], line)

    def test_a_command_waits_only_for_its_own_actions_and_names_them(self):
        """The stop of web is complete while another start lasts. A command for that start waits for it."""
        held = self.hold_a_start()
        self.expect_settled("stop web")
        self.assertEqual(self.active(), [])
        with subprocess.Popen(self.node.command("systole", "start", "later", "--yes"), stdout=subprocess.PIPE, text=True) as call:
            try:
                self.assertRegex(next(line for line in call.stdout if "Waiting for" in line), "Start later .*waits for .*slow")
                # Neither command takes the operations of the other for a surprise.
                self.expect_settled("start web")
            finally:
                held.unlink()
            self.assertIn("start of later", call.stdout.read())
        self.assertEqual(call.returncode, 0)

    @unittest.skipUnless(os.environ.get("LAB_LONG"), "a long test: set LAB_LONG=1")
    def test_no_command_waits_for_the_start_of_another_service(self):
        """Each has done its own work when it returns."""
        self.hold_a_start()
        self.node.run("crm_attribute --type rsc_defaults --name resource-stickiness --update 1000")
        for line, nodes in (("move web node2", ["node2"]), ("restart web", ["node2"]), ("drain node2", ["node1"]),
                            ("resume node2", ["node1"]), ("set web port=81", ["node1"]), ("maintenance on web", ["node1"]),
                            ("maintenance off web", ["node1"]), ("stop web", []), ("undo", ["node1"]),
                            ("service add app --agent ocf:systole:Logged --force", ["node1"]),
                            ("service change app --agent ocf:heartbeat:Dummy --force", ["node1"]),
                            ("service remove app", ["node1"]), ("apply --move web node2", ["node2"])):
            self.expect_settled(line)
            self.assertEqual([entry[1] for entry in self.active() if entry[0] == "web"], nodes, line)
        self.node.run("crm_resource --fail --resource web --node node2")
        labs.wait_until(lambda: "failures web" in self.node.run("systole cleanup web -n", check=False).stdout, SETTLE_SECONDS,
                        "the failure is recorded")
        self.expect_settled("cleanup web")
        self.assertNotIn("rsc_location id=\"systole-temporary", self.current())

    def revert(self, report, status=0):
        """Reverts the change of a report as soon as the history has it."""
        version = report["cib_version"]
        labs.wait_until(lambda: f"(version {version})" in self.systole(0, "history", "changes").stdout, FORM_SECONDS,
                        f"the history has change {version}")
        return self.systole(status, "apply", "--yes", "--allow-interruption", "--revert", version)

    def test_revert_keeps_later_changes_and_never_writes_a_mask(self):
        """A secret comes from the earlier versions on disk, and without them the revert is refused."""
        def with_app(**parameters):
            return self.file(whole(service("web", **parameters) + service("app"), location("web", "node1", 100)))
        self.apply(self.file(self.web(port=80, password="first")))
        secret = self.apply(self.file(self.web(port=81, password="second")))
        self.apply(with_app(port=81, password="second"))
        self.assertNotRegex(self.revert(secret).stdout, "first|second")
        self.systole(0, "plan", with_app(port=80, password="first"))
        self.assertIn("No changes", self.revert(secret).stdout)

        secret = self.apply(with_app(port=80, password="third"))
        port = self.apply(with_app(port=82, password="third"))
        later = self.apply(with_app(port=83, password="third"))
        self.node.run("rm /var/lib/pacemaker/cib/cib-*.raw*")
        self.assertIn("does not store secrets", self.revert(secret, 1).stderr)
        self.assertIn("was changed again later", self.revert(port, 1).stderr)
        self.revert(later)
        self.revert(port)
        self.systole(0, "plan", with_app(port=80, password="third"))
        self.assertIn("no such change", self.systole(1, "plan", "--revert", "0.99999").stderr)

    def test_a_shadow_and_a_patch_can_be_applied(self):
        """Each of them twice."""
        self.node.run("crm_shadow", "--create", "next", "--batch", "--force")
        self.node.run("cibadmin --query >/srv/old.xml")
        self.node.run("CIB_shadow=next crm_resource --resource web --set-parameter port --parameter-value 81")
        self.node.run("crm_diff --original /srv/old.xml --new /var/lib/pacemaker/cib/shadow.next >/srv/patch.xml", check=False)
        self.assertEqual(self.systole(3, "plan", "--shadow", "next").stdout.splitlines()[-1],
                         self.systole(3, "plan", "/srv/patch.xml").stdout.splitlines()[-1])
        self.assertNotIn("older configuration", self.systole(3, "plan", "--shadow", "next").stdout)
        self.assertEqual([self.apply("/srv/patch.xml")["changed"] for _ in range(2)], [True, False])
        self.apply(self.file(self.web(port=82)))
        self.assertIn("the patch was made for version", self.systole(1, "plan", "/srv/patch.xml").stderr)
        self.assertIn("older configuration", self.systole(3, "plan", "--shadow", "next").stdout)
        self.assertEqual([self.apply("--shadow", "next")["changed"] for _ in range(2)], [True, False])
        self.assertIn('value="81"', self.current())

    def test_crmsh_syntax(self):
        """The real crm converts the file; it removes what the file omits, unless --merge is given."""
        self.node.run("mkdir /var/log/crmsh && mount -t tmpfs tmpfs /var/cache")  # crmsh writes there
        # The nodes share the host's home directory, which crmsh must not change.
        options = {"prefix": ("env", "HOME=/srv")}
        path = self.file('primitive fencing stonith:fence_netns params socket="/run/power/socket" '
                         'pcmk_host_list="node1 node2 node3"\n'
                         "primitive app ocf:systole:Logged params password=hunter2\n"
                         "location app-on-node2 app 100: node2\n", "new.crm")
        self.assertNotIn("does not exist", self.systole(0, "apply", "--yes", "--allow-interruption", path, **options).stdout)
        self.assertEqual(self.active(), [("app", "node2", False)])
        self.assertEqual(self.online(), ["node1", "node2", "node3"])
        self.node.run("sed", "-i", "s/hunter2/******/", path)  # as crm configure show prints it
        self.systole(0, "plan", path, **options)
        self.systole(0, "apply", "--yes", "--merge", self.file("primitive more ocf:systole:Logged\n", "more.crm"), **options)
        self.assertEqual([entry[0] for entry in self.active()], ["app", "more"])
        accent = self.file("primitive more ocf:systole:Logged meta description=café\n", "more.crm")
        self.assertIn("outside ASCII", self.systole(2, "plan", "--merge", accent, **options).stdout)
        self.assertIn("crm refused the file", self.systole(1, "plan", self.file("\nprimitiv x\n", "bad.crm"), **options).stderr)

    def test_access_control(self):
        """A user may plan what it can read, and apply only what it may write."""
        with open(self.node.directory / "etc/passwd", "a", encoding="utf-8") as file:
            file.write("ben:x:4002:4000::/:/bin/sh\neve:x:4003:4000::/:/bin/sh\n")

        def text(role, port):
            content = whole(service("web", role, port=port), options=[("enable-acl", "true")])
            return self.file(content.replace("</configuration>", ACLS))

        ben, eve = (("setpriv", f"--reuid={uid}", "--regid=haclient", "--clear-groups") for uid in (4002, 4003))
        apply = ("apply", "--yes", "--allow-interruption")
        self.apply(text("Started", 80))
        before = self.current()
        self.assertIn("cannot be applied", self.systole(3, "plan", text("Stopped", 81), prefix=ben).stdout)
        self.assertIn("does not allow user ben", self.systole(1, *apply, text("Stopped", 81), prefix=ben).stderr)
        self.assertEqual(self.systole(1, "plan", text("Stopped", 80), prefix=eve).stdout, "")
        self.assertEqual(self.current(), before)
        self.systole(0, *apply, text("Stopped", 80), prefix=ben)
        self.assertEqual(self.active(), [])

    def test_a_conflict_file_can_be_applied(self):
        """node3 makes a provisional change while it is cut off, loses it when it returns, and gets it back."""
        def text(*added):
            return self.file(whole(service("web", port=80) + "".join(service(name, "Stopped") for name in added),
                                   location("web", "node1", 100), [("stonith-enabled", "false")]))
        node1, node3 = self.node, self.lab.nodes[2]
        self.apply(text())
        self.wait_for_replicas()
        node3.link(False)
        self.addCleanup(node3.link, True)
        labs.wait_until(lambda: self.online(node3) == ["node3"] and self.online(node1) == ["node1", "node2"], SETTLE_SECONDS,
                        "node3 is cut off")
        self.settle()
        self.apply(text("winner"))
        self.node = node3
        self.assertTrue(self.apply("--no-wait", text("loser"))["provisional"])
        node3.link(True)
        folder = node3.directory / "var-lib-pacemaker/cib"
        (saved,) = labs.wait_until(lambda: list(folder.glob("conflict-*.xml")), SETTLE_SECONDS, "node3 saves a conflict file")
        self.addCleanup(saved.unlink)
        self.wait_for_coordinator()
        self.settle()
        plan = self.apply(f"/var/lib/pacemaker/cib/{saved.name}")["plan"]
        self.assertEqual([(change["kind"], change["id"]) for change in plan["changes"]],
                         [("removed", "winner"), ("added", "loser")])
        self.assertIn("Delete the conflict file", " ".join(plan["warnings"]))
        self.assertIn('id="loser"', self.current())
