"""The network of a mirror site, and its faults. Each is a context manager; those of the switch outlast a machine's boots."""

import contextlib
import uuid
from collections.abc import Iterator

from tests.harness import lab as labs
from tests.harness.uml.mirror_machines import MANAGEMENT_NETWORK, MirrorNode

Fault = contextlib.AbstractContextManager[None]


def side_of(node: MirrorNode) -> labs.NetworkHost:
    """The host of the clients that stay with this node in a split."""
    return labs.NetworkHost(node.lab, f"side{node.number}")


def create(lab: labs.Lab) -> None:
    """Adds the management network and the clients' hosts to a new lab."""
    lab.hub.run(f"ip address add {MANAGEMENT_NETWORK}.254/24 dev br0")
    for node in lab.nodes:
        side_of(node).plug_in(f"c{node.number}", f"{lab.subnet}.{200 + node.number}")
        # A client that has missed the announcement of an address must soon find its new holder.
        side_of(node).run("ip ntable change name arp_cache dev eth0 base_reachable 2000 delay_probe 1000 ucast_probes 1")


def add_cable(lab: labs.Lab, network: str) -> None:
    """Gives each node a further card with an address such as NETWORK.1, until its next boot."""
    number = network.split(".")[1]
    for node in lab.nodes:
        node.run(f"ip link add cable{number} link vec0 address 02:00:00:00:{number}:0{node.number} up type macvlan &&"
                 f" ip address add {network}.{node.number}/24 dev cable{number}")


@contextlib.contextmanager
def dropping(lab: labs.Lab, hook: str, *matches: str) -> Iterator[None]:
    """The switch drops the packets that one of these expressions of nftables matches."""
    table = f"bridge fault{uuid.uuid4().hex}"
    lab.hub.run("nft", f"add table {table}; add chain {table} fault {{ type filter hook {hook} priority 0; }}; "
                + "; ".join(f"add rule {table} fault {match} drop" for match in matches))
    try:
        yield
    finally:
        lab.hub.run("nft", f"delete table {table}")


def split(lab: labs.Lab) -> Fault:
    """Each node reaches only its own clients, the fence devices and the witness."""
    return dropping(lab, "forward", "iifname { p1, c1 } oifname { p2, c2 }", "iifname { p2, c2 } oifname { p1, c1 }")


def broken_replication(lab: labs.Lab) -> Fault:
    """Only DRBD's packets are lost, with or without a tunnel."""
    return dropping(lab, "forward", "tcp dport 7789-7790", "tcp sport 7789-7790", "udp dport 7789-7790")


def ipmi_address(node: MirrorNode) -> str:
    """Where the node's IPMI device listens, if it has one."""
    return f"{MANAGEMENT_NETWORK}.1{node.number}"


def no_fence_device(*nodes: MirrorNode) -> Fault:
    """These nodes cannot be fenced: an attempt of the peer fails after 20 s."""
    return dropping(nodes[0].lab, "input", *(f"iifname != p{node.number} tcp dport {labs.POWER_PORT}" for node in nodes),
                    *(f"ip daddr {ipmi_address(node)}" for node in nodes))


@contextlib.contextmanager
def pulled_plug(node: MirrorNode) -> Iterator[None]:
    """The machine and its fence device lose power. The machine boots at the end."""
    with no_fence_device(node):
        node.kill()
        yield
        node.start()


@contextlib.contextmanager
def no_carrier(node: MirrorNode) -> Iterator[None]:
    """The node's cable is pulled. It still reaches the fence devices, but not the witness."""
    flag = node.directory / "no-carrier"
    matches = (f"{way} p{node.number}" for way in ("iifname", "oifname"))
    with dropping(node.lab, "forward", *matches):
        flag.touch()
        node.run("ip", "link", "set", "eth0", "protodown", "on")
        try:
            yield
        finally:
            flag.unlink()
            # A machine that is booting may have seen the flag already.
            labs.wait_until(lambda: not node.is_running or "done" in node.ask("ip link set eth0 protodown off && echo done"),
                            120, f"{node.name} has a carrier", 1)


@contextlib.contextmanager
def switch_off(lab: labs.Lab) -> Iterator[None]:
    """The switch restarts: no node has a carrier or reaches a fence device."""
    with no_fence_device(*lab.nodes), no_carrier(lab.nodes[0]), no_carrier(lab.nodes[1]):
        yield


@contextlib.contextmanager
def address_away(node: MirrorNode) -> Iterator[None]:
    """The node loses its own address, as in a restart of its network."""
    node.run("ip", "address", "delete", f"{node.address}/24", "dev", "eth0")
    try:
        yield
    finally:
        node.ask("ip", "address", "replace", f"{node.address}/24", "dev", "eth0")
