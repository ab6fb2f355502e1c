"""Causes random faults on a cluster of real Corosync nodes, and audits it from outside after each.

The seed fixes the steps, but not the timing of the nodes. The exit status is 1 if an audit fails.
"""

import argparse
import collections
import os
import pathlib
import random
import subprocess
import sys
import time

from tests.harness import lab as labs
from tests.harness import suite
from tests.system.soak import audits, faults, steps
from tests.system.soak import cluster as clusters


def parse_arguments() -> argparse.Namespace:
    """Parses the command line, and exits if the exerciser cannot run."""
    parser = argparse.ArgumentParser(prog="python3 -m tests.system.soak.run", description=__doc__)
    parser.add_argument("--stage", type=pathlib.Path, default="build/stage", help="installed tree of this project")
    parser.add_argument("--cluster", choices=clusters.SIZES, help="two nodes with a quorum device, or five (default: both)")
    parser.add_argument("--seed", type=int, default=random.randrange(1_000_000), help="(default: random)")
    parser.add_argument("--steps", type=int, default=200, help="the last step (default: 200)")
    parser.add_argument("--first", type=int, default=1, help="the first step; the changes of earlier steps are not made")
    parser.add_argument("--token", type=int, default=1000, help="Corosync's token timeout in ms (default: 1000)")
    parser.add_argument("--lab", default="soak", help="name of the lab: two runs at a time need two")
    parser.add_argument("--logs", type=pathlib.Path, default="build/soak", help="where a failed run leaves its logs")
    parser.add_argument("--self-test", action="store_true", help="plant a violation for each audit instead")
    args = parser.parse_args()
    if not 1 <= args.first <= args.steps:
        parser.error("--first must be between 1 and --steps")
    if os.geteuid() != 0:
        parser.error("the exerciser needs root, for namespaces")
    if not (args.stage / "usr/sbin/pacemakerd").exists():
        parser.error(f"nothing is installed in {args.stage}; name another tree with --stage")
    args.stage = args.stage.resolve()
    return args


def run_steps(cluster: clusters.Cluster, args: argparse.Namespace) -> None:
    """Forms the cluster and prints a line for each step. Raises at the first failure."""
    cluster.form()
    kinds: collections.Counter[str] = collections.Counter()
    for number in range(args.first, args.steps + 1):
        step = steps.draw(args.seed, len(cluster.nodes), number)
        print(f"{time.strftime('%H:%M:%S')} {number:4} {step}: ", end="", flush=True)
        began = time.monotonic()
        booted = faults.Action(cluster, step).perform()
        cluster.audit()
        print(f"ok, {time.monotonic() - began:.1f} s" + (f", booted {','.join(booted)}" if booted else ""), flush=True)
        kinds[step.kind] += 1
    growth = cluster.growth
    print(f"{kinds.total()} steps passed: {', '.join(f'{kinds[kind]} {kind}' for kind in steps.WEIGHTS)}")
    print(f"The largest growth was {growth.largest.memory_kib} KiB and {growth.largest.descriptors} descriptors; "
          f"the oldest daemon lived for {growth.longest_life} steps.")


def exercise(size: str, args: argparse.Namespace) -> bool:
    """Whether all steps pass on one cluster."""
    print(f"Replay with: --cluster {size} --seed {args.seed} --steps {args.steps}" +
          (f" --first {args.first}" if args.first > 1 else ""), flush=True)
    with clusters.created(f"{args.lab}-{size}", args.stage, size, args.token) as cluster:
        try:
            run_steps(cluster, args)
        except (audits.Violation, labs.LabError, subprocess.TimeoutExpired) as error:
            folder = args.logs / f"{size}-{args.seed}"
            print(f"FAILED\n{error}\nThe logs are in {folder}; the agents' log is power/soak/agents.log.", flush=True)
            args.logs.mkdir(parents=True, exist_ok=True)
            cluster.save_logs(folder)
            return False
    return True


def main() -> int:
    """Returns the exit status."""
    args = parse_arguments()
    # The lab must be removed after `kill` and `timeout` too.
    labs.unwind_on_sigterm()
    if args.self_test:
        os.environ.update(LAB_NAME=f"{args.lab}-self", LAB_STAGE=str(args.stage))
        return suite.run(pathlib.Path(__file__).resolve().parent, [])
    passed = [exercise(size, args) for size in ([args.cluster] if args.cluster else clusters.SIZES)]
    return 0 if all(passed) else 1


if __name__ == "__main__":
    sys.exit(main())
