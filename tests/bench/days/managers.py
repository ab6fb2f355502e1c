"""Sets up each product, and repairs it between two days. Only this module asks a product for its status."""

import abc
import dataclasses
import re

from tests.bench import two_nodes
from tests.bench.days.server import Server
from tests.bench.days.site import ADDRESS, PASSWORD_FILE, Site
from tests.harness import lab as labs
from tests.package import first_cluster, founding, ipmi
from tests.package.cluster_commands import FORCED

WAIT = "crm_resource --wait --timeout 120s"

# The delay protects the serving node for longer than the slowest power-off takes.
PACEMAKER_CONFIGURATION = """<configuration>
<crm_config><cluster_property_set id="cib-bootstrap-options">
  <nvpair id="delay" name="priority-fencing-delay" value="10s"/></cluster_property_set></crm_config>
<resources>{devices}<group id="web">
  <meta_attributes id="web-meta"><nvpair id="priority" name="priority" value="1"/>
    <nvpair id="stickiness" name="resource-stickiness" value="100"/>
    <nvpair id="expiry" name="failure-timeout" value="60s"/></meta_attributes>
  <primitive id="web-address" class="ocf" provider="heartbeat" type="IPaddr2">
    <instance_attributes id="address"><nvpair id="ip" name="ip" value="{address}"/></instance_attributes>
    <operations><op id="address-monitor" name="monitor" interval="10s" timeout="20s"/></operations></primitive>
  <primitive id="web-nginx" class="systemd" type="nginx">
    <operations><op id="nginx-monitor" name="monitor" interval="60s" timeout="100s"/></operations></primitive>
</group></resources></configuration>"""


def tutorial_command(beginning: str) -> str:
    """The first command of the tutorial that begins with these words."""
    found = re.search(f"^{beginning} .*", first_cluster.PAGE.read_text(), re.M)
    if not found:
        raise labs.LabError(f"{first_cluster.PAGE} has no command '{beginning}'")
    return found[0]


class Manager(abc.ABC):
    """A product that keeps the address and the web server available."""

    name: str
    packages = ""  # those that come from Debian
    unit = "pacemaker"

    @abc.abstractmethod
    def set_up(self, site: Site) -> None:
        """Configures two new machines."""

    @abc.abstractmethod
    def repair(self, site: Site, serving: Server) -> None:
        """Clears all failures and moves the service to a node. The unit runs on both nodes."""


def clear_failures(site: Site) -> None:
    """Waits for both nodes of a Corosync cluster, and makes it forget the previous day."""
    for node in site.nodes:
        founding.expect_status(node, r"Online: \[ node1 node2 \]", "partition with quorum")
    site.nodes[0].run(f"crm_resource --cleanup && stonith_admin --cleanup --history '*' && {WAIT}")


@dataclasses.dataclass
class Systole(Manager):
    """Set up with the three commands of the tutorial."""

    is_stateless: bool = False
    has_fence_device: bool = True
    name = "systole"

    def set_up(self, site: Site) -> None:
        first = site.nodes[0]
        first.run(tutorial_command("systole cluster create"))
        if self.has_fence_device:
            first.run(f"{tutorial_command('systole fence add')} --password-file {PASSWORD_FILE} --yes")
        first.run(f"{tutorial_command('systole service add')} {FORCED}{' --stateless' if self.is_stateless else ''}")

    def repair(self, site: Site, serving: Server) -> None:
        clear_failures(site)
        if site.holders() != (serving.name,):
            serving.machine.run(f"systole move web {serving.name} {FORCED}")


class Pacemaker(Manager):
    """Debian's, with the corosync.conf that Systole would write, and therefore with the same tolerance."""

    name = "pacemaker"
    packages = "corosync pacemaker pacemaker-cli-utils resource-agents"

    @staticmethod
    def device(server: Server) -> str:
        """The XML of a server's fence device."""
        values = {"ip": ipmi.address_of(server.machine), "username": ipmi.USER, "password": ipmi.PASSWORD, "lanplus": 1,
                  "cipher": 3, "pcmk_host_list": server.name}
        name = f"fence-{server.name}"
        pairs = "".join(f'<nvpair id="{name}-{key}" name="{key}" value="{value}"/>' for key, value in values.items())
        return (f'<primitive id="{name}" class="stonith" type="fence_ipmilan">'
                f'<instance_attributes id="{name}-values">{pairs}</instance_attributes></primitive>')

    def set_up(self, site: Site) -> None:
        site.hub.run(f"{tutorial_command('systole cluster create')} --dry-run >/root/corosync.conf")
        for node in site.nodes:
            # Debian's packages have started a cluster of one node.
            node.run("systemctl disable --now nginx && systemctl kill --signal KILL pacemaker"
                     " && systemctl stop pacemaker corosync && rm -f /var/lib/pacemaker/cib/*")
            node.root.file("/etc/corosync/corosync.conf").write_text(site.hub.root.file("/root/corosync.conf").read_text())
            node.root.file("/etc/corosync/authkey").write_bytes(bytes(range(256)))
            node.run("systemctl enable --now corosync pacemaker")
        founding.expect_status(site.nodes[0], r"Online: \[ node1 node2 \]")
        text = PACEMAKER_CONFIGURATION.format(devices="".join(map(self.device, site.servers)), address=ADDRESS)
        site.nodes[0].run(f"cibadmin --modify --allow-create --scope configuration --xml-text '{text}'")

    def repair(self, site: Site, serving: Server) -> None:
        clear_failures(site)
        if site.holders() != (serving.name,):
            serving.machine.run(f"crm_resource --resource web --move --node {serving.name} && {WAIT}"
                                f" && crm_resource --resource web --clear && {WAIT}")


class Keepalived(Manager):
    """Debian's, with its default timers and priority. nginx runs on both nodes."""

    name = packages = unit = "keepalived"

    def set_up(self, site: Site) -> None:
        for node in site.nodes:
            node.root.file("/etc/keepalived/keepalived.conf").write_text(
                two_nodes.KEEPALIVED_CONF.format(priority=100, address=ADDRESS))

    def repair(self, site: Site, serving: Server) -> None:
        other = next(server for server in site.servers if server is not serving)
        other.machine.run("systemctl stop keepalived")
        labs.wait_until(lambda: site.holders() == (serving.name,), 60, f"{serving.name} has the address")
        other.machine.run("systemctl start keepalived")
