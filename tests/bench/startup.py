"""Measures the short programs that monitors run, as whole processes on a running node.

usage: python3 -m tests.bench.startup --stage DIR [--baseline DIR] [--runs N]

The exit status is 1 if a median is more than 1 ms above the baseline's.
On a busy machine, only the processor times are meaningful.
"""

import argparse
import os
import pathlib
import resource
import statistics
import subprocess
import sys
import time

from tests.bench import comparison
from tests.harness import lab as labs

MOST_ADDED_SECONDS = 0.001
AGENT = "usr/lib/ocf/resource.d/systole/ip"
CASES = {"monitor of ocf:systole:ip": (AGENT, "monitor"),
         "crm_attribute --query": ("usr/sbin/crm_attribute", "--query", "--name", "stonith-enabled")}
RESOURCE = {"OCF_ROOT": "/usr/lib/ocf", "OCF_RESOURCE_INSTANCE": "address", "OCF_RESKEY_ip": "192.0.2.100",
            "OCF_RESKEY_cidr_netmask": "24", "OCF_RESKEY_nic": "eth0", "OCF_RESKEY_CRM_meta_interval": "10000"}


def read_clocks() -> dict[str, float]:
    """The processor time is that of the children that have ended."""
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return {"elapsed": time.perf_counter(), "processor": usage.ru_utime + usage.ru_stime}


def seconds_of(stage: pathlib.Path, program: str, *words: str) -> dict[str, float]:
    """Runs a program of an installed tree, which must succeed. Returns its time on each clock."""
    began = read_clocks()
    subprocess.run([stage / program, *words], stdout=subprocess.DEVNULL, check=True)
    return {clock: now - began[clock] for clock, now in read_clocks().items()}


def measure(args: argparse.Namespace, case: str) -> bool:
    """Prints the medians of a case, and returns false for a regression. The trees take turns."""
    runs: dict[str, list[dict[str, float]]] = {name: [] for name in comparison.stages(args)}
    while len(runs[comparison.SYSTOLE]) < args.runs:
        for name, stage in comparison.turns(args):
            runs[name].append(seconds_of(stage, *CASES[case]))
    passed = True
    for clock in read_clocks():
        medians = {name: statistics.median(run[clock] for run in each) for name, each in runs.items()}
        is_slower = bool(args.baseline) and medians[comparison.SYSTOLE] > medians[comparison.BASELINE] + MOST_ADDED_SECONDS
        figures = {name: f"{1000 * median:.2f} ms" for name, median in medians.items()}
        passed &= comparison.show(f"{case}, {clock}", figures, is_slower)
    return passed


def main() -> int:
    """Starts a node, and runs itself there, so that the times do not include entering the node."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    comparison.add_stage_options(parser)
    parser.add_argument("--runs", type=int, default=500)
    parser.add_argument("--on-node", action="store_true", help=argparse.SUPPRESS)
    args = parser.parse_args()
    if args.on_node:
        os.environ.update(RESOURCE)
        seconds_of(args.stage, AGENT, "start")
        results = [measure(args, case) for case in CASES]
        return 0 if all(results) else 1
    with labs.Lab("startup", args.stage, count=1) as lab:
        lab.start()
        node = lab.nodes[0]
        labs.wait_until(lambda: node.succeeds("crm_attribute --name stonith-enabled --update false"), 60, "the node has started")
        command = node.command("env", "--chdir", os.getcwd(), sys.executable, *sys.orig_argv[1:], "--on-node")
        return subprocess.run(command, check=False).returncode


if __name__ == "__main__":
    sys.exit(main())
