"""Clusters of machines with kernels of their own, as processes of this machine (user-mode Linux).

As the labs of lab.py, but a node has a real kernel (file systems, locks, DRBD, IPVS) and real disks, and its power can
be cut: what was not on the disk by then is lost. /dev/ubda is its system, /dev/ubdb and /dev/ubdd are its own, and
all nodes share /dev/ubdc.
"""

import os
import pathlib
import shutil
import sys

from tests.harness import lab as labs

HERE = pathlib.Path(__file__).resolve().parent
SERVER_NUMBERS = 10  # added to the numbers of servers
FILES = (HERE / "machine_init.sh", labs.HERE / "node_shell")


def prefer(pid):
    """Lets the scheduler prefer the session of a process.

    A guest's kernel and its processes take turns at every system call and page fault. On a busy machine each turn waits for
    others otherwise, and guests are ten times slower."""
    group = pathlib.Path(f"/proc/{pid}/autogroup")
    if group.exists():
        group.write_text("-10")


class Machine(labs.Node):
    """One machine. What `tests/system/cluster` does with a node works with it, too."""

    def make_network(self):
        port = f"p{self.number}"
        if labs.run("ip", "-n", self.lab.switch, "link", "show", port, check=False).returncode != 0:
            labs.run("ip", "-n", self.lab.switch, "tuntap", "add", "dev", port, "mode", "tap")
            labs.run("ip", "-n", self.lab.switch, "link", "set", port, "master", "br0", "up")

    def make_disk(self):
        """The folders that are read or written from outside, and the disks; what was written to these stays."""
        for part in ("etc-corosync", "var-log", "srv"):
            (self.directory / part).mkdir(parents=True, exist_ok=True)
        for file in FILES:
            # The power switch must not replace what a derived class has put there.
            if not (self.directory / file.name).exists():
                shutil.copy(file, self.directory)
        (self.directory / "hosts").write_text(f"127.0.0.1 localhost\n{self.lab.hosts()}\n")
        (self.directory / "etc-corosync/corosync.conf").write_text(self.lab.corosync_conf())
        for disk in (self.directory / "own.img", self.directory / "second.img", self.lab.directory / "shared.img"):
            if not disk.exists():
                disk.touch()
                os.truncate(disk, self.lab.disk_mib << 20)

    def kernel_command(self):
        disk = self.directory / "system.cow"
        return [self.lab.kernel, f"mem={self.lab.memory_mib}M", f"umid={self.name}", f"uml_dir={self.directory}/",
                f"ubda={disk},{self.lab.disk}", f"ubdb={self.directory / 'own.img'}",
                # Shared: without a lock on the file.
                f"ubdcc={self.lab.directory / 'shared.img'}",
                f"ubdd={self.directory / 'second.img'}",
                f"vec0:transport=tap,ifname=p{self.number},depth=128,gro=1,mac=02:00:00:00:00:{self.number:02x}",
                "root=/dev/ubda", "rw", "init=/usr/sbin/lab-init", "con=null", "con0=fd:0,fd:1", "quiet",
                # Without these a guest's clock may lose its one timer, and stand still.
                "nohz=off", "highres=off",
                f"LAB_DIR={self.directory}", f"LAB_NODE={self.name}", f"LAB_ADDRESS={self.address}",
                f"LAB_POWER={self.lab.subnet}.254:{labs.POWER_PORT}", *([f"LAB_STAGE={self.lab.stage}"] if self.lab.stage else [])]

    def start(self):
        """Power on; returns before the machine has booted."""
        if self.unshare_pid is not None:
            return
        self.make_network()
        self.make_disk()
        shutil.rmtree(self.directory / self.name, ignore_errors=True)
        processor = self.number % os.cpu_count()
        # A kernel that moves between processors is several times slower.
        command = self.lab.hub.command("unshare", "--pid", "--fork", "--kill-child", *self.kernel_command())
        self.lab.launch(["taskset", "-c", processor, *command], self.directory / "console.log", self.pid_file)
        # The kernel begins a session of its own.
        labs.wait_until(lambda: (pid := self.init_pid) and os.getsid(pid) == pid, 30, f"the kernel of {self.name} starts", 0.01)
        prefer(self.init_pid)

    def cut_network(self):
        """A machine's addresses die with it."""

    @property
    def shell_address(self):
        """The address at which the lab reaches node_shell."""
        return self.address

    def command(self, *words):
        """The host's command line that runs `words` on this node."""
        if self.init_pid is None:
            raise labs.LabError(f"{self.name} is off")
        return self.lab.hub.command(sys.executable, labs.HERE / "node_shell", self.shell_address, *words)


class Server(Machine):
    """A machine beside the cluster, which runs neither Corosync nor the manager."""

    def __init__(self, lab, number):
        super().__init__(lab, SERVER_NUMBERS + number)
        self.rename(f"server{number}")

    def kernel_command(self):
        return [*super().kernel_command(), "LAB_CLUSTER=no"]

    def wait_for_boot(self, seconds=300):
        labs.wait_until(lambda: self.run("true", check=False).returncode == 0, seconds, f"{self.name} has booted", 0.5)


class Machines(labs.Lab):
    """A switch and `count` machines that start with `kernel` from copies of `disk` (image.py), all off until `start`.

    With the option `stage`, each machine mounts that installed tree over its /usr. `servers` is the number of further
    machines that are not in the cluster; a test starts them itself."""

    node_class = Machine
    server_class = Server

    def __init__(self, name, kernel, disk, memory_mib=512, disk_mib=512, servers=0, **options):
        super().__init__(name, **options)
        self.servers = [self.server_class(self, number) for number in range(1, servers + 1)]
        self.kernel = kernel
        self.disk = disk
        self.memory_mib = memory_mib
        self.disk_mib = disk_mib

    def more_options(self):
        return {"kernel": str(self.kernel), "disk": str(self.disk), "memory_mib": self.memory_mib, "disk_mib": self.disk_mib,
                "servers": len(self.servers)}

    def destroy(self):
        for server in self.servers:
            server.kill()
        super().destroy()
