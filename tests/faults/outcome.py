"""Turns the observations of a day into its outcome. Nothing here touches a machine."""

import dataclasses
import itertools
import math
from collections.abc import Callable, Mapping, Sequence

from tests.faults import connections, health
from tests.faults.client import Sample
from tests.faults.rows import Day
from tests.faults.server import Change, State

# The client counts as served when one process has answered all its requests for so long.
STEADY_SECONDS = 3


@dataclasses.dataclass(frozen=True)
class Observations:  # pylint: disable=too-many-instance-attributes  # Each has another source.
    """What the client, the kernels and the power switch saw from the start of the fault on."""

    began: float
    samples: Sequence[Sample]
    changes: Sequence[Change]
    states: Mapping[str, State]  # of each node at the end
    stopped_managers: Sequence[str]  # the running nodes on which systemd no longer runs the product
    ended: float | None = None  # when the fault ended, unless it lasts
    process: str = ""  # the id of the process that answered before the fault, if the page has it
    readings: Sequence[health.Reading] | None = None  # None if the product is not asked for its health
    open_clients: connections.Log = dataclasses.field(default_factory=connections.Log)
    has_split: bool | None = None  # whether Corosync's members have changed; None if it was not asked


@dataclasses.dataclass(frozen=True)
class Outcome:  # pylint: disable=too-many-instance-attributes  # These are the columns of the report.
    """The harm of a day. All times are seconds."""

    lost: float
    moved_after: float | None  # until the node that was idle has the address
    answered_after: float | None  # until its first answer
    fenced_alive: list[str]
    two_holders: float
    served_by: str | None  # at the end
    both_off: bool  # at the end
    needs_person: str | None  # the reason
    restarted_healthy: bool = False  # more new processes answered than the fault made necessary
    back_after: float | None = None  # from the end of the fault until no request fails any more
    falsely_healthy: float | None = None  # the status said "healthy" while the client was not served; None if not measured
    reset: list[str] = dataclasses.field(default_factory=list)  # the nodes that have reset themselves
    restarts: int | None = None  # how many new processes answered; None if not measured
    has_split: bool | None = None  # Corosync's members have changed; None if not measured
    fault_seconds: float | None = None  # as measured; None if the fault lasts
    # For each client with an open connection, the time from the start of the fault until that broke; None if it did not.
    broken_after: dict[str, float | None] = dataclasses.field(default_factory=dict)
    sender_answered_after: float | None = None  # as answered_after, for the client that sends on an open connection
    # Only the days of a mirror have the rest.
    lost_commits: int | None = None  # None if a database could not be read
    resumed_after: float | None = None  # from the start of the fault to the end of the last outage; None if that did not end
    failovers: int = 0
    interrupted: float | None = None  # the longest time between two commits, however short
    waiter_told_after: float | None = None  # from the end of that time until the waiting client's connection ended, if it did
    command_took: float | None = None  # of a planned move
    status: str | None = None  # the health before a person acts or a lasting fault ends
    findings: list[str] = dataclasses.field(default_factory=list)  # what went wrong between the steps of the fault


def reset_delay(seen: Outcome, client: str) -> float | None:
    """From the first answer of the other node until this client's connection broke. None if either did not happen."""
    broken = seen.broken_after.get(client)
    return None if broken is None or seen.answered_after is None else broken - seen.answered_after


def steady_server(samples: Sequence[Sample]) -> str | None:
    """The node that has answered all recent requests, if there is one. The samples are in the order of their ends."""
    recent = itertools.takewhile(lambda sample: sample.ended >= samples[-1].ended - STEADY_SECONDS, reversed(samples))
    servers = {(sample.served_by, sample.process) for sample in recent}
    return servers.pop()[0] if len(servers) == 1 else None


def periods_with(samples: Sequence[Sample], condition: Callable[[Sample], bool]) -> list[health.Period]:
    """Each sample stands for the time until the next one, so a client that is late does not shorten an outage."""
    ordered = sorted(samples, key=lambda sample: sample.sent)
    return [(sample.sent, following.sent) for sample, following in itertools.pairwise(ordered) if condition(sample)]


def reason_for_person(day: Day, seen: Observations) -> str | None:
    """What is left for a person to repair, apart from the fault itself."""
    still_faulty = set(day.victims) - set(day.recovering)
    fenced = {change.node for change in seen.changes if change.is_fencing}
    if steady_server(seen.samples) is None:
        return "the client is not served"
    if len(seen.samples[-1].holders) > 1:
        return "both nodes hold the address"
    for node, state in seen.states.items():
        if state is State.OFF and node in fenced:
            return f"{node} stays off"
        if node in seen.stopped_managers and node not in still_faulty:
            return f"the cluster manager of {node} has stopped"
    return None


def restarts(day: Day, seen: Observations) -> int:
    """How many processes have answered besides the one from before the fault."""
    return len({(sample.served_by, sample.process) for sample in seen.samples if sample.process} - {(day.serving, seen.process)})


def back_after(seen: Observations) -> float | None:
    """The time from the end of the fault to the answer that follows the last failure. None if either is missing."""
    if seen.ended is None or steady_server(seen.samples) is None:
        return None
    last_failure = max((sample.sent for sample in seen.samples if sample.served_by is None), default=-math.inf)
    return max(0, min(sample.ended for sample in seen.samples if sample.sent > last_failure) - seen.ended)


def judge(day: Day, seen: Observations) -> Outcome:
    """A fenced node counts as alive unless it was hung."""
    moved = (sample.sent - seen.began for sample in seen.samples if set(sample.holders) - {day.serving})
    answered = (sample.ended - seen.began for sample in seen.samples if sample.served_by not in (None, day.serving))
    sender_answered = (time - seen.began for time, node in seen.open_clients.answers if node != day.serving)
    outages = periods_with(seen.samples, lambda sample: sample.served_by is None)
    return Outcome(lost=health.seconds(outages),
                   moved_after=min(moved, default=None), answered_after=min(answered, default=None),
                   fenced_alive=[change.node for change in seen.changes if change.is_fencing and change.before is not State.HUNG],
                   two_holders=health.seconds(periods_with(seen.samples, lambda sample: len(sample.holders) > 1)),
                   served_by=steady_server(seen.samples),
                   both_off=all(state is State.OFF for state in seen.states.values()),
                   needs_person=reason_for_person(day, seen),
                   restarted_healthy=bool(day.row.layout) and restarts(day, seen) > day.row.necessary_restarts,
                   back_after=back_after(seen), reset=[change.node for change in seen.changes if change.is_reset],
                   restarts=restarts(day, seen) if seen.process else None,
                   has_split=seen.has_split, fault_seconds=None if seen.ended is None else seen.ended - seen.began,
                   broken_after={name: time and time - seen.began for name, time in seen.open_clients.broken.items()},
                   sender_answered_after=min(sender_answered, default=None),
                   falsely_healthy=None if seen.readings is None else health.falsely_healthy(outages, seen.readings))
