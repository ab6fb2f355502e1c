"""The two sides of the comparison: equal nodes in namespaces, with keepalived on one side and Systole on the other."""

import dataclasses
import json
import pathlib
import re
import time
import xml.etree.ElementTree as ET

from tests.harness import cluster
from tests.harness import lab as labs
from tests.system.generated.keepalived import setups

KEEPALIVED = labs.SOURCE / "build/keepalived/usr/sbin/keepalived"
WAIT_SECONDS = 120
TOKEN_MILLISECONDS = 2000

# The file /srv/events gets a line for each hook, each change of an address, and each start and exit of the daemon.
MANAGER = """#!/bin/sh
ip -4 -oneline monitor address >>/srv/events &
mkfifo /run/start
if rm /srv/hold 2>/dev/null; then read -r _ </run/start; fi
while true; do
    sh -c 'echo $$ >/run/daemon.pid; echo started >>/srv/events; exec {daemon}'
    echo "exited $?" >>/srv/events
    read -r _ </run/start
done
"""
# keepalived does not wait for a hook, so the process ids give the order in which they were started.
HOOK = """#!/bin/sh
echo "hook $$ $*" >>/srv/events
"""
# The script reads the clock itself, so that a brief change ends on time even if the test is not scheduled.
CHECK = """#!/bin/sh
read -r code until <"/srv/health-$1"
read -r now _ </proc/uptime
[ "${now%.*}${now#*.}" -ge "$until" ] || code=$((1 - code))
exit "$code"
"""


@dataclasses.dataclass
class NodeState:
    """What a node has after a step, and what happened on it during the step."""

    addresses: dict[str, list[str]]  # The prefix length, interface and label of each address.
    routes: dict[str, list[str]]  # By destination, in the kernel's order.
    added: set[str]  # Addresses, even if they are gone again.
    hooks: list[list[str]]  # The section, the directive and keepalived's arguments.
    down: set[str] = dataclasses.field(default_factory=set)  # The interfaces without a carrier.


def ip_batch(netns, commands, *options):
    """Runs several commands of ip(8) in one process."""
    return labs.run("sh", "-c", 'printf "%s\n" "$0" | ip "$@" -batch -', "\n".join(commands), "-n", netns, *options).stdout


class Node(labs.Node):
    """A node with further interfaces for the services."""

    def __init__(self, lab, number):
        super().__init__(lab, number)
        self.events = self.directory / "srv/events"
        self.events_read = 0
        self.unplugged = set(lab.setup.nics() if self.name in lab.setup.unplugged else ())

    def programs(self):
        return {**super().programs(), "LAB_COROSYNC": "yes" if self.lab.stage else "no",
                "LAB_COROSYNC_TUNABLES": "glibc.malloc.hugetlb=1"}  # Halves the processor time of Corosync's start.

    def port(self, nic):
        """The other end of an interface's cable, at the switch."""
        return f"{self.name}-{nic}"

    def make_network(self):
        super().make_network()
        at_switch, at_node = [], []
        for nic in setups.NICS:
            at_switch += [f"link add {self.port(nic)} type veth peer name {nic} address 02:00:00:00:0{nic[-1]}:0{self.number} "
                          f"netns {self.netns}",
                          f"link set {self.port(nic)} master br-{nic} {'down' if nic in self.unplugged else 'up'}"]
            at_node += [f"address add {setups.network(nic)}.{self.number}/24 dev {nic}", f"link set {nic} up"]
        if self.lab.setup.has_default_route:
            at_node.append(f"route add default via {self.lab.subnet}.254")
        ip_batch(self.lab.switch, at_switch)
        ip_batch(self.netns, at_node)

    def lose_power(self):
        """The kernel would remove the cables only some time after the namespace."""
        self.kill()
        for nic in setups.NICS:
            labs.run("ip", "-n", self.lab.switch, "link", "del", self.port(nic), check=False)

    def plug(self, nics, is_in):
        """Plugs cables in or out."""
        self.unplugged = self.unplugged - set(nics) if is_in else self.unplugged | set(nics)
        ip_batch(self.lab.switch, [f"link set {self.port(nic)} {'up' if is_in else 'down'}" for nic in nics])

    def set_health(self, script, code, opposite_seconds=0.0):
        """Sets the exit code of a script. For the first seconds it gives the opposite one."""
        until = time.clock_gettime(time.CLOCK_BOOTTIME) + opposite_seconds if opposite_seconds else 0
        self.install(f"health-{script}", f"{code} {int(until * 100)}\n")

    def start_manager(self):
        """Without a subprocess, so that several nodes can start at the same moment."""
        pathlib.Path(f"/proc/{self.init_pid}/root/run/start").write_bytes(b"\n")

    def daemon_runs(self):
        """Whether keepalived or pacemakerd runs."""
        return self.unshare_pid is not None and re.findall("^started|^exited", self.events.read_text(), re.M)[-1:] == ["started"]

    def state(self):
        """Reads the kernel's state, and the events since the last call of `begin_step`."""
        events = self.events.read_bytes()[self.events_read:].decode()
        hooks = sorted((int(pid), words.split()) for pid, words in re.findall(r"^hook (\d+) (.*)", events, re.M))
        state = NodeState({}, {}, set(re.findall(r"^\d+: \S+\s+inet ([\d.]+)", events, re.M)), [words for _, words in hooks])
        if self.unshare_pid is None:
            return state
        shown = ip_batch(self.netns, ["address show", "route show table all"], "-4", "-json")
        links, routes = map(json.loads, shown.splitlines())
        state.down = {link["ifname"] for link in links if "LOWER_UP" not in link["flags"]}
        for link in links:
            for entry in link["addr_info"]:
                state.addresses.setdefault(entry["local"], []).append(f"/{entry['prefixlen']} {link['ifname']} {entry['label']}")
        for route in routes:
            if route.get("table") != "local":
                state.routes.setdefault(route["dst"], []).append(" ".join(
                    f"{key} {route[key]}" for key in ("type", "gateway", "dev", "prefsrc", "metric", "table") if key in route))
        return state


class Side(labs.Lab):
    """The nodes of one side. `running` names those whose daemon should run."""

    node_class = Node
    daemon = ""

    def __init__(self, name, setup, stage=None):
        self.setup = setup
        self.running = set(setup.nodes)
        super().__init__(name, stage, count=len(setup.nodes), token=TOKEN_MILLISECONDS, manager="/srv/manager")

    def create(self):
        super().create()
        ip_batch(self.switch, [f"link add br-{nic} up type bridge mcast_snooping 0" for nic in setups.NICS])
        for node in self.nodes:
            for name, text in (("manager", MANAGER.format(daemon=self.daemon)), ("hook", HOOK), ("check", CHECK), ("events", "")):
                node.install(name, text)
            for script in self.setup.scripts:
                node.set_health(script, 0)
            (node.directory / "srv/keepalived.conf").write_text("\n".join(setups.configuration(self.setup, node.name)) + "\n")

    def activity(self):
        """A value that changes whenever something happens."""
        return [node.events.stat().st_size for node in self.nodes]

    def states(self):
        """The state of each node, by its name."""
        return {node.name: node.state() for node in self.nodes}

    def begin_step(self, step):
        """Causes a fault or repairs one, and waits for nothing."""
        for node in self.nodes:
            node.events_read = node.events.stat().st_size
        if step.action == "begin":
            self.begin()
        elif step.action == "plug all":
            for name in self.setup.unplugged:
                self.node(name).plug(self.setup.nics(), True)
        elif step.target in self.setup.scripts:
            self.change_script(step, self.setup.scripts[step.target])
        elif step.action in ("unplugs", "plugs"):
            self.node(step.node).plug([step.target], step.action == "plugs")
        elif step.action in ("disables", "enables"):
            ip_batch(self.node(step.node).netns, [f"link set {step.target} {'up' if step.action == 'enables' else 'down'}"])
        else:
            self.change_node(step.action, self.node(step.node))

    def change_script(self, step, script):
        """A brief change is so short that keepalived sees at most one result fewer than `fall` or `rise`."""
        code, count = {"fails": (1, 0), "recovers": (0, 0), "briefly fails": (0, script.fall),
                       "briefly recovers": (1, script.rise)}[step.action]
        self.node(step.node).set_health(script.name, code, max(0, (count - 1) * script.interval - 0.4))

    def change_node(self, action, node):
        """Stops or starts the daemon, as its unit would, or the whole node."""
        self.running ^= {node.name}
        if action == "stops":
            node.run("kill $(cat /run/daemon.pid)")
        elif action == "starts":
            node.start_manager()
        elif action == "boots":
            node.start()
        else:
            node.lose_power()
            with node.events.open("a") as events:
                events.write("exited without power\n")

    def begin(self):
        """Puts the configuration into effect on all nodes."""
        raise NotImplementedError

    def has_its_daemons(self):
        """Whether exactly the daemons run that should."""
        return {node.name for node in self.nodes if node.daemon_runs()} == self.running


class Keepalived(Side):
    """Debian's keepalived. Its elections depend on timers, so it gets the processor first if that is permitted."""

    def __init__(self, name, setup):
        super().__init__(name, setup)
        self.daemon = (f"{'chrt -r 1 ' if labs.realtime_permitted() else ''}{KEEPALIVED} --vrrp --dont-fork --log-console "
                       "--no-syslog --use-file /srv/keepalived.conf")

    def boot(self):
        """Starts the nodes, but not yet keepalived."""
        for node in self.nodes:
            node.install("hold", "")
        self.start()
        labs.wait_until(lambda: not any(self.directory.glob("*/srv/hold")), WAIT_SECONDS, "the nodes boot", 0.25)

    def begin(self):
        for node in self.nodes:
            node.start_manager()

    def activity(self):
        """A changed priority moves the addresses only some intervals later."""
        return super().activity() + [len(re.findall("Entering|Changing", path.read_text()))
                                     for path in self.directory.glob("*/console.log")]

    def standing(self, unit):
        """The effective priority of each node that could be the unit's master, as keepalived has logged it."""
        priorities, instance = {}, unit.sections[0].name
        for name in sorted(self.running):
            log = (self.node(name).directory / "console.log").read_text().rpartition("Starting Keepalived")[2]
            states = re.findall(rf"(?:\({instance}\):? entering|\({unit.name}\) syncing instances to) (\w+) state", log, re.I)
            if states[-1:] != ["FAULT"]:
                changes = re.findall(rf"\({instance}\) Changing effective priority from \d+ to (\d+)", log)
                priorities[name] = int(changes[-1]) if changes else unit.priorities[name]
        return priorities


class Systole(Side):
    """Systole on Corosync, with the import of the same files."""

    daemon = "pacemakerd"

    def corosync_conf(self):
        """By default the token circles 30 times after each message, which costs more than everything else in a set-up."""
        return super().corosync_conf().replace("totem {\n", "totem {\n    seqno_unchanged_const: 3\n")

    def import_files(self):
        """Imports the files of all nodes, and returns the directives of the report, each with its node and section."""
        output = self.nodes[0].directory / "srv/new"
        files = {str(node.directory / "srv/keepalived.conf"): node.name for node in self.nodes}
        done = labs.run(self.stage / "usr/sbin/systole", "import", "keepalived", *files, "--output-dir", output, "--lenient",
                        "--output-as=json", *(f"--node={node.name}={node.address}" for node in self.nodes))
        self.quorum = re.search(r"provider: corosync_votequorum\n(.*?)}", (output / "corosync.conf").read_text(), re.S)[1]
        self.add_fencing(output / "cib.xml")
        directives = [entry for entry in json.loads(done.stdout)["directives"] if entry["file"] in files]
        for entry in directives:
            lines = pathlib.Path(entry["file"]).read_text(encoding="utf-8").splitlines()[:entry["line"]]
            entry["node"] = files[entry["file"]]
            entry["section"] = [line.split()[-2] for line in lines if re.match(r"\w.* {", line)][-1]
        return directives

    @staticmethod
    def add_fencing(path):
        """Adds a fence device. A fenced node stays off until a step boots it."""
        cib = ET.parse(path)
        resources = cib.find("configuration/resources")
        resources.append(ET.fromstring(cluster.FENCING))
        ET.SubElement(cib.find("configuration/crm_config/cluster_property_set"), "nvpair",
                      id="action", name="stonith-action", value="off")
        cib.write(path)

    def wait_until_formed(self):
        """The cluster has no resources yet."""
        labs.wait_until(lambda: self.has_its_daemons() and self.knows_its_nodes(), WAIT_SECONDS, "the cluster forms", 1)

    def begin(self):
        self.nodes[0].run("cibadmin", "--replace", "--scope", "configuration", "--xml-file", "/srv/new/cib.xml")

    def ask(self, *words):
        """Runs a tool on a node whose daemon runs."""
        return self.node(min(self.running)).run(*words, check=False, timeout=WAIT_SECONDS)

    def has_quorum(self):
        """Whether enough nodes are on. A node whose daemon has stopped still votes."""
        return len(self.nodes) == 2 or sum(node.unshare_pid is not None for node in self.nodes) >= 2

    def knows_its_nodes(self):
        """Whether the running nodes are online, and a lost one has been fenced."""
        done = self.ask("crm_mon", "--output-as=xml")
        if done.returncode != 0:
            return False
        status = ET.fromstring(done.stdout)
        nodes = status.findall("nodes/node")
        return (status.find("summary/current_dc").get("present") == "true" and
                {node.get("name") for node in nodes if node.get("online") == "true"} == self.running and
                not any(node.get("pending") == "true" or node.get("unclean") == "true" and self.has_quorum() for node in nodes))

    def is_idle(self):
        """Whether the cluster has nothing left to do."""
        return not self.has_quorum() or self.ask("crm_resource", "--wait", "--timeout", "10s").returncode == 0
