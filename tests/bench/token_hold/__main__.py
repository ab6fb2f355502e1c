"""Compares values of seqno_unchanged_const on Corosync alone, with the timeouts of `systole cluster create`.

Prints the processor time and the delay of a message at each rate of packet loss, and the time to notice a dead node.
"""

import argparse
import concurrent.futures
import os
import pathlib
import re
import statistics
import time

from tests.harness import lab as labs
from tests.system.cluster import scale_cluster


class Ring(labs.Lab):
    """Nodes that run member.py in the place of a cluster manager."""

    conf = ""

    def corosync_conf(self) -> str:
        return self.conf

    def events(self, kind: str, since: float = 0) -> list[tuple[float, float]]:
        """The time and the value of each line of this kind that the members have printed."""
        text = "".join((node.directory / "srv/events").read_text() for node in self.nodes)
        return [(float(at), float(value)) for at, value in re.findall(rf"{kind} (\S+) (\S+)\n", text) if float(at) >= since]

    def lose(self, percent: int) -> None:
        """Makes each node drop this share of the packets that arrive."""
        for node in self.nodes:
            node.run("nft", "flush ruleset; add table ip loss; add chain ip loss in { type filter hook input priority 0; };"
                     f" add rule ip loss in iif eth0 numgen random mod 100 < {percent} drop")


def measure_loss(ring: Ring, percent: int, seconds: float) -> str:
    """The figures for one rate of loss."""
    ring.lose(percent)
    began, used = time.monotonic(), scale_cluster.processor_seconds(ring.nodes)
    steady = scale_cluster.memberships_and_daemons(ring.nodes)
    time.sleep(seconds)
    used = scale_cluster.processor_seconds(ring.nodes) - used
    delays = [1000 * delay for _, delay in ring.events("message", began)] or [1000 * seconds]
    return (f"{percent:2} % loss: {len(delays)} messages, {1000 * used['corosync'] / len(delays):.1f} ms of processor time each; "
            f"delay: mean {statistics.mean(delays):.0f} ms, longest {max(delays):.0f} ms, "
            f"{sum(delay > 100 for delay in delays)} over 100 ms; "
            f"{len(scale_cluster.memberships_and_daemons(ring.nodes) - steady)} new memberships, "
            f"{len(ring.events('members', began))} changes of the group")


def measure(args: argparse.Namespace, number: int) -> str:
    """The figures for one of the settings."""
    with Ring(f"hold{os.getpid()}-{number}", args.stage.resolve(), count=args.nodes, manager="/srv/manager") as ring:
        conf = labs.run(args.stage / "usr/sbin/systole", "cluster", "create", "--dry-run", "--tolerate", "3s",
                        *(f"{node.name}={node.address}" for node in ring.nodes)).stdout
        conf = re.sub(r".*seqno_unchanged_const.*\n", "", conf)
        conf = conf.replace("totem {", "totem {\nseqno_unchanged_const: " + args.settings[number].replace(",", "\n"))
        ring.conf = (conf.replace("to_syslog: yes", "to_syslog: no\nto_logfile: yes\nlogfile: /var/log/corosync.log")
                     + "system {\nmove_to_root_cgroup: no\n}\n")
        for node in ring.nodes:
            node.make_disk()
            (node.directory / "etc-corosync/authkey").write_bytes(bytes(range(256)))
            node.install("member.py", pathlib.Path(__file__).with_name("member.py").read_bytes())
            node.install("manager",
                         f"#!/bin/sh\nexec python3 /srv/member.py {node.number} {args.nodes} {args.work} >>/srv/events\n")
            node.install("events", "")
        ring.start()
        labs.wait_until(lambda: ring.events("message"), 60, "the members exchange messages")
        lines = [measure_loss(ring, percent, args.seconds) for percent in args.loss or (0, 1, 5, 20)]
        ring.lose(0)
        time.sleep(10)
        began = time.monotonic()
        ring.nodes[-1].kill()
        noticed, _ = min(labs.wait_until(lambda: ring.events("members", began), 60, "the dead node has left the group"))
    return "\n  ".join([args.settings[number], *lines, f"a dead node leaves the group after {noticed - began:.2f} s"])


def main() -> None:
    """Measures all settings at the same time."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--stage", type=pathlib.Path, default="build/stage")
    parser.add_argument("--nodes", type=int, default=3)
    parser.add_argument("--loss", type=int, action="append", metavar="PERCENT", help="may be repeated (default: 0, 1, 5 and 20)")
    parser.add_argument("--work", type=int, default=200, metavar="MS", help="the longest wait before a message")
    parser.add_argument("--seconds", type=float, default=60, help="for each rate of loss")
    parser.add_argument("settings", nargs="*", default=["30", "10", "2"], metavar="VALUE[,OPTION:VALUE]...")
    args = parser.parse_args()
    with concurrent.futures.ThreadPoolExecutor(len(args.settings)) as threads:
        print(*threads.map(lambda number: measure(args, number), range(len(args.settings))), sep="\n")


if __name__ == "__main__":
    main()
