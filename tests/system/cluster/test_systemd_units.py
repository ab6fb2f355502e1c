"""Units whose processes outlive a stop job, with a real systemd that runs as a user manager on a lab node."""

import os
import pathlib
import subprocess
import unittest
import xml.etree.ElementTree as ET

from tests.harness import lab as labs
from tests.harness.cluster import ClusterTest

SOCKET = "/run/dbus/system_bus_socket"
MANAGER = f"env XDG_RUNTIME_DIR=/run/user HOME=/run/user DBUS_SESSION_BUS_ADDRESS=unix:path={SOCKET} SYSTEMD_UNIT_PATH=/srv/units"
# Each service's settings, and whether it has stopped when systemd is done with it.
SERVICES = {
    "plain": ("ExecStart=/bin/sleep infinity", True),
    "children": ("KillMode=process\nExecStart=/bin/sh -c 'sleep infinity & wait'", True),
    "unkillable": ("SendSIGKILL=no\nTimeoutStopSec=100ms\nExecStart=/usr/bin/env --ignore-signal=TERM sleep infinity", False),
    "unsignalled": ("KillMode=none\nExecStart=/bin/sleep infinity", False),
    "initscript": ("Type=forking\nKillMode=process\nGuessMainPID=no\nRemainAfterExit=yes\n"
                   "ExecStart=/bin/sh -c 'sleep infinity &'\nExecStop=/bin/false", False),
}
UNITS = {"default.target": "[Unit]\nWants=dbus.socket dbus.service\n",
         "basic.target": "[Unit]\n",
         "dbus.socket": f"[Socket]\nListenStream={SOCKET}\n",
         "dbus.service": "[Service]\nExecStart=/usr/bin/dbus-daemon --session --nofork --address=systemd: --systemd-activation\n",
         **{f"{name}.service": f"[Service]\n{text}\n" for name, (text, _) in SERVICES.items()}}


def remove_control_group(group):
    """Removes a control group with its children, once the node's processes have left it."""
    labs.wait_until(lambda: "populated 0" in (group / "cgroup.events").read_text(), 60, f"{group} is empty")
    for folder, _, _ in os.walk(group, topdown=False):
        os.rmdir(folder)


@unittest.skipUnless(os.environ.get("LAB_LONG"), "a long test: set LAB_LONG=1")
@unittest.skipUnless(os.path.exists("/lib/systemd/systemd") and os.path.exists("/usr/bin/dbus-daemon"), "needs systemd and D-Bus")
class SystemdUnits(ClusterTest):
    """One node without fencing, so that a failed stop stays in the status."""

    lab_options = {"count": 1, "token": 10000}

    @classmethod
    def setUpClass(cls):
        hierarchy = labs.run("findmnt", "--first-only", "--noheadings", "--output=TARGET", "--types=cgroup2").stdout.strip()
        group = pathlib.Path(hierarchy) / f"systole-units-{os.getpid()}"
        group.mkdir()
        cls.addClassCleanup(remove_control_group, group)
        super().setUpClass()
        cls.node = cls.lab.nodes[0]
        (cls.node.directory / "srv/units").mkdir()
        for name, text in UNITS.items():
            (cls.node.directory / "srv/units" / name).write_text(text)
        boot = ("mkdir -p /run/user /run/systemd/system && mount -t cgroup2 none /sys/fs/cgroup && "
                f"exec {MANAGER} /lib/systemd/systemd --user")
        # The manager sees only its own control group, so it cannot touch those of this machine.
        manager = cls.node.command("unshare", "--cgroup", "--mount", "sh", "-c", boot)
        cls.lab.children.append(subprocess.Popen(  # pylint: disable=consider-using-with  # The lab ends it.
            ["sh", "-c", f'echo 0 >{group}/cgroup.procs && exec "$@" </dev/null >/dev/null 2>&1', "sh", *manager]))
        ask = ("busctl", f"--address=unix:path={SOCKET}", "list", "--acquired")
        labs.wait_until(lambda: "systemd1" in cls.node.run(*ask, check=False).stdout, 60, "systemd is on the bus", 0.2)

    def await_results(self, action):
        """Waits until `action` is the last operation of every service, and returns the services for which it returned 0."""
        def results():
            found = ET.fromstring(self.node.run("cibadmin", "--query", "--scope=status").stdout).iter("lrm_rsc_op")
            done = {each.get("id").removesuffix("_last_0"): each.get("rc-code") for each in found
                    if each.get("id").endswith("_last_0") and each.get("operation") == action and each.get("op-status") != "-1"}
            return done.keys() == SERVICES.keys() and done
        return {name for name, code in labs.wait_until(results, 300, f"every {action} has ended", 0.3).items() if code == "0"}

    def test_a_stop_fails_while_the_service_runs(self):
        resources = "".join(f'<primitive id="{name}" class="systemd" type="{name}"><operations>'
                            f'<op id="{name}-stop" name="stop" interval="0" timeout="{200 if stops else 3}s"/>'
                            '</operations></primitive>'
                            for name, (_, stops) in SERVICES.items())
        self.node.run("crm_attribute", "--name=stonith-enabled", "--update=false")
        # A start can make systemd reload, which is slow on a loaded machine.
        self.node.run("crm_attribute", "--type=op_defaults", "--name=timeout", "--update=200s")
        self.node.run("cibadmin", "--replace", "--scope=resources", "--xml-text", f"<resources>{resources}</resources>")
        self.assertEqual(self.await_results("start"), set(SERVICES))
        self.node.run("crm_attribute", "--name=stop-all-resources", "--update=true")
        self.assertEqual(self.await_results("stop"), {name for name, (_, stops) in SERVICES.items() if stops})
