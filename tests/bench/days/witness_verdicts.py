"""What Systole must achieve on a day with a witness. Nothing here touches a machine."""

import dataclasses
import itertools
import statistics
from collections.abc import Callable, Iterator, Sequence

from tests.bench.days import report
from tests.bench.days.managers import Keepalived, Systole
from tests.bench.days.outcome import Outcome
from tests.bench.days.results import Result
from tests.bench.days.rows import Day

MOST_TIMES_KEEPALIVED = 4
DEATHS = ("hang", "pulled-plug", "serving-cable")
HARMLESS = ("switch-restart", "long-switch-restart", "pause-both", "long-pause", "witness-lost")


def among(*names: str) -> Callable[[Day], bool]:
    """Chooses these rows, with and without a mirror."""
    return lambda day: day.name.removeprefix("mirror-") in names


# Each claim has the days to which it applies, and its test.
CLAIMS: dict[str, tuple[Callable[[Day], bool], Callable[[Outcome], bool]]] = {
    "no person is needed": (among(*DEATHS, *HARMLESS, "power-off", "idle-cable", "split", "pause-one", "reboot", "one-returns",
                                  "witness-lost-reboot", "standby-plug", "primary-resumes", "guard-killed", "corosync-dead",
                                  "stale-returns"), lambda seen: not seen.needs_person),
    "nobody is reset": (among(*HARMLESS, "witness-lost-reboot"), lambda seen: not seen.reset and not seen.fenced_alive),
    "the same process answers": (among(*HARMLESS), lambda seen: seen.served_by is not None and seen.restarts == 0),
    "the client loses no time": (lambda day: among("witness-lost")(day) or day.row.is_unnoticed, lambda seen: not seen.lost),
    "the winner's service starts once": (among("primary-resumes"), lambda seen: seen.restarts == 1 and not seen.findings),
    "nobody takes over": (among("witness-wiped"), lambda seen: not seen.failovers),
    "the stale copy waits and says why": (among("stale-returns"), lambda seen: not seen.findings),
}


@dataclasses.dataclass(frozen=True)
class Verdict:
    """Whether a claim holds on all days of a row."""

    row: str
    claim: str
    holds: bool
    evidence: str


def speed(row: str, ours: Sequence[Result], theirs: Sequence[Result]) -> Verdict:
    """Compares the medians of the times until the other node answers."""
    times, reference = ([each.outcome.answered_after for each in days] for days in (ours, theirs))
    holds = None not in times + reference and statistics.median(times) <= MOST_TIMES_KEEPALIVED * statistics.median(reference)
    return Verdict(row, f"it answers within {MOST_TIMES_KEEPALIVED} times keepalived's time", holds,
                   report.compared(times, reference))


def judge_row(row: str, results: Sequence[Result]) -> Iterator[Verdict]:
    """The verdicts on the days of one row with one device."""
    ours, theirs = ([each for each in results if each.product == name] for name in (Systole.name, Keepalived.name))
    for claim, (applies, holds) in CLAIMS.items():
        if days := [each for each in ours if applies(each.day)]:
            failed = [f"; not with seed {each.day.seed}" for each in days if not holds(each.outcome)]
            yield Verdict(row, claim, not failed, f"{len(days) - len(failed)} of {len(days)} days{''.join(failed)}")
    if row in DEATHS and ours and theirs:
        yield speed(row, ours, theirs)


def judge(results: Sequence[Result]) -> list[Verdict]:
    """The verdicts on all days with a witness."""
    def key(result: Result) -> tuple[str, str]:
        return result.day.name, result.day.device

    groups = itertools.groupby(sorted((each for each in results if each.day.has_witness), key=key), key)
    return [verdict for (row, _), days in groups for verdict in judge_row(row, list(days))]


def table(results: Sequence[Result]) -> str:
    """A Markdown table of the verdicts. It is empty if there is none."""
    lines = [(each.row, each.claim, each.evidence, "" if each.holds else "**failed**") for each in judge(results)]
    return report.markdown([("row", "verdict", "result", ""), *lines]) if lines else ""
