"""Hypervisors that are wrong or lock their account, and a quorum device. The agents are Debian's."""

import contextlib
import json
import time
from collections.abc import Iterator

from tests.faults import site as sites
from tests.faults.managers import Systole
from tests.faults.server import State
from tests.harness import lab as labs
from tests.harness import rack
from tests.harness import systemd_machine as machines
from tests.harness.devices.device import PASSWORD_FILE
from tests.system.package import scenarios
from tests.system.package.cluster_commands import CREATE, FENCE, FORCED, expect_exit, findings


@contextlib.contextmanager
def served_by_node2(lab: scenarios.Lab, device: str) -> Iterator[sites.ServerSite]:
    """The tutorial's cluster with another device."""
    layers = sites.install(lab.work, Systole.name, "", lab.packages)
    with sites.new_site(lab.work, layers, layers, device=device) as site:
        Systole().set_up(site)
        Systole().repair(site, site.servers[1])
        yield site


def await_unfenceable(machine: machines.Machine, nodes: list[str]) -> None:
    """Waits until the status says that exactly these nodes cannot be fenced."""
    def reported() -> list[str]:
        problems = json.loads(machine.run("systole status --output-as=json", check=False).stdout)["problems"]
        return [each["node"] for each in problems if each["kind"] == "node_not_fenceable"]

    labs.wait_until(lambda: reported() == nodes, 120, f"the unfenceable nodes are {nodes}", 1)


def migrate_guest(lab: scenarios.Lab) -> None:
    """The monitor finds that the old host calls node2 off. In a split, node1 then does not take over."""
    with served_by_node2(lab, "libvirt") as site:
        first = site.nodes[0]
        site.device.migrate(2)
        await_unfenceable(first, ["node2"])
        expect_exit(first, "systole status", 1, "as off while it was running")
        assert "fencing-broken:node2" in findings(first)
        began = time.monotonic()
        site.split()
        labs.wait_until(lambda: site.changes(began) or site.holders() != ("node2",), 120, "a node is fenced", 0.2)
        scenarios.expect(site.holders(), ("node2",), "the holders of the address")
        assert not site.device.second_copies, "the old host has started a second copy"


def change_password_and_suspend(lab: scenarios.Lab) -> None:
    """The account is not locked. A suspended guest stays off, and resets itself when a person resumes it."""
    with served_by_node2(lab, "vcenter") as site:
        first, guest = site.nodes[0], site.servers[1]
        site.device.set_password("changed")
        await_unfenceable(first, ["node1", "node2"])
        time.sleep(30)
        assert not site.device.is_locked(), site.device.counts()
        expect_exit(first, f"echo changed >{PASSWORD_FILE} && {site.device.commands()[0]}", 0)
        await_unfenceable(first, [])

        site.device.power.suspend(2)
        labs.wait_until(lambda: site.holders() == ("node1",), 60, "node1 takes over", 0.5)
        time.sleep(10)
        scenarios.expect(guest.state, State.PAUSED, "the state of the guest")
        resumed = time.time()
        site.device.power.turn(2, True)
        labs.wait_until(lambda: guest.state is State.FIRMWARE, 30, "node2 resets itself", 0.1)
        journal = guest.machine.root.run(f"journalctl --directory /var/log/journal --since @{resumed:.0f}", check=False).stdout
        assert "Stopping nginx" not in journal, journal
        labs.wait_until(lambda: site.holders() == ("node1",), 60, "node1 serves", 0.5)


def split_with_quorum_device(lab: scenarios.Lab) -> None:
    """The status misses the vote, and the serving node wins although it has the higher id."""
    with rack.new_rack(lab, 3, "corosync-qdevice corosync-qnetd") as site:
        first, _, arbiter = site.nodes
        first.run(f"{CREATE} --qdevice node3 && {FENCE}")
        first.run(f"systole service add web --address {rack.NETWORK}.100 {FORCED} && systole move web node2 {FORCED}")
        arbiter.run("systemctl stop corosync-qnetd")
        await_unfenceable(first, ["node1", "node2"])
        arbiter.run("systemctl start corosync-qnetd")
        await_unfenceable(first, [])
        expect_exit(first, "systole status", 0, "node2 wins")
        site.hub.run("for port in plug1 plug2; do bridge link set dev $port isolated on; done")
        labs.wait_until(lambda: site.cuts, 60, "a node is fenced", 0.5)
        scenarios.expect(site.cuts, ["node1"], "the nodes that were fenced")


TESTS = {"migrated": migrate_guest, "vcenter": change_password_and_suspend, "third-vote": split_with_quorum_device}
