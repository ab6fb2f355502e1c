"""Two nodes with Debian's corosync-qdevice, and corosync-qnetd at the lab's switch."""

from tests.harness.devices import quorum_server
from tests.harness.operated import OperatedTest

QUORUM = """\
    device {
        model: net
        votes: 1
        timeout: 3000
        sync_timeout: 6000
        net {
            host: 10.99.0.254
            tls: off
            algorithm: ffsplit
            tie_breaker: lowest
        }
    }
"""
START_DEVICE = """\
mkdir -p /run/corosync-qdevice
pgrep -x corosync-qdevic >/dev/null || corosync-qdevice -f >>/var/log/qdevice.log 2>&1 &
"""


class QuorumDevice(OperatedTest):
    """Each node can have quorum alone, one after the other, without any operator."""

    lab_options = {"count": 2, "quorum": QUORUM}

    def setUp(self):
        super().setUp()
        quorum_server.start(self.lab)
        for node in self.lab.nodes:
            node.install("before-manager", START_DEVICE)

    def has_device_vote(self, node):
        """Whether Corosync counts the vote of the device."""
        return "Qdevice" in node.run("corosync-quorumtool", "-s", check=False).stdout and node.succeeds(
            "corosync-quorumtool -s | grep -Eq '^Total votes: +3'")

    def test_the_survivor_serves_and_its_changes_win_against_the_stale_node(self):
        """node2 loses a split. Later it runs alone with the device's vote while node1 is off."""
        node1, node2 = self.lab.nodes
        self.form(constraints='<rsc_location id="prefers" rsc="service" node="node2" score="50"/>')
        self.until(lambda: self.has_device_vote(node1) and self.has_device_vote(node2), "the device votes")
        node2.link(False)
        self.wait_for_move("service", ["node1"])
        self.assertFalse(node2.is_on())
        self.assertEqual(node1.add("added"), "", "the device gives quorum, so there is no warning")
        node1.kill()

        node2.kill()
        node2.boot()
        self.wait_where("service", ["node2"])
        self.assertEqual(node2.resources(), {"service"})
        node1.boot()
        self.wait_for_coordinator()
        self.settle()
        self.assert_nothing_lost({"service", "added"})
