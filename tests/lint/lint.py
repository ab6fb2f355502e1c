#!/usr/bin/env python3
"""Checks what a compiler does not: who may include whom, what a core may not call, sizes, formatting.

Every message names the place and what to do instead. Exit status 1 when something was found.
"""

import graphlib
import pathlib
import re
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent

CORE_LIBRARIES = ["lib/base", "lib/model", "lib/cib", "lib/xml", "lib/history/event.h", "lib/history/activity.h"]
# The parts of the controller's core, lowest first. A part may use only those before it, and none of the files in
# crmd/core itself, where the whole state is.
CORE_PARTS = [f"crmd/core/{part}" for part in
              ("wire", "interlock", "replication", "membership", "attributes", "operations", "transition")]

# What the commands share, lowest first.
COMMAND_PARTS = ["crmd/admin/machines", "crmd/admin/change", "crmd/admin/mirrors", "crmd/admin/fences",
                 "crmd/admin/services", "crmd/admin/backups"]
BELOW_COMMANDS = ["lib", "policy", "crmd/facts", "crmd/prediction", "fencing/core", "agents/native",
                  "crmd/survey", "crmd/observer/jobs/core"]

# Folder -> folders whose headers it may include (itself always). The longest matching prefix holds.
LAYERS = {
    "lib/base": [],
    "lib/model": ["lib/base"],
    "lib/xml": ["lib/base"],
    "lib/text": ["lib/base", "lib/xml"],
    "lib/merge": ["lib/base", "lib/text", "lib/xml"],
    "lib/daemon": ["lib/base"],
    "lib/process": ["lib/base", "lib/daemon"],
    "lib/ipc": ["lib/base", "lib/daemon", "lib/xml"],
    "lib/cluster": ["lib/base", "lib/daemon"],
    "lib/corosync_conf": ["lib/base", "lib/cluster", "lib/process"],
    "lib/cib": ["lib/base", "lib/model", "lib/xml"],
    "lib/cib/store": ["lib/base", "lib/xml", "lib/cib", "lib/process"],
    "lib/cib_model": ["lib/base", "lib/model", "lib/xml", "lib/cib"],
    "lib/ocf": ["lib/base", "lib/model", "lib/xml", "lib/process"],
    "lib/history": ["lib/base", "lib/model", "lib/xml", "lib/cib", "lib/daemon", "lib/process", "lib/text"],
    "lib/witness": ["lib/base", "lib/model", "lib/process"],
    "lib/mounts": ["lib/base", "lib/process"],
    "lib/netlink": ["lib/base", "lib/daemon"],
    "lib/import": ["lib/base", "lib/model", "lib/xml"],
    "lib/cli": ["lib/base", "lib/xml", "lib/model", "lib/client", "lib/text"],
    "lib/remote": ["lib/base", "lib/daemon", "lib/ipc", "lib/process"],
    "lib/client": ["lib/base", "lib/model", "lib/xml", "lib/ipc", "lib/cib", "lib/daemon", "lib/ocf", "lib/process",
                   "lib/remote"],
    "policy": ["lib/base", "lib/model"],
    "policy/render": ["lib/base", "lib/cli", "lib/model", "policy"],
    "policy/verify": ["lib", "policy"],
    "crmd/core": CORE_LIBRARIES,
    **{part: CORE_LIBRARIES + CORE_PARTS[:place] for place, part in enumerate(CORE_PARTS)},
    "crmd/remote_login": [],
    "crmd/shell": ["lib", "policy", "crmd/core", "crmd/health", "crmd/facts", "agents/executor/shell/active_units.h",
                   "agents/native/health/target.h", "crmd/survey/conditions/unit_list.h"],
    "crmd/health": ["lib/base", "lib/model", "policy"],
    "crmd/supervisor": ["lib"],
    "crmd/tools": ["lib", "policy", "crmd/prediction"],
    "crmd/tools/input": ["lib"],
    "crmd/prediction": ["lib", "policy"],
    "crmd/facts": ["lib", "policy", "fencing/core", "fencing/shell/cib_reader.h", "fencing/shell/standing.h",
                   "crmd/health", "crmd/prediction"],
    "crmd/what_if": ["lib", "policy", "crmd/facts", "crmd/prediction", "fencing/core"],
    **{part: BELOW_COMMANDS + COMMAND_PARTS[:place] for place, part in enumerate(COMMAND_PARTS)},
    # The row of each command's folder. No command may use another, or the dashboard.
    "crmd/admin/cli": [*BELOW_COMMANDS, *COMMAND_PARTS, "crmd/health", "crmd/what_if", "agents/tester"],
    "crmd/recorder": ["lib", "policy"],
    "crmd/survey/core": ["lib/base", "lib/model"],
    "crmd/survey": ["lib", "agents/native/mirror/control", "agents/native/health/target.h"],
    "crmd/observer/core": ["lib/base", "lib/model", "crmd/survey/core"],
    "crmd/observer/follow/core": ["lib/base", "lib/model", "crmd/survey/core", "crmd/observer/jobs/core/job_files.h"],
    "crmd/observer/jobs/core": ["lib/base", "lib/model", "crmd/survey/core"],
    "crmd/observer": ["lib", "crmd/survey", "fencing/shell"],
    "crmd/tickler/core": ["lib/base"],
    "crmd/tickler": ["lib", "agents/native/ip/neighbours.h", "agents/native/ip/packets.h"],
    "crmd/dashboard": ["lib", "policy", "crmd/facts", "crmd/prediction", "crmd/what_if"],
    "agents/command": ["lib", "agents/native/common"],
    "agents/guard": ["lib", "agents/native", "fencing/witness"],
    "agents/native": ["lib"],
    "agents/native/health": ["lib", "agents/command", "agents/native"],
    "agents/native/mirror": ["lib", "agents/native/common", "agents/native/mirror", "fencing/core", "fencing/shell/cib_reader.h"],
    "agents/native/mirror/core": ["lib/base", "lib/model"],
    "agents/tester": ["lib", "agents/executor"],
    "agents/remote": ["lib", "agents/executor"],
    "agents/executor/core": ["lib/base", "lib/model"],
    "agents/executor/keeper": ["lib/base", "lib/process"],
    "agents/executor/shell": ["lib", "agents/executor/core", "agents/executor/keeper"],
    "agents/executor": ["lib", "agents/executor"],
    "fencing/core": ["lib/base", "lib/model"],
    "fencing/shell": ["lib", "fencing/core", "agents/native/ip/neighbours.h"],
    "fencing/witness/core": ["lib/base", "lib/model"],
    "fencing/witness": ["lib", "fencing/core", "fencing/shell/standing.h"],
    "fencing/tools": ["lib", "fencing/core"],
    "fencing/agents": ["lib"],
}

# Header -> the only places that may include it, and what the others use instead.
RESTRICTED = {
    "lib/corosync_conf/source.h": (["lib", "crmd/facts", "fencing/witness", "agents/guard", "agents/native/mirror/watcher"],
                                   "crmd/facts/source.h"),
    "lib/history/open_source.h": (["lib", "crmd/facts"], "crmd/facts/source.h"),
    "lib/history/json_writer.h": (["lib/history"], "lib/cli/json.h"),
}

CORES = ("lib/base", "lib/model", "lib/import", "policy", "crmd/core", "crmd/health", "agents/executor/core", "fencing/core",
         "agents/native/mirror/core", "fencing/witness/core", "crmd/survey/core", "crmd/observer/core", "crmd/tickler/core",
         "crmd/observer/follow/core", "crmd/observer/jobs/core")
NOT_CORES = ("policy/render", "policy/verify")

# What a core may not do -> what it does instead.
BANNED_IN_CORES = {
    r"\b(system|steady|high_resolution)_clock::now\b": "take the time as an input",
    r"(?<![\w>])(std)?::time\s*\(|\b(clock_gettime|gettimeofday|timespec_get)\s*\(": "take the time as an input",
    # The argument tells the C function from a member or a variable named time.
    r"(\breturn |(?<![\w.:])(?<!->)(?<!\w ))time\s*\(\s*(nullptr|NULL|0|&[\w.>-]+)\s*\)": "take the time as an input",
    r"\bgetenv\s*\(": "take the value as an input",
    r"\b(rand|random|srand)\s*\(|std::random_device": "take the random number as an input",
    r"std::(cout|cerr|clog)\b|\bf?printf\s*\(": "return what happened; a shell prints it",
    r"\blog\(LogLevel|\bbase::log\(": "return what happened; the shell logs it",
    r"#include <(fstream|iostream|thread|mutex|filesystem|unistd\.h|sys/.*)>": "move it into a shell or adapter",
    r"#include <(qb|corosync|libxml|sqlite3)": "use plain values; an adapter in lib/ converts",
}
BANNED_EVERYWHERE = {
    r"\b(strcpy|strcat|sprintf|gets|strtok|system|popen|atoi|atol)\s*\(": "use lib/base/strings.h or lib/process",
    r"\b(TODO|FIXME|XXX)\b": "finish it, or describe the limit in the documentation",
    r"\bassert\s*\(": "use CHECK of lib/base/check.h, which holds in release builds too",
}
# The agents of lib/model/agent_traits.cc, and the ways in which code could compare a name with theirs.
AGENT_NAME = r'"(ocf:\w+:)?(filesystem|lvm[\w-]*|drbd|ip|ipaddr2?|ipv6addr|mirror|mirror-state|nfs|lvs|url|reach|\.mount)"'
AGENT_COMPARISON = re.compile(
    r'(agent|(?<![.\w])type\b)[\w.>()", -]*?([!=]=\s*([\w:]+\{[^{}]*)?|_with\()' + AGENT_NAME +
    r"|equal_ignoring_case\([^;&|]*\btype\b[^;&|]*" + AGENT_NAME, re.I)
# The number of such comparisons that a file may have.
# The file system agent compares the type of a disk's signature.
AGENT_COMPARISONS_ALLOWED = {"lib/model/agent_traits.cc": 1, "agents/native/filesystem/identity.cc": 1}
MAX_LINES = 600
FORMATTED = (".cc", ".h")


def tracked_files():
    if not (ROOT / ".git").exists():
        found = (pathlib.PurePosixPath(file.relative_to(ROOT)) for file in ROOT.rglob("*") if file.is_file())
        return [path for path in found if path.parts[0] != "build"]
    out = subprocess.run(["git", "ls-files", "-co", "--exclude-standard"], cwd=ROOT, capture_output=True, text=True,
                         check=True).stdout
    return [pathlib.PurePosixPath(line) for line in out.splitlines() if (ROOT / line).is_file()]


def within(path, folder):
    return path == folder or path.startswith(folder + "/")


def layer_of(path):
    return max((layer for layer in LAYERS if within(path, layer)), key=len, default=None)


def check_includes(path, text, found):
    layer = layer_of(path)
    if layer is None:
        return
    for number, line in enumerate(text.splitlines(), 1):
        match = re.match(r'#include "([^"]+)"', line)
        if not match:
            continue
        target = match.group(1)
        if "/" not in target:
            found(number, f'"{target}": include by the path from the root')
        elif layer == "crmd/admin/cli" and within(target, layer) and target.split("/")[3] != path.split("/")[3]:
            found(number, f"a command may not use {target}: move what they share to one of {', '.join(COMMAND_PARTS)}")
        elif not within(target, layer) and not any(within(target, allowed) for allowed in LAYERS[layer]):
            allowed = ", ".join(LAYERS[layer]) or "nothing else"
            found(number, f"{layer} may not use {target}: it may use {allowed}")
        elif target in RESTRICTED and not any(within(path, place) for place in RESTRICTED[target][0]):
            found(number, f"{layer} may not use {target}: use {RESTRICTED[target][1]}")


def strip_comments(line):
    return re.sub(r'"(\\.|[^"\\])*"', '""', line).split("//")[0]


def check_banned(path, text, found):
    core = any(within(path, c) for c in CORES) and not any(within(path, n) for n in NOT_CORES)
    rules = dict(BANNED_EVERYWHERE, **(BANNED_IN_CORES if core else {}))
    if path in ("lib/base/check.cc", "lib/base/log.h"):
        rules = BANNED_EVERYWHERE  # The two places that the rules send everybody to.
    for number, line in enumerate(text.splitlines(), 1):
        code = line if "TODO" in line or "FIXME" in line or line.startswith("#include") else strip_comments(line)
        for pattern, instead in rules.items():
            if re.search(pattern, code):
                found(number, f"'{re.search(pattern, code).group(0)}' is not used here: {instead}")


def check_agent_names(path, text, found):
    """Code that recognizes agents by their names soon disagrees with other such code."""
    for match in list(AGENT_COMPARISON.finditer(text))[AGENT_COMPARISONS_ALLOWED.get(path, 0):]:
        found(text.count("\n", 0, match.end()) + 1, "an agent's name is not compared here: ask lib/model/agent_traits.h")


def check_whole_state(path, text, found):
    """A forward declaration would get round the rule for includes."""
    if layer_of(path) not in CORE_PARTS:
        return
    for number, line in enumerate(text.splitlines(), 1):
        if "ControllerState" in strip_comments(line):
            found(number, "a part of the core may not take the whole state: take the part's context, or single states")


def check_no_main(path, text, found):
    """The policy engine consists of libraries; programs live elsewhere."""
    if not within(path, "policy"):
        return
    for number, line in enumerate(text.splitlines(), 1):
        if re.search(r"(?<![.>:\w])main\s*\(|\b\w+_MAIN\s*\(", strip_comments(line)):
            found(number, "policy/ holds libraries only: move the program to crmd/admin/cli, crmd/tools or tests/bench")


def check_file(path, problems):
    text = (ROOT / path).read_text(errors="replace")
    name = str(path)

    def found(number, message):
        problems.append(f"{name}:{number}: {message}")

    lines = text.count("\n")
    if lines > MAX_LINES:
        found(lines, f"{lines} lines; {MAX_LINES} at most: split it by concern")
    if path.suffix == ".h" and "#pragma once" not in text:
        found(1, "a header begins with #pragma once")
    check_includes(name, text, found)
    check_whole_state(name, text, found)
    check_no_main(name, text, found)
    if not name.startswith("tests/"):
        check_banned(name, text, found)
        check_agent_names(name, text, found)


def check_docs(files, problems):
    """Paths that the documents name must exist."""
    names = {str(f) for f in files}
    folders = {str(parent) for f in files for parent in f.parents}
    for document in files:
        if document.suffix != ".md":
            continue
        for number, line in enumerate((ROOT / document).read_text().splitlines(), 1):
            for path in re.findall(r"`((?:lib|policy|crmd|agents|fencing|schemas|tests|doc)/[\w./-]*)`", line):
                if path.rstrip("/") not in names and path.rstrip("/") not in folders:
                    problems.append(f"{document}:{number}: there is no {path}")


def check_loops(texts, problems):
    """The folders of crmd form a chain. LAYERS alone would allow a loop through a sub-folder or a single header."""
    uses = {}
    for name, text in texts.items():
        if name.startswith("crmd/"):
            own = name.split("/")[1]
            uses.setdefault(own, set()).update(set(re.findall(r'^#include "crmd/(\w+)/', text, re.M)) - {own})
    try:
        graphlib.TopologicalSorter(uses).prepare()
    except graphlib.CycleError as error:
        problems.append(f"crmd: these folders include each other: {', '.join(sorted(set(error.args[1])))}; move what they share below them")


def check_format(files, problems):
    sources = [str(f) for f in files if f.suffix in FORMATTED]
    for start in range(0, len(sources), 200):
        done = subprocess.run(["clang-format", "--dry-run", "-Werror", *sources[start:start + 200]], cwd=ROOT,
                              capture_output=True, text=True)
        places = re.findall(r"^(\S+?):\d+:\d+: error", done.stderr, re.M)
        problems.extend(f"{name}: not formatted: clang-format -i {name}" for name in sorted(set(places)))


def main():
    files = tracked_files()
    problems = []
    for path in files:
        if path.suffix in FORMATTED:
            check_file(path, problems)
    check_loops({str(path): (ROOT / path).read_text(errors="replace") for path in files if path.suffix in FORMATTED}, problems)
    check_docs(files, problems)
    check_format(files, problems)
    print("\n".join(problems) if problems else f"lint: {len(files)} files, nothing found")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
