"""Plants bugs in a copy of the sources, and checks that the tests find each of them.

usage: python3 -m tests.simulation.mutants.run [--work DIR | --built DIR] [--seeds N] [--jobs N]
                                    [-D VARIABLE=VALUE]... [NAME...]

NAME picks the mutants whose names contain it. "rule-" picks those of the interlock's rules, "witness-" those of the witness,
and "follow-" those of the changes that follow between the nodes.

The copy is built once, and an environment variable turns on one bug at a time. The simulator has to find it, unless the mutant
names a unit test. The same seeds and tests are then run without it, and must pass. The exit status is 1 if a mutant survives,
if its patch no longer applies, or if such a run fails.
"""

import argparse
import os
import re
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from tests.simulation.mutants import plant, unit_tests
from tests.simulation.mutants.catalog import MUTANTS, Mutant
from tests.simulation.mutants.following_rules import FOLLOWING_MUTANTS
from tests.simulation.mutants.interlock_rules import RULE_MUTANTS
from tests.simulation.mutants.witness_rules import WITNESS_MUTANTS

ROOT = Path(__file__).resolve().parents[3]
ALL_MUTANTS = [*MUTANTS, *RULE_MUTANTS, *WITNESS_MUTANTS, *FOLLOWING_MUTANTS]


@dataclass(frozen=True)
class Failure:
    """The first seed that failed."""

    seed: int
    reason: str


def build(work: Path, jobs: int, definitions: list[str], targets: set[str]) -> Path:
    """Returns the build folder, whose programs have all mutants. `definitions` are variables for CMake."""
    plant.plant(ROOT, work, ALL_MUTANTS)
    for command in (["cmake", "--preset", "release", *(f"-D{definition}" for definition in definitions)],
                    ["ninja", "-C", "build/release", "-j", str(jobs), *sorted(targets)]):
        done = subprocess.run(command, cwd=work, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        if done.returncode != 0:
            sys.exit(f"{done.stdout}\nThe copy with the mutants does not build in {work}.")
    return work / "build/release"


def first_failure(simulator: Path, name: str, options: tuple[str, ...], seeds: int) -> Failure | None:
    """Runs seeds from 1 with the mutant of that name, or with none, until one fails."""
    done = subprocess.run([str(simulator), "--quiet", "--stop-at-failure", "--seeds", str(seeds), *options],
                          env={**os.environ, plant.VARIABLE: name}, capture_output=True, text=True, check=False)
    if done.returncode == 0:
        return None
    found = re.search(r"^FAILED seed (\d+).*?: (.*)", done.stdout, re.M)
    if not found:
        sys.exit(f"{done.stdout}{done.stderr}\nsystole-sim failed without naming a seed (mutant: {name or None}).")
    return Failure(int(found[1]), f"{found[2]} {done.stderr}".strip())


def hunt(simulator: Path, mutant: Mutant, seeds: int) -> Failure | None:
    """Looks for one mutant, and prints the result."""
    failure = first_failure(simulator, mutant.name, mutant.options, seeds)
    if failure:
        replay = " ".join([*mutant.options, "--seed", str(failure.seed)])
        print(f"found     {mutant.name}: {replay}: {failure.reason}", flush=True)
    else:
        print(f"SURVIVED  {mutant.name}: {seeds} seeds pass", flush=True)
    return failure


def passes_unmutated(simulator: Path, options: tuple[str, ...], seeds: int) -> bool:
    """Runs the same seeds without any mutant, and prints the result."""
    failure = first_failure(simulator, "", options, seeds)
    what = " ".join([*options, "--seeds", str(seeds)])
    if failure:
        print(f"FAILED    without a mutant: {what}: seed {failure.seed}: {failure.reason}", flush=True)
    else:
        print(f"passed    without a mutant: {what}", flush=True)
    return failure is None


def hunt_all(built: Path, chosen: list[Mutant], seeds: int, pool: ThreadPoolExecutor) -> bool:
    """Whether each mutant is found by its judge, and the judges pass without the mutants."""
    simulator = built / "bin/systole-sim"
    simulated = [mutant for mutant in chosen if not mutant.unit_test]
    failures = list(pool.map(lambda mutant: hunt(simulator, mutant, seeds), simulated))
    used: dict[tuple[str, ...], int] = {}
    for mutant, failure in zip(simulated, failures):
        if failure:
            used[mutant.options] = max(used.get(mutant.options, 0), failure.seed)
    clean = list(pool.map(lambda item: passes_unmutated(simulator, *item), used.items()))
    tested = [(built / "tests" / mutant.unit_test, mutant.name) for mutant in chosen if mutant.unit_test]
    found = sum(failure is not None for failure in failures) + sum(pool.map(lambda item: unit_tests.finds(*item), tested))
    clean += pool.map(unit_tests.passes_unmutated, {program for program, _ in tested})
    print(f"{found} of {len(chosen)} mutants found")
    return found == len(chosen) and all(clean)


def main() -> int:
    """Returns the exit status."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--work", type=Path, default=ROOT / "build/mutants", help="the folder for the copy and its build")
    parser.add_argument("--built", type=Path, help="the build folder of a planted copy; nothing is planted or built then")
    parser.add_argument("--seeds", type=int, default=3000, help="how many seeds a mutant may survive")
    parser.add_argument("--jobs", type=int, default=os.cpu_count() or 1, help="how many processes run at a time")
    parser.add_argument("-D", dest="definitions", action="append", default=[], metavar="VARIABLE=VALUE",
                        help="a CMake variable; with the flags of an existing build, ccache has most of the objects")
    parser.add_argument("names", nargs="*", metavar="NAME")
    arguments = parser.parse_args()
    work = arguments.work.resolve()
    if ROOT.is_relative_to(work) or (work.is_relative_to(ROOT) and not work.is_relative_to(ROOT / "build")):
        parser.error("--work must be below build/ or outside the sources")
    chosen = [mutant for mutant in ALL_MUTANTS if not arguments.names or any(name in mutant.name for name in arguments.names)]
    if not chosen:
        parser.error("no mutant has such a name")
    targets = {mutant.unit_test or "systole_sim" for mutant in chosen}
    try:
        built = arguments.built or build(work, arguments.jobs, arguments.definitions, targets)
    except plant.StaleMutants as error:
        print(f"These mutants no longer apply; update them in tests/simulation/mutants:\n{error}", file=sys.stderr)
        return 1
    with ThreadPoolExecutor(arguments.jobs) as pool:
        passed = hunt_all(built, chosen, arguments.seeds, pool)
    return 0 if passed else 1


if __name__ == "__main__":
    sys.exit(main())
