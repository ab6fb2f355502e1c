"""Measures the downtime of the services from outside, and compares `systole history availability` with it."""

import dataclasses
import datetime
import threading
import time
from collections.abc import Callable, Collection, Mapping, Sequence
from typing import Any

from tests.system.soak import observe

# The rows of the history that are compared, as (resource, role), and the services that must all run for each.
SUBJECTS = {
    ("address", "started"): ("address",), ("server", "started"): ("server",), ("web", "started"): ("address", "server"),
    ("db", "promoted"): ("db",), ("writer", "started"): ("writer",), ("slow", "started"): ("slow",),
    ("report", "started"): ("report",), ("batch", "started"): ("slow", "report"),
}
# A monitor interval, and the time that an agent takes on a loaded machine before or after it changes its service.
SLACK_SECONDS = 5.0

Services = Mapping[str, Mapping[str, observe.Service]]


@dataclasses.dataclass(frozen=True)
class Sample:
    """Where each service was active at one time."""

    time: float
    hosts: Mapping[str, frozenset[str]]


def sample_of(seen: Services, now: float) -> Sample:
    """A service counts once it has started; an instance of the clone, once it is promoted."""
    names = {name for members in SUBJECTS.values() for name in members}
    return Sample(now, {name: frozenset(node for node, services in seen.items()
                                        if name in services and services[name].role in ("started", "promoted"))
                        for name in names})


def bounds(samples: Sequence[Sample], members: Sequence[str], troubled: Collection[str]) -> tuple[float, float]:
    """The seconds in which the services were surely down, and those in which the cluster may have had to think so.

    The cluster counts a service as down while it runs on one of the `troubled` nodes, which it may have lost."""
    least = most = 0.0
    for before, after in zip(samples, samples[1:]):
        length = after.time - before.time
        if any(not before.hosts[name] and not after.hosts[name] for name in members):
            least += length
        if any(not (before.hosts[name] & after.hosts[name]).difference(troubled) for name in members):
            most += length
    return least, most


def findings(samples: Sequence[Sample], rows: Sequence[Mapping[str, Any]], troubled: Collection[str],
             detection: float) -> list[str]:
    """Compares the rows of the history with the samples of the same period, at whose end every service runs."""
    found = []
    by_subject = {(row["resource"], row["role"]): row for row in rows}
    for subject, members in SUBJECTS.items():
        name = f"{subject[0]} ({subject[1]})"
        row = by_subject.get(subject)
        if row is None:
            found.append(f"the history has no availability of {name}")
            continue
        least, most = bounds(samples, members, troubled)
        downtime = row["unplanned_seconds"] + row["planned_seconds"]
        if row["down"]:
            found.append(f"the history says that {name} is down, but it runs")
        if downtime + row["unknown_seconds"] < least - SLACK_SECONDS:
            found.append(f"{name} was down for {least:.1f} s, but the history has {downtime:.1f} s of downtime and "
                         f"{row['unknown_seconds']:.1f} s of unknown time")
        if downtime + row["unknown_seconds"] > most + SLACK_SECONDS + detection:
            found.append(f"{name} was down or out of reach for {most:.1f} s, but the history has {downtime:.1f} s of downtime "
                         f"and {row['unknown_seconds']:.1f} s of unknown time")
    return found


def time_text(seconds: float) -> str:
    """A time as --since and --until take it."""
    return datetime.datetime.fromtimestamp(seconds, datetime.timezone.utc).isoformat(timespec="milliseconds")


class DowntimeWatch(threading.Thread):
    """Samples the services all the time."""

    def __init__(self, look: Callable[[], Services]) -> None:
        super().__init__(daemon=True)
        self.look = look
        self.samples: list[Sample] = []
        self.lock = threading.Lock()
        self.finished = threading.Event()

    def run(self) -> None:
        while not self.finished.wait(0.1):
            self.sample()

    def sample(self) -> None:
        """Adds one sample."""
        with self.lock:
            self.samples.append(sample_of(self.look(), time.time()))

    def take(self) -> list[Sample]:
        """The samples since the last call, up to this moment."""
        self.sample()
        with self.lock:
            samples, self.samples = self.samples, self.samples[-1:]
        return samples
