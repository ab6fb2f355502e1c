"""A witness for a lab: a real etcd, which runs in a network namespace because a third kernel costs much."""

import contextlib
import os
import pathlib
import shutil
import signal
from collections.abc import Iterable, Iterator

from tests.harness import lab as labs
from tests.harness.site import Computer
from tests.harness.uml import machines

PORT = "witness"  # of the switch
GUARD = "/usr/lib/pacemaker/systole-guard"
REPORT = f"{GUARD} report"
DAEMON = "etcd"


def is_at_rest(report: str) -> bool:
    """Whether the output of REPORT says that the witness works, and that neither node goes on alone."""
    words = {word.partition("=")[0] for word in report.split()}
    return "clear" in words and not words & {"trouble", "holder", "barred", "held", "stale", "unlisted", "peer-unleased"}


def are_at_rest(nodes: Iterable[Computer]) -> bool:
    """Whether either node could go on alone with the witness."""
    return all(is_at_rest(node.ask(REPORT)) for node in nodes)


def url_at(address: str) -> str:
    """Where the clients reach the etcd at an address."""
    return f"http://{address}:2379"


def start_etcd(host: Computer, program: object, address: str, data: object) -> None:
    """Starts the daemon DAEMON, and returns before it answers."""
    host.start_daemon(DAEMON, program, "--data-dir", data, "--listen-client-urls", url_at(address),
                      "--advertise-client-urls", url_at(address))


class Witness:
    """The etcd of the machines' image. It is on the clients' network, from create() until destroy()."""

    def __init__(self, lab: machines.Machines) -> None:
        self.lab = lab
        self.host = labs.NetworkHost(lab, "witness")
        self.address = f"{lab.subnet}.30"
        self.url = url_at(self.address)
        # On the host's disk, each write would wait for those of all the machines.
        self.data = pathlib.Path("/dev/shm", f"systole-lab-{self.host.netns}")

    @property
    def exists(self) -> bool:
        """Whether the lab has a witness, which may be off."""
        return self.host.is_on()

    @property
    def pid(self) -> int | None:
        """None while it is off."""
        return self.host.daemon_pid(DAEMON)

    def create(self) -> None:
        """Connects it to the switch, and starts it."""
        self.host.plug_in(PORT, self.address)
        self.start()

    def destroy(self) -> None:
        """Removes it with its data, if it exists."""
        self.kill()
        self.host.kill()
        shutil.rmtree(self.data, ignore_errors=True)

    def set_carrier(self, has_carrier: bool, check: bool = True) -> None:
        """Takes its port of the switch up or down."""
        labs.run("ip", "-n", self.lab.switch, "link", "set", PORT, "up" if has_carrier else "down", check=check)

    def start(self) -> None:
        """Returns when etcd answers."""
        self.set_carrier(True)
        start_etcd(self.host, pathlib.Path(self.lab.kernel).with_name("etcd"), self.address, self.data)
        machines.prefer(self.pid)
        labs.wait_until(lambda: self.host.succeeds("curl", "--fail", "--noproxy", "*", "--max-time", "2", f"{self.url}/health"),
                        60, "the witness answers", 0.3)

    def kill(self) -> None:
        """Cuts the power. The port goes down first, because the kernel would tell the clients."""
        if self.pid:
            self.set_carrier(False, check=False)
            self.host.stop_daemon(DAEMON)
            # Its other threads keep the ports open a little longer.
            labs.wait_until(lambda: not self.host.ask("ss", "-Htln"), 10, "the witness's ports are free")

    @contextlib.contextmanager
    def paused(self) -> Iterator[None]:
        """It stands still, and answers the waiting requests afterwards."""
        pid = self.pid
        assert pid, "the witness is off"
        os.kill(pid, signal.SIGSTOP)
        try:
            yield
        finally:
            os.kill(pid, signal.SIGCONT)

    def save(self, folder: pathlib.Path) -> None:
        """Switches it off and copies its data."""
        self.kill()
        labs.run("cp", "-aT", "--sparse=always", self.data, folder)

    def restore(self, folder: pathlib.Path | None) -> None:
        """Starts it again with saved data, or with none."""
        self.kill()
        shutil.rmtree(self.data)
        if folder:
            labs.run("cp", "-aT", folder, self.data)
        self.start()
