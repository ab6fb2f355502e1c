"""A node that lacks descriptors, shared memory or a working log keeps its daemons, and says what it lacks."""

import contextlib
import os
import pathlib
import time
import unittest

from tests.harness import history
from tests.harness.cluster import dummy
from tests.harness.operated import OperatedTest

LONG = unittest.skipUnless(os.environ.get("LAB_LONG"), "a long test: set LAB_LONG=1")
DAEMONS = ("pacemakerd", "pacemaker-controld", "pacemaker-execd", "pacemaker-fenced")
# The supervisor kills a daemon that hangs within 20 s.
BEYOND_THE_HEALTH_CHECKS = 24
STATE = "/run/resource-agents/Dummy-service.state"


class ImpairedNode(OperatedTest):
    """Two nodes. The DC is impaired, and the other one runs the service."""

    lab_options = {"count": 2, "token": 3000}

    def form_pair(self):
        """Returns the DC and the other node."""
        self.form(dummy("service"))
        leader = self.lab.node(self.coordinator())
        other = next(node for node in self.lab.nodes if node is not leader)
        leader.run("crm_resource", "--ban", "--resource", "service", "--node", leader.name)
        self.wait_where("service", [other.name])
        self.settle()
        return leader, other

    def assert_reported(self, node, seen_by, text):
        """The status and the history of `seen_by` name this impairment of `node`."""
        self.until(lambda: any(f"{node.name} is impaired" in line and text in line
                               for line in seen_by.run("systole status --output-as=json", check=False).stdout.splitlines()),
                   f"the status says: {text}")
        self.until(lambda: f"{node.name} is impaired: {text}" in str(history.entries(seen_by, "events")),
                   "the history says so too")

    def assert_recovers(self, node):
        """The service fails on this node, and the DC has it restarted."""
        node.run("rm", STATE)
        self.until(lambda: node.succeeds("test", "-e", STATE), "the service runs again")

    @contextlib.contextmanager
    def daemons_survive(self, node):
        """The fault that the block sets up costs no daemon its life."""
        before = [node.pids(name) for name in DAEMONS]
        end = time.monotonic() + BEYOND_THE_HEALTH_CHECKS
        yield
        time.sleep(max(0, end - time.monotonic()))
        self.assertEqual([node.pids(name) for name in DAEMONS], before)

    def test_the_daemons_have_priority_and_agents_do_not(self):
        """The nodes start with a high OOM score, because a container allows none below zero."""
        score = pathlib.Path("/proc/self/oom_score_adj")
        self.addCleanup(score.write_text, score.read_text("ascii"), "ascii")
        score.write_text("300", "ascii")
        leader, other = self.form_pair()
        for name in (*DAEMONS, "corosync"):
            pid = leader.pids(name)[0]
            self.assertIn(int(leader.run(f"cat /proc/{pid}/oom_score_adj").stdout), (0, -900), name)
            if name != "corosync":
                self.assertEqual(int(leader.run(f"ps -o nice= -p {pid}").stdout), -10, name)
        other.install("alert", '#!/bin/sh\necho "priority $(nice) $(cat /proc/self/oom_score_adj)" >>/srv/alerts.log\n')
        self.assert_recovers(other)
        seen = self.until(lambda: {line for line in other.alerts() if line.startswith("priority")}, "an agent has run")
        self.assertEqual(seen, {f"priority {os.nice(0)} 300"})

    @LONG
    def test_a_blocked_log_does_not_stop_the_dc(self):
        """The log file is a pipe that nobody reads."""
        for node in self.lab.nodes:
            node.install("before-manager", "mkfifo -m 666 /run/log; export PCMK_logfile=/run/log\n"
                                           "setsid cat 0<>/run/log >/dev/null & echo $! >/run/reader\n")
        leader, other = self.form_pair()
        with self.daemons_survive(leader):
            leader.run("kill -STOP $(cat /run/reader); timeout 2 dd if=/dev/zero of=/run/log bs=1; true")
            self.assert_recovers(other)
            self.assert_reported(leader, other, "writes to the log file are blocked")

    @LONG
    def test_full_memory_file_systems(self):
        """A daemon that is killed while /run is full is replaced and reported."""
        leader, other = self.form_pair()
        fill = "mount -o remount,size=$(($(df -k --output=used {0} | tail -1) + 1024))k {0} && ! head -c 8M /dev/zero >{0}/filler"
        leader.run(fill.format("/run"))
        leader.kill_controller()
        self.assert_reported(leader, other, "the controller crashed or was killed")
        self.assert_reported(leader, other, "/run is nearly full")
        with self.daemons_survive(leader):
            leader.run(fill.format("/dev/shm"))
            self.assert_recovers(other)
            self.assert_reported(leader, other, "/dev/shm is nearly full")

    @LONG
    def test_a_controller_without_descriptors(self):
        """It serves new clients again afterwards."""
        leader, other = self.form_pair()
        pid = leader.pids("pacemaker-controld")[0]
        limit = f"setpriv --reuid hacluster --regid haclient --clear-groups prlimit --pid {pid} --nofile="
        with self.daemons_survive(leader):
            leader.run(limit + "3:")
            self.assert_recovers(other)
            self.assert_reported(leader, other, "the controller has run out of file descriptors")
        self.assertLess(leader.log().count("Too many open files"), 50)
        leader.run(limit + "1024:")
        self.assertEqual(self.coordinator(leader), leader.name)

    @LONG
    def test_a_daemon_that_hangs_is_replaced(self):
        """The other node becomes the DC, and nobody is fenced."""
        leader, other = self.form_pair()
        leader.run(f"kill -STOP {leader.pids('pacemaker-controld')[0]}")
        self.assert_reported(leader, other, "the controller hung and was killed")
        self.assertEqual(self.coordinator(other), other.name)
        self.assertTrue(leader.is_on())

    @LONG
    def test_retransmissions(self):
        """The token passes, but a third of the larger packets do not."""
        leader, other = self.form_pair()
        other.run("nft", "add table ip loss; add chain ip loss in { type filter hook input priority 0; }; "
                         "add rule ip loss in meta length 600-1200 numgen inc mod 3 0 drop")

        def reported_under_traffic():
            leader.run(f"for i in $(seq 10); do attrd_updater --private --name traffic --update {'x' * 600}$i; done")
            return "retransmitting" in leader.log()
        self.until(reported_under_traffic, "the sender notices")
        self.assert_reported(leader, other, "Corosync keeps retransmitting messages")
