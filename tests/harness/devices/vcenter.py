"""The sessions and the power operations of the vSphere Automation API below /rest."""

import math
import secrets
import time

from tests.harness import rack
from tests.harness.devices.https import HttpsDevice, Request, Response
from tests.harness.devices.power import Power

SESSION = "/rest/com/vmware/cis/session"
# The default lockout policy of vCenter Single Sign-On.
MOST_FAILURES, FAILURE_SECONDS, LOCK_SECONDS = 5, 180, 300


def error(status: int, kind: str, message: str) -> Response:
    """One of the API's standard errors."""
    return status, {"type": f"com.vmware.vapi.std.errors.{kind}",
                    "value": {"messages": [{"id": f"vapi.{kind}", "default_message": message, "args": []}]}}


UNAUTHENTICATED = error(401, "unauthenticated", "Authentication required.")


class Vcenter(HttpsDevice):
    """Node N is the virtual machine vmN. It is SUSPENDED after Power.suspend()."""

    name, agent, username = "vcenter", "vmware_rest", "fence"

    def __init__(self, power: Power, network: str = rack.MANAGEMENT) -> None:
        super().__init__(power, network)
        self.sessions: set[str] = set()  # those that no client has ended; they do not expire
        self._failures: list[float] = []
        self._locked_until = -math.inf

    def address(self, node: int) -> str:
        return f"{self.network}.7"

    def plug(self, node: int) -> str:
        return f"vm{node}"

    def is_locked(self) -> bool:
        """Whether even the right password is rejected."""
        return time.monotonic() < self._locked_until

    def unlock(self) -> None:
        """Unlocks the account, as an administrator can."""
        with self._lock:
            self._failures, self._locked_until = [], -math.inf

    def _route(self, request: Request) -> Response:
        if (request.method, request.path) == ("POST", SESSION):
            return self._create_session(request)
        session = request.headers.get("vmware-api-session-id")
        if session not in self.sessions:
            return UNAUTHENTICATED
        if (request.method, request.path) == ("DELETE", SESSION):
            self.sessions.discard(session)
            return 200, None
        guests = {f"vm-{40 + node}": node for node in self.power.nodes}
        match request.method, *request.path.split("/")[1:]:
            case "GET", "rest", "vcenter", "vm":
                names = request.query.get("filter.names")
                return 200, {"value": [{"vm": guest, "name": self.plug(node), "power_state": self._state(node)}
                                       for guest, node in guests.items() if not names or self.plug(node) in names]}
            case "POST", "rest", "vcenter", "vm", guest, "power", ("start" | "stop") as action if guest in guests:
                return self._turn(guests[guest], action == "start")
        return error(404, "not_found", "Not found.")

    def _create_session(self, request: Request) -> Response:
        username, password = request.credentials()
        with self._lock:
            if self._log_in(username, password, self.is_locked()):
                session = secrets.token_hex(16)
                self.sessions.add(session)
                return 200, {"value": session}
            if username == self.username and not self.is_locked():
                now = time.monotonic()
                self._failures = [each for each in self._failures if each > now - FAILURE_SECONDS] + [now]
                if len(self._failures) >= MOST_FAILURES:
                    self._locked_until = now + LOCK_SECONDS
        return UNAUTHENTICATED

    def _state(self, node: int) -> str:
        if not self.power.is_on(node):
            return "POWERED_OFF"
        return "SUSPENDED" if node in self.power.suspended else "POWERED_ON"

    def _turn(self, node: int, is_on: bool) -> Response:
        if self._state(node) == ("POWERED_ON" if is_on else "POWERED_OFF"):
            return error(400, "already_in_desired_state", f"Virtual machine is already powered {'on' if is_on else 'off'}.")
        self.power.turn(node, is_on)
        return 200, None
