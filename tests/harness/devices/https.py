"""The base of the devices that have a JSON API over HTTPS."""

import abc
import base64
import dataclasses
import email.message
import functools
import http.server
import json
import socket
import ssl
import tempfile
import urllib.parse
from typing import Any

from tests.harness import lab as labs
from tests.harness import rack
from tests.harness.devices.device import Device
from tests.harness.devices.power import Power

# The HTTP status and the JSON body, if there is one.
Response = tuple[int, dict[str, Any] | None]


@dataclasses.dataclass(frozen=True)
class Request:
    """One HTTP request."""

    address: str  # of the device
    method: str
    path: str
    query: dict[str, list[str]]
    headers: email.message.Message
    body: str

    def credentials(self) -> tuple[str, str]:
        """The user name and the password of basic authentication. They are empty if the header is missing or invalid."""
        try:
            text = base64.b64decode(self.headers.get("Authorization", "").removeprefix("Basic ")).decode()
        except ValueError:
            text = ""
        username, _, password = text.partition(":")
        return username, password


@functools.cache
def self_signed() -> ssl.SSLContext:
    """A certificate that no client trusts, like that of a new device."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    with tempfile.TemporaryDirectory() as folder:
        labs.run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                 "-subj", "/CN=fence-device", "-keyout", "key", "-out", "certificate", cwd=folder)
        context.load_cert_chain(f"{folder}/certificate", f"{folder}/key")
    return context


class Handler(http.server.BaseHTTPRequestHandler):
    """Passes the requests of one connection to `server`, which is an HttpsDevice."""

    server: Any
    protocol_version = "HTTP/1.1"

    def _serve(self) -> None:
        url = urllib.parse.urlsplit(self.path)
        body = self.rfile.read(int(self.headers.get("Content-Length", "0"))).decode(errors="replace")
        status, document = self.server.respond(Request(self.connection.getsockname()[0], self.command, url.path.rstrip("/"),
                                                       urllib.parse.parse_qs(url.query), self.headers, body))
        content = b"" if document is None else json.dumps(document).encode()
        self.send_response_only(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    do_GET = do_POST = do_DELETE = _serve


class HttpsDevice(Device):
    """A subclass implements the API in _route()."""

    port = 443
    options: tuple[str, ...] = ("ssl_insecure=1",)

    def __init__(self, power: Power, network: str = rack.MANAGEMENT) -> None:
        super().__init__(power, network)
        self._tls = self_signed()

    @abc.abstractmethod
    def _route(self, request: Request) -> Response:
        """Carries out a request."""

    def respond(self, request: Request) -> Response:
        """Carries out a request after the latency, even if its client has given up by then."""
        self._delay(self.latency)
        return self._route(request)

    def converse(self, connection: socket.socket) -> None:
        with self._tls.wrap_socket(connection, server_side=True) as secured:
            Handler(secured, secured.getpeername(), self)  # type: ignore[arg-type]  # It needs no real server.
