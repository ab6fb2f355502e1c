"""Measures the lists of connections on two nodes: their processor time, and how soon a failover resets the clients.

usage: python3 -m tests.bench.connections --stage DIR [--connections N] [--seconds N]
"""

import argparse
import contextlib
import pathlib
import select
import socket
import statistics
import time

from tests.bench import comparison
from tests.harness import lab as labs
from tests.system.cluster import connections
from tests.system.cluster.connections import PORT, V4

PROGRAMS = ("systole-tickler", "corosync")
REQUEST_INTERVAL = 0.02


def usage(node: labs.Node, program: str) -> tuple[int, int]:
    """The nanoseconds that a program has run, and how often it has got a processor."""
    (pid,) = node.pids(program)
    rows = [line.split() for line in node.output(f"cat /proc/{pid}/task/*/schedstat").splitlines()]
    return sum(int(row[0]) for row in rows), sum(int(row[2]) for row in rows)


def measure_cost(lab: connections.ConnectionLab, what: str, seconds: float, is_busy: bool) -> None:
    """A busy service gets 50 new connections a second, each of which stays for a second."""
    places = [(role, node, program) for program in PROGRAMS
              for role, node in (("serving", lab.holder()), ("standby", lab.standbys()[0]))]
    before = [usage(node, program) for _, node, program in places]
    began = time.monotonic()
    links = []
    while is_busy and time.monotonic() < began + seconds:
        links.append(lab.connect(V4))
        if len(links) > 1 / REQUEST_INTERVAL:
            links.pop(0).close()
        time.sleep(REQUEST_INTERVAL)
    time.sleep(max(0, began + seconds - time.monotonic()))
    after = [usage(node, program) for _, node, program in places]
    length = time.monotonic() - began
    figures = {f"{program} {role}": f"{(end[0] - start[0]) / length / 1e7:.3f} %"
               for (role, _, program), start, end in zip(places, before, after)}
    comparison.show(what, {**figures, "tickler's wake-ups": f"{(after[0][1] - before[0][1]) / length:.2f}/s"})
    for link in links:
        link.close()


def answers(lab: connections.ConnectionLab) -> bool:
    """Whether a new connection works."""
    with contextlib.suppress(OSError), lab.at_switch(), socket.create_connection((V4, PORT), REQUEST_INTERVAL):
        return True
    return False


def measure_resets(lab: connections.ConnectionLab, links: list[socket.socket]) -> None:
    """Pulls the plug, and times each reset from the first new connection."""
    connections.wait_for_list(lab.standbys()[0], V4, len(links))
    poller = select.epoll()
    for link in links:
        poller.register(link, select.EPOLLIN | select.EPOLLONESHOT)
    connections.pull_plug(lab.holder())
    labs.wait_until(lambda: answers(lab), connections.SECONDS, "the standby answers", 0.001)
    answered = time.monotonic()
    times: list[float] = []
    while len(times) < len(links):
        events = poller.poll(connections.SECONDS, len(links))
        if not events:
            raise labs.LabError(f"{len(links) - len(times)} clients were not reset")
        times += [time.monotonic() - answered] * len(events)
        time.sleep(0.005)
    picks = {"first": min, "median": statistics.median, "last": max}
    comparison.show(f"reset of {len(links)} clients after the first answer",
                    {name: f"{pick(times):.3f} s" for name, pick in picks.items()})


def main() -> None:
    """Measures without connections, and then with many."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--stage", default="build/stage")
    parser.add_argument("--lab", default="bench")
    parser.add_argument("--connections", type=int, default=10_000)
    parser.add_argument("--seconds", type=float, default=60, help="the length of each measurement of the processor time")
    args = parser.parse_args()
    with connections.ConnectionLab(args.lab, pathlib.Path(args.stage).resolve(), count=2) as lab:
        lab.start()
        first = lab.nodes[0]
        (first.directory / "srv" / "load.xml").write_text(lab.configuration())
        labs.wait_until(lambda: first.succeeds("cibadmin --replace --scope configuration --xml-file /srv/load.xml"),
                        connections.SECONDS, "the cluster takes its configuration", 0.5)
        lab.holder()
        for node in lab.nodes:
            lab.listen(node)
        time.sleep(5)
        measure_cost(lab, "no connections", args.seconds, False)
        measure_cost(lab, "50 new ones a second", args.seconds, True)
        links = [lab.connect(V4) for _ in range(args.connections)]
        time.sleep(5)
        measure_cost(lab, f"{len(links)} idle connections", args.seconds, False)
        measure_cost(lab, f"{len(links)} idle, and 50 new ones a second", args.seconds, True)
        time.sleep(5)
        measure_resets(lab, links)


if __name__ == "__main__":
    main()
