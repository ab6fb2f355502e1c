"""How a seed turns into events. Nothing here touches a machine."""

import dataclasses
import itertools
import random
from collections.abc import Iterator, Sequence

from tests.bench.days import rows
from tests.soak.year.tasks import TASKS

# After these, the status asks the person for a choice: which copy is right, or where the new witness is.
NEED_A_CHOICE = ("mirror-copies-differ", "mirror-witness-wiped")
# These need no shell on their victims, so they can hit a machine that is being rebooted.
OVERLAPPING = ("mirror-power-off", "mirror-pulled-plug", "mirror-standby-plug", "mirror-split", "mirror-witness-lost")
# Enough for the longest wait of a mirror.
LONGEST_FAULT_SECONDS = 130
KINDS = ("fault",) * 5 + ("task",) * 3 + ("both",) * 2


@dataclasses.dataclass(frozen=True)
class Event:
    """A fault, a task, or a fault during a task."""

    day: rows.Day | None
    task: str | None
    node: str  # where the administrator works
    service: str
    delay: float  # from the start of the task to the fault

    def __str__(self) -> str:
        fault = self.day and f"{self.day.name} of {', '.join(self.day.victims)}" + (
            f" for {self.day.length:.0f} s" if self.day.length else "")
        task = self.task and f"{self.task} ({self.service}, on {self.node})"
        return f"{task}, and after {self.delay:.0f} s {fault}" if task and fault else task or fault


def fault_names(device: str) -> list[str]:
    """The rows that a year can have."""
    return [name for name in rows.GROUPS["mirror"] if rows.fits(name, device) and name not in NEED_A_CHOICE]


def named(name: str, device: str, dice: random.Random) -> Event:
    """The event "ROW", "TASK" or "TASK+ROW". Raises ValueError for another name."""
    task, _, row = name.partition("+") if name.partition("+")[0] in TASKS else (None, "", name)
    if (row or not task) and row not in fault_names(device):
        raise ValueError(f"unknown event '{name}'; choose from {', '.join([*TASKS, *fault_names(device)])}")
    day = rows.draw(row, dice.randrange(1_000_000)) if row else None
    if day:
        # The administrator needs the nodes back to finish the task.
        length = dice.uniform(15, 60) if task else day.length and min(day.length, LONGEST_FAULT_SECONDS)
        day = dataclasses.replace(day, device=device, length=length)
    return Event(day, task, dice.choice(rows.NODES), dice.choice(("db", "mail")), dice.uniform(0, 30 if task == "patch" else 10))


def draw(seed: int, device: str, count: int) -> list[Event]:
    """Each row and each task comes once before any comes again."""
    dice = random.Random(seed)

    def deck(cards: Sequence[str]) -> Iterator[str]:
        while True:
            yield from dice.sample(cards, len(cards))

    names = {"fault": deck(fault_names(device)), "task": deck(list(TASKS)),
             "both": map("+".join, zip(deck([name for name, task in TASKS.items() if task.can_overlap]),
                                       deck([name for name in OVERLAPPING if rows.fits(name, device)])))}
    return [named(next(names[kind]), device, dice) for kind in itertools.islice(deck(KINDS), count)]
