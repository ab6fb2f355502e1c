"""Fails if the product calls a function that is newer than the oldest glibc that it supports.

usage: glibc_symbols.py BUILD_FOLDER
"""

import pathlib
import re
import subprocess
import sys

OLDEST = (2, 34)
PRODUCT = ("agents", "crmd", "fencing", "lib", "policy")


def output(*command: object) -> str:
    """What a command prints."""
    return subprocess.run([str(word) for word in command], check=True, capture_output=True, text=True).stdout


def too_new_functions() -> set[str]:
    """The functions of this machine's glibc that OLDEST lacks. The headers choose those that begin with an underscore."""
    first_version: dict[str, tuple[int, int]] = {}
    for library in ("libc.so.6", "libm.so.6"):
        symbols = output("objdump", "--dynamic-syms", output("c++", f"-print-file-name={library}").strip())
        for major, minor, name in re.findall(r"GLIBC_(\d+)\.(\d+)\S*\s+([a-z]\w*)$", symbols, re.M):
            version = (int(major), int(minor))
            first_version[name] = min(version, first_version.get(name, version))
    assert "open" in first_version, "objdump has listed no functions of glibc"
    return {name for name, version in first_version.items() if version > OLDEST}


def main(build: pathlib.Path) -> int:
    """Prints each call, and returns the exit status."""
    objects = [file for folder in PRODUCT for file in (build / folder).rglob("*.o")]
    assert objects, f"nothing is built in {build}"
    too_new = too_new_functions()
    calls = [line for line in output("nm", "--undefined-only", "--print-file-name", *objects).splitlines()
             if line.split()[-1] in too_new]
    for call in calls:
        print(f"glibc {OLDEST[0]}.{OLDEST[1]} lacks this function: {call}")
    return 1 if calls else 0


if __name__ == "__main__":
    sys.exit(main(pathlib.Path(sys.argv[1])))
