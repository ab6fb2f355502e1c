"""The commands of doc/admin/pacemaker.md, run with Debian's crmsh, give a cluster that serves and fails over.

The test takes the commands and corosync.conf from the page. Lab nodes have no systemd, package manager, ssh or IPMI, so these
parts of the page are NOT tested: the installation, systemctl, scp and the parameters of fence_ipmilan. STAND_INS and
SUBSTITUTIONS list everything that differs from the page.
"""

import os
import re

from tests.harness import examples
from tests.harness import lab as labs
from tests.harness.cluster import FORM_SECONDS, SETTLE_SECONDS, ClusterTest

PAGE = labs.SOURCE / "doc/admin/pacemaker.md"
CRMSH = labs.SOURCE / "build/crmsh"  # Debian's package, unpacked by ./dev deps
SERVICE_ADDRESS = "10.99.0.100"

SUBSTITUTIONS = (
    (r"192\.0\.2\.100\b", SERVICE_ADDRESS),
    (r"192\.0\.2\.1([12])\b", r"10.99.0.\1"),
    (r"203\.0\.113\.1([12])\b", r"10.98.0.\1"),
    (r"fence_ipmilan", "fence_netns"),
    (r"ip=\S+ username=\S+ password=\S+ lanplus=1", "socket=/run/power/socket"),
)

# Precedes each block. The nodes share the host's home directory and cgroups, which crmsh and Corosync must not change.
STAND_INS = r"""
export HOME=/srv PATH=$PATH:/srv
apt() { :; }
scp() { cp "$2" /srv/copied; }
systemctl() {
    [ "$*" = "start corosync pacemaker" ] || return 0
    printf 'system {\n    move_to_root_cgroup: no\n}\n' >>/etc/corosync/corosync.conf
    corosync
    setsid pacemakerd >/dev/null 2>&1 &
}
"""

# A crowded host starves the nodes, and `systole check` reports that. Any other finding fails the test.
ONLY_STARVED = re.compile(r"(warning node-impaired:node\d\n"
                          r"  Node node\d is impaired: the controller is starved of processor time\.\n"
                          r"  Risk: .*\n  Fix: .*\n\n)+Expected failover time")


def blocks(page):
    """The shell blocks of a page as pairs: the names of the nodes that run the block, and its script for the lab."""
    for script in re.findall(r"^```sh\n(.*?)^```$", page.read_text(), re.M | re.S):
        place = re.match(r"# On (both nodes|node\d)\n", script).group(1)
        for pattern, replacement in SUBSTITUTIONS:
            script = re.sub(pattern, replacement, script)
        yield (("node1", "node2") if place == "both nodes" else (place,)), script


class BareNode(labs.Node):
    """A node that has crmsh and starts no cluster software by itself."""

    def programs(self):
        # The node's /usr is an overlay whose lower directories begin with "$LAB_STAGE/usr".
        return {**super().programs(), "LAB_STAGE": f"{CRMSH}/usr:{self.lab.stage}", "LAB_COROSYNC": "no"}

    def boot(self):
        """Powers the node on and waits until it has its own file systems."""
        # crmsh skips a node that it cannot ping, and the host need not have ping.
        self.install("ping", "#!/bin/sh\n")
        self.start()
        labs.wait_until(lambda: self.run("test -e /run/power/socket", check=False).returncode == 0, FORM_SECONDS,
                        f"{self.name} has booted")
        self.run(f"ip addr add 10.98.0.{self.number}/24 dev eth0")  # the page's second network
        self.run("mkdir -p /var/log/crmsh && mount -t tmpfs tmpfs /var/cache")  # crmsh writes there

    def run_script(self, script):
        """Runs shell commands and returns their output; the first one that fails raises LabError."""
        done = self.run("bash", "-ec", STAND_INS + script, check=False, timeout=2 * SETTLE_SECONDS)
        if done.returncode == 1 and "systole check\n" in script and ONLY_STARVED.match(done.stdout):
            return self.run_script(script.partition("systole check\n")[2])
        if done.returncode != 0:
            raise labs.LabError(f"exit {done.returncode}: {done.stdout[-4000:]}\nThe script on {self.name} was:\n{script}")
        return done.stdout


class BareLab(labs.Lab):
    """A lab of BareNodes."""

    node_class = BareNode


class ByHand(ClusterTest):
    """Follows the page from the first block to the last."""

    @classmethod
    def setUpClass(cls):
        if not (CRMSH / "usr").is_dir():
            raise labs.LabError(f"crmsh is not unpacked in {CRMSH}: run ./dev deps")
        cls.lab = BareLab(os.environ.get("LAB_NAME", "test"), os.environ["LAB_STAGE"], count=2, manager="none")
        cls.addClassCleanup(cls.lab.destroy)
        cls.lab.create()
        for node in cls.lab.nodes:
            node.boot()

    def test_a_file_in_crmsh_syntax_keeps_the_maintenance_of_the_command(self):
        """This is not on the page, but needs crmsh too. It works on a file."""
        output = self.lab.nodes[0].run_script("""
            cibadmin --empty pacemaker-3.9 >/srv/saved.xml
            export CIB_file=/srv/saved.xml
            cibadmin --create --scope nodes --xml-text '<node id="1" uname="a"/>'
            printf 'node 1: a\\nprimitive x ocf:heartbeat:Dummy\\nproperty stonith-enabled=false\\n' >/srv/saved.crm
            for words in 'apply /srv/saved.crm' 'maintenance on x a' 'maintenance on' 'apply /srv/saved.crm'; do
                systole $words --yes 2>&1
            done
            cibadmin --query""")
        self.assertIn("The maintenance of x continues", output)
        self.assertIn("No changes", output)
        self.assertEqual(len(re.findall(r'name="maintenance(-mode)?" value="true"', output)), 3, output)

    def follow_page(self):
        """Runs every block, and does what the page leaves to scp and to the reader's patience."""
        node1, node2 = self.lab.nodes
        for names, script in blocks(PAGE):
            for name in names:
                self.assertNotRegex(self.lab.node(name).run_script(script), "ERROR|WARNING", script)
            if "scp " in script:
                (node1.directory / "srv/copied").rename(node2.directory / "etc-corosync/authkey")
            if "systemctl start" in script:
                self.wait_for_coordinator()

    def test_the_service_runs_and_fails_over(self):
        """The service is on node2 after the page's last block, and node1 takes it over when node2 loses power."""
        node1, node2 = self.lab.nodes
        self.follow_page()
        self.assertEqual(self.where("web-server"), ["node2"])
        examples.follow("pacemaker.md#status", node1.run_script)
        self.assertIn("nginx", self.lab.http_get(SERVICE_ADDRESS, timeout=5))

        node2.kill()
        self.wait_where("web-server", ["node1"])
        labs.wait_until(lambda: self.lab.http_get(SERVICE_ADDRESS), SETTLE_SECONDS, "node1 answers at the service address")
        self.assertTrue(self.fence_events("node2", node1))
