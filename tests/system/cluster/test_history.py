"""The history on real nodes: what it shows, that every node has it, and that the cluster never depends on it."""

import json
import re
import subprocess
from datetime import datetime
from time import sleep

from tests.harness import flaky, history
from tests.harness import lab as labs
from tests.harness.cluster import configuration, dummy
from tests.harness.operated import OPTIONS, OperatedTest

DATABASE = "/var/lib/pacemaker/history/history.db"
SCHEMA = labs.SOURCE / "schemas/api/history-1.schema.json"
VALIDATE = "import json, sys, jsonschema; jsonschema.validate(json.load(sys.stdin), json.load(open(sys.argv[1])))"
STICKY = (("resource-stickiness", "1000"),)
# An exit reason that tries to be more than text.
HOSTILE = b"'); DROP TABLE events; -- <b>\"x\"</b> \x1b[2J \xff PassWord=hunter2"
ACLS = """<acls>
  <acl_role id="reader">
    <acl_permission id="reader-all" kind="read" xpath="/cib"/>
    <acl_permission id="reader-hidden" kind="deny" xpath="//*[@id='hidden']"/>
  </acl_role>
  <acl_target id="ann"><role id="reader"/></acl_target>
</acls>"""


def prefer(resource, node):
    """A location constraint."""
    return f'<rsc_location id="prefer-{resource}" rsc="{resource}" node="{node}" score="100"/>'


def halfway(first, second):
    """The time between two events, as --at takes it."""
    begin, end = (datetime.fromisoformat(event["time"]) for event in (first, second))
    return (begin + (end - begin) / 2).isoformat(timespec="milliseconds").replace("+00:00", "Z")


class HistoryTest(OperatedTest):
    """Helpers of the tests below."""

    def run_service_on_dc(self):
        """Forms the cluster with a service on the DC, and returns the DC and the other nodes."""
        self.form(resources="")
        leader = self.lab.node(self.coordinator())
        self.load(configuration(dummy("service", meta=STICKY), prefer("service", leader.name), OPTIONS, len(self.lab.nodes)))
        self.wait_where("service", [leader.name])
        self.settle()
        return leader, [node for node in self.lab.nodes if node is not leader]

    def wait_for_same_events(self, nodes):
        """Until the nodes have the same events, which it returns."""
        def same():
            lists = [history.entries(node, "events") for node in nodes]
            return lists[0] if all(events == lists[0] for events in lists) else None
        return self.until(same, "all nodes have the same events")

    def status_at(self, node, time):
        """The JSON of `systole status --at`, once the node has that state."""
        def status():
            done = node.run("systole", "status", "--at", time, "--output-as=json", check=False)
            return json.loads(done.stdout) if done.returncode <= 2 else None
        return self.until(status, f"{node.name} has the state of {time}")

    def only(self, entries):
        """The single entry of a list."""
        self.assertEqual(len(entries), 1, entries)
        return entries[0]

    def validate(self, report):
        """Holds a report against the published schema. Debian's Python has the validator."""
        subprocess.run(["/usr/bin/python3", "-c", VALIDATE, SCHEMA], input=json.dumps(report), text=True, check=True)


class Timeline(HistoryTest):
    """What is recorded, and where."""

    def test_survivor_and_rebooted_node_show_the_same_single_incident(self):
        """The DC dies while it runs a service."""
        leader, (survivor, other) = self.run_service_on_dc()
        before = history.now(survivor)
        leader.kill()
        self.until(lambda: history.recovered(survivor, "--since", before), "the survivor shows the recovery")
        self.settle()
        self.wait_for_same_events([survivor, other])
        after = history.now(survivor)
        incident = self.only(history.entries(survivor, "incidents", "--since", before))
        holder = self.where("service")[0]
        self.assertRegex(incident["summary"], rf"^{leader.name} lost -> fenced by node\d -> service moved to {holder}; "
                         r"service was down [\d.]+ s \(detect 2\.2, decide [\d.]+, fence [\d.]+, start [\d.]+\)$")
        (outage,) = incident["outages"]
        self.assertAlmostEqual(sum(outage["phases"].values()), outage["seconds"])
        decision = self.check_causes(incident, survivor, leader)

        # So that the rebooted node lacks more than a moment.
        labs.run("sleep", "1")
        leader.boot()
        self.wait_for_coordinator()
        self.settle()
        self.wait_for_same_events(self.lab.nodes)
        for node in self.lab.nodes:
            report = history.report(node, "--since", before)
            self.assertEqual((report["incidents"], report["gaps"]), ([incident], []), node.name)
        self.assertIn(incident["summary"], leader.run("systole", "history", "--node", leader.name, "--since", "1h").stdout)

        # Each node dates a state when it applies it, so it may record the loss a moment after the DC's decision.
        lost = halfway(decision, next(event for event in incident["events"] if event["kind"] == "fencing"))
        for node in (survivor, leader):
            self.assertEqual([self.past(node, time, leader.name) for time in (before, lost, after)],
                             [("online", [leader.name]), ("unclean", [leader.name]), ("offline", [holder])])
        self.assertEqual(self.status_at(leader, before)["planned_actions"], [])
        self.assertIn("prefer-service", leader.run("systole", "explain", "--at", before, "service").stdout)
        entry = self.only(history.entries(leader, "availability"))
        self.assertEqual((entry["resource"], entry["outages"], entry["unplanned_seconds"]), ("service", 1, outage["seconds"]))
        for view in ("incidents", "events", "changes", "availability"):
            self.validate(history.report(leader, view))

    def check_causes(self, incident, survivor, leader):
        """The start links to its decision, which this returns, and that links to the loss."""
        by_id = {event["id"]: event for event in incident["events"]}
        start = next(e for e in incident["events"] if e.get("operation") == "start" and e["resource"] == "service")
        decision = by_id[start["cause"]]
        self.assertIn(("Move", "service"), [(step["verb"], step["subject"]) for step in decision["steps"]])
        self.assertEqual(by_id[decision["cause"]]["change"], "lost")
        deciders = {event["node"] for event in history.entries(survivor, "events") if event["kind"] == "decision"}
        self.assertIn(leader.name, deciders, "the decisions of the dead DC have survived")
        return decision

    def past(self, node, time, name):
        """The state of the node `name` and the places of the service at a past time."""
        status = self.status_at(node, time)
        return (next(n["state"] for n in status["nodes"] if n["name"] == name),
                next(r["nodes"] for r in status["resources"] if r["id"] == "service"))

    def test_a_minority_invents_no_outage_and_a_shutdown_names_its_node(self):
        """A clone goes on running in the majority while the minority stops its instance."""
        self.form(resources="")
        self.load(configuration(f'<clone id="all">{dummy("copy")}</clone>', options=(("stonith-enabled", "false"),)))
        self.wait_where("copy", ["node1", "node2", "node3"])
        first, _, alone = self.lab.nodes
        alone.link(False)
        self.until(lambda: self.where("copy", alone) == [], "the minority has stopped its instance")
        alone.link(True)
        self.wait_for_coordinator()
        self.settle()

        def summaries():
            return "\n".join(incident["summary"] for incident in history.entries(first, "incidents", "--resource", "all"))
        minority = r"quorum lost on node3, node\d unreachable, node\d unreachable -> copy stopped on node3\n"
        self.until(lambda: re.search(minority, summaries()), lambda: f"the minority's incident is shown in: {summaries()}")
        alone.stop_manager()
        self.until(lambda: "shutdown requested on node3 -> copy stopped on node3" in summaries(), "the shutdown is shown")
        self.assertEqual(self.only(history.entries(first, "availability"))["outages"], 0)
        self.assertEqual(first.run("systole", "history", "--resource", "cpy", check=False).returncode, 105)

    def test_changes_secrets_access_and_hostile_text(self):
        """A change shows its user and diff; secrets are not stored; ACLs apply; an exit reason stays text."""
        self.form(resources="")
        node = self.lab.nodes[0]
        with open(node.directory / "etc/passwd", "a", encoding="utf-8") as file:
            file.write("ann:x:4001:4000::/:/bin/sh\neve:x:4002:4000::/:/bin/sh\n")
        node.install("flaky", flaky.AGENT)
        node.run("mount -t tmpfs tmpfs /usr/lib/ocf/resource.d/systole && cp /srv/flaky /usr/lib/ocf/resource.d/systole/Flaky")
        text = configuration(dummy("service", "ocf:systole:Flaky") + dummy("hidden"), prefer("service", node.name),
                             OPTIONS + (("enable-acl", "true"),))
        self.load(text.replace("</configuration>", ACLS + "</configuration>"))
        self.wait_where("service", [node.name])
        for name, value in (("Password", "hunter2"), ("snmp_priv_passwd", "hunter2"), ("colour", "red"), ("colour", "blue")):
            node.run("crm_resource", "--resource", "service", "--set-parameter", name, "--parameter-value", value)
        self.settle()
        with subprocess.Popen(node.command("systole", "history", "--follow", "--since", history.now(node)),
                              stdout=subprocess.PIPE, text=True) as follower:
            node.install("fail", HOSTILE)
            (incident,) = self.until(lambda: history.recovered(node), "the failure is recovered")
            followed = next(line for line in follower.stdout if "was down" in line)
            node.run("pkill", "-x", "systole")
        self.assertIn("'); DROP TABLE events; -- <b>\"x\"</b>", followed)
        self.assertNotIn("\033", followed)
        self.assertIn(f"PassWord=****) -> service restarted on {node.name}", incident["summary"])

        change = history.entries(self.lab.nodes[1], "changes")[-1]
        self.assertEqual((change["user"], change["client"], change["node"]), ("root", "crm_resource", node.name))
        old, new = change["diff"][0]["lines"]
        self.assertRegex(old, '^- .*value="red"')
        self.assertRegex(new, r'^\+ .*value="blue"')
        everything = node.run("systole", "history", "events", "--detailed", "--limit=0").stdout
        self.assertIn('name="Password" value="****"', everything)
        self.assertNotIn("hunter2", everything)
        self.assertIn("start of hidden", everything)
        self.check_access(node)

    def test_the_person_behind_sudo(self):
        """Each node names the person for a change, a fencing and a confirmation. The name decides no permission."""
        self.form(resources="")
        node, witness, victim = self.lab.nodes
        node.run("crm_attribute --name enable-acl --update true")
        for number, (name, shown) in enumerate((("root", None), ("a\033[2J", None), ("a" * 300, None), ("ann", "ann"))):
            node.run("env", f"SUDO_USER={name}", "crm_attribute", "--name", "colour", "--update", f"shade{number}")
            change = self.until(lambda value=f"shade{number}": [each for each in history.entries(witness, "changes")
                                                                if value in str(each["diff"])], "the change is recorded")[0]
            self.assertEqual((change["user"], change["sudo_user"], change["client"]), ("root", shown, "crm_attribute"))
        self.assertIn('update-user="root"', witness.run("cibadmin --query").stdout)
        node.run(f"SUDO_USER=bob systole fence node {victim.name} --yes")
        node.run(f"SUDO_USER=eve systole fence confirm {victim.name} --yes --force")
        self.until(lambda: {"bob", "eve"} <= {each["sudo_user"] for each in history.entries(witness, "events")
                                              if each["kind"] == "fencing"}, "both fencings name their person")
        self.validate(history.report(witness, "events"))
        text = witness.run("systole history events --limit=0").stdout
        self.assertIn("ann (as root) changed the configuration with crm_attribute", text)
        self.assertIn("requested by bob with systole.", text)

    def check_access(self, node):
        """ann sees all but the resource "hidden", and eve sees nothing."""
        def as_user(uid, *words):
            return node.run("setpriv", f"--reuid={uid}", "--regid=haclient", "--clear-groups", *words, check=False)
        seen = as_user(4001, "systole", "history", "events", "--detailed", "--limit=0").stdout
        self.assertIn("start of service", seen)
        self.assertNotIn("hidden", seen)
        past = as_user(4001, "systole", "status", "--at", "now").stdout
        self.assertIn("service", past)
        self.assertNotIn("hidden", past)
        node.run("cibadmin", "--delete", "--xml-text", '<primitive id="hidden"/>')
        self.settle()
        seen = as_user(4001, "systole", "history", "events", "--detailed", "--limit=0").stdout
        self.assertIn("start of service", seen)
        self.assertNotIn("hidden", seen, "the rule holds for a deleted resource too")
        self.assertEqual(as_user(4002, "systole", "history").returncode, 77)
        self.assertNotEqual(as_user(4001, "cat", DATABASE).returncode, 0)


class Unobserved(HistoryTest):
    """Times of which the cluster knows nothing. The token timeout is longer than a reboot."""

    # Over knet, the peers do not always hear a node that reboots within the token timeout. They then fence it.
    lab_options = {"token": 30000, "transport": "udpu"}

    def test_a_quick_reboot_and_maintenance(self):
        """Neither time counts as available."""
        leader, others = self.run_service_on_dc()
        victim = others[0]
        leader.run("crm_resource", "--move", "--resource", "service", "--node", victim.name)
        self.wait_where("service", [victim.name])
        self.settle()
        before = history.now(leader)
        victim.kill()
        sleep(2)  # The summary says "at least" only after more than a second of unknown time.
        victim.boot()
        incident = self.only(self.until(lambda: history.recovered(leader, "--since", before), "the restart is shown"))
        self.assertRegex(incident["summary"], rf"^{victim.name} rebooted without a shutdown -> .*service .* down at least")
        self.assertGreater(self.only(history.entries(leader, "availability", "--since", before))["unknown_seconds"], 0)

        self.settle()
        leader.run("crm_attribute", "--name", "maintenance-mode", "--update", "true")
        self.settle()
        self.until(lambda: "maintenance-mode" in json.dumps(history.entries(leader, "changes")), "the change is recorded")
        before = history.now(leader)
        entry = self.until(lambda: history.entries(leader, "availability", "--since", before), "the row is shown")[0]
        self.assertEqual(entry["observed_seconds"], 0)
        leader.run("crm_attribute", "--name", "maintenance-mode", "--delete")
        self.until(lambda: history.entries(leader, "availability", "--since", before)[0]["observed_seconds"] > 0,
                   "the service is observed again")


class Faults(HistoryTest):
    """Two nodes, of which the survivor cannot record."""

    lab_options = {"count": 2}

    def fail_over_with(self, fault, repair):
        """The failover happens while the survivor has the fault, and is in its history after the repair."""
        leader, (survivor,) = self.run_service_on_dc()
        self.wait_for_same_events(self.lab.nodes)
        survivor.run(fault)
        leader.kill()
        self.wait_for_move("service", [survivor.name])
        self.settle()
        self.assertEqual(history.recovered(survivor), [])
        survivor.run(repair)
        return leader, survivor

    def assert_recorded(self, leader, survivor):
        """The survivor shows the failover."""
        (incident,) = self.until(lambda: history.recovered(survivor), "the survivor shows the failover")
        self.assertIn(f"{leader.name} lost -> fenced by {survivor.name} -> service moved to {survivor.name}", incident["summary"])

    def test_stopped_then_killed_recorder(self):
        """The controller keeps the events for the recorder's successor."""
        leader, survivor = self.fail_over_with("pkill -STOP -f ^/usr/lib/pacemaker/systole-recorder",
                                           "pkill -KILL -f ^/usr/lib/pacemaker/systole-recorder")
        self.assert_recorded(leader, survivor)
        self.assertEqual(history.report(survivor)["gaps"], [])

    def test_full_disk(self):
        """The history's folder gets a small disk that is full."""
        folder = "/var/lib/pacemaker/history"
        leader, survivor = self.fail_over_with(
            f"mount -t tmpfs -o size=20m,mode=700,uid=$(id -u hacluster) tmpfs {folder}; cat /dev/zero >{folder}/filler; "
            "pkill -KILL -f ^/usr/lib/pacemaker/systole-recorder", f"rm {folder}/filler")
        self.assert_recorded(leader, survivor)
        self.assertIn("Cannot record the history", survivor.log())

    def test_low_disk(self):
        """What is stored can still be read through the recorder, under access rules that it could not store."""
        folder = "/var/lib/pacemaker/history"
        _, (node,) = self.run_service_on_dc()
        with open(node.directory / "etc/passwd", "a", encoding="utf-8") as file:
            file.write("eve:x:4002:4000::/:/bin/sh\n")

        def read():
            return node.run("setpriv", "--reuid=4002", "--regid=haclient", "--clear-groups", "systole", "history", check=False)
        node.run(f"mount -t tmpfs -o size=20m,mode=700,uid=$(id -u hacluster) tmpfs {folder}; "
                 "pkill -KILL -f ^/usr/lib/pacemaker/systole-recorder")
        self.until(lambda: "service started" in read().stdout, "the small disk has the history")
        node.run(f"head -c 8M /dev/zero >{folder}/filler")
        self.until(lambda: "this history ends here" in read().stdout, "the recorder has stopped writing")
        self.assertIn("service started", read().stdout)
        node.run("crm_attribute", "--name", "enable-acl", "--update", "true")
        self.assertEqual(read().returncode, 77)

    def test_corrupt_database_and_gap(self):
        """A damaged file is set aside and rebuilt from the peer. Time that nobody recorded is a gap."""
        leader, (other,) = self.run_service_on_dc()
        running = history.now(other)
        events = self.wait_for_same_events(self.lab.nodes)
        other.run(f"for file in {DATABASE} {DATABASE}-wal; do "
                  "dd if=/dev/urandom of=$file bs=4096 count=64 conv=notrunc; done; "
                  "pkill -KILL -f ^/usr/lib/pacemaker/systole-recorder")
        self.until(lambda: other.succeeds(f"test -e {DATABASE}.corrupt"), "the file is set aside")
        self.assertEqual(self.wait_for_same_events(self.lab.nodes)[:len(events)], events)
        self.assertEqual(self.status_at(other, running)["health"], "healthy")

        other.stop_manager()
        leader.stop_manager()
        self.assertEqual(leader.pids("systole-recorder"), [])
        stopped = history.now(leader)
        (gap,) = self.until(lambda: history.report(leader, "--since", running)["gaps"], "the time since the shutdown is a gap")
        self.assertLess(gap["begin"], stopped)
        self.assertIn("gap: this history ends here", leader.run("systole", "history").stdout)
        self.assertEqual(leader.run("systole", "status", "--at", stopped, check=False).returncode, 105)
