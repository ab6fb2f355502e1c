"""How a seed turns into events. Nothing here touches a machine."""

import dataclasses
import itertools
import random
from collections.abc import Iterator, Sequence
from typing import TypeVar

from tests.faults import rows
from tests.system.soak.year.drifts import DRIFTS
from tests.system.soak.year.site import BROKEN
from tests.system.soak.year.tasks import TASKS

# After these, the status asks the person for a choice: which copy is right, or where the new witness is.
NEED_A_CHOICE = ("mirror-copies-differ", "mirror-witness-wiped")
# These rows are no faults. A year has the same commands as tasks.
PLANNED = ("mirror-move", "mirror-drain")
# These need no shell on their victims, so they can hit a machine that is being rebooted.
OVERLAPPING = ("mirror-power-off", "mirror-pulled-plug", "mirror-standby-plug", "mirror-split", "mirror-witness-lost")
# Enough for the longest wait of a mirror.
LONGEST_FAULT_SECONDS = 130
KINDS = ("fault",) * 5 + ("task",) * 3 + ("both",) * 2
HAS_BROKEN_SERVICE = (True, False)
HAS_DRIFT = (True,) + (False,) * 4

Card = TypeVar("Card")


@dataclasses.dataclass(frozen=True)
class Event:
    """A fault, a task, or a fault during a task."""

    day: rows.Day | None
    task: str | None
    node: str  # where the administrator works
    service: str
    delay: float  # from the start of the task to the fault
    drift: str | None = None  # is caused, noticed and repaired first
    has_broken_service: bool = False

    def __str__(self) -> str:
        fault = self.day and f"{self.day.name} of {', '.join(self.day.victims)}" + (
            f" for {self.day.length:.0f} s" if self.day.length else "")
        task = self.task and f"{self.task} ({self.service}, on {self.node})"
        main = f"{task}, and after {self.delay:.0f} s {fault}" if task and fault else task or fault
        return (f"{self.drift}, then " if self.drift else "") + main + (" beside the broken service" * self.has_broken_service)


def fault_names(device: str) -> list[str]:
    """The rows that a year can have."""
    return [name for name in rows.GROUPS["mirror"] if rows.fits(name, device) and name not in NEED_A_CHOICE + PLANNED]


def named(name: str, device: str, dice: random.Random) -> Event:
    """The event "[DRIFT+][broken+][TASK+]ROW", or the same with a task and no row. Raises ValueError for another name."""
    words = name.split("+")
    drift, broken, task, row = [words.pop(0) if words and words[0] in choices else None
                                for choices in (DRIFTS, (BROKEN,), TASKS, fault_names(device))]
    if words or not (task or row):
        raise ValueError(f"unknown event '{name}'; choose from {', '.join([*DRIFTS, BROKEN, *TASKS, *fault_names(device)])}")
    if task and TASKS[task].needs_health and (broken or row):
        raise ValueError(f"'{name}' is impossible, because {task} needs a healthy cluster")
    day = rows.draw(row, dice.randrange(1_000_000)) if row else None
    if day:
        # The administrator needs the nodes back to finish the task.
        length = dice.uniform(15, 60) if task else day.length and min(day.length, LONGEST_FAULT_SECONDS)
        day = dataclasses.replace(day, device=device, length=length)
    return Event(day, task, dice.choice(rows.NODES), dice.choice(("db", "mail")), dice.uniform(0, 30 if task == "patch" else 10),
                 drift, bool(broken))


def draw(seed: int, device: str, count: int) -> list[Event]:
    """Each row, task and drift comes once before any comes again."""
    dice = random.Random(seed)

    def deck(cards: Sequence[Card]) -> Iterator[Card]:
        while True:
            yield from dice.sample(cards, len(cards))

    names = {"fault": deck(fault_names(device)), "task": deck(list(TASKS)),
             "both": map("+".join, zip(deck([name for name, task in TASKS.items() if not task.needs_health]),
                                       deck([name for name in OVERLAPPING if rows.fits(name, device)])))}
    drifts, year = deck(list(DRIFTS)), []
    for kind, has_drift, is_broken in itertools.islice(zip(deck(KINDS), deck(HAS_DRIFT), deck(HAS_BROKEN_SERVICE)), count):
        event = named(next(names[kind]), device, dice)
        year.append(dataclasses.replace(event, drift=next(drifts) if has_drift else None,
                                        has_broken_service=is_broken and not (event.task and TASKS[event.task].needs_health)))
    return year
