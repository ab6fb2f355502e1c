"""Runs the generated tests of one subject. doc/internals/generated-tests.md describes them."""

import argparse
import collections
import functools
import importlib
import multiprocessing
import os
import pathlib
import sys
import tempfile
import time
from collections.abc import Iterator, Sequence
from concurrent.futures import ProcessPoolExecutor

from tests.system.generated import Options, Report
from tests.system.generated.isolation import forked

SUBJECTS = ("filesystem", "ip", "keepalived")


def check_one(subject: str, options: Options, seed: int) -> Report:
    """Runs one seed in a process of its own. A crash of the test is a failure of the seed."""
    module = importlib.import_module(f"tests.system.generated.{subject}")
    try:
        return forked(lambda: module.check_seed(seed, options))
    except RuntimeError as error:
        return Report(failures=[("the test itself failed", str(error))])


def check_seeds(subject: str, stage: pathlib.Path, seeds: Sequence[int], jobs: int = 0,
                verbose: bool = False) -> Iterator[tuple[int, Report]]:
    """Yields each seed with its report, in order. With `jobs` 0 the subject chooses how many run side by side."""
    module = importlib.import_module(f"tests.system.generated.{subject}")
    jobs = min(1 if verbose else jobs or getattr(module, "JOBS", 2), len(seeds))
    with tempfile.TemporaryDirectory(prefix=f"generated-{subject}-") as work:
        options = Options(stage.resolve(), pathlib.Path(work), verbose)
        if hasattr(module, "prepare"):
            module.prepare(options)
        sys.stdout.flush()
        with ProcessPoolExecutor(jobs, multiprocessing.get_context("fork")) as pool:
            yield from zip(seeds, pool.map(functools.partial(check_one, subject, options), seeds))


def describe_failure(subject: str, stage: pathlib.Path, seed: int, report: Report) -> str:
    """The failures of a seed, and the command that replays it."""
    lines = [f"seed {seed}: {kind}: {details}" for kind, details in report.failures]
    replay = f"python3 -m tests.system.generated.run {subject} --stage {stage} --seed {seed} --verbose"
    return "\n".join([*lines, f"  replay: {replay}"])


def print_summary(reports: list[Report]) -> None:
    """Prints how many seeds had each feature, verdict and kind of failure."""
    for title, names in (("Arrangements", [name for report in reports for name in report.features]),
                         ("Verdicts", [name for report in reports for name in report.verdicts]),
                         ("Failures", [name for report in reports for name in dict(report.failures)])):
        if names:
            print(f"{title}:")
        for name, count in sorted(collections.Counter(names).items()):
            print(f"{count:7}  {name}")


def main() -> int:
    """Exits with 1 if a seed fails."""
    parser = argparse.ArgumentParser(prog="python3 -m tests.system.generated.run", description=__doc__)
    parser.add_argument("subject", choices=SUBJECTS)
    parser.add_argument("--stage", type=pathlib.Path, default="build/stage", help="installed tree of this project")
    parser.add_argument("--first", type=int, default=1, help="the first seed")
    parser.add_argument("--seeds", type=int, default=100, help="how many seeds run")
    parser.add_argument("--seed", type=int, help="run only this seed")
    parser.add_argument("--verbose", action="store_true", help="print each step, and run one seed at a time")
    parser.add_argument("--jobs", type=int, default=0, help="how many seeds run side by side")
    args = parser.parse_args()
    if args.seeds < 1 or args.jobs < 0:
        parser.error("--seeds and --jobs must be positive")
    if os.geteuid() != 0:
        parser.error("generated tests need root, for namespaces")
    if not args.stage.is_dir():
        parser.error(f"nothing is installed in {args.stage}: ./dev test does that, or name another tree with --stage")
    seeds = range(args.first, args.first + args.seeds) if args.seed is None else [args.seed]
    began, reports = time.monotonic(), []
    for seed, report in check_seeds(args.subject, args.stage, seeds, args.jobs, args.verbose):
        reports.append(report)
        if report.failures:
            print(describe_failure(args.subject, args.stage, seed, report), flush=True)
    print_summary(reports)
    failed = sum(bool(report.failures) for report in reports)
    print(f"{args.subject}: {len(seeds)} seeds from {seeds[0]}, {failed} failed, {time.monotonic() - began:.0f} s")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
