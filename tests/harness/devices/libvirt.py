"""A libvirt host for each node. The hub's sshd checks the logins, and virsh.sh forwards the commands of virsh(1)."""

import pathlib
import re
import shlex
import shutil
import socket

from tests.harness import rack
from tests.harness import systemd_machine as machines
from tests.harness.devices.device import Counts, Device
from tests.harness.devices.power import Power

VIRSH = pathlib.Path(__file__).with_name("virsh.sh")
KEY, AUTHORIZED_KEYS = "/root/.ssh/fence", "/root/.ssh/fence_authorized"
# At this level, sshd logs the local address of each connection and the keys that it rejects.
SSHD_SETTINGS = """LogLevel VERBOSE
Match LocalAddress {addresses}
    PermitRootLogin yes
    AuthorizedKeysFile {keys}
"""


class Libvirt(Device):
    """Node N is the guest vmN of host N. Power.suspend() saves a guest. `is_refusing` applies to libvirtd, not to sshd."""

    name, agent, port, username = "libvirt", "virsh", 16509, "root"
    options = (f"identity_file={KEY}",)

    def __init__(self, power: Power, network: str = rack.MANAGEMENT) -> None:
        super().__init__(power, network)
        # Pairs of a guest and a host that has started it, although it has migrated away. No machine runs for such a copy.
        self.second_copies: set[tuple[int, int]] = set()
        # The hosts on which each guest is defined. The last one has the node's machine.
        self._hosts = {node: [node] for node in power.nodes}
        self._hub: machines.Machine | None = None

    def address(self, node: int) -> str:
        return f"{self.network}.{6 + node}"

    def plug(self, node: int) -> str:
        return f"vm{node}"

    def commands(self) -> list[str]:
        return [self._command(f"ip={self.address(node)}", f"node{node}={self.plug(node)}") for node in self.power.nodes]

    def equip(self, site: rack.Rack) -> None:
        super().equip(site)
        hub = self._hub = site.hub
        for node in site.nodes:
            node.run(f"install -m 600 /root/.ssh/id_ed25519 {KEY}")
        shutil.copy(VIRSH, hub.root.file("/usr/bin/virsh"))
        hub.root.file("/etc/ssh/sshd_config.d/libvirt.conf").write_text(
            SSHD_SETTINGS.format(addresses=",".join(self.addresses()), keys=AUTHORIZED_KEYS))
        self.set_password(self._password)
        self.authorize_key(True)
        hub.run("systemctl restart ssh")

    def set_password(self, password: str) -> None:
        """Does not affect the logins with the key, which commands() uses."""
        super().set_password(password)
        if self._hub:
            self._hub.run(f"printf 'root:%s\\n' {shlex.quote(password)} | chpasswd")

    def authorize_key(self, is_authorized: bool) -> None:
        """Makes the hosts of a rack accept or reject the nodes' key."""
        assert self._hub, "equip() comes first"
        self._hub.run(f"cp /root/.ssh/id_ed25519.pub {AUTHORIZED_KEYS}" if is_authorized else f"rm -f {AUTHORIZED_KEYS}")

    def counts(self) -> Counts:
        log = self._hub.output("journalctl --sync; journalctl --output cat -t sshd -t sshd-session") if self._hub else ""
        clients = {client for client, host in re.findall(r"Connection from (\S+ port \d+) on (\S+)", log)
                   if host in self.addresses()}
        attempts = re.findall(r"(Accepted|Failed) (?:publickey|password) for .* from (\S+ port \d+)", log)
        verdicts = [verdict for verdict, client in attempts if client in clients]
        return Counts(verdicts.count("Accepted"), verdicts.count("Failed"), super().counts().refused)

    def migrate(self, node: int, host: int = 0) -> None:
        """Moves a guest and leaves its definition behind. Host 0 has no fence device."""
        self._hosts[node].append(host)

    def converse(self, connection: socket.socket) -> None:
        host = next(each for each in self.power.nodes if self.address(each) == connection.getsockname()[0])
        with connection.makefile(errors="replace") as stream:
            words = stream.readline().split()
        self._delay(self.latency)
        connection.sendall(self._execute(host, words).encode())

    def _runs(self, node: int, host: int) -> bool:
        return self.power.runs(node) if self._hosts[node][-1] == host else (node, host) in self.second_copies

    def _execute(self, host: int, words: list[str]) -> str:
        guests = {self.plug(node): node for node, hosts in self._hosts.items() if host in hosts}
        match words:
            case ["list"] | ["list", "--all"]:
                lines = [f" {node:<4} {name:6} running" if self._runs(node, host) else f" -    {name:6} shut off"
                         for name, node in guests.items() if "--all" in words or self._runs(node, host)]
                return "\n".join([" Id   Name   State", "-" * 23, *lines])
            case "domstate" | "start" | "destroy", name if name not in guests:
                return f"error: failed to get domain '{name}'"
            case "domstate", name:
                return "running" if self._runs(guests[name], host) else "shut off"
            case ("start" | "destroy") as command, name:
                return self._turn(guests[name], host, command == "start")
        return f"error: unknown command: '{' '.join(words)}'"

    def _turn(self, node: int, host: int, is_on: bool) -> str:
        name = self.plug(node)
        if self._runs(node, host) == is_on:
            return "error: Domain is already active" if is_on else (
                f"error: Failed to destroy domain '{name}'\nerror: Requested operation is not valid: domain is not running")
        if self._hosts[node][-1] == host:
            self.power.turn(node, is_on)
        elif is_on:
            self.second_copies.add((node, host))
        else:
            self.second_copies.discard((node, host))
        return f"Domain '{name}' {'started' if is_on else 'destroyed'}"
