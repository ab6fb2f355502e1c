"""The power switch of a cluster whose nodes live in namespaces.

Serves a UNIX socket that is bind-mounted into the nodes, which cannot see each other's processes, and a port for nodes with
a kernel of their own.
A request is one line, the answer one line ("ok ..." or "error ..."):

    list            the nodes, separated by blanks
    status NODE     ok on | ok off
    off NODE        kills the node and takes its network away; answers when both are gone
    on NODE         runs the start command for the node
    ping            ok

DIR/NODE.pid holds the mark (processes.py) of the node's `unshare` process on the host (killing it kills everything
in the node's PID namespace), DIR/NODE.netns the name of its network namespace. The addresses of a dead
node would live on in that namespace, so it is removed. If DIR/off-seconds exists, a running node takes that long to go off.
"""

import argparse
import json
import os
import pathlib
import re
import select
import shlex
import signal
import socket
import subprocess
import sys
import threading
import time

from tests.harness import processes

NODE_NAME = re.compile(r"^[A-Za-z0-9][A-Za-z0-9._-]*$")
DEATH_TIMEOUT = 10.0


class SwitchError(Exception):
    pass


class Switch:
    def __init__(self, nodes_dir, on_command):
        self.nodes_dir = pathlib.Path(nodes_dir)
        self.on_command = shlex.split(on_command) if on_command else None
        self.locks = {}
        self.locks_lock = threading.Lock()

    def lock_of(self, node):
        with self.locks_lock:
            return self.locks.setdefault(node, threading.Lock())

    def nodes(self):
        return sorted(path.stem for path in self.nodes_dir.glob("*.pid"))

    def pid(self, node):
        """The pid of the node's unshare process; None when it is off."""
        if not NODE_NAME.match(node) or node not in self.nodes():
            raise SwitchError(f"no node '{node}' is plugged in here")
        try:
            return processes.pid_of((self.nodes_dir / f"{node}.pid").read_text())
        except OSError:
            return None

    def status(self, node):
        return "on" if self.pid(node) else "off"

    def off(self, node):
        delay = self.nodes_dir / "off-seconds"
        if self.pid(node) and delay.exists():
            time.sleep(float(delay.read_text()))
        with self.lock_of(node):
            pid = self.pid(node)
            if pid:
                kill_and_wait(pid)
            self.cut_network(node)

    def cut_network(self, node):
        """Removes the node's network namespace: its addresses would live on in it. Its links go
        first, because the kernel removes a namespace some time later."""
        try:
            netns = (self.nodes_dir / f"{node}.netns").read_text().strip()
        except OSError:
            return
        if not netns or not (pathlib.Path("/run/netns") / netns).exists():
            return
        for name in self.links(netns, node):
            removed = ip("-n", netns, "link", "del", "dev", name)
            if removed.returncode != 0:
                removed = ip("-n", netns, "link", "set", "dev", name, "down")
            if removed.returncode != 0:
                raise SwitchError(f"network of {node}: {removed.stderr.strip()}")
        gone = ip("netns", "del", netns)
        if gone.returncode != 0:
            raise SwitchError(f"network of {node}: {gone.stderr.strip()}")

    def links(self, netns, node):
        shown = ip("-n", netns, "-json", "link")
        if shown.returncode != 0:
            raise SwitchError(f"network of {node}: {shown.stderr.strip()}")
        return [link["ifname"] for link in json.loads(shown.stdout or "[]") if link["ifname"] != "lo"]

    def on(self, node):
        with self.lock_of(node):
            if self.pid(node):
                return
            if not self.on_command:
                raise SwitchError("no start command was given, nodes can only be switched off")
            started = subprocess.run(self.on_command + [node], capture_output=True, text=True,
                                     stdin=subprocess.DEVNULL, timeout=120)
            if started.returncode != 0:
                reason = (started.stderr.strip() or started.stdout.strip()).splitlines()
                raise SwitchError(f"starting {node}: {reason[-1] if reason else 'failed'}")

    def answer(self, line):
        words = line.split()
        if words == ["ping"]:
            return "ok"
        if words == ["list"]:
            return "ok " + " ".join(self.nodes())
        if len(words) == 2 and words[0] == "status":
            return "ok " + self.status(words[1])
        if len(words) == 2 and words[0] in ("off", "on"):
            getattr(self, words[0])(words[1])
            print(f"{time.strftime('%H:%M:%S')} {line}", flush=True)
            return "ok"
        raise SwitchError(f"'{line[:80]}' is no request")


def ip(*words):
    return subprocess.run(["ip", *words], capture_output=True, text=True, stdin=subprocess.DEVNULL)


def kill_and_wait(pid):
    """SIGKILL, and the certainty that the process is gone: a pidfd names no other process."""
    try:
        fd = os.pidfd_open(pid)
    except ProcessLookupError:
        return
    try:
        namespace = init_of(pid)
        signal.pidfd_send_signal(fd, signal.SIGKILL)
        poll = select.poll()
        poll.register(fd, select.POLLIN)
        if not poll.poll(DEATH_TIMEOUT * 1000):
            raise SwitchError(f"process {pid} survives SIGKILL")
    except ProcessLookupError:
        return
    finally:
        os.close(fd)
    deadline = time.monotonic() + DEATH_TIMEOUT
    while left := [pid for pid in map(processes.pid_of, namespace) if pid is not None]:
        for child in left:
            try:
                os.kill(child, signal.SIGKILL)
            except ProcessLookupError:
                pass
        if time.monotonic() > deadline:
            raise SwitchError(f"processes of {pid} survive SIGKILL")
        time.sleep(0.002)


def init_of(pid):
    """Marks of the children of unshare: the first process of the PID namespace, with which the rest dies."""
    try:
        return [processes.mark(child) for child in
                pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text().split()]
    except OSError:
        return []


def serve(switch, connection):
    with connection:
        connection.settimeout(30)
        try:
            line = connection.makefile("r").readline(256).strip()
            if not line:
                return
            try:
                reply = switch.answer(line)
            except (SwitchError, OSError, subprocess.SubprocessError, ValueError) as error:
                reply = f"error {error}"
            connection.sendall((reply.replace("\n", " ") + "\n").encode())
        except (OSError, UnicodeDecodeError):
            pass  # the client has gone or sent junk; nobody is left to tell


def main():
    parser = argparse.ArgumentParser(description="Power switch of a cluster in namespaces.")
    parser.add_argument("--socket", required=True, help="path of the UNIX socket to serve")
    parser.add_argument("--port", type=int, help="TCP port to serve, too")
    parser.add_argument("--nodes-dir", required=True, help="directory of NODE.pid and NODE.netns")
    parser.add_argument("--on-command", help="command that starts a node, run with its name")
    options = parser.parse_args()
    switch = Switch(options.nodes_dir, options.on_command)
    path = pathlib.Path(options.socket)
    path.unlink(missing_ok=True)
    servers = [socket.create_server(("", options.port))] if options.port else []
    servers.append(socket.socket(socket.AF_UNIX))
    servers[-1].bind(str(path))
    servers[-1].listen(64)

    def stop(signum, frame):
        path.unlink(missing_ok=True)
        sys.exit(0)

    signal.signal(signal.SIGTERM, stop)
    signal.signal(signal.SIGINT, stop)
    while True:
        for server in select.select(servers, [], [])[0]:
            connection, _ = server.accept()
            threading.Thread(target=serve, args=(switch, connection), daemon=True).start()


if __name__ == "__main__":
    main()
