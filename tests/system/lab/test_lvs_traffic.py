"""Clients of ocf:systole:lvs in a cluster of one machine. The client and the real server are network namespaces of it."""

import os
import unittest

from tests.harness import cluster, examples
from tests.harness import lab as labs
from tests.harness.uml import image, machines
from tests.system.lab.machine_test import SECONDS, primitive

AGENTS = "/usr/lib/ocf/resource.d/systole"
NETWORK = """\
modprobe -a ipv6 veth bridge ipip ip_vs
sysctl -q net.ipv6.conf.default.accept_dad=0
ip link add lan up type bridge
ip addr add 192.0.2.2/24 dev lan
ip addr add 2001:db8::2/64 dev lan
for number in 11 50; do
    ip netns add host$number
    ip link add port$number up master lan type veth peer name eth0 netns host$number
    ip -n host$number addr add 192.0.2.$number/24 dev eth0
    ip -n host$number addr add 2001:db8::$number/64 dev eth0 nodad
    ip -n host$number link set eth0 up
    ip -n host$number link set lo up
done
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=www.example.org \\
    -addext subjectAltName=DNS:www.example.org -keyout /tmp/key.pem -out /tmp/cert.pem
setsid ip netns exec host11 /srv/web >/dev/null 2>&1 &
"""
# Answers on port 80, and with TLS on port 443, with the address at which the request arrived. It sends no close_notify.
WEB_SERVER = """\
#!/usr/bin/python3
import http.server, socket, socketserver, ssl, threading
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        if self.path == "/cut":
            self.send_header("Content-Length", "1000")
        self.end_headers()
        self.wfile.write(b"served at " + self.connection.getsockname()[0].removeprefix("::ffff:").encode())
socketserver.TCPServer.address_family = socket.AF_INET6
plain, secure = (socketserver.ThreadingTCPServer(("::", port), Handler) for port in (80, 443))
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain("/tmp/cert.pem", "/tmp/key.pem")
secure.socket = context.wrap_socket(secure.socket, server_side=True)
threading.Thread(target=secure.serve_forever).start()
plain.serve_forever()
"""


class Traffic(unittest.TestCase):
    """The real server is 192.0.2.11 and 2001:db8::11. Each test has virtual addresses of its own."""

    @classmethod
    def setUpClass(cls):
        made = image.of_this_run()
        lab = machines.Machines(os.environ["LAB_NAME"], made.kernel, made.disk, count=1, token=10000,
                                stage=os.environ.get("LAB_STAGE") or None)
        cls.addClassCleanup(lab.destroy)
        lab.create()
        cls.node = lab.nodes[0]
        cls.node.install("web", WEB_SERVER)
        cls.node.start()
        labs.wait_until(lambda: cls.node.run("crmadmin", "--dc_lookup", check=False).returncode == 0, SECONDS, "a DC", 1)
        cls.node.run("sh", "-ec", NETWORK, timeout=SECONDS)

    def wait_for(self, text, *command):
        """Repeats a command until it prints the text."""
        def output():
            return self.node.run(*command, check=False).stdout
        labs.wait_until(lambda: text in output(), SECONDS / 3, lambda: f"'{text}' in {output()}", 0.5)

    def configure(self, name, **parameters):
        """Replaces the configuration by one resource, and waits until it runs."""
        text = cluster.configuration(primitive(name, "ocf:systole:lvs", check_interval="1s", check_timeout="30s", **parameters),
                                     options=[("stonith-enabled", "false")], count=1)
        self.node.run("cibadmin", "--replace", "--scope", "configuration", "--xml-text", text.replace(cluster.FENCING, ""))
        self.node.run("crm_resource", "--wait", timeout=SECONDS)

    def add_address(self, address, method="dr"):
        """Gives a virtual address to the real server and then to the director."""
        self.node.run("ip", "netns", "exec", "host11", "env", f"OCF_RESOURCE_INSTANCE={address}", f"OCF_RESKEY_ip={address}",
                      f"OCF_RESKEY_method={method}", f"{AGENTS}/lvs-realserver", "start")
        # Unlike `ip addr add`, the agent keeps an IPv6 address from becoming the source of the checks.
        self.node.run("env", f"OCF_RESOURCE_INSTANCE={address}", f"OCF_RESKEY_ip={address}", f"{AGENTS}/ip", "start")

    def assert_served(self, host):
        """A client's request reaches the real server with the virtual address."""
        self.wait_for(f"served at {host.strip('[]')}", "ip", "netns", "exec", "host50", "sh", "-c",
                      f"printf 'GET / HTTP/1.0\\r\\n\\r\\n' | socat -t 10 - 'TCP:{host}:80,connect-timeout=5'")

    def test_ipv6(self):
        self.add_address("2001:db8::1")
        self.configure("six", service="[2001:db8::1]:80", real_servers="2001:db8::11", check="http", persistent="60",
                       persistent_netmask="64")
        self.assert_served("[2001:db8::1]")
        self.assertIn("is drained", self.node.run("systole", "lvs", "drain", "[2001:db8::11]:80").stdout)
        self.assertRegex(self.node.run("systole", "lvs").stdout, r"\[2001:db8::11\]:80 +dr +0/1 +\d+ +\d+ +up, drained\n")

    def test_a_firewall_mark_and_a_tunnel(self):
        self.add_address("192.0.2.101", "tunnel")
        self.node.run("tc qdisc add dev lan ingress && "
                      "tc filter add dev lan ingress protocol ip u32 match ip dst 192.0.2.101/32 action skbedit mark 5")
        self.configure("marked", service="fwmark/5", real_servers="192.0.2.11", method="tunnel", check_port="80")
        self.assert_served("192.0.2.101")

    def test_https_checks_and_the_listing(self):
        self.configure("secure", service="192.0.2.102:443", check="https", check_expect="served", check_verify="true",
                       check_ca_file="/tmp/cert.pem", check_host="www.example.org", check_address="192.0.2.11",
                       real_servers="192.0.2.11 weight=2 192.0.2.12 check_host=wrong.example.org "
                                    "192.0.2.13 check_host=wrong.example.org check_verify=false 192.0.2.14 check_path=/cut")
        self.wait_for("secure\n"
                      "  tcp/192.0.2.102:443 wlc\n"
                      "    SERVER          METHOD  WEIGHT  ACTIVE  INACTIVE  STATE\n"
                      "    192.0.2.11:443  dr      2/2     0       0         up\n"
                      "    192.0.2.12:443  dr      -/1     -       -         "
                      "down (SSL peer certificate or SSH remote key was not OK)\n"
                      "    192.0.2.13:443  dr      1/1     0       0         up\n"
                      "    192.0.2.14:443  dr      -/1     -       -         down (", "systole", "lvs", "list")

    def test_a_standby_does_not_claim_that_the_connections_have_ended(self):
        self.configure("standby", service="192.0.2.103:80", real_servers="192.0.2.11")
        done = self.node.run("systole", "lvs", "drain", "192.0.2.11", "--wait", check=False)
        self.assertNotEqual(done.returncode, 0, done.stdout)
        self.assertIn("the node that has the virtual address", done.stdout)
        self.add_address("192.0.2.103")
        self.assertIn("active connections: 0", self.node.run("systole", "lvs", "drain", "192.0.2.11", "--wait").stdout)

    def test_the_example_of_the_manual(self):
        self.add_address("192.0.2.104")
        self.configure("www-director", service="192.0.2.104:80", check_address="192.0.2.11", real_servers="192.0.2.21 192.0.2.22")
        self.wait_for("2", "sh", "-c", "systole lvs list | grep -c ' up$'")
        examples.follow("lvs.md#drain", lambda command: self.node.run(command, timeout=SECONDS).stdout,
                        names={"192.0.2.104": "192.0.2.102"})
