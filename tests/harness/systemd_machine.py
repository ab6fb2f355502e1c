"""A machine in namespaces: a root file system with systemd as its process 1."""

import os
import pathlib
import signal
import subprocess

from tests.harness import lab as labs
from tests.harness import root as roots

HERE = pathlib.Path(__file__).resolve().parent


def wait_until(condition, seconds, what):
    """Polls until `condition` is true and returns its value."""
    return labs.wait_until(condition, seconds, what, 0.3)


class Machine(labs.Computer):
    """Runs `root`, which has systemd installed, until `stop`."""

    command_seconds = 1800  # enough to install packages

    def __init__(self, root, number=1):
        self.root = root
        self.number = number
        self.name = f"node{number}"
        self.groups = root.path.parent / "cgroup"
        self.group = self.groups / f"systole-package-test-{os.getpid()}-{number}"
        self.more_addresses = ""
        self.process = None
        self.init = None

    def start(self):
        """Powers the machine on. Its network card exists when this returns."""
        self.groups.mkdir(exist_ok=True)
        roots.run("mount", "-t", "cgroup2", "cgroup2", self.groups)
        self.group.mkdir()
        # What systemd makes in its tree of control groups stays below this one.
        script = f'echo $$ >"{self.group}/cgroup.procs"; exec unshare --mount --uts --ipc --net --pid --cgroup --fork ' \
                 f'--kill-child "{HERE}/systemd_boot.sh" "{self.root.path}" {self.number} {self.more_addresses}'
        self.process = subprocess.Popen(["bash", "-c", script], stdin=subprocess.DEVNULL)
        self.init = wait_until(self.find_init, 20, "systemd is there")

    def boot(self):
        self.start()
        wait_until(lambda: self.run("systemctl is-system-running", check=False).stdout.strip() in ("running", "degraded"), 300,
                   lambda: "systemd is up: " + self.run("systemctl list-jobs --no-pager", check=False).stdout)
        return self

    def connect(self, *others):
        """Plugs the cables of running machines into a switch, and tells each the names."""
        for other in others:
            roots.run("nsenter", "-t", other.init, "-n", "ip", "link", "set", f"plug{other.number}", "netns", self.init)
        self.run("ip link add switch up type bridge")
        hosts = "127.0.0.1 localhost\n" + "".join(f"10.99.9.{each.number} node{each.number}\n" for each in (self, *others))
        for each in (self, *others):
            self.run(f"ip link set plug{each.number} master switch up")
            each.root.file("/etc/hosts").write_text(hosts)

    def find_init(self):
        """The number of its process 1 here, once that is systemd."""
        pid = self.process.pid
        children = pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text().split()
        if not children or pathlib.Path(f"/proc/{children[0]}/comm").read_text().strip() != "systemd":
            return None
        return children[0]

    def stop(self):
        if self.process is not None:
            self.process.send_signal(signal.SIGKILL)
            self.process.wait()
        for folder, _, _ in os.walk(self.group, topdown=False):
            wait_until(lambda folder=folder: roots.run("rmdir", folder, check=False).returncode == 0, 10, f"{folder} is empty")
        roots.run("umount", "-l", self.groups, check=False)

    def kill(self):
        self.stop()

    def is_on(self):
        return self.process is not None and self.process.poll() is None

    def command(self, *words):
        """A single word is a shell command."""
        return ["nsenter", "-t", self.init, "-m", "-u", "-i", "-n", "-p", "-C", "env", "-i",
                "PATH=/usr/sbin:/usr/bin:/sbin:/bin", "HOME=/root", "LC_ALL=C.UTF-8", "TERM=dumb",
                "DEBIAN_FRONTEND=noninteractive", *(["sh", "-c"] if len(words) == 1 else []), *map(str, words)]

    def main_pid(self, unit):
        """The number of the unit's process; 0 when it is not running."""
        return int(self.output(f"systemctl show --value --property MainPID {unit}"))
