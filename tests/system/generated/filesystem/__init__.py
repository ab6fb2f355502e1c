"""ocf:systole:filesystem in random arrangements of mounts, containers and processes, judged by the kernel's state."""

import pathlib

from tests.system.generated import Options, Report
from tests.system.generated.filesystem import disks
from tests.system.generated.filesystem.plan import DISKS, Plan, draw
from tests.system.generated.filesystem.trial import DEBIAN, Outcome, Setup, Trial
from tests.system.generated.filesystem.world import FSTYPES
from tests.system.generated.isolation import isolated

JOBS = 8  # A failing stop waits most of the time.
# Seconds for a stop. A stop that must fail takes all of them, so the first attempt is short.
SHORT, LONG, FOR_DEBIAN = 2, 20, 4
MANUAL = pathlib.Path(__file__).resolve().parents[4] / "doc/admin/agents.md"
LEFT_MOUNT = "stop left a mount that Debian's agent safely removed"
SECOND_MOUNT = "That mount is outside of the cluster's control, and would go on writing to the disk after a failover."
COVERED_COPY = "A covered copy stays if the unmount of its submounts could propagate to an original"
HIDDEN_MOUNT = "stop fails if the resource's own mount has a submount and is hidden by a mount over a parent directory"


def prepare(options: Options) -> None:
    """Makes the templates of the disks."""
    if not DEBIAN.exists():
        raise FileNotFoundError(f"{DEBIAN} is missing: install the package resource-agents")
    disks.make_templates(options.work, ["ext4", "xfs"])


def attempt(plan: Plan, options: Options, setup: Setup) -> Outcome:
    """Builds the arrangement anew, and runs the agent in it."""
    return isolated(lambda: Trial(plan, options, setup).run())


def is_in_manual(reason: str) -> bool:
    """An excuse holds only while the manual gives its reason."""
    return reason in " ".join(MANUAL.read_text(encoding="utf-8").split())


def compare(action: str, ours: Outcome, theirs: Outcome) -> None:
    """Judges an action that our agent has failed."""
    report = ours.report
    if action in theirs.failed:
        report.verdicts.add(f"{action}: both agents failed")
    elif theirs.report.failures:
        report.verdicts.add(f"{action}: only Debian's agent succeeded, but {theirs.report.failures[0][0]}")
    elif action == "start" and ours.mounted_elsewhere and is_in_manual(SECOND_MOUNT):
        report.verdicts.add("start: only Debian's agent succeeded, but the manual says why a second mount of a disk is unsafe")
    elif action == "stop" and ours.hidden_with_submount and is_in_manual(HIDDEN_MOUNT):
        report.verdicts.add("stop: only Debian's agent removed a hidden mount, but the manual says why that is unsafe")
    else:
        report.fail(f"{action} failed where Debian's agent safely succeeded", ours.failed[action])


def check_plan(plan: Plan, options: Options, stop_timeout: int) -> Report:
    """Runs our agent, and Debian's where ours has not done everything."""
    ours = attempt(plan, options, Setup(stop_timeout))
    for action in ("start", "stop"):
        if action in ours.failed:
            compare(action, ours, attempt(plan, options, Setup(FOR_DEBIAN, action)))
        else:
            ours.report.verdicts.add(f"{action}: succeeded")
    if ours.leftovers and "stop" not in ours.failed and not ours.report.failures:
        theirs = attempt(plan, options, Setup(FOR_DEBIAN, "stop"))
        if theirs.leftovers or theirs.failed or theirs.report.failures:
            ours.report.verdicts.add("stop: a tmpfs or a copy of a bind mount remained; Debian's agent did no better")
        elif ours.only_covered_copies and is_in_manual(COVERED_COPY):
            ours.report.verdicts.add("stop: only Debian's agent removed a covered copy, but the manual says why that is unsafe")
        else:
            ours.report.fail(LEFT_MOUNT, ours.leftovers[0])
    return ours.report


def check_seed(seed: int, options: Options) -> Report:
    """Judges one arrangement."""
    plan = draw(seed)
    kind = plan.resource.kind
    if kind in DISKS and not disks.is_supported(FSTYPES.get(kind, kind)):
        return Report(verdicts={f"skipped: this machine lacks {FSTYPES.get(kind, kind)}, its mkfs or loop devices"})
    report = check_plan(plan, options, SHORT)
    # On a loaded machine a stop can run out of the short timeout. Harm and false success are never tried again.
    if report.failures and all(kind.startswith("stop failed") or kind == LEFT_MOUNT for kind, _ in report.failures):
        report = check_plan(plan, options, LONG)
        if not report.failures:
            report.verdicts.add("stop: passed only with the long timeout")
    if not options.verbose:
        report.failures = list(dict(reversed(report.failures)).items())
    return report
