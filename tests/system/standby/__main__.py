"""Judges whether "healthy" means that the standby is ready. Exits with 1 if a target is missed, and with 2 if a step fails.

The parts:
  controls   ordinary events on equal nodes, which must raise no alarm
  changes    drift from edits, new accounts and updates on one node
  disk       a standby whose system disk is read-only
  mistakes   drift from removed things, wrong settings and data in the wrong place
  month      a month in the life of an office server, with a power cut after each step; it runs only if it is named, and alone
  cost       the processor time and memory of the observer; it needs an idle host, and runs only if it is named
  set-up     nothing but the services, for use with --keep

WORK/standby/log has each command with its output. While the machines run, WORK/standby/node1, node2 and client run a shell
command on them:  build/roots/standby/node1 'systole status'
The month has the folder WORK/month instead, or WORK/month-mirror.
"""

import argparse
import fcntl
import pathlib
import signal
import sys

from tests.harness import lab as labs
from tests.harness import root as roots
from tests.system.standby import applications, controls, cost, drifts, layers, verdicts
from tests.system.standby.month import part as month
from tests.system.standby.site import StandbySite, create_cluster, new_site, say
from tests.system.standby.trial import Trial

DEFAULT_PARTS = ("controls", *drifts.BATCHES)
ROWS = [each.name for batch in drifts.BATCHES.values() for each in batch]


def parse_arguments() -> argparse.Namespace:
    """Exits if they are wrong."""
    parser = argparse.ArgumentParser(prog="./dev bench standby", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("parts", nargs="*", metavar="PART", default=DEFAULT_PARTS)
    parser.add_argument("--rows", nargs="+", metavar="ROW", choices=ROWS, default=ROWS, help="only these of: %(choices)s")
    parser.add_argument("--steps", nargs="*", metavar="STEP", choices=month.STEPS, default=month.STEPS,
                        help="only these steps of the month: %(choices)s")
    parser.add_argument("--mirror", action="store_true", help="run the month on user-mode Linux, with real mirrors")
    parser.add_argument("--folder", help="another folder in WORK, so that two months can run at once after the first has begun")
    parser.add_argument("--packages", type=pathlib.Path, default="build/package", help="the folder with packages for Debian 12")
    parser.add_argument("--stage", type=pathlib.Path, help="an installed build, which is copied over the packages' files")
    parser.add_argument("--work", type=pathlib.Path, default="build/roots", help="where the roots are kept between runs")
    parser.add_argument("--patience", type=float, default=verdicts.NOTICE_SECONDS, help="the seconds of each wait for the status")
    parser.add_argument("--seconds", type=float, default=120, help="the duration of each measurement of the cost")
    parser.add_argument("--files", type=int, default=1_000_000, help="the number of files that the largest service opens")
    parser.add_argument("--keep", action="store_true", help="keep the machines after the last part or an error, until Ctrl-C")
    arguments = parser.parse_args()
    if unknown := set(arguments.parts) - {*DEFAULT_PARTS, "month", "cost", "set-up"}:
        parser.error(f"unknown part: {', '.join(sorted(unknown))}")
    if "month" in arguments.parts and len(arguments.parts) > 1:
        parser.error("the month has machines of its own, so run it alone")
    if not any(arguments.packages.glob("systole*.deb")):
        parser.error(f"no packages in {arguments.packages}: ./dev package builds them")
    if arguments.stage and not (arguments.stage / "usr").is_dir():
        parser.error(f"no installed build in {arguments.stage}")
    return arguments


class Benchmark:
    """The parts that remain, and the results so far."""

    def __init__(self, arguments: argparse.Namespace) -> None:
        self.arguments = arguments
        self.parts = list(arguments.parts)
        self.outcomes: list[verdicts.Outcome] = []
        self.missed: list[str] = []

    def run_part(self, site: StandbySite, part: str) -> bool:
        """Returns whether the site is fit for another part."""
        arguments = self.arguments
        if part == "controls":
            self.missed += controls.run(site, arguments.patience)
        elif part == "cost":
            self.missed += cost.run(site, arguments.seconds, arguments.files)
        elif batch := [each for each in drifts.BATCHES.get(part, ()) if each.name in arguments.rows]:
            outcomes = Trial(site, batch, arguments.patience).run()
            self.outcomes += outcomes
            if self.parts:
                print(verdicts.table(outcomes), flush=True)
            if any(each.wrong_answer or not (each.is_cleared or each.has_followed) for each in outcomes):
                return False
            site.rejoin()
        return True

    def run_parts(self, site: StandbySite) -> None:
        """Sets up a site, and runs parts until one leaves a drift behind."""
        create_cluster(site)
        for service in applications.ALL if {"controls", "set-up"} & set(self.parts) else applications.STANDARD:
            say(f"Adding {service.name}.")
            site.add(service)
        while self.parts:
            part = self.parts.pop(0)
            faults = controls.watch(site, 0, self.arguments.patience)
            say("\n  ".join([f"Part {part}.", *faults]))
            self.missed += [f"before {part}: {each}" for each in faults]
            if not self.run_part(site, part):
                return

    def report(self) -> int:
        """Prints the results, and returns the exit status."""
        if self.outcomes:
            print(verdicts.table(self.outcomes))
        missed = self.missed + verdicts.missed_targets(self.outcomes)
        print("\n".join(f"MISSED: {each}" for each in missed) or "No finished part has missed a target.", flush=True)
        return 1 if missed else 0

    def run(self, folder: pathlib.Path, below: list[layers.Layers]) -> int:
        """Runs all parts on as few sites as possible, and returns the exit status."""
        while True:
            with new_site(folder, below) as site:
                try:
                    self.run_parts(site)
                    if self.parts:
                        continue
                    status = self.report()
                except labs.LabError as error:
                    self.report()
                    say(f"ERROR: {error}")
                    status = 2
                if self.arguments.keep:
                    say(f"The machines run until Ctrl-C. Try: {folder}/node1 'systole status'")
                    signal.pause()
                return status


def main() -> int:
    """Returns the exit status."""
    arguments = parse_arguments()
    roots.enter_mount_namespace()
    labs.unwind_on_sigterm()
    is_month = "month" in arguments.parts
    folder = arguments.work.resolve() / (arguments.folder or (month.folder_name(arguments) if is_month else "standby"))
    folder.mkdir(parents=True, exist_ok=True)
    with (folder / "log").open("a") as log:
        try:
            fcntl.flock(log, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            sys.exit(f"another run uses {folder}")
        log.truncate(0)
        packages = [each for each in sorted(arguments.packages.glob("systole*.deb")) if "dbgsym" not in each.name]
        try:
            if is_month:
                return month.run(arguments, folder, packages)
            below = layers.of_machines(roots.work_folder(folder.parent, "12"), packages, arguments.stage)
            return Benchmark(arguments).run(folder, below)
        except KeyboardInterrupt:
            return 130


if __name__ == "__main__":
    sys.exit(main())
