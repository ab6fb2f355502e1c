"""What the tests of Docker and of libvirt have in common."""

import json
import shutil

from tests.harness import rack
from tests.harness import root as roots
from tests.harness import systemd_machine as machines
from tests.system.package import founding, scenarios
from tests.system.package.cluster_commands import CREATE, FENCE, FORCED, expect_exit

ADD = f"systole service add {FORCED}"
# All machines have this folder. A node sees it as /srv/data only while it runs the service.
DISK = "/power/disk"
MOUNT = f"--mount {DISK},/srv/data,none,bind"


def write(root: roots.Root, path: str, text: str) -> None:
    """Creates a file with its folders."""
    root.file(path).parent.mkdir(parents=True, exist_ok=True)
    root.file(path).write_text(text)


def create_cluster(site: rack.Rack) -> None:
    """Two nodes with fencing, and an empty DISK."""
    shutil.rmtree(site.hub.root.file(DISK), ignore_errors=True)
    for node in site.nodes:
        node.run(f"mkdir -p {DISK} /srv/data")
    site.nodes[0].run(f"{CREATE} --tolerate 10s && {FENCE}")


def processes(node: machines.Machine, pattern: str) -> list[str]:
    """The ids of the processes whose command line begins with a pattern."""
    return str(node.run(f"pgrep --full '^{pattern}'", check=False).stdout).split()


def settle(node: machines.Machine) -> None:
    """Waits until the cluster has nothing left to do."""
    node.run("crm_resource --wait --timeout 300s")


def await_standby(node: machines.Machine, name: str, standby: str, text: str = "") -> None:
    """Waits until a service's standby has this state, and the reason or a problem has the text."""
    def describe() -> str:
        node.run("/usr/lib/pacemaker/systole-observer refresh && sleep 5")
        status = json.loads(node.run("systole status --output-as=json", check=False).stdout)
        service, = (each for each in status["services"] if each["name"] == name)
        return f"{service['standby']}: {service['standby_reason']} {[each['message'] for each in status['problems']]}"

    machines.wait_until(lambda: (found := describe()).startswith(f"{standby}:") and text in found, 240, describe)


def expect_on(site: rack.Rack, pattern: str, *numbers: int) -> None:
    """There is one such process on each of these nodes, and no other."""
    found = tuple(node.number for node in site.nodes if site.is_on(node) for _ in processes(node, pattern))
    scenarios.expect(found, numbers, f"the nodes that run {pattern}")


def fail_at_last_step(site: rack.Rack, node: machines.Machine, agent: str, command: str) -> None:
    """Runs a command during which an agent on one node stops its resource, but then reports a failure."""
    path = f"/usr/lib/ocf/resource.d/systole/{agent}"
    write(node.root, "/root/failing", f'#!/bin/sh\n/root/{agent} "$1" && [ "$1" != stop ]\n')
    node.run(f"cp -r {path} $(dirname {path})/_compose /root && chmod +x /root/failing && mount --bind /root/failing {path}")
    expect_exit(site.nodes[0], command, 1, "Stopping the")
    node.run(f"umount {path}")


def expect_recovery(site: rack.Rack, pattern: str, fault: str, reason: str) -> None:
    """After a command on node1, the cluster reports a reason and replaces the process."""
    first = site.nodes[0]
    before = processes(first, pattern)
    first.run(fault)
    machines.wait_until(lambda: processes(first, pattern) not in ([], before), 180, f"the recovery from {fault}")
    settle(first)
    founding.expect_status(first, reason)
    first.run("crm_resource --cleanup")
    settle(first)
    expect_on(site, pattern, 1)


def rejoin(site: rack.Rack, pattern: str, bystander: str) -> None:
    """node1 boots without the cluster, which would hide a second copy by stopping it. The engine starts only the bystander."""
    first, second = site.nodes
    site.plug_in(first)
    machines.wait_until(lambda: processes(first, bystander), 180, "the engine has started what is not the cluster's")
    first.run("systemctl is-system-running --wait", check=False)
    expect_on(site, pattern, 2)
    survivor = processes(second, pattern)
    first.run("systemctl enable --now pacemaker")
    founding.expect_status(second, "Online: . node1 node2")
    settle(second)
    expect_on(site, pattern, 2)
    scenarios.expect(processes(second, pattern), survivor, "the process after the return of node1")


def cut_power(site: rack.Rack, pattern: str, bystander: str, last_command: str) -> None:
    """node1 loses power right after a command, whose effect no monitor sees."""
    first, second = site.nodes
    first.run("systemctl disable pacemaker")
    first.run(f"kill -STOP {processes(first, '[^ ]*pacemaker-execd')[0]}")
    first.run(last_command)
    site.pull_plug(first)
    machines.wait_until(lambda: processes(second, pattern), 180, "the failover")
    settle(second)
    rejoin(site, pattern, bystander)
    scenarios.expect(site.cuts, ["node1"], "the nodes that were fenced")
    site.cuts.clear()


def power_off(site: rack.Rack, service: str, pattern: str, bystander: str) -> None:
    """node1 shuts down while it runs the service, which moves without a failure."""
    first, second = site.nodes
    first.run(f"systole move {service} node1 {FORCED} && systemctl disable pacemaker")
    first.run("systemctl poweroff", check=False)
    machines.wait_until(lambda: not site.is_on(first) or site.cuts, 300, "node1 is off")
    settle(second)
    scenarios.expect(site.cuts, [], "the nodes that were fenced")
    assert "Failed" not in second.output("crm_mon -1")
    site.boot(first)
    rejoin(site, pattern, bystander)
