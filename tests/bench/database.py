"""The case `database` of the failover benchmark: PostgreSQL's primary loses power, on machines with kernels of their own.

Systole runs the tutorial's PostgreSQL, and so does its release 0.6.
Debian's Patroni runs in synchronous mode and otherwise with its defaults, with etcd on a
third machine. The same client writes to all; for Patroni it tries both nodes, so that no proxy adds time.
"""

import argparse
import os
import pathlib
import statistics
import time
from collections.abc import Callable

from tests.bench import comparison
from tests.harness import lab as labs
from tests.harness.recipe import ADDRESS
from tests.harness.site import SECONDS
from tests.harness.uml.service_machines import ServiceLab, SqlClient

LIMIT = 0.5
RATE_SECONDS = 10
RELEASE_6 = pathlib.Path("build/release-6/unpacked")
PATRONI_CONF = """scope: shop
name: {name}
restapi: {{listen: "0.0.0.0:8008", connect_address: "{address}:8008"}}
etcd3: {{host: "{etcd}:2379"}}
bootstrap:
  dcs: {{synchronous_mode: true}}
  pg_hba: [host all all 10.99.0.0/24 scram-sha-256, host replication replica 10.99.0.0/24 scram-sha-256]
postgresql:
  listen: "0.0.0.0:5432"
  connect_address: "{address}:5432"
  use_unix_socket: true
  remove_data_directory_on_diverged_timelines: true
  data_dir: /var/lib/postgresql/patroni
  bin_dir: /usr/lib/postgresql/15/bin
  authentication: {{superuser: {{username: postgres, password: secret}}, replication: {{username: replica, password: secret}}}}
"""
CREATE_SHOP = """cd / && runuser -u postgres -- \
psql -c "CREATE USER shop PASSWORD 'secret'" -c 'CREATE DATABASE shop OWNER shop'"""

# The outages in seconds, and the commits per second.
Figures = tuple[list[float], float]


def measure(lab: ServiceLab, hosts: str, runs: int, ready_primary: Callable[[], labs.Node | None]) -> Figures:
    """`ready_primary` returns the primary once the standby could take over."""
    labs.wait_until(ready_primary, SECONDS, "a standby is ready", 2)
    client = SqlClient(lab, hosts, pause=0)
    try:
        client.wait_for_commits()
        began = time.monotonic()
        time.sleep(RATE_SECONDS)
        rate = sum(began <= when < began + RATE_SECONDS for _, when in client.commits()) / RATE_SECONDS
    finally:
        client.stop()
    outages = []
    client = SqlClient(lab, hosts)
    try:
        for _ in range(runs):
            primary = labs.wait_until(ready_primary, SECONDS, "a standby is ready", 2)
            client.wait_for_commits()
            began = time.monotonic()
            primary.kill()
            client.wait_for_commits()
            outages.append(client.outage(began))
            if client.lost():
                raise labs.LabError("commits were lost")
            primary.start()
    finally:
        client.stop()
    return outages, rate


def with_systole(stage: pathlib.Path, runs: int) -> Figures:
    """The fencing only switches a node off, so that its boot does not take a processor from the takeover."""
    os.environ["LAB_STAGE"] = str(stage.resolve())
    with ServiceLab.of_this_run() as lab:
        lab.boot(with_server=False)
        lab.follow("README.md")
        lab.install_postgresql()
        lab.add_postgresql()
        lab.shell(lab.nodes[0], "systole set cluster stonith-action=off")

        def ready_primary() -> labs.Node | None:
            if lab.nodes[0].run("systole status", check=False).returncode != 0:
                return None
            return next(iter(lab.nodes_with(ADDRESS)), None)
        return measure(lab, ADDRESS, runs, ready_primary)


def start_patroni(lab: labs.Lab, etcd: str) -> Callable[[], labs.Node | None]:
    """Returns the function `ready_primary` of measure(). `etcd` is its address."""
    for node in lab.nodes:
        settings = PATRONI_CONF.format(name=node.name, address=node.address, etcd=etcd)
        node.run("sh", "-ec", 'echo "$0" >/etc/patroni/config.yml; systemctl disable --now pacemaker corosync;'
                 " systemctl enable --now patroni; sync", settings)

    def has_role(node: labs.Node, role: str) -> bool:
        return lab.hub.succeeds("curl", "-sf", "-m", 2, f"http://{node.address}:8008/{role}")

    def ready_primary() -> labs.Node | None:
        if not any(has_role(node, "synchronous") for node in lab.nodes):
            return None
        return next((node for node in lab.nodes if has_role(node, "primary")), None)
    labs.wait_until(ready_primary, SECONDS, "Patroni has a synchronous standby", 2).run(CREATE_SHOP)
    return ready_primary


def with_patroni(runs: int) -> Figures:
    """The nodes run no cluster manager."""
    with ServiceLab.of_this_run() as lab:
        lab.boot()
        etcd = lab.servers[0]
        etcd.run(f"systemd-run etcd --data-dir /var/lib/etcd/lab --listen-client-urls http://0.0.0.0:2379"
                 f" --advertise-client-urls http://{etcd.address}:2379")
        return measure(lab, ",".join(node.address for node in lab.nodes), runs, start_patroni(lab, etcd.address))


def compare(args: argparse.Namespace) -> bool:
    """Returns false if Systole's outage is more than half of Patroni's, or longer than that of release 0.6."""
    os.environ.update(LAB_NAME=args.lab, LAB_WORK=str(pathlib.Path("build/roots").resolve()))
    figures = {comparison.SYSTOLE: with_systole(args.stage, args.runs), "release 0.6": with_systole(RELEASE_6, args.runs),
               "Patroni": with_patroni(args.runs)}
    comparison.show("power-off: the client's outage", comparison.milliseconds({side: each[0] for side, each in figures.items()}))
    comparison.show("commits per second of one client", {side: f"{each[1]:.0f}" for side, each in figures.items()})
    ours, earlier, theirs = (statistics.median(each[0]) for each in figures.values())
    is_no_slower = comparison.show("Systole's outage over that of 0.6", {"ratio": f"{ours / earlier:.2f}"}, ours > earlier)
    is_quick = comparison.show("Systole's outage over Patroni's", {"ratio": f"{ours / theirs:.2f}"}, ours > LIMIT * theirs)
    return bool(is_no_slower and is_quick)
