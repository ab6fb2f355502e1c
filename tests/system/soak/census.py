"""Reads how many bytes a process has allocated and not freed. The process must have the counter's library in LD_PRELOAD."""

import pathlib
import re
import struct

from tests.harness import lab as labs

SOURCE = pathlib.Path(__file__).with_name("allocation_counter.c")
LIBRARY = "allocation_counter.so"
MARK = b"allocated bytes:"


def build(folder: pathlib.Path) -> pathlib.Path:
    """Compiles the library into a folder, and returns its path."""
    labs.run("cc", "-O2", "-Wall", "-Werror", "-shared", "-fPIC", "-o", folder / LIBRARY, SOURCE)
    return folder / LIBRARY


def allocated_bytes(pid: int) -> int:
    """Raises LabError if the process is gone or lacks the library."""
    try:
        maps = pathlib.Path(f"/proc/{pid}/maps").read_text(encoding="utf-8")
        with open(f"/proc/{pid}/mem", "rb", buffering=0) as memory:
            for begin, end in re.findall(rf"^(\w+)-(\w+) rw-p .*/{re.escape(LIBRARY)}$", maps, re.M):
                memory.seek(int(begin, 16))
                data = memory.read(int(end, 16) - int(begin, 16))
                if MARK in data:
                    return struct.unpack_from("q", data, data.index(MARK) + len(MARK))[0]
    except OSError as error:
        raise labs.LabError(f"cannot read the allocations of process {pid}: {error}") from error
    raise labs.LabError(f"process {pid} has not loaded {LIBRARY}")
