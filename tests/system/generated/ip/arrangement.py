"""Draws a node's network, its resources and the order of their actions from a seed. Nothing here touches the kernel."""

import dataclasses
import random
from typing import Literal

SHAPES = ("own", "own", "own", "secondary", "leased", "policy", "down", "bare", "bare", "routed")
POLICIES = ("none", "unused table", "rule for a mark", "rule for a source", "rule for the address", "tunnel as default")
Adder = Literal["agent", "IPaddr2", "hand"]


@dataclasses.dataclass
class Link:
    """An interface, and the network that it is cabled to."""

    name: str
    network: int
    shape: str
    default_route: bool = False

    @property
    def has_own(self) -> bool:
        """Whether the node has an address of its own here."""
        return self.shape not in ("bare", "routed")


@dataclasses.dataclass
class Resource:  # pylint: disable=too-many-instance-attributes  # It is a record.
    """A resource, and how its address gets onto the node."""

    name: str
    address: str
    link: Link
    parameters: dict[str, str]
    adder: Adder = "agent"
    is_own: bool = False  # The address is the node's own, so the configuration is a mistake.
    by_hand: str = ""  # The arguments of `ip address add`.
    edit: dict[str, str] = dataclasses.field(default_factory=dict)  # A change of the parameters while it runs.
    is_edited: bool = False
    is_running: bool = False  # According to the exit codes so far.


class Arrangement:  # pylint: disable=too-many-instance-attributes  # It is a record.
    """Everything that a seed decides. `commands` are lines for `ip -batch`.

    Some addresses look the same whether they are the node's or a resource's. doc/admin/agents.md says how the agent decides.
    No judge could call either answer wrong, so these are not drawn.
    """

    def __init__(self, seed: int) -> None:
        self.random = random.Random(seed)
        self.ipv6 = self.chance(0.35)
        self.length, self.bits = (64, 128) if self.ipv6 else (24, 32)
        self.features = {"IPv6" if self.ipv6 else "IPv4"}
        self.commands = ["link set lo up"]
        self.resources: list[Resource] = []
        self.corosync_address = ""
        self.promotes = self.chance(0.3)
        self.links = [Link(f"eth{n}", n, self.random.choice(SHAPES)) for n in range(self.random.randint(1, 3))]
        self.twins = len(self.links) > 1 and self.chance(0.25)
        if self.twins:
            self.links[1].network, self.links[1].shape = 0, self.links[0].shape
        for link in self.links:
            self.draw_link(link)
        self.policy = self.random.choice(POLICIES)
        self.draw_resources()
        self.draw_policy()
        self.fault = self.random.choice(("no carrier", "another machine")) if self.chance(0.04) else ""
        self.steps = self.draw_steps()

    def chance(self, probability: float, feature: str = "") -> bool:
        """Draws whether something happens, and notes its feature."""
        happens = self.random.random() < probability
        if happens and feature:
            self.features.add(feature)
        return happens

    def address(self, network: int, host: int) -> str:
        """An address in the canonical form."""
        return f"2001:db8:{network + 1}::{host or ''}" if self.ipv6 else f"10.{network + 1}.0.{host}"

    def prefix(self, network: int, extra_bits: int = 0) -> str:
        """A network, or its lower part."""
        return f"{self.address(network, 0)}/{self.length + extra_bits}"

    def own_address(self, link: Link) -> str:
        """The address that the node has on a link, if it has one."""
        return self.address(link.network, 1 + self.links.index(link))

    def draw_link(self, link: Link) -> None:
        """Creates an interface with the node's addresses and routes."""
        name, add = link.name, self.commands.append
        self.features.add(f"interface: {link.shape}")
        add(f"link add name {name} type veth peer name port-{name}")
        add(f"link property add dev {name} altname a-long-name-of-{name} altname alt-{name}")
        add(f"link set port-{name} up")
        if link.shape != "down":
            add(f"link set {name} up")
        options = {"leased": "valid_lft 9000 preferred_lft 9000", "policy": "noprefixroute"}.get(link.shape, "")
        if link.has_own:
            add(f"address add {self.own_address(link)}/{self.length} dev {name} {options}")
        if link.shape == "secondary":
            add(f"address add {self.address(link.network, 5 + self.links.index(link))}/{self.length} dev {name}")
        if link.shape == "policy":
            add(f"route append {self.prefix(link.network)} dev {name} table 50")
            add(f"rule add from {self.own_address(link)} table 50")
        if link.shape == "routed":
            add(f"route append {self.prefix(link.network)} dev {name} metric {self.random.choice((100, 1024))}")
        if link.shape in ("bare", "policy", "down"):
            return
        gateway = self.address(link.network, 99)
        if name == "eth0" and link.has_own and self.chance(0.6, "default route"):
            link.default_route = True
            add(f"route add default via {gateway} dev {name} metric 10")
        if self.chance(0.4):
            add(f"route add {self.prefix(20 + self.links.index(link))} via {gateway} dev {name}")

    def draw_parameters(self, link: Link, address: str) -> dict[str, str]:
        """Parameters with which a start can succeed."""
        parameters = {"ip": address}
        if self.ipv6 and self.chance(0.2, "another spelling"):
            parameters["ip"] = address.upper().replace("::", ":0:0:0:0:00")
        if link.shape == "bare" or self.twins or self.chance(0.4):
            parameters["nic"] = link.name
        if link.shape == "bare" or self.chance(0.5):
            parameters["cidr_netmask"] = str(self.random.choice((self.length, self.length, self.length, self.bits)))
        if not self.ipv6 and self.chance(0.2, "label"):
            parameters |= {"nic": f"{link.name}:{len(self.resources)}"} if self.chance(0.5) else {"iflabel": "web"}
        if self.chance(0.1):
            parameters["noprefixroute"] = "true"
        return parameters

    def draw_resources(self) -> None:
        """Draws one to three resources."""
        for number in range(self.random.randint(1, 2 if self.twins and not self.links[0].has_own else 3)):
            link, host = self.random.choice(self.links), 10 + number
            if self.twins and number < 2:
                link, host = self.links[number], 10
                self.features.update(["one address on two interfaces"] * number)
            address = self.address(link.network, host)
            resource = Resource(f"r{number}", address, link, self.draw_parameters(link, address))
            self.resources.append(resource)
            # With this rule the network has two interfaces, and only the agent follows it.
            if self.policy != "rule for the address":
                self.draw_adder(resource)
        if self.chance(0.15):
            self.draw_own_resource()
        for resource in self.resources:
            self.features.add(f"added by: {resource.adder}")
            if not resource.is_own:
                self.draw_names(resource)
        if self.chance(0.1, "hidden copy on lo"):
            self.commands.append(f"address add {self.resources[0].address}/{self.bits} dev lo scope host")

    def draw_adder(self, resource: Resource) -> None:
        """Lets IPaddr2 or an administrator add the address."""
        link, given = resource.link, resource.parameters.get("cidr_netmask")
        # Without a network around it, nothing tells a twin's address from a misplaced one.
        if link.shape in ("down", "policy") or (self.twins and not link.has_own and given != str(self.length)):
            return
        if self.twins and link.shape == "routed":
            return
        if self.chance(0.07):
            resource.adder = "IPaddr2"
        elif self.chance(0.35):
            resource.adder = "hand"
            forms = [f"/{given or self.length}"]
            if link.has_own:
                peer = f" peer {self.address(30, len(self.resources))}"
                forms += [f"/{self.bits}", f"/{self.length + 1}", peer, f"{peer}/{self.length}",
                          f"/{self.length} valid_lft 9000 preferred_lft 9000"]
            form = self.random.choice(forms)
            self.features.update(["peer"] * ("peer" in form))
            label = f" label {link.name}:hand" if not self.ipv6 and self.chance(0.3, "label") else ""
            resource.by_hand = f"{resource.address}{form} dev {link.name}{label}"

    def draw_own_resource(self) -> None:
        """Adds a resource for an address of the node, with one of the signs by which that can be known."""
        link = self.random.choice(self.links)
        if not link.has_own or link.shape == "down":
            return
        address = self.own_address(link)
        parameters = self.draw_parameters(link, address)
        self.features.add("the node's own address")
        is_alone = link.shape != "secondary" and all(each.adder == "agent" for each in self.resources if each.link is link)
        fits = "nic" in parameters and parameters.get("cidr_netmask") == str(self.length)
        if not is_alone or (fits and not link.default_route and link.shape != "leased"):
            self.corosync_address = address
            self.features.add("Corosync's address")
        self.resources.append(Resource("own", address, link, parameters, is_own=True))

    def draw_names(self, resource: Resource) -> None:
        """Draws the names and edits that only our agent understands."""
        parameters, link = resource.parameters, resource.link
        if resource.adder != "IPaddr2" and parameters.get("nic") == link.name and self.chance(0.15, "alternative name"):
            parameters["nic"] = self.random.choice(("alt-", "a-long-name-of-")) + link.name
        if resource.adder == "agent" and not self.twins and self.chance(0.08, "virtual MAC address"):
            parameters |= {"vmac": "auto", "nic": link.name, "iflabel": ""}
        if not self.chance(0.3, "edited while it runs"):
            return
        edits = [{"arp_count": "many"}, {"ip": f"{resource.address}/{self.length}"}]
        # Two resources with one address have only their names and interfaces to tell them apart.
        if not self.twins:
            edits.append({"name": "renamed"})
        if resource.adder == "agent" or (link.has_own and not self.twins):
            edits += [{"cidr_netmask": str(self.length + 2)}, {"cidr_netmask": "wide"}]
        if not self.twins and (resource.adder == "agent" or link.has_own):
            edits += [{"nic": name} for name in ("", "eth7", "no such/name", f"{link.name}:1", self.links[-1].name)]
        resource.edit = self.random.choice(edits)

    def draw_policy(self) -> None:
        """Adds a routing table that leads the first resource's network to another interface."""
        policy, first = self.policy, self.resources[0]
        if policy == "none":
            return
        self.features.add(f"policy: {policy}")
        self.commands += ["link add name vpn0 up type veth peer name port-vpn0", "link set port-vpn0 up",
                          f"address add {self.address(9, 1)}/{self.length} dev vpn0"]
        destination = "default" if policy == "tunnel as default" else self.prefix(first.link.network, 1)
        self.commands.append(f"route add {destination} dev vpn0 table 100")
        selector = {"rule for a mark": "fwmark 7", "rule for a source": f"from {self.address(9, 1)}",
                    "rule for the address": f"to {destination}", "tunnel as default": "not fwmark 7"}.get(policy)
        if selector:
            self.commands.append(f"rule add {selector} table 100 priority 100")

    def draw_steps(self) -> list[tuple[str, Resource]]:
        """Interleaves the lives of the resources."""
        lives = []
        for resource in self.resources:
            life = ["probe"] * self.chance(0.5) + ["stop"] * self.chance(0.15) + ["add"]
            if not resource.is_own:
                life += self.random.sample(("start", "monitor", "probe", "source route", "neighbour"), self.random.randint(0, 2))
                life += ["edit", "probe"] if resource.edit else ["vanish", "monitor"] * self.chance(0.05, "address vanishes")
            life += ["stop"] + ["probe"] * self.chance(0.5)
            if not resource.edit and self.chance(0.15):
                life += ["start", "stop"]
            lives.append([(step, resource) for step in life])
        steps = []
        while lives:
            steps.append(self.random.choice(lives).pop(0))
            lives = [life for life in lives if life]
        return steps
