"""An IPMI device for each machine of a mirror site: the ipmi_sim of the machines' image, at the switch."""

import contextlib
import os
import pathlib
import subprocess
from collections.abc import Iterator

from tests.harness import lab as labs
from tests.harness.devices import ipmi
from tests.harness.uml import image, mirror_network
from tests.harness.uml.mirror_machines import Machines

# Like a real device, it answers before the power is gone.
CHASSIS = """#!/bin/sh
switch() {{ {agent} --socket={socket} --plug="$1" --action="$2" >/dev/null; }}
case "$2 $3 ${{4:-}}" in
    "get power ") if switch "$1" status; then echo power:1; else echo power:0; fi ;;
    "set power 0") (exec >/dev/null; switch "$1" off) & ;;
    "set power 1") (exec >/dev/null; switch "$1" on) & ;;
    *) exit 1 ;;
esac
"""


def add_command(lab: Machines) -> str:
    """The shell command that adds the devices to the cluster."""
    plugs = " ".join(f"{node.name}={mirror_network.ipmi_address(node)}" for node in lab.nodes)
    return (f"echo {ipmi.PASSWORD} >/root/password && "
            f"systole fence add ipmilan {plugs} username={ipmi.USER} cipher=3 --password-file /root/password")


@contextlib.contextmanager
def devices(lab: Machines) -> Iterator[None]:
    """Runs the simulators."""
    usr, folder = pathlib.Path(lab.kernel).parents[1], lab.directory / "ipmi"
    folder.mkdir()
    (folder / "commands").write_text(ipmi.COMMANDS)
    (folder / "chassis").write_text(CHASSIS.format(agent=image.FENCE_AGENT, socket=lab.directory / "power/socket"))
    libraries = ":".join(map(str, usr.glob("lib/*-linux-gnu")))
    with contextlib.ExitStack() as stack:
        for node in lab.nodes:
            address = mirror_network.ipmi_address(node)
            settings = ipmi.SETTINGS.format(node=node.name, address=address, user=ipmi.USER, password=ipmi.PASSWORD)
            (folder / node.name).write_text(settings.replace("/root", f"env -u LD_LIBRARY_PATH sh {folder}"))
            labs.run("ip", "-n", lab.switch, "address", "add", f"{address}/24", "dev", "br0")
            stack.callback(stack.enter_context(subprocess.Popen(
                ["ip", "netns", "exec", lab.switch, "env", f"LD_LIBRARY_PATH={libraries}", usr / "bin/ipmi_sim", "-n",
                 "-c", folder / node.name, "-f", folder / "commands", "-s", folder],
                stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, env={"PATH": os.environ["PATH"]})).kill)
        yield
