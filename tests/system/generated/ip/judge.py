"""Judges one action by the kernel's state before and after it. Unlike an agent, it knows who added each address."""

import dataclasses
import ipaddress
from collections.abc import Iterator

from tests.system.generated.ip.kernel import Entry, Route, State

UNTRUE, HARM, PLACE = "untrue exit code", "harmed bystander", "wrong interface or prefix length"
Finding = tuple[str, str]


@dataclasses.dataclass(frozen=True)
class Action:
    """What happened."""

    name: str
    code: int
    address: str
    before: State
    after: State
    held: frozenset[Entry]  # The entries that were added for this resource and were there before the action.
    was_running: bool  # What the cluster believed before the action.

    @property
    def added(self) -> frozenset[Entry]:
        """The new entries with the resource's address."""
        return frozenset(each for each in self.after.entries - self.before.entries if each.address == self.address)


def may_go(route: Route, action: Action) -> bool:
    """Whether a route cannot outlive the resource's address, or was there only for it."""
    removed = [each for each in action.held - action.after.entries if each.link == route.link]
    remaining = [each for each in action.after.entries if each.link == route.link]
    if route.protocol == "kernel":
        destination = ipaddress.ip_network(route.destination)
        # For an address with a peer, IPv6 adds a route to the peer and one to the address's own network.
        is_its = any(each.reaches(str(destination[0])) or ipaddress.ip_address(each.address) in destination for each in removed)
        is_replaced = any(each[:4] == route[:4] for each in action.after.routes)
        is_needed = route.source != action.address and any(each.network == destination for each in remaining)
        return is_its and (is_replaced or not is_needed)
    if route.source == action.address and action.name == "stop":
        return (route.destination, route.table) != ("default", "main")
    if not route.gateway or not removed or any(each.reaches(route.gateway) for each in remaining):
        return False
    return not any(ipaddress.ip_address(route.gateway) in ipaddress.ip_network(each.destination) for each in action.before.routes
                   if each.link == route.link and not each.gateway and each.protocol != "kernel")


def find_harm(action: Action) -> Iterator[Finding]:
    """Addresses and routes that the action should have left alone."""
    for entry in sorted(action.before.entries - action.after.entries - (action.held if action.name == "stop" else frozenset())):
        yield HARM, f"{action.name} removed {entry}"
    may_add = action.name == "start" or (action.name == "monitor" and action.was_running and not action.held)
    for entry in sorted(action.after.entries - action.before.entries - (action.added if may_add else frozenset())):
        yield HARM, f"{action.name} added {entry}"
    for route in sorted(action.before.routes - action.after.routes):
        lost_only_source = route.source == action.address and route._replace(source="") in action.after.routes
        if not lost_only_source and not may_go(route, action):
            yield HARM, f"{action.name} removed {route}"


def find_untruth(action: Action, may_fail: bool) -> Iterator[Finding]:
    """An exit code that does not describe the kernel's state. `may_fail` excuses a monitor's failure, but not "not running"."""
    present = (action.held & action.after.entries) | action.added
    if action.name == "stop":
        is_true = (action.code == 0) == (not present)
    elif action.name == "start":
        is_true = action.code != 0 or bool(present)
    elif present:
        is_true = action.code == 0 or (may_fail and action.code != 7)
    else:
        is_true = action.code == 7
    if not is_true:
        yield UNTRUE, f"{action.name} exited with {action.code}, and the resource has {sorted(present)}"


def find_misplacement(action: Action, link: str, length: int | None) -> Iterator[Finding]:
    """An address that a start has put on another interface than `link`, or with another prefix length."""
    for entry in action.added:
        if action.after.parents.get(entry.link, entry.link) != link or length not in (None, entry.length):
            yield PLACE, f"expected {link} and /{length}, but start added {entry}"
