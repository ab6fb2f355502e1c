"""The second half of a reboot, which the recovery does not wait for."""

from tests.harness import lab as labs
from tests.harness.cluster import ClusterTest, configuration, dummy

LOCATION = '<rsc_location id="l2" rsc="service" node="node2" score="50"/>'
SOCKET = '<nvpair id="fencing-socket"'
# Only the reboot of a device with an address is split.
ADDRESS = '<nvpair id="fencing-ip" name="ip" value="unused"/>'
SLOW_AGENT = """#!/bin/sh
[ $# -eq 0 ] || exec /run/real-agent "$@"
input=$(cat)
case $input in *action=on*)
    touch /run/on-waits
    until [ -e /run/on-may-go ]; do sleep 0.1; done ;;
esac
echo "$input" | /run/real-agent
"""
INSTALL = ("cp /usr/sbin/fence_netns /run/real-agent && printf %s \"$0\" >/run/slow-agent && chmod +x /run/slow-agent"
           " && mount --bind /run/slow-agent /usr/sbin/fence_netns")


def switches_on(node):
    """Whether its agent has begun the "on"."""
    return node.run("test", "-e", "/run/on-waits", check=False).returncode == 0


class PowerOn(ClusterTest):
    """The device switches the node on only when the test lets it."""

    def test_the_service_recovers_first_and_the_node_returns_although_the_fencer_ends(self):
        first, victim, third = self.lab.nodes
        for node in (first, third):
            node.run("sh", "-c", INSTALL, SLOW_AGENT)
        self.load(configuration(dummy("service"), LOCATION).replace(SOCKET, ADDRESS + SOCKET))
        self.wait_where("service", ["node2"])
        victim.run("kill", "-KILL", *victim.pids("corosync"), check=False)
        executor = labs.wait_until(lambda: next(filter(switches_on, (first, third)), None), 60, "a node switches node2 on")
        labs.wait_until(lambda: self.where("service", first) in (["node1"], ["node3"]), 60, "the service has moved")
        self.assertFalse(victim.is_on())
        [fencer] = executor.pids("pacemaker-fenced")
        executor.run("kill", "-TERM", fencer)
        labs.wait_until(lambda: fencer not in executor.pids("pacemaker-fenced"), 30, "the fencer has ended")
        executor.run("touch", "/run/on-may-go")
        labs.wait_until(victim.is_on, 30, "node2 is on again")
