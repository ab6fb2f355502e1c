"""Lost links, near misses, a full disk and wrong clocks on real Corosync, and SNMP traps in Debian's snmptrapd."""

import glob
import json
import os
import re
import time
import unittest

from tests.harness import history
from tests.harness.operated import OperatedTest
from tests.system.cluster.node_dashboard import NodeDashboard

LONG = unittest.skipUnless(os.environ.get("LAB_LONG"), "a long test: set LAB_LONG=1")
TOKEN_MS = 3000
ON_NODE2 = '<rsc_location id="prefer" rsc="service" node="node2" score="100"/>'
HISTORY = "/var/lib/pacemaker/history"


class WarningTest(OperatedTest):
    """Two nodes. Link 0 and link 1 have addresses of their own on the same interface."""

    lab_options = {"count": 2, "token": TOKEN_MS}

    def form_with_two_links(self):
        """The second link is added by a reload."""
        self.form(constraints=ON_NODE2)
        conf = re.sub(r"nodeid: (\d)\n", r"\g<0>ring1_addr: 10.99.1.\1\n", self.lab.corosync_conf())
        for node in self.lab.nodes:
            node.run(f"ip address add 10.99.1.{node.number}/24 dev eth0")
            (node.directory / "etc-corosync/corosync.conf").write_text(conf)
        one = self.lab.nodes[0]
        one.run("corosync-cfgtool -R")
        self.until(lambda: all(node.run("corosync-cfgtool -n").stdout.count("enabled connected") == 2 for node in self.lab.nodes),
                   "both links are up")
        self.until(lambda: sum(each["link"] == 1 for each in self.events("link")) == 2, "both nodes have seen the new link")

    def problems(self, node, kind):
        """The messages of the problems of one kind."""
        done = node.run("systole", "status", "--output-as=json", check=False)
        return [each["message"] for each in json.loads(done.stdout)["problems"] if each["kind"] == kind]

    def events(self, kind, *words):
        """The events of one kind in the history of node1."""
        return [event for event in history.entries(self.lab.nodes[0], "events", *words) if event["kind"] == kind]


class Links(WarningTest):
    """A link fails, or the whole node."""

    def test_a_lost_link_is_reported_and_moves_nothing(self):
        """Link 0 carries the traffic until it is cut."""
        self.form_with_two_links()
        one, two = self.lab.nodes
        since = history.now(one)
        two.run("ip route add blackhole 10.99.0.1/32")
        for node in (one, two):
            self.assertEqual(self.until(lambda node=node: self.problems(node, "link_down"), "the status shows the link"),
                             ["Corosync link 0 is down between node1 and node2"])
            self.until(lambda node=node: f"link link-down {node.name}" in node.alerts(), "the node sends an alert")
        two.kill_controller()
        two.run("ip route del blackhole 10.99.0.1/32")
        self.until(lambda: not self.problems(one, "link_down"), "the problem ends")
        expected = [(name, up) for name in ("node1", "node2") for up in (False, True)]
        self.until(lambda: sorted((each["node"], each["up"]) for each in self.events("link", "--since", since)
                                  if each["link"] == 0) == expected,
                   "each node has recorded each change once")
        self.until(lambda: any(each["link"] == 1 and each["up"] for each in self.events("link", "--since", since)),
                   "the new controller records the link that it finds up")
        self.assertEqual([each for each in self.events("action", "--since", since) if each["operation"] != "monitor"], [])
        self.assertEqual(self.where("service"), ["node2"])

    @LONG
    def test_a_lost_node_is_neither_a_lost_link_nor_a_near_miss(self):
        """The links of a node that dies go down one after the other."""
        self.form_with_two_links()
        one, two = self.lab.nodes
        since = history.now(one)
        two.kill()
        self.wait_for_move("service", ["node1"])
        time.sleep(12)
        self.assertEqual(self.events("link", "--since", since) + self.events("near_miss", "--since", since), [])

    @LONG
    def test_a_pause_of_half_the_token_timeout_is_a_near_miss(self):
        """First Corosync is paused, and then the network."""
        self.form(constraints=ON_NODE2)
        one, two = self.lab.nodes
        pid = two.pids("corosync")[0]
        for begin, end in ((f"kill -STOP {pid}", f"kill -CONT {pid}"),
                           ("ip route add blackhole 10.99.0.1/32", "ip route del blackhole 10.99.0.1/32")):
            time.sleep(10)
            since = history.now(one)
            two.run(f"{begin}; sleep {TOKEN_MS / 2000}; {end}")
            misses = self.until(lambda since=since: self.events("near_miss", "--since", since), "a near miss is recorded")
            self.assertEqual(misses[0]["limit_seconds"], 6.6)
            self.assertGreaterEqual(misses[0]["silence_seconds"], 1)
        self.assertEqual((self.where("service"), self.events("fencing")), (["node2"], []))
        dashboard = NodeDashboard(one)

        def agree():
            longest = round(1000 * max(each["silence_seconds"] for each in self.events("near_miss")))
            silence = json.loads(one.run("systole", "check", "--output-as=json", check=False).stdout)["silence"]
            return (silence["longest_ms"], silence["limit_ms"]) == (longest, 6600) and dashboard.get("/api/v1/silence") == silence
        self.until(agree, "the check and the dashboard show the longest one")


@LONG
class Machines(WarningTest):
    """What is wrong on node2 shows on node1."""

    def test_a_wrong_clock_and_a_full_disk(self):
        """Only the daemons of node2 have the wrong clock, which libfaketime reads from a file."""
        one, two = self.lab.nodes
        library, = glob.glob("/usr/lib/*/faketime/libfaketimeMT.so.1")
        two.install("clock", "-2\n")
        two.install("before-manager", f"mkdir -p {HISTORY}\n"
                    f"mount -t tmpfs -o size=100m,mode=700,uid=$(id -u hacluster) tmpfs {HISTORY}\n"
                    f"export LD_PRELOAD={library} FAKETIME_TIMESTAMP_FILE=/srv/clock FAKETIME_CACHE_DURATION=1 "
                    "FAKETIME_DONT_FAKE_MONOTONIC=1\n")
        self.form()
        message, = self.until(lambda: self.problems(one, "clock_offset"), "the offset is reported")
        self.assertRegex(message, r"^The clock of node2 is [\d.]+ s behind that of node1")
        self.assertEqual(self.problems(one, "disk_low"), [])
        two.run(f"fallocate -l 75M {HISTORY}/filler")
        self.assertEqual(self.until(lambda: self.problems(one, "disk_low"), "the disk is reported"),
                         [f"The disk of node2 is nearly full: less than 32 MiB are free for {HISTORY}"])
        two.run(f"rm {HISTORY}/filler")
        two.install("clock", "+0\n")
        self.until(lambda: one.succeeds("systole status"), "the cluster is healthy again")


@LONG
class Snmp(WarningTest):
    """snmptrapd runs on node1."""

    lab_options = {"count": 2}

    def test_the_traps_of_a_failover_are_decoded(self):
        """One receiver has our MIB and takes version 2c; the other has no MIB and takes version 3."""
        self.form(constraints=ON_NODE2)
        one, two = self.lab.nodes
        one.install("trapd.conf", "authCommunity log sesame\n"
                    "createUser -e 0x8000000001020304 ann SHA opensesame\nauthUser log ann\n")
        for port, options in ((1162, "-m /usr/share/snmp/mibs/SYSTOLE-MIB.txt -Os"), (1163, "-m '' -On")):
            one.run(f"SNMP_PERSISTENT_DIR=/srv/snmp snmptrapd -C -c /srv/trapd.conf {options} -n -Lf /srv/traps{port} "
                    f"udp:127.0.0.1:{port} >/dev/null 2>&1")

        def recipient(port, **values):
            pairs = "".join(f'<nvpair id="{name}" name="{name}" value="{value}"/>' for name, value in values.items())
            return (f'<recipient id="to{port}" value="127.0.0.1:{port}"><instance_attributes id="for{port}">{pairs}'
                    '</instance_attributes></recipient>')
        one.run("cibadmin", "--create", "--scope", "alerts", "--xml-text",
                '<alert id="snmp" path="/usr/share/pacemaker/alerts/alert_snmp.sh.sample">' +
                recipient(1162, trap_community="sesame") +
                recipient(1163, trap_version="3", trap_resource_tasks="stop",
                          trap_options="-e 0x8000000001020304 -l authNoPriv -a SHA -u ann -A opensesame") + "</alert>")
        two.kill()

        def traps(port, wanted):
            def found():
                text = (one.directory / f"srv/traps{port}").read_text().replace(" = STRING:", "").replace(" = INTEGER:", "")
                return all(re.search(pattern, text) for pattern in wanted) and text
            return self.until(found, f"the receiver on port {port} has logged {wanted}")
        named = traps(1162, ['systoleEvent\tsystoleNode "node2".*systoleDescription "lost"',
                             'systoleNode "node2".*systoleOperation "st_notify_fence".*systoleReturnCode 0',
                             'systoleNode "node1"\tsystoleResource "service"\tsystoleOperation "start".*systoleReturnCode 0'])
        self.assertNotIn('"monitor"', named)
        self.assertNotIn('"start"', traps(1163, [r'32723\.2\.1\t\S+32723\.1\.1 "node2".*32723\.1\.3 "st_notify_fence"']))
        self.assertNotIn("opensesame", one.run("systole", "history", "changes").stdout)
