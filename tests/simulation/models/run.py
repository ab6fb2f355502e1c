"""Checks the Promela models with Spin. Each search of searches.txt must have its expected result."""

import argparse
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

FOLDER = Path(__file__).parent
OPTION = re.compile(r"\b(?:(?:BUG|LIMIT|REACH)_\w+|TWO_NODE|ARBITER|REMOTE|RIGHTS|SILENT|LOSSLESS"
                    r"|REPLACEMENT|UPGRADE|TOLERANCES|DISK_FAULTS)\b")
MEMORY_MB = 4000


def read_searches() -> list[list[str]]:
    """Returns the rows of the table."""
    lines = (FOLDER / "searches.txt").read_text(encoding="utf-8").splitlines()
    return [line.split() for line in lines if line and not line.startswith("#")]


def options_of(model: str) -> set[str]:
    """Returns the switches that a model has."""
    return set(OPTION.findall((FOLDER / f"{model}.pml").read_text(encoding="utf-8")))


def table_errors(searches: list[list[str]]) -> list[str]:
    """Finds the switches that no search uses, and those that no model has."""
    errors = []
    for path in sorted(FOLDER.glob("*.pml")):
        used = {option for row in searches if row[1] == path.stem for option in row[2:] if "=" not in option}
        errors += [f"{option} is in only one of {path.name} and searches.txt"
                   for option in sorted(used ^ options_of(path.stem))]
    return errors


def verdict_of(output: str) -> str:
    """Reads the verifier's report. It also counts no errors when it has run out of memory or depth."""
    if re.search("pan:1: (assertion violated|invalid end state)", output) and "invalid array index" not in output:
        return "unsafe"
    if "errors: 0" in output and not re.search("too small|not completed|MEMLIM|out of memory", output):
        return "safe"
    return "incomplete"


def search(row: list[str], show_trail: bool) -> bool:
    """Runs one search, prints its result, and returns whether that was expected."""
    expected, model, *options = row
    defines = [f"-D{option}" for option in options] + [f"-D{off}=0" for off in options_of(model) - set(options)]
    if show_trail:
        defines.append("-Dhidden=")  # Spin has no breadth-first search with hidden variables.
    is_large = "NODES=3" in options or "MIRRORS=2" in options or options == ["PROMOTABLE=1"]
    is_large = is_large or (model == "witness_record" and expected == "safe") or "TOLERANCES" in options
    with tempfile.TemporaryDirectory() as work:
        def run(*command: str) -> str:
            done = subprocess.run(command, cwd=work, capture_output=True, text=True, check=False)
            if done.returncode != 0 and command[0] != "./pan":
                sys.exit(f"{' '.join(row)}: {command[0]} failed:\n{done.stdout}{done.stderr}")
            return done.stdout

        shutil.copy(FOLDER / f"{model}.pml", Path(work) / "model.pml")
        run("spin", *defines, "-a", "model.pml")
        # A breadth-first search finds a shortest counterexample.
        run("gcc", "-O1" if is_large else "-O0", "-w", "-DSAFETY", "-DNOREDUCE", f"-DMEMLIM={MEMORY_MB}",
            *(["-DBFS"] if show_trail else []), "-o", "pan", "pan.c")
        output = run("./pan", "-n", *(["-m10000000", "-w25"] if is_large else ["-m500000", "-w20"]))
        verdict = verdict_of(output)
        states = re.search(r"(\S+) states, stored", output)
        print(f"{'ok    ' if verdict == expected else 'FAILED'} {' '.join(row[1:])}: {verdict},",
              f"{states[1] if states else 'no'} states", flush=True)
        if verdict == "incomplete":
            print(output)
        elif show_trail and verdict != "safe":
            print(run("spin", *defines, "-t", "-T", "-B", "model.pml"))
    return verdict == expected


def main() -> int:
    """Runs the searches that the command line selects."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("words", nargs="*", metavar="WORD", help="run only the searches with all these words")
    parser.add_argument("--trail", action="store_true", help="print a shortest counterexample")
    arguments = parser.parse_args()
    searches = read_searches()
    selected = [row for row in searches if set(arguments.words) <= set(row)]
    if not selected:
        parser.error("no line of searches.txt has all these words")
    if errors := table_errors(searches):
        sys.exit("\n".join(errors))
    passed = sum(search(row, arguments.trail) for row in selected)
    print(f"{passed} of {len(selected)} searches had the expected result")
    return 0 if passed == len(selected) else 1


if __name__ == "__main__":
    sys.exit(main())
