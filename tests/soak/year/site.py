"""The cluster of the year: two mirrored services, a stateless address, and a service that is always broken."""

import dataclasses
import pathlib
import re

from tests.cluster import recipe
from tests.lab import mirror_site
from tests.lab.mirror_clients import Clients
from tests.lab.mirror_machines import Machine, Status
from tests.lab.mirror_site import DB, MAIL, SECONDS, YES
from tests.lab.service_machines import PRELUDE, MailClient, SqlClient

KIND = "lab-year"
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


class AddressClient(SqlClient):
    """Notes when a kernel answers for the address."""

    program = pathlib.Path(__file__).with_name("address_client.py")


def without_broken(status: Status) -> Status:
    """The status as it would be without the broken service, which keeps the real one from ever being healthy."""
    if "health" not in status:
        return status
    lists = {key: [each for each in status[key] if not (each["resource"] or "").startswith(BROKEN)]
             for key in ("problems", "planned_actions", "pending_operations")}
    return {**status, **lists, "health": lists["problems"][0]["severity"] if lists["problems"] else "healthy"}


class Site(mirror_site.Site):
    """It is ready as soon as its status says so, whatever the kernels say, because the next fault tests that claim."""

    def set_up(self, cluster_options: str = "") -> None:
        super().set_up(cluster_options)
        for place, script in recipe.blocks("mail.md", (("/dev/sdb", MAIL.disk), (r"192\.0\.2\.100", MAIL.address))):
            for node in self.nodes if place == "both nodes" else self.nodes[:1]:
                node.run("bash", "-ec", PRELUDE + script, timeout=3 * SECONDS)
        for node in self.nodes:
            node.run("sync")
        self.wait_until_ready()
        self.add_small_services()

    def add_small_services(self) -> None:
        """Adds the address and the broken service."""
        first = self.nodes[0]
        for node in self.nodes:
            node.install("Broken", BROKEN_AGENT)
            node.run("install -D /lab/srv/Broken /usr/lib/ocf/resource.d/soak/Broken")
        first.run(f"systole service add {FRONT.name} --stateless --address {FRONT.address} {YES}", timeout=SECONDS)
        first.run(f"systole service add {BROKEN} --agent ocf:soak:Broken {YES}", timeout=SECONDS)
        for node in self.nodes:
            node.run("touch /etc/broken && sync && rm -f /run/broken.state")
        self.wait_until_ready()

    def status_on(self, node: Machine) -> Status:
        return without_broken(node.status())

    def is_ready(self) -> bool:
        return all(status.get("health") == "healthy" and not status["planned_actions"] and not status["pending_operations"]
                   for status in map(self.status_on, self.nodes))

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
