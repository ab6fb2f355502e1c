#!/usr/bin/env python3
"""The options and the XML that Pacemaker's tools gained in 2.1.6 to 3.0.2. No cluster is needed.

SYSTOLE_TOOLS names the folder of the tools.
"""

import unittest
from xml.etree import ElementTree

import test_inputs
from newer_xml import as_api_2_25
from test_inputs import ROOT, cib, dated, pairs


class XmlTest(test_inputs.ToolTest):
    """Adds the handling of XML output to the tests of tools."""

    def xml(self, command, code=0, **variables):
        """Runs a command with XML output, validates that against the API's schema, and returns its root."""
        tool, _, words = command.partition(" ")
        self.shell(f"{tool} --output-as xml {words} >out.xml", code, **variables)
        self.shell(f"xmllint --noout --relaxng {ROOT}/schemas/api/api-result.rng out.xml")
        root = ElementTree.parse(self.folder / "out.xml").getroot()
        self.assertEqual(root.find("status").get("code"), str(code))
        return root

    def edit(self, old, new):
        """Replaces text in the CIB."""
        text = self.file.read_text()
        self.assertIn(old, text)
        self.file.write_text(text.replace(old, new))


class Listings(XmlTest):
    """The three forms of --list-options."""

    def listing(self, command):
        """Checks what holds for every listing, and returns its parameters by name."""
        parameters = list(self.xml(command, CIB_file="missing").iterfind("resource-agent/parameters/parameter"))
        by_name = {each.get("name"): each for each in parameters}
        self.assertEqual(len(by_name), len(parameters))
        for name, each in by_name.items():
            self.assertTrue(each.findtext("shortdesc") and each.findtext("longdesc"), name)
            self.assertEqual(each.find("content").get("type") == "select", each.find("content/option") is not None, name)
        return by_name

    def test_cluster_properties(self):
        listed = self.listing("crm_attribute --list-options cluster")
        self.assertEqual(listed["maintenance-mode"].find("content").attrib, {"type": "boolean", "default": "false"})
        self.assertIn("freeze", [each.get("value") for each in listed["no-quorum-policy"].iter("option")])
        self.assertEqual(listed["have-watchdog"].get("generated"), "1")
        self.assertEqual(listed["startup-fencing"].get("advanced"), "1")
        self.assertNotIn("stonith_enabled", listed)

    def test_both_names_of_a_renamed_property_are_listed(self):
        listed = self.listing("crm_attribute --list-options=cluster --all")
        for old, new in (("stonith-enabled", "fencing-enabled"), ("stop-orphan-actions", "cancel-removed-actions")):
            self.assertEqual(listed[old].find("content").attrib, listed[new].find("content").attrib)
            # crmsh would replace a deprecated name by one that Pacemaker 3.0.1 ignores.
            self.assertIsNone(listed[old].find("deprecated"))
            self.assertIsNone(listed[new].find("deprecated"))

    def test_meta_attributes(self):
        listed = self.listing("crm_resource --list-options primitive")
        self.assertEqual(listed["target-role"].find("content").get("default"), "Started")
        self.assertEqual(listed["remote-port"].find("content").attrib, {"type": "port", "default": "3121"})

    def test_fencing_parameters(self):
        listed = self.listing("crm_resource --list-options=fencing")
        self.assertEqual(listed["pcmk_off_timeout"].find("content").attrib, {"type": "timeout", "default": "60s"})
        self.assertEqual(listed["pcmk_delay_max"].find("content").get("type"), "duration")

    def test_text_has_advanced_options_on_request(self):
        for command, common, advanced in (("crm_attribute --list-options=cluster", "batch-limit", "startup-fencing"),
                                          ("crm_resource --list-options=fencing", "pcmk_host_list", "pcmk_off_action")):
            self.assertIn(f"\n{common}: ", self.shell(command))
            self.assertNotIn(f"\n{advanced}", self.shell(command))
            self.assertIn(f"\n{advanced} (advanced): ", self.shell(f"{command} --all"))

    def test_an_unknown_type_is_refused(self):
        self.assertIn("takes cluster", self.shell("crm_attribute --list-options=primitive", 64))
        self.assertIn("takes primitive or fencing", self.shell("crm_resource --list-options=cluster", 64))

    def test_the_help_names_the_option(self):
        self.assertIn("--list-options", self.shell("crm_attribute --help-all"))


class Status(XmlTest):
    """The newer attributes and options of crm_mon."""

    def test_maintenance_differs_from_unmanaged(self):
        self.file.write_text(cib(pairs("meta_attributes", {"is-managed": "false"})))
        self.shell("crm_resource -r stack --meta -p maintenance -v true")
        found = {each.get("id"): (each.get("managed"), each.get("maintenance"))
                 for each in self.xml("crm_mon").iterfind("resources//*[@managed]")}
        self.assertEqual(found, {"web": ("false", "false"), **dict.fromkeys(("stack", "db", "app"), ("false", "true"))})
        self.assertIn("stack (unmanaged)", self.shell("crm_mon -1r"))

    def test_clones_and_bundles(self):
        self.file.write_text(cib(options={"maintenance-mode": "true"}))
        self.edit("</resources>", """<clone id="c" description="C"><primitive id="p" class="lsb" type="p"/></clone>
            <bundle id="b" description="B"><podman image="i"/></bundle></resources>""")
        root = self.xml("crm_mon --show-description")
        for tag, description in (("clone", "C"), ("bundle", "B")):
            element = root.find(f"resources/{tag}")
            self.assertEqual((element.get("maintenance"), element.get("description")), ("true", description))
            self.assertIn(f"({description}):\n", self.shell("crm_mon -1r --show-description"))

    def test_descriptions_are_shown_on_request(self):
        self.edit('id="db" ', 'id="db" description="the&#10;data" ')
        self.edit('id="stack"', 'id="stack" description="all of it"')
        self.assertRegex(self.shell("crm_mon -1r --show-description"), r"stack \(all of it\):\n.* n1 \(the.+data\)\n")
        self.assertNotIn("all of it", self.shell("crm_mon -1rR; crm_mon --output-as=xml"))

    def test_newer_names_stand_beside_the_older(self):
        self.file.write_text(cib(options={"stonith-timeout": "7s"}))
        self.edit('<primitive id="db" ', '<primitive id="other" ')
        root = self.xml("crm_mon")
        options = root.find("summary/cluster_options").attrib
        self.assertEqual((options["fencing-enabled"], options["fencing-timeout-ms"]), ("false", "7000"))
        for name, removed in (("db", "true"), ("web", "false")):
            element = root.find(f"resources/resource[@id='{name}']")
            self.assertEqual((element.get("orphaned"), element.get("removed")), (removed, removed))

    def test_comparisons_drop_only_the_newer_attributes(self):
        self.assertEqual(as_api_2_25('<node maintenance="true"><group id="g" maintenance="true" managed="true">'),
                         '<node maintenance="true"><group id="g" managed="true">')


class Changes(XmlTest):
    """The newer options that change a CIB."""

    def test_an_attribute_of_the_element(self):
        self.assertEqual(self.shell("crm_resource -r db --element -g class"), "ocf\n")
        self.shell("crm_resource -r db --element -p description -v text")
        self.assertEqual(ElementTree.parse(self.file).find(".//group/primitive[@id='db']").get("description"), "text")
        self.shell("crm_resource -r db --element -d description")
        self.assertNotIn("description", self.file.read_text())
        self.shell("crm_resource -r db --element -d description")
        self.assertIn("not found", self.shell("crm_resource -r db --element -g description"))

    def test_a_bad_attribute_of_the_element_changes_nothing(self):
        before = self.file.read_text()
        for words, code in (("-p id -v web", 64), ("-d id", 64), ("-p 'a b' -v c", 64),
                            ("-p colour -v red", 78), ("-d type", 78)):
            self.shell(f"crm_resource -r db --element {words}", code)
            self.assertEqual(self.file.read_text(), before)

    def test_the_settings_that_were_made(self):
        pair = self.xml("crm_resource -r stack --meta -p priority -v 3").find("resource-settings/group/meta_attributes/nvpair")
        self.assertEqual(pair.attrib, {"id": "stack-meta_attributes-priority", "name": "priority", "value": "3"})

    def test_a_pattern_changes_permanent_attributes(self):
        self.shell("for name in a1 a2 b; do crm_attribute -N n1 -n $name -v 1; done; crm_attribute -N n2 -n a1 -v 1")

        def values():
            return [each.get("value") for each in ElementTree.parse(self.file).iterfind(".//node//nvpair")]
        self.shell("crm_attribute -N n1 --pattern ^a -v 2")
        self.assertEqual(values(), ["2", "2", "1", "1"])
        self.shell("crm_attribute -N n1 --pattern ^a -D")
        self.assertEqual(values(), ["1", "1"])

    def test_a_pattern_changes_properties_only_if_they_are_named(self):
        self.shell("crm_attribute --pattern . -D", 64)
        self.shell("crm_attribute --pattern . -D --type ''", 64)
        self.shell("crm_attribute --type crm_config --pattern ^stonith -v true")
        self.assertEqual(self.shell("crm_attribute -n stonith-enabled -q"), "true\n")

    def test_scores_are_added(self):
        self.shell("crm_attribute -N n1 -n x -v 4 && crm_attribute -N n1 -n x -v value+=3 --score")
        self.assertEqual(self.shell("crm_attribute -N n1 -n x -q"), "7\n")
        self.shell("""cibadmin --modify --score -X '<cib admin_epoch="admin_epoch++"/>'""")
        self.assertIn('admin_epoch="1"', self.file.read_text())

    def test_a_change_of_a_file_needs_no_waiting(self):
        self.shell("crm_attribute -N n1 -l reboot -n x -v 1 --wait=cluster")
        self.assertIn("no, local or cluster", self.shell("crm_attribute -N n1 -l reboot -n x -v 2 --wait=long", 64))
        self.assertEqual(self.shell("crm_attribute -N n1 -l reboot -n x -q"), "1\n")

    def test_older_abbreviations_still_work(self):
        for word in ("--sc", "--sco", "--scop"):
            self.assertRegex(self.shell(f"cibadmin -Q --t 5 {word} nodes"), r"\A<nodes>")

    def test_cibadmin_queries_without_a_command_unless_it_gets_xml(self):
        self.assertRegex(self.shell("cibadmin --scope nodes"), r"\A<nodes>")
        self.shell("cibadmin --scope nodes -X '<node/>'", 64)

    def test_waiting_includes_pending_operations(self):
        self.shell("crm_simulate -LS --in-place && crm_resource --wait -T 60")
        tree = ElementTree.parse(self.file)
        tree.find(".//lrm_rsc_op[@operation='start']").attrib.update({"op-status": "-1", "rc-code": "193", "call-id": "-1"})
        tree.write(self.file)
        self.assertIn("_start_0", self.shell("crm_resource --wait -T 1", 124))


class Formats(XmlTest):
    """The tools that gained --output-as."""

    def test_crm_ticket(self):
        self.file.write_text(cib(constraints="""<rsc_ticket id="one" ticket="T" rsc="web"/><rsc_ticket id="set" ticket="T">
            <resource_set id="s"><resource_ref id="stack"/></resource_set></rsc_ticket>"""))
        self.assertIn("--force", self.xml("crm_ticket -t T --grant", 4).findtext("status/errors/error"))
        self.xml("crm_ticket -t T --grant --force -S owner -v 1")
        ticket = self.xml("crm_ticket --details").find("tickets/ticket")
        self.assertEqual([ticket.get(name) for name in ("id", "status", "standby", "owner")], ["T", "granted", "false", "1"])
        for words in ("-q", "-q -t T"):
            self.assertEqual([each.get("granted") for each in self.xml(f"crm_ticket {words}").iter("ticket")], ["true"])
        self.assertEqual(self.xml("crm_ticket -t T -G owner").find("tickets/ticket/attribute").get("value"), "1")
        root = self.xml("crm_ticket --constraints")
        self.assertEqual([each.get("id") for each in root.iter("rsc_ticket")], ["one", "set"])
        self.assertEqual([each.get("id") for each in root.iter("resource")], ["stack", "web"])

    def test_crm_shadow(self):
        self.assertIn("CIB_shadow=s", self.xml("crm_shadow --create s", CIB_shadow_dir=".").findtext("instruction"))
        self.shell("crm_attribute -n batch-limit -v 3", CIB_file="shadow.s")
        active = {"CIB_shadow": "s", "CIB_shadow_dir": "."}
        self.assertEqual(self.xml("crm_shadow --file", **active).find("shadow").attrib, {"instance": "s", "file": "./shadow.s"})
        self.assertIn("batch-limit", self.xml("crm_shadow --display", **active).findtext("shadow/content"))
        self.assertIn("batch-limit", self.xml("crm_shadow --diff", 1, **active).findtext("shadow/xml-patchset"))
        self.assertIn("unset", self.xml("crm_shadow --delete s --force", **active).findtext("instruction"))

    def test_iso8601(self):
        root = self.xml("iso8601 -d '2026-01-01 00:00:00Z' -D P1M -p 2005-02-09T00:00:00Z/P3D")
        self.assertEqual([root.findtext(path)[:10] for path in ("date", "duration_ends", "period/start", "period/end")],
                         ["2026-01-01", "2026-02-01", "2005-02-09", "2005-02-12"])
        self.assertIn("Invalid date", self.xml("iso8601 -d never", 2).findtext("status/errors/error"))

    def test_cibadmin(self):
        self.assertEqual(self.xml("cibadmin -Q").findtext("content"), self.shell("cibadmin -Q"))
        self.assertEqual(ElementTree.fromstring(self.xml("cibadmin --empty").findtext("content")).tag, "cib")
        self.assertEqual(len(self.xml("cibadmin -Q --xpath //primitive --node-path").findall("node-path")), 3)
        self.assertIn(self.xml("cibadmin -5 -x cib.xml").find("md5-sum").get("digest"), self.shell("cibadmin -5 -x cib.xml"))
        self.assertIsNotNone(self.xml("""cibadmin -C -o nodes -X '<node id="1" uname="n1"/>'""", 108).find("status/errors"))

    def test_crm_diff(self):
        (self.folder / "patch.xml").write_text(self.xml("crm_diff -u -O '<a/>' -N '<a><b/></a>'", 1).findtext("patchset"))
        self.assertIn("<b/>", self.xml("crm_diff -O '<a/>' -p patch.xml").findtext("updated"))

    def test_cibsecret(self):
        self.assertIn("not set as secret", self.xml("cibsecret get web password", 78).findtext("status/errors/error"))
        self.xml("cibsecret", 64)


class Verify(XmlTest):
    """The messages and verdicts of crm_verify."""

    def make_newer(self):
        """Gives the CIB the feature set of Pacemaker 3.0.0."""
        self.edit('crm_feature_set="3.16.1" epoch', 'crm_feature_set="3.20.0" epoch')

    def test_the_reasons_are_in_the_xml_without_verbosity(self):
        self.edit('value="false"', 'value="true"')
        self.assertRegex(self.xml("crm_verify -L", 78).findtext("status/errors/error"), r"\Aerror: .*STONITH")
        self.edit("<nodes>", "<nodes><nonsense/>")
        self.assertIn("nonsense", "".join(self.xml("crm_verify -x cib.xml", 78).find("status/errors").itertext()))

    def test_quiet(self):
        self.edit('value="false"', 'value="true"')
        self.assertEqual(self.shell("crm_verify -LV --quiet", 78), "")

    def test_an_invalid_date_is_an_error_only_in_a_cib_of_pacemaker_3(self):
        calendar = 'operation="date_spec"><date_spec id="s" hours="{}"/></date_expression><expression id="e" attribute="a" ' \
                   'operation="defined"'
        for test, code in (('operation="gt" start="soon"', 78), ('operation="gt" start="2020-01-01"', 0),
                           (calendar.format("x-y"), 78), (calendar.format("9-16"), 0)):
            self.file.write_text(cib(constraints=dated("when", test)))
            self.shell("crm_verify -x cib.xml")
            self.make_newer()
            self.shell("crm_verify -x cib.xml", code)

    def test_an_unclean_node_is_no_fault_of_a_cib_of_pacemaker_3(self):
        self.edit('uname="n1" in_ccm="true" crmd="online"', 'uname="n1" in_ccm="false" crmd="offline"')
        self.edit('value="false"', 'value="true"')
        self.edit("</resources>", '<primitive id="power" class="stonith" type="fence_dummy"/></resources>')
        self.shell("crm_verify -x cib.xml", 78)
        self.make_newer()
        self.assertIn("n1 for fencing", self.shell("crm_verify -VV -x cib.xml"))


if __name__ == "__main__":
    unittest.main()
