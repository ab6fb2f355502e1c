"""What Systole must achieve on a day with a witness, or with a fault that it tolerates. Nothing here touches a machine."""

import dataclasses
import itertools
import statistics
from collections.abc import Callable, Iterator, Sequence

from tests.faults import report
from tests.faults.managers import Keepalived, Systole
from tests.faults.outcome import Outcome, reset_delay
from tests.faults.results import Result
from tests.faults.rows import ABOVE, GROUPS, PROMISED_SHARE, Day

# By the tolerance in seconds. keepalived always has its default timers.
MOST_TIMES_KEEPALIVED = {3: 1.1, 1: 0.5}
MOST_RESET_DELAY = 0.5
DEATHS = GROUPS["deaths"]
HARMLESS = ("switch-restart", "long-switch-restart", "pause-both", "long-pause", "witness-lost")


def among(*names: str) -> Callable[[Day], bool]:
    """Chooses these rows, with and without a mirror."""
    return lambda day: day.name.removeprefix("mirror-") in names


def is_tolerated(day: Day) -> bool:
    """Whether the promise of the tolerance covers the fault."""
    return day.row.is_tolerated or (day.name in ("pause-one", "silence-2") and day.length <= PROMISED_SHARE * day.tolerance)


def is_above(victims: str) -> Callable[[Day], bool]:
    """Chooses the faults of this node that just exceed the tolerance."""
    return lambda day: day.name in ABOVE and day.row.victims == victims


def are_all_reset(seen: Outcome) -> bool:
    """Whether each client with an open connection has learnt of the failover in time."""
    delays = [reset_delay(seen, client) for client in seen.broken_after]
    return all(delay is not None and delay <= MOST_RESET_DELAY for delay in delays)


# Each claim has the days to which it applies, and its test.
CLAIMS: dict[str, tuple[Callable[[Day], bool], Callable[[Outcome], bool]]] = {
    "no person is needed": (among(*DEATHS, *HARMLESS, "power-off", "idle-cable", "split", "pause-one", "reboot", "one-returns",
                                  "witness-lost-reboot", "standby-plug", "primary-resumes", "guard-killed", "corosync-dead",
                                  "stale-returns", *ABOVE), lambda seen: not seen.needs_person),
    "nobody is reset": (lambda day: among(*HARMLESS, "witness-lost-reboot")(day) or is_tolerated(day),
                        lambda seen: not seen.reset and not seen.fenced_alive),
    "the same process answers": (lambda day: among(*HARMLESS)(day) or is_tolerated(day) or is_above("idle")(day),
                                 lambda seen: seen.served_by is not None and seen.restarts == 0),
    "nothing moves, and no connection breaks": (is_tolerated,
                                                lambda seen: seen.moved_after is None and not any(seen.broken_after.values())),
    "Corosync keeps its members": (lambda day: day.row.is_tolerated, lambda seen: seen.has_split is False),
    "the client loses no time": (lambda day: among("witness-lost")(day) or day.row.is_unnoticed or is_above("idle")(day),
                                 lambda seen: not seen.lost),
    "the other node takes over, and the first resets itself": (
        is_above("serving"), lambda seen: seen.answered_after is not None and len(seen.reset + seen.fenced_alive) == 1),
    f"open connections are reset within {MOST_RESET_DELAY} s of the first answer": (
        lambda day: day.name in DEATHS or is_above("serving")(day), are_all_reset),
    "the winner's service starts once": (among("primary-resumes"), lambda seen: seen.restarts == 1 and not seen.findings),
    "nobody takes over": (among("witness-wiped"), lambda seen: not seen.failovers),
    "the stale copy waits and says why": (among("stale-returns"), lambda seen: not seen.findings),
}


@dataclasses.dataclass(frozen=True)
class Verdict:
    """Whether a claim holds on all days of a row."""

    row: str
    tolerance: float
    claim: str
    holds: bool
    evidence: str


def speed(row: str, ours: Sequence[Result], theirs: Sequence[Result]) -> Verdict:
    """Compares the medians of the times until the other node answers."""
    times, reference = ([each.outcome.answered_after for each in days] for days in (ours, theirs))
    tolerance = ours[0].day.tolerance
    most = MOST_TIMES_KEEPALIVED[tolerance]
    holds = None not in times + reference and statistics.median(times) <= most * statistics.median(reference)
    return Verdict(row, tolerance, f"it answers within {most} times keepalived's time", holds, report.compared(times, reference))


def judge_row(ours: Sequence[Result], theirs: Sequence[Result]) -> Iterator[Verdict]:
    """The verdicts on the days of one row with one device and tolerance. `theirs` are the days of keepalived in that row."""
    row, tolerance = ours[0].day.name, ours[0].day.tolerance
    for claim, (applies, holds) in CLAIMS.items():
        if days := [each for each in ours if applies(each.day)]:
            failed = [f"; not with seed {each.day.seed}" for each in days if not holds(each.outcome)]
            yield Verdict(row, tolerance, claim, not failed, f"{len(days) - len(failed)} of {len(days)} days{''.join(failed)}")
    if row in DEATHS and theirs and tolerance in MOST_TIMES_KEEPALIVED:
        yield speed(row, ours, theirs)


def judge(results: Sequence[Result]) -> list[Verdict]:
    """The verdicts on all days with a witness or a tolerated fault."""
    def key(result: Result) -> tuple[str, str, float]:
        return result.day.name, result.day.device, result.day.tolerance

    ours = [each for each in results if each.product == Systole.name and (each.day.has_witness or each.day.row.is_tolerated)]
    theirs = [each for each in results if each.product == Keepalived.name]
    return [verdict for (row, device, _), days in itertools.groupby(sorted(ours, key=key), key)
            for verdict in judge_row(list(days), [each for each in theirs if key(each)[:2] == (row, device)])]


def table(results: Sequence[Result]) -> str:
    """A Markdown table of the verdicts. It is empty if there is none."""
    lines = [(each.row, f"{each.tolerance:g} s", each.claim, each.evidence, "" if each.holds else "**failed**")
             for each in judge(results)]
    return report.markdown([("row", "tolerance", "verdict", "result", ""), *lines]) if lines else ""
