"""The devices by name, and how to start one in a rack."""

import concurrent.futures
import contextlib
from collections.abc import Iterator

from tests.harness import rack
from tests.harness.devices.device import Device
from tests.harness.devices.libvirt import Libvirt
from tests.harness.devices.power import Power, RackPower
from tests.harness.devices.proxmox import Proxmox
from tests.harness.devices.redfish import Redfish
from tests.harness.devices.switch import Switch
from tests.harness.devices.vcenter import Vcenter

KINDS: tuple[type[Device], ...] = (Redfish, Proxmox, Vcenter, Libvirt, Switch)
DEVICES = {kind.name: kind for kind in KINDS}
# The nodes need these in addition to rack.SYSTEM_PACKAGES.
PACKAGES = "fence-agents telnet"


def set_reachable(site: rack.Rack, address: str, is_reachable: bool) -> None:
    """Gives the hub a device's address, or takes it away. Packets to an address that is away get no answer."""
    site.hub.run(f"ip address replace {address}/32 dev switch" if is_reachable else f"ip address flush dev switch to {address}")


@contextlib.contextmanager
def started(name: str, site: rack.Rack, power: Power | None = None) -> Iterator[Device]:
    """Serves a device on the hub, from threads of this process. All nodes must be running.

    The devices have the addresses of the manual's examples, so a rack can have only one of the three hypervisors at a time."""
    device = DEVICES[name](power or RackPower(site))
    with contextlib.ExitStack() as stack:
        for address in device.addresses():
            set_reachable(site, address, True)
            stack.callback(set_reachable, site, address, False)
        device.equip(site)
        with concurrent.futures.ThreadPoolExecutor(1) as thread:
            thread.submit(site.enter_hub_network).result()
            thread.submit(lambda: stack.enter_context(device.serving())).result()
        yield device
