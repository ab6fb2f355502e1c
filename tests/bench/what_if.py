"""Measures `systole what-if` as a whole process on a generated cluster, against its budgets.

usage: what_if.py --build DIR [--runs N] [--nodes N] [--resources N]

Prints the medians of the wall-clock and processor time, and exits with 1 if a budget is not kept.
The budgets are those for 16 nodes and 500 resources.
"""

import argparse
import json
import pathlib
import resource
import statistics
import subprocess
import sys
import tempfile
import time

# The name, the options, and the budget in seconds.
JOBS = (("all node failures", ("--failures", "node"), 5), ("all single failures", (), 60))


def measure(command):
    """Runs the command once, and returns its wall-clock time, its processor time and the number of failures."""
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    begin = time.perf_counter()
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    wall = time.perf_counter() - begin
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    if done.returncode not in (0, 1):
        sys.exit(f"what_if.py: systole what-if failed: {done.stderr}")
    failures = len(json.loads(done.stdout)["failures"])
    if not done.stderr.endswith(f"Tried {failures} of {failures} failures\n"):
        sys.exit("what_if.py: the progress line is missing")
    return wall, after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime, failures


def main():
    """Runs each job, and returns the exit status."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", type=pathlib.Path, required=True)
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--nodes", type=int, default=16)
    parser.add_argument("--resources", type=int, default=500)
    args = parser.parse_args()
    kept = True
    with tempfile.NamedTemporaryFile(suffix=".xml") as cib:
        generator = args.build / "bin/policy_bench_cluster"
        subprocess.run([generator, str(args.nodes), str(args.resources), "running"], stdout=cib, check=True)
        for name, options, budget in JOBS:
            command = [args.build / "bin/systole", "what-if", "-x", cib.name, "--output-as=json", "--progress", *options]
            walls, processor, counts = zip(*(measure(command) for _ in range(args.runs)))
            wall = statistics.median(walls)
            kept = kept and wall < budget
            print(f"what-if, {args.nodes} nodes x {args.resources} resources, {name} ({counts[0]}): {wall:.2f} s, "
                  f"processor {statistics.median(processor):.2f} s, budget {budget} s{'' if wall < budget else ': NOT KEPT'}",
                  flush=True)
    return 0 if kept else 1


if __name__ == "__main__":
    sys.exit(main())
