"""Debian's keepalived on a drawn configuration, beside Systole on its import, through the same faults and repairs."""

import contextlib
import os
import time

from tests.harness import lab as labs
from tests.system.generated import Options, Report
from tests.system.generated.keepalived import differences, excuses, setups, sides

JOBS = 10  # A set-up waits most of the time.
QUIET_SECONDS = 5 * setups.ADVERT_SECONDS  # A backup takes over after less than four intervals.
LINK_SECONDS = 2  # The interval of the import's check of an interface.
PATIENCE_SECONDS = 12  # How long a settled cluster may differ before that is a failure.


def prepare(_options: Options) -> None:
    """Fails early if keepalived cannot run."""
    if not sides.KEEPALIVED.exists():
        raise SystemExit(f"{sides.KEEPALIVED} is missing; run 'sudo ./dev deps'")
    labs.run(sides.KEEPALIVED, "--version")


def seconds_to_notice(setup, step):
    """How long a side may show no sign of a step."""
    if script := setup.scripts.get(step.target):
        return script.interval * (script.fall if step.action.endswith("fails") else script.rise)
    return LINK_SECONDS if step.target or step.action == "plug all" else 0


class Trial:
    """The run of one set-up."""

    def __init__(self, original, imported, report):
        self.original, self.imported, self.report = original, imported, report
        self.setup = original.setup
        self.directives = imported.import_files()
        self.before = None  # The observation after the last step.

    def activity(self):
        """A value that changes whenever something happens on either side."""
        return self.original.activity() + self.imported.activity()

    def settle(self, step, earliest):
        """Waits until the cluster is idle and nothing has happened on either side for a while, and observes both."""
        last, since = self.activity(), time.monotonic()

        def observe():
            nonlocal last, since
            if (now := self.activity()) != last:
                last, since = now, time.monotonic()
            if time.monotonic() < max(since + QUIET_SECONDS, earliest):
                return None
            if not (self.original.has_its_daemons() and self.imported.has_its_daemons() and
                    (step.target or self.imported.knows_its_nodes()) and self.imported.is_idle()):
                time.sleep(1)
                return None
            seen = differences.Observation(step, self.original.states(), self.imported.states(),
                                           {unit.name: self.original.standing(unit) for unit in self.setup.units},
                                           self.before)
            return seen if self.activity() == last else None

        return labs.wait_until(observe, sides.WAIT_SECONDS, f"both sides settle after '{step}'", 0.25)

    def judge(self, seen):
        """The differences, each with the reason why it is acceptable, or with None."""
        found = list(differences.compare_nodes(seen, self.setup.units))
        for unit in self.setup.units:
            found += differences.compare_unit(seen, unit)
        return [(difference, excuses.find(difference, seen, self.directives)) for difference in found]

    def run_step(self, step):
        """Runs a step on both sides, records its differences, and returns what was seen."""
        self.imported.begin_step(step)
        self.original.begin_step(step)
        seen = self.settle(step, time.monotonic() + seconds_to_notice(self.setup, step) + 1)
        end, known = time.monotonic() + PATIENCE_SECONDS, dict(self.report.failures)
        while time.monotonic() < end and any(not excuse and found.kind not in known for found, excuse in self.judge(seen)):
            seen = self.settle(step, time.monotonic() + PATIENCE_SECONDS / 3)
        for difference, excuse in self.judge(seen):
            if excuse:
                self.report.verdicts.add(excuse)
            else:
                self.report.fail(difference.kind, f"after '{step}': {difference}")
        if any(differences.lost_elections(seen, unit) for unit in self.setup.units):
            self.report.features.add("keepalived briefly had another master")
        self.before = seen
        return seen


def show(seen, units):
    """Prints the holders and hooks of both sides."""
    print(f"== {seen.step}; keepalived's effective priorities: {seen.standing}")
    for name, states in (("keepalived", seen.original), ("Systole", seen.imported)):
        print(f"  {name}:", *(f"{unit.name} on {differences.holders(states, unit.addresses[0])}" for unit in units))
        for node, state in states.items():
            if state.hooks:
                print(f"    {node}:", "; ".join(" ".join(hook) for hook in state.hooks), flush=True)


def check_seed(seed: int, options: Options) -> Report:
    """Runs the set-up of a seed, until its end or until the holders differ without an excuse."""
    setup = setups.draw(seed)
    report = Report(features=setup.features)
    original, imported = sides.Keepalived(f"gen{os.getpid()}k", setup), sides.Systole(f"gen{os.getpid()}s", setup, options.stage)
    with contextlib.ExitStack() as cleanup:
        for side in (original, imported):
            cleanup.callback(side.destroy)
            side.create()
        trial = Trial(original, imported, report)
        if options.verbose:
            for node in setup.nodes:
                print(f"== {node}", *setups.configuration(setup, node), sep="\n")
            for entry in (entry for entry in trial.directives if entry["outcome"] != "converted"):
                print(*(entry[key] for key in ("node", "section", "directive", "outcome", "reason")), sep=": ")
        imported.start()
        original.boot()
        imported.wait_until_formed()
        for step in setup.steps:
            seen = trial.run_step(step)
            if options.verbose:
                show(seen, setup.units)
            if "other holder" in dict(report.failures):
                break
    if not report.failures and not report.verdicts:
        report.verdicts.add("no difference")
    return report
