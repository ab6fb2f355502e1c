"""Two nodes that serve the applications, and a client. A folder that both nodes can mount stands in for each mirror."""

import contextlib
import json
import os
import pathlib
import re
import shlex
import shutil
import signal
import subprocess
import time
import uuid
from collections.abc import Iterator, Sequence
from typing import Any

from tests.harness import lab as labs
from tests.harness import rack
from tests.harness import root as roots
from tests.harness import systemd_machine as machines
from tests.system.package import containers, engines, founding, guests
from tests.system.package.cluster_commands import CREATE, FENCE, FORCED
from tests.system.standby.applications import Application, Question
from tests.system.standby.layers import Layers
from tests.system.standby.verdicts import Alert, Problem, without_advice

POLL_SECONDS = 5
REQUEST_SECONDS = 30
ALERT_AGENT = """#!/bin/sh
printf '%s\\t%s\\t%s\\n' "$(date +%s)" "$CRM_alert_task" "$(echo "$CRM_alert_desc" | tr '\\n' ' ')" >>/power/alerts
"""
INDEX_REPOSITORY = "cd /repository; apt-ftparchive packages . >Packages; apt-get update"
# A machine's power cut leaves the host's cache intact, so waiting for the real disk would only cost time.
DISK_OPTIONS = "loop,nobarrier,noinit_itable,errors=remount-ro"


def say(text: str) -> None:
    """Reports progress."""
    print(time.strftime("%T"), text, flush=True)


def shared_folder(directory: str) -> str:
    """Where the data of a directory are."""
    return f"/power/disk{directory.replace('/', '-')}"


def run_through_shutdown(machine: machines.Machine, *words: str) -> "subprocess.CompletedProcess[str]":
    """Runs a command during which the machine may shut down.

    systemd then suspends all processes for a moment. nsenter suspends itself with its child, and nothing else would resume it."""
    with subprocess.Popen(machine.command(*words), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True, errors="replace") as process:
        for _ in range(int(machine.command_seconds / POLL_SECONDS)):
            try:
                output = process.communicate(timeout=POLL_SECONDS)[0]
                return subprocess.CompletedProcess(words, process.returncode, output)
            except subprocess.TimeoutExpired:
                process.send_signal(signal.SIGCONT)
        process.kill()
    raise labs.LabError(f"a command on {machine.name} has not ended: {shlex.join(words)}")


def record(folder: pathlib.Path, typed: str, done: "subprocess.CompletedProcess[str]", check: bool) -> None:
    """Appends a script and its output to the log. With `check`, a failure is an error."""
    text = f"{typed}\n{done.stdout}[exit {done.returncode}]"
    with (folder / "log").open("a") as log:
        print(time.strftime("%T"), text, file=log)
    if check and done.returncode != 0:
        raise labs.LabError(text)


def write_entry_scripts(folder: pathlib.Path, members: Sequence[labs.Computer]) -> None:
    """Lets a person run commands on both nodes and the client, until their next boot."""
    for name, machine in zip(("node1", "node2", "client"), members):
        script = folder / name
        # The network namespaces of a lab have names only among this program's mounts.
        command = ["nsenter", "--mount", "--target", str(os.getpid()), *machine.command("bash", "-c")]
        script.write_text(f'#!/bin/sh\nexec {shlex.join(command)} "${{*:-bash}}"\n')
        script.chmod(0o755)


class StandbySite(rack.Rack):
    """All services run on `serving`. The file `log` in `folder` has every script with its output."""

    def __init__(self, members: list[machines.Machine], folder: pathlib.Path) -> None:
        super().__init__(members)
        self.folder = folder
        self.serving, self.standby = self.nodes
        self.services: list[Application] = []
        self.has_broken_disk: machines.Machine | None = None
        write_entry_scripts(self.folder, [*self.nodes, self.hub])

    def run(self, machine: machines.Machine, script: str, service: Application | None = None,
            check: bool = True) -> "subprocess.CompletedProcess[str]":
        """Runs a script until its first error. $HOST is the address of `service`, and $OWN that of the machine."""
        done = run_through_shutdown(machine, "env", f"HOST={service.address if service else ''}",
                                    f"OWN={rack.NETWORK}.1{machine.number}", "bash", "-ec", script)
        record(self.folder, f"{machine.name}# {script}", done, check)
        return done

    def wrong_answer(self, service: Application, question: Question, seconds: float = 0) -> str:
        """Asks for so long. Returns the last answer, or nothing as soon as one is right."""
        end = time.monotonic() + seconds
        while True:
            output = self.hub.run("env", f"HOST={service.address}", "timeout", "30", "sh", "-c", question.command,
                                  check=False).stdout
            if re.search(question.answer, output, re.M):
                return ""
            if time.monotonic() >= end:
                return " ".join(output.split())[:200] or "no answer"
            time.sleep(POLL_SECONDS)

    def expect_answer(self, service: Application, question: Question | None = None) -> None:
        """A wrong answer is an error of the set-up."""
        question = question or service.question
        if answer := self.wrong_answer(service, question, 90):
            raise labs.LabError(f"{service.name} answers {question.command} with: {answer}")

    def polls(self, seconds: float) -> Iterator[None]:
        """Yields at each poll for so long, while the clients use all services."""
        end, next_requests = time.monotonic() + seconds, 0.0
        yield
        while time.monotonic() < end:
            if time.monotonic() >= next_requests:
                for each in self.services:
                    self.wrong_answer(each, each.question)
                next_requests = time.monotonic() + REQUEST_SECONDS
            time.sleep(POLL_SECONDS)
            yield

    def status(self) -> dict[str, Any]:
        """The JSON of `systole status` on the serving node."""
        output = self.serving.run("systole status --output-as=json", check=False).stdout
        if not output.startswith("{"):
            raise labs.LabError(f"systole status has failed: {output}")
        return json.loads(output)

    def problems(self) -> list[Problem]:
        """The problems in the status."""
        return [Problem.from_json(each) for each in self.status()["problems"]]

    def not_ready(self) -> dict[str, str | None]:
        """The state of the standby of each service for which it is not "ready"."""
        return {each["name"]: each.get("standby") for each in self.status()["services"] if each.get("standby") != "ready"}

    def alerts(self, since: float) -> list[Alert]:
        """What the alert agents have received since a time of the wall clock."""
        lines = (line.split("\t", 2) for line in (self.folder / "power/alerts").read_text().split("\n")[:-1])
        return [Alert(int(when), task, without_advice(text)) for when, task, text in lines if int(when) >= int(since)]

    def settle(self) -> None:
        """A service that cannot start is retried for ever, so this may give up."""
        self.run(self.serving, "crm_resource --wait --timeout 180s", check=False)

    def add(self, service: Application) -> None:
        """Sets an application up as a careful administrator does, and gives it to the cluster."""
        for node in self.nodes:
            self.run(node, f"mkdir -p {service.data}\n{service.on_both}", service)
        self.run(self.serving, service.set_up, service)
        options = service.options
        for unit in service.units.split():
            self.run(self.serving, f"systemctl stop {unit}")
            options += f" --unit {unit}"
        if service.settings:
            self.run(self.serving, f"rsync --archive --relative --delete {service.settings} {self.standby.name}:/")
        for directory in service.data.split():
            self.run(self.serving, f"cp -a {directory} {shared_folder(directory)}")
            options += f" --mount {shared_folder(directory)},{directory},none,bind"
            for node in self.nodes:
                self.run(node, f"find {directory} -mindepth 1 -delete")
        self.run(self.serving, f"systole service add {service.name} --address $HOST {options} --prefer {self.serving.name} "
                               f"{FORCED}", service)
        self.services.append(service)
        self.expect_answer(service)

    def swap_roles(self) -> None:
        """Keeps the services on the former standby, also if a repair stops and starts them."""
        self.serving, self.standby = self.standby, self.serving
        self.settle()
        for each in self.services:
            self.run(self.serving, f"systole service change {each.name} --prefer {self.serving.name} --no-wait {FORCED}",
                     check=False)

    def cut_power(self) -> None:
        """The serving node loses power, and stays away until `rejoin`."""
        say(f"{self.serving.name} loses power.")
        self.cuts.clear()
        self.pull_plug(self.serving)
        # A standby with a broken disk fences nobody. That is a result, which the clients show.
        with contextlib.suppress(labs.LabError):
            machines.wait_until(lambda: self.cuts, 120, "the node is fenced")
        self.swap_roles()

    def rejoin(self) -> None:
        """Brings the standby back after a power cut or a shutdown."""
        self.boot(self.standby)
        self.plug_in(self.standby)
        labs.wait_until(lambda: self.standby.succeeds("crmadmin --dc_lookup") and self.standby.output("crm_node -q") == "1",
                        300, f"{self.standby.name} has joined", POLL_SECONDS)
        self.settle()

    def await_reboot(self) -> None:
        """A machine in namespaces ends where a real one would reboot."""
        machines.wait_until(lambda: not self.is_on(self.standby), 300, f"{self.standby.name} has shut down")
        self.rejoin()

    def break_system_disk(self) -> None:
        """ext4 on the standby refuses writes until the next boot, as it does after an error."""
        disk = self.standby.root.path.parents[1]
        # The loss of recently written files would be a second drift.
        roots.run("sync", "--file-system", disk)
        roots.run("mount", "-o", "remount,abort", disk)
        self.has_broken_disk = self.standby

    def boot(self, node: machines.Machine) -> None:
        if node is self.has_broken_disk and not self.is_on(node):
            self.has_broken_disk = None
            disk = node.root.path.parents[1]
            image = disk.with_suffix(".img")
            node.stop()
            roots.run("umount", "--recursive", disk)
            machines.wait_until(lambda: not roots.run("losetup", "--associated", image).stdout, 60, "the disk is free")
            roots.run("mount", "-o", DISK_OPTIONS, image, disk)
            roots.run("mount", "--bind", self.folder / "power", node.root.mount().file("/power"))
        super().boot(node)
        write_entry_scripts(self.folder, [*self.nodes, self.hub])


@contextlib.contextmanager
def new_disk(folder: pathlib.Path) -> Iterator[pathlib.Path]:
    """Mounts an empty file system, so that a watch on it sees nothing of the host. It has room for a million files."""
    image = folder.with_suffix(".img")
    folder.mkdir()
    roots.run("mkfs.ext4", "-q", "-E", "lazy_itable_init,lazy_journal_init", image, "24G")
    roots.run("mount", "-o", DISK_OPTIONS, image, folder)
    try:
        yield folder
    finally:
        roots.run("umount", "--lazy", folder, check=False)
        image.unlink()


def prepare_node(root: roots.Root) -> None:
    """Gives a node its own identity, the alert agent and the local repository."""
    containers.prepare(root)
    guests.prepare(root)
    engines.write(root, "/etc/machine-id", f"{uuid.uuid4().hex}\n")
    engines.write(root, "/usr/local/bin/record-alert", ALERT_AGENT)
    engines.write(root, "/etc/apt/sources.list", "deb [trusted=yes] file:/repository ./\n")
    root.run("set -e; chmod +x /usr/local/bin/record-alert; rm -f /etc/apt/sources.list.d/* /etc/ssh/ssh_host_*; "
             f"ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key; {INDEX_REPOSITORY}")


@contextlib.contextmanager
def new_site(folder: pathlib.Path, layers: Sequence[Layers]) -> Iterator[StandbySite]:
    """Running machines without a cluster. They have no route out."""
    for name in ("power", "disk1", "disk2", "disk3"):
        shutil.rmtree(folder / name, ignore_errors=True)
        (folder / f"{name}.img").unlink(missing_ok=True)
    with contextlib.ExitStack() as stack:
        power = stack.enter_context(new_disk(folder / "power"))
        copies = [roots.Root(stack.enter_context(new_disk(folder / f"disk{number}")), "system", *below).mount()
                  for number, below in enumerate(layers, 1)]
        for root in copies:
            roots.run("mount", "--bind", power, root.file("/power"))
            root.file("/etc/resolv.conf").write_text("")
        for root in copies[:-1]:
            prepare_node(root)
        copies[-1].run("systemctl mask corosync docker docker.socket containerd libvirtd libvirt-guests cron timers.target")
        site = StandbySite(stack.enter_context(founding.booted(copies)), folder)
        stack.enter_context(site.power_switch(power / "socket"))
        yield site


def create_cluster(site: StandbySite) -> None:
    """Corosync tolerates a busy host."""
    alerts = "<alerts><alert id='record' path='/usr/local/bin/record-alert'/></alerts>"
    site.run(site.serving, f"""install -m 666 /dev/null /power/alerts; {CREATE} --tolerate 20s; {FENCE}
                               cibadmin --create --scope configuration --xml-text "{alerts}" """)
