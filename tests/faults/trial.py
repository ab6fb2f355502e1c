"""Puts a site through one day."""

import concurrent.futures
import contextlib
import copy
import itertools
import time
from collections.abc import Callable, Mapping, Sequence

from tests.faults import client, connections, health, outcome
from tests.faults.managers import Manager, coordinator
from tests.faults.rows import Day
from tests.faults.server import State
from tests.faults.site import ServerSite
from tests.harness import lab as labs
from tests.harness import systemd_machine as machines

# How long a day goes on after a boot or a power-off, since a node that returns can do harm too.
AFTERMATH_SECONDS = 10
LONGEST_STALL_SECONDS = 1
POLL_SECONDS = 1
# knet gives a new link more time, which would hide the effect of a fault near the tolerance.
NEW_LINK_SECONDS = 20
# How long after the other node's first answer an open connection is watched at least.
RESET_SECONDS = 10


def prepare(site: ServerSite, manager: Manager, day: Day) -> Day:
    """Does what a person would do after the previous day, and arranges the site. Returns the day with the nodes' real roles."""
    def is_up() -> bool:
        for server in site.servers:
            server.power_on()
        return all(server.state is State.RUNNING and not server.is_changing()
                   and server.machine.run(f"systemctl start {manager.unit}", check=False).returncode == 0
                   for server in site.servers)

    machines.wait_until(is_up, 120, f"{manager.unit} runs on all nodes")
    site.power_off_seconds = day.power_off
    for server in site.servers:
        server.rewire(has_separate_ipmi=day.separate_ipmi)
    if site.layout:
        day = day.around(coordinator(site))
    manager.repair(site, next(server for server in site.servers if server.name == day.serving))
    time.sleep(day.row.warm_up - outcome.STEADY_SECONDS)
    if day.row.follows_tolerance:
        time.sleep(max(0, max(site.set_up_at, site.changes()[-1].time) + NEW_LINK_SECONDS - time.monotonic()))
    with client.requesting(site) as samples:
        time.sleep(outcome.STEADY_SECONDS)
        machines.wait_until(lambda: outcome.steady_server(samples) == day.serving and site.holders() == (day.serving,), 30,
                            f"{day.serving} alone serves before the fault")
    return day


def at_once(action: Callable[[str], object], nodes: Sequence[str]) -> None:
    """Acts on all these nodes at the same time."""
    with concurrent.futures.ThreadPoolExecutor() as threads:
        list(threads.map(action, nodes))


def end_faults(day: Day, faults: Mapping[str, contextlib.ExitStack]) -> None:
    """Ends the fault on each victim that recovers, after its delay."""
    def end(victim: str) -> None:
        time.sleep(day.delays[victim])
        faults[victim].close()

    at_once(end, day.recovering)


def wait_for_end(site: ServerSite, day: Day, samples: Sequence[client.Sample]) -> None:
    """Returns when the site has come to rest with the client served or with both nodes off, or when the time is up."""
    began = time.monotonic()
    time.sleep(day.row.watch)
    while time.monotonic() < began + day.patience:
        is_at_rest = (time.monotonic() > site.changes()[-1].time + AFTERMATH_SECONDS
                      and not any(server.is_changing() for server in site.servers))
        is_served = outcome.steady_server(samples) is not None and len(site.holders()) == 1
        if is_at_rest and (is_served or all(server.state is State.OFF for server in site.servers)):
            return
        time.sleep(0.5)


def wait_for_resets(day: Day, samples: Sequence[client.Sample], log: connections.Log) -> None:
    """After a failover, gives the clients with an open connection time to notice it."""
    answered = min((sample.ended for sample in samples if sample.served_by not in (None, day.serving)), default=None)
    while answered and None in log.broken.values() and time.monotonic() < answered + RESET_SECONDS:
        time.sleep(0.5)


def stopped_managers(site: ServerSite, manager: Manager) -> list[str]:
    """The running nodes on which the product's unit is neither active nor waiting to start."""
    command = f"systemctl show --value --property ActiveState,Job {manager.unit}"
    return [server.name for server in site.servers if server.state is State.RUNNING
            and server.machine.run(command, check=False).stdout.strip() in ("inactive", "failed")]


def reject_stalled_host(samples: Sequence[client.Sample]) -> None:
    """A host that holds up the client holds up the nodes too, which is a fault that the day does not have."""
    longest = max(later - earlier for earlier, later in itertools.pairwise(sorted(sample.sent for sample in samples)))
    if longest > LONGEST_STALL_SECONDS:
        raise labs.LabError(f"the host held up the client for {longest:.1f} s; repeat the day with fewer --jobs")


def is_outage(samples: Sequence[client.Sample]) -> bool:
    """Whether the latest request has failed."""
    return bool(samples) and samples[-1].served_by is None


def observe(site: ServerSite, manager: Manager, day: Day) -> outcome.Observations:
    """Causes the fault on a prepared site. Its cause is gone when this returns."""
    servers = site.all_servers()
    readers = manager.health_readers(site)
    with contextlib.ExitStack() as stack:
        faults = {node: stack.enter_context(contextlib.ExitStack()) for node in day.victims}
        members = manager.membership(site) if day.row.is_tolerated else ""
        with (connections.holding(site, day.idle_connections) if day.row.has_open_connections
              else contextlib.nullcontext(connections.Log()) as log,
              client.requesting(site) as samples,
              health.polling(readers, lambda: is_outage(samples), POLL_SECONDS) as readings):
            first = machines.wait_until(lambda: next((each for each in samples if each.served_by), None), 10, "a node answers")
            time.sleep(day.phase)
            began = time.monotonic()
            at_once(lambda node: faults[node].enter_context(day.row.fault(site, servers[node])), day.victims)
            if day.row.then:
                stack.enter_context(day.row.then(site, servers[day.serving]))
            time.sleep(day.length or 0)
            ended = time.monotonic() + max(day.delays.values()) if day.recovering else None
            end_faults(day, faults)
            wait_for_end(site, day, samples)
            wait_for_resets(day, samples, log)
            if site.layout:
                reject_stalled_host(samples)
            return outcome.Observations(began, [sample for sample in samples if sample.ended >= began], site.changes(began),
                                        {server.name: server.state for server in site.servers}, stopped_managers(site, manager),
                                        ended, first.process, readings if readers else None, copy.deepcopy(log),
                                        manager.membership(site) != members if members else None)
