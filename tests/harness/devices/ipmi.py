"""An IPMI device for each node: Debian's ipmi_sim, wired to the site's power switch."""

import re
from collections.abc import Mapping, Sequence

from tests.harness import rack
from tests.harness import systemd_machine as machines
from tests.harness.site import Computer

USER, PASSWORD = "admin", "secret"

# See ipmi_lan(5) and ipmi_sim_cmd(5). Without a GUID, the simulator refuses IPMI 2.0.
SETTINGS = """name "{node}"
set_working_mc 0x20
startlan 1
addr {address} 623
priv_limit admin
allowed_auths_admin md5
guid 000102030405060708090a0b0c0d0e0f
endlan
chassis_control "env -u LD_LIBRARY_PATH sh {folder}/chassis {node}"
user 2 true "{user}" "{password}" admin 10 md5
"""
COMMANDS = """mc_setbmc 0x20
mc_add 0x20 0 no-device-sdrs 1 1 1 0x80 0 0
mc_enable 0x20
"""
# The simulator calls it with "get power" or "set power 0|1".
CHASSIS = """switch() {{ {agent} --socket={socket} --plug="$1" --action="$2" >/dev/null; }}
case "$2 $3 ${{4:-}}" in
    "get power ") if switch "$1" status; then echo power:1; else echo power:0; fi ;;
    "set power 0") (exec >/dev/null; switch "$1" off) {background} ;;
    "set power 1") (exec >/dev/null; switch "$1" on) {background} ;;
    *) exit 1 ;;
esac
"""
# Takes the place of ipmitool on the nodes. The folder is shared, and outlasts a power cut.
RECORDER = """#!/bin/sh
echo "$*" >>/power/ipmitool.log
exec /usr/bin/ipmitool.real "$@"
"""


def chassis(agent: object, socket: object, answers_first: bool) -> str:
    """The script that connects a simulator to a power switch. A real device answers before the power is gone."""
    return CHASSIS.format(agent=agent, socket=socket, background="&" if answers_first else "")


def start_simulators(host: Computer, card: str, addresses: Mapping[str, str], script: str, *,
                     folder: object = "/root", program: Sequence[object] = ("ipmi_sim",)) -> None:
    """Gives a network card of `host` the address of each node's device, and starts a simulator there.

    `script` is usually the result of chassis(). The simulators keep their files in `folder`."""
    # pylint: disable=too-many-arguments  # The last two are only for a host without the package openipmi.
    host.put(f"{folder}/chassis", script)
    host.put(f"{folder}/commands", COMMANDS)
    for node, address in addresses.items():
        settings = f"{folder}/{node}.conf"
        host.put(settings, SETTINGS.format(node=node, address=address, user=USER, password=PASSWORD, folder=folder))
        host.run("ip", "address", "add", f"{address}/24", "dev", card)
        host.start_daemon(f"ipmi-{node}", *program, "-n", "-c", settings, "-f", f"{folder}/commands", "-s", folder)


def address_of(node: machines.Machine) -> str:
    """The address of the device of a rack's node."""
    return f"{rack.MANAGEMENT}.1{node.number}"


def start_devices(site: rack.Rack) -> None:
    """Returns when all devices answer. The hub needs the packages openipmi and ipmitool."""
    hub, addresses = site.hub, {node.name: address_of(node) for node in site.nodes}
    start_simulators(hub, site.bridge, addresses, chassis("fence_netns", "/power/socket", answers_first=False))
    for address in addresses.values():
        ask = f"ipmitool -I lanplus -C 3 -H {address} -U {USER} -P '{PASSWORD}' power status"
        machines.wait_until(lambda ask=ask: "is on" in hub.run(ask, check=False).stdout, 30,
                            lambda ask=ask: "the device answers: " + hub.run(f"{ask}; journalctl -n 20", check=False).stdout)


def record_commands(site: rack.Rack) -> None:
    """Makes the nodes record each run of ipmitool, for take_off_commands()."""
    site.hub.root.file("/power/ipmitool.log").write_text("")
    for node in site.nodes:
        # A device's monitor may be running ipmitool, and Linux refuses to write to a running program.
        node.root.file("/usr/bin/ipmitool.new").write_text(RECORDER)
        node.run("cd /usr/bin && cp ipmitool ipmitool.real && chmod +x ipmitool.new && mv ipmitool.new ipmitool")


def take_off_commands(site: rack.Rack) -> list[str]:
    """The target of each `ipmitool chassis power off` since the last call.

    The power switch can see more requests. ipmitool repeats one that has no answer after 2 s, and ipmi_sim, which answers
    only when the machine is off, carries out every copy."""
    log = site.hub.root.file("/power/ipmitool.log")
    names = {address_of(node): f"node{node.number}" for node in site.nodes}
    targets = [names[address] for address in re.findall(r"-H (\S+) .*power off", log.read_text())]
    log.write_text("")
    return targets
