"""`systole check`: its commands fix its findings, the manual's examples are clean, and it reads a running cluster."""

import json
import os
import re
import subprocess
import unittest

from tests.harness import lab as labs
from tests.harness.cluster import SETTLE_SECONDS, ClusterTest, configuration, dummy
from tests.system.cluster.test_by_hand import PAGE, BareLab

SCHEMA = labs.SOURCE / "schemas/api/check-1.schema.json"
VALIDATE = "import json, sys, jsonschema; jsonschema.validate(json.load(sys.stdin), json.load(open(sys.argv[1])))"
COROSYNC = re.search(r"<<'END'\n(totem.*?)^END$", PAGE.read_text(), re.M | re.S).group(1)
WITH_DEVICE = COROSYNC.replace("two_node: 1", "device {\nmodel: net\nvotes: 1\n}")
PLACEHOLDERS = {"AGENT": "fence_netns", "VALUE": "192.0.2.1"}


def pairs(kind, name, **values):
    """A set of name-value pairs; two underscores in a name stand for a dash."""
    inner = "".join(f'<nvpair id="{name}-{key}" name="{key.replace("__", "-")}" value="{value}"/>'
                    for key, value in values.items())
    return f'<{kind} id="{name}">{inner}</{kind}>'


def primitive(name, agent, inner="", operations='<op id="%-m" name="monitor" interval="10s"/>', **parameters):
    """A primitive; a % in its operations stands for its id."""
    standard, *provider, kind = agent.split(":")
    attribute = f' provider="{provider[0]}"' if provider else ""
    return (f'<primitive id="{name}" class="{standard}"{attribute} type="{kind}">'
            f'{pairs("instance_attributes", name + "-params", **parameters)}{inner}'
            f'<operations>{operations.replace("%", name)}</operations></primitive>')


def promotable(inner):
    """A promotable clone."""
    return f'<clone id="both">{pairs("meta_attributes", "both-meta", promotable="true")}{inner}</clone>'


NO_TURNS = {"two-node-fencing-delay": "0"}


def device(hosts="node1 node2", **more):
    """A fence device."""
    return primitive("power", "stonith:fence_netns", pcmk_host_list=hosts, **more)


def cib(resources="", fencing=device(pcmk_delay_max="5s"), constraints="", more="", status="", **properties):
    """A CIB of two nodes."""
    return (f'<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config>'
            f'{pairs("cluster_property_set", "cib-bootstrap-options", **properties)}</crm_config>'
            f'<nodes><node id="1" uname="node1"/><node id="2" uname="node2"/></nodes>'
            f'<resources>{fencing}{resources}</resources><constraints>{constraints}</constraints>{more}'
            f'</configuration><status>{status}</status></cib>')


DUMMY = "ocf:heartbeat:Dummy"
STATEFUL = "ocf:heartbeat:Stateful"
SLOW_START = ('<node_state id="1" uname="node1"><lrm id="1"><lrm_resources><lrm_resource id="a" class="ocf" provider="heartbeat" '
              'type="Dummy"><lrm_rsc_op id="a_last_0" operation="start" interval="0" call-id="1" rc-code="0" op-status="0" '
              'exec-time="18500"/></lrm_resource></lrm_resources></lrm></node_state>')
DRBD = promotable(primitive("r0", "ocf:linbit:drbd", drbd_resource="r0")) + primitive(
    "data", "ocf:heartbeat:Filesystem", device="/dev/drbd0", directory="/data", fstype="ext4")
CYRUS = ('<group id="mail">' + primitive("spool", "ocf:heartbeat:Filesystem", device="/dev/sdb", directory="/mail", fstype="ext4")
         + primitive("imap", "systemd:cyrus-imapd") + "</group>")
SAME_INTERVAL = '<op id="%-m" name="monitor" interval="10s"/><op id="%-p" name="monitor" interval="10s" role="Promoted"/>'
LEVEL = '<fencing-topology><fencing-level id="l" index="1" target="node2" devices="power"/></fencing-topology>'
STICKY = f'<rsc_defaults>{pairs("meta_attributes", "defaults", resource__stickiness="1")}</rsc_defaults>'
IN_MAINTENANCE = f'uname="node1">{pairs("instance_attributes", "n1", maintenance="on")}</node>'

# Each entry is a rule, a CIB that triggers it, and optionally corosync.conf and the settings of sbd.
BROKEN = (
    ("fencing-disabled", cib(stonith__enabled="false")),
    ("fencing-disabled", cib(fencing__enabled="false")),
    ("node-without-fencing", cib(fencing=device("node1"))),
    ("node-without-fencing", cib(fencing=device("node1"), more=LEVEL)),
    ("fence-race", cib(fencing=device(), **NO_TURNS)),
    ("fence-race", cib(fencing=device(pcmk_delay_base="9", pcmk_delay_max="5"), **NO_TURNS)),
    ("fence-delay-short", cib(fencing=device(pcmk_delay_base="node1:2300ms"))),
    ("fence-timeout-short", cib(fencing=device(delay="70"))),
    ("fence-timeout-short", cib(fencing=device(delay="20", pcmk_reboot_timeout="10"))),
    ("quorum-ignored", cib(no__quorum__policy="ignore")),
    ("interlock-not-enforced", cib(interlock="warn")),
    ("watchdog-unusable", cib(stonith__watchdog__timeout="10")),
    ("watchdog-unusable", cib(stonith__watchdog__timeout="80"), WITH_DEVICE, "SBD_WATCHDOG_DEV=/dev/null\n"),
    ("watchdog-timeout-short", cib(stonith__watchdog__timeout="40"), WITH_DEVICE, "SBD_WATCHDOG_TIMEOUT=35\n"),
    ("sbd-qdevice-timeout", cib(stonith__watchdog__timeout="10"), WITH_DEVICE, "SBD_WATCHDOG_TIMEOUT=5\n"),
    ("no-monitor", cib('<primitive id="a" class="ocf" provider="heartbeat" type="Dummy"/>' +
                       primitive("b", DUMMY, operations=""))),
    ("no-monitor", cib(primitive("a", DUMMY, operations='<op id="m" name="monitor" interval="5s" enabled="false"/>'))),
    ("no-role-monitor", cib(promotable(primitive("a", STATEFUL, operations=""))).replace("pacemaker-3.9", "pacemaker-3.0")),
    ("no-role-monitor", cib(promotable(primitive("a", STATEFUL, operations=SAME_INTERVAL)))),
    ("timeout-below-advice", cib(primitive("a", "ocf:heartbeat:nginx") + primitive("b", "systemd:nginx"))),
    ("timeout-near-duration", cib(primitive("a", DUMMY), status=SLOW_START)),
    ("unknown-parameter", cib(primitive("a", DUMMY, staet="/run/a", colour="red", target__role="Stopped"))),
    ("missing-parameter", cib(primitive("a", "ocf:heartbeat:IPaddr2"))),
    ("misspelled-meta", cib(more=f'<rsc_defaults>{pairs("meta_attributes", "d", resource_stickiness="1")}</rsc_defaults>')),
    ("leftover-constraint", cib(dummy("a"),
                                constraints='<rsc_location id="cli-prefer-a" rsc="a" node="node1" score="INFINITY"/>')),
    ("no-stickiness", cib(dummy("a") + dummy("b"))),
    ("drbd-constraints", cib(DRBD)),
    ("cyrus-without-journal", cib(CYRUS)),
    ("maintenance", cib(dummy("a", meta=[("is-managed", "false")]),
                        maintenance__mode="true").replace('uname="node1"/>', IN_MAINTENANCE)),
)


def check(node, *words, before=()):
    """The JSON of `systole check`, with the exit status that belongs to it. The lab's nodes have no sshd."""
    done = node.run(*before, "systole", "check", "--no-ssh", "--output-as=json", *words, check=False)
    if done.returncode > 2:
        raise labs.LabError(f"systole check exited with {done.returncode}: {done.stdout}")
    report = json.loads(done.stdout)
    if done.returncode != (2 if report["errors"] else min(report["warnings"], 1)):
        raise labs.LabError(f"the exit status {done.returncode} does not fit {report}")
    return report


def ids(report):
    """The findings that are not suppressed, as --ignore names them."""
    return [":".join(filter(None, (each["id"], each["subject"]))) for each in report["findings"] if not each["suppressed"]]


def statements(page):
    """The crmsh statements of a manual page that configure resources, constraints and properties."""
    text = re.sub(r"\\\n\s*", "", page.read_text())
    return re.findall(r"^(?:\s*(?:# )?crm configure |)"
                      r"((?:primitive|group|clone|order|colocation|location) \S+ \S.*|property \S+)$",
                      "\n".join(re.findall(r"^```.*?^```$|^ {4,}crm [^\n]*", text, re.M | re.S)), re.M)


class Files(unittest.TestCase):
    """One machine with the tools, the agents and crmsh, but without a cluster."""

    maxDiff = None

    @classmethod
    def setUpClass(cls):
        lab = BareLab(os.environ.get("LAB_NAME", "test"), os.environ["LAB_STAGE"], count=1, manager="none")
        cls.addClassCleanup(lab.destroy)
        lab.create()
        cls.node = lab.nodes[0]
        cls.node.boot()
        cls.node.run("mount -t tmpfs tmpfs /etc/default")

    def write(self, text, corosync=COROSYNC, sbd=""):
        """Writes the files that check_files() reads."""
        (self.node.directory / "srv/cib.xml").write_text(text)
        (self.node.directory / "srv/corosync.conf").write_text(corosync)
        self.node.run("sh", "-c", 'printf %s "$0" >/etc/default/sbd', sbd)

    def check_files(self, *words):
        """Checks the files of write()."""
        return check(self.node, "-x", "/srv/cib.xml", "--corosync-conf", "/srv/corosync.conf", *words)

    def test_each_command_fixes_its_finding(self):
        """The commands run as they are printed, on the file; only the placeholders are replaced."""
        for number, (rule, *files) in enumerate(BROKEN):
            with self.subTest(rule=rule, number=number):
                self.write(*files)
                words = ("--sbd-config", "/etc/default/sbd") if len(files) == 3 else ()
                findings = [each for each in self.check_files(*words)["findings"] if each["id"] == rule]
                self.assertTrue(findings)
                script = "\n".join(command for each in findings for command in each["commands"])
                script = re.sub(r"\b(AGENT|VALUE)\b", lambda word: PLACEHOLDERS[word.group()], script)
                self.node.run("env", "CIB_file=/srv/cib.xml", "sh", "-ec", script)
                self.assertNotIn(rule, [each["id"] for each in self.check_files(*words)["findings"]], script)

    def test_the_examples_of_the_manual_are_clean(self):
        """A page that shows only resources gets two nodes, a fence device and a default stickiness."""
        pages = [page for folder in ("admin", "agents") for page in sorted((labs.SOURCE / "doc" / folder).glob("*.md"))
                 if statements(page)]
        self.assertIn(PAGE, pages)
        for page in pages:
            with self.subTest(page=page.name):
                self.write(cib(fencing="") if page == PAGE else
                           cib(fencing=device("node1 node2 remote1", pcmk_delay_max="5s"), more=STICKY))
                (self.node.directory / "srv/page.crm").write_text("\n".join(statements(page)) + "\n")
                self.node.run_script("CIB_file=/srv/cib.xml crm --force configure load update /srv/page.crm")
                self.assertIn(statements(page)[-1].split()[1], (self.node.directory / "srv/cib.xml").read_text())
                findings = self.check_files()["findings"]
                # That page uses IPMI alone, and announces the warning.
                self.assertEqual([each["id"] for each in findings], ["fence-shares-power"] if page == PAGE else [], findings)

    def test_output_and_suppression(self):
        """The option and the property both suppress; the text shows the id that they take."""
        self.write(cib(primitive("a", DUMMY, operations=""), maintenance__mode="true", check__ignore="maintenance later-rule"))
        report = self.check_files()
        subprocess.run(["/usr/bin/python3", "-c", VALIDATE, SCHEMA], input=json.dumps(report), text=True, check=True)
        self.assertEqual(ids(report), ["no-monitor:a"])
        self.assertIn("'later-rule'", report["not_checked"][-1])
        self.assertEqual(ids(self.check_files("--ignore", "no-monitor:a")), [])
        text = self.node.run("systole", "check", "-x", "/srv/cib.xml", check=False).stdout
        for part in ("warning no-monitor:a\n", "give --corosync-conf", "Suppressed: maintenance\n", "0 errors, 1 warning\n"):
            self.assertIn(part, text)

    def test_bad_input_has_an_exit_status_that_no_finding_has(self):
        """Each error names its cause."""
        self.write(cib(), corosync="totem {\n", sbd="SBD_WATCHDOG_TIMEOUT=soon\n")
        for words, status, cause in (("--ignore nothing", 64, "no rule 'nothing'"), ("extra", 64, "unexpected argument"),
                                     ("--corosync-conf /srv/corosync.conf", 65, "line 1"),
                                     ("--sbd-config /etc/default/sbd", 65, "line 1"),
                                     ("-x /srv/corosync.conf", 65, "corosync.conf"),
                                     ("--corosync-conf /srv/none", 105, "/srv/none"), ("--database /srv/none", 105, "/srv/none")):
            done = self.node.run(f"systole check -x /srv/cib.xml {words}", check=False)
            self.assertEqual(done.returncode, status, words)
            self.assertIn(cause, done.stdout)
        self.assertEqual(self.node.run("systole", "check", check=False).returncode, 102)


ACLS = """<acls>
  <acl_role id="all"><acl_permission id="all-read" kind="read" xpath="/cib"/></acl_role>
  <acl_role id="part"><acl_permission id="part-deny" kind="deny" reference="fencing"/></acl_role>
  <acl_target id="ann"><role id="all"/></acl_target>
  <acl_target id="ben"><role id="all"/><role id="part"/></acl_target>
</acls>"""


class Running(ClusterTest):
    """Three nodes with a token timeout of 3 s and a coefficient of 0.5 s."""

    lab_options = {"token": 3000, "coefficient": 500}

    def setUp(self):
        text = configuration(dummy("service"), options=[("enable-acl", "true")])
        self.load(text.replace("</configuration>", ACLS + "</configuration>"))
        self.settle()
        self.node = self.lab.nodes[0]

    def test_it_reads_corosync_the_history_and_the_units(self):
        """The running settings count, not the file. A ban leaves a finding."""
        self.node.run("sed -i 's/token: 3000/token: 9000/' /etc/corosync/corosync.conf")
        self.node.run("mount -t tmpfs tmpfs /etc/systemd/system && mkdir /etc/systemd/system/multi-user.target.wants && "
                      "ln -s /lib/systemd/system/x.service /etc/systemd/system/multi-user.target.wants/")
        self.node.run("crm_resource --ban --resource service --node node3")
        report = check(self.node)
        self.assertEqual(ids(report), ["single-link", "no-monitor:fencing", "leftover-constraint:cli-ban-service-on-node3"])
        self.assertEqual(report["not_checked"], [])
        expected = {phase["name"]: phase["expected_ms"] for phase in report["failover"]["phases"]}
        self.assertEqual((expected["detection"], expected["membership"], expected["fencing"]), (3500, 4200, None))
        self.assertIsNotNone(expected["start"])

        never = '<rsc_location id="no-probe" rsc="unit" resource-discovery="never"><rule id="r" score="-INFINITY">' \
                '<expression id="e" attribute="#uname" operation="defined"/></rule></rsc_location>'
        self.load(configuration(primitive("unit", "lsb:x"), never))
        self.assertIn("enabled-at-boot:unit", ids(check(self.node)))

    def test_a_user_learns_nothing_about_what_is_hidden(self):
        """A hidden fence device is neither named nor reported as missing."""
        with open(self.node.directory / "etc/passwd", "a", encoding="utf-8") as file:
            file.write("ann:x:4001:4000::/:/bin/sh\nben:x:4002:4000::/:/bin/sh\neve:x:4003:4000::/:/bin/sh\n")

        def user(uid):
            return "setpriv", f"--reuid={uid}", "--regid=haclient", "--clear-groups"
        labs.wait_until(lambda: ids(check(self.node, before=user(4001))) == ["single-link", "no-monitor:fencing"], SETTLE_SECONDS,
                        "a user who may read everything gets all findings")
        report = check(self.node, before=user(4002))
        self.assertEqual((ids(report), report["failover"]), (["single-link"], None))
        self.assertIn("may not read the whole configuration", report["not_checked"][0])
        for words in (["status"], ["status", "--at", "now"], ["explain", "service"]):
            text = self.node.run(*user(4002), "systole", *words, check=False).stdout
            self.assertRegex(text, "(?i)access control hides", words)
            self.assertNotRegex(text, "no longer configured|Stop |no fence device|unmanaged", words)
            self.assertNotRegex(self.node.run(*user(4001), "systole", *words).stdout, "(?i)access control", words)
        self.assertEqual(self.node.run(*user(4003), "systole", "check", check=False).returncode, 77)
