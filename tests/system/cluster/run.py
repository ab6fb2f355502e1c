"""Runs the cluster tests: every test_*.py of this folder, on labs of real Corosync nodes.

usage: python3 -m tests.system.cluster.run --stage DIR [NAME...]     NAME picks tests that contain it
"""

import argparse
import os
import pathlib
import sys

from tests.harness import suite

HERE = pathlib.Path(__file__).resolve().parent


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--stage", default="build/stage", help="installed tree of this project")
    parser.add_argument("--lab", default="test", help="name of the lab: two runs at a time need two")
    parser.add_argument("--jobs", type=int, default=1, help="how many labs run at a time")
    parser.add_argument("--list-skipped", action="store_true", help="only print the tests that this run would leave out")
    parser.add_argument("names", nargs="*")
    args = parser.parse_args()
    if args.list_skipped:
        print(*suite.skipped_names(HERE), sep="\n")
        return 0
    if os.geteuid() != 0:
        sys.exit("run.py: cluster tests need root, for namespaces")
    stage = pathlib.Path(args.stage).resolve()
    if not stage.exists():
        sys.exit(f"run.py: nothing is installed in {stage}: ./dev test does that, or name another one with --stage")
    os.environ["LAB_NAME"] = args.lab
    os.environ["LAB_STAGE"] = str(stage)
    # Huge pages halve the processor time of Corosync's start. The benchmarks run Corosync as users do.
    os.environ["LAB_COROSYNC_TUNABLES"] = "glibc.malloc.hugetlb=1"
    return suite.run(HERE, args.names, args.jobs)


if __name__ == "__main__":
    sys.exit(main())
