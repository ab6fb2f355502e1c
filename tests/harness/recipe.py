"""Runs the shell blocks of the pages in doc/admin/recipes on the nodes of a lab.

Lab nodes have no systemd, package manager or IPMI. SUBSTITUTIONS and STAND_INS list what all tests change for that reason,
and each test adds its own changes.
"""

import concurrent.futures
import re
import subprocess
import sys
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from tests.harness import examples
from tests.harness import lab as labs

PAGES = labs.SOURCE / "doc/admin/recipes"
ADDRESS = "10.99.0.100"
BLOCK_SECONDS = 900
NODE_ADDRESSES = {"10.99.0.1": "192.0.2.11", "10.99.0.2": "192.0.2.12"}
# The counters in the output of `systole lvs list`.
CONNECTIONS = r"\d+ \d+(?= up)"

SUBSTITUTIONS = (
    (r"192\.0\.2\.1([12])\b", r"10.99.0.\1"),
    (r"192\.0\.2\.", "10.99.0."),
    # A fenced node stays off until the test starts it.
    (r"ipmilan node1=\S+ node2=\S+ username=\S+",
     "netns socket=/run/power/socket pcmk_reboot_action=off node1=node1 node2=node2"),
)

# `apt install` only verifies that the node has the packages. A test defines functions such as start_UNIT.
# The nodes have no sshd: the lab creates the cluster, and `fence add` works on a copy of the CIB.
STAND_INS = r"""
apt() { shift; dpkg-query --show --showformat='${db:Status-Status}\n' "$@" | grep -cx installed | grep -qx $#; }
systole() {
    case "$1 $2" in
    "cluster create") ;;
    "fence add")
        cibadmin --query >/tmp/fenced.xml
        CIB_file=/tmp/fenced.xml command systole "$@" --yes
        command systole apply --yes /tmp/fenced.xml
        ;;
    "set "*) command systole "$@" --yes ;;
    *) command systole "$@" ;;
    esac
}
systemctl() {
    local verb=$1 unit
    shift
    for unit; do
        case $verb in
        start | stop) "${verb}_$unit" ;;
        restart) "stop_$unit"; "start_$unit" ;;
        enable | disable) ! declare -F "${verb}_$unit" >/dev/null || "${verb}_$unit" ;;
        esac
    done
}
"""


def blocks(page: str, substitutions: Iterable[tuple[str, str]] = ()) -> list[tuple[str, str]]:
    """The shell blocks of a page as pairs: the place that its first line names, and its script for the lab."""
    found = []
    for script in re.findall(r"^```sh\n(.*?)^```$", (PAGES / page).read_text(), re.M | re.S):
        for pattern, replacement in (*substitutions, *SUBSTITUTIONS):
            script = re.sub(pattern, replacement, script)
        place = re.match(r"# On (.*)\n", script)
        assert place, f"a block of {page} does not say where it runs"
        found.append((place[1], script))
    return found


def show(example: str, node: labs.Computer, varies: Sequence[str] = (), names: Mapping[str, str] | None = None) -> None:
    """Waits until a node prints what an example shows. Either node may have the service."""
    examples.follow(example, lambda command: node.run(command, check=False).stdout,
                    names={"10.99.0": "192.0.2", **(names or {})}, varies=[r"node\d", *varies], seconds=30)


class RecipeMixin:
    """For a ClusterTest with two nodes."""

    # The ClusterTest defines these.
    lab: Any
    where: Any
    monitor: Any
    assertEqual: Any
    assertNotRegex: Any

    substitutions: Sequence[tuple[str, str]] = ()
    stand_ins = ""

    def places(self) -> dict[str, list[labs.Node]]:
        """The machines for each place that a block can name."""
        return {"both nodes": self.lab.nodes, **{node.name: [node] for node in self.lab.nodes}}

    def run_block(self, place: str, script: str) -> None:
        """Runs a script on all machines of a place at the same time. It must succeed without a complaint from crmsh."""
        def run_on(machine: labs.Node) -> subprocess.CompletedProcess[str]:
            return machine.run("bash", "-ec", STAND_INS + self.stand_ins + script, timeout=BLOCK_SECONDS, check=False)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            for done in pool.map(run_on, self.places()[place]):
                self.assertEqual(done.returncode, 0, script + done.stdout)
                if "crm -f" in script:
                    self.assertNotRegex(done.stdout, "ERROR|WARNING", script)

    def follow(self, *pages: str) -> None:
        """Runs all blocks of these pages."""
        for page in pages:
            for place, script in blocks(page, self.substitutions):
                self.run_block(place, script)

    def roles(self, resource: str) -> list[labs.Node]:
        """The node that runs a resource, and the other node."""
        names: list[str] = labs.wait_until(lambda: self.where(resource), BLOCK_SECONDS, f"{resource} is active", 0.5)
        return sorted(self.lab.nodes, key=lambda node: node.name not in names)

    def assert_no_failure(self) -> None:
        """No operation has failed."""
        self.assertEqual([failure.attrib for failure in self.monitor().findall("failures/failure")], [])

    def assert_clean(self) -> None:
        """No operation has failed, and `systole check` has no finding, except that the lab has only one network."""
        self.assert_no_failure()
        done = self.lab.nodes[0].run("systole check --no-ssh --ignore single-link", check=False, timeout=BLOCK_SECONDS)
        self.assertEqual(done.returncode, 0, done.stdout)


class WebServer:
    """A web server in a network namespace at the lab's switch. Its page is its name."""

    def __init__(self, lab: labs.Lab, name: str, address: str) -> None:
        self.name = name
        self.host = labs.NetworkHost(lab, name)
        self.folder = lab.directory / name
        self.folder.mkdir(exist_ok=True)
        (self.folder / "index.html").write_text(name)
        self.host.kill()
        self.host.plug_in(name, address)
        self.start()

    def run(self, *words: object, **options: Any) -> subprocess.CompletedProcess[str]:
        """Runs a command of the host in the server's network."""
        return self.host.run(*words, **options)

    def start(self) -> None:
        """Starts the server's process. Unlike http.server's own main program, it does not look up its host name."""
        program = "import http.server as h, socketserver as s; s.TCPServer.allow_reuse_address = True; " \
                  "s.ThreadingTCPServer(('', 80), h.SimpleHTTPRequestHandler).serve_forever()"
        self.host.start_daemon(self.name, "env", "--chdir", self.folder, sys.executable, "-c", program)

    def stop(self) -> None:
        """Kills the server's process."""
        self.host.stop_daemon(self.name)

    def remove(self) -> None:
        """Removes the process and the namespace."""
        self.stop()
        # The kernel would remove the link only some time after the namespace, and the next test needs its name.
        self.host.run("ip", "link", "del", "eth0")
        self.host.kill()


def web_servers(test: Any, *addresses: str) -> list[WebServer]:
    """Starts the servers web1, web2 and so on for the duration of a test."""
    servers = []
    for number, address in enumerate(addresses, 1):
        servers.append(WebServer(test.lab, f"web{number}", address))
        test.addCleanup(servers[-1].remove)
    return servers


def wait_for_answers(lab: labs.Lab, names: Sequence[str], seconds: float, address: str = ADDRESS) -> None:
    """Waits until six requests in a row are answered, by exactly these servers."""
    answers: set[str] = set()

    def complete() -> bool:
        answers.clear()
        for _ in range(6):
            answers.add((lab.http_get(address, 5) or "no answer").strip())
            if not answers <= set(names):
                return False
        return answers == set(names)
    labs.wait_until(complete, seconds, lambda: f"{names} answer at {address} (now: {answers})", 0.5)
