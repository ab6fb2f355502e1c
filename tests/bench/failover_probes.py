"""Observers for the failover benchmark. They look at a node from outside, so they work for any cluster manager."""

import concurrent.futures
import ctypes
import os
import pathlib
import select
import socket
import struct
import subprocess
import time

from tests.harness import lab as labs
from tests.harness.site import enter_network

LIBC = ctypes.CDLL(None, use_errno=True)
IN_OPEN = 0x20
RTMGRP_IPV4_IFADDR = 0x10
RTM_NEWADDR = 20
ICMP_ECHO, ICMP_ECHO_REPLY = 8, 0
PING_INTERVAL = 0.002
SECONDS = 120


def checked(result, what):
    """Returns the result of a C function, or raises its errno."""
    if result < 0:
        raise OSError(ctypes.get_errno(), f"{what}: {os.strerror(ctypes.get_errno())}")
    return result


def socket_in(netns, family, protocol):
    """Returns a raw socket of a lab's network namespace. A thread of its own enters the namespace to open it."""
    def open_socket():
        enter_network(f"/run/netns/{netns}")
        return socket.socket(family, socket.SOCK_RAW, protocol)
    with concurrent.futures.ThreadPoolExecutor(1) as thread:
        return thread.submit(open_socket).result()


def wait_readable(source, what):
    """Waits until a descriptor is readable."""
    if not select.select([source], [], [], SECONDS)[0]:
        raise labs.LabError(f"not within {SECONDS} s: {what}")


def make_agent_observable(node, agent):
    """Replaces Debian's agent on this node by an identical copy that nothing else opens, and returns the copy's path."""
    original = pathlib.Path("/usr/lib/ocf/resource.d/heartbeat") / agent
    node.install(agent, original.read_bytes())
    node.run("mount", "--bind", f"/srv/{agent}", original)
    return node.directory / "srv" / agent


class AgentStart:
    """Notices when the kernel opens an agent's file to execute it."""

    def __init__(self, path):
        self.descriptor = checked(LIBC.inotify_init1(os.O_CLOEXEC), "inotify_init1")
        checked(LIBC.inotify_add_watch(self.descriptor, os.fsencode(path), IN_OPEN), f"inotify_add_watch {path}")

    def wait(self):
        """Returns the time of the first start since this object was made."""
        wait_readable(self.descriptor, "the agent runs")
        return time.monotonic()

    def close(self):
        """Ends the observation."""
        os.close(self.descriptor)


class AddressAdded:
    """Notices when a node gets an IPv4 address."""

    def __init__(self, node, address):
        self.address = socket.inet_aton(address)
        self.socket = socket_in(node.netns, socket.AF_NETLINK, socket.NETLINK_ROUTE)
        self.socket.bind((0, RTMGRP_IPV4_IFADDR))

    def wait(self):
        """Returns the time at which the address was added."""
        while True:
            wait_readable(self.socket, "the address is added")
            message = self.socket.recv(65536)
            if struct.unpack_from("=IH", message)[1] == RTM_NEWADDR and self.address in message:
                return time.monotonic()

    def close(self):
        """Ends the observation."""
        self.socket.close()


def run_fault(node, command, observers):
    """Runs a shell command on a node, and returns the seconds from its start until each observer has noticed its event.

    The shell is started beforehand, so that the time to enter the node is not counted."""
    with subprocess.Popen(node.command("sh", "-c", f"echo ready; read -r _; {command}"), stdin=subprocess.PIPE,
                          stdout=subprocess.PIPE, bufsize=0) as shell:
        shell.stdout.readline()
        began = time.monotonic()
        shell.stdin.write(b"\n")
        seconds = [observer.wait() - began for observer in observers]
    if shell.returncode != 0:
        raise labs.LabError(f"'{command}' failed on {node.name}")
    return seconds


def echo_request(identifier):
    """An ICMP echo request without data (RFC 792)."""
    total = (ICMP_ECHO << 8) + identifier
    return struct.pack("!BBHHH", ICMP_ECHO, 0, ~((total & 0xFFFF) + (total >> 16)) & 0xFFFF, identifier, 0)


def first_answer(lab, address):
    """Pings an address from the lab's switch, and returns the time of the first answer."""
    identifier = time.monotonic_ns() & 0xFFFF
    end = time.monotonic() + SECONDS
    with socket_in(lab.switch, socket.AF_INET, socket.IPPROTO_ICMP) as pinger:
        while time.monotonic() < end:
            pinger.sendto(echo_request(identifier), (address, 0))
            while select.select([pinger], [], [], PING_INTERVAL)[0]:
                packet = pinger.recv(2048)
                kind, _, _, answered = struct.unpack_from("!BBHH", packet, (packet[0] & 0x0F) * 4)
                if (kind, answered) == (ICMP_ECHO_REPLY, identifier):
                    return time.monotonic()
    raise labs.LabError(f"not within {SECONDS} s: {address} answers")


def wake_ups(node, pid):
    """How often the threads of a process on a node have gone to sleep so far."""
    tasks = pathlib.Path(f"/proc/{node.init_pid}/root/proc/{pid}/task")
    return sum(int(line.split()[1]) for status in tasks.glob("*/status") for line in status.read_text().splitlines()
               if line.startswith("voluntary_ctxt_switches"))
