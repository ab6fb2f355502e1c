"""Clean machines with systemd and sshd, on a network switch and a power switch that outlive them."""

import contextlib
import os
import pathlib
import re
import shutil
import socketserver
import threading
from collections.abc import Callable, Iterator

from tests.harness import lab as labs
from tests.harness import root as roots
from tests.harness import systemd_machine as machines
from tests.harness.site import Computer, Site, enter_network

SYSTEM_PACKAGES = "systemd-sysv dbus iproute2 openssh-server openssh-client curl python3"
PACKAGES = f"/packages/systole*.deb {SYSTEM_PACKAGES}"
# The networks of the manual's examples. Node N has the host number 1N, and the hub is its router to the second.
NETWORK, MANAGEMENT = "192.0.2", "198.51.100"


class Rack(Site[machines.Machine]):
    """The last machine is the hub: it has the network switch, and belongs to no cluster."""

    hub: machines.Machine
    bridge = "switch"

    def __init__(self, members: list[machines.Machine]) -> None:
        *self.nodes, self.hub = members
        # The nodes whose power a fence device has cut, in order.
        self.cuts: list[str] = []
        self.locks = {node: threading.Lock() for node in self.nodes}
        # A bridge without an address of its own takes that of a port, and changes it when that node loses power.
        self.hub.run(f"ip link add switch address 02:00:00:00:01:00 up type bridge && ip address add {NETWORK}.1/24 dev switch")
        for node in self.nodes:
            node.root.file("/etc/hosts").write_text("127.0.0.1 localhost\n" + "".join(
                f"10.99.9.{each.number} node{each.number}\n" for each in self.nodes))
            node.more_addresses = f"{NETWORK}.1{node.number}/24"
            node.run(f"ip address add {node.more_addresses} dev eth0")
            self.plug_in(node)

    def plug_in(self, node: machines.Machine) -> None:
        """Connects a machine to the network, as soon as it has power.

        A fence device does not do that when it starts a machine. These boot within a second, and would be back before the
        recovery."""
        machines.wait_until(lambda: self.is_on(node), 120, f"node{node.number} has power")
        port = f"plug{node.number}"
        with self.locks[node]:
            # The kernel removes the cable of the previous boot a moment after the power cut.
            self.hub.run(f"ip link delete {port}", check=False)
            roots.run("nsenter", "-t", node.init, "-n", "ip", "link", "set", port, "netns", self.hub.init)
            self.hub.run(f"ip link set {port} master switch up")
            node.run(f"ip route add {MANAGEMENT}.0/24 via {NETWORK}.1")

    def enter_hub_network(self) -> None:
        """Moves the calling thread to the hub's network namespace, for good."""
        enter_network(f"/proc/{self.hub.init}/ns/net")

    def split(self) -> None:
        """Keeps the nodes from reaching each other, until they are plugged in again. All of them still reach the hub."""
        self.hub.run(" && ".join(f"bridge link set dev plug{node.number} isolated on" for node in self.nodes))

    @staticmethod
    def is_on(node: machines.Machine) -> bool:
        """Whether the machine has power."""
        return node.is_on()

    def pull_plug(self, node: machines.Machine) -> None:
        """Ends all processes of a machine at once."""
        with self.locks[node]:
            node.stop()

    def boot(self, node: machines.Machine) -> None:
        """Starts a machine that is off."""
        with self.locks[node]:
            if not self.is_on(node):
                node.stop()
                node.start()

    def answer(self, words: list[str]) -> str:
        """Answers a request to the power switch; see tests/harness/power_switch.py."""
        node = {f"node{each.number}": each for each in self.nodes}.get(words[-1])
        if node is None:
            return "ok"
        if words[0] == "off":
            self.cuts.append(words[1])
            self.pull_plug(node)
        elif words[0] == "on":
            self.boot(node)
        return "ok on" if self.is_on(node) else "ok off"

    @contextlib.contextmanager
    def power_switch(self, path: pathlib.Path) -> Iterator[None]:
        """Listens for fence devices."""
        answer = self.answer

        class Handler(socketserver.StreamRequestHandler):
            """Answers one request."""

            def handle(self) -> None:
                self.wfile.write(f"{answer(self.rfile.readline().decode().split())}\n".encode())

        path.unlink(missing_ok=True)
        with socketserver.ThreadingUnixStreamServer(str(path), Handler) as server:
            threading.Thread(target=server.serve_forever, daemon=True).start()
            try:
                yield
            finally:
                server.shutdown()

    @contextlib.contextmanager
    def shared_disk(self, path: str) -> Iterator[None]:
        """Gives all nodes one blank block device, until they boot again."""
        image = self.hub.root.upper.parent / "disk"
        image.write_bytes(bytes(8 << 20))
        device = roots.run("losetup", "--find", "--show", image).stdout.strip()
        try:
            number = os.stat(device).st_rdev
            for node in self.nodes:
                node.run(f"mknod {path} b {os.major(number)} {os.minor(number)}")
            yield
        finally:
            roots.run("losetup", "--detach", device)


def deny_hypervisor(root: roots.Root) -> None:
    """Makes a machine pass for a physical one. Otherwise the default tolerance would depend on the host of the tests."""
    program = root.file("/usr/bin/systemd-detect-virt")
    program.rename(program.with_suffix(".real"))
    program.write_text('#!/bin/sh\n[ "$1" != --vm ] && exec /usr/bin/systemd-detect-virt.real "$@"\n')
    program.chmod(0o755)


@contextlib.contextmanager
def booted(copies: list[roots.Root]) -> Iterator[list[machines.Machine]]:
    """A running machine for each of these roots."""
    for copy in copies:
        copy.file("/usr/sbin/policy-rc.d").unlink()
        deny_hypervisor(copy)
    made = [machines.Machine(copy, number) for number, copy in enumerate(copies, 1)]
    with contextlib.ExitStack() as stack:
        for machine in made:
            stack.callback(machine.stop)
            machine.boot()
        yield made


def expect_status(machine: Computer, *patterns: str) -> None:
    """Waits until the output of crm_mon matches all patterns."""
    def status() -> str:
        return machine.run("crm_mon -1 -r", check=False).stdout

    machines.wait_until(lambda: all(re.search(pattern, status()) for pattern in patterns), 120,
                        lambda: f"{patterns} in\n{status()}")


def equip(root: roots.Root) -> None:
    """Adds the ssh key that all machines share, and the client of the power switch."""
    root.run("ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519 && cp /root/.ssh/id_ed25519.pub /root/.ssh/authorized_keys")
    root.file("/root/.ssh/config").write_text("StrictHostKeyChecking accept-new\n")
    shutil.copy(labs.SOURCE / "fencing/agents/fence_netns", root.file("/usr/sbin"))
    root.file("/power").mkdir()


@contextlib.contextmanager
def new_rack(lab: roots.Lab, count: int, packages: str,
             prepare: Callable[[roots.Root], None] = lambda _: None) -> Iterator[Rack]:
    """So many nodes and a hub, on which these packages have just been installed. Root may log in everywhere with one key.

    `prepare` can change each machine before its first boot."""
    root = lab.root("rack")
    # The scripts of a package must not change the settings of the host's kernel.
    roots.run("mount", "-o", "remount,bind,ro", root.file("/proc"))
    root.install(PACKAGES, packages)
    equip(root)
    copies = lab.copies(root, count + 1)
    # Docker would make the hub drop the packets that it forwards.
    copies[-1].run("systemctl mask corosync pacemaker nginx docker docker.socket")
    folder = lab.work / "power"
    folder.mkdir(exist_ok=True)
    for copy in copies:
        roots.run("mount", "--bind", folder, copy.file("/power"))
        prepare(copy)
    with booted(copies) as members:
        rack = Rack(members)
        with rack.power_switch(folder / "socket"):
            yield rack
