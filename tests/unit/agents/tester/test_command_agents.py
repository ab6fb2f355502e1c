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

    def test_state_files(self):
        """A file without a version still opens, and one of a later version is refused and kept."""
        self.environment["OCF_RESOURCE_INSTANCE"] = "r"
        for agent, parameters in ((CHECK, {"command": "true"}), (SCRIPT, {"start_cmd": "true", "stop_cmd": "true"})):
            state = self.folder / f"systole-{agent.name}-r"
            self.expect(agent, "start", 0, **parameters)
            self.assertEqual(state.read_text(), "version 1\nstarted\n")
            state.write_text("version 10\nstarted\n")
            for action in ("start", "monitor", "stop"):
                self.expect(agent, action, 1, f"{state} has version 10", **parameters)
            self.assertEqual(state.read_text(), "version 10\nstarted\n")
            state.write_text("starting\n")
            self.expect(agent, "monitor", 1 if agent == SCRIPT else 0, **parameters)
            state.write_text("started\n")
            self.expect(agent, "monitor", 0, **parameters)
            self.expect(agent, "stop", 0, **parameters)
            self.assertFalse(state.exists())

    def test_a_passing_check_survives_a_restart_of_the_controller(self):
        """The update of the attribute fails meanwhile. A failing check must not leave the attribute at 1."""
        self.environment["HA_SBIN_DIR"] = str(self.folder)
        updater = self.folder / "attrd_updater"
        updater.symlink_to("/bin/true")
        self.expect(CHECK, "start", 0, command="true", attribute="healthy")
        updater.unlink()
        updater.symlink_to("/bin/false")
        self.expect(CHECK, "monitor", 0, command="true", attribute="healthy")
        self.expect(CHECK, "monitor", 1, "attribute update", command="false", attribute="healthy")
        self.expect(CHECK, "start", 1, "attribute update", command="true", attribute="healthy")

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

    def test_a_wrong_parameter_does_not_hide_a_running_service(self):
        """The probe finds the service, and the stop ends it or fails."""
        flag = self.folder / "flag"
        commands = {"start_cmd": f"touch {flag}", "stop_cmd": f"rm {flag}", "monitor_cmd": f"test -e {flag}"}
        for wrong in ({"status": "LSB"}, {"status": "nonsense"}, {"start_cmd": "("}, {"arguments": "x"}):
            with self.subTest(wrong=wrong):
                flag.touch()
                self.expect(SCRIPT, "monitor", 0, **commands | wrong)
                self.expect(SCRIPT, "stop", 0, **commands | wrong)
                self.assertFalse(flag.exists())
                self.expect(SCRIPT, "monitor", 7, **commands | wrong)
        self.expect(SCRIPT, "start", 0, status="LSB", **commands)
        self.expect(SCRIPT, "stop", 0, status="LSB", **commands)
        self.expect(SCRIPT, "stop", 6, "'stop_cmd'", start_cmd="true", monitor_cmd="true")

    def test_a_failed_status_command_never_means_running(self):
        """The words of the heartbeat convention count only with exit code 0."""
        self.expect(SCRIPT, "monitor", 7, start_cmd="true", stop_cmd="true", status="heartbeat",
                    monitor_cmd="echo 'no longer running; NOT OK'; exit 3")

    def test_a_killed_command_is_a_failure(self):
        """The shell around it survives and exits with 128 plus the signal, which does not mean "stopped"."""
        killed = "sh -c 'kill -s KILL $$'; exit"
        script = self.folder / "wrapper"
        script.write_text(f"#!/bin/sh\n{killed}\n")
        script.chmod(0o755)
        commands = {"start_cmd": "true", "stop_cmd": killed, "monitor_cmd": killed}
        for parameters in (commands, commands | {"status": "heartbeat"}, commands | {"start_cmd": "("}, {"script": script},
                           commands | {"status": "nonsense"}):
            with self.subTest(parameters=parameters):
                self.expect(SCRIPT, "monitor", 1, "killed by a signal", **parameters)
                self.expect(SCRIPT, "stop", 1, "killed by a signal", **parameters)
        self.expect(SCRIPT, "monitor", 7, **commands | {"monitor_cmd": "exit 255"})

    def test_an_init_script_follows_lsb(self):
        """The test's folder replaces /etc/init.d in a mount namespace."""
        inside = ["unshare", "--map-root-user", "--mount", "sh", "-ec", 'mount --bind "$0" /etc/init.d; exec "$@"', self.folder]
        if run(*inside, "true").returncode != 0:
            self.skipTest("needs a mount namespace and /etc/init.d")
        script = self.folder / "svc"
        for text, status, code in (("svc is up", 0, 0), ("no longer running; NOT OK", 3, 7), ("unknown", 4, 1)):
            script.write_text(f"#!/bin/sh\necho '{text}'\nexit {status}\n")
            script.chmod(0o755)
            for name in ("svc", "/etc/init.d/svc"):
                done = run(*inside, SCRIPT, "monitor", env=dict(self.environment, OCF_RESKEY_script=name))
                self.assertEqual(done.returncode, code, f"{name}, {text}: {done.stderr}")

    def test_auto_believes_a_status_that_reports_a_stopped_service(self):
        """The daemon dies at once, so the status never shows it running."""
        service = {"start_cmd": "true", "stop_cmd": "true", "status": "auto"}
        answers = ("echo svc is not running; exit 3", "exit 3", "echo svc dead but pid file exists; exit 1")
        self.expect(SCRIPT, "start", 1, "has not started", monitor_cmd=answers[0], CRM_meta_timeout=5000, **service)
        self.expect(SCRIPT, "stop", 0, monitor_cmd=answers[0], **service)
        for status in answers:
            self.expect(SCRIPT, "start", 0, monitor_cmd="true", **service)
            self.expect(SCRIPT, "monitor", 7, monitor_cmd=status, **service)
            self.expect(SCRIPT, "stop", 0, monitor_cmd=status, **service)

    def test_auto_does_without_a_status(self):
        """LSB's code for an unknown action is also that for a stopped service."""
        flag = self.folder / "flag"
        service = {"start_cmd": f"touch {flag}", "stop_cmd": f"rm {flag}", "status": "auto",
                   "monitor_cmd": "echo 'Usage: svc start|stop' >&2; exit 3"}
        for action, code in (("monitor", 7), ("start", 0), ("monitor", 0), ("stop", 0), ("stop", 0), ("monitor", 7)):
            self.expect(SCRIPT, action, code, **service)

    def test_auto_stops_a_service_that_it_did_not_start(self):
        """Only a status that reports a stopped service spares the stop command."""
        flag = self.folder / "flag"
        service = {"start_cmd": "true", "stop_cmd": f"rm {flag}", "status": "auto"}
        for text, probe in (("Active: active (exited)", 0), ("svc is up", 7)):
            flag.touch()
            status = f"test -e {flag} || exit 3; echo '{text}'"
            self.expect(SCRIPT, "monitor", probe, monitor_cmd=status, **service)
            self.expect(SCRIPT, "stop", 0, monitor_cmd=status, **service)
            self.assertFalse(flag.exists())
        flag.touch()
        self.expect(SCRIPT, "stop", 0, monitor_cmd="exit 3", **service)
        self.assertTrue(flag.exists())

    def test_pgrep_does_not_find_the_shell_that_runs_it(self):
        """The command line is not among the shell's arguments."""
        self.expect(SCRIPT, "monitor", 7, start_cmd="true", stop_cmd="true", monitor_cmd=f"pgrep -f {self.folder}/daemon && true")

    def test_stop_needs_confirmation(self):
        """A stop fails if the service keeps running, or if a started service cannot be examined."""
        commands = {"start_cmd": "true", "stop_cmd": "true"}
        self.expect(SCRIPT, "start", 0, monitor_cmd="true", **commands)
        self.expect(SCRIPT, "stop", 1, monitor_cmd="true", CRM_meta_timeout=500, **commands)
        self.expect(SCRIPT, "stop", 1, monitor_cmd="/no/such", CRM_meta_timeout=500, **commands)
        self.expect(SCRIPT, "monitor", 1, monitor_cmd="/no/such", **commands)
        self.expect(SCRIPT, "monitor", 7, monitor_cmd="exit 3", status="lsb", **commands)
        self.expect(SCRIPT, "monitor", 1, monitor_cmd="exit 3", status="ocf", **commands)
