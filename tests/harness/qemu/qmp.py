"""Sends commands to a running QEMU. Debian 12 has no package with a Python client for its protocol, QMP."""

import json
import pathlib
import socket
from typing import Any

from tests.harness import lab as labs

TIMEOUT_SECONDS = 120


def execute(path: pathlib.Path, command: str, arguments: dict[str, Any]) -> Any:
    """Returns the command's result. Raises LabError if QEMU refuses it, and OSError if QEMU does not answer."""
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(TIMEOUT_SECONDS)
        connection.connect(str(path))
        for request in ({"execute": "qmp_capabilities"}, {"execute": command, "arguments": arguments, "id": 1}):
            connection.sendall(json.dumps(request).encode())
        with connection.makefile() as lines:
            reply = next((message for message in map(json.loads, lines) if "id" in message), None)
    if reply is None:
        raise ConnectionError(f"{path}: QEMU exited during {command}")
    if "error" in reply:
        raise labs.LabError(f"{path}: {command}: {reply['error']['desc']}")
    return reply["return"]
