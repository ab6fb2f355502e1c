"""Puts a cluster through ordinary faults and those of sick machines and mirrors, and reports what its client saw.

The exit status is 1 if Systole left both nodes off, or had two holders without --stateless. It is also 1 if a mirror lost a
commit, or was "healthy" for over 30 s while its client was not served, or if a verdict has failed. It is 2 if
a site could not be set up or repaired, or if a fault had no effect. doc/internals/benchmarks.md has the method.
"""

import argparse
import dataclasses
import os
import pathlib
import random
import re
import sys
import textwrap

from tests.faults import report, rows, runner, verdicts, witness_verdicts
from tests.faults import results as saved
from tests.faults.managers import Keepalived, Manager, Pacemaker, Systole
from tests.faults.mirror import outcome as mirror_outcome
from tests.faults.mirror import report as mirror_report
from tests.faults.mirror import runner as mirror_runner
from tests.faults.site import DEVICES, IPMI, WITH_WITNESS
from tests.harness import lab as labs
from tests.harness import root as roots
from tests.harness.uml import mirror_site

PRODUCTS = (Systole.name, Pacemaker.name, Keepalived.name)
MOST_CONNECTIONS = 15000


def seconds_range(text: str) -> rows.Range:
    """Parses "5" or "4-40"."""
    found = re.fullmatch(r"(\d+(?:\.\d+)?)(?:-(\d+(?:\.\d+)?))?", text)
    if not found or float(found[1]) > float(found[2] or found[1]):
        raise argparse.ArgumentTypeError(f"'{text}' is neither a number of seconds nor a range such as 4-40")
    return float(found[1]), float(found[2] or found[1])


def tolerances(text: str) -> list[float]:
    """Parses "3s" or "3s,1500ms" into seconds."""
    found = [re.fullmatch(r"(\d+)(m?)s", each) for each in text.split(",")]
    seconds = [int(each[1]) / (1000 if each[2] else 1) if each else 0 for each in found]
    if not all(1 <= each <= 120 for each in seconds):
        raise argparse.ArgumentTypeError(f"'{text}' is not a list of times from 1s to 120s, such as 3s,1500ms")
    return list(dict.fromkeys(seconds))


def time_text(seconds: float) -> str:
    """A time as the commands of Systole take it."""
    return f"{seconds * 1000:.0f}ms" if seconds % 1 else f"{seconds:.0f}s"


def listing() -> str:
    """The rows and their groups, for --help."""
    lines = ["rows:"]
    for name, row in rows.ROWS.items():
        variants = dict.fromkeys(rows.draw(name, seed).description for seed in range(2)) if row.layout else [row.description]
        lines.append(f"  {name:28}{'; with an odd seed, '.join(variants)}")
    return "\n".join([*lines, "", "groups:", *(textwrap.fill(f"  {name:28}{' '.join(members)}", 120, subsequent_indent=" " * 30,
                                                             break_on_hyphens=False) for name, members in rows.GROUPS.items())])


def expand(given: str, device: str) -> list[str]:
    """The rows that an argument names. A group leaves out those that do not fit the device, unless none does."""
    names = rows.GROUPS.get(given, [given])
    return [name for name in names if rows.fits(name, device)] or names


def check_mirror_arguments(parser: argparse.ArgumentParser, args: argparse.Namespace) -> None:
    """Exits if an option does not fit the rows."""
    are_mirrored = [rows.ROWS[name].mirrors for name in args.rows]
    if any(are_mirrored) and (args.products != [Systole.name] or args.stateless or args.ipmi):
        parser.error("the mirror rows take neither other products, --stateless nor --ipmi")
    if any(are_mirrored) and len(args.tolerate) > 1:
        parser.error("the mirror rows take only one tolerance")
    if args.stage and not all(are_mirrored):
        parser.error("only the mirror rows take --stage")
    if args.baseline and not all(are_mirrored):
        parser.error("only the mirror rows take --baseline")
    if args.stage and not (args.stage / "usr/sbin/pacemakerd").exists():
        parser.error(f"{args.stage} is not an installed tree: it has no usr/sbin/pacemakerd")


def check_device_argument(parser: argparse.ArgumentParser, args: argparse.Namespace) -> None:
    """Exits if the fence device does not fit the other options."""
    if unfit := [name for name in args.rows if not rows.fits(name, args.device)]:
        parser.error(f"the row {unfit[0]} cannot run with --device {args.device}")
    if args.products != [Systole.name] and any(name in rows.WITNESSED | rows.LONG_LOSS for name in args.rows):
        parser.error("long-loss and the rows of the group witness apply only to the product systole")
    if args.device == IPMI:
        return
    if args.device in WITH_WITNESS and Pacemaker.name in args.products:
        parser.error("Pacemaker has no witness")
    if args.device not in WITH_WITNESS and args.products != [Systole.name]:
        parser.error(f"--device {args.device} applies only to the product systole")
    if args.device not in WITH_WITNESS and any(rows.ROWS[name].mirrors for name in args.rows):
        parser.error(f"--device {args.device} does not apply to the mirror rows")
    if args.no_fence_device:
        parser.error(f"--device {args.device} contradicts --no-fence-device")


def parse_arguments() -> argparse.Namespace:
    """Parses the command line, and exits if it is wrong."""
    parser = argparse.ArgumentParser("./dev bench days", description=__doc__, epilog=listing(), allow_abbrev=False,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("rows", nargs="*", metavar="ROW", help="rows or groups (default: ordinary)")
    add("--products", type=lambda text: text.split(","), default=[Systole.name], metavar="LIST",
        help=f"some of {','.join(PRODUCTS)} (default: systole)")
    add("--runs", type=int, default=1, help="days for each row, with successive seeds (default: 1)")
    add("--seed", type=int, help="the first seed (default: a new one)")
    add("--jobs", type=int, default=2, help="how many sites run at a time (default: 2)")
    add("--stateless", action="store_true", help="add Systole's service with --stateless")
    add("--no-fence-device", action="store_true", help="with --stateless: leave out 'systole fence add'")
    add("--device", choices=DEVICES, default=IPMI,
        help="Systole's fence device; in the mirror rows, the lab's power switch stands for ipmi (default: ipmi)")
    add("--ipmi", choices=["switch", "separate"],
        help="the network of the fence devices (default: separate in the cable and sick rows)")
    add("--power-off", type=seconds_range, default=rows.POWER_OFF_SECONDS, metavar="SECONDS",
        help="how long a fenced machine takes to go off (default: 0-8)")
    add("--length", type=lambda text: [seconds_range(each) for each in text.split(",")], default=[None], metavar="SECONDS",
        help="the length of the faults that end (default: the row's); a list such as 1,2-29,30 gives a day for each item")
    add("--results", type=pathlib.Path, metavar="FILE",
        help="add each result to this file, and report all that it has; a day with the same seed and length replaces the earlier")
    add("--resume", action="store_true", help="with --results and --seed: leave out the days that the file has")
    add("--report", action="store_true", help="with --results: run nothing")
    add("--packages", type=pathlib.Path, default="build/package", metavar="DIR", help="judge these packages, and build none")
    add("--stage", type=pathlib.Path, metavar="DIR", help="mirror rows: judge this installed tree instead of packages")
    add("--baseline", type=pathlib.Path, metavar="DIR", help="mirror rows: first run the same days with these packages")
    add("--tolerate", type=tolerances, default=[None], metavar="TIMES",
        help="the value for 'systole cluster create'; a list such as 3s,1s gives each value its own days (default: 3s, and 6s "
             "in the mirror rows). The faults of the groups below and above, and their --length, are scaled from 3s to it")
    add("--connections", type=int, default=0, metavar="N",
        help="also hold so many idle connections, and report when the last one was reset (default: 0)")
    add("--disks", type=pathlib.Path, metavar="DIR", help="mirror rows: keep the disks of the set-up here, and use them again")
    add("--work", type=pathlib.Path, default="build/roots", metavar="DIR", help="keeps the roots and logs (default: build/roots)")
    args = parser.parse_intermixed_args()
    for kind, given, known in (("row", args.rows, [*rows.GROUPS, *rows.ROWS]), ("product", args.products, PRODUCTS)):
        if unknown := [name for name in given if name not in known]:
            parser.error(f"unknown {kind} '{unknown[0]}': choose from {', '.join(known)}")
    if args.runs < 1 or args.jobs < 1:
        parser.error("--runs and --jobs must be positive")
    if args.no_fence_device and not args.stateless:
        parser.error("--no-fence-device needs --stateless")
    args.rows = [name for given in args.rows or ["ordinary"] for name in expand(given, args.device)]
    if Keepalived.name in args.products and any(rows.ROWS[name].layout for name in args.rows):
        parser.error("keepalived has only the ordinary rows")
    if not 0 <= args.connections <= MOST_CONNECTIONS:
        parser.error(f"--connections must be from 0 to {MOST_CONNECTIONS}")
    if args.connections and (unfit := [name for name in args.rows if not rows.ROWS[name].has_open_connections]):
        parser.error(f"the row {unfit[0]} cannot run with --connections")
    check_mirror_arguments(parser, args)
    check_device_argument(parser, args)
    if args.resume and (not args.results or args.seed is None):
        parser.error("--resume needs --results and --seed")
    if args.report:
        if not args.results or not args.results.is_file():
            parser.error("--report needs --results with a file that exists")
        return args
    args.package_files = sorted(args.packages.resolve().glob("systole*.deb"))
    if not args.package_files and not args.stage:
        parser.error(f"no packages in {args.packages}: ./dev package builds them")
    if os.geteuid() != 0:
        parser.error("the benchmark needs root, for namespaces")
    return args


def managers(args: argparse.Namespace) -> list[tuple[Manager, float | None]]:
    """Each product of the command line with each tolerance. keepalived has none."""
    found: list[tuple[Manager, float | None]] = []
    for tolerance in args.tolerate:
        seconds = tolerance or rows.USUAL_TOLERANCE
        found += [(Systole(args.stateless, not args.no_fence_device, seconds), tolerance), (Pacemaker(seconds), tolerance)]
    return [each for each in (*found, (Keepalived(), None)) if each[0].name in args.products]


def run(args: argparse.Namespace) -> tuple[list[saved.Result], list[str]]:
    """Runs the days that the command line asks for. Returns their results and the errors."""
    if not all(rows.ROWS[name].mirrors for name in args.rows):
        roots.enter_mount_namespace()
    work = args.work.resolve()
    roots.make_base(work)
    separate_ipmi = args.ipmi == "separate" if args.ipmi else None
    seed = random.randrange(10 ** 6) if args.seed is None else args.seed
    days = dict.fromkeys(dataclasses.replace(rows.draw(name, seed + number, length, args.power_off, separate_ipmi),
                                             device=args.device, idle_connections=args.connections)
                         for name in args.rows for number in range(args.runs) for length in args.length)
    known = set()
    if args.results:
        # A file that cannot be used must fail now, and not after the days.
        args.results.touch()
        known = {(each.product, each.day.label) for each in saved.load(args.results) if args.resume}
    plan = [(manager, [own for day in days
                       if not day.row.mirrors and (manager.name, (own := day.tolerating(tolerance)).label) not in known])
            for manager, tolerance in managers(args)]
    print(f"The first seed is {seed}. The logs are in {work / runner.LOGS}.", flush=True)
    parts = []
    if any(own for _, own in plan):
        parts.append(runner.run_days(work, args.package_files, plan, args.jobs, args.results))
    if mirrored := [day.tolerating(args.tolerate[0]) for day in days if day.row.mirrors]:
        made = mirror_site.make_image(work, None if args.stage else args.packages)
        options = mirror_runner.Options(work, made, args.stage, time_text(mirrored[0].tolerance), args.results, args.device,
                                        args.disks)
        for each in mirror_runner.comparison(options, args.baseline) if args.baseline else [options]:
            if missing := [day for day in mirrored if (each.product, day.label) not in known]:
                parts.append(mirror_runner.run_days(each, missing, args.jobs))
    return [result for results, _ in parts for result in results], [error for _, errors in parts for error in errors]


def print_tables(device: str, results: list[saved.Result]) -> None:
    """Prints the results with one fence device. Those of the default device have no heading."""
    if results and device != IPMI:
        print(f"\nWith the fence device {device}:")
    others = [result for result in results if not result.day.row.mirrors]
    ordinary = [result for result in others if not result.day.row.layout]
    for part in filter(None, (report.table(ordinary), report.client_table(ordinary), verdicts.comparison(others),
                              verdicts.recoveries(others),
                              mirror_report.table([result for result in results if result.day.row.mirrors]),
                              witness_verdicts.table(results))):
        print(f"\n{part}")


def main() -> int:
    """Prints the report and returns the exit status."""
    args = parse_arguments()
    results, errors = ([], []) if args.report else run(args)
    if args.results:
        results = saved.load(args.results)
    mirrored = [result for result in results if result.day.row.mirrors and result.product == Systole.name]
    for device in DEVICES:
        print_tables(device, [result for result in results if result.day.device == device])
    if errors:
        print("\nSome days were not judged:", *(error.splitlines()[0] for error in errors), sep="\n  ")
        return 2
    ours = [result.outcome for result in results if result.product == Systole.name]
    return int(any(each.both_off or (each.two_holders and not args.stateless) for each in ours)
               or any(mirror_outcome.has_failed(result.outcome) for result in mirrored)
               or not all(verdict.holds for verdict in witness_verdicts.judge(results)))


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (labs.LabError, OSError) as error:
        print(f"bench days: {error}", file=sys.stderr)
        sys.exit(2)
