"""`systole agent new` and `systole agent test`, with good agents and with deliberately broken ones."""

import os
import re
import signal
import subprocess
import xml.etree.ElementTree as ET

from tests.unit.agents.tester.kit import ROOT, SYSTOLE, KitTest, rules, run

DISPATCH = "case $1 in\n    meta-data)"


def before(action, code):
    """An edit that runs shell code before an action."""
    return DISPATCH, f'if [ "$1" = {action} ]; then {code}; fi\n{DISPATCH}'


# The rule that must fail, and the edit of a new agent that breaks it.
PLAIN_DEFECTS = [
    ("metadata", ("</actions>", "")),
    ("metadata", ('<action name="stop" timeout="20s"/>', "")),
    ("metadata", before("meta-data", "echo loading")),
    ("metadata", ("#!/bin/sh", "#!/no/such/shell")),
    ("permissions", before("meta-data", '[ "$(id -u)" = 0 ] || exit 4')),
    ("validate", before("validate-all", "exit 1")),
    ("missing-parameter", ('type="integer" default="86400"', 'type="integer"'), ('"lifetime">', '"lifetime" required="1">')),
    ("probe", ("is_running || return $OCF_NOT_RUNNING", "is_running || return 1")),
    ("unknown-action", ("exit $OCF_ERR_UNIMPLEMENTED", "exit 0")),
    ("start", before("start", "kill -s USR1 $$")),
    ("start", before("start", '[ -n "$__OCF_ACTION$KIT_USER_VARIABLE" ] || exit 1')),
    ("monitor-running", before("start", "exit 0")),
    ("start-idempotent", before("start", "is_running && exit 1")),
    ("stop", before("stop", "is_running && exit 1")),
    ("stop-idempotent", before("stop", "is_running || exit 7")),
    ("monitor-stopped", before("stop", "exit 0")),
    ("leftover-processes", before("start", "(setsid sleep 1000 >/dev/null 2>&1 &)")),
    ("leftover-processes", before("stop", 'rm -f "$STATE.pid"')),
    ("timeout", before("start", "sleep 1000"), ('"start" timeout="20s"', '"start" timeout="200ms"')),
    ("crash", before("monitor", '[ -e "$STATE.pid" ] && exit 0')),
    ("reload", ("</actions>", '<action name="reload" timeout="20s"/></actions>')),
    ("interrupted-start", before("start", 'mkdir "$STATE.lock" || exit 1; sleep 0.5; rmdir "$STATE.lock"')),
]
PROMOTABLE_DEFECTS = [
    ("monitor-running", ("make_unpromoted\n        run_daemon", "make_promoted\n        run_daemon")),
    ("promote", before("promote", "exit 0")),
    ("promote-idempotent", before("promote", "is_promoted && exit 8")),
    ("demote", before("demote", "agent_stop; exit 0")),
    ("demote-idempotent", before("demote", "is_promoted || exit 1")),
    ("notify", before("notify", "exit 1")),
]


class TesterTest(KitTest):
    """Each test writes its agents with `systole agent new`."""

    def new(self, name, *edits, options=()):
        """Writes an agent and edits it."""
        path = self.folder / name
        self.assertEqual(run(SYSTOLE, "agent", "new", path, *options).returncode, 0)
        text = path.read_text()
        for old, new in edits:
            self.assertIn(old, text)
            text = text.replace(old, new)
        path.write_text(text)
        return path

    def test_new_agents_pass(self):
        """Both templates pass without a warning, and pass ocf-tester."""
        for name, options in ("plain", []), ("promotable", ["--promotable"]):
            agent = self.new(name, options=options)
            self.assertEqual("promote" in rules(self.report(agent, "--strict"), "passed"), bool(options))
            self.assertEqual(self.ocf_tester_complaints(agent), [])

    def test_broken_agents_fail(self):
        """Each defect fails its rule, and leaves no process."""
        prefix = ["env", "KIT_USER_VARIABLE=1"]
        for defects, options in (PLAIN_DEFECTS, []), (PROMOTABLE_DEFECTS, ["--promotable"]):
            for number, (rule, *edits) in enumerate(defects):
                with self.subTest(rule=rule, edits=edits):
                    agent = self.new(f"broken{number}-{len(options)}", *edits, options=options)
                    slow = ",".join({"crash", "interrupted-start"} - {rule})
                    report = self.report(agent, "lifetime=1000", f"--skip={slow}", code=1, prefix=prefix)
                    self.assertIn(rule, rules(report, "failed"))

    def test_warnings(self):
        """Lesser defects are warnings."""
        agent = self.new("lax", (' >"$STATE.log" 2>&1 &', " &"), ("promotion_score --update $score", ":"),
                         ("*[!0-9]*)", "never)"), options=["--promotable"])
        self.assertLessEqual({"daemon-output", "promotion-score", "wrong-parameter"}, rules(self.report(agent), "warning"))
        self.report(agent, "--strict", code=1)

    def test_optional_depths(self):
        """A deeper monitor that lacks a parameter or a program is a warning, and one that fails is a failure."""
        monitor = '<action name="monitor" depth="20" timeout="20s" interval="1m"/>'
        for code, verdict in (6, "warning"), (5, "warning"), (2, "warning"), (1, "failed"):
            agent = self.new(f"deep{code}", ("</actions>", monitor + "</actions>"),
                             before("monitor", f'[ "${{OCF_CHECK_LEVEL:-}}" = 20 ] && exit {code}'))
            report = self.report(agent, "--skip=crash,interrupted-start", code=int(verdict == "failed"))
            self.assertEqual(rules(report, verdict), {"monitor-running"})

    def test_hang(self):
        """A stop that never sends SIGKILL fails with a frozen service."""
        agent = self.new("gentle", ('kill -s KILL -- "-$pid"', ":"), ('"stop" timeout="20s"', '"stop" timeout="3s"'))
        self.assertIn("hang", rules(self.report(agent, "--hang", code=1), "failed"))

    def test_installed_agents_pass(self):
        """Our Dummy, and Debian's Dummy and Stateful."""
        for agent in ROOT / "agents/ocf/Dummy", "ocf:heartbeat:Dummy", "ocf:heartbeat:Stateful":
            self.report(agent)
        self.report("ocf:pacemaker:Stateful", f"state={self.folder}/stateful")
        self.assert_passes_ocf_tester(ROOT / "agents/ocf/Dummy")

    def test_ipaddr2_passes(self):
        """Debian's IPaddr2, in a network namespace of its own."""
        network = ("ip link add v0 type veth peer name v1 && ip link set v0 up && ip link set v1 up && "
                   'ip address add 192.0.2.1/24 dev v0 && "$@" && ! ip address | grep -q 192.0.2.10')
        self.report("ocf:heartbeat:IPaddr2", "ip=192.0.2.10", "nic=v0", "arp_count=1", "--settle=60s",
                    prefix=["unshare", "--net", "sh", "-c", network, "sh"])

    def test_running_service_needs_force(self):
        """The tester refuses a running service, and warns before it stops one."""
        agent = self.new("busy")
        environment = dict(self.environment, OCF_RESOURCE_INSTANCE="agent-test")
        self.assertEqual(run(agent, "start", env=environment).returncode, 0)
        self.addCleanup(run, agent, "stop", env=environment)
        refused = run(*self.command(agent))
        self.assertEqual(refused.returncode, 107)
        self.assertIn("already running", refused.stderr)
        self.assertEqual(run(agent, "monitor", env=environment).returncode, 0)
        forced = run("sh", "-c", '"$@" 2>&1', "sh", *self.command(agent, "--force"))
        self.assertEqual(forced.returncode, 0, forced.stdout)
        self.assertLess(forced.stdout.index("already running"), forced.stdout.index("stop the service that was running"))
        self.assertEqual(self.processes(), [])

    def test_interrupt_stops_the_service(self):
        """After SIGINT the tester runs the agent's stop."""
        agent = self.new("slow", before("monitor", "is_running && sleep 1000"))
        with subprocess.Popen(self.command(agent), stdout=subprocess.PIPE, text=True) as tester:
            next(line for line in tester.stdout if "start the service" in line)
            tester.send_signal(signal.SIGINT)
            tester.communicate()
        self.assertEqual(tester.returncode, 75)
        self.assertEqual(self.processes() + list(self.folder.glob("*.pid")), [])

    def test_failure_shows_rule_code_and_output(self):
        """In all three formats, also when the output is not UTF-8."""
        agent = self.new("loud", before("start", r"printf 'out <&\377\001\n'; echo logged >>$HA_LOGFILE; fail 5 reason"))
        text = run(*self.command(agent)).stdout
        for part in "rule: start must", "exited with 5", "stdout: out <&", "exit reason: reason", "log: logged":
            self.assertIn(part, text)
        check = self.report(agent, code=1)["checks"][-1]
        self.assertEqual((check["rule"], check["exit_code"], check["exit_reason"]), ("start", 5, "reason"))
        suite = ET.fromstring(run(*self.command(agent, "--output-as=junit")).stdout).find("testsuite")
        self.assertEqual((suite.get("failures"), int(suite.get("tests"))), ("1", len(suite.findall("testcase"))))
        self.assertIn("out <&", suite.find("testcase/failure[@type='start']").text)

    def test_bad_input(self):
        """Wrong command lines get an error, and no file is overwritten."""
        agent = self.new("good")
        for code, words in [(108, ["new", agent]), (64, ["new", "a b"]), (74, ["new", self.folder / "no/x"]), (64, []),
                            (105, ["test", "ocf:no:such"]), (64, ["test", "lsb:x"]), (64, ["test", "Dummy"]),
                            (64, ["test", "ocf:heartbeat:IPaddr2"]), (64, ["test", agent, "novalue"]),
                            (64, ["test", agent, "--skip=stop"]), (64, ["test", agent, "--timeout=0"]),
                            (64, ["test", agent, "--output-as=html"])]:
            done = run(SYSTOLE, "agent", *words, cwd=self.folder)
            self.assertEqual((done.returncode, bool(done.stderr)), (code, True), words)

    def test_tutorial(self):
        """Runs the tutorial's `sh` blocks in a network namespace, and looks for its `text` blocks in the output."""
        page = (ROOT / "doc/agents/tutorial.md").read_text()
        script = "ip link set lo up\n" + "".join(re.findall(r"```sh\n(.*?)```", page, re.S))
        done = run("unshare", "--net", "sh", "-ec", script, cwd=self.folder,
                   env=dict(os.environ, PATH=f"{SYSTOLE.parent}:{os.environ['PATH']}"))
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        for line in "".join(re.findall(r"```text\n(.*?)```", page, re.S)).splitlines():
            self.assertIn(line, done.stdout)
