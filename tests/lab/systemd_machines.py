"""Machines with kernels of their own that boot systemd and sshd, and belong to no cluster yet."""

import os
import pathlib
import shutil

from tests.harness import lab as labs
from tests.harness import machines
from tests.lab import image

INIT = pathlib.Path(__file__).with_name("systemd_init.sh")
BOOT_SECONDS = 300


class Machine(machines.Machine):
    """A node. Only the test can switch it on, because the lab's power switch would boot it without systemd."""

    def make_disk(self):
        super().make_disk()
        shutil.copy(INIT, self.directory / "machine_init.sh")


class Server(Machine, machines.Server):
    """A machine beside the cluster."""


class Machines(machines.Machines):
    """Two nodes and one server. Their disk is made on first use, from what tests/lab/run.py was given."""

    node_class = Machine

    def __init__(self):
        stage = os.environ["LAB_STAGE"] or None
        made = image.of_this_run("lab-systemd")
        super().__init__(os.environ["LAB_NAME"], made.kernel, made.disk, memory_mib=768, count=2, stage=stage)
        self.servers = [Server(self, 1)]

    def boot(self):
        """Starts all machines, and lets root on the first node log in to them."""
        everyone = self.nodes + self.servers
        for machine in everyone:
            machine.start()
        for machine in everyone:
            labs.wait_until(lambda machine=machine: machine.run("systemctl is-active ssh", check=False).returncode == 0,
                            BOOT_SECONDS, f"{machine.name} has booted", 2)
        key = self.nodes[0].run("mkdir -p ~/.ssh && cd ~/.ssh && echo StrictHostKeyChecking accept-new >config && "
                                "ssh-keygen -q -t ed25519 -N '' -f id_ed25519 && cat id_ed25519.pub").stdout
        for machine in everyone:
            machine.run("sh", "-c", 'mkdir -p ~/.ssh && echo "$0" >~/.ssh/authorized_keys', key)
