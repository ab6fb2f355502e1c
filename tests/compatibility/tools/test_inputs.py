#!/usr/bin/env python3
"""Runs the built tools on values, files and commands as people write them. No cluster is needed.

SYSTOLE_TOOLS names the folder of the tools. SYSTOLE_SANITIZE=ON skips the test that limits the address space.
"""

import bz2
import gzip
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
AGENT = 'class="ocf" provider="heartbeat" type="Dummy"'
TAGS = '<tags><tag id="rack"><obj_ref id="2"/></tag></tags>'
STARTED = f"""<lrm id="1"><lrm_resources><lrm_resource id="db" {AGENT}><lrm_rsc_op id="db_last_0" operation="start"
  call-id="2" rc-code="0" op-status="0" interval="0" crm_feature_set="3.16.1"/></lrm_resource></lrm_resources></lrm>"""


def pairs(tag, values):
    """A set of nvpairs whose ids are their names."""
    return f'<{tag} id="{tag}">' + "".join(
        f'<nvpair id="{name}" name="{name}" value="{value}"/>' for name, value in values.items()) + f"</{tag}>"


def monitor(interval, content=""):
    """The operations of a resource with one monitor."""
    return f'<operations><op id="mon" name="monitor" interval="{interval}">{content}</op></operations>'


def dated(name, test):
    """A constraint that bans web from n2 while a date expression holds."""
    return f"""<rsc_location id="{name}" rsc="web"><rule id="{name}-r" score="-INFINITY">
      <expression id="{name}-e" attribute="#uname" operation="eq" value="n2"/>
      <date_expression id="{name}-d" {test}/></rule></rsc_location>"""


def cib(web="", constraints="", options=None, schema='validate-with="pacemaker-3.9"'):
    """Two online nodes, the primitive web with the given content, and a group of which only db runs."""
    state = 'in_ccm="true" crmd="online" join="member" expected="member"'
    return f"""<cib {schema} crm_feature_set="3.16.1" epoch="3" num_updates="0" admin_epoch="0" have-quorum="1">
      <configuration><crm_config>{pairs("cluster_property_set", {"stonith-enabled": "false", **(options or {})})}</crm_config>
      <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
      <resources><primitive id="web" {AGENT}>{web}</primitive>
      <group id="stack"><primitive id="db" {AGENT}/><primitive id="app" {AGENT}/></group></resources>
      <constraints>{constraints}</constraints>{TAGS}</configuration>
      <status><node_state id="1" uname="n1" {state}>{STARTED}</node_state>
      <node_state id="2" uname="n2" {state}/></status></cib>"""


class ToolTest(unittest.TestCase):
    """Runs shell commands in a scratch folder, in which cib.xml is the CIB."""

    def setUp(self):
        self.folder = pathlib.Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.folder)
        self.file = self.folder / "cib.xml"
        self.file.write_text(cib())

    def shell(self, command, code=0, **variables):
        """Checks the exit code and returns standard output and standard error."""
        environment = {**os.environ, "PATH": os.environ["SYSTOLE_TOOLS"] + ":/usr/bin:/bin", "CIB_file": "cib.xml", **variables}
        done = subprocess.run(["bash", "-c", command], cwd=self.folder, env=environment, stdin=subprocess.DEVNULL, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=200, check=False)
        self.assertEqual(done.returncode, code, f"{command}\n{done.stdout}")
        return done.stdout


class Values(ToolTest):
    """Durations, scores, booleans, numbers and dates."""

    def test_a_monitor_runs_at_the_intended_interval(self):
        self.file.write_text(cib(monitor("1d")))
        self.assertIn("monitor=86400000", self.shell("crm_simulate -LS"))
        self.assertEqual(self.shell("crm_verify -LV"), "")

    def test_surrounding_blanks_are_ignored(self):
        self.file.write_text(cib(pairs("meta_attributes", {"priority": " INFINITY", "is-managed": "true "}),
                                 '<rsc_location id="l" rsc="web" node="n2" score=" -INFINITY "/>', {"symmetric-cluster": " yes"}))
        plan = self.shell("crm_simulate -Ls")
        self.assertIn("web allocation score on n2: -INFINITY", plan)
        self.assertNotIn("unmanaged", plan)
        self.assertEqual(self.shell("crm_verify -LV"), "")

    def test_parameters_and_replicated_properties_keep_their_blanks(self):
        self.file.write_text(cib(pairs("instance_attributes", {"pcmk_delay_max": "5 "}), options={"enable-acl": "true "}))
        self.assertEqual(self.shell("crm_resource -r web -g pcmk_delay_max"), "5 \n")
        self.assertIn("is read as false; write 'true' instead", self.shell("crm_verify -LV"))

    def test_a_date_needs_no_leading_zeros(self):
        self.file.write_text(cib(constraints=dated("since", 'operation="gt" start="2020-1-1"')))
        self.assertIn("web allocation score on n2: -INFINITY", self.shell("crm_simulate -Ls"))
        self.assertEqual(self.shell("crm_verify -LV"), "")

    def test_misread_values_are_named_and_are_no_failure(self):
        meta = {"resource-stickiness": "inf", "priority": "1,000", "failure-timeout": "1:30", "migration-threshold": "3.0"}
        constraint = dated("june", 'operation="gt" start="2020-06"')
        self.file.write_text(cib(pairs("meta_attributes", meta) + monitor("1h30"), constraint))
        self.assertEqual([line.split("warning: ")[1] for line in self.shell("crm_verify -LV").splitlines()], [
            "nvpair 'resource-stickiness': resource-stickiness 'inf' is not a valid score and is read as 0; "
            "write 'INFINITY' instead",
            "nvpair 'priority': priority '1,000' is read as 1",
            "nvpair 'failure-timeout': failure-timeout '1:30' is not a valid duration and failures never expire",
            "op 'mon': interval '1h30' is read as 1h",
            "date_expression 'june-d': start '2020-06' is read as 2020-01-06 00:00:00Z"])


class Files(ToolTest):
    """Where a CIB comes from, and how large it may be."""

    READERS = ("crm_verify -x $F", "crm_simulate -x $F", "systole explain -x $F web", "crm_diff -o $F -n $F",
               "CIB_file=$F crm_mon -1", "cibadmin --md5-sum -x $F", "crm_verify -p <$F", "systole explain -p web <$F")

    def test_compressed_files_are_read_and_stay_compressed(self):
        text = cib().encode()
        for module in (gzip, bz2):
            packed = self.folder / "packed"
            packed.write_bytes(module.compress(text[:100]) + module.compress(text[100:]))
            self.shell(" && ".join(self.READERS), F="packed")
            self.shell("crm_attribute -n note -v kept && crm_simulate -x packed --in-place", CIB_file="packed")
            self.assertIn(b'value="kept"', module.decompress(packed.read_bytes()))
            packed.write_bytes(module.compress(text)[:-20])
            self.assertIn("damaged or incomplete", self.shell("crm_verify -x packed", 1))

    def test_standard_input_is_read_but_cannot_be_changed(self):
        self.assertIn("Online: [ n1 n2 ]", self.shell("crm_mon -1 <cib.xml", CIB_file="-"))
        self.assertIn("cannot be changed", self.shell("! cibadmin --bump <cib.xml", CIB_file="-"))

    def test_endless_input_and_compression_bombs_end_at_the_limit(self):
        self.assertIn("larger than the limit", self.shell("crm_verify -p </dev/zero", 1))
        (self.folder / "bomb").write_bytes(gzip.compress(b" " * 2**20) * 300)
        self.assertIn("larger than the limit", self.shell("crm_verify -x bomb", 1))

    @unittest.skipIf(os.environ.get("SYSTOLE_SANITIZE") == "ON", "AddressSanitizer needs an unlimited address space")
    def test_running_out_of_memory_is_reported(self):
        self.file.write_text("<cib>" + '<a b="1" c="2"/>' * 2_000_000 + "</cib>")
        for tool in ("crm_verify -x cib.xml", "crm_simulate -x cib.xml", "cibadmin -Q"):
            self.assertIn("out of memory", self.shell(f"ulimit -v 200000; {tool}", 71))

    @unittest.skipIf(os.environ.get("SYSTOLE_SANITIZE") == "ON", "AddressSanitizer needs an unlimited address space")
    def test_a_simulation_needs_no_second_thread(self):
        """The stack of a thread would be larger than the address space."""
        self.file.write_text(cib())
        self.assertEqual(self.shell("ulimit -s 4000000 -v 1000000; crm_simulate -R -x cib.xml"),
                         self.shell("crm_simulate -R -x cib.xml"))

    def test_a_cib_without_a_schema_can_be_changed_and_upgraded(self):
        self.file.write_text(cib(schema=""))
        self.shell("crm_attribute -n note -v kept && cibadmin --upgrade --force")
        self.assertRegex(self.file.read_text(), '(?s)validate-with="pacemaker-3.*value="kept"')

    def test_an_upgrade_keeps_a_parameter_that_is_shared_with_an_operation(self):
        shared = monitor("10s", pairs("instance_attributes", {"timeout": "7", "requires": "disk"}))
        for reference in ('<instance_attributes id-ref="instance_attributes"/>',
                          '<instance_attributes id="own"><nvpair id-ref="timeout"/><nvpair id-ref="requires"/>'
                          "</instance_attributes>"):
            self.file.write_text(cib(shared + reference, schema='validate-with="pacemaker-2.10"').replace(TAGS, ""))
            query = "crm_resource -r web -g timeout && crm_resource -r web -g requires"
            self.assertEqual(self.shell(f"{query} && cibadmin --upgrade --force && {query}"), "7\ndisk\n" * 2)


class Commands(ToolTest):
    """Options of single tools."""

    def test_expired_constraints_of_all_resources_are_cleared(self):
        past, future = 'operation="lt" end="2001-01-01"', 'operation="lt" end="2999-01-01"'
        constraints = dated("cli-ban-web-on-n2", past) + dated("own", past) + dated("cli-prefer-web", future)
        self.file.write_text(cib(constraints=constraints))
        self.assertEqual(self.shell("crm_resource --clear --expired --node n1"), "")
        self.assertEqual(self.shell("crm_resource --clear --expired"), "Removing constraint: cli-ban-web-on-n2\n")
        self.shell("crm_resource --clear", 64)

    def test_a_simulation_is_stored_in_the_shadow(self):
        self.shell("cp cib.xml shadow.s && crm_simulate -L --in-place", CIB_file="", CIB_shadow="s", CIB_shadow_dir=".")
        self.assertIn("is running on", self.shell("crm_resource --locate -r web", CIB_file="shadow.s"))

    def test_crm_mon_filters(self):
        self.assertIn("Online: [ n2 ]", self.shell("crm_mon -1 --node=rack"))
        for name in ("stack", "db", "app"):
            self.assertIn("stack (1 member inactive)", self.shell(f"crm_mon -1 --resource={name}"))

    def test_digests_of_a_recurring_operation_include_its_timeout(self):
        command = "crm_resource --digests -r web -N n1 --output-as=xml CRM_meta_timeout=5000"
        self.assertNotIn('CRM_meta_timeout="', self.shell(command))
        self.assertRegex(self.shell(f"{command} CRM_meta_interval=10000"), '(?s)interval="10000ms".*CRM_meta_timeout="5000"')

    @unittest.skipUnless(os.path.exists("/usr/lib/ocf/resource.d/pacemaker/Dummy"), "needs pacemaker-resource-agents")
    def test_validation_gets_the_callers_variables_unless_an_option_replaces_them(self):
        command = "crm_resource --validate --class ocf --provider pacemaker --agent Dummy"
        self.shell(command, 6, OCF_RESKEY_op_sleep="never")
        self.shell(f"{command} --option op_sleep=0 --option state={self.folder}/state", OCF_RESKEY_op_sleep="never")

    def test_xml_output_fits_its_schema(self):
        validate = f"xmllint --noout --relaxng {ROOT}/schemas/api/api-result.rng -"
        for command in ("crm_mon --include=all", "crm_mon --version", "crm_simulate -LSsU -d n2", "crm_error 1", "crmadmin -N",
                        "crm_attribute -G -n stonith-enabled", "crm_resource -r nothing -W", "crm_resource -r db -W",
                        "crm_resource -r db -q", "crm_resource -r db -A", "crm_resource -r db -Y", "crm_resource -l",
                        "crm_resource --list-standards", "crm_resource --digests -r db -N n1"):
            self.shell(f"{command} --output-as=xml | {validate}")
        self.shell(f"crm_mon --output-as=xml | sed s/online=/up=/ | {validate}", 3)


class Text(ToolTest):
    """A value never becomes a line or syntax of its own."""

    def test_a_node_name_forges_no_line(self):
        self.file.write_text(cib().replace('"n2"', '"n2&#10;FORGED&quot;&#155;"'))
        for command in ("crm_mon -1 -n", "crm_simulate -LSs", "systole explain web", "systole status || true", "crmadmin -N"):
            output = self.shell(command)
            self.assertIn("FORGED", output, command)
            self.assertNotRegex(output, "\nFORGED|\x9b", command)
        self.assertIn(r'n2\\nFORGED\"', self.shell("crm_simulate -LQ -D plan.dot >/dev/null && cat plan.dot"))

    def test_an_alert_forges_no_line(self):
        alert = {"CRM_alert_kind": "fencing", "CRM_alert_desc": "a\nFORGED\x1b\x9b", "CRM_alert_recipient": "log"}
        samples = ROOT / "agents" / "alerts"
        self.assertRegex(self.shell(f"sh {samples}/alert_file.sh.sample && cat log", **alert), r"\A.*a FORGED\?\?\n\Z")
        mail = self.shell(f"sed 's,/usr/sbin/sendmail.*,cat,' {samples}/alert_smtp.sh.sample | sh", **alert)
        self.assertIn("\ndesc=a FORGED??\n", mail)
        self.assertNotIn("\nFORGED", mail)

    def test_a_probe_that_finds_a_running_resource_sends_no_failure_mail(self):
        send = f"sed 's,/usr/sbin/sendmail.*,cat,' {ROOT}/agents/alerts/alert_smtp.sh.sample | sh"
        probe = {"kind": "resource", "recipient": "ann", "task": "monitor", "interval": "0", "status": "0", "target_rc": "7",
                 "rsc": "web", "node": "a", "desc": "text"}
        alert = {f"CRM_alert_{name}": value for name, value in probe.items()}
        self.assertEqual(self.shell(send, email_resource_events="failures", CRM_alert_rc="0", **alert), "")
        self.assertIn("Subject:", self.shell(send, email_resource_events="failures", CRM_alert_rc="1", **alert))

    def test_crm_report_masks_secrets_in_any_case_and_with_any_prefix(self):
        self.file.write_text("""<a><nvpair name="DB_Password" value="s3 cret"/><nvpair name="ip" value="kept"/>
            <nvpair value='s3' name='ipmi_PASSWD'/><nvpair name="passwd"
            value="s3"/><b value="password=" c="kept"/><b value="user=kept Password=s3"/>
            ran OCF_RESKEY_passwd=s3 kept --db-password s3 password="x s3"
            * root_password : s3
            </a>""")
        functions = f"sed -n '/^mask_patterns()/,/^mask()/p' {ROOT}/crmd/tools/crm_report/crm_report"
        masked = self.shell(f"patterns=('passw.*') systole=systole; . <({functions}); known_cib=''; mask <cib.xml | xmllint -")
        self.assertNotIn("s3", masked)
        self.assertEqual(masked.count("kept"), 4)


if __name__ == "__main__":
    unittest.main()
