"""Runs clang-tidy on several sources at once, because it spends about half of its time on the headers that they share.

A batch is a copy of its sources in one file. A file that included them would not do: the analyzer and several checks look
only at the main file. A source with a finding is checked again alone, so each report has the real place.
"""

import collections
import dataclasses
import re
import shutil
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from tests.lint.tidy import BUILD_FOLDER, Checker, Job, Result

SIZE = 12
NAME = "joined-sources.cc"


def joined(files: list[Path]) -> list[tuple[Path, str]]:
    """The lines of the files with their origins, without the includes that an earlier file has."""
    lines: list[tuple[Path, str]] = []
    for file in files:
        included = {line for _, line in lines if line.startswith("#include")}
        lines += [(file, line) for line in file.read_text(encoding="utf-8").split("\n") if line not in included]
    return lines


def suspects(checker: Checker, jobs: list[Job]) -> set[Path] | None:
    """The sources that have findings. None if a finding is elsewhere, or if the sources do not compile together."""
    lines = joined([job.file for job in jobs])
    with tempfile.TemporaryDirectory(dir=checker.root / BUILD_FOLDER) as folder:
        first = jobs[0].file.relative_to(checker.root)
        batch = Path(folder, first.parent, NAME).resolve()
        batch.parent.mkdir(parents=True, exist_ok=True)
        for settings in (parent / ".clang-tidy" for parent in first.parents):
            if (checker.root / settings).exists():
                shutil.copy(checker.root / settings, folder / settings)
        batch.write_text("\n".join(line for _, line in lines), encoding="utf-8")
        findings = dataclasses.replace(checker, new=checker.new | {batch}).run(
            batch, jobs[0].command, {path for job in jobs for path in job.inputs}, f"{first} and {len(jobs) - 1} more")
    found = set()
    for finding in findings:
        place = re.match(rf".*/{NAME}:(\d+):", finding)
        if not place or "[clang-diagnostic-error]" in finding:
            return None
        found.add(lines[int(place[1]) - 1][0])
    return found


def check_batch(checker: Checker, jobs: list[Job]) -> list[Result]:
    """Checks sources of one folder that have the same flags."""
    if len(jobs) == 1:
        return [checker.check(jobs[0].file)]
    files = suspects(checker, jobs)
    if files is None:
        half = len(jobs) // 2
        return check_batch(checker, jobs[:half]) + check_batch(checker, jobs[half:])
    return [checker.check(job.file) if job.file in files else checker.finish(job, []) for job in jobs]


def can_join(file: Path) -> bool:
    """Whether it is a source without a main function."""
    return file.suffix == ".cc" and not re.search(r"\bint (main|LLVMFuzzerTestOneInput)\(", file.read_text(encoding="utf-8"))


def check_in_batches(checker: Checker, files: list[Path], pool: ThreadPoolExecutor) -> list[Result]:
    """A replacement for tidy.check_each()."""
    # In a batch, one source can use the declaration that another leaves unused. So a single check must not take these results.
    checker = dataclasses.replace(checker, version=f"{checker.version} in batches")
    results = []
    groups = collections.defaultdict(list)
    for job in pool.map(checker.prepare, files):
        if isinstance(job, Result):
            results.append(job)
        else:
            groups[(job.file.parent if can_join(job.file) else job.file, *job.command)].append(job)
    batches = [jobs[at:at + SIZE] for jobs in groups.values() for at in range(0, len(jobs), SIZE)]
    return results + [result for batch in pool.map(lambda jobs: check_batch(checker, jobs), batches) for result in batch]
