"""Runs the test_*.py of a folder, and shows how long each takes."""

import sys
import time
import unittest

from tests.harness import lab as labs
from tests.harness import parallel


class Result(unittest.TextTestResult):
    """Counts what passed, and prints each test's time and failures beside its sentence."""

    passed = 0
    earlier_failures = ()

    def startTest(self, test):
        self.began = time.monotonic()
        self.earlier_failures = self.failures + self.errors
        super().startTest(test)

    def addSuccess(self, test):
        self.passed += 1
        super().addSuccess(test)

    def stopTest(self, test):
        super().stopTest(test)
        self.stream.writeln(f"      {time.monotonic() - self.began:.1f} s")
        # The full report comes at the end, which can be hours away, and never in an interrupted run.
        for failure in self.failures + self.errors:
            if failure not in self.earlier_failures:
                self.stream.writeln(failure[1])
        self.stream.flush()


def flatten(suite):
    for item in suite:
        if isinstance(item, unittest.TestSuite):
            yield from flatten(item)
        else:
            yield item


def describe_failure(test, traceback):
    """The name of a failed test, its last line in a test file, and the first line of the error."""
    lines = traceback.splitlines()
    places = [line.strip() for line in lines if line.startswith("  File ") and "/test_" in line]
    error = next((line for line in lines[1:] if line and not line.startswith(" ")), "")
    return "\n    ".join([f"FAILED {test.id()}", *places[-1:], error[:300]])


def run_here(tests):
    result = unittest.TextTestRunner(sys.stdout, verbosity=2, resultclass=Result).run(unittest.TestSuite(tests))
    failures = [describe_failure(*failure) for failure in result.failures + result.errors]
    return parallel.Outcome(result.passed, failures, len(result.skipped))


def discover(folder):
    """All tests of a folder, by their names."""
    found = flatten(unittest.defaultTestLoader.discover(str(folder), "test_*.py", str(labs.SOURCE)))
    package = ".".join(folder.relative_to(labs.SOURCE).parts)
    return {test.id().removeprefix(f"{package}."): test for test in found}


def skipped_names(folder):
    """The tests that a decorator skips in this environment."""
    return [name for name, test in discover(folder).items()
            if any(getattr(each, "__unittest_skip__", False) for each in (test, getattr(test, name.rpartition(".")[2], None)))]


def run(folder, names, jobs=1):
    """Runs the tests whose names contain one of `names`, or all, in `jobs` labs at a time; returns the exit code."""
    chosen = [test for full, test in discover(folder).items() if not names or any(name in full for name in names)]
    passed, failures, skipped = 0, [], 0
    for outcome in parallel.run_classes(chosen, run_here, jobs) if jobs > 1 else [run_here(chosen)]:
        print(outcome.output, end="", flush=True)
        passed, failures, skipped = passed + outcome.passed, failures + outcome.failures, skipped + outcome.skipped
    # A CI system may show only the end of the output.
    print(*failures, f"{passed} passed, {len(failures)} failed, {skipped} skipped", sep="\n")
    return 1 if failures or not passed else 0
