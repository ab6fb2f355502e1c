"""Flows: what a client is asked, step by step, read from the TOML files below flows/CLIENT/.

A flow is `title`, optional `mask` (more patterns that hide a value in all its steps), optional `fresh = true` (it begins
on a new cluster), optional `kills_daemons = true` (it kills daemons or whole nodes, so a node of Debian's that does not
recover is booted) and `steps`.
A client is a folder with client.toml (Client below) and a file for each flow; `alone` in
its client.toml says why Debian's Pacemaker cannot do this, and that it runs on our daemons only. `releases` there lists
the releases of Debian on which it is tried: "12" (default), "13" and "testing". A flow's own `releases` narrows them.
A step has

    run       a shell command (required, unless `power` or `link` is given)
    node      where: "node1" (default), "node2", "node3"
    input     text for its standard input
    files     { "/srv/x.xml" = "text" }: files that are written on the node before it runs
    power     "off" or "on": presses the node's power button instead of running something
    link      "down" or "up": cuts or restores the node's network link instead of running something
    exit      its exit code on every side: a number (default 0), or "any" when only the sides must agree
    compare   how the sides' answers are compared: "text" (default), "sorted" (lines in any order), "stdout" (without the
              messages), "exit" (the exit code alone), "none"
    match     patterns of which each must be found in the answer of every side
    absent    patterns of which none may be found
    until     a pattern; the command is repeated until its answer has it (at most `seconds`, default 30)
    mask      more patterns that hide a value in this step
    drop      patterns of lines that are not compared
    settle    false when the next step must not wait until the cluster has nothing left to do
    differs   why the answers may differ: a sentence, shown in the report. It holds for Debian 12 alone, unless it is
              given in `from_13` or `from_testing`
    alone     why Debian's Pacemaker cannot do this step: only our answer is judged, and the report shows the reason
    from_13   { run = "...", exit = 1 }: values that replace the above on Debian 13 and testing, whose clients are newer
    from_testing   the same for testing alone
"""

import dataclasses
import pathlib
import tomllib

from tests.harness.root import CODENAMES

FLOWS = pathlib.Path(__file__).resolve().parent / "flows"
COMPARISONS = ("text", "sorted", "stdout", "exit", "none")


class FlowError(Exception):
    """A flow's file is wrong; the message names it and the step."""


@dataclasses.dataclass(frozen=True)
class Step:
    run: str = ""
    node: str = "node1"
    input: str = ""
    files: dict = dataclasses.field(default_factory=dict)
    power: str = ""
    link: str = ""
    exit: int | str = 0
    compare: str = "text"
    match: list = dataclasses.field(default_factory=list)
    absent: list = dataclasses.field(default_factory=list)
    until: str = ""
    seconds: int = 30
    mask: list = dataclasses.field(default_factory=list)
    drop: list = dataclasses.field(default_factory=list)
    settle: bool = True
    differs: str = ""
    alone: str = ""

    @property
    def name(self):
        return f"{self.node}: " + (self.run or (f"power {self.power}" if self.power else f"link {self.link}"))


@dataclasses.dataclass(frozen=True)
class Flow:
    name: str
    title: str
    steps: list
    mask: list
    fresh: bool
    kills_daemons: bool
    releases: list | None = None


@dataclasses.dataclass(frozen=True)
class Party:
    """Whose daemons run in a lab and whose tools are first in the search path: "ours" or "debian"."""

    daemons: str
    tools: str


@dataclasses.dataclass(frozen=True)
class Client:
    """What is tried (`ours`) and what it is compared with (`debian`), with the packages that it needs besides Pacemaker's."""

    name: str
    packages: list
    ours: Party
    debian: Party
    alone: str
    flows: list
    releases: list


def for_release(values, debian):
    """A step's values with those that replace them on a release."""
    general = {name: value for name, value in values.items() if name not in ("from_13", "from_testing")}
    if debian == "12":
        return general
    # A reason for another wording must not excuse another exit code or configuration.
    general.pop("differs", None)
    return general | values.get("from_13", {}) | (values.get("from_testing", {}) if debian == "testing" else {})


def make_step(values, place):
    known = {field.name for field in dataclasses.fields(Step)}
    for name in values:
        if name not in known:
            raise FlowError(f"{place}: unknown '{name}', known are {', '.join(sorted(known))}")
    step = Step(**values)
    if step.compare not in COMPARISONS:
        raise FlowError(f"{place}: compare = '{step.compare}' is none of {', '.join(COMPARISONS)}")
    if bool(step.run) + bool(step.power) + bool(step.link) != 1:
        raise FlowError(f"{place}: exactly one of 'run', 'power' and 'link' is required")
    return step


def checked_releases(releases, place):
    """A misspelled release would silently turn the tests off."""
    if releases is not None and (not releases or any(release not in CODENAMES for release in releases)):
        raise FlowError(f"{place}: releases = {releases}, known are {list(CODENAMES)}")
    return releases


def load_flow(path, debian):
    try:
        values = tomllib.loads(path.read_text())
    except tomllib.TOMLDecodeError as error:
        raise FlowError(f"{path.name}: {error}") from error
    steps = [make_step(for_release(step, debian), f"{path.name}, step {number}")
             for number, step in enumerate(values["steps"], 1)]
    return Flow(path.stem, values["title"], steps, values.get("mask", []), values.get("fresh", False),
                values.get("kills_daemons", False), checked_releases(values.get("releases"), path.name))


def load_client(folder, debian):
    values = tomllib.loads((folder / "client.toml").read_text())
    both = {"daemons": "ours", "tools": "ours"}, {"daemons": "debian", "tools": "debian"}
    steps = folder.parent / values.get("flows_of", folder.name)
    flows = [load_flow(path, debian) for path in sorted(steps.glob("*.toml")) if path.name != "client.toml"]
    return Client(folder.name, values.get("packages", []), Party(**values.get("ours", both[0])),
                  Party(**values.get("debian", both[1])), values.get("alone", ""),
                  [flow for flow in flows if flow.releases is None or debian in flow.releases],
                  checked_releases(values.get("releases", ["12"]), f"{folder.name}/client.toml"))


def load_clients(debian):
    """The clients that are tried on a release of Debian, with the steps for that release."""
    clients = [load_client(path.parent, debian) for path in sorted(FLOWS.glob("*/client.toml"))]
    return [client for client in clients if debian in client.releases]
