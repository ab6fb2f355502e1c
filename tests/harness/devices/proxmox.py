"""The API of a Proxmox VE cluster; see https://pve.proxmox.com/wiki/Proxmox_VE_API."""

import re
import secrets
import time
import urllib.parse

from tests.harness import rack
from tests.harness.devices.https import HttpsDevice, Request, Response
from tests.harness.devices.power import Power

NO_DATA = {"data": None}
HOST_UNREACHABLE = 595


class Proxmox(HttpsDevice):
    """Node N is the guest 10N, at first on the host pveN. The API's address outlasts the loss of any of these hosts."""

    name, agent, port, username = "proxmox", "pve", 8006, "fence@pve"
    options = ("pve_node_auto=1", *HttpsDevice.options)

    def __init__(self, power: Power, network: str = rack.MANAGEMENT) -> None:
        super().__init__(power, network)
        self.host_of = {node: f"pve{node}" for node in power.nodes}
        self.dead_hosts: set[str] = set()
        self.rejection_seconds = 3.0  # Proxmox delays its answer to a failed login
        self._hosts = list(self.host_of.values())
        self._csrf_tokens: dict[str, str] = {}  # by ticket

    def address(self, node: int) -> str:
        return f"{self.network}.7"

    def plug(self, node: int) -> str:
        return str(100 + node)

    def _route(self, request: Request) -> Response:
        if (request.method, request.path) == ("POST", "/api2/json/access/ticket"):
            return self._issue_ticket(dict(urllib.parse.parse_qsl(request.body)))
        cookie = re.search(r"PVEAuthCookie=([^;]+)", request.headers.get("Cookie", ""))
        token = cookie and self._csrf_tokens.get(cookie[1])
        if not token or (request.method != "GET" and request.headers.get("CSRFPreventionToken") != token):
            return 401, None
        match request.method, *request.path.split("/")[1:]:
            case "GET", "api2", "json", "nodes":
                return 200, {"data": [{"node": host, "type": "node", "status": "offline" if host in self.dead_hosts else "online"}
                                      for host in self._hosts]}
            case method, "api2", "json", "nodes", host, "qemu", *rest:
                return (HOST_UNREACHABLE, None) if host in self.dead_hosts else self._on_host(host, [method, *rest])
        return 501, NO_DATA

    def _issue_ticket(self, form: dict[str, str]) -> Response:
        if not self._log_in(form.get("username", ""), form.get("password", "")):
            self._delay(self.rejection_seconds)
            return 401, NO_DATA
        stamp = f"{int(time.time()):08X}"
        ticket, token = f"PVE:{self.username}:{stamp}::{secrets.token_hex()}", f"{stamp}:{secrets.token_hex()}"
        self._csrf_tokens[ticket] = token
        return 200, {"data": {"username": self.username, "ticket": ticket, "CSRFPreventionToken": token}}

    def _summary(self, node: int) -> dict[str, object]:
        return {"vmid": int(self.plug(node)), "name": f"node{node}", "status": "running" if self.power.runs(node) else "stopped"}

    def _on_host(self, host: str, words: list[str]) -> Response:
        guests = {self.plug(node): node for node, place in self.host_of.items() if place == host}
        match words:
            case ["GET"] if host in self._hosts:
                return 200, {"data": [self._summary(node) for node in guests.values()]}
            case "GET", guest, "status", "current" if guest in guests:
                return 200, {"data": self._summary(guests[guest])}
            case "POST", guest, "status", ("start" | "stop") as action if guest in guests:
                self.power.turn(guests[guest], action == "start")
                return 200, {"data": f"UPID:{host}:00000001:00000001:{int(time.time()):08X}:qm{action}:{guest}:{self.username}:"}
        return 500, NO_DATA
