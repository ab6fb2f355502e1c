"""Ordinary administration, as the manual describes it."""

import contextlib
import dataclasses
import subprocess
import time
from collections.abc import Callable

from tests.faults.mirror import faults
from tests.harness import lab as labs
from tests.harness.uml.mirror_machines import MirrorNode
from tests.harness.uml.mirror_site import SECONDS, YES, Mirror
from tests.system.soak.year.site import YearSite


@dataclasses.dataclass
class Administrator:
    """Works on one node, and on one of the mirrored services."""

    site: YearSite
    node: MirrorNode
    service: Mirror
    is_disturbed: bool  # a fault can hit at any time
    notes: list[tuple[float, str]]

    def attempt(self, command: str, node: MirrorNode) -> bool:
        """Whether a shell command succeeds."""
        code, output = None, "no answer"
        with contextlib.suppress(labs.LabError, subprocess.TimeoutExpired):
            done = node.run(command, check=False, timeout=3 * SECONDS)
            code, output = done.returncode, done.stdout
        self.notes.append((time.monotonic(), f"{node.name}# {command}\n{output}exit status {code}"))
        return code == 0

    def run(self, command: str, node: MirrorNode | None = None) -> None:
        """The command must succeed. It is repeated only if a fault may have got in its way."""
        labs.wait_until(lambda: self.attempt(command, node or self.node), SECONDS if self.is_disturbed else 0,
                        lambda: f"this command succeeds: {self.notes[-1][1]}", 10)

    def change(self, arguments: str) -> None:
        """Runs a command of Systole that would ask."""
        self.run(f"systole {arguments} {YES}")

    def wait_for_nodes(self) -> None:
        """Waits until the status shows both nodes."""
        labs.wait_until(lambda: [each["state"] for each in self.node.status().get("nodes", [])] == ["online"] * 2, SECONDS,
                        "both nodes are online", 4)

    def patch(self) -> None:
        """Drains and reboots the other node. The unit is restarted there, as a package's script would do."""
        other = self.node.peer
        self.change(f"drain {other.name}")
        self.run(f"systole cluster stop {other.name}")
        self.run(f"systemctl restart {self.service.unit}", other)
        faults.reboot(other)
        self.wait_for_nodes()
        self.change(f"resume {other.name}")

    def maintain_service(self) -> None:
        """Restarts the service by hand, in maintenance."""
        self.change(f"maintenance on {self.service.name}")
        for node in self.site.nodes:
            self.run(f"systemctl try-restart {self.service.unit}", node)
        self.change(f"maintenance off {self.service.name}")

    def maintain_cluster(self) -> None:
        """Restarts the cluster manager on one node while the services keep running."""
        self.change("maintenance on")
        self.run("systemctl restart pacemaker")
        self.wait_for_nodes()
        self.change("maintenance off")

    def restart_by_hand(self) -> None:
        """A playbook restarts the unit on both nodes, without telling the cluster."""
        for node in (self.node, self.node.peer):
            self.attempt(f"systemctl restart {self.service.unit}", node)

    def restart(self) -> None:
        """Restarts the service through the cluster."""
        self.change(f"restart {self.service.name}")

    def move(self) -> None:
        """Moves the service to the other node."""
        self.change(f"move {self.service.name}")

    def apply(self) -> None:
        """Adds a service with a file, and removes it with the earlier file."""
        self.run("systole config show --services >/root/old.yaml && "
                 "sed '/^services:/a\\  spare: {address: 10.99.0.103}' /root/old.yaml >/root/new.yaml && sync")
        self.change("apply /root/new.yaml")
        self.change("apply --prune /root/old.yaml")

    def back_up(self) -> None:
        """Makes a backup, and restores it."""
        self.run("rm -f /root/cluster.tar.gz && systole backup /root/cluster.tar.gz && sync")
        self.change("restore /root/cluster.tar.gz")

    def drill(self) -> None:
        """Moves the service to the other node and back."""
        self.run(f"systole drill {self.service.name} --yes")


@dataclasses.dataclass(frozen=True)
class Task:
    """A kind of work."""

    work: Callable[[Administrator], None]
    stops: str  # "nothing", the "service", or all on the "other node"
    needs_health: bool = False  # so it comes with neither a fault nor the broken service
    interruptions: int = 1  # of each service that it stops
    is_planned: bool = True  # the cluster knows of it, so it must announce no problem


TASKS = {
    "patch": Task(Administrator.patch, "other node"),
    "maintain-service": Task(Administrator.maintain_service, "service"),
    "maintain-cluster": Task(Administrator.maintain_cluster, "nothing"),
    "restart-by-hand": Task(Administrator.restart_by_hand, "service", is_planned=False),
    "restart": Task(Administrator.restart, "service"),
    "move": Task(Administrator.move, "service"),
    "apply": Task(Administrator.apply, "nothing"),
    "backup": Task(Administrator.back_up, "nothing"),
    # A drill ends at the first unexpected event, and refuses to start after one.
    "drill": Task(Administrator.drill, "service", needs_health=True, interruptions=2),
}
