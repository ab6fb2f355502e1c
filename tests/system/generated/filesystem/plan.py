"""Draws an arrangement from a seed. The plan does not depend on the kernel, so it can be built twice."""

import dataclasses
import random
from typing import TypeVar

T = TypeVar("T")

PARENT = "/mnt/srv"
SOURCE = "/mnt/store/site"  # The source of a bind resource. Its parent can be a mount.
HOST = "/mnt/host"  # A foreign tree with a mount below it, like /dev.
DISKS = ("ext4", "xfs", "btrfs", "subvolume", "image")
BINDS = ("bind", "rbind")

KINDS = {"ext4": 26, "xfs": 8, "btrfs": 7, "subvolume": 7, "image": 7, "tmpfs": 15, "bind": 22, "rbind": 8}
OBSTACLES = {"": 88, "foreign mount on the directory": 4, "foreign mount below the directory": 4, "disk mounted elsewhere": 2,
             "disk mounted in a container": 2}
USES = {"nothing": 4, "read": 6, "write": 8, "cwd": 8, "chroot": 6, "mapping": 4, "deleted mapping": 3, "program": 4,
        "O_PATH": 3, "socket": 5, "relative socket": 3, "thread's files": 4, "thread's cwd": 4, "last thread": 3,
        "inotify": 3, "file in flight": 1, "supervisor": 2, "cluster daemon": 1}
MANNERS = {"": 14, "ignores SIGTERM": 3, "stopped": 1, "unprivileged": 1, "named sbdump": 1}
CONTAINERS = {"slave": 8, "private": 5, "shared": 4, "rootless": 2, "pivot_root": 2, "thread's": 1, "without process": 1}
PROPAGATIONS = {"": 6, "private": 2, "slave": 2, "shared": 1, "slave and shared": 1}
FAULTS = {"": 60, "shut down": 7, "read-only": 4, "unmounted": 3, "unmounted lazily": 4, "replaced": 4, "covered": 4,
          "parent covered": 2, "parent renamed": 2, "source renamed": 14, "source deleted": 4, "state lost": 4}


@dataclasses.dataclass(frozen=True)
class Step:
    """One change of the arrangement. `action` names a method of World."""

    action: str
    how: str
    path: str
    source: str = ""
    option: str = ""  # A mount's propagation, or a process's manner.
    container: int = 0  # 0 is the host. Other numbers wrap around the containers that exist.
    new_container: str = ""


@dataclasses.dataclass(frozen=True)
class Resource:
    """The resource under test."""

    kind: str
    directory: str
    spelling: str  # How the parameter names the directory.
    read_only: bool
    force_unmount: str


@dataclasses.dataclass(frozen=True)
class Plan:
    """A resource, and what happens before and after its start."""

    # pylint: disable=too-many-instance-attributes  # One for each phase of a trial.
    resource: Resource
    base: frozenset[str]  # Properties of the mounts that exist at first.
    before: list[Step]
    obstacle: str
    by_hand: bool  # The administrator mounts the resource, and the agent finds it.
    after: list[Step]
    fault: str
    depth: int


class Planner:
    """Keeps the paths that steps can name, including the second names that bind mounts give them."""

    def __init__(self, seed: int) -> None:
        self.random = random.Random(seed)
        self.directory = f"{PARENT}/pool/{self.pick({'data': 8, 'my data': 1})}"
        self.near = [self.directory, f"{self.directory}/sub"]  # These probably lead into the resource.
        self.far = [PARENT, SOURCE, f"{SOURCE}/sub", HOST, f"{HOST}/shm", f"{self.directory}2"]
        self.count = 0

    def pick(self, weights: dict[T, int]) -> T:
        """A weighted choice."""
        return self.random.choices(list(weights), list(weights.values()))[0]

    def chance(self, percent: int) -> bool:
        """True in `percent` of the calls."""
        return self.random.randrange(100) < percent

    def place(self, percent_near: int) -> str:
        """Some directory."""
        return self.random.choice(self.near if self.chance(percent_near) else self.far)

    def container(self, percent: int) -> int:
        """A container in `percent` of the calls, else the host."""
        return self.random.randint(1, 6) if self.chance(percent) else 0

    def alias(self, source: str, target: str) -> None:
        """Records the paths that a bind mount adds."""
        for places in (self.near, self.far):
            places += [target + path[len(source):] for path in places if f"{path}/".startswith(f"{source}/")]

    def step(self, started: bool) -> Step:
        """Draws one step."""
        self.count += 1
        action = self.pick({"process": 8, "container": 3, "bind": 4, "submount": 4, "propagation": 1} if started else
                           {"process": 3, "container": 4, "bind": 4, "submount": 1, "propagation": 1, "twin": 2})
        if action in ("process", "container"):
            new = self.pick(CONTAINERS) if action == "container" else ""
            use = "nothing" if new and self.chance(30) else self.pick(USES)
            return Step("process", use, self.place(65), "", self.pick(MANNERS), self.container(30), new)
        if action == "bind":
            return self.bind(started)
        if action == "submount":
            return self.submount(started)
        if action == "twin":
            # A container binds the same source on the same path, and uses it.
            return Step("twin", self.pick({"private": 1, "slave": 1}), self.directory, SOURCE)
        path = self.random.choice(["/mnt", PARENT, self.place(80), self.place(80)])
        return Step("propagation", self.pick({"one": 1, "recursive": 1}), path,
                    option=self.pick({**PROPAGATIONS, "": 0}), container=self.container(25))

    def bind(self, started: bool) -> Step:
        """A bind mount outside of the resource."""
        source = PARENT if self.chance(35 if started else 70) else self.place(75 if started else 0)
        target = f"/mnt/elsewhere/{self.count}"
        how = self.pick({"bind": 5, "rbind": 4, "file": int(source != PARENT), "itself": 1})
        if how == "itself":
            target = source
        elif how != "file":
            self.alias(source, target)
        return Step("bind", how, target, source, self.pick(PROPAGATIONS), self.container(20))

    def submount(self, started: bool) -> Step:
        """A mount below the resource, or below its source."""
        inside = started and self.chance(80)
        target = f"{self.place(100) if inside else SOURCE}/m{self.count}"
        how = self.pick({"tmpfs": 5, "rbind of the host": 4, "bind of the host": 1, "bind of a sibling": 1, "image": 1})
        added = [target, f"{target}/shm"] if how == "rbind of the host" else [target]
        (self.near if inside else self.far).extend(added)
        if not inside:
            self.near.append(self.directory + target[len(SOURCE):])
        return Step("submount", how, target, HOST, self.pick(PROPAGATIONS), self.container(15))


def applies(name: str, kind: str) -> bool:
    """Whether an obstacle or a fault exists for this kind of resource."""
    if name.startswith("source"):
        return kind in BINDS
    if name.startswith("disk"):
        return kind in DISKS and kind != "image"
    return kind in DISKS or name != "shut down"


def draw(seed: int) -> Plan:
    """The same seed always gives the same plan."""
    planner = Planner(seed)
    pick, chance = planner.pick, planner.chance
    kind = pick(KINDS)
    resource = Resource(kind, planner.directory, pick({"plain": 6, "link": 1, "slash": 1}), kind == "bind" and chance(10),
                        pick({"true": 14, "safe": 5, "false": 1}))
    base = frozenset(name for name, percent in (("shared mounts", 80), ("parent is a mount", 30), ("source is a mount", 40),
                                                ("neighbour", 40), ("device is a link", 15)) if chance(percent))
    before = [planner.step(started=False) for _ in range(planner.random.randint(0, 4))]
    obstacle = pick({name: weight for name, weight in OBSTACLES.items() if applies(name, kind)})
    after = [planner.step(started=True) for _ in range(planner.random.randint(0, 8))]
    fault = pick({name: weight for name, weight in FAULTS.items() if applies(name, kind)})
    by_hand, depth = not obstacle and chance(12), pick({0: 2, 10: 1, 20: 1})
    if chance(5):
        after.append(Step("stack", pick({"overlay": 2, "loop device": 1}), "/mnt/stacked", planner.place(80)))
    return Plan(resource, base, before, obstacle, by_hand, after, fault, depth)
