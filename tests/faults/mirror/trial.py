"""Puts a mirror site through one day: the fault, the return of the service, and the return of the second copy."""

import contextlib
import dataclasses
import time
from collections.abc import Callable, Sequence

from tests.faults import health
from tests.faults.mirror import faults, outcome, power_log, witness_faults
from tests.faults.mirror.person import Person
from tests.faults.mirror.waiting_client import WaitingClient
from tests.faults.rows import Day
from tests.faults.server import Change
from tests.faults.site import WITNESS
from tests.faults.trial import at_once, end_faults
from tests.harness import lab as labs
from tests.harness.uml import mirror_network
from tests.harness.uml.mirror_clients import Clients
from tests.harness.uml.mirror_machines import PROMOTION
from tests.harness.uml.mirror_site import DB, SECOND, SECONDS, MirrorSite

POLL_SECONDS = 5
STEADY_SECONDS = 8
# How long a day goes on after a boot or a power-off, since a node that returns can do harm too.
AFTERMATH_SECONDS = 30
# How long the cluster has for a repair, after the end of the fault or a person's command.
REPAIR_SECONDS = 75
SPLITS = (faults.split, faults.split_without_fencing, witness_faults.wipe_and_split)
COMMANDS = (faults.move, faults.drain)


def becomes_true(condition: Callable[[], object], seconds: float, interval: float = 2) -> bool:
    """Polls rarely, since a condition may start processes on the nodes."""
    with contextlib.suppress(labs.LabError):
        return bool(labs.wait_until(condition, seconds, "", interval))
    return False


class Trial:
    """The steps of a day on a site whose clients commit."""

    def __init__(self, site: MirrorSite, day: Day, clients: Sequence[Clients], changes: list[Change]) -> None:
        self.site, self.day, self.clients, self.changes = site, day, clients, changes
        self.person = Person(site)
        self.lost: set[str] = set()
        self.findings: list[str] = []

    def hit(self, victim: str, cause: contextlib.ExitStack) -> None:
        """Causes the fault on a node or the witness, until the stack is closed."""
        machine = self.site.witness if victim == WITNESS else self.site.node(victim)
        self.findings.extend(cause.enter_context(self.day.row.fault(self.site, machine)) or [])

    def is_served(self, within: float = outcome.GAP_SECONDS) -> bool:
        """Whether each mirror has a client that has committed in the last seconds."""
        return all(each.is_served(within) for each in self.clients)

    def is_calm(self) -> bool:
        """Whether the clients have had no outage, and no machine has gone off or on lately."""
        now = time.monotonic()
        return (not any(outcome.gaps(each.times(), (now - STEADY_SECONDS, now)) for each in self.clients)
                and all(now > change.time + AFTERMATH_SECONDS for change in self.changes))

    def are_both_off(self) -> bool:
        """Nobody is left to switch a node on then."""
        return not any(node.unshare_pid for node in self.site.nodes)

    def promotions(self) -> int:
        """How many the kernels have logged."""
        return sum(node.journal().count(PROMOTION) for node in self.site.nodes)

    def wait_for_boots(self) -> None:
        """The time of a boot depends on the host's load, so it does not count against the cluster."""
        for node in map(self.site.node, {change.node for change in self.changes}):
            becomes_true(lambda node=node: not node.is_running or node.has_started_cluster(), SECONDS)

    def get_help(self, condition: Callable[[], bool], reason: str) -> None:
        """Calls the person until the condition holds, or the status names no new command."""
        while not condition() and self.person.help(reason):
            becomes_true(condition, REPAIR_SECONDS)

    def count_lost(self, seconds: float = 30) -> int | None:
        """A commit that was missing once stays lost, even if a later choice of the other copy brings it back."""
        try:
            self.lost.update(*(each.lost(seconds) for each in self.clients))
        except labs.LabError:
            return len(self.lost) or None
        return len(self.lost)

    def wait_for_service(self) -> None:
        """Leaves the cluster alone for as long as the row says."""
        row = self.day.row
        if row.ends_on_one:
            self.wait_for_boots()
        time.sleep(row.watch)
        becomes_true(lambda: self.is_calm() or self.are_both_off(), self.day.patience - row.watch)

    def wait_for_copies(self) -> None:
        """Switches all nodes on, and waits until the mirrors are whole. The fault has ended."""
        def is_repaired() -> bool:
            return self.is_served() and self.site.is_whole()

        def is_syncing() -> bool:
            return any(copy.connection.startswith("Sync") for copy in self.site.nodes[0].copies().values())

        for node in self.site.nodes:
            # A fence device needs a moment between off and on.
            if not becomes_true(lambda node=node: node.unshare_pid, 5):
                self.person.reasons.append(f"{node.name} stays off")
                node.start()
        seen = None
        # A node that the witness has fenced resets itself only when it meets its peer, and needs time for that boot too.
        for _ in range(2):
            if seen != len(self.changes):
                seen = len(self.changes)
                self.wait_for_boots()
                becomes_true(is_repaired, min(REPAIR_SECONDS, self.day.row.patience))
        if not is_repaired():
            becomes_true(lambda: not is_syncing(), SECONDS)
            self.get_help(is_repaired, "the mirror is not whole" if self.is_served() else "the client is not served")

    def run(self, readings: list[health.Reading]) -> outcome.Observations:
        """Causes the fault. Its cause is gone when this returns."""
        site, day, promotions = self.site, self.day, self.promotions()
        with contextlib.ExitStack() as stack:
            causes = {node: stack.enter_context(contextlib.ExitStack()) for node in day.victims}
            began = time.monotonic()
            self.person.notes.append((began, f"the fault begins at {time.strftime('%T', time.gmtime())} UTC"))
            at_once(lambda node: self.hit(node, causes[node]), day.victims)
            in_effect = time.monotonic()
            time.sleep(day.length or 0)
            ending = time.monotonic()
            end_faults(day, causes)
            ended = time.monotonic()
            self.wait_for_service()
            both_off = self.are_both_off()
            status = next(filter(None, (self.person.read_status(node)[0] for node in site.nodes)), None)
            self.get_help(self.is_served, "the client is not served")
            if self.is_served():
                self.count_lost()
            if day.recovering != day.victims:
                ending = ended = time.monotonic()
        self.wait_for_copies()
        return self.observations(
            (began, ended), readings, promotions=self.promotions() - promotions, both_off=both_off, status=status,
            apart=(in_effect, ending) if day.row.fault in SPLITS else None,
            command_took=in_effect - began if day.row.fault in COMMANDS else None,
            served_by=site.roles()[0].name if self.is_served() else None)

    def observations(self, fault: health.Period, readings: list[health.Reading], **more) -> outcome.Observations:
        """What was seen from the start of the fault until now."""
        return outcome.Observations(
            day=(fault[0], time.monotonic()), fault_ended=fault[1], readings=readings, changes=self.changes,
            commits={each.mirror.name: [each.times(node.name) for node in self.site.nodes] for each in self.clients},
            lost_commits=self.count_lost(), needs_person=self.person.summary(), notes=self.person.notes, findings=self.findings,
            restarts=sum(each.restarts() for each in self.clients), **more)


def observe(site: MirrorSite, day: Day, status_after: float) -> outcome.Observations:
    """Runs a day on a site that is ready, and has the day's mirrors.

    The status is read once an outage has lasted for `status_after` seconds."""
    site.set_power_off_seconds(day.power_off)
    with contextlib.ExitStack() as stack:
        clients = [stack.enter_context(Clients(site, mirror)) for mirror in (DB, SECOND)[:day.row.mirrors]]
        # On the standby's side of a split, the client is the one that a takeover leaves behind.
        side = mirror_network.side_of(site.node(day.serving).peer)
        waiter = stack.enter_context(WaitingClient(site.directory).running(side.netns, DB.address))
        time.sleep(day.row.warm_up + day.phase)
        labs.wait_until(waiter.is_waiting, 60, "a client waits for a reply", 0.5)
        labs.wait_until(lambda: all(each.times(node.name) for each in clients for node in site.nodes), 60,
                        "all clients commit before the fault", 0.5)
        trial = Trial(site, day, clients, stack.enter_context(power_log.recording(site)))
        readers = {node.name: lambda node=node: node.status().get("health") for node in site.nodes}
        seen = trial.run(stack.enter_context(health.polling(readers, lambda: not trial.is_served(status_after), POLL_SECONDS)))
        return dataclasses.replace(seen, waiter_ended=waiter.ended())
