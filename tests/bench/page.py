"""Measures the time from a change in the cluster until the dashboard's page shows it. Prints the median.

usage: python3 -m tests.bench.page --stage DIR [--baseline DIR] [--runs N] [--resources N]

The clock starts before crm_resource is started on one node to make a resource unmanaged, or managed again. It stops after
headless Chromium, on another node, has drawn the frame with the new state. The exit status is 1 for a regression.
"""

import argparse
import contextlib
import os
import sys
import time

from tests.bench import comparison
from tests.harness import browser as browsers
from tests.harness import lab as labs
from tests.harness.cluster import dummy
from tests.harness.operated import OperatedTest
from tests.system.cluster.node_dashboard import NodeDashboard

STATE = '#grid [data-resource="item0"] .state'
# A task that an animation frame callback posts runs after that frame has been drawn.
WATCH = """
const [selector, text] = arguments;
window.shown = new Promise((resolve) => {
  const observer = new MutationObserver(() => {
    if (!document.querySelector(selector).textContent.includes(text)) return;
    observer.disconnect();
    requestAnimationFrame(() => setTimeout(() => resolve(Date.now())));
  });
  observer.observe(document.body, {subtree: true, childList: true, characterData: true});
});
"""


def measure(cluster, runs):
    """Returns the seconds of each run until the page was drawn, and until crm_resource had exited."""
    viewer, changer = cluster.lab.nodes
    with browsers.network_of(viewer):
        dashboard = NodeDashboard(viewer)
    times, commands = [], []
    with contextlib.closing(browsers.Browser(viewer)) as page:
        page.open(dashboard.url)
        page.wait_for(STATE, "Running")
        for run in range(runs):
            managed, text = ("true", "Running") if run % 2 else ("false", "Unmanaged")
            page.run(WATCH, STATE, text)
            began = time.time()
            changer.run("crm_resource", "--resource", "item0", "--meta", "--set-parameter", "is-managed",
                        "--parameter-value", managed)
            commands.append(time.time() - began)
            times.append(page.run("return window.shown") / 1000 - began)
            cluster.settle()
    return times, commands


def measure_stage(args, stage):
    """Calls measure() on a new cluster that runs the installed tree `stage`."""
    os.environ.update(LAB_NAME=args.lab, LAB_STAGE=str(stage))
    cluster = OperatedTest()
    cluster.lab_options = {"count": 2}
    try:
        cluster.setUp()
        cluster.form("".join(dummy(f"item{number}", "ocf:systole:Dummy", "60s") for number in range(args.resources)))
        return measure(cluster, args.runs)
    finally:
        cluster.doClassCleanups()


def main():
    """Runs the benchmark and returns the exit status."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    comparison.add_stage_options(parser)
    parser.add_argument("--lab", default="bench", help="name of the lab: two runs at a time need two")
    parser.add_argument("--runs", type=int, default=21, help="changes for the median")
    parser.add_argument("--resources", type=int, default=20, help="running resources in the cluster")
    args = parser.parse_args()
    if args.runs < 1 or args.resources < 1:
        parser.error("--runs and --resources must be positive")
    if os.geteuid() != 0:
        parser.error("the benchmark needs root, for namespaces")
    if not (args.stage / "usr/share/systole/dashboard/index.html").exists():
        parser.error(f"the dashboard is not installed in {args.stage}")
    times, commands = {}, {}
    for name, stage in comparison.turns(args):
        drawn, exited = measure_stage(args, stage)
        times.setdefault(name, []).extend(drawn)
        commands.setdefault(name, []).extend(exited)
    kept = comparison.show_times(f"a change on the page, {args.resources} resources", times)
    comparison.show("of which crm_resource itself", comparison.milliseconds(commands))
    return 0 if kept else 1


if __name__ == "__main__":
    try:
        sys.exit(main())
    except labs.LabError as error:
        sys.exit(f"bench page: {error}")
