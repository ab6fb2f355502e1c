"""The web server or its agent fails."""

import contextlib
import signal
from collections.abc import Iterator

from tests.faults.kinds import processes, verify
from tests.faults.layout import FAULT_FOLDER
from tests.faults.server import Server
from tests.faults.site import ServerSite


def signal_daemon(server: Server, number: signal.Signals, *states: str) -> None:
    """Signals the web server, and waits until its process is in one of these states."""
    pids = processes.find(server.machine.group, "nginx")
    processes.send(pids, number)
    verify(lambda: pids and all(processes.status(pid, "State") in states for pid in pids), f"the web server gets {number.name}")


@contextlib.contextmanager
def crash(_site: ServerSite, server: Server) -> Iterator[None]:
    """The web server dies once."""
    signal_daemon(server, signal.SIGKILL, "", "Z")
    yield


@contextlib.contextmanager
def hang(_site: ServerSite, server: Server) -> Iterator[None]:
    """The web server's process lives, but never answers again."""
    signal_daemon(server, signal.SIGSTOP, "T")
    yield


@contextlib.contextmanager
def agent_fault(site: ServerSite, server: Server, name: str) -> Iterator[None]:
    """One of the faults of daemon_agent.sh. The agent must meet it on at least one node."""
    flag = server.machine.root.file(f"{FAULT_FOLDER}/{name}")
    flag.touch()
    yield
    flag.unlink(missing_ok=True)
    verify(lambda: any(node.root.file(f"{FAULT_FOLDER}/{name}.seen").exists() for node in site.nodes),
           f"the agent has a {name}", 0)


@contextlib.contextmanager
def no_backend(_site: ServerSite, server: Server) -> Iterator[None]:
    """The web server's unit cannot start."""
    flag = server.machine.root.file(f"{FAULT_FOLDER}/no-backend")
    flag.touch()
    yield
    verify(lambda: not processes.find(server.machine.group, "nginx"), f"the web server does not run on {server.name}", 0)
    flag.unlink()
