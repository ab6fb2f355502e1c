"""Judges one event. Nothing here touches a machine."""

import dataclasses
import itertools
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from tests.faults.mirror import outcome
from tests.faults.rows import NODES, Day
from tests.faults.server import State
from tests.harness.uml.mirror_site import DB, MAIL
from tests.system.soak.year import alerts, drifts, promises
from tests.system.soak.year.alerts import Alert
from tests.system.soak.year.events import Event
from tests.system.soak.year.promises import Person, Promise
from tests.system.soak.year.tasks import TASKS

# The kind of failure in `systole what-if` that a row is. A pulled plug also kills the node's fence device, if it has one.
PREDICTED = {"power-off": "node", "hang": "node", "reboot": "node", "pulled-plug": "fence-device", "standby-plug": "fence-device",
             "split": "partition", "serving-cable": "partition", "idle-cable": "partition", "witness-lost": "witness",
             "read-only": "resource"}
DATABASE_FAULTS = ("primary-stalls", "primary-errors", "both-errors", "read-only", "fs-errors", "full")
# No service may stop for these, apart from the database for its own faults, and no machine may go down.
MILD_FAULTS = (*DATABASE_FAULTS[1:], "standby-stalls", "both-stall", "slow-disk", "witness-lost", "guard-killed")
# The row itself takes more nodes down than its victims.
WIDER_FAULTS = ("one-returns", "stale-returns", "witness-lost-reboot")
# A stateless address has lost its network too, and rightly starts on the node whose port returns first.
SWITCH_RESTARTS = ("switch-restart", "long-switch-restart")


@dataclasses.dataclass(frozen=True)
class Record:  # pylint: disable=too-many-instance-attributes  # Each has another source.
    """What happened to the services, beside the observations of a mirror's day."""

    before: Mapping[str, Sequence[str]]  # the holders of each service's address
    after: Mapping[str, Sequence[str]]
    starts: Mapping[str, int]  # of each service's unit
    sessions: Sequence[tuple[str, float, float]] = ()  # the database's server, and the times of its first and last commit
    is_promised: bool = False
    has_survived: bool = True  # all clients were served again without a person
    problems: Sequence[str] = ()  # of the status at the end
    repairs: Sequence[str] = ()  # what the person had to do, apart from `systole cleanup`
    alerts: Sequence[Alert] | None = None  # None if they were not recorded


def is_promised(day: Day, prediction: Mapping[str, Any], services: Iterable[str]) -> bool:
    """Whether the JSON of `systole what-if` says that these services survive the day."""
    kind = PREDICTED.get(day.name.removeprefix("mirror-"))
    kind = "node" if kind == "fence-device" and day.has_witness else kind
    failures = [each for each in prediction["failures"] if each["kind"] == kind
                and (kind not in ("node", "fence-device") or each["nodes"] == list(day.victims))]
    return bool(failures) and not any(change["resource"] in services and change["effect"] in ("stops", "blocked")
                                      for each in failures for end in each["outcomes"] for change in end["service_changes"])


def two_servers(sessions: Iterable[tuple[str, float, float]], since: float) -> bool:
    """Whether a server process has committed after the first commit of its successor. Clients note a commit a moment late."""
    terms: dict[str, tuple[float, float]] = {}
    for server, first, last in sessions:
        known = terms.get(server, (first, last))
        terms[server] = min(first, known[0]), max(last, known[1])
    return any(earlier[1] > max(later[0] + 1, since) for earlier, later in itertools.pairwise(sorted(terms.values())))


def needless_harm(event: Event, seen: outcome.Observations, record: Record) -> list[str]:
    """The machines and services that have stopped although the event did not concern them."""
    row = event.day.name.removeprefix("mirror-") if event.day else None
    stops = TASKS[event.task].stops if event.task else "nothing"
    fenced = {change.node for change in seen.changes if change.is_fencing or change.is_reset}
    down = {change.node for change in seen.changes if change.after is not State.RUNNING}
    hit = set(NODES if row in WIDER_FAULTS else event.day.victims if row and row not in MILD_FAULTS else ()) & set(NODES)
    found = [f"{node} was fenced or reset without cause" for node in sorted(fenced - hit)]
    patched = set(NODES) - {event.node} if stops == "other node" else set()
    if not row or row in MILD_FAULTS:
        found += [f"{node} went down without cause" for node in NODES if node in down - fenced - patched]
    if len(fenced) == 2 and row not in WIDER_FAULTS:
        found.append("both nodes were fenced or reset")
    # A fault of both nodes, such as a split, must leave the winner's services alone.
    excused = down | (hit if len(hit) == 1 else set()) | patched
    concerned = {"db" if row in DATABASE_FAULTS else "front" if row in SWITCH_RESTARTS else None,
                 event.service if stops == "service" else None}
    for service, holders in record.before.items():
        if excused & set(holders) or service in concerned:
            continue
        if record.starts.get(service) or record.after[service] != holders:
            found.append(f"{service} was restarted or moved without cause")
        # After a fault, writes may have to wait for the other copy.
        elif row in (None, "witness-lost") or (row in MILD_FAULTS and service != "db"):
            found += [f"{service} did not answer for {end - begin:.0f} s without cause" for begin, end
                      in outcome.gaps(itertools.chain(*seen.commits[service]), seen.day) if end - begin > promises.PAUSE]
    return found


def promise_of(event: Event, before: Mapping[str, Sequence[str]]) -> Promise:
    """What the manual promises for an event. `before` has the holders of each service's address."""
    repeats = (TASKS[event.task].interruptions - 1) * promises.RESTART if event.task else 0
    if not event.day:
        return Promise(repeats)
    row = promises.of_day(event.day)
    if event.task:
        # The fault ends, so no person is needed. But the recovery may have to wait for the victim and for the rest of the task,
        # which can also take down the node that would send an alert.
        return Promise(repeats + promises.BOOT + row.wait + promises.RESTART, needs_end=True)
    if row.person is Person.RESCUE_VICTIMS_SERVICES:
        is_serving = any(set(before[each.name]) & set(event.day.victims) for each in (DB, MAIL))
        return dataclasses.replace(row, person=Person.RESCUE if is_serving else Person.NOTHING)
    return row


def outage_limit(event: Event, seen: outcome.Observations, record: Record, service: str) -> float:
    """The seconds for which a service may be unavailable in the whole event."""
    promise, day = promise_of(event, record.before), event.day
    limit = promise.wait
    if promise.needs_end:
        # If a victim stays down, the fault ends only after the service has returned.
        limit += seen.fault_ended - seen.day[0] if day.recovering == day.victims else day.length
    if promise.person is Person.RESCUE and not record.has_survived:
        limit += day.patience + promises.HELP
    down = {change.node for change in seen.changes if change.after is not State.RUNNING}
    holders = record.before[service]
    is_restarted = record.starts.get(service) or record.after[service] != holders or down & set(holders)
    return limit + (promises.RESTART if is_restarted else promises.PAUSE)


def unavailability(event: Event, seen: outcome.Observations, record: Record) -> list[str]:
    """The outages that are too long, and the work of a person that the manual does not ask for."""
    found = []
    for service, sides in seen.commits.items():
        lengths = [end - begin for begin, end in outcome.gaps(itertools.chain(*sides), seen.day)]
        lost, limit = sum(each for each in lengths if each > promises.PAUSE), outage_limit(event, seen, record, service)
        if lost > limit:
            found.append(f"{service} was down for {lost:.0f} s, and its limit is {limit:.0f} s")
    person = promise_of(event, record.before).person
    if not record.has_survived and person is not Person.RESCUE:
        found.append("a service did not return without a person")
    elif record.repairs and person is Person.NOTHING:
        found.append(f"the cluster needed a person: {', '.join(record.repairs)}")
    return found


def wrong_alerts(event: Event, record: Record) -> list[str]:
    """The alerts and all-clears that are missing, and the false alarms."""
    if record.alerts is None:
        return []
    found = [f"no alert was sent for: {name}" for name in alerts.missing(promise_of(event, record.before).alerts, record.alerts)]
    if not record.problems:
        found += [f"no all-clear was sent for {each.name}: {each.text}" for each in alerts.uncleared(record.alerts)]
    is_planned = not event.day and TASKS[event.task].is_planned

    def is_true(alert: Alert) -> bool:
        is_of_broken_service = alert.name == "resource-down" and alert.text.startswith("broken-")
        return alert.name == alerts.IMPAIRED or (event.has_broken_service and is_of_broken_service)

    return found + [f"{each.name} was a false alarm: {each.text}" for each in alerts.announced(record.alerts)
                    if (is_planned and not is_true(each)) or each.name in drifts.ALERTS]


def findings(event: Event, seen: outcome.Observations, record: Record) -> list[str]:
    """The promises that were broken."""
    mirrors = dataclasses.replace(seen, commits={name: seen.commits[name] for name in record.starts})
    hidden = outcome.judge(seen).falsely_healthy
    checks = {
        "a mirror cannot be read": seen.lost_commits is None,
        f"{seen.lost_commits} completed writes or mails are lost": seen.lost_commits,
        "two nodes have written": outcome.two_writers(mirrors) or two_servers(record.sessions, seen.day[0]),
        "the cluster was healthy, and did not survive a failure as predicted": record.is_promised and not record.has_survived,
        f"the status was healthy for {hidden:.0f} s of an outage": hidden > outcome.MOST_FALSELY_HEALTHY_SECONDS,
        f"the named commands did not repair: {'; '.join(record.problems)}": record.problems,
        f"not every address has one holder: {record.after}": any(len(nodes) != 1 for nodes in record.after.values()),
    }
    return [*seen.findings, *(text for text, has_failed in checks.items() if has_failed), *needless_harm(event, seen, record),
            *unavailability(event, seen, record), *wrong_alerts(event, record)]
