"""Keeps two nodes with a witness and a dashboard busy, and fails if a daemon grows during the second half of the run.

An operation is one run of a resource agent, which the agent counts itself. Each round moves all services, lets one fail,
cleans it up, adds or removes another, changes an attribute with an alert, and reads the status, the history and the metrics.
"""

import argparse
import collections
import dataclasses
import pathlib
import signal
import sys
import time

from tests.harness import cluster, operated
from tests.harness import lab as labs
from tests.harness.uml import machines
from tests.system.cluster import switch_witness
from tests.system.cluster.node_dashboard import NodeDashboard
from tests.system.cluster.scale_cluster import ScaleLab
from tests.system.soak import allocations, observe
from tests.system.soak.cluster import BEFORE_MANAGER
from tests.system.soak.steps import MANAGER_DAEMONS

SERVICES = [f"service{number}" for number in range(20)]
DAEMONS = (*MANAGER_DAEMONS, "systole-guard")
PRELOAD = f"LD_PRELOAD=/srv/{allocations.LIBRARY}"
MEMORY_LIMIT = 0.02
WINDOW = 60  # samples; a recorder fills the cache of SQLite and frees it again every few seconds
AGENT = """#!/bin/sh
state=/run/$OCF_RESOURCE_INSTANCE.state
echo "$1" >>/srv/operations
case $1 in
    meta-data) echo '<resource-agent name="Service"><version>1.1</version><parameters/><actions/></resource-agent>' ;;
    start) echo started >"$state" ;;
    stop) : >"$state" ;;
    monitor) [ -s "$state" ] || exit 7 ;;
esac
"""
ALERT = '<alerts><alert id="log" path="/srv/alert"><select><select_attributes/></select></alert></alerts>'


class Lab(ScaleLab, operated.OperatedLab):
    """Its token comes to rest early, and its nodes start guards."""


@dataclasses.dataclass(frozen=True)
class Sample:
    """What a daemon holds."""

    allocated_bytes: int
    memory_kib: int  # anonymous memory, including what the allocator keeps
    descriptors: int


def service(name):
    """XML of a primitive."""
    return cluster.dummy(name, "ocf:soak:Service", "3s")


def level(samples: list[Sample]) -> Sample:
    """What a daemon holds between requests, at the end of these samples."""
    return Sample(*map(min, zip(*map(dataclasses.astuple, samples[-WINDOW:]))))


def compare(name: str, before: Sample, after: Sample) -> bool:
    """Prints the change of a daemon's level, and returns whether it is within the limits."""
    # The daemons allocate megabytes of buffers that they hardly touch. Those must not raise the limit.
    growth = (after.allocated_bytes - before.allocated_bytes) / min(before.allocated_bytes, before.memory_kib * 1024)
    is_level = after.descriptors <= before.descriptors and growth <= MEMORY_LIMIT
    print(f"{name:28} {before.allocated_bytes:8} to {after.allocated_bytes:8} bytes allocated ({growth:+.1%}), "
          f"{before.memory_kib} to {after.memory_kib} KiB anonymous, "
          f"{before.descriptors} to {after.descriptors} descriptors{'' if is_level else '  FAILED'}")
    return is_level


class Workload:
    """The running cluster, and the samples of its daemons."""

    def __init__(self, lab):
        self.nodes = lab.nodes
        self.rounds = 0
        self.samples = collections.defaultdict(list)
        library = allocations.build(lab.directory).read_bytes()
        for node in self.nodes:
            node.install("Service", AGENT)
            node.install(allocations.LIBRARY, library)
            node.install("before-manager",
                         f"export {PRELOAD}\n{BEFORE_MANAGER}{observe.read(node.directory / 'srv/before-manager')}")
            node.boot()
            machines.prefer(node.init_pid)
        first = self.nodes[0]
        labs.wait_until(lambda: first.run("systole status", check=False).stdout.count(" online ") == 2, 120, "both are online", 1)
        text = cluster.configuration("".join(map(service, SERVICES)), count=2).replace("<nodes>", ALERT + "<nodes>")
        first.run("cibadmin", "--replace", "--scope", "configuration", "--xml-text", text)
        switch_witness.enable(first)
        self.dashboard = NodeDashboard(first, "--user", "hacluster", variables=[PRELOAD])
        # On a fast machine, a node is online before the lab's script has started its guard.
        labs.wait_until(lambda: all(set(DAEMONS) <= observe.programs(node).keys() for node in self.nodes), 60, "all daemons run")
        self.pids = {f"{name} on {node.name}": observe.programs(node)[name] for node in self.nodes for name in DAEMONS}
        self.pids[f"systole-dashboard on {first.name}"] = observe.children(self.dashboard.process.pid)[0]

    def operations(self):
        """How often each action has run."""
        return collections.Counter("".join(observe.read(node.directory / "srv/operations") for node in self.nodes).split())

    @staticmethod
    def wait_for_services(node):
        """Returns when all services run on this node."""
        labs.wait_until(lambda: all(observe.read(f"/proc/{node.init_pid}/root/run/{name}.state") for name in SERVICES), 300,
                        f"all services run on {node.name}", 0.3)

    def run_round(self):
        """The nodes take turns."""
        number, node = self.rounds, self.nodes[self.rounds % 2]
        failing, extra = SERVICES[number % len(SERVICES)], f"extra{number // 2 % 10}"
        node.run("cibadmin", "--replace", "--scope", "constraints", "--xml-text",
                 f'<constraints><rsc_location id="turn" rsc-pattern="^service" node="{node.name}" score="100"/></constraints>')
        self.wait_for_services(node)
        node.run(f": >/run/{failing}.state")
        self.wait_for_services(node)
        node.run(f"crm_resource --cleanup --resource {failing} && attrd_updater --name round --update {number}")
        node.run("cibadmin", "--delete" if number % 2 else "--create", "--scope", "resources", "--xml-text", service(extra))
        node.run("systole status; systole history events --since 10s")
        for path in ("/metrics", "/api/v1/status"):
            if failing.encode() not in self.dashboard.read(path):
                raise labs.LabError(f"the dashboard's {path} lacks {failing}")
        self.rounds += 1
        for name, pid in self.pids.items():
            if not (usage := observe.usage(pid)):
                raise labs.LabError(f"{name} has ended")
            self.samples[name].append(Sample(allocations.allocated_bytes(pid), usage.memory_kib, usage.descriptors))

    def run(self, seconds, operations):
        """Spreads the operations over the time, or over more if the machine is slow. Returns the daemons' levels."""
        began, before = time.monotonic(), self.operations().total()
        while True:
            elapsed, done = (time.monotonic() - began) / seconds, (self.operations().total() - before) / operations
            if elapsed >= 1 and done >= 1:
                return {name: level(samples) for name, samples in self.samples.items()}
            if done < elapsed + 0.02:
                self.run_round()
            else:
                time.sleep(1)


def main():
    """Returns the exit status."""
    parser = argparse.ArgumentParser(prog="./dev soak leaks", description=__doc__)
    parser.add_argument("--stage", type=pathlib.Path, default="build/stage", help="installed tree of this project")
    parser.add_argument("--minutes", type=int, default=120, help="(default: 120)")
    parser.add_argument("--operations", type=int, default=100_000, help="(default: 100000)")
    parser.add_argument("--lab", default="soak-leaks", help="name of the lab: two runs at a time need two")
    args = parser.parse_args()
    if min(args.minutes, args.operations) < 1:
        parser.error("--minutes and --operations must be positive")
    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
    # A long token timeout lets the run share the machine with other tests.
    with Lab(args.lab, args.stage.resolve(), count=2, token=15_000, manager="/srv/manager", quorum="    two_node: 1\n") as lab:
        switch_witness.start(lab)
        workload, began, tenths = Workload(lab), time.monotonic(), []
        for _ in range(10):
            tenths.append(workload.run(6 * args.minutes, args.operations / 10))
            print(f"{(time.monotonic() - began) / 60:5.1f} min, {workload.operations().total():7} operations, KiB allocated:",
                  *(sample.allocated_bytes // 1024 for sample in tenths[-1].values()), flush=True)
        print(f"{workload.rounds} rounds:", ", ".join(f"{count} {name}" for name, count in workload.operations().most_common()))
        verdicts = [compare(name, tenths[4][name], tenths[9][name]) for name in workload.pids]
    return 0 if all(verdicts) else 1


if __name__ == "__main__":
    sys.exit(main())
