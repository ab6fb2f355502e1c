"""Keeps one cluster from the packages alive through many faults and administrative tasks, on user-mode Linux.

The seed fixes the events, but not the timing of the nodes. The exit status is 1 if an event has a finding.
doc/internals/soak.md describes the events and the judges.
"""

import argparse
import contextlib
import os
import pathlib
import random
import sys
import time

from tests.faults.mirror import outcome, report
from tests.faults.mirror.runner import logging
from tests.faults.runner import LOGS, SITE_ERRORS
from tests.faults.site import IPMI, WITNESS
from tests.harness import lab as labs
from tests.harness.uml import image
from tests.system.soak.year import alerts, events, trial, verdict
from tests.system.soak.year.site import KIND, YearSite

FULL_YEAR = 50  # events


def parse_arguments() -> argparse.Namespace:
    """Replaces the number of the events by their list."""
    parser = argparse.ArgumentParser(prog="./dev soak year", description=__doc__)
    parser.add_argument("names", nargs="*", metavar="EVENT",
                        help="[DRIFT+][broken+]ROW, with TASK or TASK+ROW for ROW, instead of the events of the seed")
    parser.add_argument("--device", choices=(IPMI, WITNESS), default=IPMI, help="the fencing (default: ipmi)")
    parser.add_argument("--seed", type=int, default=random.randrange(1_000_000), help="(default: random)")
    parser.add_argument("--events", type=int, default=FULL_YEAR, help="the last event (default: %(default)s)")
    parser.add_argument("--first", type=int, default=1, help="the first event")
    parser.add_argument("--packages", type=pathlib.Path, default="build/package", help="where this project's .deb files are")
    parser.add_argument("--stage", type=pathlib.Path, help="an installed tree to lay over the packages, to try a fix")
    parser.add_argument("--disks", type=pathlib.Path, help="keeps the set-up for later runs with the same packages")
    parser.add_argument("--work", type=pathlib.Path, default="build/roots", help=f"keeps the image, and the logs in {LOGS}")
    args = parser.parse_args()
    if not 1 <= args.first <= (len(args.names) or args.events):
        parser.error("--first must be between 1 and the number of events")
    dice = random.Random(args.seed)
    try:
        named = [events.named(name, args.device, dice) for name in args.names]
        args.events = named or events.draw(args.seed, args.device, args.events)
    except ValueError as error:
        parser.error(str(error))
    if not any(args.packages.glob("systole*.deb")):
        parser.error(f"no packages in {args.packages}: ./dev package builds them")
    if os.geteuid() != 0:
        parser.error("the machines need root, for their network")
    return args


def set_up(args: argparse.Namespace, stack: contextlib.ExitStack) -> YearSite:
    """The site lives until the stack is closed."""
    made = image.install(sorted(args.packages.glob("systole*.deb")), args.work.resolve(), KIND)
    site = stack.enter_context(YearSite.of_image(f"soak-{args.device}-{args.seed}", made, args.stage))
    if args.device == WITNESS:
        site.add_witness()
    else:
        site.add_ipmi()
    site.record_alerts()
    disks = args.disks and args.disks / f"year-{args.device}-{made.disk.stat().st_mtime}"
    with logging(site, args.work, f"{site.name}-set-up"):
        if not disks or not disks.exists():
            site.set_up()
            if disks:
                site.save_disks(disks)
        if disks:
            site.restore(disks)
    return site


def summary(event: events.Event, seen: outcome.Observations, findings: list[str]) -> str:
    """One line for the event, and one for each finding."""
    person = f"; person: {seen.needs_person}" if seen.needs_person else ""
    return "\n    ".join([f"{event}: {'FAILED' if findings else 'ok'}, {outcome.judge(seen).lost:.0f} s of outage{person}",
                          *findings])


def live(args: argparse.Namespace, stack: contextlib.ExitStack) -> bool:
    """Whether all events pass. The year goes on after a finding, unless data are lost or the cluster stays broken."""
    site = set_up(args, stack)
    clients = [stack.enter_context(each) for each in site.clients()]
    for each in clients:
        each.wait_for_commits()
    passed = predictions = 0
    for number, drawn in list(enumerate(args.events, 1))[args.first - 1:]:
        with logging(site, args.work, f"{site.name}-{number:02}") as texts:
            print(f"{time.strftime('%T', time.gmtime())} {number:3} ", end="", flush=True)
            event, seen, record = trial.observe(site, drawn, clients)
            found = verdict.findings(event, seen, record)
            texts += [summary(event, seen, found), f"The addresses were on {record.before}, and are on {record.after}.",
                      report.timeline(seen), alerts.timeline(record.alerts)]
            print(texts[0], flush=True)
        passed, predictions = passed + (not found), predictions + record.is_promised
        if record.problems or seen.lost_commits != 0:
            break
    total = len(args.events) - args.first + 1
    print(f"{passed} of {total} events passed, with {len(clients[0].times())} commits, {len(clients[1].times())} mails"
          f" and {predictions} tested predictions.")
    if total >= FULL_YEAR and not predictions:
        print("FAILED: what-if has promised nothing")
        return False
    return passed == total


def main() -> int:
    """Returns the exit status."""
    args = parse_arguments()
    labs.unwind_on_sigterm()
    (args.work / LOGS).mkdir(parents=True, exist_ok=True)
    print(f"Replay with --device {args.device} --seed {args.seed}. The logs are in {args.work / LOGS}.", flush=True)
    with contextlib.ExitStack() as stack:
        try:
            return 0 if live(args, stack) else 1
        except SITE_ERRORS as error:
            print(f"FAILED\n{error}", flush=True)
            return 1


if __name__ == "__main__":
    sys.exit(main())
