"""ocf:systole:check and ocf:systole:script."""

from tests.unit.agents.tester.kit import BUILD, KitTest, run

CHECK = BUILD / "ocf/resource.d/systole/check"
SCRIPT = BUILD / "ocf/resource.d/systole/script"

# Like Heartbeat's scripts, it takes the action last and exits with 0 from every status.
HEARTBEAT_SCRIPT = """#!/bin/sh
[ "$2" = "two words" ] && [ -z "$OCF_RESKEY_script" ] || exit 2
case $3 in
    start) touch "$1" ;;
    stop) rm "$1" ;;
    status) if [ -e "$1" ]; then echo "Running OK"; else echo "NOT running"; fi ;;
esac
"""


class CommandAgentsTest(KitTest):
    """Runs the agents through the testers and by hand."""

    def expect(self, agent, action, code, reason="", **parameters):
        """Runs an action and checks its exit code and its exit reason."""
        variables = {f"OCF_RESKEY_{name}": str(value) for name, value in parameters.items()}
        done = run(agent, action, env=dict(self.environment, **variables))
        self.assertEqual(done.returncode, code, done.stderr)
        self.assertIn(reason, done.stderr)

    def test_both_testers_pass(self):
        """Each way to configure the agents."""
        flag, script = self.folder / "flag", self.folder / "heartbeat"
        script.write_text(HEARTBEAT_SCRIPT)
        script.chmod(0o755)
        for agent, *parameters in [(CHECK, "command=true"),
                                   (SCRIPT, f"start_cmd=touch {flag}", f"stop_cmd=rm {flag}", f"monitor_cmd=test -e {flag}"),
                                   (SCRIPT, f"start_cmd=touch {flag}", f"stop_cmd=rm -f {flag}"),
                                   (SCRIPT, f"script={script}", f'arguments={flag} "two words"')]:
            with self.subTest(parameters=parameters):
                self.report(agent, *parameters)
                self.assert_passes_ocf_tester(agent, *parameters)
                self.assertFalse(flag.exists())
        self.report(CHECK, "command=false", "attribute=healthy")

    def test_check_results(self):
        """Nagios codes, retries, timeouts and the user."""
        self.expect(CHECK, "monitor", 7, command="true")
        self.expect(CHECK, "start", 0, command="true")
        self.expect(CHECK, "monitor", 0, command="exit 1", kind="nagios")
        self.expect(CHECK, "monitor", 1, command="exit 1", kind="nagios", fail_on_warning="true")
        self.expect(CHECK, "monitor", 1, "2: DISK CRITICAL\n", command="echo 'DISK CRITICAL | a=1'; exit 2", kind="nagios")
        self.expect(CHECK, "monitor", 1, "1: host1\n", command="echo host1; echo detail; exit 1", kind="mon")
        self.expect(CHECK, "monitor", 0, command=f"! mkdir {self.folder}/once", attempts=2)
        self.expect(CHECK, "monitor", 1, "timed out", command="sleep 1000", timeout="50ms")
        self.expect(CHECK, "monitor", 0, command='[ "$(id -un)" = nobody ]', user="nobody")
        self.assertEqual(self.processes(), [])

    def test_bad_input(self):
        """The reason names the parameter, the probe says stopped, and the stop succeeds."""
        for agent, code, name, parameters in [
                (CHECK, 6, "'command'", {"command": "echo '"}),
                (CHECK, 6, "'attribute'", {"command": "true", "attribute": "a b"}),
                (CHECK, 5, "'user'", {"command": "true", "user": "no-such-user"}),
                (CHECK, 5, "command", {"command": "/no/such/plugin"}),
                (SCRIPT, 6, "'stop_cmd'", {"start_cmd": "true"}),
                (SCRIPT, 6, "'monitor_cmd'", {"start_cmd": "true", "stop_cmd": "true", "monitor_cmd": "(", "status": "ocf"}),
                (SCRIPT, 5, "start_cmd", {"start_cmd": "/no/such", "stop_cmd": "/no/such"}),
                (SCRIPT, 5, "'script'", {"script": "no-such-script"})]:
            with self.subTest(parameters=parameters):
                self.expect(agent, "start", code, name, **parameters)
                self.expect(agent, "monitor", 7, **parameters)
                self.expect(agent, "stop", 0, **parameters)

    def test_stop_needs_confirmation(self):
        """A stop fails if the service keeps running, or if a started service cannot be examined."""
        commands = {"start_cmd": "true", "stop_cmd": "true"}
        self.expect(SCRIPT, "start", 0, monitor_cmd="true", **commands)
        self.expect(SCRIPT, "stop", 1, monitor_cmd="true", CRM_meta_timeout=500, **commands)
        self.expect(SCRIPT, "stop", 1, monitor_cmd="/no/such", CRM_meta_timeout=500, **commands)
        self.expect(SCRIPT, "monitor", 1, monitor_cmd="/no/such", **commands)
        self.expect(SCRIPT, "monitor", 7, monitor_cmd="exit 3", status="lsb", **commands)
        self.expect(SCRIPT, "monitor", 1, monitor_cmd="exit 3", status="ocf", **commands)
