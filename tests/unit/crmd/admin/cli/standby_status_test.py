#!/usr/bin/python3
"""What the status says about the standby of a service, from CIB files.

The variable SYSTOLE names the program.
"""

import json
import os
import pathlib
import random
import re
import subprocess
import tempfile
import unittest

import jsonschema

SCHEMA = pathlib.Path(__file__).resolve().parents[5] / "schemas/api/status-1.schema.json"
COMPLETE = "service,web,n1,complete"
DIFFERS = "finding,file-differs,/etc/a%20b,/etc/a%20b%20differs,systole%20sync%20web,n1"


def values(tag, owner, pairs):
    """A set of attributes."""
    items = "".join(f'<nvpair id="{owner}-{tag}{i}" name="{name}" value="{pairs[name]}"/>' for i, name in enumerate(pairs))
    return f'<{tag} id="{owner}-{tag}">{items}</{tag}>'


def dummy(name, inner=""):
    """A primitive."""
    return f'<primitive id="{name}" class="ocf" provider="heartbeat" type="Dummy">{inner}</primitive>'


def location(name, resource, node, score="-INFINITY"):
    """A ban, unless it has a score."""
    return f'<rsc_location id="{name}" rsc="{resource}" node="{node}" score="{score}"/>'


class OnFile(unittest.TestCase):
    """Runs commands on a file."""

    def setUp(self):
        self.file = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "cib.xml"  # pylint: disable=consider-using-with

    def shell(self, line):
        """The output of a command, whose question is answered with yes."""
        env = {**os.environ, "CIB_file": str(self.file), "PATH": os.path.dirname(os.environ["SYSTOLE"])}
        return subprocess.run(line, shell=True, env=env, input="y\n", stdout=subprocess.PIPE, text=True,
                              check=False).stdout

    def start(self, resources=dummy("web"), constraints="", nodes=({}, {}), properties=None):
        """Writes a settled cluster. `nodes` has the transient attributes of each node."""
        numbered = list(enumerate(nodes, 1))
        listed = "".join(f'<node id="{n}" uname="n{n}">{values("utilization", f"n{n}", {"cpu": 3})}</node>' for n, _ in numbered)
        states = "".join(f"""<node_state id="{n}" uname="n{n}" in_ccm="true" crmd="online" join="member" expected="member">
            <transient_attributes id="{n}">{values("instance_attributes", f"n{n}", pairs)}</transient_attributes></node_state>"""
                         for n, pairs in numbered)
        options = values("cluster_property_set", "all", {"stonith-enabled": "false", **(properties or {})})
        self.file.write_text(f"""<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1"
            dc-uuid="1"><configuration><crm_config>{options}</crm_config><nodes>{listed}</nodes><resources>{resources}</resources>
            <constraints>{constraints}</constraints></configuration><status>{states}</status></cib>""")
        self.shell('crm_simulate -QS -x "$CIB_file" -O "$CIB_file"')

    def expect(self, standby, *kinds):
        """Checks the first service and the kinds of all problems, and returns the problems."""
        status = json.loads(self.shell("systole status --output-as=json"))
        jsonschema.Draft202012Validator(json.loads(SCHEMA.read_text())).validate(status)
        self.assertEqual((status["services"][0]["standby"], *(each["kind"] for each in status["problems"])), (standby, *kinds))
        return status["problems"]


class Planner(OnFile):
    """Whether the planner would recover the service."""

    def test_a_forgotten_move(self):
        """Both the repair and the acceptance end the problem."""
        for remedy, standby in (("repair", "unknown"), ("accept", "not_ready")):
            self.start()
            self.shell('crm_resource -Q --move --resource web; crm_simulate -QS -x "$CIB_file" -O "$CIB_file"')
            problem, = self.expect("not_ready", "no_failover")
            self.assertIn(problem["message"], self.shell("systole service show web"))
            self.shell(problem[remedy])
            self.expect(standby)

    def test_a_ban_that_is_intended_or_harmless(self):
        """It is no problem."""
        self.start(constraints=location("licence", "web", "n2"))
        self.expect("not_ready")
        self.start(constraints=location("cli-ban-web-on-n2", "web", "n2"), nodes=({}, {}, {}))
        self.expect("unknown")
        self.start(nodes=({}, {"standby": "on"}))
        self.expect("not_ready", "node_standby")

    def test_missing_software(self):
        """The probe on the standby has returned "not installed"."""
        for accepted, kinds in (("single-link", ["no_failover"]), ("agent-missing:web", []), ("no-failover:web", [])):
            self.start(properties={"check-ignore": accepted})
            self.file.write_text(re.sub('rc-code="7"', 'rc-code="5"', self.file.read_text()))
            self.expect("not_ready", *kinds)

    def test_a_standby_without_connectivity_or_capacity(self):
        """Nobody has chosen these."""
        self.start(nodes=({"pingd": 1}, {"pingd": 0}), constraints="""<rsc_location id="l" rsc="web">
            <rule id="r" score="-INFINITY">
            <expression id="e" attribute="pingd" operation="lt" value="1"/></rule></rsc_location>""")
        self.expect("not_ready", "no_failover")
        self.start("".join(dummy(name, values("utilization", name, {"cpu": 2})
                                 + values("meta_attributes", name, {"priority": rank}))
                           for rank, name in enumerate("ab")), properties={"placement-strategy": "utilization"})
        self.assertIn("capacity", self.expect("not_ready", "no_failover")[0]["message"])

    def test_a_clone(self):
        """It needs no observer."""
        self.start(f'<clone id="all">{dummy("web")}</clone>')
        self.expect("ready")

    def test_a_clone_that_needs_every_instance_of_another(self):
        """Running on several nodes is not enough."""
        self.start(f"""<clone id="all">{dummy("web")}</clone>
            <clone id="base">{values("meta_attributes", "base", {"clone-min": 2})}{dummy("db")}</clone>""",
                   '<rsc_order id="o" first="base" then="all"/>')
        self.expect("not_ready")

    def test_a_large_cluster(self):
        """Only the connected resources are simulated."""
        for count, standby in ((2, "not_ready"), (3, "unknown")):
            self.start("".join(dummy(f"r{number}") for number in range(400)),
                       '<rsc_colocation id="apart" rsc="r0" with-rsc="r1" score="-INFINITY"/>', [{}] * count)
            self.expect(standby)

    def start_random(self, chance):
        """Four services with random constraints."""
        def constraint(number):
            first, second = chance.sample("abcd", 2)
            score = chance.choice(["INFINITY", "INFINITY", "-INFINITY", "-INFINITY", "50", "-50"])
            return chance.choice([location(f"c{number}", first, f"n{chance.randint(1, 3)}", score),
                                  f'<rsc_colocation id="c{number}" rsc="{min(first, second)}" with-rsc="{max(first, second)}" '
                                  f'score="{score}"/>',
                                  f'<rsc_order id="c{number}" first="{max(first, second)}" then="{min(first, second)}"/>'])
        meta = values("meta_attributes", "d", {"clone-max": chance.randint(1, 3), "promotable": chance.choice(["true", "false"])})
        self.start(f'{dummy("a")}{dummy("b")}<group id="c">{dummy("x")}{dummy("y")}</group>'
                   f'<clone id="d">{meta}{dummy("z")}</clone>',
                   "".join(map(constraint, range(chance.randint(1, 6)))), [{"master-z": 5}] * chance.randint(2, 3))

    def test_agreement_with_what_if(self):
        """The shortcuts of the status give the result of the whole simulation."""
        seen = set()
        for seed in range(300) if os.environ.get("SYSTOLE_ALL_SEEDS") else range(100, 130):
            self.start_random(random.Random(seed))
            status = json.loads(self.shell("systole status --output-as=json"))
            if status["planned_actions"]:
                continue
            failures = json.loads(self.shell("systole what-if --failures node --output-as=json"))["failures"]
            for service in (each for each in status["services"] if each["standby"]):
                stops = any(change["resource"] == service["name"] and change["cause"] for failure in failures
                            if failure["nodes"][0] in service["nodes"] for change in failure["outcomes"][0]["service_changes"])
                seen.add(stops)
                with self.subTest(seed=seed, service=service["name"]):
                    self.assertEqual(service["standby"] == "not_ready", stops)
        self.assertEqual(seen, {False, True})


class Contradictions(OnFile):
    """Mistakes that crmsh, pcs and the schema accept."""

    GROUP = f'<group id="web">{dummy("address")}{dummy("server")}</group>'

    def configure(self, scope, xml):
        """Adds something to the running cluster, and lets it settle."""
        self.shell(f"""cibadmin --create --scope {scope} --xml-text '{xml}'; crm_simulate -QS -x "$CIB_file" -O "$CIB_file" """)

    def test_an_order_against_a_running_group(self):
        """The service keeps running, but could start nowhere else."""
        for remedy in ("repair", "accept"):
            self.start(self.GROUP)
            self.configure("constraints", '<rsc_order id="backwards" first="server" then="address"/>')
            problem, = self.expect("not_ready", "order_cycle")
            self.assertIn("error order-cycle:backwards", self.shell('systole check -x "$CIB_file"'))
            self.shell(problem[remedy])
            self.assertIn(" is healthy", self.shell("systole status"))

    def test_a_cycle_is_named_when_the_services_are_down(self):
        """It has two constraints, so the status cannot choose one."""
        self.start(dummy("a") + dummy("b"), '<rsc_order id="ab" first="a" then="b"/><rsc_order id="ba" first="b" then="a"/>')
        problems = self.expect(None, "resource_down", "resource_down", "order_cycle", "order_cycle")
        self.assertIn("constraints ab, ba form a cycle", problems[-1]["message"])
        self.assertIsNone(problems[-1]["repair"])

    def test_agreement_with_the_planner(self):
        """With random orders, there is a cycle if and only if something does not start."""
        def order(chance, number):
            names = chance.sample(["a", "b", "web", "address", "server", "all"], 3)
            options = chance.choice(["", "", 'kind="Optional"', 'symmetrical="false"'])
            if chance.random() < 0.3:
                members = "".join(f'<resource_ref id="{name}"/>' for name in names)
                return f'<rsc_order id="o{number}" {options}><resource_set id="s{number}">{members}</resource_set></rsc_order>'
            action = chance.choice(["start", "start", "stop"])
            return f'<rsc_order id="o{number}" first="{names[0]}" then="{names[1]}" first-action="{action}" {options}/>'
        seen = set()
        for seed in range(300 if os.environ.get("SYSTOLE_ALL_SEEDS") else 15):
            chance = random.Random(seed)
            orders = "".join(order(chance, number) for number in range(chance.randint(1, 3)))
            self.start(f'{dummy("a")}{dummy("b")}{self.GROUP}<clone id="all">{dummy("z")}</clone>', orders)
            kinds = {each["kind"] for each in json.loads(self.shell("systole status --output-as=json"))["problems"]}
            seen.add("order_cycle" in kinds)
            with self.subTest(seed=seed):
                self.assertEqual("order_cycle" in kinds, "resource_down" in kinds, orders)
        self.assertEqual(seen, {False, True})

    def test_two_resources_for_one_unit_or_address(self):
        """Their agents and the spelling of the unit may differ."""
        def address(name, agent):
            return f'<primitive id="{name}" class="ocf" {agent}>{values("instance_attributes", name, {"ip": "192.0.2.9"})}' \
                   '</primitive>'
        for resources in ('<primitive id="a" class="systemd" type="nginx"/>'
                          '<primitive id="b" class="service" type="nginx.service"/>',
                          address("a", 'provider="systole" type="ip"') + address("b", 'provider="heartbeat" type="IPaddr2"')):
            self.start(resources)
            problem, = self.expect("unknown", "managed_twice")
            self.assertIn("a and b both manage", problem["message"])
            self.shell(problem["accept"])
            self.expect("unknown")

    def test_one_unit_for_resources_that_never_meet(self):
        """Each is probed only on its own node, or they are the instances of a clone."""
        self.start("".join(f'<primitive id="on-{node}" class="systemd" type="nginx"/>' for node in ("n1", "n2")),
                   "".join(f'<rsc_location id="l{node}" rsc="on-{node}" node="{node}" score="0" resource-discovery="exclusive"/>'
                           for node in ("n1", "n2")))
        self.expect("not_ready")
        self.start('<clone id="all"><primitive id="a" class="systemd" type="nginx"/></clone>')
        self.expect("ready")


class Observers(OnFile):
    """The reports of the nodes; the service runs on the first."""

    def report(self, *reports, **options):
        """Starts a cluster with one node for each report."""
        self.start(nodes=[{"#systole-readiness": f"readiness,1 {each}"} for each in reports], **options)

    def test_ready_needs_both_reports(self):
        """They must be complete, and about the present serving node."""
        self.report(COMPLETE, COMPLETE)
        self.expect("ready")
        for reports in ((COMPLETE, ""), ("", COMPLETE), (COMPLETE, "service,web,n1"), (COMPLETE, f"{COMPLETE},3"),
                        (COMPLETE, f"service,web,n2,complete {DIFFERS}")):
            self.report(*reports)
            self.expect("unknown")

    def test_unknown_has_a_reason(self):
        """The text and the JSON have the same one. The observer of release 0.6 gives none."""
        for report, reason in (("", "no report from the observer of n2"), ("service,web,n1", "the report of n2 is incomplete"),
                               ("service,web,n1,,,Docker%20hangs", "Docker hangs"), (COMPLETE, None),
                               (f"service,web,n1,,,Docker%20hangs {DIFFERS}", None)):
            self.report(COMPLETE, report)
            self.assertEqual(json.loads(self.shell("systole status --output-as=json"))["services"][0]["standby_reason"], reason)
            self.assertEqual(re.findall(r" unknown +(.*)", self.shell("systole status")), [reason] if reason else [])

    def test_a_finding_can_be_accepted(self):
        """The earlier entries stay."""
        self.report(COMPLETE, f"{COMPLETE} {DIFFERS}", properties={"check-ignore": "single-link"})
        problem, = self.expect("not_ready", "standby_not_ready")
        self.assertEqual([problem[key] for key in ("resource", "node", "rule", "subject", "repair", "repair_node")],
                         ["web", "n2", "file-differs", "/etc/a b", "systole sync web", "n1"])
        self.assertRegex(self.shell("systole service list"), r"warning +web .* not ready ")
        self.shell(problem["accept"])
        self.expect("ready")
        self.assertIn("single-link file-differs:", self.file.read_text())

    def test_whose_findings_count(self):
        """Those of the serving node and of a whole node do, and those of a banned node do not."""
        self.report(f"{COMPLETE},7 {DIFFERS}", COMPLETE)
        self.assertIn("7 more", self.expect("not_ready", "standby_not_ready")[0]["message"])
        self.report(COMPLETE, f"finding,disk-not-writable,/,read-only {COMPLETE}")
        self.expect("not_ready", "node_not_ready")
        self.report(COMPLETE, f"{COMPLETE} {DIFFERS}", COMPLETE, constraints=location("never", "web", "n2"))
        self.expect("ready")

    def test_the_copy_of_the_mirror_must_be_current(self):
        """Otherwise complete reports are not enough."""
        mirror = f"""<group id="web">{dummy("app")}</group>
            <clone id="web-mirror">{values("meta_attributes", "m", {"promotable": "true"})}
            <primitive id="disk" class="ocf" provider="systole" type="mirror">
            {values("instance_attributes", "d", {"resource": "web"})}</primitive></clone>"""
        together = '<rsc_colocation id="c" rsc="web" with-rsc="web-mirror" with-rsc-role="Promoted" score="INFINITY"/>'
        well = {"#systole-readiness": f"readiness,1 {COMPLETE}", "systole-mirror-web": "current", "master-disk": 5}
        for state, ban, expected in (("current", "", ["ready"]), ("diskless", "", ["not_ready", "mirror_not_current"]),
                                     ("current", location("tie", "web", "n2"), ["not_ready"]),
                                     ("current", location("cli-ban-web-on-n2", "web", "n2"), ["not_ready", "no_failover"])):
            self.start(mirror, together + ban, [{**well, "master-disk": 9}, {**well, "systole-mirror-web": state}])
            self.expect(*expected)


if __name__ == "__main__":
    unittest.main()
