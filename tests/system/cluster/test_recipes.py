"""The recipes of the manual that need no kernel of their own. tests/system/lab has the others."""

import os
import shutil
import unittest

from tests.harness import examples, recipe
from tests.harness import lab as labs
from tests.harness.cluster import SETTLE_SECONDS, ClusterTest
from tests.system.cluster.test_by_hand import CRMSH, BareLab, BareNode

# The nodes share the host's home directory, which crmsh must not change.
UNITS = r"""
export HOME=/srv PATH=/srv:$PATH PYTHONPYCACHEPREFIX=/tmp/pycache
start_corosync() { corosync; until corosync-cmapctl -g runtime.config.totem.token >/dev/null 2>&1; do sleep 0.1; done; }
start_pacemaker() { setsid pacemakerd >/dev/null 2>&1 & }
stop_pacemaker() { pacemakerd --shutdown; while pidof -q pacemakerd; do sleep 0.1; done; }
stop_corosync() { kill $(cat /run/corosync.pid); while pidof -q corosync; do sleep 0.1; done; }
disable_haproxy() { for links in /etc/systemd/system /etc/rc[2-5].d; do mount -t tmpfs tmpfs $links; done; }
start_corosync-qdevice() { mkdir -p /run/corosync-qdevice; corosync-qdevice; }
start_corosync-qnetd() { mkdir -p /run/corosync-qnetd /etc/corosync/qnetd; corosync-qnetd-certutil -i; corosync-qnetd; }
"""
# The nodes have their own /var/lib, without the database of dpkg.
NO_PACKAGES = "apt() { :; }\n"
SSH = '#!/bin/sh\nexec /srv/node_shell "${1#root@}" sh -c "$2"\n'
SCP = """\
#!/bin/sh -e
case $1 in
*:*) ssh "${1%%:*}" "base64 ${1#*:}" | base64 -d >"$2" ;;
*) ssh "${2%%:*}" "echo $(base64 -w0 "$1") | base64 -d >${2#*:}" ;;
esac
"""


class RecipeTest(recipe.RecipeMixin, ClusterTest):
    """Two nodes that have followed the index page."""

    stand_ins = UNITS + NO_PACKAGES

    @classmethod
    def setUpClass(cls):
        if not (CRMSH / "usr").is_dir():
            raise labs.LabError(f"crmsh is not unpacked in {CRMSH}: run ./dev deps")
        cls.lab = BareLab(os.environ.get("LAB_NAME", "test"), os.environ["LAB_STAGE"], count=2, manager="none", token=3000,
                          cluster_name="first", quorum="    two_node: 1\n")
        cls.addClassCleanup(cls.lab.destroy)
        cls.lab.create()
        for node in cls.lab.nodes:
            node.boot()

    def setUp(self):
        self.run_block("both nodes", "systemctl start corosync pacemaker")
        self.wait_for_coordinator()
        self.follow("README.md")


@unittest.skipUnless(os.environ.get("LAB_LONG"), "takes minutes: ./dev test --long")
class Haproxy(RecipeTest):
    """doc/admin/recipes/haproxy.md"""

    def test_clients_are_served_after_a_crash_of_haproxy_and_of_its_node(self):
        """HAProxy is restarted in place, and the other node takes over when the node dies."""
        servers = recipe.web_servers(self, "10.99.0.21", "10.99.0.22")
        # The page must not overwrite the host's file.
        self.run_block("both nodes", "mount -t tmpfs tmpfs /etc/haproxy")
        self.follow("haproxy.md")
        recipe.wait_for_answers(self.lab, ["web1", "web2"], SETTLE_SECONDS)
        self.wait_where("proxy", ["node1", "node2"])
        self.assert_clean()

        active, standby = self.roles("address")
        examples.follow("recipes/haproxy.md#services", lambda command: active.run(command).stdout,
                        names={"10.99.0": "192.0.2"}, varies=[r"node\d(?= 192)"])
        active.run("kill -KILL $(cat /run/haproxy.pid)")
        recipe.wait_for_answers(self.lab, ["web1", "web2"], SETTLE_SECONDS)
        self.settle()
        self.assertEqual(self.where("address"), [active.name])

        active.kill()
        self.wait_where("address", [standby.name])
        self.assertTrue(self.fence_events(active.name, standby))
        recipe.wait_for_answers(self.lab, ["web1", "web2"], SETTLE_SECONDS)
        servers[0].stop()
        recipe.wait_for_answers(self.lab, ["web2"], SETTLE_SECONDS)


@unittest.skipUnless(os.environ.get("LAB_LONG"), "takes minutes: ./dev test --long")
class QuorumDevice(RecipeTest):
    """doc/admin/recipes/quorum-device.md, with TLS. ssh and scp are replaced by the lab's remote shell."""

    def places(self):
        return {**super().places(), "the arbiter": [self.arbiter]}

    def setUp(self):
        self.arbiter = BareNode(self.lab, 30)
        self.addCleanup(self.arbiter.kill)
        self.arbiter.boot()
        for machine in (*self.lab.nodes, self.arbiter):
            machine.install("node_shell", (labs.HERE / "node_shell").read_text())
            machine.install("ssh", SSH)
            machine.install("scp", SCP)
            machine.run("setsid /srv/node_shell --serve >/dev/null 2>&1 &")
            machine.wait_for_output("up", "/srv/node_shell", machine.address, "echo", "up")
        super().setUp()

    def test_the_arbiter_decides_a_split(self):
        """Both nodes reach the arbiter. The serving node wins. Later its peer takes over, and stops when the arbiter dies too."""
        node1, node2 = self.lab.nodes
        *preparation, service = recipe.blocks("quorum-device.md")
        for block in preparation:
            self.run_block(*block)
        for node in self.lab.nodes:
            node.wait_for_output("3", "corosync-quorumtool -s | awk '/^Total votes/ { print $3 }'", seconds=SETTLE_SECONDS)
        self.wait_for_coordinator()
        examples.follow("recipes/quorum-device.md#votes", lambda command: node1.run(command).stdout)
        self.run_block(*service)
        self.settle()
        self.assert_clean()
        node1.run("crm_resource -r address --move --node node2 && crm_resource --wait && crm_resource -r address --clear")
        self.wait_where("address", ["node2"])

        labs.wait_until(lambda: [node.succeeds("test -e /run/crm/should-survive") for node in self.lab.nodes] == [False, True],
                        SETTLE_SECONDS, "the heuristic passes only on node2")
        for node in self.lab.nodes:
            labs.run("bridge", "-n", self.lab.switch, "link", "set", "dev", f"p{node.number}", "isolated", "on")
        labs.wait_until(lambda: node1.unshare_pid is None, SETTLE_SECONDS, "node1 is fenced")
        self.settle()
        self.assertIn(recipe.ADDRESS, node2.run("ip address").stdout)

        labs.run("bridge", "-n", self.lab.switch, "link", "set", "dev", "p2", "isolated", "off")
        node1.boot()
        # At a boot, the lab writes its own corosync.conf.
        shutil.copy(node2.directory / "etc-corosync/corosync.conf", node1.directory / "etc-corosync")
        self.run_block("node1", "systemctl start corosync corosync-qdevice pacemaker")
        self.wait_for_coordinator()
        self.settle()
        node2.kill()
        self.wait_where("address", ["node1"])
        self.assertTrue(self.fence_events("node2", node1))
        self.assertIn(recipe.ADDRESS, node1.run("ip address").stdout)

        self.arbiter.run("kill $(cat /run/corosync-qnetd/corosync-qnetd.pid)")
        labs.wait_until(lambda: recipe.ADDRESS not in node1.run("ip address").stdout, SETTLE_SECONDS, "node1 stops the address")
