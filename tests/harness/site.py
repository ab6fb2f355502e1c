"""What a test can do with every kind of machine, and with every group of machines."""

import abc
import base64
import ctypes
import json
import os
import subprocess
import time
from collections.abc import Callable
from typing import Any, Generic, TypeVar

# How long a slow step may take, such as a boot or a failover on an emulated machine.
SECONDS = 300
# With these options, a command asks no question.
YES = "--yes --allow-interruption"
CLONE_NEWNET = 0x40000000

Status = dict[str, Any]
Value = TypeVar("Value")


class LabError(Exception):
    """A step of a lab failed; the message names the step and shows what it printed."""


def run(*command: object, check: bool = True, timeout: float = 60, **options: Any) -> subprocess.CompletedProcess[str]:
    """Runs a command of the host and returns its CompletedProcess, its output as text."""
    done = subprocess.run([str(word) for word in command], stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          stdin=subprocess.DEVNULL, text=True, errors="replace", timeout=timeout, check=False, **options)
    if check and done.returncode != 0:
        raise LabError(f"{' '.join(map(str, command))}: exit {done.returncode}\n{done.stdout[-4000:]}")
    return done


def wait_until(condition: Callable[[], Value | None], seconds: float, what: str | Callable[[], str],
               interval: float = 0.05) -> Value:
    """Polls `condition` until it is true and returns its value; LabError naming `what` after `seconds`."""
    end = time.monotonic() + seconds
    while True:
        value = condition()
        if value:
            return value
        if time.monotonic() > end:
            raise LabError(f"not within {seconds} s: {what() if callable(what) else what}")
        time.sleep(interval)


def enter_network(path: str) -> None:
    """Moves the calling thread into the network namespace that a file stands for."""
    with open(path, "rb") as namespace:
        if ctypes.CDLL(None, use_errno=True).setns(namespace.fileno(), CLONE_NEWNET) != 0:
            raise OSError(ctypes.get_errno(), f"cannot enter {path}: {os.strerror(ctypes.get_errno())}")


def is_healthy_and_idle(status: Status) -> bool:
    """Whether a status shows a healthy cluster that has nothing left to do."""
    return status.get("health") == "healthy" and not status["planned_actions"] and not status["pending_operations"]


class Computer(abc.ABC):
    """A back end implements the four abstract methods, and gets the others."""

    name: str
    command_seconds: float = 60
    # How long ask() waits by default. With None, it waits as long as run().
    answer_seconds: float | None = None

    @abc.abstractmethod
    def start(self) -> None:
        """Switches it on, and returns before it has booted."""

    @abc.abstractmethod
    def kill(self) -> None:
        """Cuts its power."""

    @abc.abstractmethod
    def is_on(self) -> bool:
        """Whether it has power."""

    @abc.abstractmethod
    def command(self, *words: object) -> list[str]:
        """The host's command line that runs `words` on it."""

    @property
    def is_running(self) -> bool:
        """Whether it is on and not paused. It may still be booting."""
        return self.is_on()

    def run(self, *words: object, check: bool = True, timeout: float | None = None,
            **options: Any) -> subprocess.CompletedProcess[str]:
        """Runs a command on it; a single word with spaces is given to a shell."""
        if len(words) == 1 and " " in str(words[0]):
            words = ("sh", "-c", words[0])
        return run(*self.command(*words), check=check, timeout=timeout or self.command_seconds, **options)

    def output(self, *words: object) -> str:
        """What a command prints, without the space around it. The command must succeed."""
        return self.run(*words).stdout.strip()

    def succeeds(self, *words: object) -> bool:
        """Whether a command exits with 0."""
        return self.run(*words, check=False).returncode == 0

    def ask(self, *words: object, timeout: float | None = None) -> str:
        """The output of a command, whatever its exit status. Unlike run(), it raises no error if the machine is silent."""
        try:
            return self.run(*words, check=False, timeout=timeout or self.answer_seconds).stdout if self.is_running else ""
        except (LabError, subprocess.TimeoutExpired):
            return ""

    def expect_exit(self, command: str, code: int, *texts: str, timeout: float | None = None) -> str:
        """Runs a shell command, and prints and returns its output. It must have this exit status and print these texts."""
        done = self.run("sh", "-c", command, check=False, timeout=timeout)
        print(f"{self.name}$ {command}\n{done.stdout}", flush=True)
        assert done.returncode == code, f"{command}: exit {done.returncode} instead of {code}\n{done.stdout}"
        for text in texts:
            assert text in done.stdout, f"{command}: no '{text}' in\n{done.stdout}"
        return done.stdout

    def wait_for_output(self, expected: str, *words: str, seconds: float = 30) -> None:
        """Runs a command until it prints this."""
        wait_until(lambda: self.run(*words, check=False).stdout.strip() == expected, seconds,
                   f"{' '.join(words)} prints {expected} on {self.name}")

    def put(self, path: str, content: str | bytes) -> None:
        """Creates a small file with its folders. The machine must run."""
        encoded = base64.b64encode(content.encode() if isinstance(content, str) else content).decode()
        self.run("sh", "-c", 'echo "$0" | base64 --decode | install -D -m 644 /dev/stdin "$1"', encoded, path)

    def start_daemon(self, name: str, *words: object) -> None:
        """Runs a program in the background, until the machine loses power. This implementation needs systemd."""
        self.run("systemd-run", "--unit", name, *words)

    def has_address(self, address: str) -> bool:
        """Whether the machine answers, and its kernel has this address."""
        return f" {address}/" in self.ask("ip", "-oneline", "address")

    def status(self) -> Status:
        """The JSON of `systole status`. It is empty if the machine does not answer."""
        try:
            return json.loads(self.ask("systole", "status", "--output-as=json"))
        except ValueError:
            return {}


NodeT = TypeVar("NodeT", bound=Computer)


class Site(Generic[NodeT]):
    """The nodes of a cluster on a network switch."""

    nodes: list[NodeT]
    # The machine that has the switch. Clients and simulated devices run there.
    hub: Computer
    # The name of the switch among the hub's network interfaces.
    bridge: str

    def node(self, name: str) -> NodeT:
        """The node with this host name."""
        return next(node for node in self.nodes if node.name == name)

    def nodes_with(self, address: str) -> list[NodeT]:
        """The nodes whose kernels have this address."""
        return [node for node in self.nodes if node.has_address(address)]

    def status(self) -> Status:
        """The JSON of `systole status` on the first node that has one; otherwise empty."""
        return next((status for status in (node.status() for node in self.nodes) if "health" in status), {})

    def wait(self, condition: Callable[[], Value | None], what: str, seconds: float = SECONDS) -> Value:
        """Like wait_until(), but the error shows the problems of the cluster."""
        return wait_until(condition, seconds,
                          lambda: f"{what}: {[each['message'] for each in self.status().get('problems', [])]}", 2)

    def is_ready(self) -> bool:
        """Whether the next step of a test may begin. A site with mirrors or a witness demands more than this."""
        return is_healthy_and_idle(self.status())

    def wait_until_ready(self, seconds: float = SECONDS) -> None:
        """Waits for is_ready()."""
        self.wait(self.is_ready, "the site is ready", seconds)
