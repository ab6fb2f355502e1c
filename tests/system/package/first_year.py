"""The everyday tasks of an administrator who has sudo and an ssh agent, on the tutorial's cluster. Root has no ssh key."""

import contextlib
import json
import shlex
import subprocess
from collections.abc import Iterator

from tests.faults import site as sites
from tests.faults.server import State
from tests.harness import systemd_machine as machines
from tests.system.package import scenarios
from tests.system.package.cluster_commands import FORCED, expect_exit

CREATE = "cluster create node1=192.0.2.11 node2=192.0.2.12"
FENCE = "fence add ipmilan node1=198.51.100.{} node2=198.51.100.{} username=admin cipher=3 --password-file /root/password --yes"
SERVICE = f"service add web --address 192.0.2.100 --unit nginx {FORCED}"
# The key is only in her agent, and only her settings accept the host keys.
MAKE_USER = """useradd --create-home ann && echo 'ann ALL=(ALL) NOPASSWD:ALL' >/etc/sudoers.d/ann &&
mv /root/.ssh /home/ann && mv /home/ann/.ssh/id_ed25519 /home/ann/key && chown -R ann /home/ann"""
FIREWALL = ("nft 'add table inet site; add chain inet site input { type filter hook input priority 0; };"
            " add rule inet site input iif != lo tcp dport 80 drop'")
SENDMAIL = "#!/bin/sh\ncat >>/tmp/mail\n"


def as_ann(words: str) -> str:
    """The command line for `sudo systole WORDS`."""
    return "runuser -u ann -- ssh-agent sh -c " + shlex.quote(f"ssh-add -q /home/ann/key && cd /tmp && sudo systole {words}")


def sudo(machine: machines.Machine, words: str, code: int = 0, *texts: str) -> str:  # pylint: disable=keyword-arg-before-vararg
    """Runs a command of systole, and checks its exit status and output."""
    return expect_exit(machine, as_ann(words), code, *texts)


@contextlib.contextmanager
def new_machines(lab: scenarios.Lab) -> Iterator[sites.ServerSite]:
    """Two machines with the packages and IPMI devices."""
    layers = sites.install(lab.work, "first-year", "sudo snmp nftables", lab.packages)
    with sites.new_site(lab.work, layers, layers) as site:
        for node in site.nodes:
            node.run(MAKE_USER)
        yield site


@contextlib.contextmanager
def tutorial(lab: scenarios.Lab) -> Iterator[sites.ServerSite]:
    """The cluster of the three commands, with the service on node1."""
    with new_machines(lab) as site:
        for words in (CREATE, FENCE.format(11, 12), SERVICE, f"move web node1 {FORCED}"):
            sudo(site.nodes[0], words)
        yield site


def page(site: sites.ServerSite, address: str = "192.0.2.100") -> str:
    """The name of the node that answers a client, or nothing."""
    done = site.hub.run(f"ip neighbour flush all; curl --silent --fail --max-time 2 http://{address}/", check=False)
    return str(done.stdout) if done.returncode == 0 else ""


def evidence(site: sites.ServerSite) -> str:
    """The power state of each node, and the status and log of those that run. The logs are deleted after the test."""
    command = "systole status; ip address show; tail -n 150 /var/log/pacemaker/pacemaker.log"
    return "\n".join(f"{server.name} is {server.state.value}\n"
                     + (server.machine.run(command, check=False).stdout if server.state is State.RUNNING else "")
                     for server in site.servers)


def wait_for(machine: machines.Machine, words: str, text: str) -> None:
    """Waits until a command of systole prints this."""
    def output() -> str:
        return str(machine.run(f"systole {words}", check=False).stdout)
    machines.wait_until(lambda: text in output(), 180, lambda: f"'{text}' in\n{output()}")


def expect_nothing_left(machine: machines.Machine) -> None:
    """No constraint and no process of a drill remains."""
    machines.wait_until(lambda: "systole-temporary" not in machine.output("cibadmin --query"), 60, "the constraints are gone")
    machines.wait_until(lambda: machine.run("pgrep -f 'drill @guar[d]'", check=False).returncode == 1, 60, "the guards end")


def small_changes(site: sites.ServerSite) -> None:
    """Another address, a typing error, fencing off and on, a preferred node, and a second member."""
    first = site.nodes[0]
    sudo(first, f"set web ip=203.0.113.9 {FORCED}", 3, "cannot run web-address")
    sudo(first, f"set web cidr_netmsk=24 {FORCED}", 1, "did you mean cidr_netmask?")
    sudo(first, f"set web ip=192.0.2.101 {FORCED}")
    scenarios.expect((page(site), page(site, "192.0.2.101")), ("", "node1"), "the answers at the old and the new address")
    sudo(first, "set cluster stonith-enabled=false --yes", 0, "run twice")
    sudo(first, "check", 2, "fencing-disabled", "systole set cluster stonith-enabled=true")
    sudo(first, "unset cluster stonith-enabled --yes")
    sudo(first, f"service change web --address 192.0.2.100 --remove 192.0.2.101 --prefer node2 {FORCED}")
    scenarios.expect((page(site), page(site, "192.0.2.101")), ("node2", ""), "the answers after the change")
    sudo(first, "service show web", 0, "web runs on node2", "prefers node2", "ip=192.0.2.100")
    sudo(first, f"service change web --prefer none {FORCED}")
    expect_exit(first, f"EDITOR='sed -i s/192.0.2.100/203.0.113.9/' systole config edit {FORCED}", 3, "cannot run web-address")


def links(site: sites.ServerSite) -> None:
    """The second link carries the cluster while the first is cut, and then takes its place."""
    first = site.nodes[0]
    site.hub.run("ip link add second up type bridge")
    for server in site.servers:
        server.cables.add_card("eth2", f"second{server.machine.number}", f"10.97.0.{server.machine.number}")
        site.hub.run(f"ip link set second{server.machine.number} master second up")
    sudo(first, "cluster link add node1=10.97.0.1 node2=10.97.0.9", 1, "no interface has the address", "No machine was changed")
    sudo(first, "cluster link remove 0", 1, "no other")
    for _ in range(2):
        sudo(first, "cluster link add node1=10.97.0.1 node2=10.97.0.2", 0, "Link 1 connects all nodes")
    assert "single-link" not in sudo(first, "check", 1)
    site.split()
    wait_for(first, "status", "Corosync link 0 is down")
    for server in site.servers:
        server.rewire()
    wait_for(first, "status", "healthy")
    sudo(first, "cluster link remove 1", 0)
    assert "LINK: 1" not in first.output("corosync-cfgtool -n")
    wait_for(first, "status", "healthy")
    scenarios.expect((page(site), [change.after for change in site.changes()]), ("node2", [State.RUNNING] * 2), "the nodes")


def files_and_alerts(site: sites.ServerSite) -> None:
    """`sync --delete` keeps a copy. Each node sends a test, and later the mail about a crash."""
    first, second = site.nodes
    second.run("echo old >/etc/nginx/stale.conf")
    first.run("echo new >/etc/nginx/mine.conf")
    sudo(first, "sync /etc/nginx --delete --dry-run", 2, "stale.conf exists only there, and will be removed")
    sudo(first, "sync /etc/nginx --delete --yes")
    second.run("test ! -e /etc/nginx/stale.conf && grep old /var/lib/systole/replaced/*/etc/nginx/stale.conf")
    sudo(first, "alert add mail ann@example.com --yes", 1, "needs a mail server")
    for node in site.nodes:
        node.run(f"printf {shlex.quote(SENDMAIL)} >/usr/sbin/sendmail && chmod 755 /usr/sbin/sendmail")
    sudo(first, "alert add mail ann@example.com --yes")
    sudo(first, "alert add mail ann@example.com --yes --output-as=json", 0, '"changed": false')
    sudo(first, "alert add snmp 192.0.2.1 trap_community=sesame --yes", 0, "node2 has sent a test")
    assert "sesame" not in sudo(first, "config show") + sudo(first, "alert list", 0, "ann@example.com")
    second.run("grep 'Subject:.*a test' /tmp/mail && pkill -KILL nginx")
    machines.wait_until(lambda: "monitor of web-nginx" in second.output("cat /tmp/mail"), 60, "the crash is mailed")
    wait_for(first, "service show web", "web runs on")
    sudo(first, f"cleanup {FORCED}")
    assert "start of" not in second.output("cat /tmp/mail")


def lost_nodes(site: sites.ServerSite) -> None:
    """A node dies with its IPMI device and is confirmed. Later one node boots alone."""
    first, second = site.servers
    sudo(first.machine, f"move web node2 {FORCED}")
    site.set_ipmi_power(second, False)
    second.power_off()
    wait_for(first.machine, "status", "node2 is unclean")
    sudo(first.machine, "fence confirm node2 --yes")
    machines.wait_until(lambda: page(site) == "node1", 120, "node1 serves")
    first.power_off()
    first.power_on()
    machines.wait_until(lambda: first.state is State.RUNNING, 120, "node1 has booted")
    wait_for(first.machine, "status", "systole cluster unblock")
    sudo(first.machine, "cluster unblock --confirm --yes")
    machines.wait_until(lambda: page(site) == "node1", 120, lambda: f"node1 serves alone\n{evidence(site)}")
    site.set_ipmi_power(second, True)
    second.power_on()
    wait_for(first.machine, "status", "node2  online")


def tasks(lab: scenarios.Lab) -> None:
    """Ends with a backup, which brings the service back on two new machines."""
    with tutorial(lab) as site:
        for task in (small_changes, links, files_and_alerts, lost_nodes):
            task(site)
        first = site.nodes[0]
        sudo(first, "backup /root/cluster.tar.gz")
        scenarios.expect(first.output("stat -c %a /root/cluster.tar.gz"), "600", "the mode of the backup")
        archive = first.root.file("/root/cluster.tar.gz").read_bytes()
    with new_machines(lab) as site:
        first, second = site.nodes
        first.root.file("/root/cluster.tar.gz").write_bytes(archive)
        sudo(first, f"restore /root/cluster.tar.gz {FORCED}")
        assert page(site), "the service does not answer"
        second.run("grep new /etc/nginx/mine.conf && ! systemctl is-enabled nginx")
        sudo(first, "fence-test")
        sudo(second, f"restore /root/missing {FORCED}", 1, "No machine was changed")
        sudo(first, f"restore /root/cluster.tar.gz {FORCED}", 0, "No changes")
        sudo(first, f"service remove web {FORCED}")
        second.run("systemctl enable nginx")
        sudo(first, f"restore /root/cluster.tar.gz {FORCED}")
        second.run("! systemctl is-enabled nginx")
        sudo(first, "maintenance on --yes")
        sudo(second, "cluster destroy --yes", 3, "would keep running")
        sudo(first, "maintenance off --yes")
        saved = sudo(second, "cluster destroy --yes").split()[-1]
        assert not page(site) and not first.root.file("/etc/corosync/corosync.conf").exists()
        sudo(second, f"restore {saved} {FORCED}")
        assert page(site), "the service does not answer"


def begin_drill(machine: machines.Machine, words: str) -> subprocess.Popen[bytes]:
    """For a drill that its node may not survive."""
    return subprocess.Popen(machine.command(as_ann(f"drill {words} --yes")), stdin=subprocess.DEVNULL)


def drill_of_services(site: sites.ServerSite) -> None:
    """It passes, finds a broken standby, refuses a degraded cluster, and cleans up when its node dies."""
    first, second = site.nodes
    sudo(first, "drill --yes", 0, "Moved web to node2", "Another node reached port 80", "Moved web to node1", "passed")
    scenarios.expect(page(site), "node1", "the serving node after the drill")
    expect_nothing_left(second)
    sudo(second, "check", 1, "Last drill: passed")
    sudo(second, "history changes", 0, "predicted", "ann (as root) changed")
    second.run("cp /etc/nginx/nginx.conf /root && echo broken >>/etc/nginx/nginx.conf")
    sudo(first, "drill --yes", 3, "/etc/nginx/nginx.conf on node2 differs")
    sudo(first, "set cluster check-ignore=file-differs:/etc/nginx --yes")
    sudo(first, "drill --yes", 4, "start of web-nginx on node2 failed", "All services run")
    scenarios.expect(page(site), "node1", "the serving node after the failed drill")
    expect_nothing_left(first)
    sudo(first, "drill --yes", 3, "healthy cluster")
    second.run("cp /root/nginx.conf /etc/nginx")
    sudo(first, f"cleanup {FORCED}")
    with begin_drill(first, ""):
        machines.wait_until(lambda: page(site) == "node2", 60, "the drill has moved the service")
        site.servers[0].power_off()
    wait_for(second, "drill --last", "node1 went down during the drill")
    wait_for(second, "status", "healthy")
    expect_nothing_left(second)
    sudo(second, f"move web node1 {FORCED}")


def drill_with_firewalls(site: sites.ServerSite) -> None:
    """A firewall on the standby fails the drill, with or without a check. A port that no node ever reached does not."""
    first, second = site.nodes
    closed = "no other node can connect to port 80 of 192.0.2.100 on node2"
    second.run(FIREWALL)
    sudo(first, f"drill {FORCED}", 4, closed)
    scenarios.expect(page(site), "node1", "the serving node after the failed drill")
    expect_nothing_left(first)
    sudo(first, f"service change web --check http://localhost/ {FORCED}")
    sudo(second, "drill --yes", 4, closed)
    first.run(FIREWALL)
    sudo(first, "drill --yes", 0, "Not tested from another node: port 80")
    for node in site.nodes:
        node.run("nft delete table inet site")


def drill_of_fencing(site: sites.ServerSite) -> None:
    """Each node is fenced once. With swapped addresses one node survives, and its status tells the way out."""
    first, second = site.nodes
    before = len(site.changes())
    with begin_drill(first, "--fence"):
        pass
    sudo(second, "drill --last", 0, "Fenced node2", "Fenced node1", "systole fence delay")
    scenarios.expect([change.node for change in site.changes()[before:] if change.is_fencing], ["node2", "node1"], "the victims")
    scenarios.expect(page(site), "node1", "the serving node after the drill")
    expect_nothing_left(second)
    status = json.loads(sudo(first, "status --output-as=json"))
    scenarios.expect(status["cluster"]["last_drill"]["result"], "passed", "the last drill")

    sudo(first, f"{FENCE.format(12, 11)} --force --allow-interruption")
    with begin_drill(first, "--fence"):
        pass
    wait_for(second, "drill --last", "the fence device of node2 probably switches node1")
    wait_for(second, "status", "systole cluster unblock --confirm node1")
    scenarios.expect([server.state for server in site.servers], [State.OFF, State.RUNNING], "the machines")
    sudo(second, "cluster unblock --confirm node1 --yes")
    machines.wait_until(lambda: page(site) == "node2", 120, lambda: f"node2 serves\n{evidence(site)}")
    expect_nothing_left(second)
    sudo(second, "check --no-ssh", 1, "drill-failed")


def drill_with_new_problem(site: sites.ServerSite) -> None:
    """It does not wait for its timeout if only a person can end the problem."""
    first, second = site.nodes
    wait_for(first, "status", "healthy")
    with begin_drill(first, ""):
        machines.wait_until(lambda: page(site) == "node2", 60, "the drill has moved the service")
        sudo(second, "maintenance on fence-node1-ipmilan --yes")
        machines.wait_until(lambda: "maintenance off" in second.ask("systole drill --last"), 600, "the drill has failed")
    sudo(second, "maintenance off fence-node1-ipmilan --yes")
    sudo(second, f"move web node1 {FORCED}")
    expect_nothing_left(first)


def move_after_drill(site: sites.ServerSite) -> None:
    """The drill's guards live for another second, and must leave the next command's constraint alone."""
    for _ in site.nodes:
        before = page(site)
        wait_for(site.nodes[0], "status", "healthy")
        sudo(site.nodes[0], f"drill --yes && sudo systole move web {FORCED}")
        assert page(site) not in ("", before), "the service has moved"


def drills(lab: scenarios.Lab) -> None:
    """`systole drill`, judged by a client and by the power switch."""
    with tutorial(lab) as site:
        sudo(site.nodes[0], f"{FENCE.format(11, 12)} --output-as=json", 0, '"changed": false')
        sudo(site.nodes[0], "fence test", 0, "fence-node2-ipmilan")
        sudo(site.nodes[0], "fence remove fence-node2-ipmilan --yes", 3, "node2 could no longer be fenced")
        drill_of_services(site)
        drill_with_new_problem(site)
        move_after_drill(site)
        drill_with_firewalls(site)
        drill_of_fencing(site)
