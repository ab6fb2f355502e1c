#!/usr/bin/python3
"""systole plan and systole apply with -x FILE: formats of the input, the diff, errors, and the JSON Schemas.

The variable SYSTOLE names the program.
"""

import gzip
import json
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest
import unittest.mock

import jsonschema

SCHEMAS = pathlib.Path(__file__).resolve().parents[6] / "schemas/api"

OPTIONS = '<nvpair id="no-fencing" name="stonith-enabled" value="false"/>'
VERSION = '<nvpair id="version" name="dc-version" value="2.1.5"/>'
NODES = '<node id="1" uname="n1"/><node id="2" uname="n2"/>'
DB = '<primitive id="db" class="ocf" provider="heartbeat" type="Dummy"/>'
MAINTENANCE = '<nvpair id="paused" name="maintenance-mode" value="true"/>'
ACLS = """<acls><acl_target id="ben"><role id="most"/></acl_target><acl_role id="most">
<acl_permission id="all" kind="write" xpath="/cib"/><acl_permission id="not-db" kind="deny" reference="db"/>
</acl_role></acls></configuration>"""
RESOURCES = "/cib/configuration/resources"


def web(**parameters):
    """XML of a primitive."""
    pairs = "".join(f'<nvpair id="web-{name}" name="{name}" value="{value}"/>' for name, value in parameters.items())
    content = f'<instance_attributes id="web-params">{pairs}</instance_attributes>' if pairs else ""
    return f'<primitive id="web" class="ocf" provider="heartbeat" type="Dummy">{content}</primitive>'


def configuration(resources=web(), nodes="", options=OPTIONS, constraints=""):
    """A configuration whose resources are on line 4 and whose constraints are on line 5."""
    return (f'<configuration>\n<crm_config><cluster_property_set id="cib-bootstrap-options">{options}</cluster_property_set>'
            f'</crm_config>\n<nodes>{nodes}</nodes>\n<resources>{resources}</resources>\n'
            f'<constraints>{constraints}</constraints>\n</configuration>\n')


# web runs on n1; the digest is that of no parameters.
STARTED = """<lrm id="1"><lrm_resources><lrm_resource id="web" class="ocf" provider="heartbeat" type="Dummy">
<lrm_rsc_op id="web_last_0" operation_key="web_start_0" operation="start" call-id="2" rc-code="0" op-status="0" interval="0"
 transition-key="1:1:0:a" transition-magic="0:0;1:1:0:a" crm_feature_set="3.16.1" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"
 op-secure-params=" password " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/></lrm_resource></lrm_resources></lrm>"""
ONLINE = 'in_ccm="true" crmd="online" join="member" expected="member"'
CIB = ('<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="7" num_updates="3" have-quorum="1" dc-uuid="1">'
       f'{configuration(nodes=NODES, options=VERSION + OPTIONS)}<status>'
       f'<node_state id="1" uname="n1" {ONLINE}>{STARTED}</node_state>'
       f'<node_state id="2" uname="n2" {ONLINE}/></status></cib>')


def patch(changes, epoch=None):
    """A patch as crm_diff writes it, with its changes on line 2."""
    versions = "" if epoch is None else (f'<version><source admin_epoch="0" epoch="{epoch}" num_updates="0"/>'
                                         f'<target admin_epoch="0" epoch="{epoch + 1}" num_updates="0"/></version>')
    return f'<diff format="2">{versions}\n{changes}</diff>'


def strict_schema(command):
    """The published schema allows later fields, but this test must notice one that the schema does not describe."""
    def close(part):
        if "properties" in part:
            part["additionalProperties"] = False
        return part
    return json.loads((SCHEMAS / f"{command}-1.schema.json").read_text(), object_hook=close)


class FileTest(unittest.TestCase):
    """Each test has a CIB of two nodes in a folder of its own."""

    maxDiff = None

    def setUp(self):
        self.folder = pathlib.Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.folder)
        self.cib = self.folder / "saved.xml"
        self.cib.write_text(CIB)

    def command(self, verb, *words):
        """The command line that works on our CIB."""
        return [os.environ["SYSTOLE"], verb, "-x", self.cib, *words]

    def systole(self, status, verb, content, *words):
        """Runs a command on a file with this content, if there is any, and checks its exit status."""
        if content is not None:
            (self.folder / "new.xml").write_bytes(content.encode() if isinstance(content, str) else content)
            words = (*words, "new.xml")
        done = subprocess.run(self.command(verb, *words), cwd=self.folder, stdin=subprocess.DEVNULL, capture_output=True,
                              text=True, check=False)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done

    def plan(self, status, content, *words):
        """The JSON of a plan, which must fit its schema."""
        plan = json.loads(self.systole(status, "plan", content, "--output-as=json", *words).stdout)
        jsonschema.validate(plan, strict_schema("plan"))
        return plan

    def apply(self, content, *words):
        """Applies a change twice, of which the second time must change nothing."""
        for changed in (True, False):
            done = self.systole(0, "apply", content, "--yes", "--allow-interruption", "--output-as=json", *words)
            report = json.loads(done.stdout)
            schema = strict_schema("apply")
            schema["properties"]["plan"] = {}
            jsonschema.validate(report, schema)
            jsonschema.validate(report["plan"], strict_schema("plan"))
            self.assertEqual(report["changed"], changed)

    def assert_refused(self, content, message, *words):
        """Both commands fail with the message, and leave the folder as it was."""
        for verb in (("plan",), ("apply", "--yes", "--allow-interruption")):
            done = self.systole(1, verb[0], content, *verb[1:], *words)
            self.assertRegex(done.stderr, message)
            self.assertEqual((done.stdout, self.cib.read_text()), ("", CIB))
        self.assertLessEqual({file.name for file in self.folder.iterdir()}, {"saved.xml", "new.xml"})


class Files(FileTest):
    """The input, the diff and the commit."""

    def test_the_exit_status_tells_changes_from_interruptions(self):
        """Interruptions come first in the text."""
        self.plan(0, CIB)
        self.plan(2, configuration(web() + DB))
        lines = self.systole(3, "plan", configuration(DB)).stdout.splitlines()
        self.assertRegex("\n".join(lines[:5]), r"^Interruptions:\n  Stop web on n1: .+\n\nOther actions:\n  Start db on n\d: ")
        self.assertRegex(lines[-1], r"^Plan [0-9a-f]{12}: 2 changes, 2 actions, 1 interruption\.$")

    def test_the_diff_names_objects_and_settings(self):
        """A resource that joins a group is not shown as removed."""
        operations = '<operations><op id="m" name="monitor" interval="10s" timeout="20s"/></operations></primitive>'
        self.apply(configuration(web(port=80, ip="a")))
        text = self.systole(3, "plan", configuration(
            f'<group id="site">{web(port=81, user="x").replace("</primitive>", operations)}</group>')).stdout
        self.assertIn("Configuration changes:\n  + group site\n      + members: web\n  ~ primitive web\n"
                      "      ~ parameter port: 80 -> 81\n      + parameter user: x\n      + op monitor 10s: timeout=20s\n"
                      "      - parameter ip: a\n\n", text)

    def test_changes_of_order_and_ids_are_changes(self):
        """They are applied, although no setting differs. The new order even moves web, because db now chooses its node first."""
        self.apply(configuration(web() + DB))
        self.assertEqual(self.plan(3, configuration(DB + web()))["changes"][0]["settings"],
                         [{"name": "order", "before": "web db", "after": "db web"}])
        self.apply(configuration(web() + DB, options=OPTIONS.replace("no-fencing", "other")))
        self.apply(configuration(web() + DB + "<!-- note -->"))

    def test_secrets_are_never_printed_but_cause_a_restart(self):
        """Whether they are added, changed or removed."""
        plan = self.plan(3, configuration(web(password="hunter2")))
        self.assertEqual([action["kind"] for action in plan["actions"]], ["restart"])
        for resources in (web(password="hunter2", url="ftp://a:hunter2@h"),
                          web(password="hunter3", options="--passwd hunter3"), ""):
            for words in ((), ("--output-as=json",)):
                done = self.systole(3, "plan", configuration(resources), *words)
                self.assertNotIn("hunter", done.stdout + done.stderr)
            self.apply(configuration(resources))
            self.assertEqual("hunter" in self.cib.read_text(), bool(resources))

    def test_a_mask_is_never_written(self):
        """crm configure show prints six asterisks for a password, and we print four."""
        self.assert_refused(configuration(web(password="******")), "line 4: element nvpair 'web-password': .*masked")
        self.apply(configuration(web(password="hunter2", url="ftp://a:hunter2@h")))
        masked, real = (configuration(web(password=password, url=url, banner="**** hi").replace("web-password", "other-id"))
                        for password, url in (("******", "ftp://a:****@h"), ("hunter2", "ftp://a:hunter2@h")))
        self.apply(masked)
        self.plan(0, real)
        self.assertIn("masked", self.systole(1, "plan", configuration(web(url="ftp://a:****@other"))).stderr)

    def test_a_masked_command_line_is_never_written(self):
        """A report and the history have only the program, and only the host of a webhook."""
        def file(command, address):
            alerts = f'<alerts><alert id="hook" path="/bin/true"><recipient id="to" value="{address}"/></alert></alerts>'
            return configuration(web(start_cmd=command)).replace("</configuration>", alerts + "</configuration>")

        real = file("/bin/db hunter2", "https://h/hunter2")
        for masked in (file("/bin/db ****", "https://h/x"), file("/bin/db x", "https://h/****")):
            self.assertIn("masked", self.systole(1, "plan", masked).stderr)
        self.assertNotIn("hunter2", self.systole(3, "plan", real).stdout)
        self.apply(real)
        self.plan(0, file("/bin/db ****", "https://h/****"))
        self.plan(0, real)

    def test_a_remote_node_gets_an_entry_that_only_a_patch_removes(self):
        """Its standby attribute needs that entry."""
        content = configuration('<primitive id="far" class="ocf" provider="pacemaker" type="remote"/>')
        self.apply(content, "--standby", "far")
        self.plan(0, content)
        self.apply(patch("""<change operation="delete" path="/cib/configuration/nodes/node[@id='far']"/>"""))
        self.assertNotIn("standby", self.cib.read_text())

    def test_nodes_and_maintained_properties_are_kept(self):
        """A file may omit them, list them in another order, or have made-up ids and old values."""
        for content in (configuration(), configuration().replace("<nodes></nodes>", ""),
                        configuration(nodes='<node id="1" uname="N2"/><node id="x" uname="n1"/>'),
                        configuration(options=OPTIONS + VERSION.replace("2.1.5", "1.0"))):
            self.assertEqual(self.plan(0, content)["warnings"], [])
        self.assertIn("Node n2 is not in the new configuration",
                      self.plan(0, configuration(nodes='<node id="1" uname="n1"/>'))["warnings"][0])
        self.plan(0, patch("""<change operation="delete" path="/cib/configuration/nodes/node[@id='2']"/>"""))
        self.assertIn("does not know node n3",
                      self.plan(2, configuration(nodes=NODES + '<node id="3" uname="n3"/>'))["warnings"][0])
        self.assert_refused(configuration(nodes='<node id="2" uname="n3"/>'), "belongs to node 'n2'")

    def test_other_spellings_of_a_file_are_the_same_configuration(self):
        """Windows line ends, a byte order mark, compression, and an older schema."""
        text = configuration()
        for content in ("\ufeff" + text.replace("\n", "\r\n"), gzip.compress(text.encode()), '<?xml version="1.0"?>\n' + text,
                        f'<cib validate-with="pacemaker-2.10">{text}</cib>', f"<cib>{text}<status/></cib>"):
            self.plan(0, content)

    def test_patches(self):
        """With and without versions, and of whole CIBs or of configurations."""
        create = f'<change operation="create" path="{RESOURCES}" position="1">{DB}</change>'
        self.assert_refused(patch(create, epoch=6), "made for version 0.6.0 .* is 0.7.3")
        self.assert_refused(patch(create.replace('"db"', '"web" description="x"')), "line 2: .*primitive 'web' already exists")
        self.assert_refused(patch(create.replace("resources", "tags")), "line 2: .*has no /cib/configuration/tags")
        self.assert_refused(patch(create.replace("/cib/configuration", "")), "line 2: .*not inside the configuration")
        self.assert_refused(patch(create.replace("class", "klass")), "line 2: element primitive 'db'")
        self.assert_refused("<diff><diff-added/></diff>", "format 2")
        self.apply(patch(create + '<change operation="delete" path="/cib/status"/>', epoch=7))
        move = """<change operation="move" path="/configuration/resources/primitive[@id='db']" position="0"/>"""
        self.apply(patch(move, epoch=0))
        self.apply(patch(f"""<change operation="delete" path="{RESOURCES}/primitive[@id='db']"/>"""))
        self.plan(0, configuration())
        self.assertIn("web_start_0", self.cib.read_text())

    def test_standby_and_move(self):
        """They can be repeated and combined."""
        for words in (("--standby", "n1"), ("--move", "web", "n2")):
            self.assertEqual(self.plan(3, None, *words)["placement"], [{"resource": "web", "node": "n2", "promoted": False}])
        plan = self.plan(3, None, "--standby", "n1", "--standby", "n2")
        self.assertEqual([entry["resource"] for entry in plan["down"]], ["web"])
        self.assert_refused(None, "no node 'n9'", "--standby", "n9")
        self.assert_refused(None, "no resource 'x'", "--move", "x", "n1")
        self.assert_refused(None, "a resource and a node", "--move", "web")
        self.apply(None, "--move", "web", "n2", "--standby", "n1")

    def test_an_invalid_file_is_refused_with_its_line_and_element(self):
        """Nothing is changed."""
        self.assert_refused(configuration(DB.replace("class", "klass")), r"new.xml: .*\n  line 4: element primitive 'db'")
        self.assert_refused(configuration(constraints='<rsc_location id="l" rsc="gone" node="n1" score="1"/>'), "line 5: .*gone")
        self.assert_refused(configuration(web() + web()), "line 4: element primitive 'web'")
        self.assert_refused(configuration().replace("</resources>", "</resource>"), "new.xml: .*line 4")
        self.assert_refused(configuration()[:-30], "new.xml: .*line 5")
        self.assert_refused(DB, "line 1: element primitive: expected <cib>")
        self.assert_refused("<cib/>", "line 1: element cib")
        self.assert_refused("<configuration/>", "line 1: element configuration")
        for content in ("", "\n \n", "# only a comment\n"):
            self.assert_refused(content, "has no configuration")
        self.assert_refused(configuration().encode("utf-16"), "save it as UTF-8")
        self.assert_refused(configuration(), "--merge works only", "--merge")
        self.assert_refused(None, "missing.xml", "missing.xml")
        self.assert_refused(configuration(), "expected a CIB", "-x", "new.xml")
        self.assert_refused(configuration(), "is empty", "-x", "")
        self.assert_refused(None, "name a change")
        self.assert_refused(None, "Unknown option", "--nonsense")

    def test_a_new_problem_of_the_configuration_is_a_warning(self):
        """It is what crm_verify would report."""
        self.assertIn("STONITH", " ".join(self.plan(2, configuration(options=""))["warnings"]))

    def test_a_user_can_change_a_cib_with_references_to_hidden_resources(self):
        """The hidden resource stays, and a reference that the user breaks is still an error."""
        order = '<rsc_order id="order" first="db" then="web" kind="Optional"/>'
        options = OPTIONS + '<nvpair id="acl" name="enable-acl" value="true"/>'

        def with_acls(resources, constraints=order):
            return configuration(resources, options=options, constraints=constraints).replace("</configuration>", ACLS)

        self.apply(with_acls(web() + DB))
        with unittest.mock.patch.dict(os.environ, CIB_user="ben"):
            self.assertIn("may hide parts", self.systole(3, "plan", None, "--standby", "n1").stdout)
            self.assertIn('unknown ID "wbe"',
                          self.systole(1, "plan", with_acls(web(), order.replace('"web"', '"wbe"'))).stderr)
            self.apply(with_acls(web(port=80)))
        self.assertRegex(self.cib.read_text(), r'(?s)name="port".*<primitive id="db"')

    def test_apply_replaces_the_file_and_keeps_its_mode(self):
        """A link stays a link."""
        real = self.cib.rename(self.folder / "real.xml")
        real.chmod(0o640)
        self.cib.symlink_to(real)
        self.apply(configuration(DB))
        self.assertEqual((self.cib.is_symlink(), real.stat().st_mode & 0o777), (True, 0o640))
        self.assertEqual({file.name for file in self.folder.iterdir()}, {"saved.xml", "real.xml", "new.xml"})

    def test_of_concurrent_calls_on_one_file_one_wins(self):
        """All have shown their plans before any is answered."""
        calls = []
        for number in range(4):
            (self.folder / f"{number}.xml").write_text(configuration(web(port=number)))
            call = subprocess.Popen(  # pylint: disable=consider-using-with
                self.command("apply", self.folder / f"{number}.xml"),
                stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, bufsize=0)
            calls.append(self.enterContext(call))
            self.assertIn(b"[y/N]", calls[-1].stderr.read(4096))
        for call in calls:
            call.stdin.write(b"y\n")
        self.assertEqual(sorted((call.wait(), b"changed the configuration" in call.stderr.read()) for call in calls),
                         [(0, False)] + [(1, True)] * 3)
        self.plan(0, configuration(web(port=[call.returncode for call in calls].index(0))))


class Pitfalls(FileTest):
    """Valid changes that will probably not do what their author expects."""

    def warnings(self, status, content, *words):
        """The warnings of a plan, one on each line."""
        return "\n".join(self.plan(status, content, *words)["warnings"])

    def test_a_new_agent_that_is_not_installed_is_a_warning(self):
        """The start and the stop would fail, and the node would be fenced."""
        misspelled = configuration(web().replace("Dummy", "Dumy"))
        self.assertRegex(self.warnings(3, misspelled), "agent ocf:heartbeat:Dumy of web is not installed.*fenced")
        self.assertEqual(self.warnings(2, configuration(web() + DB)), "")
        bundle = f'<bundle id="b"><podman image="i"/><network control-port="3121"/>{DB.replace("Dummy", "Inside")}</bundle>'
        self.assertNotIn("Inside", self.warnings(2, configuration(web() + bundle)))
        self.apply(misspelled)
        self.assertEqual(self.warnings(3, misspelled.replace("</resources>", DB + "</resources>")), "")

    def test_a_constraint_for_an_unknown_node_is_a_warning(self):
        """The cluster ignores such a constraint silently."""
        ban = '<rsc_location id="ban" rsc="web" node="{}" score="-INFINITY"/>'
        self.assertIn("names the unknown node m2", self.warnings(2, configuration(constraints=ban.format("m2"))))
        self.assertEqual(self.warnings(2, configuration(constraints=ban.format("N2"))), "")

    def test_an_operation_that_misses_its_aim_is_a_warning(self):
        """Nobody should switch off a node that still runs a resource."""
        self.assertIn("web would not run on n2", self.warnings(2, None, "--move", "web", "n2", "--standby", "n2"))
        self.assertEqual(self.warnings(3, None, "--move", "web", "n2", "--standby", "n1"), "")
        self.apply(configuration(options=OPTIONS + MAINTENANCE))
        self.assertIn("web would stay on n1", self.warnings(2, None, "--standby", "n1"))

    def test_a_change_of_an_unmanaged_resource_is_a_warning(self):
        """The restart or stop comes later, when no plan announces it."""
        paused = OPTIONS + MAINTENANCE
        self.assertEqual(self.warnings(2, configuration(options=paused)), "")
        for resources in (web(port=80), DB):
            self.assertIn("web is not managed", self.warnings(2, configuration(resources, options=paused)))


if __name__ == "__main__":
    unittest.main()
