"""Measures the history. Prints medians; the exit status is 1 for a regression.

usage: python3 -m tests.bench.history --stage DIR [--baseline DIR] [--runs N] [CASE...]

  query     one day of a history with 1,000,000 events, as a whole process
  failover  a node is killed until its address answers elsewhere, with and without recorders
  idle      the recorder's proportional memory and wake-ups in an idle cluster with 200 resources
"""

import argparse
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import time

from tests.bench import comparison, failover, failover_lab
from tests.harness import cluster
from tests.harness import lab as labs
from tests.harness.operated import OperatedLab

IDLE_SECONDS = 20
# Most of a failover is Corosync's fixed timeouts, so the usual margin would hide a slow recorder.
RECORDER_MARGIN = 1.05


def query(args):
    """Times `systole history` for the day before yesterday."""
    holds = True
    with tempfile.TemporaryDirectory() as folder:
        file = pathlib.Path(folder, "history.db")
        labs.run(args.writer, file, timeout=600)
        comparison.show("1,000,000 events", {"file": f"{file.stat().st_size / 2**20:.0f} MiB"})
        for words in (["incidents"], ["events"], ["incidents", "--output-as=json"]):
            options = ["history", "--database", file, "--since=2d", "--until=1d", *words]
            times = {name: [] for name in comparison.stages(args)}
            for _ in range(args.runs):
                for name, stage in comparison.stages(args).items():
                    begin = time.monotonic()
                    subprocess.run([stage / "usr/sbin/systole", *options], stdout=subprocess.DEVNULL, check=True)
                    times[name].append(time.monotonic() - begin)
            holds &= comparison.show_times(f"a day of {' '.join(words)}", times)
    return holds


def start(lab, recording):
    """Boots the lab's nodes and waits for the cluster."""
    for node in lab.nodes:
        node.install("before-manager", f"export SYSTOLE_HISTORY={'yes' if recording else 'no'}\n")
        node.boot()
    failover_lab.wait_for_members(lab)
    if bool(lab.nodes[0].pids("systole-recorder")) != recording:
        raise labs.LabError("SYSTOLE_HISTORY had no effect")


def node_loss(args):
    """Alternates between clusters with and without recorders."""
    times = {"with recorders": [], "without": []}
    for _ in range(args.runs):
        for name, samples in times.items():
            with OperatedLab(args.lab, args.stage, manager="/srv/manager", token=args.token) as lab:
                start(lab, name != "without")
                samples.append(failover.measure_node_loss(lab, failover.OUR_IP))
    return comparison.show(f"node killed, token {args.token} ms", comparison.milliseconds(times),
                           comparison.is_regression(times["with recorders"], times["without"], margin=RECORDER_MARGIN))


def measure_idle(args, stage):
    """The recorder's proportional memory in MiB, and the context switches of all its threads."""
    with OperatedLab(args.lab, stage, manager="/srv/manager") as lab:
        start(lab, True)
        failover_lab.configure(lab, "".join(cluster.dummy(f"r{n}", interval="1h") for n in range(200)))
        node = lab.nodes[0]
        failover_lab.settle(node)
        # The recorder tidies its database 5 s after its last write.
        time.sleep(15)
        (pid,) = node.pids("systole-recorder")

        def total(pattern, files):
            return sum(map(int, re.findall(pattern, node.run(f"cat /proc/{pid}/{files}").stdout, re.M)))
        before = total(r"ctxt_switches:\s+(\d+)", "task/*/status")
        time.sleep(IDLE_SECONDS)
        wake_ups = total(r"ctxt_switches:\s+(\d+)", "task/*/status") - before
        memory = total(r"^Pss:\s+(\d+)", "smaps_rollup") / 1024
    return round(memory, 1), wake_ups


def idle(args):
    """The cost of a recorder while nothing happens."""
    costs = {name: measure_idle(args, stage) for name, stage in comparison.stages(args).items()}
    holds = True
    for column, what in enumerate(("recorder's proportional memory in MiB", f"recorder's wake-ups in {IDLE_SECONDS} s")):
        figures = {name: cost[column] for name, cost in costs.items()}
        worse = bool(args.baseline) and comparison.is_regression([figures[comparison.SYSTOLE]], [figures[comparison.BASELINE]])
        holds &= comparison.show(what, figures, worse)
    return holds


CASES = {"query": query, "failover": node_loss, "idle": idle}


def main():
    """Runs the cases."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    comparison.add_stage_options(parser)
    parser.add_argument("--writer", default="build/release/bin/history_writer")
    parser.add_argument("--lab", default="bench")
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("--token", type=int, default=300, help="Corosync's token timeout in the case failover, in ms")
    parser.add_argument("cases", nargs="*")
    args = parser.parse_args()
    if not set(args.cases) <= set(CASES):
        parser.error(f"choose cases from {', '.join(CASES)}")
    if os.geteuid() != 0:
        parser.error("the labs need root")
    results = [CASES[name](args) for name in args.cases or CASES]
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
