"""Runs the test_*.py of a folder, and shows how long each takes."""

import sys
import time
import unittest

from tests.harness import lab as labs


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


def run(folder, names):
    """Runs the tests whose names contain one of `names`, or all; returns the exit code."""
    package = f"tests.{folder.name}."
    found = flatten(unittest.defaultTestLoader.discover(str(folder), "test_*.py", str(labs.SOURCE)))
    chosen = unittest.TestSuite(t for t in found if not names or any(name in t.id().removeprefix(package) for name in names))
    result = unittest.TextTestRunner(sys.stdout, verbosity=2, resultclass=Result).run(chosen)
    failed = len(result.failures) + len(result.errors)
    print(f"{result.passed} passed, {failed} failed, {len(result.skipped)} skipped")
    return 1 if failed or not result.passed else 0
