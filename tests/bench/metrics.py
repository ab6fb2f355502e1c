"""Measures how long a scrape of /metrics takes on a cluster of two nodes with many resources.

usage: python3 -m tests.bench.metrics --stage DIR [--baseline DIR] [--resources N] [--scrapes N] [--started]

The resources are stopped Dummy resources, unless --started is given. The exit status is 1 for a regression.
"""

import argparse
import http.client
import os
import sys
import time

from tests.bench import comparison
from tests.harness import cluster
from tests.harness import lab as labs
from tests.system.cluster.node_dashboard import NodeDashboard

SETUP_SECONDS = 600


def scrape(port):
    """The seconds from connecting until the last byte, and the body."""
    begin = time.perf_counter()
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=30)
    connection.request("GET", "/metrics")
    body = connection.getresponse().read()
    elapsed = time.perf_counter() - begin
    connection.close()
    return elapsed, body.decode()


def is_complete(text, args):
    """Whether a scrape has all its sources, and every resource in its final role."""
    role = "started" if args.started else "stopped"
    resources = [line for line in text.splitlines() if "Dummy" in line and f'role="{role}",status="active"' in line]
    return (len(resources) == args.resources and "\nsystole_history_up 1\n" in text and
            '\nha_cluster_scrape_success{collector="corosync"} 1\n' in text)


def measure(args, stage):
    """Returns the scrapes of a new lab."""
    meta = [] if args.started else [("target-role", "Stopped")]
    resources = "".join(cluster.dummy(f"resource-{n}", interval="1h", meta=meta) for n in range(args.resources))
    with labs.Lab(args.lab, stage, count=2) as lab:
        lab.start()
        node = lab.nodes[0]
        labs.wait_until(lambda: "Online: [ node1 node2 ]" in node.run("crm_mon", "-1", check=False).stdout,
                        cluster.FORM_SECONDS, "the cluster has formed", 0.5)
        # It starts first, so that each scrape has to read the events of the set-up again.
        dashboard = NodeDashboard(node, "--public-metrics")
        (node.directory / "srv/load.xml").write_text(cluster.configuration(resources, count=2))
        node.run("cibadmin", "--replace", "--scope", "configuration", "--xml-file", "/srv/load.xml")
        node.run("crm_resource", "--wait", f"--timeout={SETUP_SECONDS}s", timeout=SETUP_SECONDS + 10)
        labs.wait_until(lambda: is_complete(scrape(dashboard.port)[1], args), SETUP_SECONDS, "/metrics has all resources", 1)
        return [scrape(dashboard.port) for _ in range(args.scrapes)]


def main():
    """Prints the median and returns the exit status."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    comparison.add_stage_options(parser)
    parser.add_argument("--lab", default="bench", help="name of the lab: two runs at a time need two")
    parser.add_argument("--resources", type=int, default=1000, help="number of resources")
    parser.add_argument("--scrapes", type=int, default=51, help="scrapes for the median")
    parser.add_argument("--started", action="store_true", help="start the resources, which adds fail counts and thresholds")
    args = parser.parse_args()
    if args.resources < 1 or args.scrapes < 1:
        parser.error("--resources and --scrapes must be positive")
    if os.geteuid() != 0:
        parser.error("the benchmark needs root, for namespaces")
    scrapes = {}
    for name, stage in comparison.turns(args):
        scrapes.setdefault(name, []).extend(measure(args, stage))
    if not all(is_complete(text, args) for each in scrapes.values() for _, text in each):
        raise labs.LabError("a scrape was incomplete")
    what = (f"/metrics with {args.resources} {'started' if args.started else 'stopped'} resources, "
            f"{len(scrapes[comparison.SYSTOLE][-1][1]) // 1024} KiB")
    return 0 if comparison.show_times(what, {name: [seconds for seconds, _ in each] for name, each in scrapes.items()}) else 1


if __name__ == "__main__":
    try:
        sys.exit(main())
    except labs.LabError as error:
        sys.exit(f"bench metrics: {error}")
