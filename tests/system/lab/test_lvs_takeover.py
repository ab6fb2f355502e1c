"""Two directors with ocf:systole:lvs, and a real server that has a kernel of its own."""

import json
import subprocess
import sys

from tests.harness import lab as labs
from tests.system.lab.machine_test import MachineTest, clone, primitive

ADDRESSES = {"nat": "10.99.0.100", "dr": "10.99.0.101", "tunnel": "10.99.0.102"}
REAL = "10.99.0.11"
# The server reaches this client only through the NAT director.
NAT_CLIENT = "192.0.2.254"
BLOCK = 1024

# /download sends numbered blocks until the file /srv/finish exists.
WEB_SERVER = f"""\
#!/usr/bin/python3
import http.server, itertools, os, socketserver, time
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        if self.path != "/download":
            self.wfile.write(self.connection.getsockname()[0].encode())
            return
        for number in itertools.takewhile(lambda _: not os.path.exists("/srv/finish"), itertools.count()):
            self.wfile.write(b"%0{BLOCK}d" % number)
            time.sleep(0.05)
        self.wfile.write(b"end")
socketserver.ThreadingTCPServer(("", 80), Handler).serve_forever()
"""
# Asks who has an address, and prints the hardware address of each host that answers within two seconds.
ARP_CAPTURE = """\
import select, socket, sys, time
wanted = socket.inet_aton(sys.argv[1])
link = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM)
link.bind(("br0", 0x806))
link.sendto(bytes.fromhex("0001080006040001") + link.getsockname()[4] + socket.inet_aton("10.99.0.254") + bytes(6) + wanted,
            ("br0", 0x806, 0, 0, b"\\xff" * 6))
end = time.monotonic() + 2
while select.select([link], [], [], max(0, end - time.monotonic()))[0]:
    packet = link.recv(100)
    if packet[14:18] == wanted:
        print(packet[8:14].hex(":"))
"""


def resources():
    """A cloned director and an address for each forwarding method."""
    directors = "".join(primitive(f"lb-{method}", "ocf:systole:lvs", service=f"{address}:80", real_servers=REAL, method=method,
                                  check="http", check_timeout="30s", sync_interface="vec0", sync_id="7")
                        for method, address in ADDRESSES.items())
    addresses = "".join(primitive(f"ip-{method}", "ocf:heartbeat:IPaddr2", ip=address, cidr_netmask="24", nic="vec0")
                        for method, address in ADDRESSES.items())
    # The addresses must not return to the fenced director, which boots without the route to the NAT client.
    sticky = '<meta_attributes id="ips-meta"><nvpair id="ips-sticky" name="resource-stickiness" value="100"/></meta_attributes>'
    tables = clone("lb", f'<group id="tables">{directors}</group>', interleave="true")
    return f'{tables}<group id="ips">{sticky}{addresses}</group>'


CONSTRAINTS = ('<rsc_order id="table-first" first="lb" then="ips"/>'
               '<rsc_colocation id="with-table" rsc="ips" with-rsc="lb" score="INFINITY"/>')


def hardware_address(machine):
    """The MAC address that the lab gives a machine."""
    return f"02:00:00:00:00:{machine.number:02x}"


class Takeover(MachineTest):
    """NAT, direct routing and a tunnel side by side."""

    servers = 1

    def in_switch(self, *words):
        """The command line that runs `words` as a client at the switch."""
        return ["ip", "netns", "exec", self.lab.switch, *map(str, words)]

    def curl(self, method, path, *options):
        """The command line of a request through the director of this method."""
        source = ["--interface", NAT_CLIENT] if method == "nat" else []
        return self.in_switch("curl", "-sN", *source, *options, f"http://{ADDRESSES[method]}{path}")

    def who_has(self, address):
        """The MAC addresses that answer an ARP request."""
        return set(labs.run(*self.in_switch(sys.executable, "-c", ARP_CAPTURE, address)).stdout.split())

    def prepare_server(self, server):
        """Boots the real server, and sets up its addresses and the routes of the NAT client."""
        server.install("web", WEB_SERVER)
        server.start()
        server.wait_for_boot()
        server.run(f"setsid /srv/web >/dev/null 2>&1 & ip addr add {ADDRESSES['dr']}/32 dev lo")
        self.wait(lambda: hardware_address(server) in self.who_has(ADDRESSES["dr"]), "the capture sees an unprotected server")
        server.run(f"modprobe ipip && ip link set tunl0 up && ip addr add {ADDRESSES['tunnel']}/32 dev tunl0 && "
                   "sysctl -q net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2 net.ipv4.conf.all.rp_filter=0 "
                   f"net.ipv4.conf.tunl0.rp_filter=0 && ip route add {NAT_CLIENT} via {ADDRESSES['nat']}")
        labs.run(*self.in_switch("ip", "addr", "add", f"{NAT_CLIENT}/32", "dev", "br0"))
        for node in self.lab.nodes:
            node.run(f"ip route add {NAT_CLIENT} dev vec0 && "
                     "sysctl -q net.ipv4.conf.all.send_redirects=0 net.ipv4.conf.vec0.send_redirects=0")

    def wait_until_served(self):
        """Waits until every method delivers a request."""
        for method, address in ADDRESSES.items():
            # The server answers with the address at which the request arrived.
            expected = REAL if method == "nat" else address
            self.wait(lambda method=method, expected=expected:
                      labs.run(*self.curl(method, "/", "-m", 5), check=False).stdout == expected, f"{method} serves a client")

    def start_downloads(self):
        """Starts a download for each method, and returns the processes by their files."""
        downloads = {}
        for method in ADDRESSES:
            path = self.lab.directory / f"{method}.download"
            path.touch()
            # pylint: disable-next=consider-using-with
            downloads[path] = self.enterContext(subprocess.Popen(self.curl(method, "/download", "-o", path)))
            self.addCleanup(downloads[path].kill)
        return downloads

    def wait_for_growth(self, downloads):
        """Waits for more data than a server can send without the client's acknowledgements, which pass the director."""
        sizes = {path: path.stat().st_size for path in downloads}
        self.wait(lambda: all(path.stat().st_size > size + 100 * BLOCK for path, size in sizes.items()), "the downloads grow")

    @staticmethod
    def states(node):
        """Health, drain and weight of the real server in each resource."""
        listing = json.loads(node.run("systole", "lvs", "list", "--output-as=json").stdout)
        servers = [resource["services"][0]["servers"][0] for resource in listing["resources"]]
        return [(server["health"], server["drained"], server["weight"]) for server in servers]

    def test_downloads_and_a_drain_survive_the_power_cut_of_the_director(self):
        server = self.lab.servers[0]
        self.prepare_server(server)
        self.configure(resources(), CONSTRAINTS)
        self.wait_until_served()
        active = self.lab.node(self.wait(lambda: self.where("ip-tunnel"), "the addresses have started")[0])
        standby = next(node for node in self.lab.nodes if node is not active)
        for method in ("dr", "tunnel"):
            self.assertEqual(self.wait(lambda method=method: self.who_has(ADDRESSES[method]), "an ARP answer"),
                             {hardware_address(active)})
        self.wait(lambda: self.states(standby) == [("up", False, 1)] * 3, "the standby's table is ready")

        downloads = self.start_downloads()
        self.wait_for_growth(downloads)
        active.run("systole", "lvs", "drain", REAL, timeout=120)
        self.assertEqual(self.states(active), [("up", True, 0)] * 3)
        self.wait(lambda: standby.run("ipvsadm", "-Lnc").stdout.count("ESTABLISHED") >= 3, "the standby has the connections")

        self.cut_power(active)
        self.wait(lambda: self.where("ip-tunnel", standby) == [standby.name], "the standby has the addresses")
        self.wait_for_growth(downloads)
        self.assertEqual(self.states(standby), [("up", True, 0)] * 3)
        server.run("touch", "/srv/finish")
        for path, download in downloads.items():
            self.assertEqual(download.wait(120), 0)
            content = path.read_bytes()
            self.assertTrue(content == b"".join(b"%0*d" % (BLOCK, n) for n in range(len(content) // BLOCK)) + b"end", path)

        self.wait_active("lb-tunnel", *self.lab.nodes)
        self.assertEqual(self.where("ip-tunnel"), [standby.name])
        self.wait(lambda: self.states(active) == [("up", True, 0)] * 3, "the fenced director is back and knows the drain")
        standby.run("systole", "lvs", "restore", REAL, timeout=120)
        self.wait_until_served()
