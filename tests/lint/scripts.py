"""Runs pylint, mypy, shellcheck and eslint. Each check takes paths relative to `root` and returns a list of reports."""

import re
import subprocess
from pathlib import Path, PurePosixPath

# The folders below tests/ that hold tools and libraries instead of tests.
TEST_SUPPORT = ("tests/harness/", "tests/lint/")


def interpreter(file: Path) -> str:
    """The name of the program in the file's #! line; empty if there is none."""
    with file.open("rb") as stream:
        line = stream.readline(200).decode(errors="replace")
    match = re.match(r"#!\s*(?:\S*/env\s+(?:-\S+\s+)*)?(\S+)", line)
    return PurePosixPath(match[1]).name if match else ""


def is_python(file: Path) -> bool:
    """Whether the suffix or the #! line marks the file as Python."""
    return file.suffix == ".py" or interpreter(file).startswith("python")


def is_shell(file: Path) -> bool:
    """Whether the suffix or the #! line marks the file as a shell script."""
    return file.suffix == ".sh" or interpreter(file) in ("sh", "bash", "dash", "ksh")


def is_test(path: str) -> bool:
    """Everything below tests/ is a test, except in TEST_SUPPORT, where only the files named test_* are."""
    if path.startswith(TEST_SUPPORT):
        return PurePosixPath(path).name.startswith("test_")
    return path.startswith("tests/")


def run_tool(root: Path, command: list[str], paths: list[str]) -> list[str]:
    """Returns the tool's output if it fails. The exit status decides, so a tool that crashes fails the check too."""
    if not paths:
        return []
    done = subprocess.run([*command, *paths], cwd=root, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    return [f"{command[0]} exited with status {done.returncode}:\n{done.stdout.rstrip()}"] if done.returncode else []


def check_pylint(root: Path, paths: list[str]) -> list[str]:
    """Checks the Python files among `paths` with the settings in .pylintrc."""
    return run_tool(root, ["pylint", "--rcfile=.pylintrc"], [path for path in paths if is_python(root / path)])


def check_python_errors(root: Path, paths: list[str]) -> list[str]:
    """Looks only for errors, such as names that do not exist. A long test would find them after an hour."""
    return run_tool(root, ["pylint", "--disable=all", "--enable=E", "--disable=unsupported-membership-test"],
                    [path for path in paths if path.endswith(".py")])


def check_mypy(root: Path, paths: list[str]) -> list[str]:
    """Checks the Python files among `paths` that are not tests with the settings in mypy.ini."""
    # One run for each folder, because mypy rejects two scripts of the same name.
    folders: dict[PurePosixPath, list[str]] = {}
    for path in paths:
        if is_python(root / path) and not is_test(path):
            folders.setdefault(PurePosixPath(path).parent, []).append(path)
    return [report for files in folders.values() for report in run_tool(root, ["mypy", "--config-file=mypy.ini"], files)]


def check_shellcheck(root: Path, paths: list[str]) -> list[str]:
    """Checks the shell scripts among `paths`."""
    return run_tool(root, ["shellcheck", "--format=gcc"], [path for path in paths if is_shell(root / path)])


def check_eslint(root: Path, paths: list[str]) -> list[str]:
    """Checks the JavaScript files among `paths` with the settings in eslint.config.mjs."""
    here = Path(__file__).resolve().parent
    return run_tool(root, [str(here / "node_modules/.bin/eslint"), f"--config={here}/eslint.config.mjs"],
                    [path for path in paths if path.endswith((".js", ".mjs"))])
