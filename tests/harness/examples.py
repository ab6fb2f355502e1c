"""Compares the examples of the manual with the output of the product.

An example is a fenced block whose first line is "```console NAME". Each command follows "$ ", and its output follows the command.
A test refers to it as "PAGE#NAME", with PAGE relative to doc/admin or else to the project. CONTRIBUTING.md has the rules.
"""

import dataclasses
import os
import pathlib
import re
import textwrap
import time
from collections.abc import Callable, Mapping, Sequence

ROOT = pathlib.Path(__file__).resolve().parents[2]
# If this environment variable is 1, output that differs is written into the page, and the comparison does not fail.
RECORD = "SYSTOLE_RECORD_EXAMPLES"
BLOCK = re.compile(r"^(?P<indent> *)```console *(?P<name>.*)\n(?P<body>(?:.*\n)*?) *```$", re.M)
OMISSION = "..."

AMOUNT_OF_TIME = r"\d+(?:\.\d+)? ?(?:ms|s|min|h|seconds?|minutes?)\b"
# The parts of the output that differ between two runs. Each matches only another of its kind.
VARIABLE = {
    "time": r"(?<![\w:.])(?:\d{4}-\d\d-\d\d[ T])?\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z| ?[+-]\d\d:?\d\d)?(?!:?\w)",
    "date": r"\b\d{4}-\d\d-\d\d\b",
    "duration": rf"\b{AMOUNT_OF_TIME}(?: {AMOUNT_OF_TIME})*",
    # A version, or seconds in a table. An IP address has more parts.
    "decimal": r"(?<![\w.])\d+(?:\.\d+){1,2}(?!\.?\d)",
    "id": r"\b[0-9a-f]{12}\b",
    "dc": r"(?<=\(DC )[\w-]+",
}


@dataclasses.dataclass
class Step:
    """A command of an example, and the output that the page shows for it."""

    command: str
    output: str


def page_of(example: str) -> pathlib.Path:
    """The file that has an example."""
    name = example.partition("#")[0]
    page = ROOT / "doc/admin" / name
    return page if page.exists() else ROOT / name


def find(example: str) -> re.Match[str]:
    """The example's block in the present text of its page."""
    text = page_of(example).read_text(encoding="utf-8")
    found = [block for block in BLOCK.finditer(text) if block["name"] == example.partition("#")[2]]
    if len(found) != 1:
        raise AssertionError(f"{example}: the page has {len(found)} examples of this name")
    return found[0]


def steps(example: str) -> list[Step]:
    """The steps of an example. A command continues on the next line after a backslash."""
    before, *parts = re.split(r"^\$ ((?:.*\\\n)*.*)\n", textwrap.dedent(find(example)["body"]), flags=re.M)
    if before or not parts:
        raise AssertionError(f'{example}: the first line must be "$ COMMAND"')
    return [Step(command, output) for command, output in zip(parts[::2], parts[1::2])]


def renamed(text: str, names: Mapping[str, str]) -> str:
    """Replaces whole words in one pass, so two names can be swapped."""
    if not names:
        return text
    choices = "|".join(re.escape(name) for name in sorted(names, key=len, reverse=True))
    return re.sub(rf"(?<!\w)(?:{choices})(?!\w)", lambda found: names[found[0]], text)


def commands(example: str, names: Mapping[str, str] | None = None) -> list[str]:
    """The commands of an example, for the lab. `names` maps the lab's names and addresses to those of the page."""
    in_lab = {shown: real for real, shown in (names or {}).items()}
    return [renamed(step.command, in_lab) for step in steps(example)]


def stable_lines(text: str, varies: Sequence[str]) -> list[str]:
    """The lines that are not empty, with single spaces, and with a placeholder for each variable part."""
    text = "\n".join(" ".join(line.split()) for line in text.splitlines() if line.strip())
    # The table of nodes marks whichever node was elected.
    text = re.sub(r"(?<=\d) DC$", "", text, flags=re.M)
    for kind, pattern in (*(("varies", each) for each in varies), *VARIABLE.items()):
        text = re.sub(pattern, f"<{kind}>", text)
    return text.splitlines()


def matches(shown: str, real: str, varies: Sequence[str] = ()) -> bool:
    """Whether a page may show `real` as `shown`. It may break a long line, and omit lines or a part of one with "..."."""
    pattern = ""
    for line in stable_lines(shown, varies):
        pattern += r"^(?:.*\n)*?" if line == OMISSION else ".*".join(map(re.escape, line.split(OMISSION))) + r"[ \n]"
    return re.fullmatch(pattern, "".join(f"{line}\n" for line in stable_lines(real, varies)), re.M) is not None


def transcript(parts: Sequence[Step]) -> str:
    """The steps as a page shows them."""
    lines = (line for step in parts for line in f"$ {step.command}\n{step.output}".rstrip().splitlines())
    return "".join(f"{line.rstrip()}\n" for line in lines)


def corrected(example: str, outputs: Sequence[str], names: Mapping[str, str] | None, varies: Sequence[str]) -> list[Step]:
    """The steps of an example, with the real output wherever the page does not match it."""
    real = [renamed(output, names or {}) for output in outputs]
    return [step if matches(step.output, output, varies) else Step(step.command, output)
            for step, output in zip(steps(example), real, strict=True)]


def compare(example: str, *outputs: str, names: Mapping[str, str] | None = None, varies: Sequence[str] = ()) -> None:
    """Raises AssertionError unless the example shows these outputs, one for each of its commands.

    `varies` has regular expressions for more text that differs between runs, such as a percentage."""
    shown, real = steps(example), corrected(example, outputs, names, varies)
    if real == shown:
        return
    if os.environ.get(RECORD) != "1":
        raise AssertionError(f"{example} shows:\n{transcript(shown)}\nThe real output is:\n{transcript(real)}\n"
                             f"If that is correct, repeat the test with {RECORD}=1.")
    block = find(example)
    body = textwrap.indent(transcript(real), block["indent"])
    page_of(example).write_text(block.string[:block.start("body")] + body + block.string[block.end("body"):], encoding="utf-8")
    print(f"recorded {example}", flush=True)


def follow(example: str, run: Callable[[str], str], *, names: Mapping[str, str] | None = None, varies: Sequence[str] = (),
           seconds: float = 0) -> None:
    """Gives each command of an example to `run`, which returns its output, and compares as compare() does.

    With `seconds`, it repeats the commands for so long until the output matches. They must then change nothing."""
    deadline = time.monotonic() + seconds
    while True:
        outputs = [run(command) for command in commands(example, names)]
        if time.monotonic() >= deadline or corrected(example, outputs, names, varies) == steps(example):
            break
        time.sleep(0.5)
    compare(example, *outputs, names=names, varies=varies)
