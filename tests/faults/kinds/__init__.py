"""The faults. Each is a context manager that causes the fault on one server, and removes its cause at the end."""

import contextlib
from collections.abc import Callable

from tests.faults.server import Server
from tests.faults.site import ServerSite
from tests.harness import lab as labs

Fault = Callable[[ServerSite, Server], contextlib.AbstractContextManager[None]]


def verify(condition: Callable[[], object], effect: str, seconds: float = 10) -> None:
    """Waits for the effect of a fault. A day without that effect would pass for a good one, so it is an error."""
    labs.wait_until(condition, seconds, f"the fault takes effect: {effect}", 0.02)
