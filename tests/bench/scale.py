"""Measures how the cost of each step grows with the size of the cluster.

usage: python3 -m tests.bench.scale --stage DIR [--baseline DIR] [--no-pacemaker] [--start-only] [--runs N] [SIZE...]

Debian's Pacemaker is measured beside each size until it needs more than five minutes to start the resources.
The last lines compare ratios of this run with their targets. The exit status is 1 if one is missed.
"""

import argparse
import contextlib
import os
import pathlib
import statistics
import subprocess
import sys
import tempfile
import time

from tests.bench import comparison, failover_lab
from tests.harness import lab as labs
from tests.system.cluster import scale_cluster
from tests.system.cluster.scale_cluster import WITNESS, Shape

SIZES = {"100": Shape(3, 100), "1000": Shape(3, 1000), "5000": Shape(3, 5000), "16-nodes": Shape(16, 500),
         "remote": Shape(3, 200, remotes=200)}
# The witness fails during the start of this size. That slows the start down, so the other sizes are left alone.
DISTURBED = SIZES["5000"]
# Everything is probed again at this size, after the loss of a node.
REPROBED = SIZES["1000"]
LIMIT_SECONDS = 900
PACEMAKER_SECONDS = 300
TOKEN_MS = 3000

START, DIRECT, CHANGE, RECOVERY, BUSY_RECOVERY, FLOODED_RECOVERY, STATUS, LOSS, *MORE = ROWS = (
    "probe and start all", "the same agent calls, run directly", "change an unused property", "recover one resource",
    "recover one resource during the start", "recover one in a flood of attributes", "crm_mon -1", "lose a node",
    "fence a node that is down", "fence it during a re-probe", "recover one during a re-probe")
FENCING, BUSY_FENCING, REPROBED_RECOVERY = MORE
DISRUPTIONS = "memberships, lost daemons and fencings"


def seconds_of(node, *command):
    """Runs a command on the node, and returns how long it took."""
    begin = time.perf_counter()
    node.run(*command, timeout=LIMIT_SECONDS)
    return time.perf_counter() - begin


def recover_witness(lab):
    """Seconds from `crm_resource --fail` until the witness has been started again."""
    node = next(node for node in lab.nodes if node.init_pid is not None and WITNESS in scale_cluster.services_on(node))
    state = node.directory / "srv/scale/state" / WITNESS
    labs.wait_until(lambda: state.read_text() == "monitored\n", LIMIT_SECONDS, "the witness is monitored")
    written = state.stat().st_mtime_ns

    def restarted():
        now = state.stat()
        return now.st_mtime_ns != written and now.st_size > 0
    begin = time.perf_counter()
    with subprocess.Popen(node.command("crm_resource", "--fail", "--resource", WITNESS, "--node", node.name),
                          stdout=subprocess.DEVNULL):
        labs.wait_until(restarted, LIMIT_SECONDS, "the witness runs again", 0.002)
        return time.perf_counter() - begin


def start_all(lab, shape, figures, seconds=LIMIT_SECONDS):
    """Loads the configuration, and waits for the first monitor of each resource."""
    nodes = lab.remotes or lab.nodes
    first = lab.nodes[0]
    (first.directory / "srv/scale.xml").write_text(scale_cluster.configuration(lab, shape.resources))
    wanted = scale_cluster.calls(nodes, "monitored") + shape.resources
    begin = time.perf_counter()
    first.run("cibadmin", "--replace", "--scope", "configuration", "--xml-file", "/srv/scale.xml", timeout=LIMIT_SECONDS)

    def wait_for(count, *kinds):
        labs.wait_until(lambda: sum(scale_cluster.calls(nodes, kind) for kind in kinds) >= count,
                        round(begin + seconds - time.perf_counter()), "all resources run", 0.01 if len(nodes) < 20 else 0.1)
    if shape == DISTURBED:
        for quarter in (1, 2, 3):
            wait_for(quarter * (shape.nodes + 2) * shape.resources // 4, "probed", "started", "monitored")
            figures.setdefault(BUSY_RECOVERY, []).append(recover_witness(lab))
            wanted += 1
    wait_for(wanted, "monitored")
    figures[START] = [time.perf_counter() - begin]


def run_directly(shape):
    """Seconds for the agent calls of start_all() without a cluster, with as many at a time as the cluster allows."""
    parallel = 2 * len(os.sched_getaffinity(0)) * shape.nodes
    with tempfile.TemporaryDirectory(dir=labs.STATE_ROOT) as folder:
        scale_cluster.make_folder(pathlib.Path(folder))
        begin = time.perf_counter()
        for action in ["monitor"] * shape.nodes + ["start", "monitor"]:
            running = set()
            for number in range(shape.resources):
                if len(running) == parallel:
                    running.discard(os.wait()[0])
                environment = {"SCALE_FOLDER": folder, "OCF_RESOURCE_INSTANCE": f"r{number}"}
                running.add(os.posix_spawn(scale_cluster.AGENT, ["agent", action], environment))
            for child in running:
                os.waitpid(child, 0)
        return time.perf_counter() - begin


def lose_node(lab):
    """Seconds from the death of a node that is not the DC until its work is done by the others."""
    coordinator = failover_lab.status_of(lab.nodes[0]).find("summary/current_dc").get("name")
    victim = lab.node("node3" if coordinator == "node2" else "node2")
    survivors = [node for node in lab.nodes if node is not victim]
    wanted = scale_cluster.calls(survivors, "started") + len(scale_cluster.services_on(victim))

    def reconnected():
        status = failover_lab.status_of(lab.nodes[0])
        holders = [status.find(f"resources/resource[@id='{remote.name}']/node") for remote in lab.remotes]
        return all(holder is not None and holder.get("name") != victim.name for holder in holders)
    begin = time.perf_counter()
    victim.kill()
    labs.wait_until(lambda: scale_cluster.calls(survivors, "started") >= wanted, LIMIT_SECONDS, "its services run", 0.01)
    if lab.remotes:
        labs.wait_until(reconnected, LIMIT_SECONDS, "its remote nodes are connected", 0.5)
    return time.perf_counter() - begin


def measure_steps(lab, runs, figures):
    """Measures the small steps on the idle cluster."""
    first = lab.nodes[0]
    steps = {CHANGE: lambda run: seconds_of(first, "crm_attribute", "--name", "unused", "--update", run),
             RECOVERY: lambda run: recover_witness(lab),
             STATUS: lambda run: seconds_of(first, "crm_mon", "-1")}
    for row, step in steps.items():
        for run in range(runs):
            failover_lab.settle(first)
            # What the last step has left to do in the background is not part of this one.
            time.sleep(1)
            figures.setdefault(row, []).append(step(run))


def measure_flood(lab, figures):
    """Measures recoveries while a client on each of two nodes updates an attribute without a pause."""
    loop = 'i=0; while [ ! -e /srv/calm ]; do i=$((i + 1)); attrd_updater --name flood --update "$i"; done'
    with contextlib.ExitStack() as stack:
        for node in lab.nodes[:2]:
            stack.enter_context(subprocess.Popen(node.command("sh", "-c", loop)))
            stack.callback((node.directory / "srv/calm").touch)
        for _ in range(3):
            time.sleep(1)
            figures.setdefault(FLOODED_RECOVERY, []).append(recover_witness(lab))
    failover_lab.settle(lab.nodes[0])


def measure_reprobe(lab, shape, figures):
    """Measures a fencing and a recovery while all resources are probed again. One node must be down."""
    first = lab.nodes[0]
    survivors = [node for node in lab.nodes if node.init_pid is not None]
    victim = next(node for node in lab.nodes if node not in survivors)
    failover_lab.settle(first)
    figures[FENCING] = [seconds_of(first, "stonith_admin", "--fence", victim.name) for _ in range(3)]
    failover_lab.settle(first)
    # The agent counts only the probes that find nothing.
    quarter = scale_cluster.calls(survivors, "probed") + shape.resources * (len(survivors) - 1) // 4
    first.run("crm_resource", "--refresh", timeout=LIMIT_SECONDS)
    labs.wait_until(lambda: scale_cluster.calls(survivors, "probed") >= quarter, LIMIT_SECONDS, "the probes run", 0.01)
    figures[REPROBED_RECOVERY] = [recover_witness(lab)]
    figures[BUSY_FENCING] = [seconds_of(first, "stonith_admin", "--fence", victim.name)]


@contextlib.contextmanager
def counting_disruptions(lab, side, figures):
    """Prints what has disturbed the cluster meanwhile, also after an error, which it may explain."""
    before = scale_cluster.memberships_and_daemons(lab.nodes)
    try:
        yield
    finally:
        after = scale_cluster.memberships_and_daemons(lab.nodes)
        found = {"new memberships": [ring for name, ring in after - before if name == "membership"],
                 "daemons that were killed or have ended": [name for name, _ in before - after],
                 "fenced nodes": scale_cluster.fenced_nodes(lab)}
        figures[DISRUPTIONS] = [sum(map(len, found.values()))]
        for what, names in found.items():
            comparison.show(f"  {what}", {side: " ".join(sorted(names)) or "none"})


def measure(args, side, shape):
    """Prints the figures of one cluster, and returns the seconds by row. LabError if a step takes too long."""
    figures = {}
    options = {"count": shape.nodes, "remotes": shape.remotes, "token": TOKEN_MS}
    if side == failover_lab.PACEMAKER:
        options["debian_remotes"] = [f"remote{number + 1}" for number in range(shape.remotes)]
    with failover_lab.running_cluster(args, side, scale_cluster.ScaleLab, **options) as lab:
        scale_cluster.install_agent(lab)
        (lab.nodes[0].directory / "srv/scale.xml").write_text(scale_cluster.configuration(lab, 0))
        lab.nodes[0].run("cibadmin", "--replace", "--scope", "configuration", "--xml-file", "/srv/scale.xml")
        failover_lab.settle(lab.nodes[0])
        before = scale_cluster.processor_seconds(lab.nodes + lab.remotes)
        with counting_disruptions(lab, side, figures):
            start_all(lab, shape, figures, PACEMAKER_SECONDS if side == failover_lab.PACEMAKER else LIMIT_SECONDS)
            used = scale_cluster.processor_seconds(lab.nodes + lab.remotes) - before
            if args.start_only:
                failover_lab.settle(lab.nodes[0])
            else:
                measure_steps(lab, args.runs, figures)
            memory = [scale_cluster.memory_mib(node) for node in lab.nodes]
            # Pacemaker does not get through this step within minutes, even at the smallest size.
            if side != failover_lab.PACEMAKER and not args.start_only:
                measure_flood(lab, figures)
        if not args.start_only:
            figures[LOSS] = [lose_node(lab)]
            if side == comparison.SYSTOLE and shape == REPROBED:
                measure_reprobe(lab, shape, figures)
    if side == comparison.SYSTOLE and not shape.remotes:
        figures[DIRECT] = [run_directly(shape)]
    for row in ROWS:
        if row in figures:
            comparison.show(f"  {row}", comparison.milliseconds({side: figures[row]}))
    comparison.show("  memory of a node", {side: f"{min(memory):.0f} to {max(memory):.0f} MiB"})
    comparison.show("  processor time of the start, all nodes",
                    {name: f"{seconds:.1f} s" for name, seconds in used.most_common() if seconds >= 0.05})
    return {row: statistics.median(values) for row, values in figures.items()}


def check_targets(results):
    """Prints each target for which the sizes were measured. Returns whether all of those are met."""
    small, large, largest = (results.get(SIZES[name]) for name in ("100", "1000", "5000"))
    targets = [(DISRUPTIONS, sum(figures[DISRUPTIONS] for figures in results.values()), 0)]
    if small and large:
        targets += [(f"{row}, 1000 / 100", large[row] / small[row], most)
                    for row, most in ((START, 10), (CHANGE, 2), (RECOVERY, 3)) if row in large]
    if large:
        targets.append((f"{START} / direct, 1000", large[START] / large[DIRECT], 3))
    if largest and RECOVERY in largest:
        targets.append(("delay of a recovery by the start of 5000, s", largest[BUSY_RECOVERY] - largest[RECOVERY], 1))
    for what, value, most in targets:
        print(f"{what:46} {value:6.2f}   target {most}{'' if value <= most else '   MISSED'}")
    return all(value <= most for _, value, most in targets)


def main():
    """Measures each size, and returns the exit status."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    comparison.add_stage_options(parser)
    parser.add_argument("--lab", default="bench", help="name of the lab: two runs at a time need two")
    parser.add_argument("--no-pacemaker", action="store_true", help="leave Debian's Pacemaker out")
    parser.add_argument("--start-only", action="store_true", help="end when all resources have started")
    parser.add_argument("--runs", type=int, default=7, help="samples of each small step")
    parser.add_argument("sizes", nargs="*", choices=[*SIZES, []], metavar="SIZE", help=", ".join(SIZES))
    args = parser.parse_args()
    if os.geteuid() != 0:
        sys.exit("scale.py: needs root, for namespaces")
    others = [side for side in comparison.stages(args) if side != comparison.SYSTOLE]
    others += [] if args.no_pacemaker else [failover_lab.PACEMAKER]
    results, too_large = {}, {side: [] for side in others}
    for shape in (SIZES[name] for name in args.sizes or SIZES):
        print(shape, flush=True)
        results[shape] = measure(args, comparison.SYSTOLE, shape)
        for side in others:
            if any(shape.nodes >= failed.nodes and shape.resources >= failed.resources for failed in too_large[side]):
                print(f"  {side} is left out: it did not finish a smaller size")
                continue
            try:
                measure(args, side, shape)
            except (labs.LabError, subprocess.TimeoutExpired) as error:
                print(f"  {side} did not finish: {str(error).splitlines()[0]}", flush=True)
                too_large[side].append(shape)
    return 0 if check_targets(results) else 1


if __name__ == "__main__":
    sys.exit(main())
