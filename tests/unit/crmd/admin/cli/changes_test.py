#!/usr/bin/python3
"""The commands for small changes on a file, and what `restore` says about a bad archive.

The variable SYSTOLE names the program.
"""

import hashlib
import io
import json
import os
import pathlib
import shlex
import subprocess
import tarfile
import tempfile
import unittest
import xml.etree.ElementTree as ET

import jsonschema
import yaml

SYSTOLE = pathlib.Path(os.environ["SYSTOLE"])
STATES = "".join(f'<node_state id="{number}" uname="{name}" in_ccm="true" crmd="online" join="member" expected="member"/>'
                 for number, name in enumerate("ab", 1))
CIB = f"""<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" dc-uuid="1"><configuration>
<crm_config><cluster_property_set id="cib-bootstrap-options"/></crm_config>
<nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes>
<resources><primitive id="power" class="stonith" type="fence_none"/></resources><constraints/></configuration>
<status>{STATES}</status></cib>"""
FAILED = 1


class FileTest(unittest.TestCase):
    """Each test begins with two nodes and a fence device."""

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))  # pylint: disable=consider-using-with
        self.file = self.folder / "cib.xml"
        self.file.write_text(CIB)

    def run_tool(self, line, code=0, text=""):
        """Runs a tool on the file, and returns its output."""
        program, *words = shlex.split(line)
        done = subprocess.run([SYSTOLE.with_name(program), *words], env={**os.environ, "CIB_file": str(self.file)},
                              cwd=self.folder, input=text, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                              check=False)
        self.assertEqual(done.returncode, code, f"{line}\n{done.stdout}")
        return done.stdout

    def change(self, words):
        """A command that must succeed."""
        return self.run_tool(f"systole {words} --yes --allow-interruption")

    def assert_rejected(self, words, text):
        """The command says why, and leaves the file alone."""
        before = self.file.read_text()
        self.assertIn(text, self.run_tool(f"systole {words} --yes --allow-interruption", FAILED))
        self.assertEqual(self.file.read_text(), before)

    def values(self, path, attribute="value"):
        """An attribute of all elements at a path."""
        return [each.get(attribute) for each in ET.parse(self.file).findall(f".//{path}")]


class Settings(FileTest):
    """set, unset and service change."""

    def setUp(self):
        super().setUp()
        self.change("service add web --agent ocf:heartbeat:IPaddr2,ip=192.0.2.1 --agent ocf:heartbeat:Dummy")

    def test_a_setting_goes_where_it_belongs(self):
        """A parameter goes to its member, a timeout to all members, and a meta attribute to the service."""
        self.change("set web ip=192.0.2.2 start.timeout=2min migration-threshold=2")
        self.assertEqual(self.values("primitive[@id='web-IPaddr2']//nvpair[@name='ip']"), ["192.0.2.2"])
        self.assertEqual(self.values("op[@name='start']", "timeout"), ["2min", "2min"])
        self.assertEqual(self.values("group/meta_attributes/nvpair[@name='migration-threshold']"), ["2"])
        self.assertIn("No changes", self.change("set web ip=192.0.2.2"))
        self.change("set a site=north")
        self.change("set cluster no-quorum-policy=freeze")
        self.assertEqual(self.values("node[@uname='a']//nvpair") + self.values("crm_config//nvpair"), ["north", "freeze"])
        self.change("unset cluster no-quorum-policy")
        self.change("unset web migration-threshold")
        self.assertEqual(self.values("crm_config//nvpair") + self.values("nvpair[@name='migration-threshold']"), [])

    def test_a_bad_setting_changes_nothing(self):
        """Also when a good one precedes it."""
        for words, text in (("set web ip=192.0.2.2 cidr_netmsk=24", "did you mean cidr_netmask?"),
                            ("set web start.timeout=soon", "'soon'"),
                            ("set web migration-threshold=many", "'many'"),
                            ("set wbe ip=192.0.2.2", "'wbe'"),
                            ("set cluster stonith-timeot=1", "did you mean stonith-timeout?"),
                            ("set cluster no-quorum-policy=frezee", "one of stop, freeze"),
                            ("unset web ip", "ip")):
            with self.subTest(words):
                self.assert_rejected(words, text)

    def test_relations_come_and_go(self):
        """`service show` prints them."""
        self.change("service add app --agent ocf:heartbeat:Dummy --with web --after web")
        self.change("service change web --prefer b")
        self.assertEqual(self.values("rsc_colocation", "with-rsc") + self.values("rsc_order", "first"), ["web", "web"])
        self.assertEqual(self.values("rsc_location", "node"), ["b"])
        self.assertIn("prefers b", self.run_tool("systole service show web"))
        self.assert_rejected("service change web --after web", "loop")
        self.change("service change app --independent-of web")
        self.change("service change web --prefer none")
        self.assertEqual(self.values("constraints/*", "id"), [])

    def test_members_come_and_go(self):
        """The service keeps at least one."""
        self.assert_rejected("service change web --remove nothing", "nothing")
        self.change("service change web --remove web-Dummy --agent ocf:heartbeat:Delay")
        self.assertEqual(self.values("group/primitive", "type"), ["IPaddr2", "Delay"])
        self.assert_rejected("service change web --remove web-IPaddr2 --remove web-Delay", "service remove")

    def test_a_unit_keeps_its_time_to_stop(self):
        """A timeout for the whole service must not shorten it unnoticed."""
        self.run_tool("cibadmin --create --scope resources --xml-pipe", text="""<primitive id="db" class="systemd" type="db">
            <operations><op id="db-stop" name="stop" interval="0" timeout="910s"/></operations></primitive>""")
        self.assert_rejected("set db stop.timeout=120s", "fences the node")
        self.change("set db stop.timeout=120s --force")

    def test_an_address_stays_while_a_check_uses_it(self):
        """The check would restart the service for ever."""
        self.run_tool("cibadmin --modify --allow-create --xml-pipe", text="""<group id="web">
            <primitive id="check" class="ocf" provider="systole" type="url"><instance_attributes id="check-p">
            <nvpair id="check-url" name="url" value="http://192.0.2.1/"/></instance_attributes></primitive></group>""")
        self.assert_rejected("service change web --remove 192.0.2.1", "check uses 192.0.2.1")

    def test_an_export_takes_one_valid_network(self):
        """A second network would become an option, and fail only at the start."""
        for clients in ("192.0.2.0/24,198.51.100.0/24", "192.0.2.0/99"):
            self.assert_rejected(f"service add files --mount /dev/sdb,/srv,ext4 --address 192.0.2.9 --export {clients}",
                                 "--export takes")


class ServicesFile(FileTest):
    """`config show --services`, and `plan` and `apply` with its file."""

    def test_an_address_takes_a_prefix_and_then_an_interface(self):
        """Any other form is refused."""
        for wrong in ("192.0.2.7/", "192.0.2.7/24/", "192.0.2.7/2x", "192.0.2.7/eth0/24", "192.0.2.7/33/eth0", "'192.0.2.7/a b'"):
            self.assert_rejected(f"service add wrong --address {wrong}", "is not an address")

    def setUp(self):
        super().setUp()
        for line in ("service add web --agent Dummy --prefer b", "service add app --agent Dummy,fake=1 --stateless --after web",
                     "set cluster stonith-action=off two-node-fencing-delay=20s"):
            self.change(line)
        self.wanted = yaml.safe_load(self.run_tool("systole config show --services"))
        self.save()

    def save(self):
        """Another library writes the file, as Ansible would."""
        (self.folder / "services").write_text(yaml.safe_dump(self.wanted))

    def test_the_file_fits_its_schema(self):
        """An unknown key does not."""
        schema = json.loads(self.run_tool("systole config schema"))
        jsonschema.validate(self.wanted, schema)
        self.assertEqual(self.wanted["properties"], {"stonith-action": "off"})
        self.wanted["services"]["web"]["adress"] = "192.0.2.1"
        self.assertRaises(jsonschema.ValidationError, jsonschema.validate, self.wanted, schema)

    def test_the_state_of_operation_stays(self):
        """A change of a service in maintenance is refused."""
        self.run_tool(f"crm_simulate -S -x {self.file} -O {self.file}")
        for line in ("drain a --force", "stop app", "maintenance on web"):
            self.change(line)
        before = self.file.read_text()
        self.assertFalse(json.loads(self.change("apply services --prune --output-as=json"))["changed"])
        self.wanted["services"]["web"]["agent"] = "Delay"
        self.save()
        self.assertIn("web is in maintenance", self.run_tool("systole apply services --yes --allow-interruption", 3))
        self.assertEqual(self.file.read_text(), before)

    def test_only_prune_removes_a_service(self):
        """The fence device stays, and the plan's id holds for `apply`."""
        del self.wanted["services"]["app"]
        self.save()
        self.assertIn("add --prune", self.run_tool("systole plan services"))
        plan = json.loads(self.run_tool("systole plan - --prune --output-as=json", 2, yaml.safe_dump(self.wanted)))
        self.change(f"apply services --prune --expect {plan['id']}")
        self.assertEqual(self.values("resources/*", "id"), ["power", "web"])
        self.assertRegex(self.run_tool("systole service list"), r"^HEALTH.*\n\w+ +web .*\n$")

    def test_a_replaced_member_stops_before_its_successor_starts(self):
        """Both could use the same data. A member in maintenance is not replaced."""
        self.run_tool(f"crm_simulate -S -x {self.file} -O {self.file}")
        self.wanted["services"]["web"]["agent"] = "Delay"
        self.save()
        self.change("maintenance on web-Dummy")
        self.assertIn("web is in maintenance", self.run_tool("systole apply services --yes --allow-interruption", 3))
        self.change("maintenance off web-Dummy")
        self.assertRegex(self.change("apply services"),
                         r"Stopping web-Dummy.\nCommitted.*\nChanging the configuration.\nCommitted")

    def test_a_former_dependent_outlives_a_pruned_service(self):
        """Its relation goes before the other service stops."""
        self.run_tool(f"crm_simulate -S -x {self.file} -O {self.file}")
        del self.wanted["services"]["web"], self.wanted["services"]["app"]["after"]
        self.save()
        self.assertNotIn("app-Dummy", self.change("apply services --prune"))

    def printed(self):
        """The file as another library reads it."""
        return yaml.safe_load(self.run_tool("systole config show --services"))

    def test_new_services_get_every_setting(self):
        """The defaults of `service add` and the state of operation are not in the file."""
        for line in ("stop app", "maintenance on web --force"):
            self.change(line)
        self.assertEqual(self.printed(), self.wanted)
        for line in ("maintenance off web", "set web-Dummy start.timeout=7min monitor.interval=1m30s",
                     "set web migration-threshold=2", "unset app failure-policy"):
            self.change(line)
        rule = '<rule id="night" score="1"><date_expression id="late" operation="gt" start="2020-01-01"/></rule>'
        for place, text in (
                ("--scope constraints", '<rsc_location id="pin" rsc="web-Dummy" node="a" score="7"/>'),
                ("--scope constraints",
                 '<rsc_order id="chain"><resource_set id="set"><resource_ref id="web"/></resource_set></rsc_order>'),
                ("--xpath //group[@id=\\'web\\']",
                 f'<meta_attributes id="ruled">{rule}<nvpair id="high" name="priority" value="5"/></meta_attributes>')):
            self.run_tool(f"cibadmin --create {place} --xml-text '{text}'")
        self.run_tool("crm_attribute --type rsc_defaults --name resource-stickiness --update 7")
        wanted, text = self.printed(), self.run_tool("systole config show --services")
        self.assertEqual(wanted["services"]["app"]["settings"], {"service": {"meta failure-policy": None}})
        self.assertEqual(wanted["services"]["web"]["settings"]["Dummy"]["op start 0"], {"timeout": "7min"})
        self.assertEqual((len(wanted["constraints"]), wanted["resource-defaults"]), (2, {"meta resource-stickiness": 7}))
        self.assertNotIn("#", text)
        jsonschema.validate(wanted, json.loads(self.run_tool("systole config schema")))
        self.assertIn("No changes", self.run_tool("systole plan -", 0, text))
        for line in ("service remove app", "service remove web"):
            self.change(line)
        self.run_tool("cibadmin --delete --xpath //rsc_defaults")
        (self.folder / "services").write_text(text)
        self.change("apply services --force")
        self.assertEqual(self.printed(), wanted)
        self.assertEqual(self.values("op[@interval='90s']", "name") + self.values("nvpair[@id='high']"), ["monitor", "5"])

    def test_a_secret_among_the_settings_is_masked_and_stays(self):
        """A new service cannot get it."""
        self.run_tool("crm_resource --resource app-Dummy --meta --set-parameter password --parameter-value sesame")
        self.wanted = self.printed()
        self.assertEqual(self.wanted["services"]["app"]["settings"], {"Dummy": {"meta password": "****"}})
        self.save()
        self.assertIn("No changes", self.run_tool("systole plan services"))
        self.change("service remove app")
        self.assert_rejected("apply services", "asterisks")

    def test_the_settings_give_the_order_of_members(self):
        """It takes precedence over the order of a list."""
        self.wanted["services"]["web"].update(agent=["Dummy", "Delay"], settings={"order": ["Delay", "Dummy"]})
        self.save()
        self.change("apply services --force")
        self.assertEqual(self.values("group[@id='web']/primitive", "type"), ["Delay", "Dummy"])

    def test_a_renamed_service_keeps_its_settings_and_runs_on(self):
        """Other services and the user's constraints follow the new name."""
        self.change("set web start.timeout=7min migration-threshold=2")
        self.run_tool("crm_resource --resource web --ban --node a")
        self.run_tool(f"crm_simulate -S -x {self.file} -O {self.file}")
        printed = self.run_tool("systole config show --services")
        (self.folder / "services").write_text(printed.replace("  web:", "  shop:").replace("after: web", "after: shop"))
        self.assertRegex(self.run_tool("systole apply services --prune --yes"), r"(?s)web is renamed to shop.* 0 actions")
        self.assertEqual(self.values("constraints/*", "id"), ["shop-prefers", "app-after-shop", "cli-ban-shop-on-a"])
        self.assertEqual(self.printed()["services"]["shop"]["settings"],
                         {"service": {"meta migration-threshold": 2}, "Dummy": {"op start 0": {"timeout": "7min"}}})
        self.assertIn("No changes", self.run_tool("systole plan services --prune"))

    def test_values_get_the_checks_of_the_commands(self):
        """The error has the file and the line."""
        for text, error in (("services:\n  web: {agent: 'Dummy,faek=1'}", "services: line 3: web: ocf:heartbeat:Dummy has no"),
                            ("services:\n  web: {agent: 'Dummy,fake=1 state=/s'}", "write a comma before the parameter state"),
                            ("services:\n  web: {agent: Dummy, settings: {Dumy: {}}}", "line 3: web has no member 'Dumy'"),
                            ("services:\n  web: {agent: Dummy, settings: {Dummy: {priority: 1}}}", "unknown setting 'priority'"),
                            ("services: {}\nproperties: {stonith-timeot: 1}", "did you mean stonith-timeout"),
                            ("services:\n  web: {agent: Dummy, after: app}", "loop")):
            (self.folder / "services").write_text(f"version: 1\n{text}\n")
            self.assert_rejected("apply services", error)


class Masking(FileTest):
    """`config mask`, which crm_report uses."""

    def test_a_cib_and_a_log_lose_their_secrets(self):
        """Other values stay."""
        for text in ('<cib><nvpair id="a" name="trap_community" value="sesame"/><nvpair id="b" name="ip" value="kept"/></cib>',
                     'info: + <nvpair id="a" name="passwd" value="sesame"/>\ninfo: password=sesame ip=kept\n'):
            masked = self.run_tool("systole config mask", text=text)
            self.assertNotIn("sesame", masked)
            self.assertIn("kept", masked)


class Archives(unittest.TestCase):
    """Python writes the archives, from the description of version 1. Their only node is not this machine."""

    SETTINGS = ("/etc/corosync/corosync.conf",
                b"totem {\nversion: 2\n}\nnodelist {\nnode {\nname: far-away\nnodeid: 1\nring0_addr: 203.0.113.1\n}\n}\n")

    def archive(self, version=1, listed=(SETTINGS,), stored=None):
        """The bytes of a backup. By default it stores the files that it lists."""
        def describe(content):
            return f'size="{len(content)}" md5="{hashlib.md5(content).hexdigest()}"'
        files = "".join(f'<file path="{path}" mode="420" owner="root" group="root" {describe(text)}/>' for path, text in listed)
        manifest = (f'<systole-backup version="{version}" release="9.0"><cib {describe(CIB.encode())}/>'
                    f'<node name="far-away">{files}</node></systole-backup>')
        members = [("manifest.xml", manifest.encode()), ("cib.xml", CIB.encode()),
                   *((f"nodes/far-away{path}", text) for path, text in stored or listed)]
        packed = io.BytesIO()
        with tarfile.open(fileobj=packed, mode="w:gz") as archive:
            for name, content in members:
                member = tarfile.TarInfo(name)
                member.size = len(content)
                archive.addfile(member, io.BytesIO(content))
        return packed.getvalue()

    def test_a_bad_archive_is_refused_before_any_change(self):
        """The good archive gets as far as the search for this machine."""
        good = self.archive()
        extra = ("/etc/cron.d/extra", b"text")
        for content, text in ((good, "far-away"), (b"", "damaged"), (CIB.encode(), "damaged"), (good[:-20], "damaged"),
                              (self.archive(version=2), "has version 2 and needs Systole 9.0"),
                              (self.archive(stored=[(self.SETTINGS[0], self.SETTINGS[1].upper())]), "checksum"),
                              (self.archive(stored=[self.SETTINGS, extra]), "list of files does not have"),
                              (self.archive(listed=[self.SETTINGS, extra], stored=[self.SETTINGS]), "is missing"),
                              (self.archive(listed=[self.SETTINGS, extra]), extra[0]),
                              (self.archive(listed=[self.SETTINGS, ("/etc/corosync/../cron.d/extra", b"text")]), "cron.d/extra")):
            with self.subTest(text), tempfile.NamedTemporaryFile() as file:
                file.write(content)
                file.flush()
                done = subprocess.run([SYSTOLE, "restore", file.name], stdin=subprocess.DEVNULL, capture_output=True, text=True,
                                      check=False)
                self.assertEqual(done.returncode, FAILED, done.stderr)
                self.assertIn(text, done.stderr)
                self.assertIn("No machine was changed", done.stderr)
                self.assertEqual("damaged" in done.stderr or "archive" in done.stderr or "cron.d" in done.stderr, content != good)

    def test_a_huge_file_or_member_is_refused_with_little_memory(self):
        """The memory limit is below the size of each."""
        limit = ["prlimit", f"--as={500 << 20}"]
        # AddressSanitizer reserves terabytes of address space at its start, so it has to enforce the limit itself.
        if b"__asan_init" in SYSTOLE.read_bytes():
            limit = ["env", "ASAN_OPTIONS=hard_rss_limit_mb=500:max_allocation_size_mb=500"]
        with tempfile.TemporaryDirectory() as folder:
            subprocess.run("truncate --size=900M zeros manifest.xml && tar --sparse -czf member manifest.xml"
                           " && echo text | gzip >padded && truncate --size=2G padded", shell=True, cwd=folder, check=True)
            for name, text in (("zeros", "not in gzip format"), ("member", "manifest.xml is too large"), ("padded", "too large")):
                done = subprocess.run([*limit, SYSTOLE, "restore", f"{folder}/{name}"],
                                      capture_output=True, text=True, check=False)
                self.assertEqual(done.returncode, FAILED, done.stderr)
                self.assertIn(text, done.stderr)


if __name__ == "__main__":
    unittest.main()
