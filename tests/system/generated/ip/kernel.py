"""Reads and changes the kernel's network state with iproute2, which shares no code with the agent."""

import dataclasses
import ipaddress
import json
import subprocess
from typing import NamedTuple

Network = ipaddress.IPv4Network | ipaddress.IPv6Network


class Entry(NamedTuple):
    """An address on an interface."""

    link: str
    address: str
    length: int
    peer: str
    label: str

    @property
    def network(self) -> Network:
        """The network that it attaches the interface to."""
        return ipaddress.ip_network(f"{self.peer or self.address}/{self.length}", strict=False)

    def reaches(self, address: str) -> bool:
        """Whether an address is in its network."""
        return ipaddress.ip_address(address) in self.network


class Route(NamedTuple):
    """A unicast route."""

    table: str
    destination: str
    link: str
    gateway: str
    metric: int
    protocol: str
    source: str


@dataclasses.dataclass(frozen=True)
class State:
    """The addresses and routes of one family, and the interfaces."""

    entries: frozenset[Entry]
    routes: frozenset[Route]
    parents: dict[str, str]  # The interface below each macvlan.
    carriers: frozenset[str]


class Kernel:
    """The network namespace of this process."""

    def __init__(self, ipv6: bool, verbose: bool) -> None:
        self.family = "-6" if ipv6 else "-4"
        self.verbose = verbose

    def batch(self, *lines: str, check: bool = True) -> str:
        """Runs commands in one process and returns their output."""
        done = subprocess.run(["ip", self.family, "-json", "-details", "-batch", "-"], input="\n".join(lines) + "\n", text=True,
                              capture_output=True, check=False)
        if check and done.returncode != 0:
            raise RuntimeError(f"{done.stderr} in {lines}")
        return done.stdout

    def change(self, *lines: str, check: bool = True) -> None:
        """Like batch(), for commands that a verbose run shows."""
        if self.verbose:
            print("\n".join(f"ip {self.family} {line}" for line in lines))
        self.batch(*lines, check=check)

    def read(self) -> State:
        """The present state."""
        output = self.batch("address show", "route show table all", "link show")
        holders, routes, links = (json.loads(line) for line in output.splitlines())
        return State(
            frozenset(Entry(holder["ifname"], each["local"], each["prefixlen"], each.get("address", ""), each.get("label", ""))
                      for holder in holders for each in holder.get("addr_info", ()) if each),
            frozenset(Route(each["table"], each["dst"], each.get("dev", ""), each.get("gateway", ""), each.get("metric", 0),
                            each["protocol"], each.get("prefsrc", "")) for each in routes if each["type"] == "unicast"),
            {link["ifname"]: link["link"] for link in links if link.get("linkinfo", {}).get("info_kind") == "macvlan"},
            frozenset(link["ifname"] for link in links if "LOWER_UP" in link["flags"]))

    def attached_link(self, address: str) -> str:
        """The interface through which the kernel reaches an address as a neighbour, or an empty text."""
        output = self.batch(f"route get fibmatch {address}", check=False)
        route = json.loads(output)[0] if output.strip() else {}
        is_attached = route.get("type") == "unicast" and "gateway" not in route and route["dst"] != "default"
        return route["dev"] if is_attached else ""
