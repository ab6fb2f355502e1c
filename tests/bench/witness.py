"""Compares the mirrored PostgreSQL, whose only fence device is a witness, with Patroni.

Both get the same machines, etcd and client; database.py has Patroni's settings. The outage is the longest time without a commit.
The exit status is 1 if Systole's median is more than two thirds of Patroni's, and 2 if a commit is lost or a site fails.
"""

import argparse
import contextlib
import os
import pathlib
import random
import statistics
import sys
import time
from collections.abc import Callable

from tests.bench import comparison, database
from tests.faults import rows
from tests.faults.mirror import faults, power_log, runner
from tests.faults.runner import LOGS, SITE_ERRORS
from tests.harness import lab as labs
from tests.harness.uml import mirror_network, mirror_site
from tests.harness.uml.mirror_machines import MirrorNode
from tests.harness.uml.mirror_site import DB, SECONDS, MirrorSite
from tests.harness.uml.service_machines import SqlClient

LIMIT = 2 / 3
PRODUCTS = SYSTOLE, PATRONI = "systole", "patroni"
FAULTS = {"hang": faults.hang, "pulled-plug": rows.PLUG, "serving-cable": rows.CABLE}
# Patroni renews its lease this often, and a fault should meet any point of that period.
PHASE_SECONDS = 10


def set_up(site: MirrorSite, product: str, tolerate: str) -> tuple[str, Callable[[], MirrorNode | None]]:
    """Returns the client's hosts, and a function that returns the primary once the standby could take over."""
    if product == SYSTOLE:
        site.add_witness()
        site.set_up(f"--tolerate {tolerate}")
        return DB.address, lambda: site.roles()[0] if runner.clean_up(site) else None
    site.witness.create()
    site.boot()
    return ",".join(node.address for node in site.nodes), database.start_patroni(site, site.witness.address)


def outage(site: MirrorSite, hosts: str, fault: str, primary: MirrorNode) -> float:
    """Causes the fault, and ends it when the client commits again."""
    with contextlib.ExitStack() as stack:
        client = SqlClient(site, hosts, host=mirror_network.side_of(primary.peer))
        stack.callback(client.stop)
        client.wait_for_commits()
        time.sleep(random.uniform(0, PHASE_SECONDS))
        began = time.monotonic()
        stack.enter_context(FAULTS[fault](site, primary))
        client.wait_for_commits()
        if client.lost():
            raise labs.LabError(f"commits were lost after the fault {fault}")
        return client.outage(began)


def measure(args: argparse.Namespace, product: str) -> dict[str, list[float]]:
    """The outages of one product, by fault."""
    made = mirror_site.make_image(args.work, None if args.stage else args.packages)
    (args.work / LOGS).mkdir(exist_ok=True)
    outages: dict[str, list[float]] = {fault: [] for fault in args.faults}
    with (MirrorSite.of_image(f"bench-{os.getpid()}", made, args.stage) as site,
          runner.logging(site, args.work, f"outages-of-{product}")):
        hosts, ready_primary = set_up(site, product, args.tolerate)
        with power_log.recording(site):
            for fault in args.faults * args.runs:
                primary = labs.wait_until(ready_primary, SECONDS, "a standby is ready", 2)
                outages[fault].append(outage(site, hosts, fault, primary))
                print(f"{product} {fault} of {primary.name}: {outages[fault][-1]:.1f} s", flush=True)
    return outages


def parse_arguments() -> argparse.Namespace:
    """Parses the command line, and exits if it is wrong."""
    parser = argparse.ArgumentParser("./dev bench witness", description=__doc__, allow_abbrev=False)
    add = parser.add_argument
    add("--products", nargs="+", choices=PRODUCTS, default=PRODUCTS, help="(default: both)")
    add("--faults", nargs="+", choices=FAULTS, default=list(FAULTS), help="of the primary (default: all)")
    add("--runs", type=int, default=3, help="of each fault (default: 3)")
    add("--tolerate", default="3s", metavar="TIME", help="the value for 'systole cluster create' (default: 3s)")
    add("--packages", type=pathlib.Path, default="build/package", metavar="DIR", help="measure these packages, and build none")
    add("--stage", type=comparison.installed_tree, metavar="DIR", help="measure this installed tree instead of packages")
    add("--work", type=pathlib.Path, default="build/roots", metavar="DIR", help="keeps the disks and logs (default: build/roots)")
    args = parser.parse_args()
    if args.runs < 1:
        parser.error("--runs must be positive")
    if not args.stage and not any(args.packages.glob("systole*.deb")):
        parser.error(f"no packages in {args.packages}: ./dev package builds them")
    if os.geteuid() != 0:
        parser.error("the benchmark needs root, for namespaces")
    return args


def main() -> int:
    """Prints the outages and returns the exit status."""
    args = parse_arguments()
    figures = {product: measure(args, product) for product in args.products}
    is_quick = True
    for fault in args.faults:
        outages = {product: each[fault] for product, each in figures.items()}
        comparison.show(f"{fault}: the client's outage", comparison.milliseconds(outages))
        if len(outages) == len(PRODUCTS):
            ratio = statistics.median(outages[SYSTOLE]) / statistics.median(outages[PATRONI])
            is_quick &= comparison.show(f"{fault}: Systole's over Patroni's", {"ratio": f"{ratio:.2f}"}, ratio > LIMIT)
    return int(not is_quick)


if __name__ == "__main__":
    try:
        sys.exit(main())
    except SITE_ERRORS as error:
        print(f"bench witness: {error}", file=sys.stderr)
        sys.exit(2)
