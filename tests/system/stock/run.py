"""Runs the tests on a stock Debian 13 in QEMU: sets up the README's cluster, saves it, and starts each test from a copy.

Needs root. With LAB_KEEP=1, the guests of the last test keep running.
"""

import argparse
import contextlib
import os
import pathlib
import sys
import time

from tests.harness import lab as labs
from tests.harness import root as roots
from tests.harness import suite
from tests.harness.qemu import image
from tests.harness.qemu.cluster import Cluster


def report(step: str, began: float) -> None:
    """Prints what the run has cost so far. The processor time includes the guests that are off."""
    print(f"{step} after {time.monotonic() - began:.0f} s, and {sum(os.times()[:4]):.0f} s of processor time.", flush=True)


def main() -> int:
    """Returns the exit status."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--packages", type=pathlib.Path, default="build/package/debian-13", help="the packages for Debian 13")
    parser.add_argument("--work", type=pathlib.Path, default="build/roots", help="keeps the disks and the saved cluster")
    parser.add_argument("--logs", type=pathlib.Path, default="build/stock", help="gets the guests' logs after a failure")
    parser.add_argument("--lab", default="stock", help="the name of the lab")
    parser.add_argument("--reuse", action="store_true", help="skip the set-up if a cluster with these packages is saved")
    parser.add_argument("names", nargs="*", help="run only the tests whose names contain one of these words")
    arguments = parser.parse_args()
    if os.geteuid() != 0:
        sys.exit("run.py: the guests need root, for their disks and their network")
    packages = sorted(arguments.packages.glob("*.deb"))
    if not packages:
        sys.exit(f"run.py: no packages in {arguments.packages}: ./dev package --debian 13 builds them")
    labs.unwind_on_sigterm()
    began = time.monotonic()
    cluster = Cluster(arguments.lab, roots.work_folder(arguments.work, image.DEBIAN))
    cluster.image.install(packages)
    report("The disks are ready", began)
    if not (arguments.reuse and cluster.image.saved_cluster.exists()):
        with cluster, cluster.logs_on_failure(arguments.logs / "set-up"):
            cluster.set_up()
            cluster.save_guests()
        report("The cluster is saved", began)
    os.environ.update(LAB_NAME=cluster.name, LAB_WORK=str(cluster.image.work), LAB_LOGS=str(arguments.logs))
    with contextlib.ExitStack() as stack:
        # unittest skips the cleanups of an interrupted test.
        stack.push(cluster)
        status = suite.run(pathlib.Path(__file__).resolve().parent, arguments.names)
    report("The tests have ended", began)
    return status


if __name__ == "__main__":
    try:
        sys.exit(main())
    except labs.LabError as error:
        sys.exit(f"run.py: {error}")
