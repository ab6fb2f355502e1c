"""Spreads days over several sites, each in a process of its own."""

import contextlib
import dataclasses
import math
import multiprocessing
import pathlib
import signal
import sys
import time
from collections.abc import Sequence

from tests.bench.days import outcome, report, trial
from tests.bench.days import site as sites
from tests.bench.days.managers import Manager, Systole
from tests.bench.days.rows import Day
from tests.harness import lab as labs

LOGS = "days-logs"


@dataclasses.dataclass
class Batch:
    """The days that one product has on one site."""

    work: pathlib.Path
    manager: Manager
    node_layers: sites.Layers
    hub_layers: sites.Layers
    days: list[Day]
    results: list[report.Result] = dataclasses.field(default_factory=list)
    errors: list[str] = dataclasses.field(default_factory=list)

    def write_log(self, site: sites.Site, name: str, text: str, since: float) -> pathlib.Path:
        """Saves a text and the journals of both nodes, from a time of the wall clock on."""
        command = f"journalctl --directory /var/log/journal --output short-monotonic --since @{since:.0f}"
        path = self.work / LOGS / f"{self.manager.name}-{name}.log"
        path.write_text("\n\n".join([text, *(node.root.run(command, check=False).stdout for node in site.nodes)]))
        return path

    def use_site(self, site: sites.Site) -> None:
        """Runs the remaining days, until the site cannot be repaired."""
        self.manager.set_up(site)
        for day in self.days[len(self.results):]:
            since = time.time()
            try:
                trial.prepare(site, self.manager, day)
                since = time.time() - 1
                seen = trial.observe(site, self.manager, day)
            except labs.LabError as error:
                log = self.write_log(site, f"{day.name}-{day.seed}-error", str(error), since)
                raise labs.LabError(f"{day.name} seed {day.seed}, see {log}: {error}") from error
            self.results.append(report.Result(self.manager.name, day, outcome.judge(day, seen)))
            line = report.line(self.results[-1])
            self.write_log(site, f"{day.name}-{day.seed}", f"{line}\n{report.timeline(seen)}", since)
            print(line, flush=True)

    def run(self) -> "Batch":
        """Fills in the results and errors. A site that fails is replaced, unless it has failed on its first day."""
        # After Ctrl-C the pool sends SIGTERM. A worker that reacted to both would interrupt the removal of its machines.
        signal.signal(signal.SIGINT, lambda *_: None)
        before = -1
        while before < len(self.results) < len(self.days):
            before = len(self.results)
            try:
                with sites.new_site(self.work, self.node_layers, self.hub_layers) as site:
                    self.use_site(site)
            except labs.LabError as error:
                self.errors.append(f"{self.manager.name}: {error}")
                print(f"ERROR: {self.errors[-1]}", flush=True)
        return self


def run_days(work: pathlib.Path, packages: Sequence[pathlib.Path], managers: Sequence[Manager], days: list[Day],
             jobs: int) -> tuple[list[report.Result], list[str]]:
    """Gives each product all days. Returns the results, and the errors of sites that could not be set up or repaired.

    `work` must have a base root, and the caller must be in a mount namespace of its own."""
    (work / LOGS).mkdir(exist_ok=True)
    ours = sites.install(work, Systole.name, "", packages)
    count = min(len(days), math.ceil(jobs / len(managers)))
    batches = []
    for manager in managers:
        layers = sites.install(work, manager.name, manager.packages) if manager.packages else ours
        batches += [Batch(work, manager, layers, ours, days[first::count]) for first in range(count)]
    with contextlib.ExitStack() as stack:
        # The workers inherit this handler, and so remove their machines when they are terminated.
        stack.callback(signal.signal, signal.SIGTERM, signal.signal(signal.SIGTERM, lambda *_: sys.exit(128 + signal.SIGTERM)))
        pool = stack.enter_context(multiprocessing.get_context("fork").Pool(jobs))
        done = pool.map(Batch.run, batches, chunksize=1)
        pool.close()
        pool.join()
    return [result for batch in done for result in batch.results], [error for batch in done for error in batch.errors]
