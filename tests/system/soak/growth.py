"""Samples the lasting processes of the product on running nodes, and judges whether they grow."""

import dataclasses
import json
import pathlib
from collections.abc import Iterable
from typing import Any

from tests.harness import lab as labs
from tests.harness.site import Computer
from tests.system.soak import census

COUNTER = pathlib.Path(__file__).with_name("allocation_counter.c")
LASTING_SECONDS = 60  # no agent or command of the workloads runs this long
ALLOCATED_LIMIT = 0.02
# The allocator gives memory back only in pieces, so the resident memory varies more.
RESIDENT_LIMIT, RESIDENT_ALLOWANCE_KIB = 0.10, 512
WINDOW = 60  # samples; a recorder fills the cache of SQLite and frees it again every few seconds


@dataclasses.dataclass(frozen=True)
class Sample:
    """What a process holds."""

    allocated_bytes: int
    memory_kib: int  # anonymous memory, resident or swapped out, including what the allocator keeps
    descriptors: int


Levels = dict[str, Sample]  # by the description of the process


def build_counter(folder: pathlib.Path) -> pathlib.Path:
    """Compiles the library that each sampled process must preload into a folder, and returns its path."""
    labs.run("cc", "-O2", "-Wall", "-Werror", "-shared", "-fPIC", "-o", folder / census.LIBRARY, COUNTER, timeout=300)
    return folder / census.LIBRARY


class Sampler:
    """The samples since the last call of levels()."""

    def __init__(self) -> None:
        self.samples: dict[str, list[Sample]] = {}
        self.programs: set[str] = set()

    @staticmethod
    def prepare(node: Computer, files: Iterable[str]) -> None:
        """`files` are the paths of the product's programs on the node."""
        node.put("/srv/census.py", pathlib.Path(census.__file__).read_bytes())
        node.put("/srv/product", "\n".join(files))

    def sample(self, nodes: Iterable[Computer]) -> None:
        """Asks the nodes which processes they have."""
        self.add({node.name: json.loads(node.output("/usr/bin/python3 -I /srv/census.py /srv/product")) for node in nodes})

    def add(self, processes: dict[str, list[dict[str, Any]]]) -> None:
        """Takes the census of each node. A lasting process must not end, because its successor would hide a leak."""
        lasting = {f"{each['program']} on {node} ({each['pid']})": each for node, found in processes.items() for each in found
                   if each["age_seconds"] >= LASTING_SECONDS}
        if ended := self.samples.keys() - lasting.keys():
            raise labs.LabError(f"these processes have ended: {', '.join(sorted(ended))}")
        for name, each in lasting.items():
            if each["allocated_bytes"] is None:
                raise labs.LabError(f"{name} has not loaded {census.LIBRARY}")
            self.programs.add(each["program"])
            self.samples.setdefault(name, []).append(Sample(each["allocated_bytes"], each["memory_kib"], each["descriptors"]))

    def levels(self) -> Levels:
        """What each process holds between requests. Call it after a sample."""
        found = {name: Sample(*map(min, zip(*map(dataclasses.astuple, samples[-WINDOW:]))))
                 for name, samples in sorted(self.samples.items())}
        self.samples = {name: [] for name in self.samples}
        return found


def compare(name: str, before: Sample | None, after: Sample) -> bool:
    """Prints the change of a process's level, and returns whether it is within the limits."""
    if before is None:
        print(f"{name:42} began during the second half  FAILED")
        return False
    # The daemons allocate megabytes of buffers that they hardly touch. Those must not raise the limit.
    growth = (after.allocated_bytes - before.allocated_bytes) / max(1, min(before.allocated_bytes, before.memory_kib * 1024))
    resident_limit = before.memory_kib + max(before.memory_kib * RESIDENT_LIMIT, RESIDENT_ALLOWANCE_KIB)
    excess = [what for what, is_over in (("allocations", growth > ALLOCATED_LIMIT),
                                         ("resident memory", after.memory_kib > resident_limit),
                                         ("descriptors", after.descriptors > before.descriptors)) if is_over]
    print(f"{name:42} {before.allocated_bytes:8} to {after.allocated_bytes:8} bytes allocated ({growth:+.1%}), "
          f"{before.memory_kib} to {after.memory_kib} KiB resident, "
          f"{before.descriptors} to {after.descriptors} descriptors{'  FAILED: ' + ', '.join(excess) if excess else ''}")
    return not excess
