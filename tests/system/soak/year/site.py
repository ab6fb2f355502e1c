"""The cluster of the year: two mirrored services, a stateless address, and a service that cannot start."""

import dataclasses
import pathlib
import re

from tests.harness import lab as labs
from tests.harness import recipe
from tests.harness.site import Status, is_healthy_and_idle
from tests.harness.uml import mirror_site
from tests.harness.uml.mirror_clients import Clients
from tests.harness.uml.mirror_site import DB, MAIL, SECONDS, YES
from tests.harness.uml.service_machines import PRELUDE, MailClient, SqlClient
from tests.system.soak.year.alerts import AGENT, Alert, parse

KIND = "lab-year"
# Seconds of silence that Corosync tolerates. These machines are slow.
TOLERANCE = 6
FRONT = dataclasses.replace(DB, name="front", address="10.99.0.102", unit="")
SERVICES = (DB, MAIL, FRONT)
BROKEN = "broken"
# Each attempt to start a unit makes systemd reload twice, which would keep the machines busy all the time.
BROKEN_AGENT = """#!/bin/sh
case $1 in
    meta-data) echo '<resource-agent name="Broken"><version>1.1</version><parameters/><actions/></resource-agent>' ;;
    start) [ ! -e /etc/broken ] && : >/run/broken.state ;;
    stop) rm -f /run/broken.state ;;
    monitor) [ -e /run/broken.state ] || exit 7 ;;
esac
"""
ALERTS = "<alerts><alert id='record' path='/usr/local/bin/record-alert'/></alerts>"


class AddressClient(SqlClient):
    """Notes when a kernel answers for the address."""

    program = pathlib.Path(__file__).with_name("address_client.py")


def shown_health(status: Status, has_broken_service: bool) -> str | None:
    """The health of the cluster. The broken service rightly makes that "down", so the other services' rows then count."""
    if not has_broken_service or "health" not in status:
        return status.get("health")
    shown = [each["health"] for each in status["services"] if each["name"] != BROKEN]
    return next((each for each in ("down", "degraded", "healthy") if each in shown), None)


class YearSite(mirror_site.MirrorSite):
    """It is ready as soon as its status says so, whatever the kernels say, because the next fault tests that claim."""

    def set_up(self, cluster_options: str = "") -> None:
        super().set_up(f"--tolerate {TOLERANCE}s {cluster_options}")
        for place, script in recipe.blocks("mail.md", (("/dev/sdb", MAIL.disk), (r"192\.0\.2\.100", MAIL.address))):
            for node in self.nodes if place == "both nodes" else self.nodes[:1]:
                node.run("bash", "-ec", PRELUDE + script, timeout=3 * SECONDS)
        for node in self.nodes:
            node.run("sync")
        self.wait_until_ready()
        self.add_small_services()

    def add_small_services(self) -> None:
        """Adds the address, the alert agent, and the broken service, which is left disabled."""
        first = self.nodes[0]
        for node in self.nodes:
            node.install("Broken", BROKEN_AGENT)
            node.install("record-alert", AGENT)
            node.run("install -D /lab/srv/Broken /usr/lib/ocf/resource.d/soak/Broken &&"
                     " install /lab/srv/record-alert /usr/local/bin")
        first.run("cibadmin", "--create", "--scope", "configuration", "--xml-text", ALERTS)
        first.run(f"systole service add {FRONT.name} --stateless --address {FRONT.address} {YES}", timeout=SECONDS)
        # With a witness, --yes does not confirm an unknown agent.
        first.run(f"systole service add {BROKEN} --agent ocf:soak:Broken --force {YES} &&"
                  f" systole set {BROKEN}-Broken writes-only-to-mirror=true {YES} && systole stop {BROKEN} {YES}",
                  timeout=SECONDS)
        for node in self.nodes:
            node.run("touch /etc/broken && sync")
        self.wait_until_ready()

    def start_broken_service(self) -> None:
        """From now on, the cluster tries to start it again and again."""
        self.nodes[0].run(f"crm_resource --resource {BROKEN} --meta --delete-parameter target-role", timeout=SECONDS)
        labs.wait_until(lambda: any(each["resource"].startswith(BROKEN) for each in self.status().get("failures", [])), SECONDS,
                        "the broken service fails", 2)

    def stop_broken_service(self) -> bool:
        """Whether it is disabled, and its failures are forgotten."""
        command = f"systole stop {BROKEN} {YES} && systole cleanup {BROKEN} {YES} && echo succeeded"
        return self.nodes[0].ask(command, timeout=SECONDS).endswith("succeeded\n")

    def record_alerts(self) -> None:
        """Gives the alert agent, which is not root, its file on each node."""
        for node in self.nodes:
            node.directory.mkdir(parents=True, exist_ok=True)
            (node.directory / "alerts").touch()
            (node.directory / "alerts").chmod(0o666)

    def alerts(self, since: float) -> list[Alert]:
        """The alerts of both nodes since a time of the wall clock, in order."""
        return sorted(each for node in self.nodes for each in parse((node.directory / "alerts").read_text())
                      if each.time >= since)

    def is_ready(self) -> bool:
        return all(is_healthy_and_idle(node.status()) for node in self.nodes)

    def clients(self) -> list[Clients]:
        """Starts the clients of each of SERVICES."""
        return [Clients(self, DB, pause=0.5), Clients(self, MAIL, MailClient, 1.5), Clients(self, FRONT, AddressClient, 1)]

    def holders(self) -> dict[str, list[str]]:
        """For each service, the nodes whose kernels have its address."""
        addresses = {node.name: node.ask("ip", "-oneline", "address", timeout=60) for node in self.nodes}
        return {each.name: [name for name, text in addresses.items() if f" {each.address}/" in text] for each in SERVICES}

    def starts(self) -> dict[str, int]:
        """How often systemd has started the unit of each mirrored service, on both nodes together."""
        journal = "".join(node.journal() for node in self.nodes)
        return {each.name: len(re.findall(rf"systemd\[1\]: Started {each.unit}\.service", journal)) for each in (DB, MAIL)}
