"""A cluster of the scale benchmark: its configuration, and what can be seen of it from outside."""

import collections
import contextlib
import dataclasses
import os
import pathlib
import re

from tests.harness import cluster
from tests.harness import lab as labs

AGENT = pathlib.Path(__file__).with_name("scale_agent.sh")
# The agent takes the place of one that Debian ships, because both cluster managers find it there.
AGENT_NAME, AGENT_PATH = "ocf:heartbeat:Delay", "/usr/lib/ocf/resource.d/heartbeat/Delay"
WITNESS = "witness"
AGENTS = "agents"
DAEMONS = ("corosync", "pacemaker", "systole-recorder")


@dataclasses.dataclass(frozen=True)
class Shape:
    """The size of a cluster. With remote nodes, each of them runs one of the resources."""

    nodes: int
    resources: int
    remotes: int = 0

    def __str__(self):
        if self.remotes:
            return f"{self.remotes} remote nodes on {self.nodes} nodes"
        return f"{self.resources} resources on {self.nodes} nodes"


class ScaleLab(labs.Lab):
    """A lab with addresses for more than 200 remote nodes. Its token comes to rest as early as with `systole cluster create`."""

    remote_numbers = 32

    def corosync_conf(self):
        return super().corosync_conf().replace("totem {\n", "totem {\n    seqno_unchanged_const: 2\n")


def make_folder(folder):
    """Creates the folder in which the agent keeps its state and counts its calls."""
    (folder / "state").mkdir(parents=True)
    for name in ("probed", "started", "monitored"):
        (folder / name).touch()


def install_agent(lab):
    """Installs the agent on all nodes, which must be running."""
    for node in lab.nodes + lab.remotes:
        make_folder(node.directory / "srv/scale")
        node.install("scale_agent", AGENT.read_text(encoding="utf-8"))
        labs.wait_until(lambda node=node: node.run("mount", "--bind", "/srv/scale_agent", AGENT_PATH,
                        check=False).returncode == 0,
                        30, f"{node.name} has the agent")


def calls(nodes, kind):
    """How often the agent has `probed`, `started` or first `monitored` a resource on these nodes."""
    return sum(os.stat(f"{node.directory}/srv/scale/{kind}").st_size for node in nodes)


def services_on(node):
    """The names of the resources that run on the node."""
    return [path.name for path in (node.directory / "srv/scale/state").iterdir() if path.stat().st_size > 0]


def service(name):
    """The XML of one resource."""
    return cluster.dummy(name, AGENT_NAME, "60s", [("resource-stickiness", "1")])


def configuration(lab, resources):
    """A configuration with the witness and this many other resources."""
    parts = [service(WITNESS)] + [service(f"r{number}") for number in range(resources)]
    constraints = []
    if lab.remotes:
        constraints += [f'<rsc_location id="{name}-here" rsc="{name}" resource-discovery="never"><rule id="{name}-rule" '
                        f'score="-INFINITY"><expression id="{name}-kind" attribute="#kind" operation="eq" value="remote"/>'
                        '</rule></rsc_location>' for name in (WITNESS, "fencing")]
    for number, remote in enumerate(lab.remotes[:resources]):
        parts.append(f'<primitive id="{remote.name}" class="ocf" provider="pacemaker" type="remote">'
                     f'<instance_attributes id="{remote.name}-parameters"><nvpair id="{remote.name}-server" name="server" '
                     f'value="{remote.address}"/></instance_attributes><operations><op id="{remote.name}-monitor" '
                     'name="monitor" interval="60s" timeout="60s"/></operations></primitive>')
        constraints.append(f'<rsc_location id="r{number}-there" rsc="r{number}" node="{remote.name}" score="INFINITY" '
                           'resource-discovery="exclusive"/>')
    # A node that booted again would not have the agent.
    return cluster.configuration("".join(parts), "".join(constraints), [("stonith-action", "off")], len(lab.nodes))


def daemons(nodes):
    """Yields the name and the folder in /proc of each daemon on these nodes."""
    namespaces = {os.readlink(f"/proc/{node.init_pid}/ns/pid") for node in nodes if node.init_pid}
    for folder in pathlib.Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if os.readlink(folder / "ns/pid") in namespaces:
                name = os.path.basename((folder / "cmdline").read_bytes().split(b"\0")[0].decode())
                if name.startswith(DAEMONS):
                    yield name.removeprefix("pacemaker-").removeprefix("systole-"), folder


def memberships_and_daemons(nodes):
    """A name and an identity for each membership that Corosync has formed so far, and for each daemon that runs."""
    logs = "".join((node.directory / "var-log/corosync.log").read_text(errors="replace") for node in nodes)
    rings = {("membership", ring) for ring in re.findall(r"A new membership \(([^)]*)\)", logs)}
    return rings | {(name, folder.name) for name, folder in daemons(nodes)}


def fenced_nodes(lab):
    """The nodes that the power switch has switched off so far."""
    return re.findall(r" off (\S+)$", (lab.directory / "power.log").read_text(), re.M)


def processor_seconds(nodes):
    """The processor time of the daemons by name, added over the nodes. AGENTS is the time of the executors' children."""
    used = collections.Counter()
    for name, folder in daemons(nodes):
        with contextlib.suppress(OSError):
            ticks = [int(field) for field in (folder / "stat").read_text().rsplit(")", 1)[1].split()[11:15]]
            used[name] += sum(ticks[:2]) / os.sysconf("SC_CLK_TCK")
            used[AGENTS if name in ("execd", "remoted") else name] += sum(ticks[2:]) / os.sysconf("SC_CLK_TCK")
    return used


def memory_mib(node):
    """The proportional set size of the cluster manager's daemons on the node."""
    kib = 0
    for name, folder in daemons([node]):
        if name != "corosync":
            kib += sum(int(line.split()[1]) for line in (folder / "smaps_rollup").read_text().splitlines()
                       if line.startswith("Pss:"))
    return kib / 1024
