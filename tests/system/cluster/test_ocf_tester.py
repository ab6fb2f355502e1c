"""Debian's ocf-tester accepts the installed agents. The lab tests cover ocf:systole:lvs, which needs IPVS."""

import os
import unittest

from tests.harness import lab as labs

PARAMETERS = {
    "ip": ["ip=10.98.0.1", "cidr_netmask=32", "nic=eth0"],
    "filesystem": ["device=tmpfs", "fstype=tmpfs", "directory=/run/data"],
    "lvs-realserver": ["ip=10.98.0.2"],
    "check": ["command=true"],
    "hooks": ["name=web", "position=clone", "on_backup=true"],
    "reach": ["hosts=127.0.0.1", "attribute=reach"],
    "route": ["entry=10.97.0.0/16"],
    "script": ["start_cmd=touch /run/service", "stop_cmd=rm -f /run/service", "monitor_cmd=test -e /run/service"],
}


class OcfTester(unittest.TestCase):
    """One node without a cluster."""

    def test_every_agent_passes(self):
        """The metadata is checked too, against the installed DTD."""
        with labs.Lab(os.environ.get("LAB_NAME", "test"), os.environ["LAB_STAGE"], count=1, manager="none") as lab:
            lab.start()
            node = lab.nodes[0]
            node.wait_for_output("/run/power/socket", "ls", "/run/power/socket")  # The node has mounted its own file systems.
            node.run("mkdir", "/run/data")
            for agent, parameters in PARAMETERS.items():
                with self.subTest(agent):
                    options = [word for parameter in parameters for word in ("-o", parameter)]
                    done = node.run("ocf-tester", "-n", agent, *options, f"/usr/lib/ocf/resource.d/systole/{agent}", check=False)
                    self.assertIn("passed all tests", done.stdout, done.stderr)
