"""crm_mon that stays: it keeps a terminal or a page in a file up to date and tells an external agent what happens."""

import os
import select
import subprocess
import termios

from tests.harness import lab as labs
from tests.harness.cluster import ClusterTest, configuration, dummy

AGENT = r'''#!/bin/sh
echo "$CRM_notify_recipient $CRM_notify_node ${CRM_notify_rsc:--} $CRM_notify_task rc=$CRM_notify_rc \
target=$CRM_notify_target_rc status=$CRM_notify_status desc=$CRM_notify_desc" >>/srv/told
'''


class StayingMonitor(ClusterTest):

    def setUp(self):
        self.first = self.lab.nodes[0]
        self.first.install("agent", AGENT)
        self.first.run("chmod", "755", "/srv")
        self.load(configuration(dummy("one")))
        labs.wait_until(lambda: self.where("one"), 30, "one runs")
        self.settle()

    def tearDown(self):
        for pid in self.first.pids("crm_mon"):
            self.first.run("kill", pid, check=False)
        labs.wait_until(lambda: not self.first.pids("crm_mon"), 20, "crm_mon has ended")
        for name in ("pid", "told", "page.txt"):
            self.path(name).unlink(missing_ok=True)

    def path(self, name):
        return self.first.directory / "srv" / name

    def text(self, name):
        return self.path(name).read_text() if self.path(name).exists() else ""

    def monitor_in_background(self, *words):
        self.first.run("sh", "-c", 'umask 026; exec crm_mon "$@"', "-", "--daemonize", "--pid-file", "/srv/pid", *words)
        labs.wait_until(lambda: self.text("pid").strip(), 10, "a pid file")

    def agent_in_background(self, *words):
        self.monitor_in_background("--output-as", "text", "--output-to", "/srv/page.txt", *words)
        labs.wait_until(lambda: "Started node" in self.text("page.txt"), 20, "it has seen the cluster")

    def test_a_page_follows_the_cluster_and_ends_with_its_process(self):
        self.monitor_in_background("--output-as", "html", "--output-to", "/srv/page.html", "--inactive")
        labs.wait_until(lambda: "Started node" in self.text("page.html"), 20, "the page shows the resource")
        self.assertTrue(self.text("page.html").endswith("</html>\n"))
        self.assertEqual(self.path("page.html").stat().st_mode & 0o777, 0o644)
        self.first.run("crm_resource", "--resource", "one", "--meta", "--set-parameter", "target-role",
                       "--parameter-value", "Stopped")
        labs.wait_until(lambda: "Stopped (disabled)" in self.text("page.html"), 20, "the page shows that it stopped")
        self.first.run("kill", self.text("pid").strip())
        labs.wait_until(lambda: not self.path("pid").exists(), 10, "the pid file is gone")

    def test_a_terminal_follows_the_cluster_and_the_keys_and_is_left_as_it_was(self):
        keyboard, terminal = os.openpty()
        self.addCleanup(os.close, keyboard)
        self.addCleanup(os.close, terminal)
        termios.tcsetwinsize(terminal, (60, 160))
        modes = termios.tcgetattr(terminal)
        monitor = subprocess.Popen(self.first.command("env", "TERM=xterm", "crm_mon"), stdin=terminal, stdout=terminal)

        def press(key, expected):
            os.write(keyboard, key)
            drawn = bytearray()

            def shown():
                while select.select([keyboard], [], [], 0)[0]:
                    drawn.extend(os.read(keyboard, 4096))
                return expected in drawn
            labs.wait_until(shown, 20, f"{expected} after the key {key}")

        press(b"", b"Active Resources:")
        press(b"r", b"Full List of Resources:")
        press(b"?", b"* r:")
        press(b" ", b"Cluster Summary:")
        self.first.run("attrd_updater", "--name", "weather", "--update", "rainy")
        press(b"A", b"rainy")
        self.first.run("attrd_updater", "--name", "weather", "--update", "sunny")
        press(b"", b"sunny")
        os.write(keyboard, b"q")
        self.assertEqual(monitor.wait(20), 0)
        self.assertEqual(termios.tcgetattr(terminal), modes)

    def test_a_second_one_is_refused_while_the_first_lives(self):
        self.monitor_in_background("--output-as", "text", "--output-to", "/srv/page.txt")
        done = self.first.run("crm_mon", "-d", "-p", "/srv/pid", "--as-html", "/srv/other.html", check=False)
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("already running", done.stdout)

    def test_an_agent_learns_of_a_failure_and_its_recovery(self):
        self.agent_in_background("--external-agent", "/srv/agent", "--external-recipient", "ops")
        place = self.where("one")[0]
        self.lab.node(place).run("crm_resource", "--force-stop", "--resource", "one")
        labs.wait_until(lambda: f"ops {place} one monitor rc=7 target=0" in self.text("told"), 20, "the failure is told")
        labs.wait_until(lambda: "one start rc=0 target=0 status=0" in self.text("told"), 20, "the start is told")
        self.assertNotIn("target=7", self.text("told"))

    def test_an_agent_learns_of_fencing_when_asked_to(self):
        self.monitor_in_background("-E", "/srv/agent", "-e", "ops", "--watch-fencing")

        def told():
            """Without a page nothing shows from when on it listens."""
            self.first.run("stonith_admin", "--confirm", "node9")
            return "ops node9 - st_notify_fence" in self.text("told")
        labs.wait_until(told, 20, "the fencing is told", interval=0.5)
