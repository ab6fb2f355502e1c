"""A server loses its power or a cable, or stands still."""

import contextlib
from collections.abc import Iterator

from tests.faults.kinds import verify
from tests.faults.server import Server, State
from tests.faults.site import ServerSite


@contextlib.contextmanager
def power_off(_site: ServerSite, server: Server) -> Iterator[None]:
    """The machine goes off, and its IPMI device keeps answering."""
    server.power_off()
    yield
    server.power_on()


@contextlib.contextmanager
def breakdown(site: ServerSite, server: Server) -> Iterator[None]:
    """The machine goes off, and does not get past its firmware if a fence device switches it on."""
    server.can_boot = False
    with power_off(site, server):
        yield
    server.can_boot = True


@contextlib.contextmanager
def pulled_plug(site: ServerSite, server: Server) -> Iterator[None]:
    """The machine and its IPMI or Redfish device lose power. Any other device keeps answering, but cannot boot the machine."""
    with (breakdown if site.device else power_off)(site, server):
        site.set_ipmi_power(server, False)
        yield
        site.set_ipmi_power(server, True)


@contextlib.contextmanager
def hang(_site: ServerSite, server: Server) -> Iterator[None]:
    """The kernel hangs until the machine is reset."""
    server.stand_still(State.HUNG)
    yield
    if server.state is State.HUNG:
        server.power_off()
        server.power_on()


@contextlib.contextmanager
def pause(_site: ServerSite, server: Server) -> Iterator[None]:
    """The machine stands still while its clock runs on, like a virtual machine whose host stalls."""
    server.stand_still(State.PAUSED)
    verify(lambda: "frozen 1" in (server.machine.group / "cgroup.events").read_text(), "all processes stand still")
    yield
    server.resume()


@contextlib.contextmanager
def no_carrier(_site: ServerSite, server: Server) -> Iterator[None]:
    """The machine's port of the switch is down."""
    server.rewire(has_carrier=False)
    verify(lambda: not server.has_carrier("eth0"), "the card has no carrier")
    yield
    server.rewire(has_carrier=True)


@contextlib.contextmanager
def no_service_carrier(_site: ServerSite, server: Server) -> Iterator[None]:
    """The machine's port of the service network is down."""
    server.rewire(has_service_carrier=False)
    verify(lambda: not server.has_carrier("eth2"), "the card has no carrier")
    yield
    server.rewire(has_service_carrier=True)


@contextlib.contextmanager
def isolation(_site: ServerSite, server: Server) -> Iterator[None]:
    """The machine reaches the client and the IPMI devices, but no other isolated machine."""
    server.rewire(is_isolated=True)
    yield
    server.rewire(is_isolated=False)


@contextlib.contextmanager
def reboot(_site: ServerSite, server: Server) -> Iterator[None]:
    """An administrator reboots the machine without telling the cluster."""
    server.is_shutting_down = True
    server.machine.run("systemctl start --no-block --job-mode=replace-irreversibly reboot.target")
    yield
