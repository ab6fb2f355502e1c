"""Makes a copy of the sources that has all mutants in it."""

import subprocess
from collections.abc import Iterable
from pathlib import Path

from tests.simulation.mutants.catalog import Mutant

VARIABLE = "SYSTOLE_MUTANT"
# The environment is read once for each place, so a mutant that is turned off costs nothing.
# Warnings are turned off here and not by an option, so that ccache has the objects of all other files.
PRELUDE = f"""#include <cstdlib>
#include <string_view>
#define MUTANT_IS(name) ([] {{ static const bool on = [] {{ const char* value = std::getenv("{VARIABLE}"); \\
  return value != nullptr && std::string_view(value) == name; }}(); return on; }}())
#pragma GCC diagnostic ignored "-Wmisleading-indentation"
#ifndef __clang__
#pragma GCC diagnostic ignored "-Wmaybe-uninitialized"
#endif
#line 1
"""


class StaleMutants(Exception):
    """The code that some mutants change has been rewritten."""


def mutated_files(root: Path, mutants: Iterable[Mutant]) -> dict[str, str]:
    """Returns the new text of each file that has a mutant. Raises StaleMutants if a patch does not apply."""
    texts: dict[str, str] = {}
    problems = []
    for mutant in mutants:
        for patch in (mutant, mutant.also) if mutant.also else (mutant,):
            source = root / patch.path
            if patch.path not in texts:
                texts[patch.path] = PRELUDE + (source.read_text() if source.is_file() else "")
            count = texts[patch.path].count(patch.old)
            if count != 1:
                problems.append(f"{mutant.name}: {patch.path} has this text {count} times, not once: {patch.old}")
                continue
            new = patch.new.replace("BUG", f'MUTANT_IS("{mutant.name}")')
            texts[patch.path] = texts[patch.path].replace(patch.old, new)
    if problems:
        raise StaleMutants("\n".join(problems))
    return texts


def source_paths(root: Path) -> list[str]:
    """The files of the project, with those that are not committed yet."""
    if (root / ".git").exists():
        listed = subprocess.run(["git", "ls-files", "-zco", "--exclude-standard"], cwd=root, capture_output=True, text=True,
                                check=True).stdout.split("\0")
    else:
        listed = [str(path.relative_to(root)) for top in root.iterdir() if top.name != "build"
                  for path in [top, *top.rglob("*")]]
    return [path for path in listed if (root / path).is_file()]


def plant(root: Path, copy: Path, mutants: Iterable[Mutant]) -> None:
    """Brings `copy` up to date. It writes only the files that differ, so that the next build is short."""
    mutated = mutated_files(root, mutants)
    for path in source_paths(root):
        content = mutated[path].encode() if path in mutated else (root / path).read_bytes()
        target = copy / path
        if target.is_file() and target.read_bytes() == content:
            continue
        target.parent.mkdir(parents=True, exist_ok=True)
        target.write_bytes(content)
        target.chmod((root / path).stat().st_mode)
