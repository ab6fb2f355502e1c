"""The text of the mirror's results: a line and a timeline for each day, and a table of all days."""

import itertools
import textwrap
from collections.abc import Sequence

from tests.bench.days import health, report
from tests.bench.days.mirror import outcome as outcomes
from tests.bench.days.outcome import Outcome
from tests.bench.days.results import Result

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


def line(result: Result) -> str:
    """The line of any day, with the figures that only a mirror has."""
    outcome = result.outcome
    return (f"{'FAILED: ' if outcomes.has_failed(outcome) else ''}{report.line(result)}; lost commits: {lost_commits([outcome])};"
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


def table(results: Sequence[Result]) -> str:
    """A Markdown table with a line for each row. It is empty without results."""
    groups = itertools.groupby(sorted(results, key=lambda each: each.day.name), lambda each: each.day.name)
    lines = [(name, *map(str, cells([each.outcome for each in days]))) for name, days in groups]
    return report.markdown([COLUMNS, *lines]) if lines else ""
