"""Faults whose length is exact, for the rows just below the tolerance. The machine must not boot during them."""

import contextlib
from collections.abc import Iterator

from tests.faults.kinds import verify
from tests.faults.server import Server
from tests.faults.site import ServerSite
from tests.harness.switch_port import SwitchPort


def port_of(site: ServerSite, server: Server) -> SwitchPort:
    """Its port of the switch."""
    return SwitchPort(f"/proc/{site.hub.init}/ns/net", "switch", f"plug{server.machine.number}")


@contextlib.contextmanager
def no_carrier(site: ServerSite, server: Server) -> Iterator[None]:
    """The machine's port of the switch is down."""
    with port_of(site, server).down():
        verify(lambda: not server.has_carrier("eth0"), "the card has no carrier")
        yield


@contextlib.contextmanager
def silence(site: ServerSite, server: Server) -> Iterator[None]:
    """The machine keeps its carrier, but the switch passes none of its packets."""
    with port_of(site, server).detached():
        yield


@contextlib.contextmanager
def pause(site: ServerSite, server: Server) -> Iterator[None]:
    """The machine's processes stand still, and its kernel reaches nobody."""
    with silence(site, server):
        server.freeze(True)
        yield
        is_frozen = "frozen 1" in (server.machine.group / "cgroup.events").read_text()
        server.freeze(False)
    verify(lambda: is_frozen, "all processes stand still", 0)
