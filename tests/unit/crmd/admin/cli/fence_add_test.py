#!/usr/bin/python3
"""systole fence add on a file, with Debian's fence agents, and what check and what-if say about the result.

The variable SYSTOLE names the program. With a file, the agents are asked only for their metadata.
"""

import json
import os
import pathlib
import subprocess
import tempfile
import unittest
import xml.etree.ElementTree as ET

import jsonschema

CIB = """<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration>
<crm_config><cluster_property_set id="cib-bootstrap-options"/></crm_config>
<nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes>
<resources><primitive id="web" class="ocf" provider="heartbeat" type="Dummy"/></resources>
<constraints><rsc_location id="home" rsc="web" node="a" score="10"/></constraints></configuration><status/></cib>"""
IPMI = "ipmilan a=198.51.100.11 b=198.51.100.12"
SWITCH = "apc_snmp ip=198.51.100.5 a=1 b=2"
OTHER_SWITCH = "apc_snmp ip=198.51.100.6 a=1 b=2"
PING = "heuristics_ping ping_targets=192.0.2.1"
RULES = {"ping-counts-as-fencing", "kdump-misplaced", "fence-shares-power", "node-without-fencing"}
FAILED, REFUSED = 1, 3


class OnFile(unittest.TestCase):
    """Each test begins with two nodes and no device."""

    def setUp(self):
        self.file = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "cib.xml"  # pylint: disable=consider-using-with
        self.file.write_text(CIB)

    def systole(self, words):
        """Runs a command on the file."""
        return subprocess.run([os.environ["SYSTOLE"], *words.split()], env={**os.environ, "CIB_file": str(self.file)},
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)

    def add(self, *commands):
        """Runs each `fence add`, and returns the output."""
        runs = [self.systole(f"fence add {words} --yes") for words in commands]
        output = "".join(done.stdout for done in runs)
        self.assertEqual({done.returncode for done in runs}, {0}, output)
        return output

    def assert_rejected(self, words, code, text):
        """The command says why, and leaves the file alone."""
        before = self.file.read_text()
        done = self.systole(f"fence add {words} --yes")
        self.assertIn(text, done.stdout)
        self.assertEqual((done.returncode, self.file.read_text()), (code, before))

    def insert(self, parent, text):
        """Adds an element, as another tool would."""
        tree = ET.parse(self.file)
        tree.find(f".//{parent}").append(ET.fromstring(text))
        tree.write(self.file)

    def levels(self, node="a"):
        """The devices of each level, without the common beginning of their ids."""
        rows = sorted(ET.parse(self.file).findall(f".//fencing-level[@target='{node}']"), key=lambda row: row.get("index"))
        return [row.get("devices").replace(f"fence-{node}-", "").replace("fence-", "") for row in rows]

    def parameter(self, device, name):
        """The configured value."""
        return ET.parse(self.file).find(f".//primitive[@id='{device}']//nvpair[@name='{name}']").get("value")

    def findings(self):
        """Which of RULES `systole check` reports."""
        return {finding["id"] for finding in json.loads(self.systole("check --output-as=json").stdout)["findings"]} & RULES


class FencingStatus(OnFile):
    """What the commands say about devices with faults and profiles."""

    def bring_up(self, faults=""):
        """Makes both nodes members. The fencer of `a` has published these faults."""
        tree = ET.parse(self.file)
        tree.getroot().attrib.update({"have-quorum": "1", "dc-uuid": "1"})
        tree.find("status").clear()
        tree.write(self.file)
        for number, name, value in ((1, "a", faults), (2, "b", "")):
            self.insert("status", f'''<node_state id="{number}" uname="{name}" in_ccm="true" crmd="online" join="member"
                expected="member"><transient_attributes id="t{name}"><instance_attributes id="i{name}">
                <nvpair id="f{name}" name="#systole-fence-faults-1" value="{value}"/>
                </instance_attributes></transient_attributes></node_state>''')

    def fencing_status(self):
        """The winner of a split, and the nodes that cannot be fenced."""
        status = json.loads(self.systole("status --output-as=json").stdout)
        unfenceable = [node["name"] for node in status["nodes"] if not node["can_be_fenced"]]
        self.assertEqual([each["node"] for each in status["problems"] if each["kind"] == "node_not_fenceable"], unfenceable)
        return status["cluster"]["split_winner"], unfenceable

    def test_the_status_reports_a_node_without_a_device(self):
        """IPMI without a fallback is no problem of the status."""
        self.add("ipmilan a=198.51.100.11")
        self.bring_up()
        self.assertEqual(self.fencing_status(), (None, ["b"]))
        self.add("ipmilan b=198.51.100.12")
        self.assertEqual(self.fencing_status(), ("a", []))

    def test_all_commands_know_a_distrusted_device(self):
        """A fallback makes up for it."""
        self.add(IPMI)
        device = ET.parse(self.file).find(".//rsc_location[@node='b']").get("rsc")
        own = ET.parse(self.file).find(".//rsc_location[@node='a'][@score='-INFINITY']").get("rsc")
        self.bring_up(f"failing {own} a no route to its own device")
        self.assertEqual(self.fencing_status(), ("a", []))
        self.bring_up(f"wrong {device} b it calls b off")
        self.assertEqual(self.fencing_status(), ("b", ["b"]))
        self.assertIn("b cannot be fenced now: it calls b off", self.systole("check").stdout)
        self.assertIn("and b is first", self.systole("what-if --output-as=json").stdout)
        self.add(f"{SWITCH} --fallback")
        self.assertEqual(self.fencing_status(), ("a", []))

    def test_a_slow_device_stretches_the_turns(self):
        """The settings of a profile are checked."""
        self.add(IPMI)
        device = ET.parse(self.file).find(".//primitive[@class='stonith']").get("id")
        self.assertIn("takes a duration", self.systole(f"set {device} fence-power-off-time=slow --yes").stdout)
        self.assertEqual(self.systole(f"set {device} fence-power-off-time=30s --yes").returncode, 0)
        self.assertIn("Each turn of a split lasts 47", self.systole("fence delay 5s --yes").stdout)
        self.assertEqual(self.systole("set defaults fence-power-off-time=36s --yes").returncode, 0)
        self.assertIn("Each turn of a split lasts 56", self.systole("fence delay 6s --yes").stdout)


class FenceAdd(OnFile):
    """The devices and levels that the command makes."""

    def test_rewiring_needs_force(self):
        """Other parameters change freely."""
        self.add(SWITCH, f"{SWITCH} power_wait=3")
        self.assert_rejected(OTHER_SWITCH, REFUSED, "ip from 198.51.100.5 to 198.51.100.6")
        self.assert_rejected("apc_snmp ip=198.51.100.5 a=3", REFUSED, "plug from 1 to 3")
        self.assertIn("would be rewired", self.add(f"{OTHER_SWITCH} --force"))
        self.assertEqual((self.parameter("fence-a-apc_snmp", "ip"), self.levels()), ("198.51.100.6", []))

    def test_a_switch_of_another_make_needs_a_decision(self):
        """A wrong decision can be corrected."""
        eaton = "eaton_snmp ip=198.51.100.6 a=1 b=2"
        self.add(SWITCH)
        self.assert_rejected(eaton, REFUSED, "--second-supply")
        self.add(f"{eaton} --fallback")
        self.assertEqual(self.levels(), ["apc_snmp", "eaton_snmp"])
        self.add(f"{eaton} --second-supply")
        self.assertEqual(self.levels(), ["apc_snmp,eaton_snmp"])

    def test_all_kinds_of_levels_together(self):
        """A second run of the commands changes nothing."""
        self.insert("cluster_property_set", '<nvpair id="w" name="stonith-watchdog-timeout" value="30s"/>')
        commands = (IPMI, PING, "kdump timeout=90", f"{SWITCH} --fallback", f"{OTHER_SWITCH} --second-supply")
        self.add(*commands)
        for node in "ab":
            self.assertEqual(self.levels(node),
                             ["kdump", "heuristics_ping,ipmilan", "heuristics_ping,apc_snmp,apc_snmp-2", "watchdog"])
        self.assertEqual([self.parameter(f"fence-a-apc_snmp{end}", "ip") for end in ("", "-2")], ["198.51.100.5", "198.51.100.6"])
        self.assertEqual(self.parameter("fence-kdump", "pcmk_reboot_timeout"), "100s")
        self.assertEqual(self.findings(), set())
        before = self.file.read_text()
        self.add(*commands, OTHER_SWITCH)
        self.assertEqual(self.file.read_text(), before)

    def test_levels_for_a_pattern_are_extended(self):
        """The other node keeps them as they are."""
        self.add("apc_snmp ip=198.51.100.5")
        self.insert("configuration", '<fencing-topology><fencing-level id="all" target-pattern="." index="4" '
                                     'devices="fence-apc_snmp"/></fencing-topology>')
        self.add("ipmilan a=198.51.100.11 --fallback")
        self.assertEqual((self.levels("a"), self.levels("b")), (["apc_snmp", "ipmilan"], []))
        self.assertIn("target-pattern", self.file.read_text())

    def test_requests_that_do_not_fit(self):
        """None of them changes anything."""
        for words, text in ((PING, "cannot stop a running node"), ("kdump", "cannot stop a running node"), ("", "hypervisor"),
                            (f"{SWITCH} --fallback", "no other fence device"), (f"{IPMI} --second-supply", "for power switches"),
                            ("kdump timeout=soon", "from 1 to 3600"), ("kdump timeout=1m30", "from 1 to 3600")):
            self.assert_rejected(words, FAILED, text)
        self.add(SWITCH)
        self.assert_rejected(f"{SWITCH} --second-supply", FAILED, "no other power switch")
        self.assert_rejected(f"{PING} --fallback", FAILED, "cannot be a fallback")
        self.assert_rejected("kdump nodename=a", FAILED, "the same machine")

    def test_a_ping_skips_a_node_without_a_device(self):
        """Otherwise it would be that node's only device."""
        self.add("ipmilan a=198.51.100.11", PING)
        self.assertEqual(self.parameter("fence-heuristics_ping", "pcmk_host_list"), "a")

    def test_only_secrets_are_refused(self):
        """Some names only look like secrets."""
        self.add(f"{IPMI} auth=md5 password_script=/root/print", f"{SWITCH} snmp_auth_prot=SHA", "scsi key_value=hash")
        for words in (f"{IPMI} hexadecimal_kg=00", f"{SWITCH} community=x", f"{SWITCH} snmp_priv_passwd=x"):
            self.assert_rejected(words, FAILED, "other users can see")

    def test_ipmi_alone_is_reported(self):
        """Redfish is served by the same controller, so it is no remedy."""
        self.assertIn("plug of a or b is pulled", self.add(IPMI))
        self.add("redfish a=198.51.100.11 b=198.51.100.12 --fallback")
        self.assertEqual(self.findings(), {"fence-shares-power"})
        self.assertRegex(self.systole("what-if").stdout, r"web \(blocked\): a cannot be fenced: .* plug is pulled")
        self.assertIn("plug of a or b is pulled", self.systole("what-if --failures node").stdout)
        self.add(f"{SWITCH} --fallback")
        self.assertEqual(self.findings(), set())
        self.assertNotIn("plug", self.systole("what-if").stdout)

    def test_a_ping_without_a_level_is_reported_and_repaired(self):
        """Release 0.3 has written such configurations."""
        self.add(SWITCH)
        self.insert("resources", '<primitive id="fence-heuristics_ping" class="stonith" type="fence_heuristics_ping"/>')
        self.assertEqual(self.findings(), {"ping-counts-as-fencing"})
        self.assertIn("DUPLICATED", self.systole("what-if").stdout)
        self.add(PING)
        self.assertEqual(self.findings(), set())
        self.assertNotIn("DUPLICATED", self.systole("what-if").stdout)

    def test_kdump_alone_is_no_fencing(self):
        """A real device then goes behind it."""
        self.insert("resources", '<primitive id="dump" class="stonith" type="fence_kdump"/>')
        self.assertEqual(self.findings(), {"kdump-misplaced", "node-without-fencing"})
        self.assertIn("a cannot be fenced: device dump only detects", self.systole("what-if --failures node").stdout)
        self.add(SWITCH)
        self.assertEqual((self.levels(), self.findings()), (["dump", "apc_snmp"], set()))


class OtherActions(OnFile):
    """fence list, remove and test, and the repetition of a command."""

    def listing(self):
        """The JSON of `fence list`, which must fit its schema."""
        found = json.loads(self.systole("fence list --output-as=json").stdout)
        schema = pathlib.Path(__file__).resolve().parents[5] / "schemas/api/fence-list-1.schema.json"
        jsonschema.validate(found, json.loads(schema.read_text()))
        return found

    def expect(self, words, code, text=""):
        """Runs a command. Unless it succeeds, the file stays as it is."""
        before = self.file.read_text()
        done = self.systole(words)
        self.assertEqual(done.returncode, code, done.stdout)
        self.assertIn(text, done.stdout)
        if code != 0:
            self.assertEqual(self.file.read_text(), before)

    def test_list_shows_devices_and_levels_but_no_secret(self):
        """Without a device, each node has a problem."""
        self.expect("fence list", 0, "No fence device")
        self.assertEqual([bool(node["problem"]) for node in self.listing()["nodes"]], [True, True])
        secret = self.file.with_name("secret")
        secret.write_text("sesame")
        self.add(f"{IPMI} --password-file {secret}", f"{SWITCH} --fallback --secret community={secret}")
        found = self.listing()
        self.assertIn({"id": "fence-b-apc_snmp", "agent": "fence_apc_snmp", "address": "198.51.100.5", "plug": "2",
                       "targets": ["b"]}, found["devices"])
        self.assertEqual(found["nodes"][0], {"name": "a", "levels": [["fence-a-ipmilan"], ["fence-a-apc_snmp"]],
                                             "ordered": True, "problem": None})
        self.expect("fence list", 0, "fence-a-ipmilan, then fence-a-apc_snmp")
        self.assertNotIn("sesame", str(found) + self.systole("fence list").stdout)

    def test_remove_objects_to_the_last_device(self):
        """Nothing that names a removed device remains."""
        self.add(IPMI, f"{SWITCH} --fallback")
        self.expect("fence remove fence-a-apc_snmp --yes", 0)
        self.assertEqual((self.levels(), self.levels("b")), (["ipmilan"], ["ipmilan", "apc_snmp"]))
        self.expect("fence remove fence-a-ipmilan --yes", REFUSED, "a could no longer be fenced")
        self.expect("fence remove fence-a-ipmilan --yes --force", 0)
        self.assertNotIn("fence-a-", self.file.read_text())
        self.assertIn("systole fence add AGENT a=VALUE", self.systole("check").stdout)

    def test_remove_never_leaves_one_of_two_supplies(self):
        """The level stays when its ping is removed."""
        self.add(SWITCH, f"{OTHER_SWITCH} --second-supply")
        both = self.levels()
        self.add(PING)
        self.expect("fence remove fence-heuristics_ping --yes", 0)
        self.assertEqual(self.levels(), both)
        self.expect("fence remove fence-a-apc_snmp --yes", REFUSED, "alone would count as the fencing of a")

    def test_a_cloned_device(self):
        """It is listed once, and removed with its clone."""
        self.insert("resources", '<clone id="all"><primitive id="power" class="stonith" type="fence_apc_snmp"/></clone>')
        self.assertEqual([device["id"] for device in self.listing()["devices"]], ["power"])
        self.expect("fence remove power --yes --force", 0)
        self.assertNotIn("<clone", self.file.read_text())

    def test_mistakes(self):
        """An error of `fence test` cannot be mistaken for its verdict."""
        for words, code, text in (("remove web --yes --force", FAILED, "not a fence device"), ("remove", FAILED, "name a device"),
                                  ("remove x --fallback", FAILED, "does not take"), ("list a", FAILED, "no arguments"),
                                  ("test a b", 64, "one node"), ("test c", 105, "no node"),
                                  ("test --force", 64, "does not take")):
            self.expect(f"fence {words}", code, text)

    def test_both_spellings_of_the_test_agree(self):
        """Only a has a device."""
        self.add("ipmilan a=198.51.100.11")
        for words, code in (("", 2), ("a --timeout 5s --output-as=json", 1)):
            self.expect(f"fence test {words}", code, self.systole(f"fence-test {words}").stdout)

    def test_a_repeated_command_changes_nothing(self):
        """That also holds after the later commands, as when a script runs again."""
        additions = [f"fence add {words}"
                     for words in (IPMI, f"{SWITCH} --fallback", f"{OTHER_SWITCH} --second-supply", PING, "kdump")]
        for script in (additions, ["alert add mail ann@example.com", "alert add snmp 192.0.2.9 trap_community=sesame"],
                       ["fence remove fence-kdump"]):
            for changes in (True, False):
                for words in script:
                    before = self.file.read_text()
                    report = json.loads(self.systole(f"{words} --yes --output-as=json").stdout)
                    self.assertEqual((report["changed"], report["result"] != "unchanged", self.file.read_text() != before),
                                     (changes,) * 3, words)


if __name__ == "__main__":
    unittest.main()
