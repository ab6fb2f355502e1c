"""Turns the observations of a mirror's day into its outcome. Nothing here touches a machine."""

import dataclasses
import itertools
from collections.abc import Iterable, Mapping, Sequence

from tests.faults import health
from tests.faults.health import Period
from tests.faults.outcome import Outcome
from tests.faults.server import Change, State

# A shorter time between two commits is a slow answer, and no outage.
GAP_SECONDS = 3
MOST_FALSELY_HEALTHY_SECONDS = 30


@dataclasses.dataclass(frozen=True)
class Observations:  # pylint: disable=too-many-instance-attributes  # Each has another source.
    """What the clients, the kernels and the person saw, with times of the monotonic clock."""

    day: Period  # from the start of the fault until the mirrors are whole again or given up
    fault_ended: float
    commits: Mapping[str, Sequence[Sequence[float]]]  # for each mirror, the times of the client on each side
    lost_commits: int | None  # None if a database could not be read at the end
    readings: Sequence[health.Reading] = ()
    changes: Sequence[Change] = ()
    apart: Period | None = None  # when each client reached only its own node
    promotions: int = 0
    served_by: str | None = None
    both_off: bool = False
    status: str | None = None
    needs_person: str | None = None
    notes: Sequence[tuple[float, str]] = ()
    restarts: int | None = None
    findings: Sequence[str] = ()
    waiter_ended: float | None = None  # when the client that waits for a reply lost its connection
    command_took: float | None = None


def gaps(times: Iterable[float], period: Period) -> list[Period]:
    """The outages within a period, including those at its ends."""
    begin, end = period
    borders = [begin, *sorted(time for time in times if begin < time < end), end]
    return [(earlier, later) for earlier, later in itertools.pairwise(borders) if later - earlier > GAP_SECONDS]


def outages(seen: Observations) -> list[Period]:
    """The periods in which some mirror served neither of its clients."""
    return health.merged(gap for sides in seen.commits.values() for gap in gaps(itertools.chain(*sides), seen.day))


def longest_silence(seen: Observations) -> Period:
    """The longest time without a commit to the first mirror. A planned move can be too short to count as an outage."""
    begin, end = seen.day
    times = sorted(time for time in itertools.chain(*next(iter(seen.commits.values()))) if begin < time < end)
    return max(itertools.pairwise([begin, *times, end]), key=lambda period: period[1] - period[0])


def two_writers(seen: Observations) -> int:
    """In how many seconds of a split one mirror acknowledged commits on both sides."""
    if seen.apart is None:
        return 0
    # A client notes a commit a moment after the answer.
    begin, end = seen.apart[0] + 1, seen.apart[1]
    return max(len(set.intersection(*({int(time) for time in side if begin < time < end} for side in sides)))
               for sides in seen.commits.values())


def judge(seen: Observations, hung: Sequence[str] = ()) -> Outcome:
    """`hung` has the nodes that would not have run again."""
    periods, (began, ended) = outages(seen), seen.day
    resumed = periods[-1][1] if periods else began
    silent_from, silent_until = longest_silence(seen)
    return Outcome(lost=health.seconds(periods), moved_after=None, answered_after=None,
                   fenced_alive=[change.node for change in seen.changes
                                 if change.is_fencing and not (change.node in hung and change.before is State.PAUSED)],
                   two_holders=two_writers(seen), served_by=seen.served_by, both_off=seen.both_off,
                   needs_person=seen.needs_person, falsely_healthy=health.falsely_healthy(periods, seen.readings),
                   lost_commits=seen.lost_commits, resumed_after=resumed - began if resumed < ended else None,
                   failovers=seen.promotions, status=seen.status, restarts=seen.restarts, findings=list(seen.findings),
                   interrupted=silent_until - silent_from, command_took=seen.command_took,
                   waiter_told_after=None if seen.waiter_ended is None else seen.waiter_ended - silent_until,
                   reset=[change.node for change in seen.changes if change.is_reset])


def has_failed(outcome: Outcome) -> bool:
    """Commits that cannot be read count as lost."""
    return outcome.lost_commits != 0 or (outcome.falsely_healthy or 0) > MOST_FALSELY_HEALTHY_SECONDS
