"""Causes a batch of drifts, follows the advice of the status, cuts the power, and asks the clients."""

import re
import time
from collections.abc import Sequence

from tests.system.standby.drifts import Drift
from tests.system.standby.site import StandbySite, say
from tests.system.standby.verdicts import Outcome, Problem

REPAIR_SECONDS = 300


class Trial:
    """One batch. `patience` is how long it waits for the problems, and then for their end."""

    def __init__(self, site: StandbySite, drifts: Sequence[Drift], patience: float) -> None:
        self.site = site
        self.patience = patience
        self.outcomes = {each: Outcome(each.name, each.is_ordinary) for each in drifts}
        self.caused_at: dict[Drift, float] = {}
        self.seen: set[Problem] = set()
        self.repairs: set[tuple[str, str]] = set()

    def cause(self, drift: Drift) -> None:
        """The serving node must then give the answer that the standby will be asked for."""
        site = self.site
        say(f"Causing {drift.name}.")
        self.caused_at[drift] = time.time()
        site.run(site.serving, drift.on_serving, drift.service)
        site.run(site.standby, drift.on_standby, drift.service)
        if drift.breaks_disk:
            site.break_system_disk()
        if not drift.harms_at_once:
            site.expect_answer(drift.service, drift.question)

    def look(self) -> list[Problem]:
        """Updates the outcomes, and returns the present problems that name a drift."""
        problems, named = self.site.problems(), []
        for problem in problems:
            if problem.rule and problem not in self.seen:
                self.seen.add(problem)
                say(f"  {', '.join(each.name for each in self.caused_at if problem.names(each.sign)) or 'no row'}: {problem}")
        for drift, began in self.caused_at.items():
            outcome = self.outcomes[drift]
            own = [each for each in problems if each.names(drift.sign)]
            named += own
            if own and outcome.in_status is None:
                outcome.in_status = time.time() - began
            if alerts := [each for each in self.site.alerts(began) if re.search(drift.sign, each.text)]:
                outcome.in_alert = next((each.time - began for each in alerts if not each.is_all_clear), None)
                outcome.is_cleared = not own and alerts[-1].is_all_clear
        return named

    def repair(self, problem: Problem) -> None:
        """Runs the command of a problem, unless it has run before."""
        site = self.site
        node = next((each for each in site.nodes if each.name == problem.repair_node), site.serving)
        if not problem.repair or (node.name, problem.repair) in self.repairs:
            return
        self.repairs.add((node.name, problem.repair))
        done = site.run(node, problem.typed_repair(REPAIR_SECONDS), check=False)
        say(f"{node.name}# {problem.repair}" + (f"\n{done.stdout}[exit {done.returncode}]" if done.returncode else ""))
        if site.run(site.standby, "systemctl is-system-running", check=False).stdout.strip() not in ("running", "degraded"):
            site.await_reboot()

    def run(self) -> list[Outcome]:
        """Leaves the former serving node without a network."""
        site, outcomes = self.site, list(self.outcomes.values())
        for drift in self.outcomes:
            self.cause(drift)
            self.look()
        for _ in site.polls(self.patience):
            self.look()
            if all(each.is_noticed for each in outcomes):
                break
        site.run(site.serving, "systole status", check=False)
        for _ in site.polls(self.patience):
            for problem in self.look():
                self.repair(problem)
            if all(each.is_cleared for each in outcomes if each.in_status is not None):
                break
        site.run(site.serving, "grep -v ok.$ /power/alerts; systole status", check=False)
        site.cut_power()
        end = time.monotonic() + 60
        for drift, outcome in self.outcomes.items():
            outcome.wrong_answer = site.wrong_answer(drift.service, drift.question or drift.service.question,
                                                     end - time.monotonic())
            outcome.is_served = not outcome.wrong_answer
        site.run(site.serving, "journalctl --boot --no-pager --lines 200; systole status", check=False)
        return outcomes
