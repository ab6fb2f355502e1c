"""Drives each device on loopback with Debian's fence agent."""

import os
import pathlib
import subprocess
import tempfile
import unittest

from tests.harness.devices import ipmi, libvirt, registry, vcenter
from tests.harness.devices.device import Counts, Device
from tests.harness.devices.power import Power

# The exit statuses of an agent. The action "status" succeeds if the machine is on.
OK, FAILED, OFF = 0, 1, 2
# Takes the place of ssh, which would need an sshd and root. It runs the remote command here.
SSH = """#!/bin/bash
PATH=${0%/*}:$PATH HISTFILE=/dev/null SSH_CONNECTION="- - ${1#*@} -" VIRSH_PORT=$5 exec sh -c "${*: -1}"
"""


class RecordedPower(Power):
    """Two machines that exist only as a list of events."""

    def __init__(self) -> None:
        super().__init__([1, 2])
        self.events: list[tuple[int, str]] = []

    def is_on(self, node: int) -> bool:
        return dict(self.events).get(node) != "off"

    def _set_power(self, node: int, is_on: bool) -> None:
        self.events.append((node, "on" if is_on else "off"))

    def _set_frozen(self, node: int, is_frozen: bool) -> None:
        self.events.append((node, "suspended" if is_frozen else "resumed"))


class Agents(unittest.TestCase):
    """Each action targets node 2."""

    def setUp(self) -> None:
        self.power = RecordedPower()
        self.agent = ""
        self.parameters: list[str] = []

    def start(self, name: str) -> Device:
        """The device serves until the end of the test."""
        device = registry.DEVICES[name](self.power, "127.0.0")
        ports = self.enterContext(device.serving(0))
        self.agent = f"/usr/sbin/fence_{device.agent}"
        self.parameters = [*device.parameters(2), f"ipport={ports[device.address(2)]}", f"password={ipmi.PASSWORD}",
                           "power_wait=0", "login_timeout=30", "shell_timeout=30"]
        return device

    def expect(self, action: str, status: int) -> None:
        """Runs the agent, without the proxy settings of the environment."""
        done = subprocess.run([self.agent], input="\n".join([*self.parameters, f"action={action}"]), env={"PATH": os.defpath},
                              capture_output=True, text=True, timeout=120, check=False)
        self.assertEqual(done.returncode, status, f"{action}: {done.stdout}{done.stderr}")

    def check_switching(self) -> None:
        """Only the target goes off and on."""
        for action, status in (("status", OK), ("off", OK), ("status", OFF), ("on", OK)):
            self.expect(action, status)
        self.assertEqual(self.power.events, [(2, "off"), (2, "on")])
        self.power.events.clear()

    def check_wrong_password(self, device: Device) -> None:
        """The agent fails, and switches nothing."""
        device.set_password("changed")
        self.expect("off", FAILED)
        self.assertEqual(self.power.events, [])
        self.assertGreater(device.counts().failed_logins, 0)

    def check_suspension(self) -> None:
        """The agent takes a suspended guest for off, so a reboot resumes it."""
        self.power.suspend(2)
        self.expect("reboot", OK)
        self.assertEqual(self.power.events, [(2, "suspended"), (2, "resumed")])
        self.power.events.clear()

    def test_redfish(self) -> None:
        device = self.start("redfish")
        self.check_switching()
        self.check_wrong_password(device)

    def test_proxmox(self) -> None:
        device = self.start("proxmox")
        device.rejection_seconds = 0
        self.check_switching()
        device.dead_hosts.add("pve2")
        self.expect("off", FAILED)
        device.host_of[2] = "pve1"
        self.expect("status", OK)
        self.check_wrong_password(device)
        self.assertEqual(device.counts(), Counts(logins=6, failed_logins=1))

    def test_vcenter(self) -> None:
        device = self.start("vcenter")
        self.check_switching()
        self.check_suspension()
        self.assertEqual((device.counts(), device.sessions), (Counts(logins=5), set()))

    def test_vcenter_locks_the_account(self) -> None:
        device = self.start("vcenter")
        for _ in range(vcenter.MOST_FAILURES):
            self.assertFalse(device.is_locked())
            self.check_wrong_password(device)
        device.set_password(ipmi.PASSWORD)
        self.expect("status", FAILED)
        device.unlock()
        self.expect("status", OK)

    def test_libvirt(self) -> None:
        device = self.start("libvirt")
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))  # pylint: disable=consider-using-with
        (folder / "virsh").symlink_to(libvirt.VIRSH)
        (folder / "key").touch()
        (folder / "ssh").write_text(SSH)
        (folder / "ssh").chmod(0o755)
        self.parameters += [f"ssh_path={folder}/ssh", f"identity_file={folder}/key"]
        self.check_switching()
        self.check_suspension()
        device.migrate(2)
        self.expect("reboot", OK)
        self.assertEqual((self.power.events, device.second_copies), ([], {(2, 2)}))

    def test_switch(self) -> None:
        device = self.start("switch")
        device.login_seconds = 0
        self.check_switching()
        # After a refusal or a wrong password, the agent can wait for this timeout.
        self.parameters.append("login_timeout=3")
        with device.session:
            self.expect("off", FAILED)
        self.assertEqual(device.counts(), Counts(logins=4, refused=1))
        self.check_wrong_password(device)


if __name__ == "__main__":
    unittest.main()
