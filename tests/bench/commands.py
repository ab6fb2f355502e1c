"""Times each command and each route of the API with the packages, on a small and on a large cluster.

Both clusters have nginx as the service `web`. The other services are groups of three resources whose agent does nothing, with
orders and colocations between them. The processor time is that of the command, or of the dashboard for a route.
"""

import argparse
import json
import pathlib
import random
import statistics
import sys

from tests.harness import cluster, rack
from tests.harness import root as roots
from tests.system.cluster import scale_cluster
from tests.system.package import scenarios
from tests.system.package.cluster_commands import DASHBOARD_TOKEN, FORCED

# The nodes, and the further services.
SIZES = {"small": (2, 2), "large": (4, 300)}
# Runs on the node, so that entering it does not count. It prints the exit status, the seconds and the processor seconds.
STOPWATCH = """
import json, os, subprocess, sys, time
def of_dashboard():
    return int(open("/sys/fs/cgroup/system.slice/systole-dashboard.service/cpu.stat").read().split()[1]) / 1e6
is_route = sys.argv[1].startswith("curl")
before, began = of_dashboard() if is_route else 0, time.perf_counter()
with open("/tmp/output", "w") as output:
    child = subprocess.Popen(["sh", "-c", sys.argv[1]], stdin=subprocess.DEVNULL, stdout=output, stderr=output)
    _, status, used = os.wait4(child.pid, 0)
seconds = time.perf_counter() - began
print(json.dumps([os.waitstatus_to_exitcode(status), seconds,
                  of_dashboard() - before if is_route else used.ru_utime + used.ru_stime]))
"""
READING = ["status", "status --output-as=json", "explain web", "claims", "history incidents", "history events",
           "history changes", "history availability", "check", "what-if", "fence-test", "fence list", "service list",
           "service show web", "config show", "alert list", "files list", "files history", "lvs list",
           "plan /root/cib.xml", "plan /root/services.yaml", "plan --standby node2", "sync web --dry-run"]
UNITS = [f"worker{number}" for number in range(8)]
# Each round leaves the cluster as it was.
CHANGING = ["move web node2", "move web node1", "restart web", "stop web", "start web", "cleanup web", "maintenance on web",
            "maintenance off web", "set cluster stonith-timeout=70s", "undo", "set web resource-stickiness=7",
            "unset web resource-stickiness", "service add more --address 10.99.9.101", "service change more --needs 10.99.9.1",
            "service remove more", "apply /root/services.yaml", "drain node2", "resume node2", "drill web"]
ROUTES = ["api/v1/status", "api/v1/explain/web", "api/v1/history", "api/v1/what-if", "api/v1/silence", "api/v1/openapi.json",
          "metrics", ""]
CURL = f'curl -sSf -H "Authorization: Bearer $(cat {DASHBOARD_TOKEN})"'
LOGIN = '{"user": "hacluster", "password": "secret"}'
MOVE = '{"action": "restart", "arguments": ["web"], "force": true%s}'


def more_services(count, seed):
    """The resources and the constraints of so many groups."""
    draw = random.Random(seed)
    groups = "".join(f'<group id="g{number}">' + "".join(cluster.dummy(f"g{number}-{member}", scale_cluster.AGENT_NAME, "5min")
                                                         for member in "abc") + "</group>" for number in range(count))
    constraints = ""
    for number in range(1, count):
        other = f"g{draw.randrange(number)}"
        if draw.random() < 0.2:
            constraints += f'<rsc_order id="order-{number}" first="{other}" then="g{number}"/>'
        elif draw.random() < 0.2:
            constraints += f'<rsc_colocation id="with-{number}" rsc="g{number}" with-rsc="{other}" score="INFINITY"/>'
    return f"<configuration><resources>{groups}</resources><constraints>{constraints}</constraints></configuration>"


def install_agent(root):
    """Before the first boot of a machine. The nodes must be equal, and the agent must keep no data, or a drill would fail."""
    root.file("/etc/default/systole-dashboard").write_text("OPTIONS=--allow-actions\n")
    agent = scale_cluster.AGENT.read_text(encoding="utf-8")
    root.file(scale_cluster.AGENT_PATH).write_text(agent.replace("/srv/scale", "/var/cache/scale"))
    for unit in UNITS:
        root.file(f"/etc/systemd/system/{unit}.service").write_text("[Service]\nExecStart=/bin/sleep infinity\n")
    scale_cluster.make_folder(root.file("/var/cache/scale"))


class Timer:
    """Collects the times of the lines that run on the first node."""

    def __init__(self, site, words):
        self.site, self.node, self.words = site, site.nodes[0], words
        self.times, self.failures = {}, []

    def time(self, name, line, codes=(0,)):
        """Returns what the line has printed."""
        self.node.run("crm_resource --wait --timeout=900s", check=False, timeout=1000)
        code, *times = json.loads(self.node.run("python3", "-c", STOPWATCH, line, timeout=1000).stdout)
        output = self.node.output("cat /tmp/output")
        print(f"{name}: {times[0]:.2f} s, {times[1]:.2f} s of processor time", file=sys.stderr, flush=True)
        if code in codes:
            self.times.setdefault(name, []).append(times)
        else:
            self.failures.append(f"{name} has exited with {code}: {output[-400:]}")
        return output

    def is_chosen(self, name):
        """Whether the user has asked for it."""
        return not self.words or any(word in name for word in self.words)

    def set_up(self, services, seed):
        """The commands that make the cluster are timed once."""
        names = [f"node{node.number}" for node in self.site.nodes]
        self.time("cluster create", "systole cluster create --tolerate 20s " +
                  " ".join(f"{name}=10.99.9.{name[4:]}" for name in names))
        self.time("fence add", "systole fence add netns socket=/power/socket --yes " + " ".join(f"{n}={n}" for n in names))
        self.node.root.file("/root/more.xml").write_text(more_services(services, seed), encoding="utf-8")
        self.node.run("cibadmin --modify --allow-create --scope configuration --xml-file /root/more.xml")
        self.time("service add --unit", f"systole service add web --address 10.99.9.100 --unit nginx {FORCED}")
        self.node.run(f"systole move web node1 {FORCED} && echo hacluster:secret | chpasswd && "
                      "systemctl start systole-actions.socket systole-dashboard && "
                      "cibadmin --query >/root/cib.xml && systole config show >/root/services.yaml", timeout=900)
        self.site.wait(lambda: self.node.run("systole files", check=False).returncode in (0, 2), "the files are compared", 900)

    def time_commands(self):
        """A finding is no failure of a command that reports."""
        for name in filter(self.is_chosen, READING):
            self.time(name, f"systole {name}", codes=(0, 1, 2, 3))
        for name in CHANGING if any(map(self.is_chosen, CHANGING)) else []:
            self.time(name, f"systole {name} {'--yes' if name == 'drill web' else FORCED}")
        if self.is_chosen("service add, remove with 8 units"):
            self.time("service add with 8 units", f"systole service add many --unit {' --unit '.join(UNITS)} {FORCED}")
            self.time("service remove with 8 units", f"systole service remove many {FORCED}")
        if self.is_chosen("backup restore"):
            self.time("backup", "rm -f /root/backup.tar.gz; systole backup /root/backup.tar.gz")
            self.time("restore", f"systole restore /root/backup.tar.gz {FORCED}")

    def post(self, route, body, key=""):
        """Returns the first JSON value of the answer."""
        self.node.put("/root/body", body)
        line = f"{CURL} -H 'Systole-Login: {key}' --json @/root/body http://127.0.0.1:9664/api/v1/actions/{route}"
        return json.JSONDecoder().raw_decode(self.time(f"POST {route}", line))[0]

    def time_routes(self):
        """The actions restart the service."""
        for route in ROUTES:
            if self.is_chosen(f"GET /{route}"):
                self.time(f"GET /{route}", f"{CURL} -o /dev/null http://127.0.0.1:9664/{route}")
        if self.is_chosen("POST"):
            key = self.post("login", LOGIN)["key"]
            plan = self.post("plan", MOVE % "", key)
            self.post("apply", MOVE % f', "plan": "{plan["id"]}"', key)
            self.post("logout", "{}", key)


def measure(lab, size, arguments):
    """Prints the medians of one cluster, and returns the failures."""
    nodes, services = SIZES[size]
    with rack.new_rack(lab, nodes, "nginx procps iputils-ping", install_agent) as site:
        timer = Timer(site, arguments.words)
        timer.set_up(services, arguments.seed)
        for _ in range(arguments.runs):
            timer.time_commands()
            timer.time_routes()
    print(f"{nodes} nodes and {services + 1} services{'':15} seconds  processor seconds")
    for name, times in timer.times.items():
        print(f"{name:42}" + "".join(f"{statistics.median(each):9.3f}" for each in zip(*times)), flush=True)
    return timer.failures


def main():
    """Returns the failures, if there are any."""
    parser = argparse.ArgumentParser(prog="./dev bench commands", description=__doc__)
    parser.add_argument("words", nargs="*", help="time only the commands and routes that contain one of these")
    parser.add_argument("--packages", type=pathlib.Path, default="build/package")
    parser.add_argument("--work", type=pathlib.Path, default="build/roots")
    parser.add_argument("--sizes", nargs="+", choices=SIZES, default=list(SIZES))
    parser.add_argument("--seed", type=int, default=1, help="draws the constraints")
    parser.add_argument("--runs", type=int, default=3)
    arguments = parser.parse_args()
    roots.enter_mount_namespace()
    debian = roots.host_debian()
    work = roots.work_folder(arguments.work.resolve(), debian)
    packages, failures = sorted(arguments.packages.resolve().glob("systole*.deb")), []
    for size in arguments.sizes:
        lab = scenarios.Lab(work, roots.make_base(work, debian), packages, debian)
        try:
            failures += measure(lab, size, arguments)
        finally:
            lab.unmount()
    return "\n".join(failures) or 0


if __name__ == "__main__":
    sys.exit(main())
