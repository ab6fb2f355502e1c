"""Lives through the steps. After each, it follows the advice of the status, cuts the power, and asks the clients and the jobs."""

import dataclasses
import math
import re
import time
from collections.abc import Sequence

from tests.harness import examples
from tests.harness import lab as labs
from tests.harness.site import YES, Status
from tests.system.standby.applications import Question
from tests.system.standby.month import server, steps, verdicts
from tests.system.standby.month.sites import Office
from tests.system.standby.month.steps import Step
from tests.system.standby.month.verdicts import PERIOD, Outcome, Span
from tests.system.standby.site import say
from tests.system.standby.verdicts import Problem

POLL_SECONDS = 3
# The status has so long to show a change. A "ready" after that is taken at its word.
NOTICE_SECONDS = 20
# The status has so long to drop a problem after its repair.
CLEAR_SECONDS = 90
ANSWER_SECONDS = 20
# A service that is down causes these. They must end by themselves once it works again.
RULES_OF_AN_OUTAGE = ("", "job-failed")
# After a due time, the jobs get the first time to start, and the second to end.
START_SECONDS, END_SECONDS = 8, 40


def problems_of(status: Status) -> list[Problem]:
    """A busy host is no fault of the product. A problem without a repair may advise a command."""
    return [Problem.from_json({**each, "repair": each.get("repair") or each.get("command"),
                               "subject": each.get("subject") or f"{each['kind']} {each['resource']} {each['node']}"})
            for each in status.get("problems", []) if each["kind"] != "node_impaired"]


def identity(problem: Problem) -> tuple[str, str]:
    """The message of a problem changes with time, and with the roles of the nodes."""
    return problem.rule, problem.subject


@dataclasses.dataclass
class Watch:
    """What the status has said during one step."""

    step: Step
    outcome: Outcome
    seen: set[tuple[str, str]] = dataclasses.field(default_factory=set)
    is_reported: bool = False

    def note(self, problem: Problem) -> None:
        """Judges a problem when it first appears."""
        if identity(problem) in self.seen:
            return
        self.seen.add(identity(problem))
        needs_person = bool(self.step.sign) and problem.names(self.step.sign)
        self.is_reported |= needs_person
        if not needs_person:
            self.outcome.false_alarms.append(str(problem))
        say(f"  {'Reported' if needs_person else 'FALSE ALARM'} {problem}")


class Judge:  # pylint: disable=too-many-instance-attributes  # It remembers the whole month.
    """One run. `patience` is the longest wait for the status."""

    def __init__(self, office: Office, patience: float) -> None:
        self.office, self.patience = office, patience
        self.outcomes: list[Outcome] = []
        self.questions: dict[str, Question] = {}
        # Each job with the time from which it must run.
        self.jobs: dict[str, float] = {}
        # From each power cut until all services ran again.
        self.outages: list[Span] = []
        # The steps during which a service was down.
        self.interruptions: list[Span] = []
        # Problems that an earlier step has failed to end. They do not count against the later ones.
        self.leftovers: set[tuple[str, str]] = set()

    def status(self) -> Status:
        """Also notes which node serves the web site."""
        office = self.office
        status = office.serving.status()
        if [office.standby.name] in (each["nodes"] for each in status.get("services", []) if each["name"] == "web"):
            office.serving, office.standby = office.standby, office.serving
        return status

    def repair(self, problem: Problem, outcome: Outcome) -> bool:
        """Types the repair of a problem, unless it has worked before in this step. One that fails gets a second try."""
        node = next((each for each in self.office.nodes if each.name == problem.repair_node), self.office.serving)
        command = f"{node.name}# {problem.repair}"
        failure = f"the repair {command} has failed"
        if not problem.repair or outcome.commands.count(command) > (failure in outcome.faults):
            return False
        outcome.commands.append(command)
        done = self.office.run(node, problem.typed_repair(self.patience), check=False)
        say(f"  {command}" + (f"\n{done.stdout}[exit {done.returncode}]" if done.returncode else ""))
        if done.returncode != 0 and failure not in outcome.faults:
            outcome.faults.append(failure)
        return True

    def await_quiet(self, watch: Watch) -> None:
        """Types each repair, until every standby is ready without a problem, or there is no hope of that."""
        began = changed = time.monotonic()
        was_quiet, reasons = False, ""
        while True:
            time.sleep(POLL_SECONDS)
            status, now = self.status(), time.monotonic()
            problems = [each for each in problems_of(status) if identity(each) not in self.leftovers]
            waiting = {each["name"]: each["standby_reason"] or each["standby"] for each in status.get("services", [])
                       if each["standby"] != "ready"}
            if str(waiting) != reasons:
                reasons = str(waiting)
                self.office.run(self.office.serving, "systole status", check=False)
            # A leftover hides whether the standby would be ready or unknown.
            is_hidden = self.leftovers and set(waiting.values()) == {"not_ready"} and now - changed > CLEAR_SECONDS
            is_quiet = bool(status and not problems and (not waiting or is_hidden))
            if is_quiet and was_quiet and now - began >= NOTICE_SECONDS:
                break
            was_quiet = is_quiet
            if watch.step.interrupts and now - began < self.patience:
                problems = [each for each in problems if each.rule not in RULES_OF_AN_OUTAGE]
            known = len(watch.seen)
            for problem in problems:
                watch.note(problem)
            if any(self.repair(each, watch.outcome) for each in problems) or len(watch.seen) > known:
                changed = time.monotonic()
            elif now - changed > (CLEAR_SECONDS if problems else self.patience + POLL_SECONDS):
                watch.outcome.faults += [f"no repair ended {each}" for each in problems] or [f"not ready: {reasons}"]
                self.leftovers |= set(map(identity, problems))
                self.office.run(self.office.serving, "systole files; systole check", check=False)
                break
        self.leftovers &= set(map(identity, problems_of(status)))
        watch.outcome.seconds = time.monotonic() - began

    def compare(self, example: str, outcome: Outcome) -> None:
        """The page must show what the serving node prints."""
        office = self.office
        outputs = [office.run(office.serving, command, check=False).stdout for command in examples.commands(example)]
        names = {real: shown for shown, real in server.VERSIONS.items()}
        try:
            examples.compare(example, *outputs, names=names, varies=[r"node\d"])
        except AssertionError as error:
            say(str(error))
            outcome.faults.append(f"{example} shows other output")

    def act(self, step: Step, outcome: Outcome) -> None:
        """Does what the step says, and what the status then advises."""
        watch, began = Watch(step, outcome), time.time()
        try:
            for place, script in step.acts:
                if (place, script) == steps.WAIT:
                    self.await_quiet(watch)
                elif place == steps.EXAMPLE:
                    self.compare(script, outcome)
                else:
                    self.office.perform(place, script)
        except labs.LabError as error:
            say(str(error))
            outcome.faults.append("a command of the step has failed")
        if step is not steps.SET_UP:
            self.await_quiet(watch)
        if step.is_mistake and not watch.is_reported:
            outcome.faults.append("the status did not report the mistake")
        if step.interrupts:
            self.interruptions.append(Span(began, time.time()))
        self.questions.update(step.questions)
        self.jobs.update({job: time.time() for job in (server.JOBS if step is steps.SET_UP else [step.job]) if job})

    def ask_clients(self, outcome: Outcome) -> None:
        """A question with a wrong answer is not asked again, so that it counts against one step only."""
        end = time.monotonic() + ANSWER_SECONDS
        for name, question in list(self.questions.items()):
            while True:
                answer = self.office.client.ask("timeout", "30", "bash", "-c", question.command)
                if re.search(question.answer, answer, re.M):
                    break
                if time.monotonic() > end:
                    outcome.faults.append(f"{name}: {' '.join(answer.split())[:200] or 'no answer'}")
                    del self.questions[name]
                    break
                time.sleep(POLL_SECONDS)

    def await_jobs(self) -> None:
        """Returns when the jobs have been due since the last power cut and have had their time, and are not due at once."""
        due = math.ceil(self.outages[-1].end / PERIOD) * PERIOD if self.outages else 0
        while True:
            now = time.time()
            second = now % PERIOD
            if now >= due and START_SECONDS <= second < PERIOD - 3:
                if second >= END_SECONDS or all(each.has_succeeded for each in self.runs() if each.time >= now - second):
                    return
            time.sleep(1)

    def runs(self) -> list[verdicts.Run]:
        """All starts of jobs so far."""
        return verdicts.parse_runs(self.office.client.output("cat", server.TALLY))

    def ask_jobs(self, span: Span, next_outcome: Outcome) -> None:
        """Completes the last outcome. A job that the next step has added counts for that step, and is excused during it."""
        runs = self.runs()
        for job, since in self.jobs.items():
            excused = [*self.interruptions, Span(span.begin, since)]
            faults = verdicts.job_faults(job, runs, span, self.outages, excused)
            (next_outcome if since > span.begin else self.outcomes[-1]).faults.extend(faults)
        say(f"Result: {verdicts.table(self.outcomes).splitlines()[-1]}")

    def await_services(self) -> bool:
        """Waits until all services run on the serving node."""
        def are_running() -> bool:
            status = self.office.serving.status()
            places = [(each["state"], each["nodes"]) for each in status.get("services", [])]
            return places == [("running", [self.office.serving.name])] * len(server.SERVICES)

        end = time.monotonic() + self.patience / 2
        while not are_running():
            if time.monotonic() > end:
                return False
            time.sleep(2)
        return True

    def fail_over(self, step: Step, outcome: Outcome) -> float:
        """Cuts the power, and asks the clients. Returns the time of the cut."""
        office = self.office
        if office.run(office.client, server.store(step.name), check=False).returncode != 0:
            outcome.faults.append("a client could not write before the power cut")
        else:
            self.questions.update(server.stored(step.name))
        self.await_jobs()
        cut = time.time()
        office.cut_power(office.serving)
        office.serving, office.standby = office.standby, office.serving
        if not self.await_services():
            outcome.faults.append(f"not all services run on {office.serving.name}")
            office.run(office.serving, "journalctl --boot --no-pager --lines 200; systole status", check=False)
        self.outages.append(Span(cut, time.time()))
        self.ask_clients(outcome)
        if step.afterwards and office.run(office.serving, step.afterwards, check=False).returncode != 0:
            outcome.faults.append(f"{step.afterwards} failed after the power cut")
        if step.job or step is steps.SET_UP:
            # The node that returns must not be what makes the job work.
            self.await_jobs()
        return cut

    def rejoin(self) -> None:
        """The next step begins as soon as the node is back. A problem that is left by then counts against that step."""
        self.office.boot(self.office.standby)
        end = time.monotonic() + self.patience / 2
        while time.monotonic() < end and any(not each.rule and identity(each) not in self.leftovers
                                             for each in problems_of(self.status())):
            time.sleep(POLL_SECONDS)

    def set_up(self) -> None:
        """Makes node1 an old server, and gives its applications to a new cluster."""
        office = self.office
        office.perform(server.BOTH, server.NEW_MACHINE)
        office.perform(server.CLIENT, server.EQUIP_CLIENT)
        for name, command in server.DAEMONS.items():
            office.client.start_daemon(name, *command)
        for act in server.years_of_service():
            office.perform(*act)
        if office.has_packet_filter:
            office.perform(server.SERVING, server.FIREWALL)
            self.questions["firewall"] = server.CLOSED_PORT
        say("The old server runs. Creating the cluster.")
        for act in server.new_cluster(office.tolerance):
            office.perform(*act)
        # One power cut must hit all services. With a shared folder, the command cannot tell which node ran the application.
        for each in office.serving.status()["services"]:
            if each["nodes"] != [office.serving.name]:
                office.perform(server.SERVING, f"systole move {each['name']} {office.serving.name} {YES}")

    def run(self, chosen: Sequence[Step]) -> None:
        """Fills `outcomes`. The due times from a step's power cut to the next one count for that step."""
        self.set_up()
        last_cut = 0.0
        for step in (steps.SET_UP, *chosen):
            say(f"Step {step.name}, with {self.office.serving.name} serving.")
            outcome = Outcome(step.name, counts=step is not steps.SET_UP)
            self.act(step, outcome)
            cut = self.fail_over(step, outcome)
            if self.outcomes:
                self.ask_jobs(Span(last_cut, cut), outcome)
            self.outcomes.append(outcome)
            last_cut = cut
            self.rejoin()
        last = self.outcomes[-1]
        seconds = last.seconds
        self.await_quiet(Watch(Step("the end", []), last))
        last.seconds = seconds
        self.await_jobs()
        self.ask_jobs(Span(last_cut, time.time()), last)
