"""The telnet command line of an APC Switched Rack PDU (AP89xx) with firmware 5."""

import socket
import threading

from tests.harness import rack
from tests.harness.devices.device import Device
from tests.harness.devices.power import Power

# See RFC 854, 857 and 858.
IAC, WILL, DONT, ECHO, SUPPRESS_GO_AHEAD = 255, 251, 254, 1, 3
BANNER = "\nAmerican Power Conversion               Network Management Card AOS      v5.1.9\n"
SUCCESS = "E000: Success\n"
LOGIN_ATTEMPTS = 3


class Terminal:
    """A telnet connection on which a carriage return ends a line."""

    def __init__(self, connection: socket.socket) -> None:
        self.connection = connection
        connection.sendall(bytes([IAC, WILL, ECHO, IAC, WILL, SUPPRESS_GO_AHEAD]))

    def _read_byte(self) -> int:
        if data := self.connection.recv(1):
            return data[0]
        raise ConnectionResetError("the client has hung up")

    def write(self, text: str) -> None:
        """Sends text with the network's line ends."""
        self.connection.sendall(text.replace("\n", "\r\n").encode())

    def prompt(self, text: str, is_secret: bool = False) -> str:
        """Reads and echoes a line."""
        self.write(text)
        typed = bytearray()
        while (byte := self._read_byte()) != ord("\r"):
            if byte == IAC:
                if WILL <= self._read_byte() <= DONT:
                    self._read_byte()
            elif byte not in b"\0\n":
                typed.append(byte)
        line = typed.decode(errors="replace")
        self.write(f"{'*' * len(line) if is_secret else line}\n")
        return line


class Switch(Device):
    """Node N is on outlet N. While one connection is open, the switch closes all others at once."""

    name, agent, port, username = "switch", "apc", 23, "apc"

    def __init__(self, power: Power, network: str = rack.MANAGEMENT) -> None:
        super().__init__(power, network)
        self.login_seconds = 2.0
        # The automatic logout. A client that loses its power or its cable occupies the switch for so long.
        self.idle_seconds = 180.0
        # Held during a session. A test can take it in the place of an administrator who is logged in.
        self.session = threading.Lock()

    def address(self, node: int) -> str:
        return f"{self.network}.5"

    def plug(self, node: int) -> str:
        return str(node)

    def converse(self, connection: socket.socket) -> None:
        if not self.session.acquire(blocking=False):  # pylint: disable=consider-using-with  # That would wait.
            self.count_refusal()
            return
        try:
            connection.settimeout(self.idle_seconds)
            terminal = Terminal(connection)
            if any(self._authenticate(terminal) for _ in range(LOGIN_ATTEMPTS)):
                terminal.write(BANNER)
                while (words := terminal.prompt("\napc>").lower().split()) not in (["exit"], ["quit"], ["bye"]):
                    terminal.write(self._execute(words) if words else "")
        finally:
            self.session.release()

    def _authenticate(self, terminal: Terminal) -> bool:
        username = ""
        while not username:
            username = terminal.prompt("\nUser Name : ")
        password = terminal.prompt("Password  : ", is_secret=True)
        self._delay(self.login_seconds)
        return self._log_in(username, password)

    def _execute(self, words: list[str]) -> str:
        command, *arguments = words
        if command not in ("olstatus", "olon", "oloff"):
            return "E101: Command Not Found\n"
        nodes = [node for node in self.power.nodes if arguments in (["all"], [self.plug(node)])]
        if not nodes:
            return "E102: Parameter Error\n"
        self._delay(self.latency)
        if command == "olstatus":
            return SUCCESS + "".join(f"{node:2}: Outlet {node}: {'On' if self.power.is_on(node) else 'Off'}\n" for node in nodes)
        for node in nodes:
            self.power.turn(node, command == "olon")
        return SUCCESS
