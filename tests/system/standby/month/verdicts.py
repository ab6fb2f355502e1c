"""What happened in the month, and whether it meets the targets. Nothing here touches a machine."""

import dataclasses
import math
from collections.abc import Iterable, Sequence

# Every job of the month is due at each full minute.
PERIOD = 60
# After an outage, a job has so long to make up for its due time.
LATE_SECONDS = 30
STEPS_FOR_EACH_COMMAND = 10


@dataclasses.dataclass
class Run:
    """One start of a job."""

    job: str
    node: str
    time: float
    has_succeeded: bool = False


@dataclasses.dataclass(frozen=True)
class Span:
    """A part of the wall clock's time."""

    begin: float
    end: float

    def __contains__(self, time: float) -> bool:
        return self.begin <= time < self.end

    def due_times(self) -> range:
        """The full minutes in it."""
        return range(math.ceil(self.begin / PERIOD) * PERIOD, math.ceil(self.end), PERIOD)


def parse_runs(tally: str) -> list[Run]:
    """Each line is "TIME NODE JOB" for a start, or has the further word "done" for a success."""
    runs: list[Run] = []
    latest: dict[tuple[str, str], Run] = {}
    for when, node, job, *done in map(str.split, tally.splitlines()):
        if not done:
            latest[node, job] = Run(job, node, float(when))
            runs.append(latest[node, job])
        elif (node, job) in latest:
            latest[node, job].has_succeeded = True
    return runs


def job_faults(job: str, runs: Iterable[Run], span: Span, outages: Sequence[Span], excused: Sequence[Span]) -> list[str]:
    """Judges the due times and the runs in `span`.

    A job that is due in one of the `outages` must run after it, but only once for all its due times. While a job is `excused`,
    it may also fail or be skipped. Nothing lets it run twice."""
    served: dict[int, Run] = {}
    faults = []
    for run in (each for each in runs if each.job == job):
        late = [due for each in (*outages, *excused) for due in each.due_times() if due <= run.time < each.end + LATE_SECONDS]
        own = int(run.time // PERIOD * PERIOD)
        if free := [due for due in (own, *reversed(late)) if due not in served]:
            served[free[0]] = run
        elif run.time in span:
            faults.append(f"{job} ran on {served[own].node} and again on {run.node}")
    for due in span.due_times():
        if any(due in each for each in excused):
            continue
        if due in served and not served[due].has_succeeded:
            faults.append(f"{job} failed on {served[due].node}")
        elif due not in served and not any(due in each and due + PERIOD in each for each in outages):
            faults.append(f"{job} did not run" + (" after the outage" if any(due in each for each in outages) else ""))
    return list(dict.fromkeys(faults))


@dataclasses.dataclass
class Outcome:
    """The result of one step."""

    name: str
    counts: bool = True  # it is a step of the month, and not the set-up
    seconds: float = 0  # from the last change until the status was quiet, with the repairs
    commands: list[str] = dataclasses.field(default_factory=list)  # the repairs that were typed
    false_alarms: list[str] = dataclasses.field(default_factory=list)
    faults: list[str] = dataclasses.field(default_factory=list)  # of the status, the clients and the jobs


def missed_targets(outcomes: Sequence[Outcome], is_whole_month: bool) -> list[str]:
    """One sentence for each. A choice of steps says nothing about the share that needs a command."""
    missed = [f"{each.name}: {text}" for each in outcomes
              for text in (*each.faults, *(f"false alarm {alarm}" for alarm in each.false_alarms))]
    steps = [each for each in outcomes if each.counts]
    with_command = [each.name for each in steps if each.commands]
    if is_whole_month and len(with_command) * STEPS_FOR_EACH_COMMAND > len(steps):
        missed.append(f"{len(with_command)} of {len(steps)} steps needed a command: {', '.join(with_command)}")
    return missed


def table(outcomes: Sequence[Outcome]) -> str:
    """The outcomes in Markdown."""
    return "\n".join([
        "| step | quiet after | commands | false alarms | clients and jobs |", "|---|---|---|---|---|",
        *(f"| {each.name} | {each.seconds:.0f} s | {len(each.commands)} | {len(each.false_alarms)} "
          f"| {'; '.join(each.faults) or 'good'} |" for each in outcomes)])
