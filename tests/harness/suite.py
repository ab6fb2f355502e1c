"""Runs the test_*.py of a folder, and shows how long each takes."""

import sys
import time
import unittest

from tests.harness import lab as labs
from tests.harness import parallel


class Result(unittest.TextTestResult):
    """Counts what passed, and prints each test's time beside its sentence."""

    passed = 0

    def startTest(self, test):
        self.began = time.monotonic()
        super().startTest(test)

    def addSuccess(self, test):
        self.passed += 1
        super().addSuccess(test)

    def stopTest(self, test):
        super().stopTest(test)
        self.stream.writeln(f"      {time.monotonic() - self.began:.1f} s")


def flatten(suite):
    for item in suite:
        if isinstance(item, unittest.TestSuite):
            yield from flatten(item)
        else:
            yield item


def run_here(tests):
    result = unittest.TextTestRunner(sys.stdout, verbosity=2, resultclass=Result).run(unittest.TestSuite(tests))
    return parallel.Outcome(result.passed, len(result.failures) + len(result.errors), len(result.skipped))


def run(folder, names, jobs=1):
    """Runs the tests whose names contain one of `names`, or all, in `jobs` labs at a time; returns the exit code."""
    package = f"tests.{folder.name}."
    found = flatten(unittest.defaultTestLoader.discover(str(folder), "test_*.py", str(labs.SOURCE)))
    chosen = [t for t in found if not names or any(name in t.id().removeprefix(package) for name in names)]
    passed = failed = skipped = 0
    for outcome in parallel.run_classes(chosen, run_here, jobs) if jobs > 1 else [run_here(chosen)]:
        print(outcome.output, end="", flush=True)
        passed, failed, skipped = passed + outcome.passed, failed + outcome.failed, skipped + outcome.skipped
    print(f"{passed} passed, {failed} failed, {skipped} skipped")
    return 1 if failed or not passed else 0
