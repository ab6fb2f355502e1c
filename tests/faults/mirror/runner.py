"""Spreads the mirror's days over several sites. One site is set up, and all boot from copies of its disks."""

import contextlib
import dataclasses
import multiprocessing
import os
import pathlib
import tempfile
import time
from collections.abc import Iterator, Sequence

from tests.faults import results as saved
from tests.faults.managers import Systole
from tests.faults.mirror import faults, outcome, report, trial
from tests.faults.rows import Day
from tests.faults.runner import LOGS, SITE_ERRORS, workers
from tests.faults.site import WITH_WITNESS, WITNESS_AND_IPMI
from tests.harness import lab as labs
from tests.harness.uml import image, machines
from tests.harness.uml.mirror_site import KIND, SECOND, YES, MirrorSite

NODE_LOGS = ("journal.log", "console.log", "var-log/pacemaker/pacemaker.log")
# Reading the status slows a takeover down on these machines, so a comparison of times does it only in a long outage.
UNDISTURBED_SECONDS = 20
# How many batches the workers have taken. They inherit it.
TAKEN = multiprocessing.get_context("fork").Value("i")


@dataclasses.dataclass(frozen=True)
class Options:  # pylint: disable=too-many-instance-attributes  # Each is an option.
    """What the command line says about the sites."""

    work: pathlib.Path
    made: image.Image
    stage: pathlib.Path | None
    tolerate: str
    results_file: pathlib.Path | None
    device: str
    disks: pathlib.Path | None  # keeps the set-ups for later runs
    product: str = Systole.name  # for the results and the logs
    status_after: float = outcome.GAP_SECONDS  # how long an outage lasts before the status is read

    @contextlib.contextmanager
    def new_site(self) -> Iterator[MirrorSite]:
        """A process has one site at a time."""
        with MirrorSite.of_image(f"days-{os.getpid()}", self.made, self.stage) as site:
            if self.device in WITH_WITNESS:
                site.add_witness(has_power_device=self.device == WITNESS_AND_IPMI)
            yield site


@contextlib.contextmanager
def logging(site: MirrorSite, work: pathlib.Path, name: str, product: str = Systole.name) -> Iterator[list[str]]:
    """At the end, saves the texts of the yielded list, and all that the nodes and their kernels have logged since."""
    files = [node.directory / file for node in site.nodes for file in NODE_LOGS]
    offsets = {file: file.stat().st_size for file in files if file.exists()}
    texts: list[str] = []
    try:
        yield texts
    finally:
        texts += [f"== {file.relative_to(site.directory)}\n"
                  f"{file.read_bytes()[offsets.get(file, 0):].decode(errors='replace')}"
                  for file in files if file.exists()]
        (work / LOGS / f"{product}-{name}.log").write_text("\n\n".join(texts))


def divide(days: Sequence[Day]) -> list[list[Day]]:
    """The batches, with the longest first, and those last after which a site must boot again.

    The days of one seed with two mirrors share the set-up of the second."""
    batches: dict[object, list[Day]] = {}
    for day in days:
        batches.setdefault(day.seed if day.row.mirrors == 2 else day, []).append(day)
    return sorted(batches.values(), key=lambda batch: (
        batch[0].row.leaves_damage, -sum((day.length or day.row.patience / 2) + day.row.watch for day in batch)))


def clean_up(site: MirrorSite) -> bool:
    """Makes the cluster forget the previous day. Returns whether the site is ready."""
    if not site.is_whole():
        return False
    site.nodes[0].ask(f"systole cleanup {YES}; stonith_admin --cleanup --history '*'", timeout=60)
    return trial.becomes_true(site.is_ready, 30)


@dataclasses.dataclass
class Worker:
    """Takes batches until none is left."""

    options: Options
    disks: pathlib.Path
    batches: list[list[Day]]
    mirrors: int = 0  # how many the site has; 0 if it must boot from the saved disks
    results: list[saved.Result] = dataclasses.field(default_factory=list)
    errors: list[str] = dataclasses.field(default_factory=list)

    def days(self) -> Iterator[Day]:
        """The days that no other worker has taken."""
        while True:
            with TAKEN.get_lock():
                number, TAKEN.value = TAKEN.value, TAKEN.value + 1
            if number >= len(self.batches):
                return
            yield from self.batches[number]

    def prepare(self, site: MirrorSite, day: Day) -> Day:
        """Returns the day with the nodes' real roles: after the first day, the service stays where it is to save time."""
        if not 0 < self.mirrors <= day.row.mirrors or not clean_up(site):
            site.restore(self.disks)
            self.mirrors = 1
        if not self.results:
            site.place(site.node(day.serving))
        if self.mirrors < day.row.mirrors:
            site.add_second_mirror()
        primary, standby = site.roles()
        if day.row.mirrors == 2:
            site.place(standby, SECOND)
        return day.served_by(primary.name)

    def run_day(self, site: MirrorSite, day: Day) -> str:
        """Records and prints the result. Returns the text for the log."""
        began = time.monotonic()
        day = self.prepare(site, day)
        seen = trial.observe(site, day, self.options.status_after)
        result = saved.Result(self.options.product, day,
                              outcome.judge(seen, day.victims if day.row.fault is faults.hang else ()))
        self.mirrors = 0 if day.row.leaves_damage else day.row.mirrors
        self.results.append(result)
        if self.options.results_file:
            saved.append(self.options.results_file, result)
        print(f"{report.line(result)} [took {time.monotonic() - began:.0f} s]", flush=True)
        return f"{report.line(result)}\n{report.timeline(seen)}"

    def run(self) -> "Worker":
        """Fills in the results and errors."""
        with contextlib.ExitStack() as stack:
            site = stack.enter_context(self.options.new_site())
            for day in self.days():
                try:
                    with logging(site, self.options.work, day.label, self.options.product) as texts:
                        texts.append(self.run_day(site, day))
                except SITE_ERRORS as error:
                    self.errors.append(f"{self.options.product} {day.label}: {error}")
                    print(f"ERROR: {self.errors[-1]}", flush=True)
                    # A part of the fault may still be in effect.
                    stack.close()
                    site, self.mirrors = stack.enter_context(self.options.new_site()), 0
        return self


def prepare_worker() -> None:
    """Gives the clients the same share of the processors as a machine."""
    os.setsid()
    machines.prefer(os.getpid())


def make_disks(options: Options, folder: pathlib.Path) -> None:
    """Sets up a site and saves it, unless the folder has one."""
    if (folder / "complete").exists():
        return
    began = time.monotonic()
    with options.new_site() as site, logging(site, options.work, "mirror-set-up", options.product):
        site.set_up(f"--tolerate {options.tolerate}")
        site.save_disks(folder)
    (folder / "complete").touch()
    print(f"The set-up of the mirror took {time.monotonic() - began:.0f} s.", flush=True)


def comparison(options: Options, packages: pathlib.Path) -> list[Options]:
    """The sites with the packages of another folder, and those of `options`. Raises LabError if the folder has none."""
    files = sorted(packages.resolve().glob("systole*.deb"))
    if not files:
        raise labs.LabError(f"no packages in {packages}")
    made = image.install(files, options.work, KIND, report.BASELINE)
    ours = dataclasses.replace(options, status_after=UNDISTURBED_SECONDS)
    return [dataclasses.replace(ours, made=made, stage=None, product=report.BASELINE), ours]


def run_days(options: Options, days: Sequence[Day], jobs: int) -> tuple[list[saved.Result], list[str]]:
    """Returns the results, and the errors of the days that could not be judged."""
    (options.work / LOGS).mkdir(exist_ok=True)
    TAKEN.value = 0
    with tempfile.TemporaryDirectory(prefix="mirror-", dir=options.work) as folder, workers(jobs, prepare_worker) as pool:
        # The disks hold only the differences from one version of the image.
        disks = pathlib.Path(options.disks or folder, f"{options.device}-{options.tolerate}-{options.made.disk.stat().st_mtime}")
        pool.apply(make_disks, (options, disks))
        done = pool.map(Worker.run, [Worker(options, disks, divide(days))] * jobs, chunksize=1)
    return [result for worker in done for result in worker.results], [error for worker in done for error in worker.errors]
