"""Runs the examples of the manual as a reader would: on a terminal, in root's home directory."""

import os
import pty
import re
import select
from collections.abc import Mapping
from typing import Protocol

from tests.harness import examples, history
from tests.harness.devices import ipmi
from tests.harness.site import Computer

# What the reader types when the output ends with such a question. A server runs until Ctrl-C.
ANSWERS = {r"[Pp]assword[^\n]*: $": f"{ipmi.PASSWORD}\n", r"\[y/N\] $": "y\n", r"\?token=\w+\n": "\x03"}
SILENCE_SECONDS = 900
WAIT_SECONDS = 180


class Login(Protocol):
    """A machine, or one user on it."""

    def command(self, line: str, /) -> list[str]:
        """The host's command line that runs a line of the shell."""


def type_command(machine: Login, command: str) -> tuple[int, str]:
    """Runs a command on a terminal, answers its questions, and returns its exit status and the text on the screen."""
    print(f"$ {command}", flush=True)
    words = machine.command(f"cd; {command}")
    pid, terminal = pty.fork()
    if pid == 0:
        os.execvp(words[0], words)
    output, answered = "", 0
    with open(terminal, "r+b", buffering=0) as screen:
        while select.select([screen], [], [], SILENCE_SECONDS)[0]:
            try:
                text = screen.read(65536).decode(errors="replace").replace("\r", "")
            except OSError:  # The command has ended.
                break
            print(text, end="", flush=True)
            output += text
            for question, answer in ANSWERS.items():
                if re.search(question, output[answered:]):
                    screen.write(answer.encode())
                    answered = len(output)
    return os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]), output


def type_example(machine: Computer, example: str, status: int = 0, names: Mapping[str, str] | None = None) -> None:
    """Types the commands of an example once. The last one must exit with `status`, and the others with 0."""
    statuses, outputs = zip(*(type_command(machine, command) for command in examples.commands(example, names)))
    examples.compare(example, *outputs, names=names)
    expected = (0,) * (len(statuses) - 1) + (status,)
    assert statuses == expected, f"the exit statuses of {example}: {statuses} instead of {expected}"


def await_example(machine: Computer, example: str) -> None:
    """Repeats an example that changes nothing until the cluster has reached the state that it shows."""
    examples.follow(example, lambda command: history.STARVED.sub("", machine.run(f"cd; {command}", check=False).stdout),
                    seconds=WAIT_SECONDS)
