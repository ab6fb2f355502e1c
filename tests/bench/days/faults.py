"""The faults. Each is a context manager that causes the fault on one server, and removes its cause at the end."""

import contextlib
from collections.abc import Callable, Iterator

from tests.bench.days.server import Server, State
from tests.bench.days.site import Site

Fault = Callable[[Site, Server], contextlib.AbstractContextManager[None]]


@contextlib.contextmanager
def power_off(_site: Site, server: Server) -> Iterator[None]:
    """The machine goes off, and its IPMI device keeps answering."""
    server.power_off()
    yield
    server.power_on()


@contextlib.contextmanager
def pulled_plug(site: Site, server: Server) -> Iterator[None]:
    """The machine and its IPMI device lose power."""
    with power_off(site, server):
        site.set_ipmi_power(server, False)
        yield
        site.set_ipmi_power(server, True)


@contextlib.contextmanager
def hang(_site: Site, server: Server) -> Iterator[None]:
    """The kernel hangs until the machine is reset."""
    server.stand_still(State.HUNG)
    yield
    if server.state is State.HUNG:
        server.power_off()
        server.power_on()


@contextlib.contextmanager
def pause(_site: Site, server: Server) -> Iterator[None]:
    """The machine stands still while its clock runs on, like a virtual machine whose host stalls."""
    server.stand_still(State.PAUSED)
    yield
    server.resume()


@contextlib.contextmanager
def no_carrier(_site: Site, server: Server) -> Iterator[None]:
    """The machine's port of the switch is down."""
    server.rewire(has_carrier=False)
    yield
    server.rewire(has_carrier=True)


@contextlib.contextmanager
def isolation(_site: Site, server: Server) -> Iterator[None]:
    """The machine reaches the client and the IPMI devices, but no other isolated machine."""
    server.rewire(is_isolated=True)
    yield
    server.rewire(is_isolated=False)


@contextlib.contextmanager
def reboot(_site: Site, server: Server) -> Iterator[None]:
    """An administrator reboots the machine without telling the cluster."""
    server.machine.run("systemctl start --no-block --job-mode=replace-irreversibly reboot.target")
    yield
