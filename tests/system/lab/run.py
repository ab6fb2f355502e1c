"""Runs the tests on machines with kernels of their own: every test_*.py of this folder.

usage: python3 -m tests.system.lab.run [--packages DIR | --stage DIR] [--work DIR] [--lab LAB] [NAME...]     NAME picks tests that contain it

The machines are processes (user-mode Linux) that start from a Debian with the packages installed. Needs root.
With --stage they run an installed tree instead, which needs no packages and no new disk after a change of the code.
Several checkouts can run at the same time with the same --work if each has its own --lab.
"""

import argparse
import os
import pathlib
import sys

from tests.harness import lab as labs
from tests.harness import suite

HERE = pathlib.Path(__file__).resolve().parent


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    source = parser.add_mutually_exclusive_group()
    source.add_argument("--packages", type=pathlib.Path, default="build/package", help="where this project's .deb files are")
    source.add_argument("--stage", type=pathlib.Path, help="an installed tree (DESTDIR of cmake --install) to run instead")
    parser.add_argument("--work", type=pathlib.Path, default="build/roots", help="keeps the machines' disk between runs")
    parser.add_argument("--lab", default="machines", help="name of the lab: two runs at a time need two")
    parser.add_argument("names", nargs="*")
    arguments = parser.parse_args()
    if os.geteuid() != 0:
        sys.exit("run.py: machines need root, for their network")
    if arguments.stage:
        if not (arguments.stage / "usr/sbin/pacemakerd").exists():
            sys.exit(f"run.py: {arguments.stage} is not an installed tree: it has no usr/sbin/pacemakerd")
    elif not any(arguments.packages.glob("systole*.deb")):
        sys.exit(f"run.py: no packages in {arguments.packages}: ./dev package builds them")
    os.environ.update(LAB_NAME=arguments.lab, LAB_WORK=str(arguments.work.resolve()), LAB_PACKAGES=str(arguments.packages.resolve()),
                      LAB_STAGE=str(arguments.stage.resolve()) if arguments.stage else "")
    return suite.run(HERE, arguments.names)


if __name__ == "__main__":
    try:
        sys.exit(main())
    except labs.LabError as error:
        sys.exit(f"run.py: {error}")
