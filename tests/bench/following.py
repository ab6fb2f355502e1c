"""Measures what it costs to compare many files in /opt on two machines, and how fast a deployment follows."""

import argparse
import os
import pathlib
import statistics
import time

from tests.harness import rack
from tests.harness import root as roots
from tests.harness import systemd_machine as machines
from tests.system.package import scenarios
from tests.system.package.cluster_commands import CREATE, FENCE, FORCED
from tests.system.standby.cost import observer, peak_mib

# Two rounds of the observer. A change follows within this time.
WINDOW_SECONDS = 60
MAKE_FILES = """
import os, sys
for number in range(int(sys.argv[2]), int(sys.argv[3])):
    folder = f"{sys.argv[1]}/{number // 1000}/{number // 10 % 100}"
    os.makedirs(folder, exist_ok=True)
    with open(f"{folder}/{number}.php", "w") as file:
        file.write(f"<?php echo {number};\\n" * 50)
"""


def processor_seconds(node: machines.Machine) -> float:
    """The time of the observer's threads and of its ended children."""
    pid = observer(node)
    threads = sum(int(line.split()[0]) for line in node.output(f"cat /proc/{pid}/task/*/schedstat").splitlines())
    children = sum(int(each) for each in node.output(f"cat /proc/{pid}/stat").rpartition(")")[2].split()[13:15])
    return threads / 1e9 + children / os.sysconf("SC_CLK_TCK")


def await_ready(site: rack.Rack) -> None:
    """Waits until the nodes have compared everything."""
    site.wait(lambda: all(node.ask("systole files").startswith("The nodes are alike") for node in site.nodes) and
              site.status()["services"][0]["standby"] == "ready", "the nodes are alike", 1800)


def window(site: rack.Rack, edit: str) -> list[float]:
    """The processor seconds of each observer while an edit follows, or while nothing happens."""
    before = [processor_seconds(node) for node in site.nodes]
    if edit:
        site.nodes[0].run(f"echo {edit} >/opt/app/0/0/0.php")
    time.sleep(WINDOW_SECONDS)
    after = [processor_seconds(node) for node in site.nodes]
    assert not edit or site.nodes[1].output("cat /opt/app/0/0/0.php") == edit, "the edit has not followed"
    return [end - begin for begin, end in zip(before, after)]


def measure(site: rack.Rack, first: int, count: int, runs: int) -> None:
    """Grows the tree to `count` files while the observers are down, and prints the figures."""
    for node in site.nodes:
        node.run("systemctl kill --signal STOP --kill-whom main pacemaker; pkill -f '^[^ ]*systole-observer$'")
        node.run("python3", "-c", MAKE_FILES, "/opt/app", first, count)
    for node in site.nodes:
        node.run("systemctl kill --signal CONT --kill-whom main pacemaker")
    began = time.monotonic()
    time.sleep(10)
    await_ready(site)
    print(f"{count} files: alike after {time.monotonic() - began:.0f} s and {max(map(processor_seconds, site.nodes)):.1f} s of "
          f"processor time; peak {max(peak_mib(node, observer(node)) for node in site.nodes):.1f} MiB", flush=True)
    turns = [(window(site, ""), window(site, f"edit-{count}-{run}")) for run in range(runs)]
    for position, node in enumerate(site.nodes):
        idle, busy = (statistics.median(turn[kind][position] for turn in turns) for kind in (0, 1))
        resident = int(node.output(f"grep VmRSS /proc/{observer(node)}/status").split()[1]) / 1024
        print(f"{count} files, {node.name}: idle {100 * idle / WINDOW_SECONDS:.2f} % of a core and {resident:.1f} MiB; "
              f"one change {1000 * (busy - idle):.0f} ms", flush=True)


def deploy(site: rack.Rack, count: int) -> None:
    """Prints the time from the end of a deployment on one node until the other has it."""
    site.nodes[0].run("python3", "-c", MAKE_FILES, "/opt/deployed", 0, count)
    began = time.monotonic()
    site.wait(lambda: site.nodes[1].output("find /opt/deployed -name '*.php' 2>/dev/null | wc -l") == str(count),
              "it has followed", 1800)
    print(f"A deployment of {count} files has followed after {time.monotonic() - began:.0f} s.", flush=True)


def main() -> None:
    """The service is nginx."""
    parser = argparse.ArgumentParser(prog="./dev bench following", description=__doc__)
    parser.add_argument("--packages", type=pathlib.Path, default="build/package")
    parser.add_argument("--work", type=pathlib.Path, default="build/roots")
    parser.add_argument("--files", type=int, nargs="+", default=[20_000, 200_000], help="ascending")
    parser.add_argument("--runs", type=int, default=2)
    arguments = parser.parse_args()
    roots.enter_mount_namespace()
    debian = roots.host_debian()
    work = roots.work_folder(arguments.work.resolve(), debian)
    lab = scenarios.Lab(work, roots.make_base(work, debian), sorted(arguments.packages.resolve().glob("systole*.deb")), debian)
    try:
        with rack.new_rack(lab, 2, "nginx procps") as site:
            site.nodes[0].run(f"{CREATE} --tolerate 20s && {FENCE} && systole service add web --unit nginx {FORCED}")
            await_ready(site)
            for first, count in zip([0, *arguments.files], arguments.files):
                measure(site, first, count, arguments.runs)
            deploy(site, 10_000)
    finally:
        lab.unmount()


if __name__ == "__main__":
    main()
