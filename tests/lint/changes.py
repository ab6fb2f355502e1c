"""Finds the C++ files that clang-tidy has to check again.

BASELINE names a commit at which clang-tidy found nothing in the files that had changed. It is part of the repository, so a
fresh clone with empty caches knows it too.
"""

import re
import subprocess
from pathlib import Path

from tests.lint import history

BASELINE = "tests/lint/tidy_baseline"
# A change to one of these can change the findings in every file.
SETTINGS = (".clang-tidy", "tests/lint/tidy.py")
# clang-tidy needs about half a minute for a file on a slow machine.
MOST_FILES_WITHOUT_REMINDER = 20
INCLUDE = re.compile(r'^\s*#\s*include\s+"(.+?)"', re.M)


def changed_since(root: Path, commit: str) -> set[str]:
    """The paths that differ between `commit` and the working tree, including deleted and untracked ones."""
    return {*history.split(history.git(root, "diff", "--name-only", "-z", "--no-renames", commit, "--")),
            *history.split(history.git(root, "ls-files", "-z", "--others", "--exclude-standard"))}


def with_includers(root: Path, changed: set[str]) -> set[str]:
    """`changed`, and all files that include one of them, directly or through other headers."""
    includers: dict[str, set[str]] = {}
    for path in history.split(history.git(root, "ls-files", "-z", "--cached", "--others", "--exclude-standard", "*.cc", "*.h")):
        if (root / path).is_file():
            for header in INCLUDE.findall((root / path).read_text(errors="replace")):
                includers.setdefault(header, set()).add(path)
    affected = set(changed)
    waiting = list(changed)
    while waiting:
        found = includers.get(waiting.pop(), set()) - affected
        affected |= found
        waiting.extend(found)
    return affected


def to_check(root: Path, paths: list[str], includers: bool = True) -> list[str]:
    """Those of `paths` whose findings can differ from those at the baseline. All of them if the baseline is unknown.

    Without `includers`, a file is left out if only a header that it includes has changed."""
    try:
        commit = (root / BASELINE).read_text(encoding="utf-8").strip()
        history.git(root, "rev-parse", "--quiet", "--verify", f"{commit}^{{commit}}")
    except (FileNotFoundError, subprocess.CalledProcessError):
        return paths
    changed = changed_since(root, commit)
    if any(path in SETTINGS or path.endswith("/.clang-tidy") for path in changed):
        return paths
    affected = with_includers(root, changed) if includers else changed
    return [path for path in paths if path in affected]


def reminder(root: Path, paths: list[str]) -> str | None:
    """Asks for a new baseline if many of `paths` are due. A developer's cache hides the time that they cost a new machine."""
    due = [path for path in to_check(root, paths, includers=False) if path.endswith((".cc", ".h"))]
    if len(due) <= MOST_FILES_WITHOUT_REMINDER:
        return None
    return f"a new machine runs clang-tidy on {len(due)} changed files. Commit, run './dev lint --record', and commit {BASELINE}."


def is_committed(root: Path) -> bool:
    """Whether the working tree is the same as HEAD."""
    return not changed_since(root, "HEAD") - {BASELINE}


def record(root: Path) -> None:
    """Makes HEAD the baseline."""
    (root / BASELINE).write_text(history.git(root, "rev-parse", "HEAD"), encoding="utf-8")
