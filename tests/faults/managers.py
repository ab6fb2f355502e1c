"""Sets up each product, and repairs it between two days. Only this module asks a product for its status."""

import abc
import dataclasses
import functools
import json
import re
import subprocess
from collections.abc import Callable

from tests.faults import layout as layouts
from tests.faults.rows import USUAL_TOLERANCE
from tests.faults.server import Server, State
from tests.faults.site import GATEWAY, PASSWORD_FILE, ServerSite
from tests.harness import lab as labs
from tests.harness import rack
from tests.harness.devices import ipmi, witness
from tests.harness.site import YES

TUTORIAL = labs.SOURCE / "doc/admin/ipmi-cluster.md"
WAIT = "crm_resource --wait --timeout 120s"

# The priority of the node that takes over is keepalived's default.
KEEPALIVED_CONF = """vrrp_instance web {{
    interface eth0
    virtual_router_id 1
    priority {priority}
    virtual_ipaddress {{
        {address}/24
    }}
}}
"""

# The delay protects the serving node for longer than the slowest power-off takes.
PACEMAKER_CONFIGURATION = """<configuration>
<crm_config><cluster_property_set id="cib-bootstrap-options">
  <nvpair id="delay" name="priority-fencing-delay" value="10s"/></cluster_property_set></crm_config>
<resources>{devices}{ping}<group id="web">
  <meta_attributes id="web-meta"><nvpair id="priority" name="priority" value="1"/>
    <nvpair id="stickiness" name="resource-stickiness" value="100"/>
    <nvpair id="expiry" name="failure-timeout" value="60s"/></meta_attributes>
  <primitive id="web-address" class="ocf" provider="heartbeat" type="IPaddr2">
    <instance_attributes id="address"><nvpair id="ip" name="ip" value="{address}"/></instance_attributes>
    <operations><op id="address-monitor" name="monitor" interval="10s" timeout="20s"/></operations></primitive>
  {daemon}
</group></resources><constraints>{constraints}</constraints></configuration>"""
PACEMAKER_UNIT = """<primitive id="web-{unit}" class="systemd" type="{unit}">
  <operations><op id="unit-monitor" name="monitor" interval="60s" timeout="100s"/></operations></primitive>"""
PACEMAKER_AGENT = """<primitive id="web-daemon" class="ocf" provider="bench" type="daemon">
  <instance_attributes id="daemon"><nvpair id="pidfile" name="pidfile" value="{pidfile}"/>
    <nvpair id="url" name="url" value="{url}"/></instance_attributes>
  <operations><op id="daemon-monitor" name="monitor" interval="10s" timeout="20s"/></operations></primitive>"""
PACEMAKER_PING = f"""<clone id="pings"><primitive id="ping" class="ocf" provider="pacemaker" type="ping">
  <instance_attributes id="ping-values"><nvpair id="hosts" name="host_list" value="{GATEWAY}"/></instance_attributes>
  <operations><op id="ping-monitor" name="monitor" interval="10s" timeout="60s"/></operations></primitive></clone>"""
PACEMAKER_PING_RULE = """<rsc_location id="connected" rsc="web"><rule id="cut-off" score="-INFINITY" boolean-op="or">
  <expression id="unknown" attribute="pingd" operation="not_defined"/>
  <expression id="unreachable" attribute="pingd" operation="lt" value="1"/></rule></rsc_location>"""
# Saves most of the 20 s that a new cluster waits for a DC. The set-up removes the property again.
PACEMAKER_FIRST_CIB = """<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config>
<cluster_property_set id="cib-bootstrap-options"><nvpair id="deadtime" name="dc-deadtime" value="2s"/></cluster_property_set>
</crm_config><nodes/><resources/><constraints/></configuration><status/></cib>"""


def tutorial_command(beginning: str) -> str:
    """The first command of the tutorial that begins with these words."""
    found = re.search(rf"(?<=^\$ ){beginning} .*", TUTORIAL.read_text(), re.M)
    if not found:
        raise labs.LabError(f"{TUTORIAL} has no command '{beginning}'")
    return found[0]


def for_all_nodes(site: ServerSite, beginning: str, network: str) -> str:
    """A command of the tutorial, with the addresses of any further nodes in this network."""
    return tutorial_command(beginning) + "".join(f" node{node.number}={network}.1{node.number}" for node in site.nodes[2:])


def create_command(site: ServerSite, tolerance: float) -> str:
    """It names the tolerance, because the default depends on whether the host is a virtual machine."""
    return f"{for_all_nodes(site, 'systole cluster create', rack.NETWORK)} --tolerate {tolerance * 1000:.0f}ms"


def all_online(site: ServerSite) -> str:
    """The pattern of crm_mon's line."""
    return rf"Online: \[ {' '.join(server.name for server in site.servers)} \]"


def coordinator(site: ServerSite) -> str:
    """The name of the DC."""
    return site.nodes[0].output("crmadmin --dc_lookup --quiet").split()[-1]


class Manager(abc.ABC):
    """A product that keeps the address and the web server available."""

    name: str
    packages = ""  # those that come from Debian
    unit = "pacemaker"

    @abc.abstractmethod
    def set_up(self, site: ServerSite) -> None:
        """Configures new machines."""

    @abc.abstractmethod
    def repair(self, site: ServerSite, serving: Server) -> None:
        """Clears all failures and moves the service to a node. The unit runs on all nodes."""

    def membership(self, site: ServerSite) -> str:
        """A text that changes when a node leaves or joins. It is empty if the product has no members."""
        return "".join(server.machine.run("corosync-cmapctl runtime.members", check=False).stdout
                       for server in site.servers if server.state is State.RUNNING)

    def health_readers(self, _site: ServerSite) -> dict[str, Callable[[], str | None]]:
        """A function for each node that asks for the cluster's health. It is empty if the product has no such verdict."""
        return {}


def health_on(server: Server) -> str | None:
    """The health in `systole status`, or None if the node gives none."""
    if server.state is not State.RUNNING:
        return None
    try:
        command = server.machine.command("timeout 5 systole status --output-as=json 2>/dev/null")
        return json.loads(labs.run(*command, check=False, timeout=10).stdout).get("health")
    except (ValueError, subprocess.TimeoutExpired):
        return None


def clear_failures(site: ServerSite) -> None:
    """Waits for all nodes of a Corosync cluster, and makes it forget the previous day."""
    if site.layout:  # Such a site is new.
        labs.wait_until(site.holders, 60, "a node has the address", 0.3)
        site.nodes[0].run(WAIT)
        return
    for node in site.nodes:
        rack.expect_status(node, all_online(site), "partition with quorum")
    site.nodes[0].run(f"crm_resource --cleanup && stonith_admin --cleanup --history '*' && {WAIT}")


def wait_for_guards(site: ServerSite) -> None:
    """Waits until either node could go on alone with the witness, if there is one. A fenced node may reset itself first."""
    def reports() -> list[str]:
        return [node.run(witness.REPORT, check=False).stdout for node in site.nodes]

    if site.witness:
        labs.wait_until(lambda: all(map(witness.is_at_rest, reports())), 120, lambda: f"the guards are at rest: {reports()}", 1)


@dataclasses.dataclass
class Systole(Manager):
    """Set up with the three commands of the tutorial."""

    is_stateless: bool = False
    has_fence_device: bool = True
    tolerance: float = USUAL_TOLERANCE
    name = "systole"

    @staticmethod
    def service_command(site: ServerSite) -> str:
        """The command that adds the service."""
        if not site.layout:
            return tutorial_command("systole service add")
        return " ".join([
            f"systole service add web --address {site.address}",
            f"--unit {layouts.UNIT}" if site.layout.has_unit else f"--agent {layouts.AGENT},pidfile={layouts.PID_FILE}",
            f"--needs {GATEWAY}" if site.layout.needs_gateway else "",
            f"--check http://{site.address}/" if site.layout.has_check else ""])

    def set_up(self, site: ServerSite) -> None:
        first = site.nodes[0]
        first.run(create_command(site, self.tolerance))
        if site.witness:
            first.run(f"systole fence add witness {site.witness_address} --yes")
        if self.has_fence_device and site.device:
            for command in site.device.commands():
                first.run(command)
        elif self.has_fence_device and site.has_ipmi:
            # The command finds these values by itself, but waits for several timeouts on the way.
            known = "lanplus=1 cipher=3" if site.layout or site.witness else ""
            first.run(f"{for_all_nodes(site, 'systole fence add', rack.MANAGEMENT)} {known}"
                      f" --password-file {PASSWORD_FILE} --yes")
        add = f"{self.service_command(site)} {YES}{' --stateless' if self.is_stateless else ''}"
        if site.witness and site.layout and not site.layout.has_unit:
            # --yes does not confirm that the witness covers an unknown agent.
            add += f" --force && systole set web-daemon writes-only-to-mirror=true {YES}"
        first.run(add)

    def repair(self, site: ServerSite, serving: Server) -> None:
        wait_for_guards(site)
        clear_failures(site)
        if site.holders() != (serving.name,):
            serving.machine.run(f"systole move web {serving.name} {YES}")
            wait_for_guards(site)

    def health_readers(self, site: ServerSite) -> dict[str, Callable[[], str | None]]:
        return {server.name: functools.partial(health_on, server) for server in site.servers}


@dataclasses.dataclass
class Pacemaker(Manager):
    """Debian's, with the corosync.conf that Systole would write, and therefore with the same tolerance."""

    tolerance: float = USUAL_TOLERANCE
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

    def configuration(self, site: ServerSite) -> str:
        """The XML of the fence devices and the service."""
        layout = site.layout
        if layout and not layout.has_unit:
            daemon = PACEMAKER_AGENT.format(pidfile=layouts.PID_FILE, url=f"http://{site.address}/" if layout.has_check else "")
        else:
            daemon = PACEMAKER_UNIT.format(unit=layouts.UNIT if layout else "nginx")
        ping, rule = (PACEMAKER_PING, PACEMAKER_PING_RULE) if layout and layout.needs_gateway else ("", "")
        return PACEMAKER_CONFIGURATION.format(devices="".join(map(self.device, site.servers)), address=site.address,
                                              daemon=daemon, ping=ping, constraints=rule)

    def set_up(self, site: ServerSite) -> None:
        site.hub.run(f"{create_command(site, self.tolerance)} --dry-run >/root/corosync.conf")
        for node in site.nodes:
            if not site.layout:  # Debian's packages have started a cluster of one node.
                node.run("systemctl disable --now nginx && systemctl kill --signal KILL pacemaker"
                         " && systemctl stop pacemaker corosync && rm -f /var/lib/pacemaker/cib/*")
            node.root.file("/var/lib/pacemaker/cib/cib.xml").write_text(PACEMAKER_FIRST_CIB)
            node.root.file("/etc/corosync/corosync.conf").write_text(site.hub.root.file("/root/corosync.conf").read_text())
            node.root.file("/etc/corosync/authkey").write_bytes(bytes(range(256)))
            node.run("chown hacluster: /var/lib/pacemaker/cib/cib.xml && systemctl enable --now --no-reload corosync pacemaker")
        labs.wait_until(lambda: re.search(all_online(site), site.nodes[0].run("crm_mon -1", check=False).stdout), 120,
                        "all nodes are online", 1)
        site.nodes[0].run("crm_attribute --name dc-deadtime --delete &&"
                          f" cibadmin --modify --allow-create --scope configuration --xml-text '{self.configuration(site)}'")

    def repair(self, site: ServerSite, serving: Server) -> None:
        clear_failures(site)
        if site.holders() != (serving.name,):
            serving.machine.run(f"crm_resource --resource web --move --node {serving.name} && {WAIT}"
                                f" && crm_resource --resource web --clear && {WAIT}")


class Keepalived(Manager):
    """Debian's, with its default timers and priority. nginx runs on both nodes."""

    name = packages = unit = "keepalived"

    def membership(self, site: ServerSite) -> str:
        return ""

    def set_up(self, site: ServerSite) -> None:
        for node in site.nodes:
            node.root.file("/etc/keepalived/keepalived.conf").write_text(
                KEEPALIVED_CONF.format(priority=100, address=site.address))

    def repair(self, site: ServerSite, serving: Server) -> None:
        other = next(server for server in site.servers if server is not serving)
        other.machine.run("systemctl stop keepalived")
        labs.wait_until(lambda: site.holders() == (serving.name,), 60, f"{serving.name} has the address")
        other.machine.run("systemctl start keepalived")
