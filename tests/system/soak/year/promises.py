"""What the manual promises for each row: how long the clients may wait, whether a person may be needed, and the alerts.

The times are seconds. Their sources are pages of doc/admin; none comes from a run. Nothing here touches a machine.
"""

import dataclasses
import enum

from tests.faults.mirror.trial import REPAIR_SECONDS
from tests.faults.mirror.witness_faults import STALE_SECONDS
from tests.faults.rows import Day
from tests.system.soak.year.alerts import DATABASE_FAILED, FENCED, NODE_LOST
from tests.system.soak.year.site import TOLERANCE

# fencing.md: the default fence delay. A power-off must fit into one, and the power-on gets another.
DELAY = 15
FENCING = 2 * DELAY
# The turn of the first node if it runs fewer resources. In a split, the second node's turn comes earlier.
LATE_TURN, SPLIT_TURN = 2.5 * DELAY, 1.5 * DELAY
# mirror.md, "When a node is lost": the waiting time if the standby cannot be fenced.
UNFENCED_STANDBY = 2.5 * DELAY + 60 + 10
# mirror.md, "Repairs": the longest pause between two attempts to connect.
RECONNECTION = TOLERANCE + 20
# mirror.md, "Disks and space": a stall is noticed after 10 s.
STALLED_STANDBY, STALLED_PRIMARY = 20, 10 + 40
# witness.md, "What happens".
# A node that still reaches the witness also gets its head start, and then the rest of its lease and the margin.
TAKEOVER, LONE_BOOT = 2 * TOLERANCE + TOLERANCE / 6, 60
# recovery.md: the longest pause between two attempts to start.
RETRY = 60
# The interval that ocf:systole:filesystem suggests for its monitor.
MONITOR = 20

# The manual leaves these four open, because they depend on the machines and on the test.
# A stop and a start of a service get the timeout that the site gives to one operation.
RESTART = 60
# From the power-on until the cluster manager has joined.
BOOT = 120
# A command can keep the single processor of a node busy for several seconds.
PAUSE = 15
# The person may have to run a command that is refused, and then the one that it names.
HELP = 2 * REPAIR_SECONDS


class Person(enum.Enum):
    """What a person may have to do. `systole cleanup` is always allowed while all clients are served."""

    NOTHING = enum.auto()
    REPAIR = enum.auto()  # the services return by themselves, but the status names a repair
    RESCUE = enum.auto()  # a service stays down until the person acts
    RESCUE_VICTIMS_SERVICES = enum.auto()  # RESCUE if the victim serves a mirror, and otherwise NOTHING


@dataclasses.dataclass(frozen=True)
class Promise:
    """One row with one kind of fencing."""

    wait: float  # until the cluster lets a service go on or begins to recover it
    alerts: tuple[str, ...] = ()  # values of alerts.Alert.name
    person: Person = Person.NOTHING
    needs_end: bool = False  # the wait begins only when the fault ends


@dataclasses.dataclass(frozen=True)
class Row:
    """None if the row does not exist with that fencing."""

    ipmi: Promise | None
    witness: Promise


def either(promise: Promise) -> Row:
    """A row in which the fencing makes no difference."""
    return Row(promise, promise)


def fenced_after(turn: float, is_dead: bool = False) -> Row:
    """A row in which the nodes lose each other for good, and the fence devices work."""
    return Row(Promise(TOLERANCE + turn + FENCING, (NODE_LOST, FENCED)), FOUND_DEAD if is_dead else TAKEN_OVER)


WRITES_WAIT, STALLED, NO_WITNESS = "mirror-writes-wait", "mirror-stalled", "witness-trouble"
TAKEN_OVER = Promise(TAKEOVER, (NODE_LOST, FENCED))
FOUND_DEAD = Promise(TOLERANCE, TAKEN_OVER.alerts)
GOES_ON = Promise(RECONNECTION, needs_end=True)
# After the waiting time, the mirror of the fenced node does not fail over, so that node must boot.
LONG_SPLIT = Row(Promise(FENCING + BOOT + RECONNECTION, (NODE_LOST, WRITES_WAIT), needs_end=True), TAKEN_OVER)

ROWS = {
    "power-off": fenced_after(0, is_dead=True),
    "hang": fenced_after(LATE_TURN, is_dead=True),
    "serving-cable": fenced_after(LATE_TURN),
    "idle-cable": fenced_after(LATE_TURN),
    "split": fenced_after(SPLIT_TURN),
    "pulled-plug": Row(Promise(TOLERANCE + UNFENCED_STANDBY, (NODE_LOST,), Person.RESCUE), FOUND_DEAD),
    "standby-plug": Row(Promise(TOLERANCE + UNFENCED_STANDBY, (NODE_LOST, WRITES_WAIT), Person.RESCUE_VICTIMS_SERVICES),
                        TAKEN_OVER),
    "one-returns": Row(Promise(BOOT, person=Person.RESCUE, needs_end=True), Promise(BOOT + LONE_BOOT + TAKEOVER, needs_end=True)),
    "switch-restart": either(GOES_ON),
    "pause-one": either(GOES_ON),
    "pause-both": either(GOES_ON),
    "address-away": either(GOES_ON),
    "reboot": either(Promise(0, (NODE_LOST,))),
    "split-60": LONG_SPLIT,
    "split-115": LONG_SPLIT,
    "split-300": LONG_SPLIT,
    "primary-stalls": Row(Promise(STALLED_PRIMARY + FENCING + TOLERANCE, (STALLED, FENCED)),
                          Promise(STALLED_PRIMARY + TAKEOVER, (STALLED, FENCED))),
    "standby-stalls": either(Promise(STALLED_STANDBY, (STALLED,))),
    "both-stall": either(Promise(RECONNECTION, (STALLED,), needs_end=True)),
    "primary-errors": either(Promise(0, needs_end=True)),
    "both-errors": either(Promise(MONITOR + RETRY, person=Person.REPAIR, needs_end=True)),
    "read-only": either(Promise(MONITOR, (DATABASE_FAILED,))),
    "fs-errors": either(Promise(0, ("mirror-file-system-errors",), Person.REPAIR)),
    "full": either(Promise(RETRY, ("mirror-low-space",), needs_end=True)),
    "slow-disk": either(Promise(0)),
    "long-switch-restart": Row(None, GOES_ON),
    "long-pause": Row(None, GOES_ON),
    "witness-lost": Row(None, Promise(0, (NO_WITNESS,))),
    "witness-lost-reboot": Row(None, Promise(0, (NO_WITNESS, NODE_LOST))),
    # The return of a paused node can make the other node restart the service once.
    "primary-resumes": Row(None, Promise(TAKEOVER + RESTART, TAKEN_OVER.alerts)),
    "guard-killed": Row(None, Promise(0)),
    "corosync-dead": Row(None, TAKEN_OVER),
    "stale-returns": Row(None, Promise(TAKEOVER + BOOT + STALE_SECONDS + BOOT + RECONNECTION, (NODE_LOST,))),
}


def of_day(day: Day) -> Promise:
    """Raises KeyError for a row without a promise."""
    row = ROWS[day.name.removeprefix("mirror-")]
    promise = row.witness if day.has_witness else row.ipmi
    if promise is None:
        raise KeyError(f"{day.name} needs a witness")
    return promise
