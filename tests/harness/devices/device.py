"""The account, the counters and the TCP listeners that all devices have."""

import abc
import contextlib
import dataclasses
import socket
import socketserver
import threading
from collections.abc import Iterator
from typing import Any

from tests.harness import rack
from tests.harness.devices import ipmi
from tests.harness.devices.power import Power

PASSWORD_FILE = "/root/password"


@dataclasses.dataclass
class Counts:
    """The totals of all addresses of a device since its start."""

    logins: int = 0  # only those that succeeded
    failed_logins: int = 0
    refused: int = 0  # connections


class Device(abc.ABC):  # pylint: disable=too-many-instance-attributes  # Tests set and read most of them.
    """The fence devices of one kind for all nodes. A test may change the attributes while they serve."""

    name: str
    agent: str  # without "fence_"
    port: int
    username: str
    options: tuple[str, ...] = ()  # further parameters of the agent
    shares_power = False  # whether a node's device loses power with the node

    def __init__(self, power: Power, network: str = rack.MANAGEMENT) -> None:
        self.power, self.network = power, network
        self.latency = 0.0  # seconds before each request or command is carried out
        self.is_refusing = False  # closes each new connection at once
        self.is_closed = threading.Event()
        self._password = ipmi.PASSWORD
        self._counts = Counts()
        self._lock = threading.RLock()

    @abc.abstractmethod
    def address(self, node: int) -> str:
        """The address of the device that switches a node."""

    @abc.abstractmethod
    def plug(self, node: int) -> str | None:
        """The device's name for a node, or None if the address identifies the node."""

    @abc.abstractmethod
    def converse(self, connection: socket.socket) -> None:
        """Serves one connection, in a thread of its own."""

    def addresses(self) -> list[str]:
        """Each address once."""
        return list(dict.fromkeys(map(self.address, self.power.nodes)))

    def parameters(self, node: int) -> list[str]:
        """The agent's input lines for a node, without the action and the password."""
        plug = [f"plug={self.plug(node)}"] if self.plug(node) else []
        return [f"ip={self.address(node)}", *plug, f"username={self.username}", *self.options]

    def commands(self) -> list[str]:
        """The commands that add the devices to a cluster, in the form of doc/admin/fencing.md."""
        nodes = self.power.nodes
        shared = [f"ip={self.address(nodes[0])}"] if self.plug(nodes[0]) else []
        return [self._command(*shared, *(f"node{node}={self.plug(node) or self.address(node)}" for node in nodes))
                + f" --password-file {PASSWORD_FILE}"]

    def _command(self, *targets: str) -> str:
        return " ".join(["systole fence add", self.agent, *targets, f"username={self.username}", *self.options, "--yes"])

    def equip(self, site: rack.Rack) -> None:
        """Gives the machines the files that commands() needs."""
        for node in site.nodes:
            node.root.file(PASSWORD_FILE).write_text(self._password)

    def set_password(self, password: str) -> None:
        """Changes the password on the device only. Open sessions stay valid."""
        self._password = password

    def counts(self) -> Counts:
        """A copy of the counters."""
        with self._lock:
            return dataclasses.replace(self._counts)

    def count_refusal(self) -> None:
        """Records a connection that was closed unanswered."""
        with self._lock:
            self._counts.refused += 1

    def _log_in(self, username: str, password: str, is_locked: bool = False) -> bool:
        is_accepted = (username, password) == (self.username, self._password) and not is_locked
        with self._lock:
            self._counts.logins += is_accepted
            self._counts.failed_logins += not is_accepted
        return is_accepted

    def _delay(self, seconds: float) -> None:
        if self.is_closed.wait(seconds):
            raise ConnectionAbortedError("the device was closed")

    @contextlib.contextmanager
    def serving(self, port: int | None = None) -> Iterator[dict[str, int]]:
        """Listens in the calling thread's network namespace, and yields the port of each address. Port 0 picks free ones."""
        with contextlib.ExitStack() as stack:
            ports = {}
            for address in self.addresses():
                listener = stack.enter_context(Listener(self, address, self.port if port is None else port))
                threading.Thread(target=listener.serve_forever, args=[0.2], daemon=True).start()
                stack.callback(listener.shutdown)
                ports[address] = listener.server_address[1]
            stack.callback(self.is_closed.set)
            yield ports


class Listener(socketserver.ThreadingTCPServer):
    """Closing it ends all connections and waits for their threads, so that no machine is switched afterwards."""

    allow_reuse_address = True
    request_queue_size = 64

    def __init__(self, device: Device, address: str, port: int) -> None:
        self.device = device
        self.connections: set[socket.socket] = set()
        super().__init__((address, port), socketserver.BaseRequestHandler)

    def finish_request(self, request: Any, client_address: object) -> None:
        self.connections.add(request)
        try:
            if self.device.is_refusing:
                self.device.count_refusal()
            elif not self.device.is_closed.is_set():
                request.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                # A client can hang up at any time. TLS takes over its socket, and therefore gets a copy.
                with contextlib.suppress(OSError), request.dup() as connection:
                    self.device.converse(connection)
        finally:
            self.connections.discard(request)

    def server_close(self) -> None:
        for connection in list(self.connections):
            with contextlib.suppress(OSError):
                connection.shutdown(socket.SHUT_RDWR)
        super().server_close()
