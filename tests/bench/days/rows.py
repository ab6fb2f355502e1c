"""The table of ordinary faults, and how a seed turns one of its rows into a day."""

import dataclasses
import random

from tests.bench.days import faults

Range = tuple[float, float]

POWER_OFF_SECONDS = (0, 8)
NODES = ("node1", "node2")


@dataclasses.dataclass(frozen=True)
class Row:  # pylint: disable=too-many-instance-attributes  # These are the columns of a table.
    """A kind of day. All times are seconds."""

    description: str
    fault: faults.Fault
    victims: str  # "serving", "idle", "either" or "both"
    length: Range | None = None  # None if the fault lasts until the day has been judged
    ends_on_one: bool = False  # the fault ends on one victim only
    separate_ipmi: bool = False  # the IPMI devices have their own network
    warm_up: float = 6  # the calm before the fault; agents and keepalived repeat their announcements for 5 s
    watch: float = 60  # the least time for a late fencing to show, from the end of the fault or the start of a lasting one


ROWS = {
    "power-off": Row("the serving node goes off", faults.power_off, "serving", watch=10),
    "pulled-plug": Row("the serving node and its IPMI device lose power", faults.pulled_plug, "serving", watch=10),
    "hang": Row("the kernel of the serving node hangs", faults.hang, "serving", watch=10),
    "switch-restart": Row("the switch drops all links", faults.no_carrier, "both", (4, 40)),
    "serving-cable": Row("the cable of the serving node is pulled", faults.no_carrier, "serving", separate_ipmi=True),
    "idle-cable": Row("the cable of the idle node is pulled", faults.no_carrier, "idle", separate_ipmi=True),
    "split": Row("the nodes reach everything but each other", faults.isolation, "both"),
    # knet does not give up the links of a cluster that has only just formed.
    "pause-one": Row("one node stands still", faults.pause, "either", (1, 10), warm_up=20),
    "pause-both": Row("both nodes stand still", faults.pause, "both", (4, 10), warm_up=20),
    "reboot": Row("one node is rebooted", faults.reboot, "either"),
    "one-returns": Row("both nodes lose power, and one returns", faults.pulled_plug, "both", (5, 20), ends_on_one=True),
}


@dataclasses.dataclass(frozen=True)
class Day:  # pylint: disable=too-many-instance-attributes  # These are the values that a seed determines.
    """One run of a row. All times are seconds."""

    name: str
    seed: int
    serving: str
    victims: tuple[str, ...]
    length: float | None
    phase: float  # added to the warm-up, so that the fault meets the heartbeats at any point of their period
    power_off: float  # from a fence device's request until the power is gone
    separate_ipmi: bool

    @property
    def row(self) -> Row:
        """Its row of the table."""
        return ROWS[self.name]

    @property
    def recovering(self) -> tuple[str, ...]:
        """The victims on which the fault ends before the day is judged."""
        if self.length is None:
            return ()
        return self.victims[:1] if self.row.ends_on_one else self.victims


def draw(name: str, seed: int, length: Range | None = None, power_off: Range = POWER_OFF_SECONDS,
         separate_ipmi: bool | None = None) -> Day:
    """The day of a row and a seed. `length` and `separate_ipmi` replace the values of the row; a lasting fault stays so."""
    row, dice = ROWS[name], random.Random(f"{name} {seed}")
    # Successive seeds alternate, so that two runs cover both nodes.
    serving, idle = NODES[seed % 2], NODES[1 - seed % 2]
    both = tuple(dice.sample(NODES, 2))
    victims = {"serving": (serving,), "idle": (idle,), "either": both[:1], "both": both}[row.victims]
    return Day(name, seed, serving, victims, length=dice.uniform(*(length or row.length)) if row.length else None,
               phase=dice.random(), power_off=dice.uniform(*power_off),
               separate_ipmi=row.separate_ipmi if separate_ipmi is None else separate_ipmi)
