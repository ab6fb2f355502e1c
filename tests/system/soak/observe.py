"""Reads the state of a node from outside: through the host's /proc and the node's disk, without asking the cluster manager."""

import dataclasses
import os
import pathlib
import re
import xml.etree.ElementTree as ET

from tests.harness import lab as labs
from tests.harness import processes

ADDRESS = "10.99.0.100"


@dataclasses.dataclass(frozen=True)
class Service:
    """The state file of one instance of ocf:soak:Service."""

    role: str
    pid: int  # as the node numbers it
    generation: int


@dataclasses.dataclass(frozen=True)
class Usage:
    """What a process holds."""

    memory_kib: int  # anonymous memory, resident or swapped out
    descriptors: int


def read(path: str | pathlib.Path) -> str:
    """The text of a file; empty if the file, or its process or node, is gone."""
    try:
        return pathlib.Path(path).read_text(encoding="utf-8", errors="replace")
    except OSError:
        return ""


def children(pid: int) -> list[int]:
    """The children of a process's main thread."""
    return [int(word) for word in read(f"/proc/{pid}/task/{pid}/children").split()]


def has_address(node: labs.Node) -> bool:
    """Whether the kernel has the service address in the node's network namespace."""
    return re.search(rf"{re.escape(ADDRESS)}\n +/32 host LOCAL", read(f"/proc/{node.init_pid}/net/fib_trie")) is not None


def services(node: labs.Node) -> dict[str, Service]:
    """The services on a node by name, as their state files describe them."""
    folder = f"/proc/{node.init_pid}/root/run/soak"
    try:
        names = [name for name in os.listdir(folder) if name.endswith(".state")]
    except OSError:
        return {}
    states = {name.removesuffix(".state"): read(f"{folder}/{name}").split() for name in names}
    return {name: Service(words[0], int(words[1]), int(words[2])) for name, words in states.items() if words}


def is_alive(node: labs.Node, service: Service) -> bool:
    """Whether the process of a service runs."""
    return bool(read(f"/proc/{node.init_pid}/root/proc/{service.pid}/cmdline"))


def programs(node: labs.Node) -> dict[str, int]:
    """The host's process ids of a node by program name. Of several, it is the one nearest to process 1."""
    found: dict[str, int] = {}
    init = node.init_pid
    queue = children(init) if init else []
    for pid in queue:
        found.setdefault(os.path.basename(read(f"/proc/{pid}/cmdline").split("\0")[0]), pid)
        queue.extend(children(pid))
    return found


def boot_of(node: labs.Node) -> str | None:
    """A value that is different after each boot; None while the node is off."""
    pid = node.init_pid
    return processes.mark(pid) if pid else None


def usage(pid: int) -> Usage | None:
    """None if the process is gone."""
    sizes = re.findall(r"^(?:RssAnon|VmSwap):\s+(\d+) kB", read(f"/proc/{pid}/status"), re.M)
    try:
        return Usage(sum(map(int, sizes)), len(os.listdir(f"/proc/{pid}/fd"))) if sizes else None
    except OSError:
        return None


def configuration_of(cib: str) -> str | None:
    """The configuration section of a CIB in canonical form; None if the text is not a CIB."""
    try:
        section = ET.fromstring(cib).find("configuration")
    except ET.ParseError:
        return None
    return None if section is None else ET.canonicalize(ET.tostring(section, encoding="unicode"), strip_text=True)


def stored_configuration(node: labs.Node) -> str | None:
    """The configuration on the node's disk."""
    return configuration_of(read(node.directory / "var-lib-pacemaker/cib/cib.xml"))
