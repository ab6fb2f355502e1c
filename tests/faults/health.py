"""Compares Systole's status with what its client sees."""

import concurrent.futures
import contextlib
import dataclasses
import itertools
import math
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence

# The beginning and the end, on the monotonic clock.
Period = tuple[float, float]


@dataclasses.dataclass(frozen=True)
class Reading:
    """One answer of `systole status`."""

    time: float
    node: str
    health: str | None  # None if the node gave no status


def merged(periods: Iterable[Period]) -> list[Period]:
    """The same times in order, as periods that do not touch."""
    result: list[Period] = []
    for begin, end in sorted(periods):
        if result and begin <= result[-1][1]:
            result[-1] = result[-1][0], max(end, result[-1][1])
        else:
            result.append((begin, end))
    return result


def seconds(periods: Iterable[Period]) -> float:
    """The time that at least one period covers."""
    return sum(end - begin for begin, end in merged(periods))


def falsely_healthy(outages: Iterable[Period], readings: Sequence[Reading]) -> float:
    """The seconds of the outages in which any node said "healthy".

    Each moment takes the node's nearest reading in the same outage. An outage without a reading counts nothing."""
    periods = []
    for (begin, end), node in itertools.product(merged(outages), {reading.node for reading in readings}):
        own = [reading for reading in readings if reading.node == node and begin <= reading.time <= end]
        borders = [begin, *((one.time + following.time) / 2 for one, following in itertools.pairwise(own)), end]
        periods += [period for reading, period in zip(own, itertools.pairwise(borders)) if reading.health == "healthy"]
    return seconds(periods)


def events(readings: Sequence[Reading]) -> list[tuple[float, str]]:
    """For a timeline: each reading that differs from the node's previous one."""
    runs = itertools.groupby(sorted(readings, key=lambda each: each.node), lambda each: (each.node, each.health))
    return [(next(run).time, f"the status on {node} is {health or 'not available'}") for (node, health), run in runs]


@contextlib.contextmanager
def polling(readers: Mapping[str, Callable[[], str | None]], is_outage: Callable[[], bool],
            interval: float) -> Iterator[list[Reading]]:
    """Yields a list that grows. The nodes are asked only during an outage, because the question is a load on them."""
    readings: list[Reading] = []
    done = threading.Event()

    def poll(node: str) -> None:
        last = -math.inf
        while not done.wait(interval / 10):
            if time.monotonic() >= last + interval and is_outage():
                health = readers[node]()
                last = time.monotonic()
                readings.append(Reading(last, node, health))

    with concurrent.futures.ThreadPoolExecutor() as threads:
        pollers = threads.map(poll, readers)
        try:
            yield readings
        finally:
            done.set()
            list(pollers)
