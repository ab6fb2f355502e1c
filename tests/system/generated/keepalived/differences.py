"""Compares what the two sides show after a step."""

import dataclasses

from tests.system.generated.keepalived import setups

OTHER_PRIORITY = "notify got another priority"


@dataclasses.dataclass
class Observation:
    """Both sides after a step. `original` and `imported` have a NodeState for each node."""

    step: setups.Step
    original: dict
    imported: dict
    standing: dict[str, dict[str, int]]  # For each unit, keepalived's effective priority of each node without a fault.
    before: "Observation | None" = None  # After the previous step.

    def holders(self, unit):
        """For keepalived and for Systole, the nodes that have each address of a unit."""
        return tuple({address: holders(side, address) for address in unit.addresses} for side in (self.original, self.imported))

    def were_apart(self, unit):
        """Whether the holders already differed before the step."""
        return self.before is not None and self.before.holders(unit)[0] != self.before.holders(unit)[1]


@dataclasses.dataclass
class Difference:
    """One thing that the sides did differently. `section` and `directive` are set for a hook."""

    kind: str
    original: object
    imported: object
    unit: setups.Unit | None = None
    node: str = ""
    section: str = ""
    directive: str = ""

    def __str__(self):
        subject = " ".join(word for word in (self.node, self.section or self.unit and self.unit.name, self.directive) if word)
        return f"{subject}: keepalived {self.original}, Systole {self.imported}"


def holders(states, address):
    """The nodes that have an address."""
    return [node for node, state in states.items() if address in state.addresses]


def weighted_links(unit):
    """The interfaces that a unit tracks with a weight."""
    return {tracker.name for section in unit.sections for tracker in section.trackers
            if tracker.weight and tracker.name in setups.NICS}


def hook_states(state, section, is_generic):
    """The states that a section's hooks were told, in order: either by `notify`, or by the other directives."""
    return [hook[4] if is_generic else hook[1].removeprefix("notify_").upper() for hook in state.hooks
            if hook[0] == section and (hook[1] == "notify") == is_generic]


def lost_elections(seen, unit):
    """The nodes that keepalived made master during the step and that are backups again, because a better node spoke later."""
    return [node for node, state in seen.original.items() if unit.addresses[0] in state.added - set(state.addresses)
            and node in seen.standing[unit.name] and not seen.step.action.startswith("briefly")]


def without_lost_election(states, hooks, is_generic):
    """Leaves out the last MASTER and BACKUP, as far as they have hooks."""
    lost = [state for state in ("MASTER", "BACKUP") if is_generic or f"notify_{state.lower()}" in hooks]
    return states[:-len(lost)] if lost and states[-len(lost):] == lost else states


def compare_hooks(original, imported, section, has_lost_election):
    """Yields the kind, the directive and both sides' values for each difference between the hooks of a section on a node."""
    for is_generic in (False, True):
        ours, theirs = hook_states(imported, section.name, is_generic), hook_states(original, section.name, is_generic)
        if has_lost_election and theirs != ours:
            theirs = without_lost_election(theirs, section.hooks, is_generic)
        missing, extra = [state for state in theirs if state not in ours], [state for state in ours if state not in theirs]
        kinds = [(f"hook for {state} did not run", state) for state in dict.fromkeys(missing)]
        kinds += [(f"hook for {state} ran only in Systole", state) for state in dict.fromkeys(extra)]
        kinds += [(f"hook for {state} ran more often", state) for state in sorted(set(theirs))
                  if ours.count(state) > theirs.count(state)]
        if not kinds and ours[-1:] != theirs[-1:]:
            kinds = [("hooks ran in another order", theirs[-1])]
        for kind, state in kinds:
            yield kind, "notify" if is_generic else f"notify_{state.lower()}", theirs, ours
    theirs, ours = ([hook[2:] for hook in state.hooks if hook[:2] == [section.name, "notify"]][-1:]
                    for state in (original, imported))
    if theirs and ours and theirs[0][2] == ours[0][2] and theirs != ours:
        kind = OTHER_PRIORITY if theirs[0][:3] == ours[0][:3] else "notify got other arguments"
        yield kind, "notify", theirs[0], ours[0]


def compare_unit(seen, unit):
    """Yields the differences of a unit. If the holders differ, so do the routes and hooks, which is not reported again."""
    theirs, ours = seen.holders(unit)
    if theirs != ours:
        yield Difference("other holder", theirs, ours, unit)
        return
    for node, original in seen.original.items():
        imported = seen.imported[node]
        for address in unit.addresses:
            if original.addresses.get(address) != imported.addresses.get(address):
                yield Difference("other prefix or label", original.addresses[address], imported.addresses[address], unit, node)
        for route in unit.destinations:
            if original.routes.get(route) != imported.routes.get(route):
                yield Difference("other default route" if route == "default" else "other virtual route",
                                 original.routes.get(route), imported.routes.get(route), unit, node, directive=route)
        if seen.were_apart(unit):
            continue
        if needless := imported.added & set(unit.addresses) - original.added - newly_held(seen, node):
            yield Difference("address added only in Systole", [], sorted(needless), unit, node)
        for section in unit.sections:
            for kind, directive, *values in compare_hooks(original, imported, section, node in lost_elections(seen, unit)):
                # When several cables are plugged in at once, their order decides which priority a hook gets.
                if (kind, seen.step.action) != (OTHER_PRIORITY, "plug all") or not weighted_links(unit):
                    yield Difference(kind, *values, unit, node, section.name, directive)


def newly_held(seen, node):
    """The addresses of a node that has just booted. keepalived may have added them before the events were recorded."""
    return set(seen.original[node].addresses) if seen.step == setups.Step("boots", node) else set()


def compare_nodes(seen, units):
    """Yields the differences in what belongs to no unit: the node's own addresses and routes."""
    virtual = {name for unit in units for name in unit.addresses + unit.destinations}
    for node, original in seen.original.items():
        imported = seen.imported[node]
        for part in ("addresses", "routes"):
            theirs, ours = ({key: value for key, value in getattr(state, part).items() if key not in virtual}
                            for state in (original, imported))
            if theirs != ours:
                yield Difference(f"the node's own {part} differ", theirs, ours, node=node)
