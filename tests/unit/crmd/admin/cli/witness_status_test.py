#!/usr/bin/python3
"""What status, check and what-if say about a cluster with a witness, from CIB files.

The variable SYSTOLE names the program.
"""

import json
import os
import pathlib
import subprocess
import tempfile
import time
import unittest

import jsonschema

SCHEMAS = pathlib.Path(__file__).resolve().parents[5] / "schemas/api"
ADDRESS = 'id="web" class="ocf" provider="systole" type="ip"'
WELL = "id=4f1c clear hears-peer"
PROGRAM = '<primitive id="app" class="ocf" provider="heartbeat" type="Dummy"/>'
IPMI = '<primitive id="ipmi" class="stonith" type="fence_ipmilan"/>'
LOST = "lost"
DAY = 86400


def node_state(number, report, attributes):
    """The address runs on node1. `report` is LOST, None, or the words of the guard's report."""
    if report not in (LOST, None):
        attributes = {**attributes, "#systole-witness": f"1 {report}"}
    pairs = "".join(f'<nvpair id="n{number}-{i}" name="{name}" value="{value}"/>'
                    for i, (name, value) in enumerate(attributes.items()))
    presence = 'in_ccm="false" crmd="offline" join="down"' if report == LOST else 'in_ccm="true" crmd="online" join="member"'
    history = f"""<lrm_resource {ADDRESS}><lrm_rsc_op id="web_last_0" operation="start" call-id="1" rc-code="0" op-status="0"
        interval="0" transition-key="1:1:0:00000000-0000-0000-0000-000000000000"/></lrm_resource>""" if number == 1 else ""
    return f"""<node_state id="{number}" uname="node{number}" {presence} expected="member"><transient_attributes id="t{number}">
        <instance_attributes id="i{number}">{pairs}</instance_attributes></transient_attributes>
        <lrm id="{number}"><lrm_resources>{history}</lrm_resources></lrm></node_state>"""


def cib(*reports, resources="", urls="https://192.0.2.30:2390", quorum=1, attributes=None):
    """A cluster with one node for each report."""
    nodes = "".join(f'<node id="{number}" uname="node{number}"/>' for number in range(1, len(reports) + 1))
    states = "".join(node_state(number, report, attributes or {}) for number, report in enumerate(reports, 1))
    return f"""<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="{quorum}"
        dc-uuid="{2 if reports[0] == LOST else 1}"><configuration><crm_config><cluster_property_set id="cib-bootstrap-options">
        <nvpair id="witness" name="fence-witness" value="{urls}"/></cluster_property_set></crm_config><nodes>{nodes}</nodes>
        <resources><primitive {ADDRESS}>
        <instance_attributes id="p"><nvpair id="ip" name="ip" value="192.0.2.100"/></instance_attributes>
        <meta_attributes id="m"><nvpair id="sticky" name="resource-stickiness" value="1"/></meta_attributes>
        <operations><op id="monitor" name="monitor" interval="10s"/></operations></primitive>{resources}</resources>
        <constraints/></configuration><status>{states}</status></cib>"""


class WithWitness(unittest.TestCase):
    """Runs commands on a file."""

    def setUp(self):
        self.file = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "cib.xml"  # pylint: disable=consider-using-with

    def systole(self, words, text=None):
        """The output for the CIB `text`, or for the previous one."""
        if text:
            self.file.write_text(text)
        return subprocess.run([os.environ["SYSTOLE"], *words.split()], env={**os.environ, "CIB_file": str(self.file)},
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True, check=False).stdout

    def document(self, command, text=None):
        """The JSON output, which must fit its schema."""
        found = json.loads(self.systole(f"{command} --output-as=json", text))
        jsonschema.Draft202012Validator(json.loads((SCHEMAS / f"{command}-1.schema.json").read_text())).validate(found)
        return found


class Status(WithWitness):
    """systole status"""

    def problems(self, text=None):
        """The messages by their kinds."""
        return {each["kind"]: each["message"] for each in self.document("status", text)["problems"]}

    def test_a_witness_alone_is_healthy(self):
        """A certificate with 31 days left is no problem."""
        self.assertEqual(self.problems(cib(WELL, f"{WELL} expires={int(time.time()) + 31 * DAY}")), {})
        self.assertIn("2390 works for both nodes.\nIf the nodes lose contact, node1 wins if it reaches the witness.\n",
                      self.systole("status"))
        self.assertIsNone(self.document("status", cib(None, None, urls=""))["witness"])

    def test_each_fault_is_one_problem_with_a_remedy(self):
        """The idle node reports it."""
        for report, kind in ((f"{WELL} trouble=silent", "trouble"), (f"{WELL} trouble=new", "trouble"),
                             ("trouble=no-guard", "trouble"),
                             (None, "no_report"), ("id=other hears-peer", "differs"), ("id=4f1c", "peer_unheard"),
                             (f"{WELL} expires={int(time.time()) + 29 * DAY}", "expiring"), (f"{WELL} expires=1", "expiring")):
            with self.subTest(report):
                problems = self.problems(cib(WELL, report))
                self.assertEqual(list(problems), [f"witness_{kind}"])
                self.assertIn("systole fence add witness", problems[f"witness_{kind}"])

    def test_a_clone_is_named(self):
        """The node whose name it uses reports it."""
        problems = self.problems(cib(WELL, f"{WELL} clone"))
        self.assertEqual(list(problems), ["witness_clone"])
        self.assertIn("under the name node2", problems["witness_clone"])

    def test_the_configuration_must_fit(self):
        """The property is gone, or there is a third node."""
        self.assertIn("witness_unused", self.problems(cib(WELL, WELL, urls="")))
        self.assertEqual(set(self.problems(cib(WELL, WELL, None))), {"witness_node_count", "node_not_fenceable"})

    def test_a_sole_node_wins_although_it_is_idle(self):
        """Either report shows it."""
        for reports in ((WELL, f"{WELL} sole"), (f"{WELL} barred", WELL)):
            self.assertIn("Only node2 may go on alone", self.problems(cib(*reports))["witness_one_sided"])
            self.assertIn("node2 wins.", self.systole("status"))

    def test_a_stale_standby_could_not_take_over(self):
        """The witness itself works."""
        self.assertIn("no current copy", self.problems(cib(WELL, f"{WELL} stale"))["node_not_fenceable"])

    def test_an_uncovered_resource_needs_a_device_or_consent(self):
        """The command in the message works."""
        self.assertNotIn("witness_uncovered", self.problems(cib(WELL, WELL, resources=PROGRAM + IPMI)))
        command = "set app writes-only-to-mirror=true"
        self.assertIn(command, self.problems(cib(WELL, WELL, resources=PROGRAM))["witness_uncovered"])
        # The history of the address has no digest, so every plan restarts it.
        self.systole(f"{command} --yes --allow-interruption")
        self.assertNotIn("witness_uncovered", self.problems())

    def test_a_held_service_is_down(self):
        """Every problem names the same way out."""
        mirror = {"systole-mirror-db": "current", "systole-copy-db": "1 peer=node2 primary writes-wait"}
        problems = self.problems(cib("id=4f1c trouble=silent held", LOST, attributes=mirror))
        for kind in ("node_held", "node_unclean", "mirror_writes_wait"):
            self.assertIn("systole cluster unblock --confirm on node1", problems[kind])
        self.assertRegex(self.systole("status"), "DOWN +web +held")
        self.assertNotIn("fence confirm", self.systole("status"))

    def test_the_status_of_a_mirror_knows_the_witness(self):
        """It gives the same advice."""
        clone = """<clone id="db-mirror"><meta_attributes id="c"><nvpair id="c1" name="promotable" value="true"/>
            </meta_attributes><primitive id="db-drbd" class="ocf" provider="systole" type="mirror"><instance_attributes id="d">
            <nvpair id="d1" name="resource" value="db"/><nvpair id="d2" name="nodes" value="node1 node2"/>
            </instance_attributes></primitive></clone>"""
        mirror = {"systole-mirror-db": "current", "systole-copy-db": "1 peer=node2 primary writes-wait"}
        text = self.systole("mirror status", cib("id=4f1c trouble=silent held", LOST, resources=clone, attributes=mirror))
        self.assertIn("systole cluster unblock --confirm on node1", text)
        self.assertNotIn("fence confirm", text)

    def test_a_lone_node_says_why_it_waits(self):
        """It has booted without its peer."""
        self.assertRegex(self.problems(cib(LOST, "id=4f1c", quorum=0))["no_quorum"], "After a boot.*goes on by itself.*unblock")
        self.assertRegex(self.problems(cib(LOST, "id=4f1c barred", quorum=0))["no_quorum"],
                         "newer data.*unblock --confirm --force")

    def test_the_survivor_fences_and_takes_over(self):
        """The planner needs no device."""
        actions = self.document("status", cib(LOST, "id=4f1c"))["planned_actions"]
        self.assertEqual([(each["kind"], each["blocked"]) for each in actions], [("fence", False), ("move", False)])


class Check(WithWitness):
    """systole check"""

    def findings(self, text):
        """The fixes by their rules."""
        return {each["id"]: each["fix"] for each in self.document("check", text)["findings"]}

    def test_a_witness_alone_has_no_finding(self):
        """kernel.panic is only a suggestion."""
        self.assertEqual(self.findings(cib(WELL, WELL)), {})
        self.assertIn("kernel.panic", self.systole("check"))

    def test_a_witness_completes_ipmi(self):
        """Without one, the advice names it."""
        self.assertFalse({"fence-race", "fence-shares-power"} & set(self.findings(cib(WELL, WELL, resources=IPMI))))
        self.assertNotIn("kernel.panic", self.systole("check"))
        self.assertIn("fence add witness", self.findings(cib(None, None, resources=IPMI, urls=""))["fence-shares-power"])
        self.assertIn("fence add witness", self.findings(cib(None, None, urls=""))["node-without-fencing"])

    def test_finds_what_keeps_the_witness_from_fencing(self):
        """Each cause has one rule."""
        self.assertEqual(set(self.findings(cib(WELL, WELL, resources=PROGRAM))) - {"no-monitor", "no-stickiness"},
                         {"witness-uncovered", "resource-down"})
        self.assertIn("does not cover app", self.findings(cib(WELL, WELL, resources=PROGRAM + IPMI))["fence-shares-power"])
        self.assertIn("fence add witness", self.findings(cib(WELL, f"{WELL} trouble=missing"))["fencing-broken"])
        self.assertIn("witness-node-count", self.findings(cib(WELL, WELL, None)))

    def test_warns_of_one_switch_for_corosync_and_the_witness(self):
        """what-if counts its failure as an outage."""
        text = cib(f"{WELL} shared-link=eth1", WELL)
        self.assertIn("witness-shares-switch", self.findings(text))
        self.assertIn("interface eth1", self.systole("check"))
        self.assertRegex(self.systole("what-if --failures partition", text), "switch behind eth1 has failed.* BLOCKED")


class WhatIf(WithWitness):
    """systole what-if"""

    def effects(self, text):
        """What happens to the address if node1, node2, the network and the witness fail."""
        lines = self.systole("what-if --failures node,partition,witness", text).splitlines()
        rows = ("node1 fails ", "node2 fails ", "partition node1 | node2", "the witness fails ")
        return [next(line.removeprefix(row).split()[0] for line in lines if line.startswith(row)) for row in rows]

    def test_a_working_witness_survives_everything(self):
        """That includes the pulled plug of a node with IPMI."""
        self.assertEqual(self.effects(cib(WELL, WELL)), ["->", "stays", "stays", "stays"])
        self.assertIn("witness", [each["kind"] for each in self.document("what-if")["failures"]])
        self.assertRegex(self.systole("what-if", cib(WELL, WELL, resources=IPMI)), "node1 and device ipmi fail +-> node2")

    def test_a_silent_witness_holds_the_serving_node(self):
        """A power device does not change that."""
        silent = f"{WELL} trouble=silent"
        for resources in ("", IPMI):
            self.assertEqual(self.effects(cib(silent, silent, resources=resources)), ["BLOCKED", "BLOCKED", "BLOCKED", "stays"])
        self.assertEqual(self.effects(cib(silent, WELL)), ["->", "BLOCKED", "->", "stays"])

    def test_an_uncovered_resource_blocks_the_others(self):
        """Each node runs a service, so either can win a split."""
        self.assertEqual(self.effects(cib(WELL, WELL, resources=PROGRAM))[:2], ["BLOCKED", "stays"])
        self.assertRegex(self.systole("what-if"), "node2 wins.* BLOCKED")

    def test_guards_without_contact_depend_on_the_witness(self):
        """Nobody else confirms their leases."""
        self.assertEqual(self.effects(cib("id=4f1c", "id=4f1c"))[3], "BLOCKED")


if __name__ == "__main__":
    unittest.main()
