"""Carries out one step: causes the fault or makes the change, waits for the cluster's reaction, and repairs."""

import contextlib
import os
import signal
import time
from collections.abc import Callable

from tests.harness import lab as labs
from tests.harness import processes
from tests.system.soak import audits, observe, steps, workload
from tests.system.soak.cluster import Cluster

# Corosync logs this when it misses the token.
TOKEN_LOST = "A processor failed"


def send(mark: str, number: signal.Signals) -> None:
    """Signals a process of a node, unless it has ended."""
    pid = processes.pid_of(mark)
    if pid:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)


class Action:
    """A step on a settled cluster. Each kind of step is the method of that name."""

    def __init__(self, cluster: Cluster, step: steps.Step) -> None:
        self.cluster = cluster
        self.intent = cluster.intent
        self.step = step
        self.names = [cluster.coordinator() if name == steps.COORDINATOR else name for name in step.nodes]
        self.nodes = [cluster.lab.node(name) for name in self.names]

    def perform(self) -> list[str]:
        """Returns the nodes that were booted, once the cluster has settled. Raises Violation."""
        cluster, step = self.cluster, self.step
        boots = [observe.boot_of(node) for node in cluster.nodes]
        services, lost_tokens = self._steady_services(), self._lost_tokens()
        gate = cluster.shared / "gate"
        if step.busy:
            gate.touch()
            self.restart("slow", cluster.nodes[0])
            cluster.wait(lambda: [] if self._is_starting() else ["slow has not begun to start"])
        kind: Callable[[], None] = getattr(self, step.kind.replace("-", "_"))
        kind()
        gate.unlink(missing_ok=True)
        cluster.settle()
        booted = [node.name for node, boot in zip(cluster.nodes, boots) if observe.boot_of(node) != boot]
        # An overloaded machine can make Corosync lose a node, which the cluster must then fence.
        if step.kind not in steps.NODE_FAULTS and self._lost_tokens() == lost_tokens:
            if booted:
                raise audits.Violation(f"{' and '.join(booted)} went down without a reason")
            if step.kind in steps.HARMLESS and self._steady_services() != services:
                raise audits.Violation(f"services were restarted: {sorted(services ^ self._steady_services())}")
        # If the overloaded machine has made Corosync miss the token, any node may have been lost.
        everywhere = step.kind == "isolate-all" or (step.kind not in steps.NODE_FAULTS and self._lost_tokens() != lost_tokens)
        troubled = [*booted, *(self.names if step.kind in (*steps.NODE_FAULTS, "hang-daemon") else ())]
        cluster.audit_history([node.name for node in cluster.nodes] if everywhere else troubled)
        return booted

    def _lost_tokens(self) -> int:
        """How often Corosync has missed the token so far."""
        return sum(observe.read(node.directory / "var-log/corosync.log").count(TOKEN_LOST) for node in self.cluster.nodes)

    def _steady_services(self) -> set[tuple[str, str, int]]:
        """Node, name and process of the services, without those that the step restarts on purpose."""
        return {(node, name, found.pid) for node, services in self.cluster.services().items() for name, found in services.items()
                if not (self.step.busy and name in workload.GROUPS["batch"])}

    def _is_starting(self) -> bool:
        """Whether the slow start is in flight."""
        return any("slow" in services and services["slow"].role == "starting" for services in self.cluster.services().values())

    def restart(self, name: str, node: labs.Node) -> None:
        """Changes a parameter of a service."""
        self.intent.generations[name] = self.intent.generations.get(name, 0) + 1
        node.run("crm_resource", "--resource", name, "--set-parameter", "generation", "--parameter-value",
                 self.intent.generations[name])

    def _await_services(self) -> None:
        """Waits for the effect of a change. A node that the overloaded machine has lost is booted."""
        self.cluster.wait(lambda: self.cluster.booting() or self.cluster.misplaced())

    def _hold_fault(self) -> None:
        """Lets the fault of the step's nodes last. If it lasts until they are fenced, they also miss a change."""
        if self.step.seconds is not None:
            time.sleep(self.step.seconds)
            return
        self.cluster.wait(lambda: [f"{node.name} is not fenced" for node in self.nodes if node.is_on()] or
                          self.cluster.misplaced(self.names))
        survivor = next(node for node in self.cluster.nodes if node.is_on())
        survivor.run("crm_attribute", "--name", "soak-stamp", "--update", self.step.number)
        self.intent.stamp = self.step.number

    def _set_ports(self, nodes: list[labs.Node], *settings: str) -> None:
        """Changes ports of the switch. The port of a node that was fenced is gone."""
        for node in nodes:
            try:
                labs.run("ip", "-n", self.cluster.lab.switch, "link", "set", f"p{node.number}", *settings)
            except labs.LabError:
                if node.init_pid:
                    raise

    def _signal_program(self, program: str, number: signal.Signals) -> str:
        """Signals a program on the step's node, and returns the mark of its process."""
        mark = processes.mark(observe.programs(self.nodes[0])[program])
        send(mark, number)
        return mark

    def _await_successor(self, mark: str) -> None:
        """Waits until the process of the step's daemon has ended and the cluster has formed again."""
        self.cluster.wait(lambda: [f"{self.step.subject} was not replaced"] if processes.pid_of(mark) else
                          self.cluster.booting() or self.cluster.disagreements())

    def kill_node(self) -> None:
        """Cuts the power."""
        for node in self.nodes:
            self.cluster.power("off", node)
        self._hold_fault()
        self.cluster.booting()

    def partition(self) -> None:
        """Moves nodes to a second switch, on which they reach only each other."""
        self._set_ports(self.nodes, "master", "br1")
        self._hold_fault()
        self._set_ports(self.nodes, "master", "br0")

    def isolate_all(self) -> None:
        """Separates each node from all others, but not from the quorum device, which then chooses the lowest node."""
        cluster = self.cluster
        self._set_ports(list(cluster.nodes), "type", "bridge_slave", "isolated", "on")
        if cluster.lab.quorum or self.step.seconds is not None:
            self.nodes, self.names = [cluster.nodes[1]], [cluster.nodes[1].name]
            self._hold_fault()
        else:
            cluster.wait(lambda: cluster.misplaced([node.name for node in cluster.nodes]))
        self._set_ports(list(cluster.nodes), "type", "bridge_slave", "isolated", "off")

    def kill_corosync(self) -> None:
        """Kills Corosync, which nothing restarts: the node must be fenced."""
        self._signal_program("corosync", signal.SIGKILL)
        self._hold_fault()

    def pause_corosync(self) -> None:
        """Stops Corosync for a while."""
        mark = self._signal_program("corosync", signal.SIGSTOP)
        self._hold_fault()
        send(mark, signal.SIGCONT)

    def kill_daemon(self) -> None:
        """Kills a daemon of the cluster manager."""
        self._await_successor(self._signal_program(self.step.subject, signal.SIGKILL))

    def pause_daemon(self) -> None:
        """Stops a daemon for a while."""
        mark = self._signal_program(self.step.subject, signal.SIGSTOP)
        self._hold_fault()
        send(mark, signal.SIGCONT)

    def hang_daemon(self) -> None:
        """Stops a daemon until pacemakerd replaces it."""
        self._await_successor(self._signal_program(self.step.subject, signal.SIGSTOP))

    def kill_service(self) -> None:
        """Kills the process of a service, or of the promoted instance. One that waits for the slow start has none."""
        for node in self.cluster.nodes:
            found = observe.services(node).get(self.step.subject)
            if found and found.role != "unpromoted":
                node.run(f"kill -9 {found.pid}")
                self.cluster.wait(lambda n=node, f=found: ["the service survives"] if observe.is_alive(n, f) else [])
                break
        self._await_services()

    def standby(self) -> None:
        """Puts a node in standby, in place of the one that was."""
        self.online()
        self.nodes[0].run("crm_attribute", "--node", self.names[0], "--name", "standby", "--update", "on")
        self.intent.standby = self.names[0]
        self._await_services()

    def online(self) -> None:
        """Ends the standby."""
        if self.intent.standby:
            self.cluster.nodes[-1].run("crm_attribute", "--node", self.intent.standby, "--name", "standby", "--update", "off")
            self.intent.standby = None

    def move(self) -> None:
        """Makes a group, or the promoted role, prefer a node."""
        stack = self.step.subject
        role = ' role="Promoted"' if stack == "db-clone" else ""
        self.nodes[0].run("cibadmin", "--modify", "--allow-create", "--scope", "constraints", "--xml-text",
                          f'<rsc_location id="prefer-{stack}" rsc="{stack}"{role} node="{self.names[0]}" score="INFINITY"/>')
        self.intent.preferred[stack] = self.names[0]
        self._await_services()

    def edit(self) -> None:
        """Changes a parameter of the server, or adds a resource, or deletes it while it runs."""
        name, node = self.step.subject, self.nodes[0]
        if name == "server":
            self.restart(name, node)
        else:
            verb = "--delete" if name in self.intent.extras else "--create"
            node.run("cibadmin", verb, "--scope", "resources", "--xml-text", workload.service(name))
            self.intent.extras ^= {name}
        self._await_services()
