"""Measures how fast failures are noticed and repaired, beside Debian's Pacemaker. Prints medians.

usage: python3 -m tests.bench.failover --stage DIR [--baseline DIR] [--runs N] [CASE...]

  pair     one of two nodes loses power; as `systole cluster create` sets them up, beside keepalived
  faults   a process is killed, an address is deleted, a mount is removed; Debian's agents with 10 s monitors
  process  only the killed process, and only with Systole; the limit for each run is 100 ms
  remote   a process on a remote node is killed; the limit for Systole's daemon is 50 ms
  node     the node that has an address is killed; token 300 ms, fencing included
  overlap  the same recoveries, with and without an unrelated start of 25 s in flight
  agent    start, monitor and stop of ocf:systole:ip and of IPaddr2
  idle     wake-ups of the executor with 200 resources, with and without watching
  lvs      one of 500 real servers dies while 20 others hang; ocf:systole:lvs and ldirectord
  database PostgreSQL's primary loses power; on a mirrored disk, beside Patroni with etcd; runs only if you name it

Debian's Pacemaker must be installed (`./dev deps reference`). The exit status is 1 for a regression: a time that
is worse than the baseline's or its limit, a recovery that waits for the unrelated start, or wake-ups that watching adds.
"""

import argparse
import contextlib
import os
import pathlib
import shlex
import shutil
import statistics
import sys
import time

from tests.bench import comparison, database, lvs_checks, two_nodes
from tests.bench import failover_probes as probes
from tests.bench.comparison import SYSTOLE, milliseconds, show, show_times
from tests.bench.failover_lab import PACEMAKER, configure, running_cluster, settle, status_of
from tests.harness import lab as labs
from tests.system.cluster import demo
from tests.system.cluster.watched import WATCHED_PIDS, primitive

OUR_IP, DEBIANS_IP = "ocf:systole:ip", "ocf:heartbeat:IPaddr2"
ADDRESS = {"ip": demo.ADDRESS, "cidr_netmask": 24}
NO_COLLISION_WAIT = {"run_arping": "false"}
MONITOR_SECONDS = 10
IDLE_RESOURCES = 200
SLOW_SECONDS = 25
OVERLAP_NOISE_SECONDS = 0.1
REMOTE_LIMIT_SECONDS = 0.05
PROCESS_LIMIT_SECONDS = 0.1

# The name of each fault, with its resource, its agent and the command that causes it.
FAULTS = {
    "process killed": ("web", "nginx", "read -r pid </run/nginx.pid; kill -9 -$pid"),
    "address deleted": ("address", "IPaddr2", f"exec ip address del {demo.ADDRESS}/24 dev eth0"),
    "mount removed": ("data", "Filesystem", "exec umount /run/data"),
}


def measure_fault(node, fault, agent_file, delay):
    """Causes a fault after `delay` seconds. Returns the seconds until the next monitor and until the address is back."""
    resource, _, command = FAULTS[fault]
    # The start of the resource has just begun a new interval.
    time.sleep(delay)
    with contextlib.ExitStack() as stack:
        observers = [stack.enter_context(contextlib.closing(probes.AgentStart(agent_file)))]
        if resource == "address":
            observers.append(stack.enter_context(contextlib.closing(probes.AddressAdded(node, demo.ADDRESS))))
        before = fail_count(node, resource)
        seconds = probes.run_fault(node, command, observers)
    # Polling the cluster earlier would take the processors from the recovery.
    time.sleep(0.5)
    labs.wait_until(lambda: fail_count(node, resource) != before, 60, f"{resource} has failed")
    settle(node)
    return seconds


def fail_count(node, resource):
    """The fail count of a resource's monitor as text; an error message while it has none."""
    return node.run("attrd_updater", "--query", "--name", f"fail-count-{resource}#monitor_{MONITOR_SECONDS}000",
                    check=False).stdout


def fault_delays(args):
    """A fault can come at any time between two monitors. The median run has it in the middle."""
    return [(MONITOR_SECONDS - 2) * (run + 0.5) / args.runs for run in range(args.runs)]


def measure_faults(args, side, names=tuple(FAULTS)):
    """Returns the results of all runs for each fault."""
    parameters = {"web": {"configfile": "/srv/nginx.conf"}, "address": ADDRESS,
                  "data": {"device": "tmpfs", "fstype": "tmpfs", "directory": "/run/data"}}
    results, resources, constraints = {}, "", ""
    with running_cluster(args, side, token=3000) as lab:
        node = lab.nodes[1]
        node.run("mkdir", "/run/data")
        for fault in names:
            resource, agent, _ = FAULTS[fault]
            agent_file = probes.make_agent_observable(node, agent)
            resources += primitive(resource, f"ocf:heartbeat:{agent}", parameters[resource], f"{MONITOR_SECONDS}s")
            constraints += f'<rsc_location id="{resource}-home" rsc="{resource}" node="{node.name}" score="INFINITY"/>'
            configure(lab, resources, constraints)
            results[fault] = [measure_fault(node, fault, agent_file, delay) for delay in fault_delays(args)]
    return results


def faults(args):
    """Faults of a resource on a node that stays up."""
    results = {}
    for side in [*(name for name, _ in comparison.turns(args)), PACEMAKER]:
        for fault, runs in measure_faults(args, side).items():
            results.setdefault(side, {}).setdefault(fault, []).extend(runs)

    def column(fault, index):
        return {side: [run[index] for run in each[fault]] for side, each in results.items()}
    held = [show_times(f"{fault}: the monitor starts", column(fault, 0)) for fault in FAULTS]
    return all([*held, show_times("address deleted: IPaddr2 has it back", column("address deleted", 1))])


def killed_process(args):
    """A process is killed, and Systole must notice that at once."""
    seconds = [run[0] for run in measure_faults(args, SYSTOLE, ["process killed"])["process killed"]]
    return show("process killed: the monitor starts", milliseconds({SYSTOLE: seconds}), max(seconds) > PROCESS_LIMIT_SECONDS)


def measure_remote_fault(args, debian_remotes):
    """Kills a process on a remote node of a Systole cluster. Returns the seconds until the next monitor in each run."""
    resource, agent, _ = FAULTS["process killed"]
    with running_cluster(args, SYSTOLE, token=3000, remotes=1, debian_remotes=debian_remotes) as lab:
        node = lab.remotes[0]
        shutil.copytree(lab.nodes[0].directory / "srv", node.directory / "srv", dirs_exist_ok=True)
        agent_file = probes.make_agent_observable(node, agent)
        configure(lab, primitive(node.name, "ocf:pacemaker:remote", {"server": node.address}, "30s") +
                  primitive(resource, f"ocf:heartbeat:{agent}", {"configfile": "/srv/nginx.conf"}, f"{MONITOR_SECONDS}s"),
                  f'<rsc_location id="home" rsc="{resource}" node="{node.name}" score="INFINITY"/>')
        return [measure_fault(node, "process killed", agent_file, delay)[0] for delay in fault_delays(args)]


def remote(args):
    """A fault of a resource on a remote node, with either daemon there."""
    samples = {SYSTOLE: measure_remote_fault(args, []), "Debian's daemon": measure_remote_fault(args, ["remote1"])}
    return show("remote process killed: the monitor starts", milliseconds(samples),
                statistics.median(samples[SYSTOLE]) > REMOTE_LIMIT_SECONDS)


def begin_slow_start(node):
    """Has an unrelated resource start on a node, and returns while that is in flight."""
    slow = primitive("slow", "ocf:heartbeat:Delay", {"startdelay": SLOW_SECONDS, "stopdelay": 0, "mondelay": 0})
    node.run("cibadmin", "--modify", "--allow-create", "--scope", "configuration", "--xml-text",
             f'<configuration><resources>{slow}</resources><constraints>'
             f'<rsc_location id="slow-home" rsc="slow" node="{node.name}" score="INFINITY"/></constraints></configuration>')
    labs.wait_until(lambda: is_slow_starting(node), 60, "the slow start is in flight")


def is_slow_starting(node):
    """Whether the start of that resource is in flight."""
    return status_of(node).find("resources/resource[@id='slow'][@role='Starting']") is not None


def check_slow_start(node):
    """A measurement counts only if the slow start has outlasted it."""
    if not is_slow_starting(node):
        raise labs.LabError("the slow start ended before the recovery did")


def measure_node_loss(lab, agent, kill_dc=False, slow=False):
    """Kills the node that has the address. Returns the seconds until the address answers again."""
    coordinator = lab.node(status_of(lab.nodes[0]).find("summary/current_dc").get("name"))
    other = next(node for node in lab.nodes if node is not coordinator)
    victim, survivor = (coordinator, other) if kill_dc else (other, coordinator)
    # With the action "reboot", the time that the lab needs to boot a node would count as fencing.
    configure(lab, primitive("address", agent, ADDRESS, f"{MONITOR_SECONDS}s"),
              f'<rsc_location id="home" rsc="address" node="{victim.name}" score="100"/>'
              f'<rsc_location id="fencing-home" rsc="fencing" node="{survivor.name}" score="100"/>',
              [("stonith-action", "off")])
    labs.wait_until(lambda: f"{demo.ADDRESS}/" in victim.run("ip", "address").stdout, 60, f"{victim.name} has the address")
    settle(coordinator)
    if slow:
        begin_slow_start(survivor)
    time.sleep(2)  # The agents repeat their announcements in the background.
    probes.first_answer(lab, demo.ADDRESS)
    began = time.monotonic()
    # The port goes down first, because the kernel of a killed lab node would answer until its namespace is removed.
    victim.link(False)
    victim.kill()
    seconds = probes.first_answer(lab, demo.ADDRESS) - began
    if slow:
        check_slow_start(survivor)
    return seconds


def node_loss(args):
    """The loss of a node, until its address answers from another."""
    held = []
    for what, kill_dc in (("node killed", False), ("DC killed", True)):
        samples = {side: [] for side in [*comparison.stages(args), PACEMAKER]}
        # Each run has a new cluster. With so short a token, Corosync can split the other nodes when the victim joins again.
        for _ in range(args.runs):
            for side, each in samples.items():
                with running_cluster(args, side, token=300) as lab:
                    each.append(measure_node_loss(lab, DEBIANS_IP if side == PACEMAKER else OUR_IP, kill_dc))
        held.append(show_times(f"{what}: the address answers", samples))
    return all(held)


def measure_restart(args, slow):
    """Deletes an address in a new cluster. Returns the seconds until it is back."""
    with running_cluster(args, SYSTOLE, token=3000) as lab:
        node, other = lab.nodes[1:]
        configure(lab, primitive("address", OUR_IP, ADDRESS, f"{MONITOR_SECONDS}s"),
                  f'<rsc_location id="home" rsc="address" node="{node.name}" score="INFINITY"/>')
        if slow:
            begin_slow_start(other)
        time.sleep(1)
        with contextlib.closing(probes.AddressAdded(node, demo.ADDRESS)) as added:
            seconds = probes.run_fault(node, FAULTS["address deleted"][2], [added])[0]
        if slow:
            check_slow_start(other)
        return seconds


def measure_takeover(args, slow):
    """Kills a node of a new cluster. Returns the seconds until its address answers again."""
    with running_cluster(args, SYSTOLE, token=300) as lab:
        return measure_node_loss(lab, OUR_IP, slow=slow)


def overlap(args):
    """Recoveries beside a slow operation. Pacemaker waits for its end."""
    held = []
    for what, measure in (("address deleted: it is back", measure_restart),
                          ("node killed: the address answers", measure_takeover)):
        samples = {"idle": [], "during the start": []}
        for _ in range(args.runs):
            for slow, each in enumerate(samples.values()):
                each.append(measure(args, slow))
        waits = comparison.is_regression(samples["during the start"], samples["idle"], OVERLAP_NOISE_SECONDS, margin=1)
        held.append(show(what, milliseconds(samples), waits))
    return all(held)


ACTIONS = ("start", "monitor", "stop")


def time_actions(node, agent, parameters):
    """Runs each action of an agent once. Returns the seconds that each took."""
    _, provider, kind = agent.split(":")
    variables = {"OCF_ROOT": "/usr/lib/ocf", "OCF_RESOURCE_INSTANCE": "address", "OCF_RESKEY_CRM_meta_interval": 0,
                 "LC_ALL": "C", **{f"OCF_RESKEY_{name}": value for name, value in parameters.items()}}
    script = (f"for action in {shlex.join(ACTIONS)}; do began=$EPOCHREALTIME; "
              f"/usr/lib/ocf/resource.d/{provider}/{kind} $action >/tmp/output 2>&1 || {{ cat /tmp/output; exit 1; }}; "
              "echo $began $EPOCHREALTIME; sleep 0.2; done")
    output = node.run("env", *(f"{name}={value}" for name, value in variables.items()), "bash", "-c", script).stdout
    return [float(line.split()[1]) - float(line.split()[0]) for line in output.splitlines()]


def measure_agents(args, stage):
    """Runs the two address agents in turns. Returns the results of time_actions() for each."""
    parameters = {OUR_IP: {**ADDRESS, **NO_COLLISION_WAIT}, DEBIANS_IP: ADDRESS}
    runs = {agent: [] for agent in parameters}
    with labs.Lab(args.lab, stage, count=1, manager="none") as lab:
        lab.start()
        node = lab.nodes[0]
        node.wait_for_output("/run/power/socket", "ls", "/run/power/socket")  # The node has mounted its own file systems.
        for _ in range(args.runs):
            for agent, values in parameters.items():
                runs[agent].append(time_actions(node, agent, values))
    return runs


def agent_actions(args):
    """The address agents by themselves."""
    runs = {}
    for name, stage in comparison.turns(args):
        results = measure_agents(args, stage)
        runs.setdefault(name, []).extend(results[OUR_IP])
        runs.setdefault(DEBIANS_IP, []).extend(results[DEBIANS_IP])
    held = [show_times(action, {name: [run[index] for run in each] for name, each in runs.items()})
            for index, action in enumerate(ACTIONS)]
    return all(held)


def idle_resource(number, monitor_meta):
    """XML of a process, an address or a mount, in turns."""
    agent, parameters = [
        ("anything", {"binfile": "/bin/sleep", "cmdline_options": "infinity", "pidfile": f"/run/r{number}.pid"}),
        ("IPaddr2", {"ip": f"10.98.0.{number + 1}", "cidr_netmask": 32, "nic": "eth0", "arp_count": 1}),
        ("Filesystem", {"device": "tmpfs", "fstype": "tmpfs", "directory": f"/run/r{number}"}),
    ][number % 3]
    return primitive(f"r{number}", f"ocf:heartbeat:{agent}", parameters, monitor_meta=monitor_meta)


def measure_idle(args, side, watching):
    """Returns the executor's wake-ups in each period. The monitors are hourly, so that they add none."""
    with running_cluster(args, side, count=1) as lab:
        node = lab.nodes[0]
        node.run("mkdir", *(f"/run/r{number}" for number in range(IDLE_RESOURCES)))
        meta = {} if watching else {"event-driven": "false"}
        configure(lab, "".join(idle_resource(number, meta) for number in range(IDLE_RESOURCES)))
        active = status_of(node).findall("resources/resource[@role='Started'][@failed='false']")
        if len(active) != IDLE_RESOURCES + 1:
            raise labs.LabError(f"{side} runs {len(active)} resources instead of {IDLE_RESOURCES} and the fence device")
        processes = len(range(0, IDLE_RESOURCES, 3)) if watching else 0
        labs.wait_until(lambda: len(node.run(WATCHED_PIDS).stdout.split()) == processes, 60, f"{processes} processes are watched")
        time.sleep(2)
        executor = node.pids("pacemaker-execd")[0]
        counts = [probes.wake_ups(node, executor)]
        for _ in range(args.runs):
            time.sleep(args.idle_seconds)
            counts.append(probes.wake_ups(node, executor))
    return [after - before for before, after in zip(counts, counts[1:])]


def idle(args):
    """The cost of watching while nothing happens."""
    setups = {"watching": (SYSTOLE, True), "not watching": (SYSTOLE, False), PACEMAKER: (PACEMAKER, False)}
    counts = {name: statistics.median(measure_idle(args, *setup)) for name, setup in setups.items()}
    return show(f"executor's wake-ups in {args.idle_seconds:g} s", counts, counts["watching"] > counts["not watching"])


def lvs(args):
    """A real server dies. This runs on user-mode Linux, which has IPVS."""
    baseline = ["--baseline", str(args.baseline)] if args.baseline else []
    return lvs_checks.main(["--stage", str(args.stage), "--runs", str(args.runs), *baseline]) == 0


CASES = {"pair": two_nodes.compare, "faults": faults, "process": killed_process, "remote": remote, "node": node_loss,
         "overlap": overlap, "agent": agent_actions, "idle": idle, "lvs": lvs, "database": database.compare}
# The case database builds a disk image and boots kernels, which takes a quarter of an hour.
DEFAULT_CASES = [name for name in CASES if name != "database"]


def main():
    """Runs the cases and returns the exit status."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    comparison.add_stage_options(parser)
    parser.add_argument("--lab", default="bench", help="name of the lab: two runs at a time need two")
    parser.add_argument("--runs", type=int, default=5, help="runs for each median")
    parser.add_argument("--idle-seconds", type=float, default=10, help="length of one run of the case idle")
    parser.add_argument("cases", nargs="*", metavar="CASE")
    args = parser.parse_args()
    if unknown := [name for name in args.cases if name not in CASES]:
        parser.error(f"unknown case '{unknown[0]}': choose from {', '.join(CASES)}")
    if args.runs < 1 or args.idle_seconds <= 0:
        parser.error("--runs and --idle-seconds must be positive")
    if os.geteuid() != 0:
        parser.error("the benchmark needs root, for namespaces")
    if not pathlib.Path("/usr/sbin/pacemakerd").exists():
        parser.error("Debian's Pacemaker is not installed: run ./dev deps reference")
    needs_ip = {"pair", "node", "overlap", "agent"} & set(args.cases or DEFAULT_CASES)
    if needs_ip and not (args.stage / "usr/lib/ocf/resource.d/systole/ip").exists():
        parser.error(f"the cases pair, node, overlap and agent need {OUR_IP}, which is not installed in {args.stage}")
    regressed = []
    for name in args.cases or DEFAULT_CASES:
        print(f"-- {name}, medians of {args.runs}", flush=True)
        if not CASES[name](args):
            regressed.append(name)
    print(f"regressions in: {', '.join(regressed)}" if regressed else "no regression found")
    return 1 if regressed else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except labs.LabError as error:
        sys.exit(f"bench failover: {error}")
