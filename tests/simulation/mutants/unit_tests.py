"""Judges mutants with unit test programs. The functions that judge also print their results."""

import os
import subprocess
import sys
from pathlib import Path

from tests.simulation.mutants import plant


def first_failure(program: Path, mutant: str, tests: str = "*") -> str | None:
    """Runs the tests with the mutant of that name, or with none. Returns the name and the output of the first that fails."""
    done = subprocess.run([str(program), f"--gtest_filter={tests}", "--gtest_fail_fast", "--gtest_color=no"],
                          env={**os.environ, plant.VARIABLE: mutant}, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True, check=False)
    outputs = done.stdout.split("[ RUN      ] ")[1:]
    if not outputs:
        sys.exit(f"{done.stdout}\n{program} has run no test that matches {tests}.")
    if done.returncode == 0:
        return None
    return next((output for output in outputs if "[       OK ]" not in output), outputs[-1])


def finds(program: Path, mutant: str) -> bool:
    """Whether a test fails with the mutant."""
    failure = first_failure(program, mutant)
    if failure:
        print(f"found     {mutant}: {program.name}: {failure.splitlines()[0]}", flush=True)
    else:
        print(f"SURVIVED  {mutant}: {program.name} passes", flush=True)
    return failure is not None


def passes_unmutated(program: Path) -> bool:
    """Whether all tests pass without any mutant."""
    failure = first_failure(program, "")
    print(f"FAILED    without a mutant: {failure}" if failure else f"passed    without a mutant: {program.name}", flush=True)
    return failure is None
