"""Changes Corosync's key and a node's address under a running service, and reaches nodes in unusual ways."""

import json

from tests.harness import rack
from tests.harness import systemd_machine as machines
from tests.system.package import scenarios
from tests.system.package.cluster_commands import CREATE, FENCE, FORCED, PACKAGES, SERVICE, expect_exit

KEY = "/etc/corosync/authkey"


def ring(machine: machines.Machine) -> str:
    """It changes with each new membership."""
    return machine.output("corosync-quorumtool -s -i | grep 'Ring ID'")


def new_keys(first: machines.Machine, second: machines.Machine) -> None:
    """A node that restarts joins with the new key, also after the restore of an earlier backup."""
    first.run("systole backup /root/before.tar.gz")
    for command in ("systole cluster rekey", f"corosync-keygen && systole sync {KEY} --yes"):
        old, membership = second.output(f"md5sum {KEY}"), ring(first)
        expect_exit(first, command, 0, "uses the new key")
        expect_exit(first, f"systole restore /root/before.tar.gz {FORCED}", 0, "keeps the new one")
        assert old != second.output(f"md5sum {KEY}") == first.output(f"md5sum {KEY}")
        scenarios.expect(ring(first), membership, "the membership")
        expect_exit(first, "systole cluster restart --rolling node2", 0)


def new_addresses(first: machines.Machine, second: machines.Machine) -> None:
    """The membership stays, with one link and with two. A stopped node gets its address too."""
    membership = ring(first)
    move = "systole cluster address node2=10.99.9.22"
    expect_exit(first, move, 1, "no interface has the address", "No machine was changed")
    second.run("echo 0 >/proc/sys/net/ipv4/conf/eth0/promote_secondaries && ip address add 10.99.9.22/24 dev eth0")
    expect_exit(first, move, 0, "temporary link")
    second.run("ip address delete 10.99.9.2/24 dev eth0 && ip address show eth0 | grep 10.99.9.22/")
    scenarios.expect(json.loads(first.output(f"{move} --output-as=json"))["changed"], False, "a second run")
    expect_exit(first, "systole cluster link add node1=192.0.2.11 node2=192.0.2.12", 0)
    first.run("ip address add 10.99.9.21/24 dev eth0")
    expect_exit(first, "systole cluster address node1=10.99.9.21,192.0.2.11 && corosync-cfgtool -n", 0, "10.99.9.21->10.99.9.22")
    scenarios.expect(ring(first), membership, "the membership")
    first.run("systole cluster stop node2")
    second.run("ip address add 10.99.9.2/24 dev eth0 && ip address delete 10.99.9.22/24 dev eth0")
    expect_exit(first, "systole cluster address node2=10.99.9.2,192.0.2.12 && systole cluster start node2", 0, "are online")


def dead_link(first: machines.Machine, second: machines.Machine) -> None:
    """The second link serves for ssh, although the host key is known only under the node's name."""
    first.run("rm /root/.ssh/known_hosts && ssh node2 true && sed -i s/accept-new/yes/ /root/.ssh/config")
    second.run("ip address delete 10.99.9.2/24 dev eth0")
    expect_exit(first, "systole cluster link remove 0", 0, "does not use link 0")


def ssh_settings(first: machines.Machine, second: machines.Machine) -> None:
    """The settings under the node's name apply, although that name leads to no link."""
    second.run("echo 'Port 2222' >/etc/ssh/sshd_config.d/port.conf && systemctl restart ssh"
               " && useradd --create-home ann && cp -r /root/.ssh /home/ann && chown -R ann /home/ann"
               " && echo 'ann ALL=NOPASSWD: ALL' >/etc/sudoers.d/ann && rm /root/.ssh/authorized_keys")
    command = "systole cluster start node2"
    expect_exit(first, command, 1, "Connection refused")
    settings = r"StrictHostKeyChecking accept-new\nHost node2\nPort 2222\nUser ann\n"
    first.run(f"printf '{settings}' >/root/.ssh/config")
    expect_exit(first, command, 0)
    # From here on, only the hub may log in.
    second.run("echo 'AllowUsers ann@192.0.2.1' >>/etc/ssh/sshd_config.d/port.conf && systemctl restart ssh")
    expect_exit(first, command, 1, "Permission denied")
    first.run(r"printf 'HostName 192.0.2.12\nProxyJump 192.0.2.1\n' >>/root/.ssh/config")
    expect_exit(first, command, 0)
    second.run("sed -i s/NOPASSWD/PASSWD/ /etc/sudoers.d/ann")
    assert "never asks" in " ".join(first.run("systole check", check=False).stdout.split())
    second.run("sed -i s/PASSWD/NOPASSWD/ /etc/sudoers.d/ann")


def reconfigure(lab: scenarios.Lab) -> None:
    """The web server keeps its process, until a person agrees to stop the cluster."""
    with rack.new_rack(lab, 2, PACKAGES) as site:
        first, second = site.nodes
        for command in (f"{CREATE} --tolerate 10s", FENCE, SERVICE, f"systole move web node1 {FORCED}"):
            expect_exit(first, command, 0)
        server = first.main_pid("nginx")
        for part in (new_keys, new_addresses, dead_link, ssh_settings):
            part(first, second)
        typed = "echo {} | script --quiet --return --command 'systole cluster stop --all' /dev/null"
        expect_exit(first, typed.format("n"), 1, "the answer was not yes")
        scenarios.expect((first.main_pid("nginx"), site.cuts), (server, []), "the web server's process and the fenced nodes")
        expect_exit(first, typed.format("y"), 0, "The nodes are stopped")
