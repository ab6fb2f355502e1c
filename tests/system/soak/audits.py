"""The safety audits. Each returns its findings as sentences, and none if all is well."""

import collections
import re
import threading
from collections.abc import Mapping, Sequence

from tests.harness import lab as labs
from tests.harness import processes
from tests.system.soak import observe
from tests.system.soak.steps import MANAGER_DAEMONS

# A process grows when it becomes the DC, gets services to watch, or fills SQLite's cache of 2 MiB.
ALLOWANCE = observe.Usage(memory_kib=4096, descriptors=12)
WINDOW = 5


class Violation(Exception):
    """An audit has failed."""


class AddressWatch(threading.Thread):
    """Looks for two holders of the address all the time, because an overlap can be over before its step is."""

    def __init__(self, nodes: Sequence[labs.Node]) -> None:
        super().__init__(daemon=True)
        self.nodes = nodes
        self.findings: list[str] = []
        self.finished = threading.Event()

    def run(self) -> None:
        while not self.findings and not self.finished.wait(0.05):
            holders = [node for node in self.nodes if observe.has_address(node)]
            # The address may have moved between two reads, so the first holder must still have it.
            if len(holders) > 1 and observe.has_address(holders[0]):
                self.findings.append(f"{' and '.join(node.name for node in holders)} hold the address at the same time")


def agent_findings(log: str) -> list[str]:
    """The overlaps and broken orders that the agents have recorded."""
    return [f"an agent reports: {line}" for line in log.splitlines() if "VIOLATION" in line]


def crash_findings(node: labs.Node) -> list[str]:
    """Core dumps, and daemons that died of another signal than the exerciser's SIGKILL."""
    cores = [*node.directory.glob("var-lib-pacemaker/cores/*"), *node.directory.glob("var-lib-corosync/core*")]
    # The logs show a crash even if the host's core_pattern sends the dump elsewhere.
    text = node.log() + observe.read(node.directory / "console.log")
    lines = [line for line in text.splitlines() if "terminated by signal" in line or "ended with" in line]
    crashes = [line for line in lines if re.search(r"terminated by signal (?!9\b)|manager ended with 1(3[1-69])\b", line)]
    return ([f"{node.name} has the core dump {core.name}" for core in cores] +
            [f"a daemon crashed on {node.name}: {line}" for line in crashes])


def conflict_findings(node: labs.Node) -> list[str]:
    """The exerciser changes the configuration only where there is quorum, so no change may be overridden."""
    return [f"{node.name} has the conflict file {path.name}" for path in node.directory.glob("var-lib-pacemaker/cib/conflict-*")]


def configuration_findings(copies: Mapping[str, str | None]) -> list[str]:
    """Compares copies of the configuration, whose keys say where each is from."""
    places = collections.defaultdict(list)
    for place, text in copies.items():
        places[text].append(place)
    if None in places:
        return [f"there is no configuration in {', '.join(places[None])}"]
    if len(places) > 1:
        return ["the configurations differ: " + " against ".join(", ".join(group) for group in places.values())]
    return []


class Growth:
    """Follows the memory and the descriptors of each daemon for as long as its process lives."""

    def __init__(self) -> None:
        self.samples: dict[str, list[observe.Usage]] = collections.defaultdict(list)
        self.largest = observe.Usage(0, 0)

    @property
    def longest_life(self) -> int:
        """The most samples that were taken of one process."""
        return max(map(len, self.samples.values()), default=0)

    def sample_node(self, node: labs.Node) -> list[str]:
        """Takes a sample of each daemon on a node."""
        return [finding for name, pid in observe.programs(node).items() if name in MANAGER_DAEMONS
                for finding in self.sample(f"{name} on {node.name}", pid)]

    def sample(self, name: str, pid: int) -> list[str]:
        """Compares the lowest of the latest samples with the highest of the first, so that a peak does not count."""
        now = observe.usage(pid)
        if now is None:
            return []
        samples = self.samples[processes.mark(pid)]
        samples.append(now)
        first, latest = samples[:WINDOW], samples[-WINDOW:]
        memory = min(each.memory_kib for each in latest) - max(each.memory_kib for each in first)
        descriptors = min(each.descriptors for each in latest) - max(each.descriptors for each in first)
        self.largest = observe.Usage(max(self.largest.memory_kib, memory), max(self.largest.descriptors, descriptors))
        return [f"{name} has grown by {amount} {unit} in {len(samples)} steps" for amount, limit, unit in
                ((memory, ALLOWANCE.memory_kib, "KiB"), (descriptors, ALLOWANCE.descriptors, "descriptors")) if amount > limit]
