"""Walks through the examples of the manual on two machines. Each part begins where the one before has ended."""

import contextlib
import json

from tests.faults import site as sites
from tests.faults.server import Server, State
from tests.harness import examples
from tests.harness import systemd_machine as machines
from tests.harness.reader import await_example, type_command, type_example
from tests.system.package import engines, first_year, scenarios, witness
from tests.system.package.cluster_commands import FORCED, expect_exit
from tests.system.package.first_year import wait_for

PACKAGES = "haproxy snmp sudo"
FENCE = f"systole {first_year.FENCE.format(11, 12)}"
TOKEN = r"(?<=token=)\w+"


def connect_second_link(site: sites.ServerSite, server: Server) -> None:
    """The card lasts until the machine loses power."""
    number = server.machine.number
    server.cables.add_card("eth2", f"second{number}", f"203.0.113.1{number}")
    site.hub.run(f"ip link set second{number} master second up")


def boot(server: Server) -> None:
    """Switches a machine on, and waits for its systemd."""
    server.power_on()
    machines.wait_until(lambda: server.state is State.RUNNING, 120, f"{server.name} has booted")
    machines.wait_until(lambda: server.machine.run("systemctl is-active ssh", check=False).returncode == 0, 120, "sshd runs")


def await_health(node: machines.Machine) -> None:
    """Waits until the cluster has no problem, except that a busy host may starve its nodes."""
    def problems() -> list[str]:
        status = json.loads(node.run("systole status --output-as=json", check=False).stdout)
        return [each["message"] for each in status["problems"] if "is starved" not in each["message"]]
    machines.wait_until(lambda: not problems(), 180, lambda: f"the end of {problems()}")


def restore_health(first: machines.Machine) -> None:
    """Forgets the failures, and brings the service back to node1."""
    wait_for(first, "status", "node2  online")
    first.run(f"crm_resource --wait && systole cleanup {FORCED} && systole move web node1 {FORCED}")
    await_health(first)


def set_up(site: sites.ServerSite) -> None:
    """Two links, IPMI, and a web server with a health check."""
    first = site.nodes[0]
    site.hub.run("ip link add second up type bridge")
    for server in site.servers:
        connect_second_link(site, server)
    for example in ("installing.md#version", "setup.md#create", "setup.md#tune"):
        type_example(first, example)
    first.run(FENCE)
    type_example(first, "services.md#add")
    restore_health(first)


def look(site: sites.ServerSite) -> None:
    """The commands that only read."""
    first, second = site.nodes
    for example in ("fencing.md#list", "services.md#show", "limits.md#claims", "changes.md#show"):
        type_example(first, example)
    await_example(first, "fencing.md#winner")
    type_example(first, "what-if.md#ipmi", status=1)
    type_example(first, "changes.md#plan", status=3)
    first.run("sed -i s/address/adress/ /root/services.yaml")
    type_example(first, "changes.md#error", status=1)
    await_example(second, "updates.md#guard")
    first.run("crm_resource --ban --resource web --node node2")
    type_example(first, "explain.md#ban")
    type_example(first, "check.md#findings", status=1)
    first.run("crm_resource --clear --resource web")


def other_programs(site: sites.ServerSite) -> None:
    """The importer, and the two web pages."""
    first, second = site.nodes
    engines.write(first.root, "/etc/ha.d/haresources", "node1 192.0.2.100 nginx\n")
    engines.write(first.root, "/etc/ha.d/ha.cf", "node node1 node2\nbcast eth0\ndeadtime 10\nauto_failback off\n")
    type_example(first, "import.md#heartbeat")
    engines.write(second.root, "/root/clusters.txt", "shop https://node1:9664/?token=0123456789abcdef0123\n")
    second.run("ssh node1 true")
    for example in ("dashboard.md#start", "fleet.md#start"):
        examples.follow(example, lambda command: type_command(second, command)[1].partition("^C")[0], varies=[TOKEN])


def change(site: sites.ServerSite) -> None:
    """Settings, files, alerts and a backup."""
    first = site.nodes[0]
    for example in ("changes.md#set", "changes.md#undo", "fencing.md#delay"):
        type_example(first, example)
    first.run("systole undo --yes && sed -i 's/worker_connections 768/worker_connections 1000/' /etc/nginx/nginx.conf")
    type_example(first, "standby.md#differs", status=1)
    type_example(first, "standby.md#service", status=2)
    type_example(first, "standby.md#sync")
    type_example(first, "alerts.md#add", names={"192.0.2.1": "192.0.2.9"})
    type_example(first, "backup.md#backup")
    first.run(f"systole service remove web {FORCED}")
    type_example(first, "backup.md#restore")
    restore_health(first)


def patch(site: sites.ServerSite) -> None:
    """node1 leaves twice, and its packages are installed again."""
    first = site.nodes[0]
    type_example(first, "updates.md#leave")
    first.run("systole cluster start node1 && crm_resource --wait")
    type_example(first, "updates.md#resume")
    first.run(f"systole drain node1 {FORCED} && systole cluster stop node1")
    first.run("apt-get install -y -q --reinstall /packages/systole*.deb")
    type_example(first, "updates.md#start")
    restore_health(first)


def drill(site: sites.ServerSite) -> None:
    """The first drill fails, because node2 drops the answers of its web server to node1."""
    first, second = site.nodes
    rule = "to 192.0.2.11 ipproto tcp sport 80 blackhole"
    second.run(f"ip rule add {rule}")
    wait_for(first, "status", "is healthy")
    type_example(first, "drill.md#firewall", status=4)
    second.run(f"ip rule delete {rule}")
    wait_for(first, "status", "is healthy")
    type_example(first, "drill.md#passed")
    for node in site.nodes:
        first_year.expect_nothing_left(node)


def small_faults(site: sites.ServerSite) -> None:
    """Faults that leave the service running."""
    first, second = site.nodes
    second.run("echo broken >/etc/nginx/conf.d/broken.conf")
    expect_exit(first, f"systole move web node2 {FORCED}", 4, "start of web-nginx on node2 failed")
    await_example(first, "recovery.md#failed")
    await_example(first, "status.md#services")
    second.run("rm /etc/nginx/conf.d/broken.conf")
    restore_health(first)

    site.hub.run("ip link set second2 nomaster")
    await_example(first, "outage.md#link")
    site.hub.run("ip link set second2 master second")
    await_health(first)

    first.run("systole cluster stop node2")
    await_example(first, "quorum.md#stopped")
    first.run("systole cluster start node2")
    restore_health(first)


def lose_machine(site: sites.ServerSite) -> None:
    """The IPMI device of node2 fails, and then the machine. It returns without the cluster's files."""
    first, second = site.nodes
    server = site.servers[1]
    first.run(f"systole move web node2 {FORCED}")
    site.set_ipmi_power(server, False)
    type_example(first, "fencing.md#failed", status=2)
    await_example(first, "fencing.md#broken")
    server.power_off()
    await_example(first, "status.md#down")
    await_example(first, "outage.md#unclean")
    first.run("systole cluster unblock --confirm node2 --yes")
    second.root.run("rm -r /etc/corosync/authkey /etc/corosync/corosync.conf /var/lib/pacemaker/cib/*")
    site.set_ipmi_power(server, True)
    boot(server)
    connect_second_link(site, server)
    type_example(first, "nodes.md#replace")
    machines.wait_until(lambda: first.run("systole fence-test", check=False).returncode == 0, 120, "both devices work")
    restore_health(first)


def change_nodes(site: sites.ServerSite) -> None:
    """A new key, a new address, and a second service."""
    first, second = site.nodes
    second.run("ip address add 192.0.2.22/24 dev eth0")
    for example in ("nodes.md#rekey", "nodes.md#address", "stateless.md#add"):
        type_example(first, example)


def fail_over(site: sites.ServerSite) -> None:
    """node2 dies while it serves, and stays down."""
    first = site.nodes[0]
    first.run(f"systole move web node2 {FORCED} && systole move proxy node1 {FORCED}")
    site.servers[1].can_boot = False
    site.servers[1].power_off()
    await_example(first, "history.md#incident")
    await_example(first, "history.md#availability")
    await_example(first, "check.md#time")


def boot_without_peer(site: sites.ServerSite) -> None:
    """node1 loses power too, and returns alone."""
    server = site.servers[0]
    server.power_off()
    boot(server)
    connect_second_link(site, server)
    server.machine.run("systemctl start pacemaker")
    await_example(server.machine, "outage.md#alone")
    type_example(server.machine, "outage.md#unblock")
    machines.wait_until(lambda: first_year.page(site) == "node1", 120, "node1 serves")


def crash_daemon(site: sites.ServerSite) -> None:
    """This part comes last, because the status shows a crash for five minutes."""
    first = site.nodes[0]
    first.run(f"kill -KILL {engines.processes(first, '[^ ]*pacemaker-fenced')[0]}")
    await_example(first, "outage.md#impaired")


def add_witness(site: sites.ServerSite) -> None:
    """The witness is added, loses its data, and is replaced."""
    first = site.nodes[0]
    for words in (f"{first_year.CREATE} --tolerate 10s", f"set cluster stonith-enabled=false --force {FORCED}",
                  first_year.SERVICE, f"move web node1 {FORCED}"):
        first.run(f"systole {words}")
    type_example(first, "witness.md#add")
    for example in ("witness.md#test", "witness.md#witness", "what-if.md#witness"):
        await_example(first, example)
    unit = f"systole-witness-{witness.report(first)['id']}"
    site.witness.machine.run(f"systemctl stop {unit} && rm -r /var/lib/{unit} && systemctl start {unit}")
    witness.await_trouble(first, "lost its record")
    type_example(first, "witness.md#replace")
    await_health(first)


def lose_witness(site: sites.ServerSite) -> None:
    """The witness dies together with node2."""
    first = site.nodes[0]
    for server in (site.witness, site.servers[1]):
        server.power_off()
    await_example(first, "witness.md#held")
    type_example(first, "outage.md#unblock-witness")
    machines.wait_until(lambda: first_year.page(site) == "node1", 120, "node1 serves")
    for server in (site.witness, site.servers[1]):
        boot(server)
    restore_health(first)


def boot_alone(site: sites.ServerSite) -> None:
    """node1 goes on alone and dies. Then only node2 boots."""
    first, second = site.servers
    second.power_off()
    wait_for(first.machine, "status", "node2  offline")
    first.power_off()
    boot(second)
    await_example(second.machine, "outage.md#barred")
    boot(first)
    restore_health(first.machine)


def remove_witness(site: sites.ServerSite) -> None:
    """IPMI takes its place."""
    site.nodes[0].run(FENCE)
    type_example(site.nodes[0], "witness.md#remove")


def new_site(lab: scenarios.Lab, device: str) -> contextlib.AbstractContextManager[sites.ServerSite]:
    """Two machines that have only the packages."""
    layers = sites.install(lab.work, "manual", PACKAGES, lab.packages)
    return sites.new_site(lab.work, layers, layers, device=device)


def with_ipmi(lab: scenarios.Lab) -> None:
    """The examples of most pages."""
    with new_site(lab, sites.IPMI) as site:
        for part in (set_up, look, other_programs, change, patch, drill, small_faults, lose_machine, change_nodes, fail_over,
                     boot_without_peer, crash_daemon):
            part(site)


def with_witness(lab: scenarios.Lab) -> None:
    """The examples that need a witness."""
    with new_site(lab, sites.WITNESS_AND_IPMI) as site:
        for part in (add_witness, lose_witness, boot_alone, remove_witness):
            part(site)
