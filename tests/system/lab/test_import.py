"""`systole import` on real kernels: the IPVS tables of ldirectord and keepalived, and a pair of Piranha directors."""

import json
import xml.etree.ElementTree as ET

from tests.harness import cluster, recipe
from tests.harness import lab as labs
from tests.system.lab.machine_test import SECONDS, MachineTest

# web1 and web2 answer on port 80. Nothing listens on port 81.
LDIRECTORD = """\
checktimeout=10
checkinterval=1
quiescent=yes

virtual=192.0.2.1:80
    real=10.99.0.21:80 gate 3
    real=10.99.0.22:80 gate
    service=http
    request="index.html"
    receive="web[12]"
    scheduler=wlc
    persistent=600
    netmask=255.255.255.0
    protocol=tcp
    checktype=negotiate

# Only web1 sends the expected text. The fallback server takes over when it dies.
virtual=192.0.2.2:8080
    real=10.99.0.21->10.99.0.22:80 masq 2
    fallback=10.99.0.99:80 masq
    service=http
    request="index.html"
    receive="web1"
    quiescent=no

virtual=192.0.2.3:https
    real=10.99.0.21:443 ipip 5
    real=10.99.0.22:443 ipip 0
    checktype=connect
    checkport=80
    scheduler=sh

virtual=192.0.2.4:53
    real=10.99.0.21:53 gate
    protocol=udp
    checktype=on
    scheduler=rr

virtual=7
    real=10.99.0.21:80 masq
    real=10.99.0.22:81 masq
    protocol=fwm
    checktype=connect
    scheduler=lc

virtual=8
    real=10.99.0.22:80 gate 6
    protocol=fwm
    checktype=connect

virtual6=[2001:db8::1]:80
    real6=[2001:db8::21]:80 gate 4
    checktype=on
"""
KEEPALIVED = """\
$WEB1=10.99.0.21
virtual_server_group shop {
    192.0.2.1-2 80
    fwmark 7
}
virtual_server group shop {
    delay_loop 1
    lb_algo wrr
    lb_kind DR
    protocol TCP
    persistence_timeout 600
    real_server $WEB1 80 {
        weight 3
        inhibit_on_failure
        TCP_CHECK {
            connect_timeout 10
        }
    }
    real_server 10.99.0.22 80 {
        uthreshold 100
        lthreshold 50
        HTTP_GET {
            url {
                path /index.html
                status_code 200
            }
            connect_timeout 10
        }
    }
}
# Only web1 sends the expected text. The sorry server takes over when it dies.
virtual_server 192.0.2.3 8080 {
    delay_loop 1
    lvs_sched sh
    sh-port
    persistence_granularity 255.255.255.0
    lvs_method NAT
    protocol TCP
    sorry_server 10.99.0.99 80
    real_server 10.99.0.21 80 {
        weight 2
        HTTP_GET {
            url {
                path /index.html
                regex "web1"
            }
            connect_timeout 10
        }
    }
    real_server 10.99.0.22 80 {
        weight 2
        HTTP_GET {
            url {
                path /index.html
                regex "web1"
            }
            connect_timeout 10
        }
    }
}
virtual_server 192.0.2.4 53 {
    lb_algo rr
    lb_kind TUN
    protocol UDP
    ops
    real_server 10.99.0.21 53 {
        weight 5
    }
}
virtual_server 2001:db8::1 80 {
    lb_algo lc
    lb_kind DR
    protocol TCP
    real_server 2001:db8::21 80 {
        weight 4
    }
}
"""

REENTRY_SECONDS = 20  # instead of 180
PIRANHA = f"""\
serial_no = 17
service = lvs
primary = 10.99.0.1
backup = 10.99.0.2
backup_active = 1
heartbeat = 1
heartbeat_port = 539
keepalive = 2
deadtime = 5
network = nat
nat_router = 192.168.10.254 vec0:2
nat_nmask = 255.255.255.0
virtual web {{
     active = 1
     address = 10.0.0.2 vec0:1
     vip_nmask = 255.255.255.0
     port = 80
     send = "GET / HTTP/1.0\\r\\n\\r\\n"
     expect = "HTTP"
     load_monitor = none
     scheduler = wlc
     protocol = tcp
     timeout = 10
     reentry = {REENTRY_SECONDS}
     server real1 {{
         address = 192.168.10.100
         active = 1
         weight = 1
     }}
     server real2 {{
         address = 192.168.10.101
         active = 1
         weight = 1
     }}
}}
"""


def table(node):
    """The kernel's table as a set of ipvsadm commands."""
    return set(node.run("ipvsadm", "-Sn").stdout.splitlines())


class ImportTest(MachineTest):
    """Imports files as the manual says."""

    def import_file(self, kind, text, *options):
        """Converts a file on node1, adds the lab's fence device, and applies the result."""
        node = self.lab.nodes[0]
        (node.directory / "srv/source").write_text(text)
        node.run("systole", "import", kind, "/srv/source", "--output-dir", f"/srv/{kind}", *options)
        cib = ET.parse(node.directory / "srv" / kind / "cib.xml")
        resources = cib.find("configuration/resources")
        resources.append(ET.fromstring(cluster.FENCING))
        # A fenced node stays off until the test starts it.
        ET.SubElement(resources[-1][0], "nvpair", id="stay-off", name="pcmk_reboot_action", value="off")
        cib.write(node.directory / f"srv/{kind}.xml")
        node.run("systole", "apply", "--yes", f"/srv/{kind}.xml", timeout=SECONDS)


class SameTable(ImportTest):
    """node1 runs the original program, and then both nodes run the imported configuration."""

    def setUp(self):
        self.web = recipe.web_servers(self, "10.99.0.21", "10.99.0.22")
        for node in self.lab.nodes:
            node.run("modprobe -a ipv6 ip_vs && ip -6 route replace 2001:db8::/64 dev vec0")

    def tearDown(self):
        self.configure("", "")
        for node in self.lab.nodes:
            self.wait(lambda node=node: not table(node), "the table is empty")

    def original_tables(self, start, stop, states):
        """The tables of the original program while web1 is alive, and then while it is dead.

        Each state is a pair: entries that must be in the table, and entries that must not. Together they show that the program
        has made all its checks."""
        node = self.lab.nodes[0]
        node.run(start)
        tables = []
        for present, absent in states:
            def reached(present=present, absent=absent):
                tables[-1] = table(node)
                text = "\n".join(tables[-1])
                return all(entry in text for entry in present) and not any(entry in text for entry in absent)
            tables.append(set())
            labs.wait_until(reached, SECONDS, lambda: f"the original has checked its servers: {sorted(tables[-1])}", 1)
            self.web[0].stop()
        node.run(stop)
        self.wait(lambda: not table(node), "the original has cleared its table")
        self.web[0].start()
        return tables

    def assert_tables(self, tables):
        """Both nodes get the first table, and the second when web1 dies."""
        for expected in tables:
            for node in self.lab.nodes:
                labs.wait_until(lambda node=node, expected=expected: table(node) == expected, SECONDS,
                                lambda node=node, expected=expected: f"missing: {sorted(expected - table(node))}, "
                                                                     f"extra: {sorted(table(node) - expected)}", 1)
            self.web[0].stop()

    def test_ldirectord(self):
        """All forwarding methods, a range, a firewall mark, UDP, IPv6, persistence, quiescence and a fallback."""
        (self.lab.nodes[0].directory / "srv/ldirectord.cf").write_text(LDIRECTORD)
        tables = self.original_tables("ldirectord /srv/ldirectord.cf start", "ldirectord /srv/ldirectord.cf stop", (
            (["21:80 -g -w 3", "22:80 -g -w 1", "21:80 -m -w 2", "-i -w 5", ":53 -g -w 1", "21:80 -m -w 1", "-g -w 4", "-g -w 6"],
             ["10.99.0.99", "22:80 -m", "81 -m -w 1"]),
            (["21:80 -g -w 0", "10.99.0.99", "21:443 -i -w 0", "21:80 -m -w 0"], ["21:80 -m -w 2"])))
        self.import_file("ldirectord", LDIRECTORD)
        self.assert_tables(tables)

    def test_keepalived(self):
        """All forwarding methods, a group, a firewall mark, UDP, IPv6, persistence, thresholds, flags and a sorry server."""
        (self.lab.nodes[0].directory / "srv/keepalived.conf").write_text(KEEPALIVED)
        tables = self.original_tables(
            "keepalived --check --use-file /srv/keepalived.conf --pid /run/keepalived.pid", "kill $(cat /run/keepalived.pid)", (
                (["-f 7 -r 10.99.0.21", "21:80 -m -w 2", "-i -w 5", "-g -w 4"], ["22:80 -m"]),
                (["10.99.0.99", "-g -w 0"], ["21:80 -m", "-g -w 3"])))
        self.import_file("keepalived", KEEPALIVED)
        self.assert_tables(tables)


class Piranha(ImportTest):
    """A primary and a backup director with NAT."""

    quorum = "    two_node: 1\n"

    def connect(self, node):
        """Gives a director its own address in the network of the real servers."""
        self.wait(lambda: node.run(f"ip address replace 192.168.10.{node.number}/24 dev vec0", check=False).returncode == 0,
                  f"{node.name} has booted")

    def holders(self):
        """For the virtual address and the NAT router address, the names of the running nodes that have it."""
        listings = {node.name: node.run("ip", "address").stdout for node in self.running()}
        return [[name for name, text in listings.items() if f" {address}/24 " in text]
                for address in ("10.0.0.2", "192.168.10.254")]

    def wait_served_by(self, node):
        """Waits until only this director has both addresses, and both real servers answer through it."""
        self.wait(lambda: self.holders() == [[node.name]] * 2, f"{node.name} has both addresses")
        recipe.wait_for_answers(self.lab, ["web1", "web2"], SECONDS, "10.0.0.2")

    @staticmethod
    def health(node):
        """The state of the first real server."""
        listing = json.loads(node.run("systole", "lvs", "list", "--output-as=json").stdout)
        return listing["resources"][0]["services"][0]["servers"][0]["health"]

    def test_a_dead_server_leaves_and_the_addresses_fail_over_and_back(self):
        """The client is at 10.0.0.1. The real servers reach it only through the NAT router address."""
        primary, backup = self.lab.nodes
        labs.run("ip", "-n", self.lab.switch, "address", "add", "10.0.0.1/24", "dev", "br0")
        web = recipe.web_servers(self, "192.168.10.100", "192.168.10.101")
        for server in web:
            # The lab has one switch for both networks, so a director would tell the servers to answer the client directly.
            server.run("sysctl", "-q", "net.ipv4.conf.all.accept_redirects=0", "net.ipv4.conf.eth0.accept_redirects=0")
            server.run("ip", "route", "add", "default", "via", "192.168.10.254")
        for node in self.lab.nodes:
            self.connect(node)
        self.import_file("lvs.cf", PIRANHA, "--node", "node1", "--node", "node2")
        self.wait_served_by(primary)
        service, first, second = ("-A -t 10.0.0.2:80 -s wlc", "-a -t 10.0.0.2:80 -r 192.168.10.100:80 -m -w 1",
                                  "-a -t 10.0.0.2:80 -r 192.168.10.101:80 -m -w 1")
        self.assertEqual(table(primary), {service, first, second})

        web[0].stop()
        self.wait(lambda: table(primary) == {service, second}, "the dead server has left the table")
        recipe.wait_for_answers(self.lab, ["web2"], SECONDS, "10.0.0.2")
        web[0].start()
        self.wait(lambda: self.health(primary) == "recovering" and first not in table(primary),
                  "the server waits for its re-entry")
        self.wait_served_by(primary)

        self.cut_power(primary)
        self.wait_served_by(backup)
        primary.start()
        self.connect(primary)
        self.wait_served_by(primary)
