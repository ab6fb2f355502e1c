"""A lab that runs the workload, with the waits and audits that follow each step."""

import contextlib
import functools
import json
import pathlib
import shutil
import socket
import subprocess
import time
import xml.etree.ElementTree as ET
from collections.abc import Callable, Collection, Iterator

from tests.harness import lab as labs
from tests.harness import operated
from tests.harness.devices import quorum_server
from tests.system.cluster.test_quorum_device import QUORUM, START_DEVICE
from tests.system.soak import audits, downtime, observe, workload
from tests.system.soak.steps import MANAGER_DAEMONS

SIZES = {"two": 2, "five": 5}
PATIENCE_SECONDS = 180
BEFORE_MANAGER = """\
ulimit -c unlimited
if [ ! -e /run/providers ]; then
    mkdir -p /run/providers/soak
    cp -a /usr/lib/ocf/resource.d/systole /run/providers
    cp /srv/Service /run/providers/soak
    mount --bind /run/providers /usr/lib/ocf/resource.d
fi
"""


class Cluster:
    """The nodes, what was asked of them, and the state of the audits."""

    def __init__(self, lab: operated.OperatedLab, token: int) -> None:
        self.lab = lab
        self.intent = workload.Intent()
        self.addresses = audits.AddressWatch(self.nodes)
        self.growth = audits.Growth()
        self.downtime = downtime.DowntimeWatch(self.services)
        self.detection_seconds = 2.2 * token / 1000  # Corosync's token and consensus timeouts
        self.patience: float = PATIENCE_SECONDS

    @property
    def nodes(self) -> list[labs.Node]:
        """The cluster nodes of the lab."""
        return self.lab.nodes

    @property
    def shared(self) -> pathlib.Path:
        """The folder that is /run/power/soak on every node."""
        return self.lab.directory / "power/soak"

    def form(self) -> None:
        """Boots the nodes of a new lab and starts the workload."""
        self.shared.mkdir()
        labs.run("ip", "-n", self.lab.switch, "link", "add", "br1", "up", "type", "bridge")
        agent = pathlib.Path(__file__).with_name("service_agent.sh").read_bytes()
        for node in self.nodes:
            node.install("Service", agent)
            node.install("manager", operated.MANAGER)
            node.install("before-manager", BEFORE_MANAGER + (START_DEVICE if self.lab.quorum else ""))
            node.start()
        self.addresses.start()
        self.wait(lambda: self.booting() or self.disagreements())
        (self.nodes[0].directory / "srv/load.xml").write_text(workload.configuration(len(self.nodes)))
        self.nodes[0].run("cibadmin", "--replace", "--scope", "configuration", "--xml-file", "/srv/load.xml")
        self.settle()
        self.downtime.sample()
        self.downtime.start()

    def check_overlaps(self) -> None:
        """Raises Violation if a service has ever run twice or out of order."""
        findings = self.addresses.findings + audits.agent_findings(observe.read(self.shared / "agents.log"))
        if findings:
            raise audits.Violation("\n".join(findings))

    def audit(self) -> None:
        """Raises Violation if a safety audit fails. It is called once for each step."""
        self.check_overlaps()
        findings = [finding for node in self.nodes for check in
                    (audits.crash_findings, audits.conflict_findings, self.growth.sample_node) for finding in check(node)]
        if findings:
            raise audits.Violation("\n".join(findings))

    def audit_history(self, troubled: Collection[str]) -> None:
        """Raises Violation unless every node reports the downtime that was seen since the last call.

        The cluster must be settled. It may have lost the `troubled` nodes for a while."""
        samples = self.downtime.take()
        query = ("systole", "history", "availability", "--output-as=json", "--since", downtime.time_text(samples[0].time),
                 "--until", downtime.time_text(samples[-1].time))

        def findings(node: labs.Node) -> list[str]:
            text = self.ask(node, *query)
            found = downtime.findings(samples, json.loads(text)["availability"], troubled,
                                      self.detection_seconds) if text else ["systole history fails"]
            return [f"on {node.name}, {finding}" for finding in found]
        # A node that was down has to copy the events first.
        for node in self.nodes:
            self.wait(functools.partial(findings, node))

    def wait(self, obstacles: Callable[[], list[str]]) -> None:
        """Waits until there are no obstacles; raises Violation with the last ones if they stay."""
        last: list[str] = []

        def clear() -> bool:
            self.check_overlaps()
            last[:] = obstacles()
            return not last
        try:
            labs.wait_until(clear, self.patience, lambda: "; ".join(last), 0.1)
        except labs.LabError as error:
            raise audits.Violation(str(error)) from None

    def services(self) -> dict[str, dict[str, observe.Service]]:
        """The services on each node, with the address as one of them. One whose process has died has the role "dead"."""
        seen = {}
        for node in self.nodes:
            seen[node.name] = {name: found if observe.is_alive(node, found) else observe.Service("dead", 0, found.generation)
                               for name, found in observe.services(node).items()}
            if observe.has_address(node):
                seen[node.name]["address"] = observe.Service("started", 0, 0)
        return seen

    def misplaced(self, lost: Collection[str] = ()) -> list[str]:
        """What is not yet as it must be without the `lost` nodes. Nothing but its own group may wait for the slow start."""
        usable = [node.name for node in self.nodes if node.is_on() and node.name not in (*lost, self.intent.standby)]
        return workload.misplaced(self.intent, self.services(), usable, ["batch"] if (self.shared / "gate").exists() else [])

    def power(self, verb: str, node: labs.Node) -> None:
        """Switches a node "on" or "off". The power switch serializes that with the fencing of the node."""
        with socket.socket(socket.AF_UNIX) as switch:
            switch.connect(str(self.lab.directory / "power/socket"))
            switch.sendall(f"{verb} {node.name}\n".encode())
            answer = switch.recv(4096).decode().strip()
        if answer != "ok":
            raise labs.LabError(f"cannot switch {node.name} {verb}: {answer}")

    def booting(self) -> list[str]:
        """Boots the nodes that are off, and names the daemons that do not run yet."""
        missing = []
        for node in self.nodes:
            if not node.is_on():
                self.power("off", node)  # A node that has reset itself leaves its network behind.
                self.power("on", node)
            running = observe.programs(node)
            missing += [f"{name} does not run on {node.name}" for name in MANAGER_DAEMONS if name not in running]
        return missing

    def ask(self, node: labs.Node, *words: str) -> str | None:
        """The output of a tool; None if it fails, or if the node is off."""
        try:
            done = node.run(*words, check=False, timeout=self.patience + 30)
        except labs.LabError:
            return None
        return done.stdout if done.returncode == 0 else None

    def coordinator(self) -> str:
        """The name of the DC of a settled cluster."""
        cib = ET.fromstring(self.nodes[0].run("cibadmin", "--query", "--local", "--no-children").stdout)
        return "node" + cib.attrib["dc-uuid"]

    def disagreements(self) -> list[str]:
        """Compares each node's replica and file. All must show every node as a member, and have the last change."""
        copies = {}
        for node in self.nodes:
            text = self.ask(node, "cibadmin", "--query", "--local") or ""
            copies[f"the memory of {node.name}"] = observe.configuration_of(text)
            if not text:
                return [f"{node.name} does not answer"]
            cib = ET.fromstring(text)
            members = cib.findall("status/node_state[@crmd='online'][@join='member']")
            if len(members) != len(self.nodes) or cib.get("have-quorum") != "1" or not cib.get("dc-uuid"):
                return [f"{node.name} sees the members {[member.get('uname') for member in members]} and {cib.attrib}"]
            if self.intent.stamp and cib.find(f".//nvpair[@name='soak-stamp'][@value='{self.intent.stamp}']") is None:
                return [f"{node.name} has lost the acknowledged change {self.intent.stamp}"]
            copies[f"the file of {node.name}"] = observe.stored_configuration(node)
        return audits.configuration_findings(copies)

    def without_device_vote(self) -> list[str]:
        """The next fault must not hit before the quorum device votes again."""
        return [f"{node.name} lacks the vote of the quorum device" for node in self.nodes if self.lab.quorum and
                "Total votes:      3" not in (self.ask(node, "corosync-quorumtool", "-s") or "")]

    def undelivered(self, message: str) -> list[str]:
        """Sends a message through the ring. After a short fault, the nodes look healthy until Corosync has formed a new one."""
        sender = self.nodes[0]
        self.ask(sender, "attrd_updater", "--name", "soak-ring", "--update", message, "--private")
        query = ("attrd_updater", "--name", "soak-ring", "--query", "--node", sender.name)
        return [f"messages do not reach {node.name}" for node in self.nodes if message not in (self.ask(node, *query) or "")]

    def busy(self) -> list[str]:
        """Whether the cluster still plans to do something, such as to fence a node that has returned."""
        idle = self.ask(self.nodes[0], "crm_resource", "--wait", "--timeout", "5s") is not None
        return [] if idle else ["the cluster is not idle"]

    def settle(self) -> None:
        """Waits until all nodes are members with one configuration and every service runs once, in its place."""
        message = str(time.monotonic_ns())
        self.wait(lambda: self.booting() or self.misplaced() or self.undelivered(message) or self.without_device_vote() or
                  self.disagreements() or self.busy() or self.booting() or self.misplaced())

    def save_logs(self, folder: pathlib.Path) -> None:
        """Copies the logs, configurations, plans and core dumps, and adds each node's current CIB."""
        shutil.rmtree(folder, ignore_errors=True)
        labs.run("cp", "-a", self.lab.directory, folder, check=False)
        for node in self.nodes:
            with contextlib.suppress(labs.LabError, subprocess.TimeoutExpired):
                cib = node.run("cibadmin", "--query", "--local", check=False, timeout=10).stdout
                (folder / node.name / "live-cib.xml").write_text(cib)


@contextlib.contextmanager
def created(name: str, stage: pathlib.Path, size: str, token: int = 1000) -> Iterator[Cluster]:
    """A cluster whose nodes are still off. Two nodes get a quorum device."""
    count = SIZES[size]
    with contextlib.ExitStack() as stack:
        lab = stack.enter_context(operated.OperatedLab(name, stage, count=count, token=token, manager="/srv/manager",
                                                       quorum=QUORUM if count == 2 else None))
        if lab.quorum:
            quorum_server.start(lab)
        cluster = Cluster(lab, token)
        stack.callback(cluster.addresses.finished.set)
        stack.callback(cluster.downtime.finished.set)
        yield cluster
