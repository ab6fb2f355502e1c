"""What the observer costs an idle node, a busy one, and one whose service opens very many files.

The files are on the system disk, because the observer has no reason to compare those on a mirror."""

import contextlib
import dataclasses
import itertools
import os
import re
import time
from collections.abc import Callable, Iterator

from tests.harness import lab as labs
from tests.harness import systemd_machine as machines
from tests.system.package import engines
from tests.system.package.cluster_commands import FORCED
from tests.system.standby.applications import CACHE, PAGES
from tests.system.standby.site import StandbySite, say

MOST_CORE_PERCENT, MOST_MIB, MOST_LOSS_PERCENT = 1, 30, 5
TREE, TREE_FILES = "/usr/local/share/tree", 50_000
# Whether each turn has the observer. This order cancels a steady change of the host's speed.
TURNS = (True, False, False, True) * 2
MAKE_FILES = """
import os, sys
folder, count, size = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
for number in range(count):
    if number % 1000 == 0:
        os.makedirs(f"{folder}/{number // 1000}")
    with open(f"{folder}/{number // 1000}/{number % 1000}", "wb", buffering=0) as file:
        file.write(bytes(size))
"""
REQUESTS = f"""request = function()
    return wrk.format("GET", "/tree/" .. math.random(0, {TREE_FILES // 1000 - 1}) .. "/" .. math.random(0, 999))
end"""
READER = """[Service]
ExecStart=sh -ec 'find /opt/many -type f -exec cat {} +; touch /run/all-read; exec sleep infinity'
"""


@dataclasses.dataclass
class Work:
    """The sum of some turns."""

    files: int = 0
    seconds: float = 0
    processor_seconds: float = 0


def observer(node: machines.Machine) -> str:
    """The id of the observer's process."""
    return labs.wait_until(lambda: node.run("pgrep --oldest --full '^[^ ]*systole-observer( |$)'", check=False).stdout,
                           300, f"{node.name} runs systole-observer", 2).strip()


def processor_seconds(node: machines.Machine, *pids: str) -> float:
    """The time of some processes and of their ended children."""
    return sum(int(ticks) for pid in pids
               for ticks in node.output(f"cat /proc/{pid}/stat").rpartition(")")[2].split()[11:15]) / os.sysconf("SC_CLK_TCK")


def peak_mib(node: machines.Machine, pid: str) -> float:
    """The most resident memory that a process has had. It is an error if the process has ended."""
    return int(node.output(f"grep VmHWM /proc/{pid}/status").split()[1]) / 1024


def judge(what: str, value: float, limit: float, unit: str) -> list[str]:
    """Prints a figure, and returns it if it misses its target."""
    text = f"{what}: {value:.2f} {unit} (target: below {limit})"
    say(text)
    return [] if value < limit else [text]


@contextlib.contextmanager
def without_observer(node: machines.Machine) -> Iterator[None]:
    """Hides the program from the supervisor. A process that was only suspended would keep its watches in the kernel."""
    pid = observer(node)
    program = node.output(f"cat /proc/{pid}/cmdline").split("\0")[0]
    node.run(f"mv {program} {program}.hidden && kill -KILL {pid}")
    try:
        yield
        if engines.processes(node, program):
            raise labs.LabError("the observer ran during a turn without it")
    finally:
        node.run(f"mv {program}.hidden {program}")


def idle(site: StandbySite, seconds: float) -> list[str]:
    """No client sends a request."""
    pids = {node: observer(node) for node in site.nodes}
    before = {node: processor_seconds(node, pid) for node, pid in pids.items()}
    time.sleep(seconds)
    missed = []
    for role, node in (("serving node", site.serving), ("standby", site.standby)):
        what = f"{len(site.services)} idle services, {role}"
        missed += judge(what, 100 * (processor_seconds(node, pids[node]) - before[node]) / seconds, MOST_CORE_PERCENT,
                        "% of a core")
        missed += judge(what, peak_mib(node, pids[node]), MOST_MIB, "MiB")
    return missed


def serve_files(site: StandbySite, seconds: int, work: Work) -> None:
    """The client requests random files of the tree from nginx."""
    workers = engines.processes(site.serving, "nginx: worker")
    before = processor_seconds(site.serving, *workers)
    began = time.monotonic()
    output = site.run(site.hub, f"wrk -t 1 -c 16 -d {seconds} -s /root/requests.lua http://$HOST:8080/", PAGES).stdout
    work.seconds += time.monotonic() - began
    count = re.search(r"(\d+) requests in", output)
    if not count or "Non-2xx" in output:
        raise labs.LabError(f"nginx has not served the files:\n{output}")
    work.files += int(count[1])
    work.processor_seconds += processor_seconds(site.serving, *workers) - before


def archive_files(site: StandbySite, seconds: int, work: Work) -> None:
    """tar reads the tree beside the services, as a backup does. With /dev/null as its archive, it would open no file."""
    end, script = work.seconds + seconds, f"TIMEFORMAT='%R %U %S'; time tar -cf /dev/zero -C {TREE} ."
    while work.seconds < end:
        real, user, system = site.serving.output("bash", "-c", script).split()
        work.files += TREE_FILES
        work.seconds += float(real)
        work.processor_seconds += float(user) + float(system)


def busy(site: StandbySite, name: str, load: Callable[[StandbySite, int, Work], None], seconds: float) -> list[str]:
    """Runs a load for `seconds` with the observer, and as long without it."""
    node, turn = site.serving, max(1, round(2 * seconds / len(TURNS)))
    observed, alone = Work(), Work()
    load(site, 1, Work())
    for has_observer, turns in itertools.groupby(TURNS):
        duration = turn * len(list(turns))
        if has_observer:
            pid = observer(node)
            # A new observer must be at work before the load begins.
            time.sleep(turn)
            labs.wait_until(lambda: CACHE.name not in site.not_ready(), 300, "the observer reports again", 5)
            before = processor_seconds(node, pid)
            load(site, duration, observed)
            observed.processor_seconds += processor_seconds(node, pid) - before
        else:
            with without_observer(node):
                load(site, duration, alone)
    for word, work in (("with", observed), ("without", alone)):
        say(f"{name} {word} the observer: {work.files / work.seconds:.0f} files a second, "
            f"{1e6 * work.processor_seconds / work.files:.2f} µs of processor time for each")
    return judge(f"{name} loses", 100 * (1 - observed.files / observed.seconds / (alone.files / alone.seconds)),
                 MOST_LOSS_PERCENT, "% of its speed")


def many_files(site: StandbySite, count: int, seconds: float) -> list[str]:
    """A further service reads each file once. The observers then get `seconds` to compare them."""
    pids = {node: observer(node) for node in site.nodes}
    for node in site.nodes:
        node.run("python3", "-c", MAKE_FILES, "/opt/many", count, 0)
        engines.write(node.root, "/etc/systemd/system/reader.service", READER)
    site.run(site.serving, f"systole service add reader --unit reader --prefer {site.serving.name} {FORCED}")
    labs.wait_until(lambda: site.serving.succeeds("test -e /run/all-read"), 1800, "the service has read its files", 5)
    time.sleep(seconds)
    peak = max(peak_mib(node, pid) for node, pid in pids.items())
    site.run(site.serving, f"systole service remove reader {FORCED}")
    return judge(f"a service with {count} files", peak, MOST_MIB, "MiB")


def run(site: StandbySite, seconds: float, files: int) -> list[str]:
    """Prints all figures, and returns the missed targets."""
    missed = idle(site, seconds)
    for node in site.nodes:
        node.run("python3", "-c", MAKE_FILES, TREE, TREE_FILES, 1000)
        node.run(f"sync --file-system {TREE}")
    engines.write(site.hub.root, "/root/requests.lua", REQUESTS)
    missed += busy(site, "tar", archive_files, seconds)
    missed += busy(site, "nginx", serve_files, seconds)
    return missed + many_files(site, files, seconds)
