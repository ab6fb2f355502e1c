"""Finds the files that were added since a base commit. A moved file keeps its age."""

import os
import shutil
import subprocess
import tempfile
from collections.abc import Iterable
from pathlib import Path

# Maps the path of each file in a tree to whether the file is new.
Ages = dict[str, bool]

DIFF = ("diff", "--name-status", "-z", "--find-renames", "-l0")


class MissingHistory(Exception):
    """The checkout does not have the history that tells new files from old ones."""


def git(root: Path, *words: str, environment: dict[str, str] | None = None) -> str:
    """Runs git in `root` and returns its output."""
    return subprocess.run(["git", *words], cwd=root, env={**os.environ, **(environment or {})}, stdout=subprocess.PIPE,
                          text=True, check=True).stdout


def split(output: str) -> list[str]:
    """Splits the output of a git command that was run with -z."""
    return output.split("\0")[:-1]


def follow(ages: Ages, diff: str) -> Ages:
    """Applies the deletions and renames of `diff`. Files that the diff adds are not in the result."""
    result = dict(ages)
    fields = iter(split(diff))
    for status in fields:
        path = next(fields)
        if status == "D":
            result.pop(path, None)
        elif status.startswith("R"):
            result[next(fields)] = result.pop(path, True)
    return result


def inherit(paths: Iterable[str], parents: list[Ages]) -> Ages:
    """A file is old if some parent has it and it is old in every parent that has it."""
    ages = {}
    for path in paths:
        inherited = [parent[path] for parent in parents if path in parent]
        ages[path] = not inherited or any(inherited)
    return ages


def committed_ages(root: Path, base: str) -> Ages:
    """The ages of the files in HEAD.

    One diff from `base` to HEAD would take a file that was moved and later rewritten for a new one, so this follows each
    commit, on both sides of every merge."""
    known: dict[str, Ages] = {}

    def paths(commit: str) -> list[str]:
        return split(git(root, "ls-tree", "-r", "-z", "--name-only", commit))

    def ages_of(commit: str) -> Ages:
        # The loop below visits parents first, so an unknown commit is the base or one of its ancestors.
        return known[commit] if commit in known else dict.fromkeys(paths(commit), False)

    # A commit that is made meanwhile would be unknown, and all its files would count as old.
    head = git(root, "rev-parse", "HEAD").strip()
    for line in git(root, "rev-list", "--reverse", "--topo-order", "--parents", f"{base}..{head}").splitlines():
        commit, *parents = line.split()
        if not parents and git(root, "rev-parse", "--is-shallow-repository").strip() == "true":
            raise MissingHistory(f"this shallow clone lacks some commits after {base}; run 'git fetch --unshallow'")
        known[commit] = inherit(paths(commit), [follow(ages_of(parent), git(root, *DIFF, parent, commit)) for parent in parents])
    return ages_of(head)


def unstaged_diff(root: Path) -> str:
    """The diff from the index to the working tree, including files that were moved without git mv."""
    untracked = split(git(root, "ls-files", "-z", "--others", "--exclude-standard"))
    index, objects = (root / git(root, "rev-parse", "--git-path", name).strip() for name in ("index", "objects"))
    # Git detects a rename only if the index lists the new path. Temporary copies leave the repository unchanged.
    with tempfile.TemporaryDirectory() as folder:
        environment = {"GIT_INDEX_FILE": shutil.copy2(index, f"{folder}/index"), "GIT_OBJECT_DIRECTORY": folder,
                       "GIT_ALTERNATE_OBJECT_DIRECTORIES": str(objects), "GIT_LITERAL_PATHSPECS": "1"}
        if untracked:
            git(root, "add", "--intent-to-add", "--", *untracked, environment=environment)
        return git(root, *DIFF, environment=environment)


def new_files(root: Path, base: str) -> list[str]:
    """The files of the working tree that are new since `base`, committed or not, as sorted paths relative to `root`."""
    if not (root / ".git").exists():
        raise MissingHistory("this directory is not a git checkout; use a full clone")
    # A repository that git refuses to read must fail the check instead of skipping it.
    git(root, "rev-parse", "HEAD")
    try:
        git(root, "rev-parse", "--quiet", "--verify", f"{base}^{{commit}}")
    except subprocess.CalledProcessError as error:
        raise MissingHistory(f"the history does not contain commit {base}; run 'git fetch --unshallow'") from error
    ages = follow(committed_ages(root, base), git(root, *DIFF, "--cached"))
    ages = follow(ages, unstaged_diff(root))
    present = split(git(root, "ls-files", "-z", "--cached", "--others", "--exclude-standard"))
    return sorted({path for path in present if ages.get(path, True) and (root / path).is_file()})
