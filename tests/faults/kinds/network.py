"""The hub drops packets of a server. These faults outlast its boots."""

import contextlib
import random
import re
from collections.abc import Callable, Iterator

from tests.faults.kinds import verify
from tests.faults.server import Server
from tests.faults.site import ServerSite
from tests.harness import lab as labs
from tests.harness import rack


@contextlib.contextmanager
def dropping(site: ServerSite, server: Server, *matches: str, hook: str = "forward") -> Iterator[Callable[[], bool]]:
    """Drops the packets that match, and fails at the end if there was none. Yields a function that makes that test."""
    def nft(commands: str) -> str:
        return labs.run("nsenter", "-t", site.hub.init, "-n", "nft", commands).stdout

    def has_dropped() -> bool:
        return bool(re.search("packets [1-9]", nft(f"list table {table}")))

    table = f"bridge {server.name}"
    nft(f"add table {table}; add chain {table} fault {{ type filter hook {hook} priority 0; }}; "
        + "; ".join(f"add rule {table} fault {match} counter drop" for match in matches))
    yield has_dropped
    verify(has_dropped, f"the hub drops a packet of {server.name}", 0)
    nft(f"delete table {table}")


@contextlib.contextmanager
def loss(site: ServerSite, server: Server, percent: int = 100) -> Iterator[None]:
    """This share of the packets from the other nodes does not arrive."""
    with dropping(site, server, f"oifname plug{server.machine.number} numgen random mod 100 <= {percent - 1}"):
        yield


@contextlib.contextmanager
def silence(site: ServerSite, server: Server) -> Iterator[None]:
    """No packet passes between the server and the other nodes."""
    with dropping(site, server, f"oifname plug{server.machine.number}", f"iifname plug{server.machine.number}"):
        yield


@contextlib.contextmanager
def mtu_black_hole(site: ServerSite, server: Server) -> Iterator[None]:
    """Large packets between the server and the other nodes vanish, and the cluster has one large message to send."""
    matches = (f"{way} plug{server.machine.number} meta length > 1200" for way in ("iifname", "oifname"))
    with dropping(site, server, *matches) as has_dropped:
        server.machine.run(f"systemd-run attrd_updater --name note --update {random.randbytes(1500).hex()}")
        verify(has_dropped, "the hub drops a large packet")
        yield


@contextlib.contextmanager
def silent_dns(site: ServerSite, server: Server) -> Iterator[None]:
    """The name server, which is the hub, neither answers nor refuses."""
    server.machine.root.file("/etc/resolv.conf").write_text(f"nameserver {rack.NETWORK}.1\n")
    with dropping(site, server, f"iifname plug{server.machine.number} udp dport 53", hook="input"):
        verify(lambda: server.machine.run("timeout 1 getent hosts name.test", check=False).returncode == 124, "a lookup hangs", 0)
        yield


@contextlib.contextmanager
def dead_service_port(site: ServerSite, server: Server) -> Iterator[None]:
    """The server's port of the service network keeps its carrier, but passes nothing on."""
    with dropping(site, server, f"iifname serve{server.machine.number}", hook="prerouting"):
        yield
