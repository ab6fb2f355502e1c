"""Runs clang-tidy on new C++ files, in parallel, and caches which of them were clean."""

import dataclasses
import functools
import hashlib
import json
import os
import re
import shlex
import shutil
import subprocess
import time
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

PROGRAM = "clang-tidy-22"
SUFFIXES = (".cc", ".h")
# Configured but never built. The presets use unity builds, whose compilation databases do not list single files.
BUILD_FOLDER = "build/tidy"
DIAGNOSTIC = re.compile(r"^(.+?):\d+:\d+: (?:warning|error): .*", re.M)

# Maps each source file to its compiler and flags.
Database = dict[Path, list[str]]


def configure(root: Path) -> Database:
    """Configures BUILD_FOLDER and reads its compilation database."""
    subprocess.run(["cmake", "--preset", "release", "-B", BUILD_FOLDER, "-DCMAKE_UNITY_BUILD=OFF", "-DSYSTOLE_WERROR=OFF"],
                   cwd=root, stdout=subprocess.DEVNULL, check=True)
    database: Database = {}
    for entry in json.loads((root / BUILD_FOLDER / "compile_commands.json").read_text(encoding="utf-8")):
        words = shlex.split(entry["command"])
        # CMake ends each command with "-o OBJECT -c SOURCE".
        database.setdefault(Path(entry["file"]).resolve(), words[:words.index("-o")])
    return database


def default_cache() -> Path:
    """A folder beside ccache's, so that a machine that keeps one between runs keeps the other."""
    if not shutil.which("ccache"):
        return Path.home() / ".cache/systole-clang-tidy"
    ccache = subprocess.run(["ccache", "--get-config", "cache_dir"], stdout=subprocess.PIPE, text=True, check=True).stdout
    return Path(ccache.strip()).parent / "systole-clang-tidy"


def compile_command(database: Database, file: Path) -> list[str]:
    """The compiler and flags for `file`. A header, or a source that the preset does not build, borrows the nearest source's."""
    if file in database:
        return database[file]
    nearest = max(sorted(database), key=lambda source: (len(os.path.commonpath([source, file])), source.stem == file.stem))
    # The nearest source may use fewer libraries than this file.
    folders = {words[at + 1] for words in database.values() for at, word in enumerate(words) if word == "-isystem"}
    return [*database[nearest], *(f"-isystem{folder}" for folder in sorted(folders)), "-fexceptions", "-xc++"]


@functools.cache
def library_option(compiler: str) -> str:
    """Makes Clang use the C++ library of this GCC, instead of the distribution's."""
    libgcc = subprocess.run([compiler, "-print-libgcc-file-name"], stdout=subprocess.PIPE, text=True, check=True).stdout
    return f"--gcc-install-dir={Path(libgcc.strip()).resolve().parent}"


@dataclasses.dataclass(frozen=True)
class Result:
    """The outcome for one file. It is clean if there are no findings."""

    findings: list[str]
    cached: bool = False


@dataclasses.dataclass(frozen=True)
class Job:
    """A file that has no cached result."""

    file: Path
    command: list[str]
    inputs: list[Path]
    entry: Path


@dataclasses.dataclass(frozen=True)
class Checker:
    """Checks files of the checkout at `root`. Findings in its files are reported only if the file is in `new`."""

    root: Path
    database: Database
    new: frozenset[Path]
    cache: Path
    version: str

    def cache_entry(self, file: Path, command: list[str], inputs: list[Path]) -> Path:
        """The file whose existence records a clean result. Its name does not depend on the path of the checkout."""
        settings = [folder / ".clang-tidy" for folder in file.parents if folder.is_relative_to(self.root)]
        parts = [self.version, hashlib.sha256(Path(__file__).read_bytes()).hexdigest(), *command]
        for path in [*inputs, *filter(Path.exists, settings)]:
            parts.append(f"{path} {path in self.new} {hashlib.sha256(path.read_bytes()).hexdigest()}")
        text = re.sub(re.escape(str(self.root)) + r"(?![\w.-])", "ROOT", "\n".join(parts))
        return self.cache / hashlib.sha256(text.encode()).hexdigest()

    def findings(self, done: subprocess.CompletedProcess[str]) -> list[str]:
        """The diagnostics of a run, each with its notes, without those in old files.

        The header filter is not enough: clang-tidy prints a finding in an old header if one of its notes is in a new file."""
        matches = list(DIAGNOSTIC.finditer(done.stdout))
        if done.returncode < 0 or (done.returncode != 0 and not matches):
            return [f"clang-tidy exited with status {done.returncode}:\n{done.stdout}{done.stderr}"]
        found = []
        for match, end in zip(matches, [*(match.start() for match in matches[1:]), None]):
            place = (self.root / match[1]).resolve()
            is_old = place.is_relative_to(self.root) and place not in self.new
            # A compiler error anywhere means that the file was not checked.
            if not is_old or "[clang-diagnostic-error]" in match[0]:
                found.append(done.stdout[match.start():end].rstrip().replace(f"{self.root}/", ""))
        return found

    def run(self, file: Path, command: list[str], inputs: Iterable[Path], label: str) -> list[str]:
        """Runs clang-tidy, and returns its findings."""
        headers = "|".join(re.escape(str(path.relative_to(self.root))) for path in inputs if path in self.new)
        started = time.monotonic()
        done = subprocess.run([PROGRAM, "--quiet", f"--header-filter=/({headers})$", str(file), "--", *command[1:],
                               library_option(command[0])],
                              cwd=self.root, capture_output=True, text=True, errors="replace", check=False)
        print(f"clang-tidy: {label} ({time.monotonic() - started:.0f} s)", flush=True)
        return self.findings(done)

    def prepare(self, file: Path) -> Job | Result:
        """The work for one file, or its result if that is known without clang-tidy."""
        command = compile_command(self.database, file)
        listed = subprocess.run([*command, "-M", "-MT", "inputs", str(file)], capture_output=True, text=True, check=False)
        if listed.returncode != 0:
            return Result([f"{file}: cannot list the included files:\n{listed.stderr}"])
        inputs = [Path(word).resolve() for word in shlex.split(listed.stdout.replace("\\\n", " "))[1:]]
        entry = self.cache_entry(file, command, inputs)
        return Result([], cached=True) if entry.exists() else Job(file, command, inputs, entry)

    def finish(self, job: Job, findings: list[str]) -> Result:
        """Caches a clean result."""
        # If an input was edited during the run, the result may not belong to this entry.
        if not findings and job.entry == self.cache_entry(job.file, job.command, job.inputs):
            self.cache.mkdir(parents=True, exist_ok=True)
            job.entry.touch()
        return Result(findings)

    def check(self, file: Path) -> Result:
        """Checks one source or header, unless the cache has a clean result for the same inputs."""
        job = self.prepare(file)
        if isinstance(job, Result):
            return job
        return self.finish(job, self.run(file, job.command, job.inputs, str(file.relative_to(self.root))))


def tool_version() -> str:
    """The version of clang-tidy, without the lines that describe this machine."""
    output = subprocess.run([PROGRAM, "--version"], stdout=subprocess.PIPE, text=True, check=True).stdout
    return "\n".join(line for line in output.splitlines() if "version" in line)


def check_each(checker: Checker, files: list[Path], pool: ThreadPoolExecutor) -> list[Result]:
    """Runs clang-tidy once for each file."""
    return list(pool.map(checker.check, files))


def check_clang_tidy(root: Path, paths: list[str], new: list[str],
                     check: Callable[[Checker, list[Path], ThreadPoolExecutor], list[Result]] = check_each) -> list[str]:
    """Checks the C++ files among `paths` and returns the findings in the `new` files.

    A header is checked as a file of its own, because the sources that include it may all be old."""
    files = [root / path for path in paths if path.endswith(SUFFIXES)]
    if not files:
        return []
    checker = Checker(root, configure(root), frozenset(root / path for path in new), default_cache(), tool_version())
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        results = check(checker, files, pool)
    print(f"clang-tidy: {len(files)} files, {sum(result.cached for result in results)} cached in {checker.cache}")
    # Every file that includes a header repeats its findings.
    return list(dict.fromkeys(finding for result in results for finding in result.findings))
