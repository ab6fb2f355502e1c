"""Machines with kernels of their own that boot systemd and sshd, and belong to no cluster yet."""

import os
import pathlib
import shutil

from tests.harness import lab as labs
from tests.harness.uml import image, machines

INIT = pathlib.Path(__file__).with_name("systemd_init.sh")
BOOT_SECONDS = 300


class Machine(machines.Machine):
    """A node. Its own disks are also called /dev/sdb and /dev/sdc."""

    def make_disk(self):
        super().make_disk()
        shutil.copy(INIT, self.directory / "machine_init.sh")


class Server(Machine, machines.Server):
    """A machine beside the cluster."""


class Machines(machines.Machines):
    """Two nodes and one server. Their disk is made on first use, from what tests/system/lab/run.py was given."""

    node_class = Machine
    kind = "lab-systemd"

    def __init__(self):
        stage = os.environ["LAB_STAGE"] or None
        made = image.of_this_run(self.kind)
        super().__init__(os.environ["LAB_NAME"], made.kernel, made.disk, memory_mib=768, count=2, stage=stage)
        self.servers = [Server(self, 1)]

    def boot(self, with_server=True):
        """Starts the nodes, and perhaps the server."""
        boot(self.nodes + (self.servers if with_server else []))


def boot(everyone: list[Machine]) -> None:
    """Starts new machines, and lets root on each log in to all."""
    for machine in everyone:
        machine.start()
    for machine in everyone:
        labs.wait_until(lambda machine=machine: machine.run("systemctl is-active ssh", check=False).returncode == 0,
                        BOOT_SECONDS, f"{machine.name} has booted", 2)
    key = everyone[0].run("ssh-keygen -q -t ed25519 -N '' -f /run/key && cat /run/key").stdout
    for machine in everyone:
        machine.run("sh", "-ec", 'umask 77; mkdir -p ~/.ssh; cd ~/.ssh; echo StrictHostKeyChecking accept-new >config;'
                    ' echo "$0" >id_ed25519; ssh-keygen -y -f id_ed25519 >authorized_keys; sync', key)
