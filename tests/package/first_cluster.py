"""The commands that set up a cluster, on clean machines with systemd and sshd."""

import contextlib
import json
import pathlib
import shutil
import socketserver
import threading
from collections.abc import Iterator

from tests.harness import lab as labs
from tests.harness import root as roots
from tests.harness import systemd_machine as machines
from tests.package import founding, scenarios

PACKAGES = "/packages/systole*.deb systemd-sysv dbus iproute2 openssh-server openssh-client sudo nginx-light curl python3 " \
           "corosync-qdevice corosync-qnetd"
CREATE = "systole cluster create node1=10.99.9.1 node2=10.99.9.2"
FENCE = "systole fence add netns socket=/power/socket node1=node1 node2=node2 --yes"
SERVICE = "systole service add web --address 10.99.9.100 --unit nginx --yes --allow-interruption"
FORCED = "--yes --allow-interruption"


def prepare(root: roots.Root) -> None:
    """Installs what all machines have. Root may log in everywhere with one key."""
    root.install(PACKAGES)
    root.run("ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519 && cp /root/.ssh/id_ed25519.pub /root/.ssh/authorized_keys")
    root.file("/root/.ssh/config").write_text("StrictHostKeyChecking accept-new\n")
    shutil.copy(labs.SOURCE / "fencing/agents/fence_netns", root.file("/usr/sbin"))
    root.file("/power").mkdir()


class Power:
    """The power switch of the machines, for fence_netns. A machine that it has switched off stays off."""

    def __init__(self, members: list[machines.Machine]) -> None:
        self.members = {f"node{machine.number}": machine for machine in members}
        self.cuts: list[str] = []

    def answer(self, words: list[str]) -> str:
        """See tests/harness/power_switch.py."""
        if words[0] == "off":
            self.cuts.append(words[1])
            self.members[words[1]].process.kill()
            self.members[words[1]].process.wait()
        if words[0] == "status":
            return "ok on" if self.members[words[1]].process.poll() is None else "ok off"
        return "ok"

    @contextlib.contextmanager
    def serving(self, folder: pathlib.Path) -> Iterator[None]:
        """Listens in a folder that all machines see."""
        power = self

        class Handler(socketserver.StreamRequestHandler):
            """Answers one request."""

            def handle(self) -> None:
                self.wfile.write(f"{power.answer(self.rfile.readline().decode().split())}\n".encode())

        (folder / "socket").unlink(missing_ok=True)
        with socketserver.ThreadingUnixStreamServer(str(folder / "socket"), Handler) as server:
            threading.Thread(target=server.serve_forever, daemon=True).start()
            try:
                yield
            finally:
                server.shutdown()


def expect_exit(machine: machines.Machine, command: str, code: int, *texts: str) -> str:
    """Runs a command, and returns its output."""
    done = machine.run(command, check=False)
    print(f"$ {command}\n{done.stdout}", flush=True)
    assert done.returncode == code and all(text in done.stdout for text in texts), f"{command}: exit {done.returncode}"
    return str(done.stdout)


def findings(machine: machines.Machine) -> set[str]:
    """What `systole check` finds, as ID:SUBJECT."""
    report = json.loads(machine.run("systole check --output-as=json", check=False).stdout)
    assert not [gap for gap in report["not_checked"] if "agents and files" in gap], report["not_checked"]
    return {f"{finding['id']}:{finding['subject'] or ''}" for finding in report["findings"]}


def create_with_sudo(first: machines.Machine, members: list[machines.Machine]) -> None:
    """A user who needs a password for sudo creates the cluster. A wrong one changes nothing."""
    for machine in members:
        machine.run("useradd --create-home --groups sudo ann && echo ann:secret | chpasswd && cp -r /root/.ssh /home/ann"
                    " && chown -R ann /home/ann")
    expect_exit(first, CREATE.replace("9.2", "9.77"), 1, "No machine was changed")
    typed = "(sleep 1; echo {}) | script --quiet --return --command 'runuser -u ann -- /usr/sbin/" + CREATE + "' /dev/null"
    expect_exit(first, typed.format("wrong"), 1, "sudo refused the password", "No machine was changed")
    expect_exit(first, typed.format("secret"), 0, "is running")


def three_commands(first: machines.Machine, second: machines.Machine) -> None:
    """They give a cluster that serves, and a second run of each changes nothing."""
    for command in (CREATE, FENCE, SERVICE):
        expect_exit(first, command, 0)
    first.run("curl --fail http://10.99.9.100/")
    scenarios.expect(findings(second), {"single-link:"}, "the findings in a new cluster")
    for command in (CREATE, FENCE, SERVICE):
        report = json.loads(first.output(f"{command} --output-as=json"))
        scenarios.expect(report["result"], "unchanged", f"a second run of {command}")
    expect_exit(first, f"{CREATE} --name other", 1, "already belongs to a cluster")


def standby(first: machines.Machine, second: machines.Machine) -> None:
    """`check` reports a file that differs and a missing unit, and `sync` repairs the file."""
    first.run(f"systole move web node1 {FORCED}")
    second.run("echo '# edited' >>/etc/nginx/nginx.conf && mv /lib/systemd/system/nginx.service /etc/init.d/nginx /root"
               " && systemctl daemon-reload")
    assert {"file-differs:/etc/nginx/nginx.conf", "agent-missing:web-nginx"} <= findings(first), findings(first)
    second.run("mv /root/nginx.service /lib/systemd/system && mv /root/nginx /etc/init.d && systemctl daemon-reload")
    expect_exit(first, "systole sync /etc/nginx --yes", 0, "-# edited")
    second.run("grep edited /var/lib/systole/replaced/*/etc/nginx/nginx.conf")
    scenarios.expect(findings(first), {"single-link:"}, "the findings after the copy")


def grow_and_shrink(first: machines.Machine, third: machines.Machine) -> None:
    """The web server keeps its process while a node comes and goes, and while the timeouts change."""
    server = first.main_pid("nginx")
    expect_exit(first, "systole cluster add node3=10.99.9.3", 0, "node3 is online")
    assert "2Node" not in third.output("corosync-quorumtool -s")
    expect_exit(first, "systole fence add netns socket=/power/socket node3=node3 --yes", 0)
    expect_exit(first, f"systole cluster remove node3 {FORCED}", 0)
    assert "2Node" in first.output("corosync-quorumtool -s") and "node3" not in first.output("cibadmin --query")
    expect_exit(first, "systole cluster tune --tolerate 5s --yes", 0)
    assert first.output("corosync-cmapctl -g runtime.config.totem.token").endswith("= 4800")
    scenarios.expect(first.main_pid("nginx"), server, "the process of the web server")


def set_up_cluster(lab: scenarios.Lab) -> None:
    """From clean machines to a failover."""
    root = lab.root("first")
    prepare(root)
    run_on(lab.copies(root, 3), lab.work / "power")


def run_on(copies: list[roots.Root], folder: pathlib.Path) -> None:
    """The test itself, on three prepared roots."""
    folder.mkdir(exist_ok=True)
    for copy in copies:
        roots.run("mount", "--bind", folder, copy.file("/power"))
    with founding.booted(copies) as members:
        first, second, third = members
        first.connect(second, third)
        power = Power(members)
        with power.serving(folder):
            create_with_sudo(first, members)
            three_commands(first, second)
            standby(first, second)
            grow_and_shrink(first, third)
            expect_exit(first, "systole cluster restart --rolling", 0)
            scenarios.expect(power.cuts, [], "the nodes that were fenced")
            first.run(f"systole move web node2 {FORCED}")
            second.process.kill()
            founding.expect_status(first, "web-nginx.*Started node1")
            first.run("curl --fail http://10.99.9.100/")
            scenarios.expect(power.cuts, ["node2"], "the nodes that were fenced")


def with_quorum_device(lab: scenarios.Lab) -> None:
    """The third machine is the quorum device of the other two."""
    root = lab.root("first")
    prepare(root)
    use_quorum_device(lab.copies(root, 3))


def use_quorum_device(copies: list[roots.Root]) -> None:
    """The test itself: the device votes, also after its timeouts have changed, and one node alone keeps quorum."""
    with founding.booted(copies) as (first, second, third):
        first.connect(second, third)
        expect_exit(first, f"{CREATE} --qdevice node3", 0)
        expect_exit(first, "systole cluster tune --tolerate 4s --yes", 0, "Restarting corosync-qdevice on node2")
        expect_exit(first, "systole cluster stop node2", 0)
        assert "Quorate Qdevice" in first.output("corosync-quorumtool -s")
        expect_exit(first, "systole cluster start --all", 0, "The nodes are online.")
        expect_exit(first, "systole cluster stop --all", 0)
        scenarios.expect([machine.main_pid("corosync") for machine in (first, second)], [0, 0], "Corosync after the stop")
