"""Puts the tutorial's two-node cluster through ordinary faults, and reports what its client saw.

The exit status is 1 if Systole left both nodes off, or had two holders without --stateless. It is 2 if a site could not be
set up or repaired. doc/measurements.md describes the method.
"""

import argparse
import os
import pathlib
import random
import re
import sys

from tests.bench.days import report, rows, runner
from tests.bench.days.managers import Keepalived, Pacemaker, Systole
from tests.harness import lab as labs
from tests.harness import root as roots

PRODUCTS = (Systole.name, Pacemaker.name, Keepalived.name)


def seconds_range(text: str) -> rows.Range:
    """Parses "5" or "4-40"."""
    found = re.fullmatch(r"(\d+(?:\.\d+)?)(?:-(\d+(?:\.\d+)?))?", text)
    if not found or float(found[1]) > float(found[2] or found[1]):
        raise argparse.ArgumentTypeError(f"'{text}' is neither a number of seconds nor a range such as 4-40")
    return float(found[1]), float(found[2] or found[1])


def parse_arguments() -> argparse.Namespace:
    """Parses the command line, and exits if it is wrong."""
    listing = "rows:\n" + "\n".join(f"  {name:16}{row.description}" for name, row in rows.ROWS.items())
    parser = argparse.ArgumentParser("./dev bench days", description=__doc__, epilog=listing, allow_abbrev=False,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("rows", nargs="*", metavar="ROW", help="default: all")
    add("--products", type=lambda text: text.split(","), default=[Systole.name], metavar="LIST",
        help=f"some of {','.join(PRODUCTS)} (default: systole)")
    add("--runs", type=int, default=1, help="days for each row, with successive seeds (default: 1)")
    add("--seed", type=int, default=random.randrange(10 ** 6), help="the first seed (default: a new one)")
    add("--jobs", type=int, default=2, help="how many sites run at a time (default: 2)")
    add("--stateless", action="store_true", help="add Systole's service with --stateless")
    add("--no-fence-device", action="store_true", help="with --stateless: leave out 'systole fence add'")
    add("--ipmi", choices=["switch", "separate"], help="the network of the IPMI devices (default: separate in the cable rows)")
    add("--power-off", type=seconds_range, default=rows.POWER_OFF_SECONDS, metavar="SECONDS",
        help="how long a fenced machine takes to go off (default: 0-8)")
    add("--length", type=seconds_range, metavar="SECONDS", help="the length of the faults that end (default: the row's)")
    add("--packages", type=pathlib.Path, default="build/package", metavar="DIR", help="judge these packages, and build none")
    add("--work", type=pathlib.Path, default="build/roots", metavar="DIR", help="keeps the roots and logs (default: build/roots)")
    args = parser.parse_intermixed_args()
    for kind, given, known in (("row", args.rows, rows.ROWS), ("product", args.products, PRODUCTS)):
        if unknown := [name for name in given if name not in known]:
            parser.error(f"unknown {kind} '{unknown[0]}': choose from {', '.join(known)}")
    if args.runs < 1 or args.jobs < 1:
        parser.error("--runs and --jobs must be positive")
    if args.no_fence_device and not args.stateless:
        parser.error("--no-fence-device needs --stateless")
    args.package_files = sorted(args.packages.resolve().glob("systole*.deb"))
    if not args.package_files:
        parser.error(f"no packages in {args.packages}: ./dev package builds them")
    if os.geteuid() != 0:
        parser.error("the benchmark needs root, for namespaces")
    return args


def main() -> int:
    """Runs the days and returns the exit status."""
    args = parse_arguments()
    roots.enter_mount_namespace()
    work = args.work.resolve()
    roots.make_base(work)
    managers = [each for each in (Systole(args.stateless, not args.no_fence_device), Pacemaker(), Keepalived())
                if each.name in args.products]
    separate_ipmi = args.ipmi == "separate" if args.ipmi else None
    days = [rows.draw(name, args.seed + run, args.length, args.power_off, separate_ipmi)
            for name in args.rows or rows.ROWS for run in range(args.runs)]
    print(f"The first seed is {args.seed}. The logs are in {work / runner.LOGS}.", flush=True)
    results, errors = runner.run_days(work, args.package_files, managers, days, args.jobs)
    print(f"\n{report.table(results)}")
    if errors:
        print(f"{len(results)} of {len(days) * len(managers)} days were judged; see the errors above")
        return 2
    ours = [result.outcome for result in results if result.product == Systole.name]
    return int(any(each.both_off or (each.two_holders and not args.stateless) for each in ours))


if __name__ == "__main__":
    try:
        sys.exit(main())
    except labs.LabError as error:
        print(f"bench days: {error}", file=sys.stderr)
        sys.exit(2)
