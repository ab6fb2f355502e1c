"""Runs test classes in several processes, each with a lab of its own."""

import dataclasses
import multiprocessing
import os
import sys
import tempfile
import unittest
from collections.abc import Callable, Iterator
from concurrent.futures import ProcessPoolExecutor, as_completed


@dataclasses.dataclass(frozen=True)
class Outcome:
    """The counts of a group of tests, and what it printed unless that went to the terminal."""

    passed: int
    failures: list[str]  # one short description for each test that failed
    skipped: int
    output: str = ""


Runner = Callable[[list[unittest.TestCase]], Outcome]

# The workers inherit these when they are forked, because test cases cannot be pickled.
_JOBS: list[tuple[Runner, list[unittest.TestCase]]] = []


def _run_captured(index: int) -> Outcome:
    """Runs a job in a worker, and collects its output and that of its child processes."""
    runner, tests = _JOBS[index]
    with tempfile.TemporaryFile("a+", errors="replace") as log:
        for stream in (sys.stdout, sys.stderr):
            os.dup2(log.fileno(), stream.fileno())
        outcome = runner(tests)
        sys.stdout.flush()
        sys.stderr.flush()
        log.seek(0)
        return dataclasses.replace(outcome, output=log.read())


def _prepare_worker(numbers: "multiprocessing.SimpleQueue[int]") -> None:
    os.environ["LAB_PARALLEL"] = "1"
    os.environ["LAB_NAME"] = f"{os.environ.get('LAB_NAME', 'test')}{numbers.get()}"


def run_classes(tests: list[unittest.TestCase], runner: Runner, jobs: int) -> Iterator[Outcome]:
    """Yields the outcome of each class as it ends. Classes with `runs_alone` run last, one at a time."""
    classes: dict[type, list[unittest.TestCase]] = {}
    for test in tests:
        classes.setdefault(type(test), []).append(test)
    alone = [classes.pop(kind) for kind in list(classes) if getattr(kind, "runs_alone", False)]
    # The classes with the most tests start first, so that no worker is left with a long one at the end.
    _JOBS[:] = [(runner, group) for group in sorted(classes.values(), key=len, reverse=True)]
    context = multiprocessing.get_context("fork")
    numbers = context.SimpleQueue()
    for number in range(1, jobs + 1):
        numbers.put(number)
    sys.stdout.flush()
    with ProcessPoolExecutor(jobs, context, _prepare_worker, (numbers,)) as pool:
        for done in as_completed([pool.submit(_run_captured, index) for index in range(len(_JOBS))]):
            yield done.result()
    yield from map(runner, alone)
