"""Generated tests: a seed becomes an arrangement, the product runs in it, and something independent judges the result.

A subject is a module or package in this folder. It defines:

    def check_seed(seed: int, options: Options) -> Report

It runs in a forked process of its own, so it may change its namespaces and environment. An exception fails the seed.
A subject may also define:

    def prepare(options: Options) -> None    runs once before all seeds, for example to put templates into options.work
    JOBS: int                                how many seeds run side by side by default
"""

import dataclasses
import pathlib


@dataclasses.dataclass(frozen=True)
class Options:
    """What all seeds of a run share."""

    stage: pathlib.Path  # The installed tree of this project, as an absolute path.
    work: pathlib.Path  # A temporary directory, which is removed after the run.
    verbose: bool = False  # The subject prints each step.


@dataclasses.dataclass
class Report:
    """The result of one seed. The summary counts the seeds that have each feature, verdict and kind of failure."""

    features: set[str] = dataclasses.field(default_factory=set)  # What the arrangement contained.
    verdicts: set[str] = dataclasses.field(default_factory=set)  # Acceptable outcomes, including excused differences.
    failures: list[tuple[str, str]] = dataclasses.field(default_factory=list)  # The kind and the details of each.

    def fail(self, kind: str, details: str) -> None:
        """Fails the seed. `kind` is the same text for all failures of one kind."""
        self.failures.append((kind, details))
