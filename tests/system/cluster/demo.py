"""The demonstration of ./dev demo: a cluster, a lost node, the service back; and ./dev demo stop."""

import argparse
import json
import pathlib
import sys
import time

from tests.harness import lab as labs
from tests.system.cluster.node_dashboard import NodeDashboard

NAME = "demo"
ADDRESS = "10.99.0.100"
HERE = pathlib.Path(__file__).resolve().parent
CONFIGURATION = HERE / "demo.xml"

NGINX_CONF = """\
user root;
pid /run/nginx.pid;
error_log /var/log/nginx/error.log;
events {}
http { access_log off; server { listen 80; root /srv/html; } }
"""


def say(text):
    print(f"\033[1m== {text}\033[0m", flush=True)


class Progress:
    """One line that shows what a long step is doing and for how long."""

    def __init__(self, what):
        self.what = what
        self.start = time.monotonic()

    def wait(self, condition, seconds):
        def tick():
            if sys.stdout.isatty():
                print(f"\r   {self.what} ... {time.monotonic() - self.start:5.1f} s", end="", flush=True)
            return condition()
        value = labs.wait_until(tick, seconds, self.what)
        print(f"\r   {self.what}: {time.monotonic() - self.start:.1f} s".ljust(60), flush=True)
        return value


def prepare_web_pages(lab, native_address=False):
    """Without `native_address` the configuration uses IPaddr2, so that the benchmarks can also load it into Pacemaker."""
    configuration = CONFIGURATION.read_text()
    if not native_address:
        configuration = configuration.replace('provider="systole" type="ip"', 'provider="heartbeat" type="IPaddr2"')
    for node in lab.nodes:
        html = node.directory / "srv" / "html"
        html.mkdir(parents=True, exist_ok=True)
        (html / "index.html").write_text(f"served by {node.name}\n")
        (node.directory / "srv" / "nginx.conf").write_text(NGINX_CONF)
        (node.directory / "srv" / "demo.xml").write_text(configuration)


def controller_ready(node):
    return node.run("crmadmin", "-D", "-q", check=False, timeout=30).returncode == 0


def status_text(node):
    return node.run("systole", "status", check=False).stdout


def is_settled(node, nodes_online=3):
    """Whether so many nodes are online, and the cluster has nothing left to do."""
    output = node.run("systole", "status", "--output-as=json", check=False).stdout
    status = json.loads(output) if output.startswith("{") else None
    return (status and sum(each["state"] == "online" for each in status["nodes"]) == nodes_online
            and not status["planned_actions"] and not status["pending_operations"])


def server_of(answer):
    return answer.split()[-1] if answer and answer.startswith("served by ") else None


def wait_for_service(lab, what):
    """The name of the node that answers; says what the cluster is at when none does."""
    try:
        return Progress(what).wait(lambda: server_of(lab.http_get(ADDRESS)), 60)
    except labs.LabError:
        for node in lab.nodes:
            if node.unshare_pid is not None:
                print(f"-- {node.name}\n" + status_text(node))
                print("".join(node.log().splitlines(keepends=True)[-30:]))
        raise


def closed_incident(node, victim, since):
    """What `systole history` prints about the loss of `victim`, once the cluster has recovered from it."""
    labs.wait_until(lambda: is_settled(node, 2), 60, "the cluster has settled")

    def told():
        text = node.run("systole", "history", "--node", victim.name, "--since", since, check=False).stdout
        return "was down" in text and text
    return labs.wait_until(told, 60, "the incident is in the history")


def start(args):
    lab = labs.Lab(NAME, pathlib.Path(args.stage).resolve())
    say("Three nodes, each with its own Corosync and Systole")
    lab.create()
    prepare_web_pages(lab, native_address=True)
    lab.start()
    first = lab.nodes[0]
    Progress("waiting for the nodes").wait(lambda: is_settled(first), 60)
    say("Loading the configuration: a group (address, nginx), a clone, a fence device, constraints")
    first.run("systole", "apply", "--yes", "/srv/demo.xml", timeout=120)
    server = wait_for_service(lab, "waiting for HTTP on the address")
    print(status_text(first))

    victim = lab.node(server)
    survivor = next(node for node in lab.nodes if node is not victim)
    say(f"Pulling the plug of {victim.name}, which serves http://{ADDRESS}/")
    since = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    victim.kill()
    answer = wait_for_service(lab, "service answers again")
    print(f"   http://{ADDRESS}/ is now served by {answer}")
    say("What happened, from systole history")
    print(closed_incident(survivor, victim, since))
    print(status_text(survivor))
    say("The cluster goes on running")
    print(f"   dashboard:    {NodeDashboard(survivor).url}")
    print(f"   look at it:   sudo {HERE.relative_to(pathlib.Path.cwd())}/labctl exec {survivor.name} systole status")
    print(f"   a shell:      sudo {HERE.relative_to(pathlib.Path.cwd())}/labctl exec {survivor.name}")
    print(f"   power on:     sudo {HERE.relative_to(pathlib.Path.cwd())}/labctl on {victim.name}")
    print("   remove it:    sudo ./dev demo stop")
    print("   The demo is built with only a part of the commands; 'systole --help' lists them.")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("verb", choices=["start", "stop"])
    parser.add_argument("--stage", default="build/stage", help="installed tree of this project")
    args = parser.parse_args()
    if args.verb == "stop":
        labs.Lab(NAME, args.stage).destroy()
        print("the demo cluster is gone")
    else:
        start(args)


if __name__ == "__main__":
    try:
        main()
    except labs.LabError as error:
        sys.exit(f"demo: {error}")
