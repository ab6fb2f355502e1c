"""A management controller for each node, with the ComputerSystem resource of DMTF's Redfish (DSP0266)."""

import json

from tests.harness.devices.https import HttpsDevice, Request, Response

ROOT = "/redfish/v1"
SYSTEMS = f"{ROOT}/Systems"
SYSTEM = f"{SYSTEMS}/1"
RESET = f"{SYSTEM}/Actions/ComputerSystem.Reset"
RESET_TYPES = ("On", "ForceOff")


def error(status: int, code: str, message: str) -> Response:
    """An error with a code of the Base message registry."""
    return status, {"error": {"code": f"Base.1.8.{code}", "message": message}}


class Redfish(HttpsDevice):
    """With basic authentication, each request is a login. Only the service root needs none."""

    name = agent = "redfish"
    username = "admin"
    shares_power = True

    def address(self, node: int) -> str:
        return f"{self.network}.1{node}"

    def plug(self, node: int) -> None:
        return None

    def _route(self, request: Request) -> Response:
        if request.path != ROOT and not self._log_in(*request.credentials()):
            return error(401, "NoValidSession", "The user name or the password is wrong.")
        node = next(each for each in self.power.nodes if self.address(each) == request.address)
        if (request.method, request.path) == ("POST", RESET):
            return self._reset(node, request.body)
        resources: dict[str, dict[str, object]] = {
            ROOT: {"@odata.type": "#ServiceRoot.v1_5_0.ServiceRoot", "Id": "RootService", "Name": "Root Service",
                   "RedfishVersion": "1.6.0", "Systems": {"@odata.id": SYSTEMS}},
            SYSTEMS: {"@odata.type": "#ComputerSystemCollection.ComputerSystemCollection", "Name": "Systems",
                      "Members@odata.count": 1, "Members": [{"@odata.id": SYSTEM}]},
            SYSTEM: {"@odata.type": "#ComputerSystem.v1_5_0.ComputerSystem", "Id": "1", "Name": "System",
                     "PowerState": "On" if self.power.is_on(node) else "Off",
                     "Actions": {"#ComputerSystem.Reset": {"target": RESET, "ResetType@Redfish.AllowableValues": RESET_TYPES}}}}
        if request.method == "GET" and request.path in resources:
            return 200, {"@odata.id": request.path, **resources[request.path]}
        return error(404, "ResourceMissingAtURI", f"There is no resource at {request.path}.")

    def _reset(self, node: int, body: str) -> Response:
        try:
            kind = json.loads(body)["ResetType"]
        except (ValueError, KeyError, TypeError):
            return error(400, "ActionParameterMissing", "The action needs a ResetType.")
        if kind not in RESET_TYPES:
            return error(400, "ActionParameterNotSupported", f"The ResetType {kind} is not supported.")
        self.power.turn(node, kind == "On")
        return 204, None
