"""Clients that record their acknowledged commits, one on each side of a split."""

import contextlib
import subprocess
import time

from tests.harness import lab as labs
from tests.harness.site import SECONDS
from tests.harness.uml import mirror_network
from tests.harness.uml.mirror_site import DB, Mirror, MirrorSite
from tests.harness.uml.service_machines import SqlClient

PAUSE_SECONDS = 0.25


class Clients(contextlib.AbstractContextManager["Clients"]):
    """Two clients of one mirror's database. They commit until stop(), or the end of a `with`."""

    def __init__(self, site: MirrorSite, mirror: Mirror = DB, kind: type[SqlClient] = SqlClient,
                 pause: float = PAUSE_SECONDS) -> None:
        self.mirror = mirror
        self.sides = {node.name: kind(site, mirror.address, pause, mirror_network.side_of(node)) for node in site.nodes}

    def times(self, side: str | None = None) -> list[float]:
        """When the client on a node's side, or either client, got an acknowledgement, on the monotonic clock."""
        return sorted(when for name, client in self.sides.items() if side in (None, name) for _, when in client.commits())

    def restarts(self) -> int:
        """How many server processes have answered after the first."""
        return len({server for client in self.sides.values() for server in client.servers()}) - 1

    def is_served(self, within: float = 2) -> bool:
        """Whether a client has committed in the last seconds."""
        return any(time.monotonic() - when < within for when in self.times()[-1:])

    def wait_for_commits(self, seconds: float = SECONDS) -> None:
        """Waits for five more."""
        before = len(self.times())
        labs.wait_until(lambda: len(self.times()) >= before + 5, seconds, f"a client of {self.mirror.name} commits", 0.5)

    def lost(self, seconds: float = 30) -> set[str]:
        """The acknowledged numbers of both clients that the database lacks. Raises LabError if no client can read it."""
        acknowledged = {number for client in self.sides.values() for number, _ in client.commits()}

        def read() -> subprocess.CompletedProcess[str] | None:
            for client in self.sides.values():
                with contextlib.suppress(labs.LabError, subprocess.TimeoutExpired):
                    return labs.run(*client.command, "read", timeout=max(20, seconds / 2))
            return None

        return acknowledged - set(labs.wait_until(read, seconds, f"a client reads {self.mirror.name}", 1).stdout.split())

    def stop(self) -> None:
        """Ends the writing. The other methods still work."""
        for client in self.sides.values():
            client.stop()

    def __exit__(self, *_: object) -> None:
        self.stop()
