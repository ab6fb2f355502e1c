"""The text of the results: a line and a timeline for each day, and a table of all days."""

import itertools
import statistics
from collections.abc import Iterator, Sequence

from tests.faults import connections, health
from tests.faults.managers import Keepalived, Systole
from tests.faults.outcome import Observations, Outcome, reset_delay
from tests.faults.results import Result
from tests.faults.server import Change
from tests.faults.site import IPMI

FALSELY_HEALTHY = "falsely healthy, s"
COLUMNS = ("row", "product", "days", "lost, s", "moved, s", "answered, s", "sender answered, s", "fenced alive", "reset",
           "both off", "two holders, s", "person", FALSELY_HEALTHY)
CLIENT_COLUMNS = ("row", "product", "client", "failovers", "not reset", "reset, s", "after the first answer, s")


def product_of(result: Result) -> str:
    """The product, with its tolerance if it has one."""
    return result.product if result.product == Keepalived.name else f"{result.product} {result.day.tolerance:g} s"


def line(result: Result) -> str:
    """The values that were drawn, and the outcome."""
    day, outcome = result.day, result.outcome
    length = "" if day.length is None else f" for {day.length:.1f} s"
    if day.row.follows_tolerance:
        length = f" for {day.length:.2f} s, measured {outcome.fault_seconds:.2f} s"
    if day.row.stagger:
        length += f" plus {', '.join(f'{delay:.1f}' for delay in day.delays.values())} s"
    product = product_of(result) + ("" if day.device == IPMI or result.product != Systole.name else f" with {day.device}")
    facts = [f"lost {outcome.lost:.1f} s",
             outcome.moved_after is not None and f"moved after {outcome.moved_after:.2f} s",
             outcome.answered_after is not None and f"answered after {outcome.answered_after:.2f} s",
             *(f"the {name} connection broke after {after:.2f} s" if after else
               outcome.answered_after is not None and f"the {name} connection stays open"
               for name, after in outcome.broken_after.items()),
             outcome.has_split and "Corosync's members changed",
             outcome.fenced_alive and f"fenced alive: {' '.join(outcome.fenced_alive)}",
             outcome.reset and f"reset: {' '.join(outcome.reset)}",
             outcome.served_by and outcome.restarts == 0 and "the same process answers",
             *outcome.findings,
             outcome.restarted_healthy and "the healthy service was restarted",
             outcome.two_holders and f"two holders for {outcome.two_holders:.1f} s",
             outcome.falsely_healthy and f"falsely healthy for {outcome.falsely_healthy:.1f} s",
             outcome.both_off and "BOTH OFF",
             outcome.served_by and f"{outcome.served_by} serves",
             outcome.needs_person and f"needs a person: {outcome.needs_person}"]
    return (f"{product} {day.name} seed {day.seed} (service on {day.serving}, fault on {' '.join(day.victims)}{length}, "
            f"power-off {day.power_off:.1f} s): {'; '.join(filter(None, facts))}")


def power_events(changes: Sequence[Change]) -> list[tuple[float, str]]:
    """The time and the text of each change."""
    return [(change.time, f"{change.node} resets itself" if change.is_reset
             else f"{change.node} is {'fenced' if change.is_fencing else change.after.value}") for change in changes]


def timeline(seen: Observations) -> str:
    """Each change that was seen, with the monotonic time that the journals have too, and the time since the fault."""
    events = [(seen.began, "the fault begins")] + ([(seen.ended, "the fault ends")] if seen.ended else [])
    events += power_events(seen.changes) + health.events(seen.readings or [])
    events += [(time, f"the {name} connection breaks") for name, time in seen.open_clients.broken.items() if time]
    ordered = sorted(seen.samples, key=lambda sample: sample.sent)
    for _, samples in itertools.groupby(ordered, lambda sample: (sample.served_by, sample.process, sample.holders)):
        first = next(samples)
        server = f"process {first.process} on {first.served_by}" if first.process else first.served_by or "nobody"
        events.append((first.sent, f"{server} answers; the address is on {' '.join(first.holders) or 'no node'}"))
    return "\n".join(f"[{time:12.6f}] {time - seen.began:+6.1f} s: {text}" for time, text in sorted(events))


def spread(values: Sequence[float], digits: int) -> str:
    """The median, and the range if there are several values."""
    if not values:
        return "-"
    extremes = f" ({min(values):.{digits}f} to {max(values):.{digits}f})" if len(values) > 1 else ""
    return f"{statistics.median(values):.{digits}f}{extremes}"


def compared(times: Sequence[float | None], reference: Sequence[float | None]) -> str:
    """The spread of the times. The ratio of the medians follows if both sides have a time for every day."""
    text = spread([time for time in times if time is not None], 2)
    if not reference or None in [*times, *reference] or not statistics.median(reference):
        return text
    return f"{text}, {statistics.median(times) / statistics.median(reference):.2f}x"


def most_falsely_healthy(outcomes: Sequence[Outcome]) -> str:
    """The figure of the worst day that has one."""
    times = [each.falsely_healthy for each in outcomes if each.falsely_healthy is not None]
    return f"{max(times):.1f}" if times else "-"


def cells(outcomes: Sequence[Outcome], keepalived: Sequence[Outcome]) -> list[object]:
    """The figures of one product in one row."""
    return [len(outcomes), *(compared([getattr(each, field) for each in outcomes], [getattr(each, field) for each in keepalived])
                             for field in ("lost", "moved_after", "answered_after", "sender_answered_after")),
            sum(bool(each.fenced_alive) for each in outcomes), sum(bool(each.reset) for each in outcomes),
            sum(each.both_off for each in outcomes),
            f"{max(each.two_holders for each in outcomes):.1f}", sum(bool(each.needs_person) for each in outcomes),
            most_falsely_healthy(outcomes)]


def beside_keepalived(results: Sequence[Result]) -> Iterator[tuple[str, str, list[Outcome], list[Outcome]]]:
    """Yields each row and product with its outcomes, and with those of keepalived in the same faults."""
    def key(result: Result) -> tuple[str, str]:
        return result.day.name, product_of(result)

    for (name, product), group in itertools.groupby(sorted(results, key=key), key):
        own = list(group)
        day = own[0].day
        has_other_lengths = day.row.follows_tolerance and day.other_tolerance
        yield name, product, [each.outcome for each in own], [
            each.outcome for each in results if key(each) == (name, Keepalived.name) and not has_other_lengths]


def table(results: Sequence[Result]) -> str:
    """A Markdown table with a line for each row, product and tolerance. It is empty without results."""
    lines = [(name, product, *map(str, cells(*outcomes))) for name, product, *outcomes in beside_keepalived(results)]
    return markdown([COLUMNS, *lines]) if lines else ""


def client_table(results: Sequence[Result]) -> str:
    """A Markdown table of when the open connections broke in a failover. It is empty if there was none."""
    def failovers(outcomes: Sequence[Outcome], client: str) -> list[Outcome]:
        return [each for each in outcomes if each.answered_after is not None and client in each.broken_after]

    lines = []
    for name, product, outcomes, keepalived in beside_keepalived(results):
        for client in (connections.SENDING, connections.WAITING, connections.IDLE):
            if own := failovers(outcomes, client):
                times, reference = ([each.broken_after[client] for each in days] for days in (own, failovers(keepalived, client)))
                delays = [delay for each in own if (delay := reset_delay(each, client)) is not None]
                lines.append((name, product, "the last idle" if client == connections.IDLE else client, str(len(own)),
                              str(times.count(None)), compared(times, reference), spread(delays, 2)))
    return markdown([CLIENT_COLUMNS, *lines]) if lines else ""


def markdown(lines: Sequence[Sequence[str]]) -> str:
    """A table whose first line is the heading."""
    widths = [max(3, *map(len, column)) for column in zip(*lines)]
    ruled = [lines[0], ["-" * width for width in widths], *lines[1:]]
    return "\n".join(f"| {' | '.join(map(str.ljust, each, widths))} |" for each in ruled)
