"""Clusters of real Corosync nodes in namespaces of this machine.

A `Lab` is a switch (a network namespace with a bridge) and nodes. A node is a process tree in its own
network, mount, UTS, IPC and PID namespaces: its own /run, /dev/shm, /etc/corosync, /var/lib state and
user database, and this project's programs laid over /usr. Nothing outside of the namespaces and of the
lab's own directory changes. Needs root; asserts nothing about time. With LAB_KEEP=1, a lab outlives its `with`.
"""

import fcntl
import hashlib
import json
import os
import pathlib
import shlex
import shutil
import signal
import subprocess
import sys
from typing import Any

from tests.harness import processes
from tests.harness.site import Computer, LabError, Site, run, wait_until

HERE = pathlib.Path(__file__).resolve().parent
SOURCE = HERE.parent.parent
REMOTE_NUMBERS = 100  # added to the numbers of remote nodes
REMOTE_STAGE = SOURCE / "build/pacemaker-remote"  # Debian's package of that name, unpacked
STATE_ROOT = pathlib.Path("/run/systole-lab")
NODE_INIT = HERE / "node_init.sh"
POWER_PORT = 1023

COROSYNC_CONF = """\
totem {{
    version: 2
    cluster_name: {cluster}
    transport: {transport}
    crypto_cipher: none
    crypto_hash: none
    token: {token}
    token_coefficient: {coefficient}
{link}}}
system {{
    sched_rr: {realtime}
    move_to_root_cgroup: no
}}
quorum {{
    provider: corosync_votequorum
{quorum}}}
logging {{
    to_syslog: no
    to_stderr: no
    to_logfile: yes
    logfile: /var/log/corosync.log
    timestamp: hires
}}
nodelist {{
{nodes}}}
"""


class NetworkHost(Computer):
    """A network namespace of a lab, in which programs of this machine run. It is much cheaper than a node."""

    def __init__(self, lab: "Lab", name: str) -> None:
        self.lab = lab
        self.name = name
        self.netns = f"{lab.name}-{name}"

    def start(self) -> None:
        run("ip", "netns", "add", self.netns)
        run("ip", "-n", self.netns, "link", "set", "lo", "up")

    def kill(self) -> None:
        run("ip", "netns", "del", self.netns, check=False)

    def is_on(self) -> bool:
        return pathlib.Path(f"/run/netns/{self.netns}").exists()

    def command(self, *words: object) -> list[str]:
        return ["ip", "netns", "exec", self.netns, *map(str, words)]

    def plug_in(self, port: str, address: str) -> None:
        """Creates the namespace, and connects its eth0 to a new port of the switch."""
        self.start()
        run("ip", "-n", self.lab.switch, "link", "add", port, "up", "master", "br0", "type", "veth", "peer", "name", "eth0",
            "netns", self.netns)
        self.run(f"ip address add {address}/24 dev eth0 && ip link set eth0 up")

    def start_daemon(self, name: str, *words: object) -> None:
        """The program runs until stop_daemon(), or until the lab is destroyed. Its log is in the lab's folder."""
        self.lab.launch(self.command(*words), self.lab.directory / f"{name}.log", self.lab.directory / f"{name}.daemon",
                        env={"PATH": os.environ["PATH"]})

    def daemon_pid(self, name: str) -> int | None:
        """None if the daemon does not run."""
        file = self.lab.directory / f"{name}.daemon"
        return processes.pid_of(file.read_text()) if file.exists() else None

    def stop_daemon(self, name: str) -> None:
        """Kills the daemon if it runs."""
        if pid := self.daemon_pid(name):
            os.kill(pid, signal.SIGKILL)
            wait_until(lambda: not self.daemon_pid(name), 10, f"{name} has ended")


class Node(Computer):
    """One node. `start` and `kill` are its power button; `run` is a shell on it."""

    def __init__(self, lab, number):
        self.lab = lab
        self.number = number
        self.address = f"{lab.subnet}.{number}"
        self.rename(f"node{number}")

    def rename(self, name):
        self.name = name
        self.netns = f"{self.lab.name}-{name}"
        self.directory = self.lab.directory / name
        self.pid_file = self.lab.directory / "power" / f"{name}.pid"

    @property
    def unshare_pid(self):
        """The host's number of the process that dies with the whole node; None while it is off."""
        try:
            return processes.pid_of(self.pid_file.read_text())
        except OSError:
            return None

    @property
    def init_pid(self):
        """The host's number of the node's process 1."""
        parent = self.unshare_pid
        if parent is None:
            return None
        try:
            children = pathlib.Path(f"/proc/{parent}/task/{parent}/children").read_text().split()
        except OSError:
            return None
        return int(children[0]) if children else None

    def is_on(self):
        return self.unshare_pid is not None

    def make_network(self):
        port = f"p{self.number}"
        run("ip", "netns", "add", self.netns)
        # The kernel removes a network that was cut a moment after that.
        run("ip", "-n", self.lab.switch, "link", "del", port, check=False)
        # A machine keeps its card when it boots: the others go on to send to that.
        run("ip", "-n", self.lab.switch, "link", "add", port, "type", "veth", "peer", "name", "eth0",
            "address", f"02:00:00:00:00:{self.number:02x}", "netns", self.netns)
        run("ip", "-n", self.lab.switch, "link", "set", port, "master", "br0", "up")
        run("ip", "-n", self.netns, "link", "set", "lo", "up")
        run("ip", "-n", self.netns, "addr", "add", f"{self.address}/24", "dev", "eth0")
        run("ip", "-n", self.netns, "link", "set", "eth0", "up")

    def make_disk(self):
        """The folders of the node that are read or written from outside, whether it is on or off."""
        for path in ("etc/corosync", "var/lib/corosync", "var/lib/pacemaker", "var/log"):
            part = self.directory / path.replace("/", "-")
            if not self.lab.root:
                part.mkdir(parents=True, exist_ok=True)
            elif not part.is_symlink():
                part.parent.mkdir(parents=True, exist_ok=True)
                part.symlink_to(pathlib.Path("disk/upper") / path)
        if self.lab.root:
            # From Corosync 3.1.10 on, the state folder is created by the unit and not by the package.
            for path in ("etc/corosync", "var/lib/corosync"):
                (self.directory / "disk/upper" / path).mkdir(parents=True, exist_ok=True)

    def programs(self):
        """What the node runs: our programs over the machine's, Corosync and the manager."""
        return {"LAB_STAGE": str(self.lab.stage or ""), "LAB_ROOT": ":".join(self.lab.root), "LAB_MANAGER": self.lab.manager,
                "LAB_COROSYNC": "yes", "LAB_COROSYNC_TUNABLES": os.environ.get("LAB_COROSYNC_TUNABLES", ""),
                "LAB_PARALLEL": os.environ.get("LAB_PARALLEL", "")}

    def start(self):
        """Power on: the network is made anew, what was on disk is still there."""
        # A test and the fence device may press the button at once: there would be two of this node.
        with open(self.lab.directory / f"{self.name}.lock", "w") as button:
            fcntl.flock(button, fcntl.LOCK_EX)
            if self.unshare_pid is None:
                self.boot_namespaces()

    def boot_namespaces(self):
        if not pathlib.Path(f"/run/netns/{self.netns}").exists():
            self.make_network()
        self.make_disk()
        (self.directory / "srv").mkdir(exist_ok=True)
        # As long as the one that manuals have users make, the same on all nodes.
        (self.directory / "srv" / "authkey").write_bytes(hashlib.shake_256(self.lab.name.encode()).digest(4096))
        (self.directory / "etc-corosync" / "corosync.conf").write_text(self.lab.corosync_conf())
        environment = {
            "PATH": "/usr/local/sbin:/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL": "C", "LAB_NODE": self.name,
            "LAB_DIR": str(self.directory), "LAB_HOSTS": self.lab.hosts(), "LAB_POWER": str(self.lab.directory / "power"),
            **self.programs()}
        self.lab.launch(["ip", "netns", "exec", self.netns, "unshare", "--mount", "--uts", "--ipc", "--pid", "--fork",
                         "--kill-child", "bash", NODE_INIT], self.directory / "console.log", self.pid_file, env=environment)
        (self.lab.directory / "power" / f"{self.name}.netns").write_text(self.netns)
        wait_until(lambda: self.init_pid, 5, f"{self.name} has a process 1", 0.01)

    def kill(self):
        """The whole node dies at once, its addresses too: the nearest thing to pulling the plug."""
        pid = self.unshare_pid
        if pid is not None:
            os.kill(pid, signal.SIGKILL)
        self.cut_network()
        wait_until(lambda: pid is None or self.unshare_pid != pid, 10, f"{self.name} is off", 0.01)

    def cut_network(self):
        run("ip", "netns", "del", self.netns, check=False)

    def link(self, up):
        """Takes the switch's port to this node up or down."""
        run("ip", "-n", self.lab.switch, "link", "set", f"p{self.number}", "up" if up else "down")

    def command(self, *words):
        """The host's command line that runs `words` on this node."""
        pid = self.init_pid
        if pid is None:
            raise LabError(f"{self.name} is off")
        return ["nsenter", "-t", str(pid), "-m", "-n", "-i", "-u", "-p", "--"] + [str(word) for word in words]

    def install(self, name, content):
        """Makes text or bytes the program /srv/`name`, whether the node is on or off.

        By renaming: a file that is being executed cannot be written, nor one that is being written executed."""
        new = self.directory / "srv" / f"{name}.new"
        new.parent.mkdir(parents=True, exist_ok=True)
        new.write_bytes(content.encode() if isinstance(content, str) else content)
        new.chmod(0o755)
        new.replace(new.with_name(name))

    def pids(self, program):
        """Numbers (in the node) of the processes whose argv[0] ends with /`program` or is it.

        Without their children, which have that name until they execute something else."""
        script = ('for d in /proc/[0-9]*; do read -r -d "" a <"$d/cmdline" && [ "${a##*/}" = "$0" ] && '
                  'read -r pid _ _ parent _ <"$d/stat" && echo "$pid $parent"; done 2>/dev/null; true')
        parents = dict(line.split() for line in self.run("bash", "-c", script, program).stdout.splitlines())
        return [int(pid) for pid, parent in parents.items() if parent not in parents]

    def log(self):
        """The text of the manager's log on this node."""
        path = self.directory / "var-log" / "pacemaker" / "pacemaker.log"
        return path.read_text(errors="replace") if path.exists() else ""


class RemoteNode(Node):
    """A node without Corosync. It runs the pacemaker-remoted of the lab's stage, or Debian's with Debian's tools."""

    def __init__(self, lab, number):
        super().__init__(lab, lab.remote_numbers + number)
        self.rename(f"remote{number}")

    def programs(self):
        stage = {"LAB_STAGE": str(REMOTE_STAGE)} if self.name in self.lab.debian_remotes else {}
        return {**super().programs(), **stage, "LAB_MANAGER": self.lab.remote_manager, "LAB_COROSYNC": "no"}


class Lab(Site[Any]):
    """A switch and `count` nodes, all off until `start`, and so many that are reached by Pacemaker Remote.

    A node has this machine's root with the programs of `stage` over it, or one of its own: `root` lists the folders of which
    that consists, the uppermost first. `quorum` is the text of the quorum options in corosync.conf; without `named`, the
    nodelist has only addresses. The remote nodes that `debian_remotes` names run Debian's daemon."""

    hub: NetworkHost
    bridge = "br0"
    node_class = Node
    remote_numbers = REMOTE_NUMBERS

    def __init__(self, name, stage=None, root=(), count=3, token=1000, coefficient=0, manager="pacemakerd", cluster_name=None,
                 remotes=0, quorum=None, named=True, debian_remotes=(), remote_manager="pacemaker-remoted", transport="knet"):
        self.name = name
        self.stage = stage and pathlib.Path(stage)
        self.root = [str(layer) for layer in root]
        self.token = token
        self.coefficient = coefficient
        self.transport = transport
        self.manager = manager
        self.quorum = quorum
        self.named = named
        self.debian_remotes = list(debian_remotes)
        self.remote_manager = remote_manager
        self.cluster_name = cluster_name or name
        self.hub = NetworkHost(self, "switch")
        self.switch = self.hub.netns
        self.directory = STATE_ROOT / name
        self.subnet = "10.99.0"
        self.children = []
        self.nodes = [self.node_class(self, number) for number in range(1, count + 1)]
        self.remotes = [RemoteNode(self, number) for number in range(1, remotes + 1)]

    def node(self, name):
        return next(node for node in self.nodes + self.remotes if node.name == name)

    def hosts(self):
        return "\n".join(f"{node.address} {node.name}" for node in self.nodes + self.remotes)

    def corosync_conf(self):
        nodes = "".join(
            f"    node {{\n        ring0_addr: {node.address}\n" + (f"        name: {node.name}\n" if self.named else "") +
            f"        nodeid: {node.number}\n    }}\n" for node in self.nodes)
        quorum = "    two_node: 1\n    wait_for_all: 0\n" if len(self.nodes) == 2 else ""
        if self.quorum is not None:
            quorum = self.quorum
        # The default is half of the token timeout, and Debian 13's knet refuses less than this.
        link = "    interface {\n        linknumber: 0\n        knet_ping_timeout: 200\n    }\n" if self.token < 400 else ""
        return COROSYNC_CONF.format(cluster=self.cluster_name, token=self.token, coefficient=self.coefficient, nodes=nodes,
                                    link=link, quorum=quorum, realtime="yes" if realtime_permitted() else "no",
                                    transport=self.transport)

    def create(self):
        """Makes the switch and the power switch; a lab of the same name that was left over is removed."""
        self.destroy()
        (self.directory / "power").mkdir(parents=True)
        self.hub.start()
        # Otherwise the bridge has the address of a port, and changes it when that node is switched off.
        run("ip", "-n", self.switch, "link", "add", "br0", "address", "02:00:00:00:ff:fe", "type", "bridge", "mcast_snooping", "0")
        run("ip", "-n", self.switch, "addr", "add", f"{self.subnet}.254/24", "dev", "br0")
        run("ip", "-n", self.switch, "link", "set", "br0", "up")
        self.save()
        power = self.directory / "power"
        self.launch(
            ["nsenter", f"--net=/run/netns/{self.switch}", sys.executable, "-m", "tests.harness.power_switch",
             "--socket", power / "socket", "--port", POWER_PORT, "--nodes-dir", power,
             "--on-command", shlex.join([sys.executable, "-m", "tests.harness.control", "--lab", self.name, "on"])],
            # Python finds both modules through the working directory.
            self.directory / "power.log", self.directory / "power_switch.pid", cwd=SOURCE)
        wait_until((power / "socket").exists, 10, "the power switch listens")

    def launch(self, command, log, pid_file, **options):
        """Starts a process in a session of its own, and returns its number. Other processes find it through `pid_file`."""
        with open(log, "ab") as output:
            child = subprocess.Popen([str(word) for word in command], stdin=subprocess.DEVNULL, stdout=output, stderr=output,
                                     start_new_session=True, **options)
        self.children.append(child)
        pid_file.write_text(processes.mark(child.pid))
        return child.pid

    def save(self):
        (self.directory / "lab.json").write_text(json.dumps(
            {"name": self.name, "stage": self.stage and str(self.stage), "root": self.root, "count": len(self.nodes),
             "token": self.token, "coefficient": self.coefficient, "manager": self.manager,
             "cluster_name": self.cluster_name, "remotes": len(self.remotes), "quorum": self.quorum, "named": self.named,
             "debian_remotes": self.debian_remotes, "remote_manager": self.remote_manager, "transport": self.transport,
             **self.more_options()}))

    def more_options(self):
        """What a derived class wants to be made with, besides."""
        return {}

    @classmethod
    def load(cls, name):
        """The running lab of that name; LabError when there is none."""
        return cls(**saved_options(name))

    def start(self):
        for node in self.nodes + self.remotes:
            node.start()

    def destroy(self):
        """Removes every process, namespace and file of the lab."""
        for node in self.nodes + self.remotes:
            node.kill()
        for daemon in self.directory.glob("*.daemon"):
            self.hub.stop_daemon(daemon.stem)
        pid_file = self.directory / "power_switch.pid"
        switch = processes.pid_of(pid_file.read_text()) if pid_file.exists() else None
        if switch is not None:
            os.kill(switch, signal.SIGTERM)
        for child in self.children:
            try:
                child.wait(5)
            except subprocess.TimeoutExpired:
                child.kill()
        self.children.clear()
        self.hub.kill()
        shutil.rmtree(self.directory, ignore_errors=True)

    def http_get(self, address, timeout=0.2):
        """The body that a web server at `address` answers to a client at the switch; None without an answer."""
        done = self.hub.run("curl", "-s", "-m", timeout, f"http://{address}/", check=False)
        return done.stdout if done.returncode == 0 else None

    def __enter__(self):
        self.create()
        return self

    def __exit__(self, *_):
        if not os.environ.get("LAB_KEEP"):
            self.destroy()


def unwind_on_sigterm() -> None:
    """Call it in a program that makes labs. Their machines would outlive a process that ends without unwinding."""
    signal.signal(signal.SIGTERM, signal.default_int_handler)


def saved_options(name):
    """The constructor arguments of the running lab of that name; LabError when there is none."""
    try:
        return json.loads((STATE_ROOT / name / "lab.json").read_text())
    except OSError as error:
        raise LabError(f"no lab '{name}' is running") from error


def realtime_permitted():
    """Whether a process here may ask for real-time scheduling, as Corosync wants to."""
    return run("chrt", "-r", "1", "true", check=False).returncode == 0
