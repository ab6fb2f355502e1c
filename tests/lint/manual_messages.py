#!/usr/bin/env python3
"""Checks that the messages that the manual quotes occur in the product's sources. Exit status 1 if one does not."""

import pathlib
import re
import sys
from collections.abc import Iterator

ROOT = pathlib.Path(__file__).resolve().parents[2]
PAGES = ("doc/admin/outage.md", "doc/admin/witness.md")
SOURCE_FOLDERS = ("agents", "crmd", "fencing", "lib", "policy")
# The variable parts of a message on the page.
PLACEHOLDER = re.compile(r"\b(?:ACTION|DAEMON|NODE|N|REASON)\b|\.\.\.")


def source_text() -> str:
    """All C++ sources of the product, with adjacent string literals joined."""
    files = (path for folder in SOURCE_FOLDERS for path in (ROOT / folder).rglob("*.cc"))
    return re.sub(r'"\s+"', "", "\n".join(path.read_text(encoding="utf-8") for path in files))


def quoted_fragments(page: str) -> Iterator[tuple[int, str]]:
    """The line number and text of each fixed part of a message that begins a table row, in tables headed "message"."""
    in_table = False
    for number, line in enumerate(page.splitlines(), 1):
        in_table = line.startswith("| message |") or (in_table and line.startswith("|"))
        message = re.match(r"\| `([^`]+)`", line)
        if in_table and message:
            for fragment in PLACEHOLDER.split(message.group(1)):
                yield number, fragment.strip(" ()")


def main() -> int:
    """Prints each fragment that no source file has."""
    sources = source_text()
    problems = []
    for page in PAGES:
        fragments = list(quoted_fragments((ROOT / page).read_text(encoding="utf-8")))
        problems += [f'{page}:{number}: no source file has "{text}"' for number, text in fragments if text not in sources]
        if not fragments:
            problems.append(f"{page}: no table of messages found")
    for problem in problems:
        print(problem)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
