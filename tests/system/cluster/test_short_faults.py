"""Faults that pass by themselves: lost carriers, a lack of descriptors, a full /run, and the workers of a dead daemon."""

import os
import time
import unittest

from tests.harness import lab as labs
from tests.harness.cluster import SETTLE_SECONDS, ClusterTest, configuration, dummy
from tests.system.cluster.watched import WATCHED_PIDS, primitive

ADDRESS = primitive("address", "ocf:systole:ip", {"ip": "192.0.2.100"})
HOME = '<rsc_location id="home" rsc="address" node="node1" score="50"/>'
# Its daemon has a worker that holds a lock until /srv/busy is removed. It covers the agent Delay, because /usr is read-only.
LOCKING_AGENT = """#!/bin/sh
case $1 in
meta-data) echo '<resource-agent name="Locking"><version>1.1</version><parameters/><actions/></resource-agent>' ;;
monitor) [ -s /run/locking.pid ] && [ -e "/proc/$(cat /run/locking.pid)/exe" ] || exit 7 ;;
stop) kill "$(cat /run/locking.pid)"; rm -f /run/locking.pid ;;
start)
    exec 9>/run/locking.lock
    flock -n 9 || exit 1
    setsid perl -e 'fork and sleep; sleep 1 while -e "/srv/busy"' </dev/null >/dev/null 2>&1 &
    echo $! >/run/locking.pid || exit 1
    [ ! -e /srv/busy ] || until pgrep -P $!; do sleep 0.1; done ;;
esac
"""
LOCKING = primitive("daemon", "ocf:heartbeat:Delay", {"pidfile": "/run/locking.pid"})


@unittest.skipUnless(os.environ.get("LAB_LONG"), "a long test: set LAB_LONG=1")
class ShortFaults(ClusterTest):
    """Two nodes. The service network is a veth pair in each node, whose other end gives the carrier."""

    lab_options = {"count": 2, "token": 10000}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.first, cls.second = cls.lab.nodes
        for node in cls.lab.nodes:
            node.run(f"ip link add service up type veth peer port && ip address add 192.0.2.{node.number}/24 dev service")
            node.install("Locking", LOCKING_AGENT)
            node.run("mount --bind /srv/Locking /usr/lib/ocf/resource.d/heartbeat/Delay")

    def begin(self, member=""):
        """Runs a group of the address and `member` on node1."""
        self.carrier("up", *self.lab.nodes)
        for resources, constraints in (("", ""), (f'<group id="service">{ADDRESS}{member}</group>', HOME)):
            self.first.run("crm_resource --cleanup")
            self.load(configuration(resources, constraints, count=2))
            self.settle()
        self.assertEqual(self.where("address"), ["node1"])

    def carrier(self, state, *nodes):
        """Sets the nodes' ports "up" or "down"."""
        for node in nodes:
            node.run(f"ip link set port {state}")

    def wait_logged(self, text):
        """Waits until the log of node1 has the text."""
        labs.wait_until(lambda: text in self.first.log(), SETTLE_SECONDS, f"node1 logs '{text}'")

    def failures(self, resource):
        """The resource's fail count on node1."""
        return self.first.run(f"crm_failcount --resource {resource} --query --quiet").stdout.strip()

    def test_an_address_stays_through_a_blip_and_a_switch_restart(self):
        self.begin()
        stops = self.first.log().count("stop of address")
        self.first.run("ip link set port down; sleep 0.5; ip link set port up; sleep 2")
        self.carrier("down", *self.lab.nodes)
        time.sleep(6)
        self.carrier("up", self.second, self.first)
        self.settle()
        self.assertEqual(self.first.log().count("stop of address"), stops)

    def test_an_address_follows_the_carrier_without_a_cleanup(self):
        self.begin()
        self.carrier("down", self.first)
        self.wait_where("address", ["node2"])
        self.carrier("up", self.first)
        self.wait_where("address", ["node1"])

    def test_a_lack_of_descriptors_fails_neither_a_monitor_nor_a_stop(self):
        self.begin(dummy("plain"))
        limit = "prlimit --pid $(pgrep -o -x pacemaker-execd) --nofile="
        self.first.run(limit + "3:")
        self.wait_logged("Repeating the monitor of plain")
        labs.wait_until(lambda: "a monitor is overdue" in self.second.run("systole status", check=False).stdout, SETTLE_SECONDS,
                        "the status reports the overdue monitor")
        self.second.run("crm_resource --resource service --ban --node node1")
        self.wait_logged("Repeating the stop of plain")
        self.first.run(limit + "1024:")
        self.wait_where("plain", ["node2"])
        self.assertEqual(self.failures("plain"), "0")
        self.assertEqual(self.fence_events("node1"), [])

    def test_a_service_moves_to_a_node_whose_run_is_full(self):
        self.begin(LOCKING)
        self.addCleanup(self.second.run, "rm /run/filler; mount -o remount,size=1g /run")
        self.second.run("mount -o remount,size=16m /run && ! head -c 16M /dev/zero >/run/filler")
        self.first.run("crm_resource --resource service --ban --node node1")
        self.wait_where("daemon", ["node2"])

    def test_a_start_is_repeated_until_the_old_worker_has_ended(self):
        self.first.run("touch /srv/busy")
        self.begin(LOCKING)
        pid = self.first.run("cat /run/locking.pid").stdout.strip()
        labs.wait_until(lambda: pid in self.first.run(WATCHED_PIDS).stdout.split(), SETTLE_SECONDS, "the daemon is watched")
        self.first.run(f"kill -9 {pid}")
        self.wait_logged("Repeating the start of daemon")
        self.first.run("rm /srv/busy")
        self.settle()
        self.assertEqual((self.where("daemon"), self.failures("daemon")), (["node1"], "1"))
