"""Spreads days over several sites, each in a process of its own."""

import contextlib
import ctypes
import dataclasses
import math
import multiprocessing.pool
import os
import pathlib
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Iterator, Sequence

from tests.faults import layout as layouts
from tests.faults import outcome, report, trial
from tests.faults import results as saved
from tests.faults import site as sites
from tests.faults.kinds import limits
from tests.faults.managers import Manager, Systole
from tests.faults.rows import Day
from tests.harness import lab as labs

LOGS = "days-logs"
CLONE_NEWNS = 0x20000
# A set-up keeps a processor busy, and a day hardly needs one. The workers inherit this limit, which protects the running days.
SET_UPS = multiprocessing.get_context("fork").Semaphore(len(os.sched_getaffinity(0)))
SITE_ERRORS = (labs.LabError, OSError, subprocess.TimeoutExpired)


@dataclasses.dataclass
class Batch:  # pylint: disable=too-many-instance-attributes  # It carries the input and the output of a worker.
    """The days that one product has on one site."""

    work: pathlib.Path
    manager: Manager
    node_layers: sites.Layers
    hub_layers: sites.Layers
    days: list[Day]
    results_file: pathlib.Path | None
    results: list[saved.Result] = dataclasses.field(default_factory=list)
    errors: list[str] = dataclasses.field(default_factory=list)

    def write_log(self, site: sites.ServerSite, name: str, text: str, since: float) -> pathlib.Path:
        """Saves a text and the journals of all nodes, from a time of the wall clock on."""
        command = f"journalctl --directory /var/log/journal --output short-monotonic --since @{since:.0f}"
        path = self.work / LOGS / f"{self.manager.name}-{name}.log"
        path.write_text("\n\n".join([text, *(node.root.run(command, check=False).stdout for node in site.nodes)]))
        return path

    def set_up(self, site: sites.ServerSite) -> None:
        """Configures the product, and saves the journals if that fails."""
        try:
            if idle := self.days[0].idle_connections:
                for node in site.nodes:
                    layouts.allow_connections(node.root, idle)
                    node.run("systemctl try-restart nginx")
            self.manager.set_up(site)
            site.set_up_at = time.monotonic()
        except SITE_ERRORS as error:
            log = self.write_log(site, f"{self.days[len(self.results)].label}-error", str(error), 0)
            raise labs.LabError(f"the set-up failed, see {log}: {error}") from error

    def use_site(self, site: sites.ServerSite) -> None:
        """Runs the remaining days, until the site cannot be repaired."""
        for day in self.days[len(self.results):]:
            since = time.time()
            try:
                day = trial.prepare(site, self.manager, day)
                since = time.time() - 1
                seen = trial.observe(site, self.manager, day)
            except SITE_ERRORS as error:
                log = self.write_log(site, f"{day.label}-error", str(error), since)
                raise labs.LabError(f"see {log}: {error}") from error
            self.results.append(saved.Result(self.manager.name, day, outcome.judge(day, seen)))
            if self.results_file:
                saved.append(self.results_file, self.results[-1])
            line = report.line(self.results[-1])
            self.write_log(site, day.label, f"{line}\n{report.timeline(seen)}", since)
            print(line, flush=True)

    def run(self) -> "Batch":
        """Fills in the results and errors. A site that fails is replaced, unless it has failed on its first day."""
        before = -1
        while before < len(self.results) < len(self.days):
            before = len(self.results)
            try:
                with contextlib.ExitStack() as stack:
                    with SET_UPS:
                        layout = self.days[0].row.layout
                        device = self.days[0].device if self.manager.name == Systole.name else sites.IPMI
                        site = stack.enter_context(sites.new_site(self.work, self.node_layers, self.hub_layers, layout, device))
                        self.set_up(site)
                    self.use_site(site)
            except SITE_ERRORS as error:
                self.errors.append(f"{self.manager.name} {self.days[min(len(self.results), len(self.days) - 1)].label}: {error}")
                print(f"ERROR: {self.errors[-1]}", flush=True)
        return self


def prepare_worker() -> None:
    """Separates a worker from the others."""
    # Otherwise each machine would copy the mounts of all sites at each boot.
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNS) != 0:
        raise OSError(ctypes.get_errno(), "cannot create a mount namespace")
    # The kernel shares the processors among sessions, so the client does not wait for the set-up of another site. Ctrl-C then
    # reaches the worker only as the pool's SIGTERM; a second signal would interrupt the removal of its machines.
    os.setsid()
    limits.make_room_for_oom_scores()


@contextlib.contextmanager
def workers(jobs: int, prepare: Callable[[], None]) -> Iterator[multiprocessing.pool.Pool]:
    """Yields a pool of processes, each of which has called `prepare`."""
    with contextlib.ExitStack() as stack:
        # The workers inherit this handler, and so remove their machines when they are terminated.
        stack.callback(signal.signal, signal.SIGTERM, signal.signal(signal.SIGTERM, lambda *_: sys.exit(128 + signal.SIGTERM)))
        pool = stack.enter_context(multiprocessing.get_context("fork").Pool(jobs, prepare))
        yield pool
        pool.close()
        pool.join()


def divide(days: Sequence[Day], most: int) -> list[list[Day]]:
    """The days of each site. A day with a layout has its own, and the others share at most so many."""
    sharing = [day for day in days if not day.row.layout]
    return [sharing[first::most] for first in range(min(len(sharing), most))] + [[day] for day in days if day.row.layout]


def run_days(work: pathlib.Path, packages: Sequence[pathlib.Path], plan: Sequence[tuple[Manager, list[Day]]], jobs: int,
             results_file: pathlib.Path | None = None) -> tuple[list[saved.Result], list[str]]:
    """Gives each product its days. Returns the results, and the errors of the days that could not be judged.

    `work` must have a base root, and the caller must be in a mount namespace of its own. All days of a product must have
    the same device and the same number of idle connections."""
    (work / LOGS).mkdir(exist_ok=True)
    ours = sites.install(work, Systole.name, "", packages)
    if any(day.has_witness for _, days in plan for day in days):
        sites.install_witness(work)
    batches = []
    for manager, days in plan:
        layers = sites.install(work, manager.name, manager.packages) if manager.packages else ours
        batches += [Batch(work, manager, layers, ours, each, results_file) for each in divide(days, math.ceil(jobs / len(plan)))]
    # The longest go first, and the products have the same day at about the same time.
    batches.sort(key=lambda batch: (-sum(day.row.warm_up + (day.length or day.row.watch) for day in batch.days),
                                    batch.days[0].label))
    with workers(jobs, prepare_worker) as pool:
        done = pool.map(Batch.run, batches, chunksize=1)
    return [result for batch in done for result in batch.results], [error for batch in done for error in batch.errors]
