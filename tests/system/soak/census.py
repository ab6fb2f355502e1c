"""Prints, as JSON, what each process of the product holds. It runs on a node, and so imports nothing of the tests.

usage: census.py LIST

LIST has the paths of the product's files. A process is the product's if its program or its script is among them.
"""

import contextlib
import json
import os
import pathlib
import re
import struct
import sys
from collections.abc import Collection
from typing import Any

LIBRARY = "allocation_counter.so"
MARK = b"allocated bytes:"


def allocated_bytes(process: pathlib.Path) -> int | None:
    """How many bytes a process has allocated and not freed. None unless it has loaded LIBRARY."""
    maps = (process / "maps").read_text(encoding="utf-8", errors="replace")
    with open(process / "mem", "rb", buffering=0) as memory:
        for begin, end in re.findall(rf"^(\w+)-(\w+) rw-p .*/{re.escape(LIBRARY)}$", maps, re.M):
            memory.seek(int(begin, 16))
            data = memory.read(int(end, 16) - int(begin, 16))
            if MARK in data:
                return int(struct.unpack_from("q", data, data.index(MARK) + len(MARK))[0])
    return None


def program_of(process: pathlib.Path, files: Collection[str]) -> str:
    """The name of the product's program that a process runs, or an empty one. Several daemons are links to one file."""
    words = os.fsdecode((process / "cmdline").read_bytes()).split("\0")
    if os.readlink(process / "exe") in files:
        return os.path.basename(words[0])
    # An interpreter has its script as the first word that is not an option.
    script = next((word for word in words[1:] if not word.startswith("-")), "")
    return os.path.basename(script) if script in files else ""


def describe(process: pathlib.Path, program: str) -> dict[str, Any]:
    """Resident pages of files do not count, because the kernel takes them back when it needs them."""
    sizes = re.findall(r"^(?:RssAnon|VmSwap):\s+(\d+) kB", (process / "status").read_text(encoding="utf-8"), re.M)
    started = int((process / "stat").read_text(encoding="utf-8").rpartition(")")[2].split()[19]) / os.sysconf("SC_CLK_TCK")
    uptime = float(pathlib.Path("/proc/uptime").read_text(encoding="utf-8").split()[0])
    return {"program": program, "pid": int(process.name), "age_seconds": uptime - started, "memory_kib": sum(map(int, sizes)),
            "allocated_bytes": allocated_bytes(process), "descriptors": len(os.listdir(process / "fd"))}


def take(files: Collection[str]) -> list[dict[str, Any]]:
    """A process that ends meanwhile is left out."""
    found: list[dict[str, Any]] = []
    for process in pathlib.Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if program := program_of(process, files):
                found.append(describe(process, program))
    return found


if __name__ == "__main__":
    json.dump(take(set(pathlib.Path(sys.argv[1]).read_text(encoding="utf-8").splitlines())), sys.stdout)
