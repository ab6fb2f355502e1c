"""Draws a keepalived configuration for each node, and a sequence of faults and repairs."""

import dataclasses
import random

ADVERT_SECONDS = 0.4
STEPS = 4
NICS = ("eth1", "eth2", "eth3")  # Corosync has eth0 for itself. No instance uses eth3, but it can be tracked.
HOOKS = ("notify_master", "notify_backup", "notify_fault", "notify_stop", "notify")


def network(nic):
    """The first three bytes of the addresses on an interface."""
    return f"10.{nic[-1]}.0"


@dataclasses.dataclass
class Script:
    """A vrrp_script."""

    name: str
    interval: int
    fall: int
    rise: int
    weight: str  # The directive, or nothing.
    is_late: bool  # It is defined after its use.


@dataclasses.dataclass
class Tracker:
    """A line of track_script or track_interface."""

    name: str
    weight: str
    nodes: list[str]


@dataclasses.dataclass
class Section:
    """What instances and sync groups have in common. `lines` has the other directives of each node."""

    kind: str
    name: str
    lines: dict[str, list[str]]
    trackers: list[Tracker] = dataclasses.field(default_factory=list)
    hooks: list[str] = dataclasses.field(default_factory=list)


@dataclasses.dataclass
class Unit:
    """What moves as one: an instance, or a sync group with its instances."""

    sections: list[Section]  # The first is an instance.
    priorities: dict[str, int]
    nopreempt: list[str]
    addresses: list[str] = dataclasses.field(default_factory=list)
    destinations: list[str] = dataclasses.field(default_factory=list)  # Of its routes.
    nics: list[str] = dataclasses.field(default_factory=list)  # Of its instances.
    has_state_master: bool = False  # On the node with the highest priority.

    @property
    def name(self):
        """The name of the sync group or of the only instance."""
        return self.sections[-1].name


@dataclasses.dataclass(frozen=True)
class Step:
    """A fault or a repair. `target` is a script or an interface."""

    action: str
    node: str = ""
    target: str = ""

    def __str__(self):
        return " ".join(word for word in (self.node, self.action, self.target) if word)


@dataclasses.dataclass
class Setup:
    """Everything that a seed stands for."""

    nodes: list[str]
    scripts: dict[str, Script]
    units: list[Unit] = dataclasses.field(default_factory=list)
    has_default_route: bool = False  # Each node has one of its own.
    unplugged: list[str] = dataclasses.field(default_factory=list)  # The nodes that begin without the cables of their instances.
    steps: list[Step] = dataclasses.field(default_factory=list)
    features: set[str] = dataclasses.field(default_factory=set)

    def nics(self):
        """The interfaces of the instances."""
        return sorted({nic for unit in self.units for nic in unit.nics})

    def tracked(self):
        """The names of all tracked scripts and interfaces."""
        return sorted({tracker.name for unit in self.units for section in unit.sections for tracker in section.trackers})


def block(head, lines):
    """The lines of a block; none if it is empty."""
    return [head + " {", *("    " + line for line in lines), "}"] if lines else []


def script_lines(script):
    """The block of a script. Its timeout is long, because a check that is late on a loaded machine must not fail."""
    counts = [f"{word} {count}" for word, count in (("fall", script.fall), ("rise", script.rise)) if count > 1]
    return block(f"vrrp_script {script.name}", [f'script "/srv/check {script.name}"', f"interval {script.interval}",
                                                "timeout 20", *counts, *([script.weight] if script.weight else [])])


def section_lines(section, node):
    """The block of an instance or a sync group on a node."""
    lines = list(section.lines[node])
    for keyword, is_nic in (("track_interface", True), ("track_script", False)):
        lines += block(keyword, [f"{tracker.name} {tracker.weight}".strip() for tracker in section.trackers
                                 if node in tracker.nodes and (tracker.name in NICS) == is_nic])
    lines += [f'{hook} "/srv/hook {section.name} {hook}"' for hook in section.hooks]
    return block(f"{section.kind} {section.name}", lines)


def configuration(setup, node):
    """The lines of a node's keepalived.conf. Only VRRP version 3 has intervals below a second."""
    scripts = setup.scripts.values()
    return [*block("global_defs", [f"router_id {node}", "script_user root", "vrrp_version 3"]),
            *(line for script in scripts if not script.is_late for line in script_lines(script)),
            *(line for unit in setup.units for section in unit.sections for line in section_lines(section, node)),
            *(line for script in scripts if script.is_late for line in script_lines(script))]


class Drawing:
    """Draws the configuration of one seed."""

    def __init__(self, seed):
        self.random = random.Random(seed)
        self.setup = Setup([f"node{number}" for number in range(1, self.random.choice((2, 2, 2, 3)) + 1)], {})
        self.setup.features.add(f"{len(self.setup.nodes)} nodes")
        self.instances = 0

    def chance(self, probability, feature=None):
        """True with this probability; the set-up then has the feature."""
        happens = self.random.random() < probability
        if happens and feature:
            self.setup.features.add(feature)
        return happens

    def weight(self):
        """Multiples of 5, as the priorities are: keepalived elects by timers, which a difference of 1 hardly separates."""
        weight = self.random.choice((-120, -60, -30, -20, -15, -5, 5, 15, 20, 30, 60))
        self.setup.features.add("negative weight" if weight < 0 else "positive weight")
        return f"weight {weight}" + (" reverse" if self.chance(0.1, "reverse") else "")

    def script(self, name):
        """Adds a script."""
        fall = self.random.choice((2, 3, 3, 4)) if self.chance(0.55, "fall") else 1
        rise = self.random.choice((2, 2, 3)) if self.chance(0.45, "rise") else 1
        self.setup.scripts[name] = Script(name, self.random.choice((1, 2, 2)) if max(fall, rise) < 4 else 1, fall, rise,
                                          self.weight() if self.chance(0.5) else "",
                                          self.chance(0.05, "script defined after its use"))

    def trackers(self, own_nics, are_shared):
        """With `are_shared`, all nodes track the same."""
        names = [name for name in self.setup.scripts if self.chance(0.8, "tracked script")]
        if self.chance(0.35, "tracked interface"):
            names.append(self.random.choice([nic for nic in NICS if nic not in own_nics]))
        trackers = []
        for name in names:
            nodes = self.setup.nodes
            if not are_shared and self.chance(0.12, "tracker on some nodes"):
                nodes = self.random.sample(nodes, len(nodes) - 1)
            trackers.append(Tracker(name, self.weight() if self.chance(0.5 if name in NICS else 0.2) else "", nodes))
        return trackers

    def hooks(self):
        """Some of the notification directives."""
        if not self.chance(0.7, "hooks"):
            return []
        return [hook for hook in HOOKS if self.chance(0.6)] or ["notify"]

    def routes(self, unit, nic, address):
        """The lines of virtual_routes for an instance."""
        gateway, routes = f"{network(nic)}.254", []
        for number in range(self.random.choice((1, 1, 2)) if self.chance(0.5, "routes") else 0):
            prefix = f"10.{50 + self.instances}.{number}"
            route = self.random.choice((
                f"{prefix}.0/24 via {gateway}", f"{prefix}.0/24 via {gateway} dev {nic}", f"{prefix}.0/24 dev {nic}",
                f"{prefix}.7/32 via {gateway} dev {nic}", f"{prefix}.0/24 via {gateway} dev {nic} metric 50",
                f"{prefix}.0/24 via {gateway} dev {nic} table 100", f"{prefix}.0/24 via {gateway} dev {nic} src {address}",
                f"blackhole {prefix}.0/24"))
            unit.destinations.append(route.removeprefix("blackhole ").split()[0].removesuffix("/32"))
            routes.append(route)
        if self.instances == 1 and self.chance(0.2, "virtual default route"):
            unit.destinations.append("default")
            routes.append(self.random.choice(("default", "0.0.0.0/0")) + f" via {gateway} dev {nic}" +
                          self.random.choice(("", "", " metric 10")))
        return routes

    def instance(self, unit, nic):
        """Adds an instance to the unit."""
        self.instances += 1
        address = f"{network(nic)}.{100 + self.instances}"
        addresses = [address + self.random.choice(("/24", "/24", "", f"/24 dev {nic} label {nic}:{self.instances}"))]
        if self.chance(0.25, "second address"):
            other = self.random.choice(NICS[:2])
            addresses.append(f"{network(other)}.{110 + self.instances}/24 dev {other}")
        unit.addresses += [line.split()[0].split("/")[0] for line in addresses]
        unit.nics.append(nic)
        common = [f"interface {nic}", f"virtual_router_id {self.instances}", f"advert_int {ADVERT_SECONDS}",
                  *block("virtual_ipaddress", addresses), *block("virtual_routes", self.routes(unit, nic, address))]
        best = max(unit.priorities, key=unit.priorities.get)
        if not unit.sections:
            unit.has_state_master = self.chance(0.1 if best in unit.nopreempt else 0.5, "state MASTER")
        lines = {node: [f"state {'MASTER' if unit.has_state_master and node == best else 'BACKUP'}", f"priority {priority}",
                        *(["nopreempt"] if node in unit.nopreempt else []), *common]
                 for node, priority in unit.priorities.items()}
        unit.sections.append(Section("vrrp_instance", f"VI_{self.instances}", lines, hooks=self.hooks()))

    def empty_unit(self):
        """A unit with its priorities."""
        nodes = self.setup.nodes
        priorities = dict(zip(nodes, self.random.sample((50, 80, 90, 100, 110, 150, 200, 240), len(nodes))))
        if self.chance(0.12, "equal priorities"):
            priorities[nodes[1]] = priorities[nodes[0]]
        elif self.chance(0.08, "priority 255"):
            priorities[self.random.choice(nodes)] = 255
        nopreempt = []
        if self.chance(0.25, "nopreempt on all nodes"):
            nopreempt = nodes
        elif self.chance(0.15, "nopreempt on some nodes"):
            nopreempt = [max(priorities, key=priorities.get) if self.chance(0.7) else self.random.choice(nodes)]
        self.setup.units.append(Unit([], priorities, nopreempt))
        return self.setup.units[-1]

    def sync_group(self):
        """The members have the same priorities and weights, because keepalived otherwise never settles."""
        unit = self.empty_unit()
        for nic in NICS[:2]:
            self.instance(unit, nic)
        has_weights = self.chance(0.5, "sync_group_tracking_weight")
        lines = [*block("group", [section.name for section in unit.sections]), *["sync_group_tracking_weight"] * has_weights]
        group = Section("vrrp_sync_group", "VG", dict.fromkeys(self.setup.nodes, lines), hooks=self.hooks())
        trackers = self.trackers(unit.nics, True)
        for section in self.random.choice(([group], unit.sections, unit.sections if has_weights else unit.sections[1:])):
            section.trackers = trackers
        unit.sections.append(group)

    def draw(self):
        """The set-up without its steps."""
        setup = self.setup
        for name in ("chk_a", "chk_b")[:self.random.choice((0, 1, 1, 1, 2))]:
            self.script(name)
        if self.chance(0.3, "sync group"):
            self.sync_group()
        else:
            for _ in range(2 if self.chance(0.25, "two instances") else 1):
                unit = self.empty_unit()
                self.instance(unit, self.random.choice(NICS[:2]))
                unit.sections[0].trackers = self.trackers(unit.nics, False)
        setup.has_default_route = self.chance(0.7)
        # Without preemption the first master stays, so a race between the nodes would decide the whole run.
        if any(unit.nopreempt or len(set(unit.priorities.values())) < len(setup.nodes) for unit in setup.units):
            setup.unplugged = sorted(self.random.sample(setup.nodes, len(setup.nodes) - 1))
        return setup


REPAIRS = {"fails": "recovers", "unplugs": "plugs", "disables": "enables", "stops": "starts", "loses power": "boots"}


def possible_steps(setup, faults):
    """Each step that can follow while `faults` last, with its weight. One node always runs."""
    absent = {fault.node for fault in faults if not fault.target}
    steps = {Step(REPAIRS[fault.action], fault.node, fault.target): 9.0 for fault in faults
             if not fault.target or fault.node not in absent}
    tracked = setup.tracked()
    nics = sorted(set(setup.nics()) | set(tracked) & set(NICS))
    for node in (node for node in setup.nodes if node not in absent):
        # Faults of the preferred nodes move more addresses.
        share = 2.0 if any(unit.priorities[node] == max(unit.priorities.values()) for unit in setup.units) else 1.0
        broken = {fault.target for fault in faults if fault.node == node}
        if len(absent) + 1 < len(setup.nodes):
            steps.update({Step("stops", node): share, Step("loses power", node): share})
        steps.update({Step(action, node, nic): share / len(nics) for nic in nics if nic not in broken
                      for action in ("unplugs", "disables")})
        for script in (script for script in setup.scripts.values() if script.name in tracked):
            if script.name not in broken:
                steps[Step("fails", node, script.name)] = 3 * share
            if script.name not in broken and script.fall > 1:
                steps[Step("briefly fails", node, script.name)] = 2 * share
            if script.name in broken and script.rise > 1:
                steps[Step("briefly recovers", node, script.name)] = 12.0
    return steps


def draw(seed):
    """The set-up of a seed."""
    drawing = Drawing(seed)
    setup, faults = drawing.draw(), []
    setup.steps = [Step("begin"), *([Step("plug all")] if setup.unplugged else [])]
    for _ in range(STEPS):
        steps = possible_steps(setup, faults)
        steps.pop(setup.steps[-1], None)
        step = drawing.random.choices(list(steps), list(steps.values()))[0]
        faults = [fault for fault in faults if Step(REPAIRS[fault.action], fault.node, fault.target) != step]
        if step.action in REPAIRS:
            faults.append(step)
        if step.action == "loses power":
            # A boot enables the node's interfaces. A cable stays out, and a script keeps failing.
            faults = [fault for fault in faults if (fault.action, fault.node) != ("disables", step.node)]
        setup.steps.append(step)
        setup.features.add(f"step: {step.action}")
    return setup
