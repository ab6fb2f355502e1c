"""Puts the site through one event, with the steps of a mirror's day."""

import concurrent.futures
import contextlib
import dataclasses
import json
import time
from collections.abc import Sequence

from tests.faults import health
from tests.faults.mirror import outcome, power_log, trial
from tests.faults.mirror.person import named_commands
from tests.faults.mirror.trial import becomes_true
from tests.faults.runner import SITE_ERRORS
from tests.faults.server import Change
from tests.harness.uml.mirror_clients import Clients
from tests.harness.uml.mirror_site import SECONDS
from tests.system.soak.year import alerts, drifts, promises, verdict
from tests.system.soak.year.events import Event
from tests.system.soak.year.site import SERVICES, YearSite, shown_health
from tests.system.soak.year.tasks import TASKS, Administrator

POLL_SECONDS = 10
# After a task without a fault, all clients must be served within this time.
TASK_SECONDS = 60
# The status may show a problem that ends by itself within this time.
SETTLING_SECONDS = 330
# The person lets the cluster deal with these, although their messages can name a command.
PASSING = ("node_unclean", "node_offline", "node_pending", "no_dc", "no_quorum", "mirror_writes_wait", "node_held")
CLEANUP = "systole cleanup"
DEGRADED = "the cluster is degraded"


class Trial(trial.Trial):  # pylint: disable=too-many-instance-attributes  # Most are results for the verdict.
    """It ends when the status is healthy. Late harm shows in the next event, so there is no wait for an aftermath."""

    def __init__(self, site: YearSite, event: Event, clients: Sequence[Clients], changes: list[Change]) -> None:
        super().__init__(site, event.day, clients, changes)
        self.event, self.promise = event, verdict.promise_of(event, site.holders())
        self.began = time.time()
        self.has_broken_service = event.has_broken_service
        self.has_survived = True
        self.problems: list[str] = []
        self.task: concurrent.futures.Future[None] | None = None

    def is_calm(self) -> bool:
        now = time.monotonic()
        return not any(outcome.gaps(each.times(), (now - trial.STEADY_SECONDS, now)) for each in self.clients)

    def work(self) -> None:
        """Does the event's task."""
        service = next(each for each in SERVICES if each.name == self.event.service)
        try:
            TASKS[self.event.task].work(
                Administrator(self.site, self.site.node(self.event.node), service, bool(self.day), self.person.notes))
        except SITE_ERRORS as error:
            self.findings.append(f"the task has failed: {error}")

    def wait_for_service(self) -> None:
        if self.task:
            self.task.result()
            self.wait_for_boots()
            becomes_true(self.is_calm, self.day.patience)
        else:
            super().wait_for_service()
        # The person comes only after the cluster has had the time that the manual gives it.
        is_expected = self.promise.person is promises.Person.RESCUE
        self.has_survived = becomes_true(self.is_served, 6 if is_expected else self.promise.wait + promises.RESTART)
        if self.has_survived:
            # A lasting fault must not end before its alerts are due.
            becomes_true(lambda: not alerts.missing(self.promise.alerts, self.site.alerts(self.began)), alerts.SECONDS)

    def repairs(self) -> list[str]:
        """What the person had to do, apart from clearing old failures."""
        return [*(each for each in self.person.reasons if each != DEGRADED),
                *(each for each in self.person.commands if not each.startswith(CLEANUP))]

    def is_repaired(self) -> bool:
        """Follows the status's advice about old failures, once all clients are served."""
        if not self.is_served() or not all(node.is_running for node in self.site.nodes):
            return False
        if self.has_broken_service:
            self.has_broken_service = not (self.site.is_whole() and self.site.stop_broken_service())
            return False
        status = self.site.status()
        if status.get("health") == "degraded" and not any(each["kind"] in PASSING for each in status["problems"]):
            commands = named_commands(str(status["problems"]))
            # Any other advice counts against such a row, so its problem gets the time to end by itself.
            is_allowed = self.promise.person is not promises.Person.NOTHING or all(each.startswith(CLEANUP) for each in commands)
            if commands and is_allowed and not status["planned_actions"] and self.site.is_whole():
                self.person.help(DEGRADED)
        return status.get("health") == "healthy" and self.site.is_ready()

    def wait_for_copies(self) -> None:
        for node in self.site.nodes:
            # A fence device needs a moment between off and on.
            if not becomes_true(node.is_on, 15):
                self.person.reasons.append(f"{node.name} stays off")
                node.start()
        self.wait_for_boots()
        while not becomes_true(self.is_repaired, SETTLING_SECONDS):
            if not self.person.help("the cluster does not recover"):
                self.problems = [each["message"] for each in self.site.status().get("problems", [])] or ["no problem is shown"]
                return
        becomes_true(lambda: not alerts.uncleared(self.site.alerts(self.began)), alerts.SECONDS)

    def count_lost(self, seconds: float = SECONDS / 2) -> int | None:
        return super().count_lost(seconds)

    def run(self, readings: list[health.Reading]) -> outcome.Observations:
        began = time.monotonic()
        if not self.day:
            self.work()
            ended = time.monotonic()
            self.has_survived = becomes_true(self.is_served, TASK_SECONDS)
            self.wait_for_copies()
            return self.observations((began, ended), readings)
        with concurrent.futures.ThreadPoolExecutor() as threads:
            if self.event.task:
                self.task = threads.submit(self.work)
                time.sleep(self.event.delay)
            return super().run(readings)


def observe(site: YearSite, event: Event, clients: Sequence[Clients]) -> tuple[Event, outcome.Observations, verdict.Record]:
    """Runs an event on a healthy site. The returned event has the nodes' real roles."""
    with contextlib.ExitStack() as stack:
        changes, starts, before = stack.enter_context(power_log.recording(site)), site.starts(), site.holders()
        is_promised, notes = False, []
        findings = drifts.run(site, drifts.DRIFTS[event.drift], notes) if event.drift else []
        if event.has_broken_service:
            site.start_broken_service()
        if event.day:
            event = dataclasses.replace(event, day=event.day.served_by(site.roles()[0].name))
            site.set_power_off_seconds(event.day.power_off)
            prediction = json.loads(site.node(event.node).ask("systole what-if --output-as=json", timeout=SECONDS))
            is_promised = not event.task and verdict.is_promised(event.day, prediction, before)
        steps = Trial(site, event, clients, changes)
        steps.findings += findings
        steps.person.notes += notes
        readers = {node.name: lambda node=node: shown_health(node.status(), steps.has_broken_service) for node in site.nodes}
        seen = steps.run(stack.enter_context(health.polling(readers, lambda: not steps.is_served(), POLL_SECONDS)))
    return event, seen, verdict.Record(
        before, site.holders(), {name: count - starts[name] for name, count in site.starts().items()},
        [session for side in clients[0].sides.values() for session in side.sessions()],
        is_promised, steps.has_survived, steps.problems, steps.repairs(), site.alerts(steps.began))
