"""Mistakes on the standby that doc/admin/standby.md promises to notice. Each would keep the service from starting there."""

import dataclasses
import time

from tests.faults.mirror.trial import becomes_true
from tests.harness.uml.mirror_site import DB, MAIL, SECONDS, Mirror
from tests.system.soak.year import alerts
from tests.system.soak.year.site import YearSite
from tests.system.standby.verdicts import NOTICE_SECONDS, Problem

# A change that does not follow concerns the whole node, and any other drift concerns its service.
ALERTS = ("node-not-ready", "standby-not-ready")
SETTINGS = "/etc/postgresql/15/main/postgresql.conf"
LISTENER = r"printf '[Service]\nExecStart=socat TCP-LISTEN:5432,fork,reuseaddr EXEC:true\n' >/etc/systemd/system/relay.service"


@dataclasses.dataclass(frozen=True)
class Drift:
    """The scripts run on the service's standby."""

    service: Mirror
    sign: str  # a pattern for the message of the status
    cause: str
    undo: str  # keeps a drift that the product has not repaired from failing the later events too


DRIFTS = {
    "wrong-setting": Drift(DB, SETTINGS, f"echo 'max_conections = 50' >>{SETTINGS}", f"sed -i /max_conections/d {SETTINGS}"),
    "missing-file": Drift(MAIL, "/etc/imapd.conf", "mv /etc/imapd.conf /root", "cp -a /root/imapd.conf /etc"),
    "masked-unit": Drift(MAIL, MAIL.unit, f"systemctl mask {MAIL.unit}", f"systemctl unmask {MAIL.unit}"),
    "taken-port": Drift(DB, r"\b5432\b", f"{LISTENER}; systemctl daemon-reload; systemctl start relay", "systemctl stop relay"),
}


def notice_and_repair(site: YearSite, drift: Drift, notes: list[tuple[float, str]]) -> str | None:
    """Follows the status until it is healthy again. Returns the first step that fails."""
    since, found = time.time(), []

    def is_shown() -> bool:
        status = site.status()
        found[:] = [each for each in map(Problem.from_json, status.get("problems", [])) if each.names(drift.sign)]
        return bool(found) and status["health"] != "healthy"

    if not becomes_true(is_shown, NOTICE_SECONDS, 10):
        return "the status did not show the drift"
    problem = found[0]
    notes.append((time.monotonic(), f"the status shows {problem}"))
    if not becomes_true(lambda: any(each.name in ALERTS for each in site.alerts(since)), alerts.SECONDS):
        return "the drift caused no alert"
    if not problem.repair:
        return f"the status named no repair for the drift: {problem.message}"
    node = site.node(problem.repair_node) if problem.repair_node else site.nodes[0]
    output = node.ask(problem.typed_repair(SECONDS), timeout=SECONDS + 30)
    notes.append((time.monotonic(), f"{node.name}# {problem.repair}\n{output}"))
    if not becomes_true(lambda: not alerts.uncleared(site.alerts(since)), NOTICE_SECONDS):
        return f"the drift had no all-clear after {problem.repair}"
    return None if becomes_true(site.is_ready, SECONDS) else f"the cluster was not healthy after {problem.repair}"


def run(site: YearSite, drift: Drift, notes: list[tuple[float, str]]) -> list[str]:
    """Causes the drift on a healthy site, and returns the findings. The site is healthy again afterwards."""
    standby = site.roles(drift.service)[1]
    standby.run(f"{drift.cause} && sync")
    notes.append((time.monotonic(), f"{standby.name}# {drift.cause}"))
    finding = notice_and_repair(site, drift, notes)
    if finding:
        standby.run(f"{drift.undo} && sync")
        site.wait_until_ready()
    return [finding] if finding else []
