"""The steps of a run, which depend only on the seed and the number of nodes."""

import dataclasses
import random

MANAGER_DAEMONS = ("pacemaker-controld", "pacemaker-execd", "pacemaker-fenced", "pacemakerd", "systole-recorder")
COORDINATOR = "dc"
# A leak shows only in a process that lives long. In each round of steps, the last ones therefore kill nothing on this node.
SPARED_NODE = "node1"
ROUND = 200
SPARED_STEPS = 60

WEIGHTS = {
    "kill-node": 12, "partition": 10, "isolate-all": 3, "kill-corosync": 3, "pause-corosync": 4, "kill-daemon": 20,
    "pause-daemon": 8, "hang-daemon": 1, "kill-service": 7, "standby": 5, "online": 6, "move": 10, "edit": 11,
}
# The cluster must survive these without fencing a node or restarting a service.
HARMLESS = ("kill-daemon", "pause-daemon", "hang-daemon")
# The cluster may fence nodes because of these.
NODE_FAULTS = ("kill-node", "partition", "isolate-all", "kill-corosync", "pause-corosync")
SUBJECTS = {
    "kill-daemon": MANAGER_DAEMONS[:1] + MANAGER_DAEMONS, "pause-daemon": MANAGER_DAEMONS, "hang-daemon": MANAGER_DAEMONS[:3],
    "kill-service": ("server", "db", "writer", "report"), "move": ("web", "db-clone", "batch"),
    "edit": ("extra-1", "extra-2", "extra-3", "server"),
}


@dataclasses.dataclass(frozen=True)
class Step:
    """One fault or change, and its repair."""

    number: int
    kind: str
    nodes: tuple[str, ...]  # names, or COORDINATOR for the node that is the DC at that time
    subject: str = ""  # a daemon or a resource
    seconds: float | None = None  # how long the fault lasts; None: until the other nodes have recovered the services
    busy: bool = False  # a slow start is in flight when the fault hits

    def __str__(self) -> str:
        words = [self.kind, self.subject, ",".join(self.nodes), "" if self.seconds is None else f"for {self.seconds} s",
                 "during a start" if self.busy else ""]
        return " ".join(word for word in words if word)


def draw_nodes(rng: random.Random, kind: str, count: int, spare: bool) -> tuple[str, ...]:
    """The nodes that a step hits. Those that fail together are a minority, or one of two."""
    names = [f"node{number}" for number in range(1, count + 1)]
    if kind in ("isolate-all", "kill-service", "online"):
        return ()
    if spare and kind in NODE_FAULTS + HARMLESS:
        names.remove(SPARED_NODE)
    elif rng.random() < 0.3:
        return (COORDINATOR,)
    most = (count - 1) // 2 if kind in ("kill-node", "partition") else 1
    return tuple(sorted(rng.sample(names, rng.randint(1, max(most, 1)))))


def draw(seed: int, count: int, number: int) -> Step:
    """Step `number`, counted from 1, of the run with this seed on `count` nodes."""
    rng = random.Random(f"{seed} {count} {number}")
    spare = (number - 1) % ROUND >= ROUND - SPARED_STEPS
    kinds = [kind for kind in WEIGHTS if not (spare and kind == "isolate-all")]
    kind = rng.choices(kinds, [WEIGHTS[kind] for kind in kinds])[0]
    # After a short partition or pause, either side may fence the other.
    brief = kind == "pause-daemon" or (kind in NODE_FAULTS and not spare and rng.random() < 0.35)
    return Step(number, kind, draw_nodes(rng, kind, count, spare), rng.choice(SUBJECTS.get(kind, ("",))),
                round(rng.uniform(0, 3), 1) if brief else None, rng.random() < 0.4)
