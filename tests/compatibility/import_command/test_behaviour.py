"""What the agents do with an imported configuration when they are called in the cluster's order."""

import os
import subprocess
import unittest
import xml.etree.ElementTree as ET

from tests.compatibility.import_command.case import ImportCase, run


class BehaviourCase(ImportCase):
    """Calls imported resources by their ids. The controller's attrd_updater is replaced by a script that records its calls."""

    prefix = ()

    def setUp(self):
        super().setUp()
        self.program("attrd_updater", 'echo "$@" >"$0.last"; cat "$0.answer" 2>/dev/null; true')

    def program(self, name, text):
        """Creates a shell script."""
        path = self.write(name, f"#!/bin/sh\n{text}\n")
        path.chmod(0o755)
        return path

    def call(self, action, *names, code=0):
        """Runs an action of each resource, and checks the exit code."""
        for name in names:
            done = self.call_agent(ET.parse(self.cib).find(f".//primitive[@id='{name}']"), action, self.prefix)
            self.assertEqual(done.returncode, code, f"{action} {name}: {done.stderr}")


class Trackers(BehaviourCase):
    """The expectations are what keepalived 2.2.7 does with the same files."""

    def load(self, script="", instance="", more=""):
        """An instance V that tracks the script `c`, which fails while the file `down` exists."""
        self.convert("keepalived", self.write("k", f"""
            vrrp_script c {{\nscript "/usr/bin/test ! -e {self.folder}/down"\ntimeout 60\n{script}\n}}
            vrrp_instance V {{\ntrack_script {{\nc\n}}\n{instance}\n}}\n{more}"""))

    def check(self, passes, action="monitor"):
        """Runs the tracked script, and returns the value of its attribute."""
        if passes:
            (self.folder / "down").unlink(missing_ok=True)
        else:
            self.write("down", "")
        self.call(action, "c")
        return int((self.folder / "attrd_updater.last").read_text().split()[3])

    def hook(self):
        """A script that records its arguments."""
        return self.program("hook", 'echo "$@" >>"$0.trace"')

    def assert_hooks(self, *expected):
        """Compares the calls of the hook since the last comparison."""
        trace = self.folder / "hook.trace"
        self.assertEqual(trace.read_text().splitlines() if trace.exists() else [], list(expected))
        trace.unlink(missing_ok=True)

    def test_fall_and_rise_count_checks_in_a_row(self):
        self.load("fall 3\nrise 2", f"notify_master {self.hook()}")
        self.assertEqual(self.check(True, "start"), 1)
        self.assertEqual([self.check(passes) for passes in (0, 0, 1, 0, 0, 0, 1, 0, 1, 1)], [1, 1, 1, 1, 1, 0, 0, 0, 0, 1])
        self.call("stop", "c")
        self.assertEqual(self.check(False, "start"), 0)

    def test_hooks_follow_the_states_of_keepalived(self):
        self.load(instance=f"notify {self.hook()}")
        self.check(True, "start")
        self.call("start", "V-notify-node")
        self.call("monitor", "V-notify-node")
        self.assert_hooks("INSTANCE V BACKUP 100")
        for passes, state in ((False, "FAULT"), (True, "BACKUP")):
            self.check(passes)
            self.call("monitor", "V-notify-node")
            self.assert_hooks(f"INSTANCE V {state} 100")
        for passes, state in ((True, "BACKUP"), (False, "FAULT")):
            self.call("start", "V-notify-first", "V-notify")
            self.check(passes)
            self.call("monitor", "V-notify-node")
            self.call("stop", "V-notify")
            self.assert_hooks("INSTANCE V MASTER 100")
            self.call("stop", "V-notify-first")
            self.assert_hooks(f"INSTANCE V {state} 100")
        self.check(True)
        self.call("start", "V-notify-first", "V-notify")
        self.assert_hooks("INSTANCE V BACKUP 100", "INSTANCE V MASTER 100")
        self.write("attrd_updater.answer", 'name="shutdown" host="a" value="1700000000"\n')
        self.call("stop", "V-notify", "V-notify-first")
        self.call("monitor", "V-notify-node")
        self.call("stop", "V-notify-node")
        self.assert_hooks("INSTANCE V STOP 100")

    def test_a_hook_gets_the_priority_with_its_weights(self):
        self.load("weight -30", f"notify {self.hook()}")
        self.check(False, "start")
        self.call("start", "V-notify-node")
        self.assert_hooks("INSTANCE V BACKUP 70")

    def test_a_missing_interface_is_a_fault_of_the_instance_and_its_sync_group(self):
        hook = self.hook()
        self.load(instance=f'interface missing0\nnotify_fault "{hook} V"',
                  more=f"vrrp_sync_group G {{\ngroup {{\nV\n}}\nnotify {hook}\n}}")
        self.check(True, "start")
        self.call("start", "G-notify-node")
        self.assert_hooks("V", "GROUP G FAULT 0")


class InitScripts(BehaviourCase):
    """Heartbeat starts and stops a script whatever its `status` does."""

    def load(self, status, stop='rm "$0.up"'):
        """Imports a script whose service runs while the returned file exists."""
        script = self.program("app", f'case $1 in\nstart) touch "$0.up" ;;\nstop) {stop} ;;\n*) {status} ;;\nesac')
        self.write("ha.cf", "node a b\n")
        self.convert("haresources", self.write("haresources", f"a {script}\n"))
        return self.folder / "app.up"

    def test_a_script_without_a_usable_status_starts_and_stops(self):
        for status in ("echo 'Usage: app start|stop' >&2; exit 1", "echo 'usage: app start|stop'", "no-such-helper", "true"):
            with self.subTest(status):
                flag = self.load(status)
                self.call("monitor", "app", code=7)
                self.call("start", "app")
                self.assertTrue(flag.exists())
                self.call("monitor", "app")
                self.call("stop", "app")
                self.assertFalse(flag.exists())
                self.call("monitor", "app", code=7)

    def test_a_usable_status_finds_a_crash_and_a_stop_that_does_nothing(self):
        for status in ('test -e "$0.up" || exit 3', 'test -e "$0.up" || exit 255',
                       'if [ -e "$0.up" ]; then echo running; else echo "not running"; fi'):
            with self.subTest(status):
                flag = self.load(status, stop="true")
                self.call("start", "app")
                self.prefix = ("env", "OCF_RESKEY_CRM_meta_timeout=1000")
                self.call("stop", "app", code=1)
                self.prefix = ()
                flag.unlink()
                self.call("monitor", "app", code=7)
                self.call("stop", "app")

    def test_a_failed_stop_is_a_failure_without_a_status(self):
        self.load("echo Usage; exit 1", stop="exit 1")
        self.call("start", "app")
        self.call("stop", "app", code=1)


@unittest.skipUnless(os.geteuid() == 0, "a network namespace needs root")
class Routes(BehaviourCase):
    """In a network namespace, whose own routes and rules collide with the imported ones."""

    def shell(self, line):
        """The output of a shell command in the namespace."""
        done = run(*self.prefix, "sh", "-ec", line)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def test_the_entries_of_the_node_stay(self):
        with subprocess.Popen(["unshare", "--net", "sh", "-c", "echo; read line"],
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE) as keeper:
            self.assertEqual(keeper.stdout.readline(), b"\n")
            self.prefix = ("nsenter", f"--net=/proc/{keeper.pid}/ns/net")
            self.start_and_stop()

    def start_and_stop(self):
        """Compares the kernel's routes and rules before and after the imported ones."""
        self.shell("""ip link add lan0 type veth peer name lan1; ip link set lan0 up; ip link set lan1 up
            ip address add 192.0.2.11/24 dev lan0; ip route add default via 192.0.2.254; ip route add 10.1.0.0/16 via 192.0.2.9
            ip rule add from 10.5.0.0/16 table 5; ip -6 route add blackhole 2001:db8:1::/48""")
        show = "(ip route show table all; ip rule) | grep -v -e fe80 -e ff00 | sed 's/ linkdown//'"
        before = self.shell(show)
        self.convert("keepalived", self.write("k", """vrrp_instance V {\nvirtual_routes {
            0.0.0.0/0 gw 192.0.2.1\n10.1.0.0/16 via 192.0.2.9\n10.2.0.0/16 via 203.0.113.1\nblackhole 2001:db8:1::/48
            src 192.0.2.11 to 10.3.0.0/16 via 192.0.2.7 or 192.0.2.8 table 9\n}
            virtual_rules {\nfrom 10.5.0.0/16 table 5\n}\n}"""))
        names = [each.get("id") for each in ET.parse(self.cib).findall(".//group/primitive")]
        self.call("monitor", *names, code=7)
        self.call("start", *names)
        started = self.shell(show)
        self.assertIn("via 192.0.2.1 ", self.shell("ip route get 198.51.100.1"))
        self.assertRegex(started, r"16384:\s+from 10.5.0.0/16 lookup 5")
        self.assertIn("nexthop via 192.0.2.8", started)
        self.shell("ip route delete default via 192.0.2.1")
        self.call("monitor", *names)
        self.assertEqual(self.shell(show), started)
        for _ in range(2):
            self.call("stop", *names)
            self.assertEqual(self.shell(show), before)
