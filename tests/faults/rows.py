"""The tables of faults, and how a seed turns a row into a day."""

import dataclasses
import math
import random
from functools import partial

from tests.faults.kinds import Fault, brief, hardware, limits, network, service, storage
from tests.faults.layout import Layout, node_names
from tests.faults.mirror import faults as mirror
from tests.faults.mirror import witness_faults
from tests.faults.site import IPMI, WITH_WITNESS, WITNESS
from tests.harness.uml import mirror_disks, mirror_network
from tests.harness.uml.mirror_machines import MirrorNode

Range = tuple[float, float]

POWER_OFF_SECONDS = (0, 8)
# With a witness, a node that boots alone waits for a minute before it takes over.
WITNESS_PATIENCE_SECONDS = 150
NODES = node_names(None)
# In seconds. User-mode Linux is slow, so the mirrors have more.
USUAL_TOLERANCE, MIRROR_TOLERANCE = 3, 6
# Systole promises that a silence of up to this share of the tolerance does no harm.
PROMISED_SHARE = 0.8


@dataclasses.dataclass(frozen=True)
class Row:  # pylint: disable=too-many-instance-attributes  # These are the columns of a table.
    """A kind of day. All times are seconds."""

    description: str
    fault: Fault | mirror.Fault
    victims: str  # "serving", "idle", "either", "all" nodes, the "witness", or the whole "site"
    length: Range | None = None  # None if the fault lasts until the day has been judged
    ends_on_one: bool = False  # the fault ends on one victim only
    separate_ipmi: bool = False  # the IPMI devices have their own network
    warm_up: float = 6  # the calm before the fault; agents and keepalived repeat their announcements for 5 s
    watch: float = 60  # the least time for a late fencing to show, from the end of the fault or the start of a lasting one
    layout: Layout | None = None  # each day gets a new site of this kind; None for the tutorial's, which is used again
    coordinator: str = "either"  # with a layout, which node is the DC: "serving", "idle" or "either"
    then: Fault | None = None  # hits the serving node as soon as the fault is in effect
    cuts_client: bool = False  # the serving node cannot answer during the fault
    repeats: bool = False  # the fault also kills the service after a restart
    alternative: "Row | None" = None  # takes the place of this row if the seed is odd
    patience: float = 120  # how long a product has to serve again; more than a failure timeout of one minute
    mirrors: int = 0  # with any, the site is that of tests/harness/uml/mirror_site.py, and "serving" refers to the first
    leaves_damage: bool = False  # the next day must not use the same mirror
    stagger: float = 0  # the fault ends on its victims up to this far apart
    follows_tolerance: bool = False  # `length` is for the usual tolerance, and grows with another
    is_tolerated: bool = False  # Corosync must keep its members
    is_planned: bool = False  # nginx is stopped in order, and would wait for the clients with an open connection

    @property
    def has_open_connections(self) -> bool:
        """Whether the sending and the waiting client of connections.py take part."""
        return not (self.layout or self.mirrors or self.is_planned)

    @property
    def necessary_restarts(self) -> float:
        """How often the service must be started again, here or elsewhere, for the client to be served."""
        return math.inf if self.repeats else int(self.then is not None or (self.cuts_client and self.length is None))

    @property
    def is_unnoticed(self) -> bool:
        """Whether this is a fault of two sick machines that need not cost the client any time."""
        return self.layout is not None and self.layout.nodes == 2 and not self.cuts_client and self.then is None


def sick(description: str, fault: Fault, victims: str, seconds: float | None = None, **more) -> Row:
    """A row of a sick machine, with a fault of a fixed length."""
    return Row(description, fault, victims, (seconds, seconds) if seconds else None,
               **{"layout": Layout(), "separate_ipmi": True, **more})


def paused(victims: str, seconds: float, **more) -> Row:
    """A row in which the serving node or all nodes stand still."""
    return sick("all nodes pause" if victims == "all" else "the node pauses", hardware.pause, victims, seconds,
                warm_up=20, cuts_client=True, **more)


def blackout(seconds: float, **more) -> Row:
    """A row in which Corosync's network drops everything."""
    return sick("Corosync's network drops all packets", network.loss, "all", seconds, warm_up=20, **more)


def crash_with(description: str, fault: Fault, victims: str, seconds: float | None = None, **more) -> Row:
    """A row in which the cluster must recover the web server during the fault."""
    return sick(f"crash; {description}", fault, victims, seconds, then=service.crash, **more)


ORDINARY = {
    "power-off": Row("the serving node goes off", hardware.power_off, "serving", watch=10),
    "pulled-plug": Row("the serving node and its IPMI device lose power", hardware.pulled_plug, "serving", watch=10),
    "hang": Row("the kernel of the serving node hangs", hardware.hang, "serving", watch=10),
    "switch-restart": Row("the switch drops all links", hardware.no_carrier, "all", (4, 40)),
    "serving-cable": Row("the cable of the serving node is pulled", hardware.no_carrier, "serving", separate_ipmi=True),
    "idle-cable": Row("the cable of the idle node is pulled", hardware.no_carrier, "idle", separate_ipmi=True),
    "split": Row("the nodes reach everything but each other", hardware.isolation, "all"),
    # knet does not give up the links of a cluster that has only just formed.
    "pause-one": Row("one node stands still", hardware.pause, "either", (1, 10), warm_up=20),
    "pause-both": Row("both nodes stand still", hardware.pause, "all", (4, 10), warm_up=20),
    "reboot": Row("one node is rebooted", hardware.reboot, "either", is_planned=True),
    "one-returns": Row("both nodes lose power, and one returns", hardware.pulled_plug, "all", (5, 20), ends_on_one=True),
}

WITNESSED = {
    "long-switch-restart": Row("the switch restarts, and its ports return up to 25 s apart", hardware.no_carrier, "site",
                               (1, 120), stagger=25, watch=45),
    "long-pause": Row("both nodes and the witness stand still", hardware.pause, "site", (1, 120), warm_up=20, watch=45),
    "witness-lost": Row("the witness loses power", hardware.power_off, "witness"),
    "witness-lost-reboot": Row("the witness loses power, and the serving node is rebooted", hardware.power_off, "witness",
                               then=hardware.reboot, is_planned=True),
}
LONG_LOSS = {"long-loss": Row("the nodes and the witness lose 2 % of their packets", partial(network.loss, percent=2), "site",
                              (3600, 3600), watch=10, is_tolerated=True)}


def near_tolerance(side: str, shares: Range, faults: tuple[Fault, Fault, Fault], **more) -> dict[str, Row]:
    """A row for a pause, a silence and a carrier loss of each node. Their length is a share of the tolerance."""
    kinds = {"pause": "stands still", "silence": "loses all packets", "carrier": "has no carrier"}
    length = (shares[0] * USUAL_TOLERANCE, shares[1] * USUAL_TOLERANCE)
    return {f"{side}-{kind}-{victim}": Row(f"the {victim} node {text}, just {side} the tolerance", fault, victim, length,
                                           follows_tolerance=True, **more)
            for (kind, text), fault in zip(kinds.items(), faults) for victim in ("serving", "idle")}


BELOW = near_tolerance("below", (0.75, PROMISED_SHARE), (brief.pause, brief.silence, brief.no_carrier), warm_up=3, watch=4,
                       is_tolerated=True)
ABOVE = near_tolerance("above", (1.2, 1.5), (hardware.pause, network.silence, hardware.no_carrier), watch=15)

DISK, GATEWAY, THREE = Layout(has_disk=True), Layout(needs_gateway=True), Layout(nodes=3)
FULL_RUN = partial(storage.full_tmpfs, folder="/run")
SICK = {
    "starved-10": sick("the manager is starved", limits.starvation, "serving", 10),
    "starved-30": sick("the DC's manager is starved", limits.starvation, "serving", 30, coordinator="serving"),
    "starved-90": sick("the DC's manager is starved", limits.starvation, "serving", 90, coordinator="serving"),
    "no-fork": sick("the manager cannot fork", limits.no_fork, "serving", 12),
    "no-descriptors": sick("the manager cannot open files", limits.no_descriptors, "serving", 12),
    "one-hog": sick("one process takes all memory", partial(limits.memory_hogs, mib=300), "serving", 10),
    "small-hogs": sick("4 MiB hogs beside the manager", partial(limits.memory_hogs, mib=4, with_corosync=False), "serving", 10),
    "medium-hogs": sick("30 MiB hogs beside Corosync", partial(limits.memory_hogs, mib=30), "serving", 10),
    "var-unwritable": crash_with("/var is full", storage.full_disk, "serving", layout=DISK,
                                 alternative=crash_with("/var is read-only", storage.read_only_disk, "serving", layout=DISK)),
    "run-full": crash_with("/run is full", FULL_RUN, "serving"),
    "run-full-failover": sick("the node dies; the other's /run is full", FULL_RUN, "idle", then=hardware.breakdown),
    "shm-filled": sick("/dev/shm is filled once", partial(storage.full_tmpfs, folder="/dev/shm"), "serving", 40),
    "shm-kept-full": sick("the DC's /dev/shm is kept full", storage.shm_kept_full, "serving", 40, coordinator="serving"),
    "var-stalls": crash_with("the idle DC's /var stalls", storage.frozen_disk, "idle", coordinator="idle", layout=DISK),
    "syslog-stalls": crash_with("the idle DC's syslog stalls", storage.stalled_syslog, "idle", coordinator="idle"),
    "silent-dns": crash_with("DNS does not answer", network.silent_dns, "all"),
    "silence-2": paused("serving", 2, alternative=blackout(2)),
    "pause-4": paused("serving", 4),
    "blackout": blackout(4),
    "silence-8": paused("serving", 8, alternative=blackout(8)),
    "pause-all": paused("all", 4, alternative=paused("all", 8)),
    "loss-5": sick("Corosync loses 5 % of its packets", partial(network.loss, percent=5), "all", 60),
    "loss-20": sick("Corosync loses 20 % of its packets", partial(network.loss, percent=20), "all", 130),
    "mtu-black-hole": crash_with("Corosync's large packets vanish", network.mtu_black_hole, "serving", 45, warm_up=20),
    "monitor-timeout": sick("one monitor times out", partial(service.agent_fault, name="slow-monitor"), "serving"),
    "service-cable": sick("the service cable is pulled", hardware.no_service_carrier, "serving", cuts_client=True,
                          layout=GATEWAY),
    "service-port-dead": sick("the service port dies, with carrier", network.dead_service_port, "serving", cuts_client=True,
                              layout=GATEWAY),
    "carrier-one": sick("the service carrier is lost", hardware.no_service_carrier, "serving", 0.5, cuts_client=True),
    "carrier-all": sick("all service carriers are lost", hardware.no_service_carrier, "all", 2, cuts_client=True),
    "crash-loop": crash_with("again after each start on that node", partial(service.agent_fault, name="crash-loop"), "serving",
                             repeats=True),
    "start-fails": crash_with("one start fails on each node", partial(service.agent_fault, name="failed-start"), "all"),
    "backend-away": crash_with("the unit can start nowhere", service.no_backend, "all", 8, cuts_client=True,
                               layout=Layout(has_unit=True)),
    "three-silence": sick("the node is cut off", network.silence, "serving", 2, warm_up=20, layout=THREE,
                          alternative=paused("all", 8, layout=THREE)),
    "three-blackout": blackout(4, layout=THREE),
}


def mirrored(description: str, fault: mirror.Fault, victims: str, seconds: float | None = None, **more) -> Row:
    """A row of a mirror. The patience exceeds the two minutes for which a dead standby may hold up the writes."""
    return Row(description, fault, victims, **{"length": (seconds, seconds) if seconds else None, "mirrors": 1, "warm_up": 2,
                                               "watch": 20, "patience": 150, **more})


def ordinary_mirrored(name: str, fault: mirror.Fault, **more) -> dict[str, Row]:
    """An ordinary row on a mirror site."""
    row = (ORDINARY | WITNESSED)[name]
    return {name: mirrored(row.description, fault, row.victims, length=row.length, ends_on_one=row.ends_on_one,
                           stagger=row.stagger, **more)}


PLUG, CABLE, PAUSE = map(mirror.of_node, (mirror_network.pulled_plug, mirror_network.no_carrier, MirrorNode.paused))
STALL, ERRORS = map(mirror.of_node, (mirror_disks.stalled, mirror_disks.failing))
MIRROR = {f"mirror-{name}": row for name, row in {
    **ordinary_mirrored("power-off", mirror.power_off),
    # Without a witness, only a person can end this outage and that of one-returns, so a longer wait would show nothing.
    **ordinary_mirrored("pulled-plug", PLUG, patience=75),
    **ordinary_mirrored("one-returns", PLUG, patience=45),
    **ordinary_mirrored("hang", mirror.hang),
    **ordinary_mirrored("switch-restart", mirror.switch_restart, watch=30),
    **ordinary_mirrored("serving-cable", CABLE),
    **ordinary_mirrored("idle-cable", CABLE),
    **ordinary_mirrored("split", mirror.split),
    **ordinary_mirrored("pause-one", PAUSE, warm_up=10),
    **ordinary_mirrored("pause-both", PAUSE, warm_up=10),
    **ordinary_mirrored("reboot", mirror.once(mirror.reboot)),
    **{f"split-{seconds}": mirrored(f"two mirrors; a split of {seconds} s without a fence device", mirror.split_without_fencing,
                                    "all", seconds, mirrors=2) for seconds in (60, 115, 300)},
    "move": mirrored("the service is moved", mirror.move, "serving", watch=5),
    "drain": mirrored("the serving node is drained", mirror.drain, "serving", watch=5),
    "standby-plug": mirrored("the standby and its fence device lose power", PLUG, "idle"),
    "address-away": mirrored("the standby's address is away", mirror.of_node(mirror_network.address_away), "idle", 9),
    "primary-stalls": mirrored("the primary's disk stalls", STALL, "serving"),
    "standby-stalls": mirrored("the standby's disk stalls", STALL, "idle"),
    "both-stall": mirrored("both disks stall", STALL, "all", 100, watch=10),
    "primary-errors": mirrored("the primary's disk gives errors", ERRORS, "serving", 3),
    "both-errors": mirrored("both disks give errors", ERRORS, "all", 3),
    "read-only": mirrored("the file system goes read-only", mirror.once(mirror_disks.make_read_only), "serving"),
    "fs-errors": mirrored("the file system has errors", mirror.once(mirror_disks.flag_errors), "serving", watch=30,
                          leaves_damage=True),
    # The clients can need half a minute to fill the last page of their table.
    "full": mirrored("the file system is full", mirror.of_node(mirror_disks.full), "serving", 75, watch=10),
    "copies-differ": mirrored("a block rots on the standby, and the copies are compared", mirror.rotten_block, "idle",
                              patience=20, leaves_damage=True),
    "slow-disk": mirrored("pgbench runs on the primary's slow disk", mirror.slow_disk_under_load, "serving", 600, watch=5),
}.items()}
WITNESSED_MIRROR = {f"mirror-{name}": row for name, row in {
    **ordinary_mirrored("long-switch-restart", witness_faults.switch_restart, watch=45),
    **ordinary_mirrored("long-pause", witness_faults.pause, warm_up=10, watch=45),
    **ordinary_mirrored("witness-lost", mirror.power_off),
    **ordinary_mirrored("witness-lost-reboot", witness_faults.loss_and_reboot),
    "primary-resumes": mirrored("the primary pauses until the standby has taken over", witness_faults.long_pause, "serving",
                                warm_up=10),
    "guard-killed": mirrored("the primary's guard is killed", mirror.once(witness_faults.kill_guard), "serving"),
    "corosync-dead": mirrored("the primary's Corosync stays dead beside a connected DRBD", witness_faults.dead_corosync,
                              "serving"),
    "witness-wiped": mirrored("the witness loses its data, and a split follows", witness_faults.wipe_and_split, "witness", 60,
                              leaves_damage=True),
    "stale-returns": mirrored("a stale copy boots alone, and the current one later", witness_faults.stale_boot, "idle",
                              patience=300),
}.items()}

ROWS = {
    **ORDINARY, **WITNESSED, **LONG_LOSS, **BELOW, **ABOVE, **SICK, **MIRROR, **WITNESSED_MIRROR,
    "daemon-hangs": sick("the web server hangs", service.hang, "serving", cuts_client=True, layout=Layout(has_check=True)),
}
GROUPS = {
    "ordinary": list(ORDINARY),
    "deaths": ["power-off", "hang", "pulled-plug", "serving-cable"],
    "below": list(BELOW),
    "above": list(ABOVE),
    "sick": list(SICK),
    "witness": list(WITNESSED),
    "mirror": [*MIRROR, *WITNESSED_MIRROR],
    "mirror-witness": list(WITNESSED_MIRROR),
    "unnoticed": [name for name, row in SICK.items() if row.is_unnoticed],
    "all-nodes": ["carrier-all", "backend-away", "pause-all", "blackout", "three-blackout"],
}


def fits(name: str, device: str) -> bool:
    """Whether a row can run with a fence device. A witness is only for two nodes."""
    if device in WITH_WITNESS:
        return node_names(ROWS[name].layout) == NODES
    return name not in WITNESSED | LONG_LOSS | WITNESSED_MIRROR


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
    is_alternative: bool
    serves_on_coordinator: bool  # applies only to a row with a layout
    device: str = IPMI  # the kind of fence device; it does not depend on the seed
    other_tolerance: float | None = None  # None for that of the row
    idle_connections: int = 0

    @property
    def row(self) -> Row:
        """Its row of the table."""
        return ROWS[self.name].alternative if self.is_alternative else ROWS[self.name]

    @property
    def has_witness(self) -> bool:
        """Whether Systole has a witness on this day."""
        return self.device in WITH_WITNESS

    @property
    def tolerance(self) -> float:
        """The value of --tolerate."""
        return self.other_tolerance or (MIRROR_TOLERANCE if self.row.mirrors else USUAL_TOLERANCE)

    def tolerating(self, tolerance: float | None) -> "Day":
        """The same day with this tolerance. None keeps the present one."""
        if tolerance in (None, self.tolerance):
            return self
        length = self.length * tolerance / self.tolerance if self.row.follows_tolerance else self.length
        return dataclasses.replace(self, other_tolerance=tolerance, length=length)

    @property
    def patience(self) -> float:
        """How long the product has to serve again."""
        return max(self.row.patience, WITNESS_PATIENCE_SECONDS if self.has_witness else 0)

    @property
    def delays(self) -> dict[str, float]:
        """How much longer than `length` the fault lasts on each victim."""
        dice = random.Random(f"{self.name} {self.seed} delays")
        delays = [0, *(dice.uniform(0, self.row.stagger) for _ in self.victims[1:])]
        return dict(zip(self.victims, dice.sample(delays, len(delays))))

    @property
    def label(self) -> str:
        """Names the day's log, and identifies the day among saved results."""
        device = "" if self.device == IPMI else f"{self.device}-"
        return "".join([f"{device}{self.name}-{self.seed}", "" if self.length is None else f"-{self.length:.1f}s",
                        f"-tolerate-{self.other_tolerance:g}s" if self.other_tolerance else "",
                        f"-{self.idle_connections}-connections" if self.idle_connections else ""])

    @property
    def description(self) -> str:
        """The fault with its length."""
        return ("three nodes: " if len(node_names(self.row.layout)) == 3 else "") + self.row.description + (
            "" if self.length is None else f" for {round(self.length, 1):g} s")

    def around(self, coordinator: str) -> "Day":
        """The same day with two nodes exchanged if necessary, so that the DC has the role that was drawn."""
        if (self.serving == coordinator) == self.serves_on_coordinator:
            return self
        serving = coordinator if self.serves_on_coordinator else next(node for node in NODES if node != coordinator)
        return self.served_by(serving)

    def served_by(self, serving: str) -> "Day":
        """The same day with two nodes exchanged if necessary, so that this one serves."""
        swap = {self.serving: serving, serving: self.serving}
        return dataclasses.replace(self, serving=serving, victims=tuple(swap.get(node, node) for node in self.victims))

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
    is_alternative = row.alternative is not None and seed % 2 == 1
    row = row.alternative if is_alternative else row
    nodes = node_names(row.layout)
    # Successive seeds alternate, so that two runs cover both nodes.
    serving, idle = NODES[seed % 2], NODES[1 - seed % 2]
    shuffled = tuple(dice.sample(nodes, len(nodes)))
    if row.ends_on_one:
        # The serving and the idle node return in turn, and four seeds have each node in each role.
        serving, idle = NODES[seed // 2 % 2], NODES[1 - seed // 2 % 2]
        shuffled = (idle, serving) if seed % 2 else (serving, idle)
    victims = {"serving": (serving,), "idle": (idle,), "either": shuffled[:1], "all": shuffled, "witness": (WITNESS,),
               "site": (*shuffled, WITNESS)}[row.victims]
    return Day(name, seed, serving, victims, length=dice.uniform(*(length or row.length)) if row.length else None,
               phase=dice.random(), power_off=dice.uniform(*power_off),
               separate_ipmi=row.separate_ipmi if separate_ipmi is None else separate_ipmi, is_alternative=is_alternative,
               serves_on_coordinator=dice.random() < 0.5 if row.coordinator == "either" else row.coordinator == "serving")
