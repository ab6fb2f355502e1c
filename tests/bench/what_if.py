"""Measures `systole what-if` as a whole process on a generated cluster.

usage: python3 -m tests.bench.what_if --build DIR [--baseline DIR] [--runs N] [--nodes N] [--resources N]

Prints the medians of the wall-clock and processor time. The exit status is 1 for a regression, or if the programs
disagree about a failure.
"""

import argparse
import json
import pathlib
import resource
import subprocess
import sys
import tempfile
import time

from tests.bench import comparison

# The name and the options.
JOBS = (("all node failures", ("--failures", "node")), ("all single failures", ()))


def measure(command):
    """Runs the command once, and returns its wall-clock time, its processor time and the failures with their outcomes."""
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    begin = time.perf_counter()
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    wall = time.perf_counter() - begin
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    if done.returncode not in (0, 1):
        sys.exit(f"what_if.py: systole what-if failed: {done.stderr}")
    failures = json.loads(done.stdout)["failures"]
    if not done.stderr.endswith(f"Tried {len(failures)} of {len(failures)} failures\n"):
        sys.exit("what_if.py: the progress line is missing")
    return wall, after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime, failures


def main():
    """Runs each job, and returns the exit status."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", type=pathlib.Path, required=True)
    comparison.add_baseline_option(parser)
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--nodes", type=int, default=16)
    parser.add_argument("--resources", type=int, default=500)
    args = parser.parse_args()
    programs = {comparison.SYSTOLE: args.build / "bin/systole"}
    if args.baseline:
        programs[comparison.BASELINE] = args.baseline / "usr/sbin/systole"
    kept = True
    with tempfile.NamedTemporaryFile(suffix=".xml") as cib:
        generator = args.build / "bin/policy_bench_cluster"
        subprocess.run([generator, str(args.nodes), str(args.resources), "running"], stdout=cib, check=True)
        for job, options in JOBS:
            words = ["what-if", "-x", cib.name, "--output-as=json", "--progress", *options]
            runs = [{name: measure([program, *words]) for name, program in programs.items()} for _ in range(args.runs)]
            walls, processor = ({name: [run[name][column] for run in runs] for name in programs} for column in (0, 1))
            failures = runs[0][comparison.SYSTOLE][2]
            kept &= comparison.show_times(f"what-if, {args.nodes} x {args.resources}, {job} ({len(failures)})", walls)
            comparison.show("  processor time", comparison.milliseconds(processor))
            same = {name: result[2] == failures for name, result in runs[0].items() if name != comparison.SYSTOLE}
            kept &= comparison.show("  the same result", same, not all(same.values()))
    return 0 if kept else 1


if __name__ == "__main__":
    sys.exit(main())
