"""Machines with kernels of their own that boot systemd and sshd, and belong to no cluster yet."""

import functools
import os
import pathlib
import shutil
from typing import Self

from tests.harness import lab as labs
from tests.harness.site import SECONDS
from tests.harness.uml import image, machines

INIT = pathlib.Path(__file__).with_name("systemd_init.sh")


class SystemdNode(machines.Machine):
    """A node. Its own disks are also called /dev/sdb and /dev/sdc."""

    def make_disk(self) -> None:
        super().make_disk()
        shutil.copy(INIT, self.directory / "machine_init.sh")


class SystemdServer(SystemdNode, machines.Server):
    """A machine beside the cluster."""


class SystemdLab(machines.Machines):
    """Two nodes, and a server for clients and devices."""

    node_class = SystemdNode
    server_class = SystemdServer
    server_count = 1
    kind = "lab-systemd"  # a key of image.KINDS

    @classmethod
    def of_image(cls, name: str, made: image.Image, stage: str | pathlib.Path | None = None) -> Self:
        """A lab whose machines start from this image, and mount `stage` over it. `with` creates and destroys it."""
        return cls(name, made.kernel, made.disk, memory_mib=768, count=2, servers=cls.server_count,
                   stage=pathlib.Path(stage).resolve() if stage else None)

    @classmethod
    def of_this_run(cls, kind: str | None = None) -> Self:
        """Like of_image(), with the name and the packages or tree that tests/system/lab/run.py was given."""
        return cls.of_image(os.environ["LAB_NAME"], image.of_this_run(kind or cls.kind), os.environ["LAB_STAGE"])

    def boot(self, with_server: bool = True) -> None:
        """Starts the new machines, and lets root on each log in to all."""
        everyone = self.nodes + (self.servers if with_server else [])
        for machine in everyone:
            machine.start()
        for machine in everyone:
            labs.wait_until(functools.partial(machine.succeeds, "systemctl is-active ssh"), SECONDS,
                            f"{machine.name} has booted", 2)
        key = everyone[0].run("ssh-keygen -q -t ed25519 -N '' -f /run/key && cat /run/key").stdout
        for machine in everyone:
            machine.run("sh", "-ec", 'umask 77; mkdir -p ~/.ssh; cd ~/.ssh; echo StrictHostKeyChecking accept-new >config;'
                        ' echo "$0" >id_ed25519; ssh-keygen -y -f id_ed25519 >authorized_keys; sync', key)
