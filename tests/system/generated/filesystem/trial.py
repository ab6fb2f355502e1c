"""Takes one arrangement through probe, start, monitor and stop."""

import dataclasses
import pathlib
import subprocess
import tempfile

from tests.system.generated import Options, Report
from tests.system.generated.filesystem import faults
from tests.system.generated.filesystem.judge import SUCCESS, Judge
from tests.system.generated.filesystem.plan import Plan
from tests.system.generated.filesystem.world import STATE, World

DEBIAN = pathlib.Path("/usr/lib/ocf/resource.d/heartbeat/Filesystem")
GENEROUS = 60  # Seconds for an action that has nothing to wait for.


@dataclasses.dataclass(frozen=True)
class Setup:
    """How a trial differs from another one of the same plan."""

    stop_timeout: int  # Seconds.
    debian: str = ""  # The action that Debian's agent performs. The trial ends there. That agent keeps no state.


@dataclasses.dataclass
class Outcome:
    """The judge's findings, and the facts for the comparison of the agents."""

    report: Report = dataclasses.field(default_factory=Report)
    failed: dict[str, str] = dataclasses.field(default_factory=dict)  # The reason of a failed start or stop.
    leftovers: list[str] = dataclasses.field(default_factory=list)
    only_covered_copies: bool = False
    hidden_with_submount: bool = False
    mounted_elsewhere: bool = False  # The kernel had the disk mounted before the start, but not on the directory.


class Trial:
    """Runs as process 1 of new namespaces."""

    def __init__(self, plan: Plan, options: Options, setup: Setup) -> None:
        self.world, self.setup, self.outcome = World(plan, options), setup, Outcome()
        self.agent = options.stage / "usr/lib/ocf/resource.d/systole/filesystem"

    def call(self, action: str, timeout: int = GENEROUS, interval: int = 0) -> int:
        """Runs an action, and returns its exit code."""
        agent = DEBIAN if action == self.setup.debian else self.agent
        parameters = self.world.parameters | {"CRM_meta_timeout": timeout * 1000, "CRM_meta_interval": interval * 1000}
        environment = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "OCF_ROOT": "/usr/lib/ocf", "OCF_RESOURCE_INSTANCE": "data",
                       "HA_RSCTMP": STATE, "HA_LOGFACILITY": "none",
                       "OCF_CHECK_LEVEL": str(self.world.plan.depth if interval else 0),
                       **{f"OCF_RESKEY_{name}": str(value) for name, value in parameters.items() if value != ""}}
        with tempfile.TemporaryFile("w+", dir="/run", errors="replace") as output:
            # Debian's agent takes the whole timeout for each mount.
            code = subprocess.run([agent, action], env=environment, stdin=subprocess.DEVNULL, stdout=output, stderr=output,
                                  check=False, timeout=600).returncode
            output.seek(0)
            lines = output.read().splitlines()
        self.world.say("\n    ".join([f"{agent.name} {action}: exit code {code}", *lines]))
        if code != SUCCESS and action != "monitor":
            self.outcome.failed[action] = next((line for line in reversed(lines) if "exit-reason" in line), f"exit code {code}")
        return code

    def monitor(self, fault: str = "", interval: int = 0) -> None:
        """Runs a probe, or a recurring monitor."""
        judge = Judge(self.world)
        code = self.call("monitor", interval=interval)
        self.outcome.report.failures += judge.monitor(code, fault)
        if interval:
            self.outcome.report.verdicts.add(f"monitor: exit code {code}")

    def start(self) -> bool:
        """Returns whether the resource runs."""
        judge = Judge(self.world)
        self.outcome.mounted_elsewhere = judge.own is None and self.world.superblock.is_active()
        code = self.call("start")
        self.outcome.report.failures += judge.start(code)
        if code == SUCCESS and judge.own is None and judge.is_mounted():
            self.world.adopt()
        return code == SUCCESS and self.world.history.own is not None

    def stop(self) -> bool:
        """Returns whether the stop succeeded, and the judge agrees."""
        self.world.show()
        judge = Judge(self.world)
        removable = judge.removable()
        self.world.say(f"a stop may remove {sorted(removable)}")
        code = self.call("stop", self.setup.stop_timeout)
        findings = judge.untrue_stop(code) + judge.harm(removable)
        self.outcome.report.failures += findings
        self.outcome.leftovers = judge.leftovers()
        self.outcome.only_covered_copies = judge.left_only_covered_copies()
        self.outcome.hidden_with_submount = judge.left_hidden_with_submount()
        self.world.show()
        if not judge.remaining({judge.own.id} if judge.own else set()):
            self.world.history.own = None
        return code == SUCCESS and not findings

    def run(self) -> Outcome:
        """A failed start is followed by a stop, as in a cluster."""
        world, plan = self.world, self.world.plan
        self.outcome.report.features = world.features
        world.say(f"{self.setup}\n{world.parameters} {sorted(plan.base)}")
        for step in plan.before:
            world.perform(step)
        faults.obstruct(world, plan.obstacle)
        world.history.older = set(world.mounts())
        if plan.by_hand and not Judge(world).reachable:
            world.mount_by_hand(world.directory)
            world.adopt()
            world.features.add("mounted by hand")
        self.monitor()
        runs, fault = self.start(), ""
        if self.setup.debian == "start":
            return self.outcome
        if runs:
            for step in plan.after:
                world.perform(step)
            fault = faults.inject(world, plan.fault)
            self.monitor(fault, interval=10)
        if self.setup.debian:
            self.outcome.report.failures.clear()
        if self.stop() and not self.setup.debian:
            self.monitor()
            judge = Judge(world)
            code = self.call("stop")
            self.outcome.report.failures += judge.untrue_stop(code) + judge.harm(judge.removable())
        return self.outcome
