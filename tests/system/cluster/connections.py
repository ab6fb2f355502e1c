"""A lab whose service has an IPv4 and an IPv6 address, with echo servers on the nodes and clients at the switch."""

import re
import resource
import socket
import subprocess
import types

from tests.harness import browser, cluster
from tests.harness import lab as labs

V4, V6 = "10.99.0.100", "2001:db8::100"
PORT = 7000
SECONDS = 60

MANAGER = """#!/bin/sh
PCMK_debug=systole-tickler exec pacemakerd
"""

# One dual-stack socket serves both families. The cluster does not manage it, so it outlives a move.
ECHO_SERVER = """#!/usr/bin/python3
import resource, selectors, socket, sys
resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
listener = socket.create_server(("", int(sys.argv[1])), family=socket.AF_INET6, dualstack_ipv6=True, backlog=4096)
selector = selectors.DefaultSelector()
selector.register(listener, selectors.EVENT_READ)
print("listening", flush=True)
while True:
    for key, _ in selector.select():
        if key.fileobj is listener:
            selector.register(listener.accept()[0], selectors.EVENT_READ)
            continue
        try:
            if key.fileobj.send(key.fileobj.recv(100)):
                continue
        except OSError:
            pass
        selector.unregister(key.fileobj)
        key.fileobj.close()
"""


class ConnectionLab(labs.Lab):
    """Its ticklers log how many connections they know."""

    def __init__(self, name, stage, **options):
        super().__init__(name, stage, manager="/srv/manager", **options)

    def create(self):
        super().create()
        resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
        labs.run("ip", "-n", self.switch, "address", "add", "2001:db8::254/64", "dev", "br0", "nodad")
        for node in self.nodes:
            node.install("manager", MANAGER)
            node.install("echo", ECHO_SERVER)

    def configuration(self, agent="systole:ip"):
        """The group "service" has both addresses."""
        provider, kind = agent.split(":")
        members = "".join(
            f'<primitive id="{name}" class="ocf" provider="{provider}" type="{kind}"><instance_attributes id="{name}-values">'
            f'<nvpair id="{name}-ip" name="ip" value="{address}"/><nvpair id="{name}-nic" name="nic" value="eth0"/>'
            f'<nvpair id="{name}-mask" name="cidr_netmask" value="{mask}"/></instance_attributes></primitive>'
            for name, address, mask in (("v4", V4, 24), ("v6", V6, 64)))
        return cluster.configuration(f'<group id="service"><meta_attributes id="service-meta"><nvpair id="service-sticks" '
                                     f'name="resource-stickiness" value="100"/></meta_attributes>{members}</group>',
                                     options=[("stonith-action", "off")], count=len(self.nodes))

    def listen(self, node, port=PORT, prefix=()):
        """Starts an echo server, which ends with the node."""
        server = subprocess.Popen(  # pylint: disable=consider-using-with  # The lab waits for its children.
            node.command(*prefix, "/srv/echo", port), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE)
        self.children.append(server)
        with server.stdout:
            if not server.stdout.readline():
                raise labs.LabError(f"the echo server of {node.name} has not started")

    def holder(self):
        """Waits until a node has both addresses."""
        def has_both(node):
            text = node.is_on() and node.run("ip", "address", "show", "-tentative", check=False).stdout
            return text and f" {V4}/" in text and f" {V6}/" in text
        return labs.wait_until(lambda: next(filter(has_both, self.nodes), None), SECONDS, "a node has the addresses")

    def standbys(self):
        """The running nodes without the addresses."""
        holder = self.holder()
        return [node for node in self.nodes if node is not holder and node.is_on()]

    def move(self, target):
        """Returns when the target has the addresses."""
        target.run("crm_resource", "--move", "--resource", "service", "--node", target.name)
        labs.wait_until(lambda: self.holder() is target, SECONDS, f"{target.name} has the addresses")

    def at_switch(self):
        """The sockets that this thread creates in the block are those of a client."""
        return browser.network_of(types.SimpleNamespace(netns=self.switch))

    def connect(self, address, port=PORT, own_port=0):
        """Returns a connection that the server has answered."""
        source = ("2001:db8::254" if address == V6 else f"{self.subnet}.254", own_port)
        with self.at_switch():
            link = socket.create_connection((address, port), SECONDS, source if own_port else None)
        if not echoes(link):
            raise labs.LabError(f"{address} does not answer")
        return link


def pull_plug(node):
    """The link goes first, or the kernel would close the connections of the dying processes."""
    node.link(False)
    node.kill()


def echoes(link):
    """Whether the server sends a byte back."""
    link.sendall(b"x")
    return link.recv(1) == b"x"


def wait_for_list(node, address, least):
    """Waits until a standby knows so many connections."""
    def known():
        counts = re.findall(rf"Known connections of {address}: (\d+)", node.log())
        return counts and int(counts[-1]) >= least
    labs.wait_until(known, SECONDS, f"{node.name} knows {least} connections of {address}")


def open_sockets(node, port=PORT):
    """The number of established connections to a port."""
    return len(node.output("ss", "-Htn", "state", "established", f"sport = :{port}").splitlines())
