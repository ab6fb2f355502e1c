"""Two nodes with IPMI, a quorum device, and the watchdog as the fallback, set up with the commands of doc/admin/fencing.md.

The server runs corosync-qnetd, and Debian's ipmi_sim for each node. The tests judge by which machine answers for the service
address, and by the kernels' messages and boot IDs.
"""

import json
import re
import subprocess
import sys
import time

from tests.harness import lab as labs
from tests.harness.devices import ipmi
from tests.harness.site import YES
from tests.harness.uml.systemd_machines import SystemdLab
from tests.system.lab.machine_test import ADDRESS, SECONDS, MachineTest
from tests.system.lab.test_recipe_quorum_disk import HOLDERS, RESET

PAGE = labs.SOURCE / "doc/admin/fencing.md"
SUBSTITUTIONS = (
    (r"192\.0\.2\.1(\d)\b", r"10.99.0.\1"),
    (r"198\.51\.100\.1(\d)\b", r"10.99.0.2\1"),
    # These machines are slow.
    ("--qdevice arbiter", "--qdevice 10.99.0.11 --tolerate 6s"),
    ("username=admin", f"username=admin cipher=3 --password-file /root/password {YES}"),
    # /dev/watchdog is a driver of user-mode Linux that needs a program on the host. softdog gets the next name.
    ("add sbd", f"add sbd watchdog=/dev/watchdog1 {YES}"),
)
# A simulator runs only while its machine has power, and no test may get as far as switching with it.
CHASSIS = '[ "$2 $3" = "get power" ] && echo power:1\n'


class PulledPlug(MachineTest):
    """Each test ends with a healthy cluster, which the next one uses."""

    @classmethod
    def setUpClass(cls):
        cls.lab = cls.enterClassContext(SystemdLab.of_this_run())
        cls.lab.boot()
        addresses = {node.name: f"{cls.lab.subnet}.2{node.number}" for node in cls.lab.nodes}
        ipmi.start_simulators(cls.lab.servers[0], "vec0", addresses, CHASSIS)
        first = cls.lab.nodes[0]
        first.run(f"echo {ipmi.PASSWORD} >/root/password")
        script = re.search(r"^```sh\n# On node1\n(.*?)^```$", PAGE.read_text(), re.M | re.S)[1]
        for pattern, replacement in SUBSTITUTIONS:
            script = re.sub(pattern, replacement, script)
        for command in [*script.splitlines(), f"systole service add web --address {ADDRESS} {YES}"]:
            print(f"# {command}\n{first.run(command, timeout=2 * SECONDS).stdout}", flush=True)
        for node in cls.lab.nodes:
            node.run("sync")

    @classmethod
    def ipmi_address(cls, verb, node):
        """With "delete", the node's IPMI device vanishes from the network. "add" brings it back."""
        cls.lab.servers[0].run(f"ip address {verb} {cls.lab.subnet}.2{node.number}/24 dev vec0")

    def holders(self):
        """The machines that have answered for the service address, in order."""
        return [f"node{number}" for number in (self.lab.directory / "holders").read_text().split()]

    def fail_over(self, victim, survivor, fault):
        """Takes the IPMI device of the serving node away and calls `fault`. Returns its kernel messages until the takeover."""
        survivor.run(f"systole move web {victim.name} {YES}", timeout=SECONDS)
        boot = survivor.run("cat /proc/sys/kernel/random/boot_id").stdout
        command = ["ip", "netns", "exec", self.lab.switch, sys.executable, HOLDERS, "br0", ADDRESS]
        with open(self.lab.directory / "holders", "wb") as output:
            recorder = self.enterContext(subprocess.Popen(command, stdout=output))  # pylint: disable=consider-using-with
        self.addCleanup(recorder.kill)
        self.wait(self.holders, "the address answers")
        console = victim.directory / "console.log"
        before = console.stat().st_size

        self.ipmi_address("delete", victim)
        fault()
        began = time.monotonic()
        self.wait(lambda: self.holders()[-1] == survivor.name, f"{survivor.name} has the address")
        messages = console.read_bytes()[before:]
        print(f"The address moved after {time.monotonic() - began:.0f} s.", flush=True)

        # User-mode Linux stops at a reset, but it does not come back by itself.
        victim.kill()
        victim.link(True)
        self.ipmi_address("add", victim)
        victim.start()
        self.wait_for_coordinator()
        self.wait(lambda: "watchdog" in survivor.run("stonith_admin", "--list", victim.name).stdout, "sbd guards the node again")
        self.wait_active(f"fence-{victim.name}-ipmilan", survivor)
        self.assertEqual(self.holders(), [victim.name, survivor.name])
        self.assertEqual(survivor.run("cat /proc/sys/kernel/random/boot_id").stdout, boot)
        return messages

    def test_a_check_finds_no_gap_in_the_fencing(self):
        """The lab has only one network."""
        report = json.loads(self.lab.nodes[0].run("systole check --no-ssh --output-as=json", check=False).stdout)
        self.assertEqual({finding["id"] for finding in report["findings"]} - {"near-miss"}, {"single-link"})

    def test_a_pulled_plug_fails_over(self):
        """The victim is the node that the quorum device prefers."""
        victim, survivor = self.lab.nodes
        self.fail_over(victim, survivor, victim.kill)

    def test_an_unreachable_node_resets_before_the_takeover(self):
        """To the survivor, this looks like a pulled plug. With kdump, the watchdog is the last of three configured levels."""
        survivor, victim = self.lab.nodes
        # The agent's own monitor fails without a crash kernel.
        survivor.run(f"systole fence add kdump timeout=5 pcmk_monitor_action=metadata {YES}", timeout=SECONDS)
        self.assertIn('index="3" devices="watchdog"', survivor.run("cibadmin --query --scope fencing-topology").stdout)
        self.assertRegex(self.fail_over(victim, survivor, lambda: victim.link(False)), RESET)
