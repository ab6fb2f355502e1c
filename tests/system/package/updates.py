"""Updates of packages and other requested stops on the serving node."""

import json
from collections.abc import Callable

from tests.harness import rack
from tests.harness import root as roots
from tests.harness import systemd_machine as machines
from tests.system.package import containers, engines, scenarios
from tests.system.package.cluster_commands import FORCED, expect_exit
from tests.system.package.engines import ADD, write
from tests.system.package.habits import APP, await_status
from tests.system.package.services import write_units

PACKAGES = f"postgresql mariadb-server nginx {containers.PACKAGES}"
PROJECT = """\
services:
  web: {image: localhost/app, command: /busybox httpd -f -h /, stop_grace_period: 1s, ports: ["8080:80"]}
  worker: {image: localhost/app, command: /busybox sleep 8888, stop_grace_period: 1s}
"""
# A reinstallation runs the scripts of an upgrade, and replaces the files. The hook keeps apt's lock for longer than the grace
# of a pause, and than a check needs to fail.
UPGRADE = ("DEBIAN_FRONTEND=noninteractive apt-get install -y -q --reinstall --no-download "
           "-o DPkg::Post-Invoke::='{hook}' {packages}")


def prepare(root: roots.Root) -> None:
    """Docker stops its containers when it stops, which is its default."""
    containers.prepare(root)
    write(root, "/etc/docker/daemon.json", '{"storage-driver": "vfs"}')
    write(root, containers.FILE, PROJECT)
    root.run("systemctl disable mariadb postgresql nginx")


def operations(node: machines.Machine) -> str:
    """The cluster's last starts and stops, and its failures."""
    return node.output("cibadmin --query --scope status | grep -E 'operation=.(start|stop).|_last_failure_|fail-count' "
                       "| grep -o -E ' (id|call-id)=\"[^\"]*\"'")


def await_health(node: machines.Machine) -> None:
    """A busy host does not count."""
    def problems() -> list[str]:
        status = json.loads(node.run("systole status --output-as=json", check=False).stdout)
        return [each["message"] for each in status["problems"] if each["kind"] != "node_impaired"]

    machines.wait_until(lambda: not problems(), 180, lambda: f"no problems: {problems()}")


def runs_new_program(node: machines.Machine, unit: str) -> Callable[[], bool]:
    """Whether the unit is active, with a program that is still installed."""
    command = f"systemctl is-active {unit} && test -e \"$(readlink /proc/$(systemctl show -P MainPID {unit})/exe)\""
    return lambda: node.run(command, check=False).returncode == 0


def database(node: machines.Machine) -> str:
    """The unit of PostgreSQL."""
    return f"postgresql@{node.output('ls /etc/postgresql')}-main"


def set_up(site: rack.Rack) -> None:
    """Four services on node1, each with a check. Their data are not the subject here."""
    first = site.nodes[0]
    for node in site.nodes:
        node.run("tar -C /bin -c busybox | docker import - localhost/app")
    engines.create_cluster(site)
    first.run("crm_attribute --name check-ignore --update data-outside")
    for name, words in (("pg", f"--unit {database(first)} --check tcp://127.0.0.1:5432"),
                        ("maria", "--unit mariadb --check tcp://127.0.0.1:3306"),
                        ("web", "--unit nginx --check http://127.0.0.1/"),
                        ("app", f"--compose {containers.FILE} --check http://127.0.0.1:8080/busybox")):
        expect_exit(first, f"{ADD} {name} {words} --prefer node1 --force", 0)
    engines.settle(first)


def upgrade(site: rack.Rack) -> None:
    """The new programs run, and the cluster neither starts nor stops a resource. The other node follows."""
    first, second = site.nodes
    before = operations(first)
    units = (database(first), "mariadb", "nginx", "docker")
    packages = f"postgresql-{first.output('ls /etc/postgresql')} mariadb-server mariadb-server-core nginx nginx-common docker.io"
    # Debian's package of Docker leaves the restart to the administrator, with or without a cluster.
    first.run(UPGRADE.format(hook="systemctl is-active mariadb >/root/state; systemctl restart docker; sleep 20",
                             packages=packages))
    scenarios.expect(first.output("cat /root/state"), "active", "MariaDB before the end of apt")
    for unit in units:
        machines.wait_until(runs_new_program(first, unit), 120, f"{unit} runs its new program")
    machines.wait_until(lambda: engines.processes(first, containers.WORKER), 120, "the project runs")
    second.run(UPGRADE.format(hook="true", packages=packages))
    scenarios.expect([unit for unit in units[:3] if second.main_pid(unit)], [], "the units on the standby")
    await_health(first)
    scenarios.expect(operations(first), before, "the cluster's operations")


def stopped_docker(site: rack.Rack) -> None:
    """Docker's own packages stop the engine before they replace it. Nobody starts it while apt works, but then the agent does."""
    first = site.nodes[0]
    before = operations(first)
    first.run(UPGRADE.format(hook="systemctl stop docker.socket docker; sleep 35; ! systemctl is-active docker",
                             packages="busybox-static"))
    machines.wait_until(lambda: engines.processes(first, containers.WORKER), 120, "the project runs")
    await_health(first)
    scenarios.expect(operations(first), before, "the cluster's operations")


def by_hand(site: rack.Rack) -> None:
    """A log rotation, a forgotten stop and a cold backup are no failures. The status does not hide the pause."""
    first, second = site.nodes
    before = operations(first)
    first.run("systemctl stop nginx && sleep 2 && ! systemctl is-active nginx && systemctl start nginx && systemctl stop nginx")
    await_status(second, "is still starting on node1")
    machines.wait_until(lambda: first.main_pid("nginx"), 120, "the end of the pause")
    await_health(first)
    first.run(f"setsid --wait sh -ec 'systemctl stop {database(first)}; sleep 25; pgrep -x postgres && exit 1; "
              f"systemctl start {database(first)}'", timeout=120)
    await_health(first)
    scenarios.expect(operations(first), before, "the cluster's operations")


def no_pause(site: rack.Rack) -> None:
    """SIGTERM ends a unit with success too, but is a failure. The cluster starts no unit that it does not manage."""
    first = site.nodes[0]
    write_units(site, {"plain.service": APP})
    expect_exit(first, f"{ADD} plain --unit plain --prefer node1", 0)
    process = first.main_pid("plain")
    first.run(f"kill -TERM {process}")
    machines.wait_until(lambda: first.main_pid("plain") not in (0, process), 120, "the recovery")
    engines.settle(first)
    expect_exit(first, "crm_mon -1 --failcounts", 0, "plain-plain")
    assert "plain-plain_last_failure" in operations(first)
    first.run(f"systole cleanup {FORCED} && systemctl stop plain && "
              "crm_resource --resource plain --meta --set-parameter is-managed --parameter-value false")
    machines.wait_until(lambda: "plain-plain_last_failure" in operations(first), 120, "the monitor reports the stopped unit")
    scenarios.expect(first.main_pid("plain"), 0, "the process of the unmanaged unit")


def update_packages(lab: scenarios.Lab) -> None:
    """Each part begins where the one before has ended."""
    with rack.new_rack(lab, 2, PACKAGES + (" docker-cli" if lab.debian != "12" else ""), prepare) as site:
        for part in (set_up, upgrade, stopped_docker, by_hand, no_pause):
            part(site)
        scenarios.expect(site.cuts, [], "the nodes that were fenced")
