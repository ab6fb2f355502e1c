"""ocf:systole:ip and Debian's IPaddr2 in a random network. doc/internals/generated-tests.md describes the method."""

import os
import pathlib
import signal
import socket
import subprocess
import sys

from tests.system.generated import Options, Report
from tests.system.generated.ip import judge
from tests.system.generated.ip.arrangement import Arrangement, Resource
from tests.system.generated.ip.kernel import Entry, Kernel
from tests.system.generated.isolation import isolated, mount

JOBS = 4  # A seed mostly waits for the kernel to close packet sockets.
IPADDR2 = pathlib.Path("/usr/lib/ocf/resource.d/heartbeat/IPaddr2")
# An action of IPaddr2 costs as much as a whole seed of ours, so it plays only every so many seeds from start to end.
IPADDR2_EVERY = 40
ACTION_SECONDS = 60  # Longer than this is a hang.
QUICK = {"arp_count": "1", "arp_interval": "1", "arp_bg": "true", "collision_timeout": "3ms"}
# No interface gets an address or a route by itself, so only an action can change the state.
SETTINGS = {"ipv6/conf/default/addr_gen_mode": "1", "ipv6/conf/default/accept_dad": "0", "ipv6/conf/default/accept_ra": "0",
            "ipv6/conf/all/accept_dad": "0"}


class Play:
    """The steps of an arrangement with one agent, in the namespaces of this process."""

    def __init__(self, arrangement: Arrangement, agent: pathlib.Path, verbose: bool) -> None:
        self.plan = arrangement
        self.agent = agent
        self.kernel = Kernel(arrangement.ipv6, verbose)
        self.report = Report(arrangement.features)
        self.added: dict[str, frozenset[Entry]] = {each.name: frozenset() for each in arrangement.resources}
        self.sockets: list[socket.socket] = []
        self.build()
        self.state = self.kernel.read()

    def build(self) -> None:
        """Creates the node's network."""
        # The timeout of subprocess.run() would poll, and so slow down every action.
        signal.signal(signal.SIGALRM, lambda *_: sys.exit("an action hangs"))
        mount("tmpfs", "/run", "tmpfs")
        mount("sysfs", "/sys", "sysfs")
        os.mkdir("/run/resource-agents")
        promotes = {f"ipv4/conf/{name}/promote_secondaries": str(int(self.plan.promotes)) for name in ("all", "default")}
        for name, value in (SETTINGS | promotes).items():
            pathlib.Path("/proc/sys/net", name).write_text(value, encoding="ascii")
        self.kernel.change(*self.plan.commands)
        if self.plan.corosync_address:
            # This process has Corosync's name, PID file and socket. tests/system/cluster/test_native_ip.py uses the real one.
            self.sockets.append(socket.socket(socket.AF_INET6 if self.plan.ipv6 else socket.AF_INET, socket.SOCK_DGRAM))
            self.sockets[0].setsockopt(socket.IPPROTO_IP, socket.IP_TRANSPARENT, 1)
            self.sockets[0].bind((self.plan.corosync_address, 5405))
            pathlib.Path("/proc/self/comm").write_text("corosync", encoding="ascii")
            pathlib.Path("/run/corosync.pid").write_text(f"{os.getpid()}\n", encoding="ascii")

    def change(self, *lines: str) -> frozenset[Entry]:
        """Changes the network as an administrator would, if the kernel allows it, and returns the new entries."""
        before = self.state
        self.kernel.change(*lines, check=False)
        self.state = self.kernel.read()
        return self.state.entries - before.entries

    def run(self, agent: pathlib.Path, step: str, resource: Resource) -> judge.Action:
        """Runs a start, stop, monitor or probe."""
        parameters = resource.parameters | (resource.edit if resource.is_edited else {})
        name = resource.name + parameters.pop("name", "")
        environment = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "OCF_ROOT": "/usr/lib/ocf", "HA_LOGFACILITY": "none",
                       "OCF_RESOURCE_INSTANCE": name, "OCF_RESKEY_CRM_meta_interval": "10000" if step == "monitor" else "0",
                       **{f"OCF_RESKEY_{key}": value for key, value in (QUICK | parameters).items()}}
        output = None if self.kernel.verbose else subprocess.DEVNULL
        sys.stdout.flush()
        signal.alarm(ACTION_SECONDS)
        done = subprocess.run([agent, "monitor" if step == "probe" else step], env=environment, check=False,
                              stdin=subprocess.DEVNULL, stdout=output, stderr=output)
        signal.alarm(0)
        if self.kernel.verbose:
            print(f"{agent.name} {step} {name} {parameters}: exit {done.returncode}")
        before, self.state = self.state, self.kernel.read()
        held = self.added[resource.name] & before.entries
        action = judge.Action(step, done.returncode, resource.address, before, self.state, held, resource.is_running)
        if step == "stop" or done.returncode == 7:
            resource.is_running = False
        elif done.returncode == 0:
            resource.is_running = True
        self.added[resource.name] = (action.held | action.added) & self.state.entries
        return action

    def act(self, step: str, resource: Resource) -> judge.Action:
        """Runs an action of the agent under test, and judges it."""
        given = resource.parameters
        routed = "" if step != "start" or given.get("nic") else self.kernel.attached_link(resource.address[:-1] + "9")
        action = self.run(self.agent, step, resource)
        findings = [*judge.find_harm(action), *judge.find_untruth(action, may_fail=resource.is_edited and "nic" in resource.edit)]
        if step == "start":
            length = int(given["cidr_netmask"]) if "cidr_netmask" in given else None
            findings += judge.find_misplacement(action, self.state.parents.get(routed, routed) or resource.link.name, length)
        if step == "stop" and action.code != 0:
            findings.append(("failed stop", f"stop exited with {action.code}"))
        for kind, details in findings:
            self.report.fail(kind, f"{resource.name}: {details}")
        self.report.verdicts.add(f"{step} exits with {action.code}")
        return action

    def start(self, resource: Resource, excuse: str = "") -> bool:
        """Starts a resource. After a failure it runs the stop that the cluster would run, and lets IPaddr2 try."""
        if self.act("start", resource).code == 0:
            if excuse and self.agent != IPADDR2:
                self.report.fail(judge.UNTRUE, f"{resource.name}: start succeeded, but {excuse}")
            return True
        self.act("stop", resource)
        if self.agent == IPADDR2:
            return False
        resource.parameters.pop("collision_timeout", None)
        started, stopped = (self.run(IPADDR2, step, resource) for step in ("start", "stop"))
        if started.code != 0:
            self.report.verdicts.add("both starts fail")
        elif not started.added or any(judge.find_harm(started)) or any(judge.find_harm(stopped)):
            self.report.verdicts.add("only IPaddr2 starts, and it takes or harms what is not its own")
        elif excuse:
            self.report.verdicts.add(f"only IPaddr2 starts, but {excuse}")
        else:
            self.report.fail("only IPaddr2 succeeds", f"{resource.name}: {resource.parameters}")
        return False

    def start_with_fault(self, resource: Resource) -> None:
        """Starts a resource where it must not run."""
        link = resource.link.name
        resource.parameters |= {"nic": link, "cidr_netmask": str(self.plan.length), "collision_timeout": "6s"}
        self.report.features.add(self.plan.fault)
        if self.plan.fault == "no carrier":
            self.change(f"link set {link} up", f"link set port-{link} down")
            self.start(resource, "the interface has no carrier")
            return
        self.change("netns add other", f"link set port-{link} netns other", f"link set {link} up")
        address = f"{resource.address}/{self.plan.length} {'nodad' * self.plan.ipv6}"
        subprocess.run(["ip", "-netns", "other", "-batch", "-"], check=True, text=True,
                       input=f"link set port-{link} up\naddress add {address} dev port-{link}\n")
        self.start(resource, "another machine has the address")

    def add(self, resource: Resource) -> bool:
        """Gets the address onto the node in the way that was drawn."""
        if resource.adder == "hand":
            self.added[resource.name] = self.change(f"address add {resource.by_hand}")
        elif resource.adder == "IPaddr2":
            self.run(IPADDR2, "start", resource)
        elif resource.is_own:
            return self.start(resource, "the address is the node's own")
        else:
            return self.start(resource)
        return True

    def disturb(self, step: str, resource: Resource, entry: Entry) -> None:
        """Changes the network around a running resource."""
        link, number = resource.link, self.plan.resources.index(resource)
        gateway = self.plan.address(link.network, 99)
        if step == "vanish":
            peer = f" peer {entry.peer}" if entry.peer else ""
            self.change(f"address delete {entry.address}{peer}/{entry.length} dev {entry.link}")
        elif step == "source route":
            self.report.features.add("route with the address as its source")
            destination = "default metric 10" if link.default_route else self.plan.prefix(40 + number)
            self.change(f"route replace {destination} via {gateway} dev {link.name} src {entry.address}")
        elif self.plan.twins and not link.has_own and resource.adder != "agent":
            return  # The address would look exactly like one for which the twin has a wrong `nic`.
        elif not any(each.is_own for each in self.plan.resources):
            self.report.features.add("later address of the same network")
            self.change(f"address add {self.plan.address(link.network, 70 + number)}/{self.plan.length} dev {link.name}")

    def play(self) -> Report:
        """Runs the steps until one fails, or until IPaddr2 has been given the turn."""
        if self.plan.fault:
            self.start_with_fault(self.plan.resources[0])
            return self.report
        for step, resource in self.plan.steps:
            entries = sorted(self.added[resource.name] & self.state.entries)
            if step in ("add", "start"):
                if not (self.add if step == "add" or resource.is_own else self.start)(resource):
                    break
            elif step in ("probe", "monitor", "stop"):
                self.act(step, resource)
            elif step == "edit":
                resource.is_edited = True
            elif entries:
                self.disturb(step, resource, entries[0])
            if self.report.failures:
                break
        return self.report


def play_seed(seed: int, agent: pathlib.Path, verbose: bool) -> Report:
    """Plays a seed with one agent, in namespaces of its own."""
    return isolated(lambda: Play(Arrangement(seed), agent, verbose).play())


def check_seed(seed: int, options: Options) -> Report:
    """Only the findings about our agent fail the seed."""
    report = play_seed(seed, options.stage / "usr/lib/ocf/resource.d/systole/ip", options.verbose)
    if seed % IPADDR2_EVERY == 0:
        kinds = dict(play_seed(seed, IPADDR2, options.verbose).failures) or ["no finding"]
        report.verdicts.update(f"IPaddr2 in our place: {kind}" for kind in kinds)
    return report
