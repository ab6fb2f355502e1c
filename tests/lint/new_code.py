"""Runs pylint, mypy, shellcheck, eslint and clang-tidy on the files that were added since release 1.

    python3 -m tests.lint.new_code [--list] [--all | --includers] [--record] [--tool TOOL] [PATH...]

Uncommitted files count. A file that was moved is not new. mypy leaves out tests: everything below tests/, except the files
in tests/harness and tests/lint that are not named test_*. clang-tidy checks a file only if it has changed since the commit in
tests/lint/tidy_baseline. --includers adds the files whose headers have changed, which can take hours. Without a PATH,
pylint also looks for errors, but not for warnings, in the older Python files.

Without the git history of release 1 (in a shallow clone or a source archive), all files count as older, and the other checks
are skipped with a message. That is an error if the variable CI is set. The exit status is 1 if a tool found something.
"""

import argparse
import os
import re
import sys
from pathlib import Path

from tests.lint import changes, history, lint, scripts, tidy, tidy_batches

ROOT = Path(__file__).resolve().parents[2]
RELEASE_1 = "c2cad39"
SCRIPT_CHECKS = {"pylint": scripts.check_pylint, "mypy": scripts.check_mypy, "shellcheck": scripts.check_shellcheck,
                 "eslint": scripts.check_eslint}
TOOLS = [*SCRIPT_CHECKS, "clang-tidy"]


def without_included_headers(root: Path, paths: list[str]) -> list[str]:
    """Leaves out the headers that a source among `paths` includes; clang-tidy reports their findings with that source."""
    sources = "\n".join((root / path).read_text(errors="replace") for path in paths if path.endswith(".cc"))
    included = set(re.findall(r'^#include "(.+)"', sources, re.M))
    return [path for path in paths if path not in included]


def errors_in_older_files(new: list[str]) -> list[str]:
    """pylint's errors in the Python files that are not among `new`."""
    return scripts.check_python_errors(ROOT, sorted({str(path) for path in lint.tracked_files()} - set(new)))


def parse_arguments() -> argparse.Namespace:
    """Parses the command line, and exits if a path does not exist."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--list", action="store_true", help="print the new files instead of checking them")
    parser.add_argument("--all", action="store_true", help="run clang-tidy on the unchanged files too")
    parser.add_argument("--includers", action="store_true", help="run clang-tidy on the includers of changed headers too")
    parser.add_argument("--record", action="store_true", help="if nothing is found, make HEAD the baseline of clang-tidy")
    parser.add_argument("--tool", action="append", choices=TOOLS, help="run only this tool; may be repeated")
    parser.add_argument("paths", nargs="*", type=Path, metavar="PATH", help="check only the new files at or below these paths")
    arguments = parser.parse_args()
    for path in arguments.paths:
        if not path.exists():
            parser.error(f"{path} does not exist")
    if arguments.record and (arguments.paths or "clang-tidy" not in (arguments.tool or TOOLS) or not changes.is_committed(ROOT)):
        parser.error("--record needs a run of clang-tidy on the whole project, and no uncommitted changes")
    return arguments


def main() -> int:
    """Runs the checks and returns the exit status."""
    arguments = parse_arguments()
    tools = arguments.tool or TOOLS
    try:
        new = history.new_files(ROOT, RELEASE_1)
    except history.MissingHistory as error:
        print(f"lint: SKIPPED {', '.join(tools)}: cannot tell which files are new, because {error}")
        errors = errors_in_older_files([]) if "pylint" in tools and not (arguments.paths or arguments.list) else []
        for report in errors:
            print(report)
        return 1 if errors or os.environ.get("CI") else 0
    scope = [path.resolve() for path in arguments.paths] or [ROOT]
    paths = [path for path in new if any((ROOT / path).is_relative_to(folder) for folder in scope)]
    if arguments.list:
        print(*paths, sep="\n")
        return 0
    failed = []
    for tool in tools:
        if tool in SCRIPT_CHECKS:
            reports = SCRIPT_CHECKS[tool](ROOT, paths)
        else:
            changed = paths if arguments.all else changes.to_check(ROOT, paths, arguments.includers)
            reports = tidy.check_clang_tidy(ROOT, without_included_headers(ROOT, changed), new,
                                            tidy_batches.check_in_batches if arguments.all else tidy.check_each)
        if tool == "pylint" and not arguments.paths:
            reports += errors_in_older_files(new)
        if reports:
            print(*reports, sep="\n", flush=True)
            failed.append(tool)
    outcome = f"findings from {', '.join(failed)}" if failed else f"no findings from {', '.join(tools)}"
    print(f"lint: {len(paths)} files are new since {RELEASE_1}; {outcome}")
    if arguments.record and not failed:
        changes.record(ROOT)
    if reminder := changes.reminder(ROOT, new):
        print(f"lint: {reminder}")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
