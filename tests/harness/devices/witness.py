"""A witness for a lab: the etcd of the machines' image, which runs in a network namespace because a third kernel costs much."""

import contextlib
import os
import pathlib
import shutil
import signal
import subprocess
from collections.abc import Iterator

from tests.harness import lab as labs
from tests.harness import processes
from tests.harness.uml import machines

PORT = "witness"  # of the switch
REPORT = "/usr/lib/pacemaker/systole-guard report"


def is_at_rest(report: str) -> bool:
    """Whether the output of REPORT says that the witness works, and that neither node goes on alone."""
    words = {word.partition("=")[0] for word in report.split()}
    return "clear" in words and not words & {"trouble", "holder", "barred", "held", "stale", "unlisted", "peer-unleased"}


class Witness:
    """It is on the clients' network, from create() until destroy()."""

    def __init__(self, lab: machines.Machines) -> None:
        self.lab = lab
        self.netns = f"{lab.name}-witness"
        self.address = f"{lab.subnet}.30"
        self.url = f"http://{self.address}:2379"
        self.pid_file = lab.directory / "witness.pid"
        # On the host's disk, each write would wait for those of all the machines.
        self.data = pathlib.Path("/dev/shm", f"systole-lab-{self.netns}")

    @property
    def exists(self) -> bool:
        """Whether the lab has a witness, which may be off."""
        return self.pid_file.exists()

    @property
    def pid(self) -> int | None:
        """None while it is off."""
        return processes.pid_of(self.pid_file.read_text()) if self.exists else None

    def create(self) -> None:
        """Connects it to the switch, and starts it."""
        for command in (f"netns add {self.netns}",
                        f"-n {self.lab.switch} link add {PORT} master br0 type veth peer name eth0 netns {self.netns}",
                        f"-n {self.netns} address add {self.address}/24 dev eth0",
                        f"-n {self.netns} link set eth0 up", f"-n {self.netns} link set lo up"):
            labs.run("ip", *command.split())
        self.start()

    def destroy(self) -> None:
        """Removes it with its data, if it exists."""
        self.kill()
        labs.run("ip", "netns", "delete", self.netns, check=False)
        shutil.rmtree(self.data, ignore_errors=True)

    def set_carrier(self, has_carrier: bool, check: bool = True) -> None:
        """Takes its port of the switch up or down."""
        labs.run("ip", "-n", self.lab.switch, "link", "set", PORT, "up" if has_carrier else "down", check=check)

    def start(self) -> None:
        """Returns when etcd answers."""
        self.set_carrier(True)
        inside = ["ip", "netns", "exec", self.netns]
        with open(self.lab.directory / "witness.log", "ab") as log:
            child = subprocess.Popen(  # pylint: disable=consider-using-with  # The lab waits for its children.
                [*inside, pathlib.Path(self.lab.kernel).with_name("etcd"), "--data-dir", self.data,
                 "--listen-client-urls", self.url, "--advertise-client-urls", self.url],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log, env={"PATH": os.environ["PATH"]}, start_new_session=True)
        self.lab.children.append(child)
        self.pid_file.write_text(processes.mark(child.pid))
        machines.prefer(child.pid)
        ask = [*inside, "curl", "--fail", "--noproxy", "*", "--max-time", "2", f"{self.url}/health"]
        labs.wait_until(lambda: labs.run(*ask, check=False).returncode == 0, 60, "the witness answers", 0.3)

    def kill(self) -> None:
        """Cuts the power. The port goes down first, because the kernel would tell the clients."""
        if pid := self.pid:
            self.set_carrier(False, check=False)
            os.kill(pid, signal.SIGKILL)
            labs.wait_until(lambda: not self.pid, 10, "the witness is off")
            # Its other threads keep the ports open a little longer.
            labs.wait_until(lambda: not labs.run("ip", "netns", "exec", self.netns, "ss", "-Htln", check=False).stdout, 10,
                            "the witness's ports are free")

    @contextlib.contextmanager
    def paused(self) -> Iterator[None]:
        """It stands still, and answers the waiting requests afterwards."""
        os.kill(self.pid, signal.SIGSTOP)
        try:
            yield
        finally:
            os.kill(self.pid, signal.SIGCONT)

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
