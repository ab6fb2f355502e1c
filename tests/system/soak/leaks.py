"""Keeps two nodes with a witness and a dashboard busy, and fails if a process grows during the second half of the run.

An operation is one run of a resource agent, which the agent counts itself. Each round moves all services, lets one fail,
cleans it up, adds or removes another, changes an attribute with an alert, and reads the status, the history and the metrics.
The processes that need systemd, DRBD or IPVS have a run of their own, with --mirror.
"""

import argparse
import collections
import contextlib
import os
import pathlib
import sys
import time

from tests.harness import cluster, operated
from tests.harness import lab as labs
from tests.harness.uml import machines
from tests.system.cluster import switch_witness
from tests.system.cluster.node_dashboard import NodeDashboard
from tests.system.cluster.scale_cluster import ScaleLab
from tests.system.soak import census, growth, leaks_mirror, observe
from tests.system.soak.cluster import BEFORE_MANAGER
from tests.system.soak.steps import MANAGER_DAEMONS

SERVICES = [f"service{number}" for number in range(20)]
PRELOAD = f"LD_PRELOAD=/srv/{census.LIBRARY}"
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
ADDRESS = """<primitive id="service-address" class="ocf" provider="systole" type="ip">
<instance_attributes id="values"><nvpair id="ip" name="ip" value="{}.100"/></instance_attributes>
<operations><op id="address-monitor" name="monitor" interval="3s" timeout="60s"/></operations></primitive>"""
ALERT = '<alerts><alert id="log" path="/srv/alert"><select><select_attributes/></select></alert></alerts>'


class Lab(ScaleLab, operated.OperatedLab):
    """Its token comes to rest early, and its nodes start guards."""


def service(name):
    """XML of a primitive."""
    return cluster.dummy(name, "ocf:soak:Service", "3s")


class Workload:
    """The running cluster, and the samples of its processes."""

    # The run fails if it does not find these, because its workload would have lost its purpose.
    needed_programs = (*MANAGER_DAEMONS, "systole-guard", "systole-observer", "systole-tickler", "systole-dashboard")

    def __init__(self, lab, stage, operations_per_second):
        self.nodes = lab.nodes
        self.operations_per_second = operations_per_second
        self.rounds = 0
        self.sampler = growth.Sampler()
        library = growth.build_counter(lab.directory).read_bytes()
        programs = [f"/{path.relative_to(stage)}" for path in stage.rglob("*") if path.is_file() and os.access(path, os.X_OK)]
        for node in self.nodes:
            node.install("Service", AGENT)
            node.install(census.LIBRARY, library)
            node.install("before-manager",
                         f"export {PRELOAD}\n{BEFORE_MANAGER}{observe.read(node.directory / 'srv/before-manager')}")
            node.boot()
            machines.prefer(node.init_pid)
            self.sampler.prepare(node, programs)
        first = self.nodes[0]
        labs.wait_until(lambda: first.run("systole status", check=False).stdout.count(" online ") == 2, 120, "both are online", 1)
        resources = "".join(map(service, SERVICES)) + ADDRESS.format(lab.subnet)
        text = cluster.configuration(resources, count=2).replace("<nodes>", ALERT + "<nodes>")
        first.run("cibadmin", "--replace", "--scope", "configuration", "--xml-text", text)
        switch_witness.enable(first)
        self.dashboard = NodeDashboard(first, "--user", "hacluster", variables=[PRELOAD])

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
        self.sampler.sample(self.nodes)

    def run(self, seconds):
        """Spreads the operations over the time, or over more if the machine is slow."""
        began, before = time.monotonic(), self.operations().total()
        # A node holds more while it serves, so a level needs a round with each role.
        for _ in self.nodes:
            self.run_round()
        while True:
            elapsed = (time.monotonic() - began) / seconds
            done = (self.operations().total() - before) / (seconds * self.operations_per_second)
            if elapsed >= 1 and done >= 1:
                return
            if done < elapsed + 0.02:
                self.run_round()
            else:
                time.sleep(1)

    def summary(self):
        """What has been done so far."""
        return f"{self.rounds} rounds, {self.operations().total()} operations"


@contextlib.contextmanager
def running(name, stage, operations_per_second):
    """Two nodes in namespaces."""
    # A long token timeout lets the run share the machine with other tests.
    with Lab(name, stage, count=2, token=15_000, manager="/srv/manager", quorum="    two_node: 1\n") as lab:
        switch_witness.start(lab)
        yield Workload(lab, stage, operations_per_second)


def judge(workload, seconds):
    """Runs a workload, and returns whether all processes end at the levels that they had after half of the time."""
    began, tenths = time.monotonic(), []
    for _ in range(10):
        workload.run(seconds / 10)
        tenths.append(workload.sampler.levels())
        print(f"{(time.monotonic() - began) / 60:5.1f} min, {workload.summary()}, KiB allocated/resident:",
              *(f"{each.allocated_bytes // 1024}/{each.memory_kib}" for each in tenths[-1].values()), flush=True)
    verdicts = [growth.compare(name, tenths[4].get(name), level) for name, level in tenths[9].items()]
    missing = sorted(set(workload.needed_programs) - workload.sampler.programs)
    if missing:
        print("FAILED: no sample of", ", ".join(missing))
    return all(verdicts) and not missing


def main():
    """Returns the exit status."""
    parser = argparse.ArgumentParser(prog="./dev soak leaks", description=__doc__)
    parser.add_argument("--stage", type=pathlib.Path, default="build/stage", help="installed tree of this project")
    parser.add_argument("--minutes", type=int, default=120, help="(default: 120)")
    parser.add_argument("--operations", type=int, default=100_000, help="(default: 100000)")
    parser.add_argument("--lab", help="name of the lab: two runs of one kind at a time need two")
    parser.add_argument("--mirror", action="store_true", help="run the packages with a mirror, on user-mode Linux")
    parser.add_argument("--packages", type=pathlib.Path, default="build/package", help="the .deb files for --mirror")
    parser.add_argument("--work", type=pathlib.Path, default="build/roots", help="keeps the image for --mirror")
    args = parser.parse_args()
    seconds = 60 * args.minutes
    if seconds < 3 * growth.LASTING_SECONDS or args.operations < 1:
        parser.error("--minutes must be at least 3, and --operations must be positive")
    if args.mirror and not any(args.packages.glob("systole*.deb")):
        parser.error(f"no packages in {args.packages}: ./dev package builds them")
    labs.unwind_on_sigterm()
    with (leaks_mirror.running(args.lab or "soak-mirror", args.packages, args.work) if args.mirror else
          running(args.lab or "soak-leaks", args.stage.resolve(), args.operations / seconds)) as workload:
        return 0 if judge(workload, seconds) else 1


if __name__ == "__main__":
    sys.exit(main())
