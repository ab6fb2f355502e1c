"""The text of the mirror's results: a line and a timeline for each day, and a table of all days."""

import textwrap
from collections.abc import Sequence

from tests.faults import health, report
from tests.faults.mirror import outcome as outcomes
from tests.faults.outcome import Outcome
from tests.faults.results import Result

# The product's name in the results of the packages that --baseline names.
BASELINE = "baseline"
SPEED_COLUMNS = ("row", "product", "days", "longest silence, s", "command, s", "waiting client told, s after the first commit")
COLUMNS = ("row", "days", "lost commits", report.FALSELY_HEALTHY, "lost, s", "resumed, s", "failovers", "fenced alive",
           "reset", "two writers, s", "status", "person", "")


def lost_commits(days: Sequence[Outcome]) -> str:
    """The sum, if each day has a count."""
    counts = [each.lost_commits for each in days]
    return "unknown" if None in counts else str(sum(counts))


def resumed(days: Sequence[Outcome]) -> str:
    """The time from the start of the fault to the end of the last outage."""
    times = [each.resumed_after for each in days]
    return "never" if None in times else report.spread(times, 1)


def values(days: Sequence[Outcome], field: str) -> list[float]:
    """One figure of the days that have it."""
    return [value for each in days if (value := getattr(each, field)) is not None]


def told(days: Sequence[Outcome]) -> str:
    """When the waiting client's connection ended. A negative time is before the first new commit."""
    times = values(days, "waiter_told_after")
    untold = sum(each.waiter_told_after is None and bool(each.restarts) for each in days)
    return ", ".join(filter(None, [times and report.spread(times, 2), untold and f"never in {untold}"])) or "-"


def line(result: Result) -> str:
    """The line of any day, with the figures that only a mirror has."""
    outcome = result.outcome
    return (f"{'FAILED: ' if outcomes.has_failed(outcome) else ''}{report.line(result)}; lost commits: {lost_commits([outcome])};"
            f" longest silence: {report.spread(values([outcome], 'interrupted'), 2)}; waiting client told: {told([outcome])};"
            f" resumed: {resumed([outcome])}; failovers: {outcome.failovers}; status: {outcome.status or 'not available'}")


def timeline(seen: outcomes.Observations) -> str:
    """Each change that was seen, with the time since the fault."""
    events = [(seen.fault_ended, "the fault has ended"), (seen.day[1], "the day ends"), *seen.notes,
              *health.events(seen.readings), *report.power_events(seen.changes)]
    for mirror, sides in seen.commits.items():
        for number, times in enumerate(sides, 1):
            events += [(begin, f"no commit to {mirror} on the side of node{number} for {end - begin:.1f} s")
                       for begin, end in outcomes.gaps(times, seen.day)]
    return "\n".join(f"{time - seen.day[0]:+6.1f} s: {textwrap.indent(text, ' ' * 12).strip()}" for time, text in sorted(events))


def cells(days: Sequence[Outcome]) -> list[object]:
    """The figures of one row."""
    return [len(days), lost_commits(days), report.most_falsely_healthy(days), report.spread([each.lost for each in days], 1),
            resumed(days), sum(each.failovers for each in days), sum(bool(each.fenced_alive) for each in days),
            sum(bool(each.reset) for each in days),
            max(each.two_holders for each in days), ", ".join(sorted({each.status or "-" for each in days})),
            sum(bool(each.needs_person) for each in days), "**failed**" if any(map(outcomes.has_failed, days)) else ""]


def speed_cells(days: Sequence[Outcome], baseline: Sequence[Outcome]) -> list[object]:
    """The times of one product in one row, with their ratios to those of the baseline."""
    times = (report.compared(values(days, field), values(baseline, field)) for field in ("interrupted", "command_took"))
    return [len(days), *times, told(days)]


def table(results: Sequence[Result]) -> str:
    """Two Markdown tables: the harm in each row, and the times beside those of the baseline. It is empty without results."""
    groups: dict[tuple[str, str], list[Outcome]] = {}
    for result in sorted(results, key=lambda each: (each.day.name, each.product)):
        groups.setdefault((result.day.name, result.product), []).append(result.outcome)
    harm = [(name, *map(str, cells(days))) for (name, product), days in groups.items() if product != BASELINE]
    speed = [(name, product, *map(str, speed_cells(days, [] if product == BASELINE else groups.get((name, BASELINE), []))))
             for (name, product), days in groups.items()]
    return f"{report.markdown([COLUMNS, *harm])}\n\n{report.markdown([SPEED_COLUMNS, *speed])}" if groups else ""
