"""The faults of the mirror rows that need a witness."""

import contextlib
import re
import time
from collections.abc import Iterator

from tests.faults.kinds import verify
from tests.faults.mirror import faults
from tests.harness import lab as labs
from tests.harness.devices.witness import Witness
from tests.harness.uml import mirror_network as network
from tests.harness.uml.mirror_clients import Clients
from tests.harness.uml.mirror_machines import PROMOTION, MirrorNode
from tests.harness.uml.mirror_site import DB, SECONDS, MirrorSite

TAKEOVER_SECONDS = 150
# A current copy would be promoted about 70 s after its boot.
STALE_SECONDS = 100
STALE_REASON = re.compile("newer data|no current copy")


@contextlib.contextmanager
def switch_restart(site: MirrorSite, machine: MirrorNode | Witness) -> Iterator[None]:
    """A node or the witness has no network."""
    if isinstance(machine, Witness):
        machine.set_carrier(False)
        yield
        machine.set_carrier(True)
    else:
        with faults.switch_restart(site, machine):
            yield


def pause(_site: MirrorSite, machine: MirrorNode | Witness) -> contextlib.AbstractContextManager[None]:
    """A node or the witness stands still."""
    return machine.paused()


@contextlib.contextmanager
def loss_and_reboot(site: MirrorSite, witness: Witness) -> Iterator[None]:
    """The primary is rebooted while the witness is off."""
    with faults.power_off(site, witness):
        faults.reboot(site.roles()[0])
        yield


@contextlib.contextmanager
def wipe_and_split(site: MirrorSite, witness: Witness) -> Iterator[None]:
    """Both sides of the split reach an etcd that has no record."""
    witness.restore(None)
    with network.split(site):
        yield


def expect_commits(site: MirrorSite, survivor: MirrorNode) -> list[str]:
    """Waits until new clients commit. Returns a finding if they do not."""
    with Clients(site) as clients, contextlib.suppress(labs.LabError):
        clients.wait_for_commits(TAKEOVER_SECONDS)
        # The day's own clients, whose commits are counted, may still be connecting.
        time.sleep(3)
        return []
    return [f"{survivor.name} did not go on alone"]


@contextlib.contextmanager
def long_pause(site: MirrorSite, primary: MirrorNode) -> Iterator[list[str]]:
    """The primary resumes when the other node has committed."""
    with primary.paused():
        findings = expect_commits(site, primary.peer)
    yield findings


def kill_unit(node: MirrorNode, unit: str) -> None:
    """Kills the main process of a unit. The node may react with a reset."""
    boot, offset = node.unshare_pid, len(node.journal())
    node.ask("systemctl", "kill", "--kill-whom=main", "--signal=KILL", unit)
    verify(lambda: node.unshare_pid != boot or f"{unit}.service: Main process exited" in node.journal()[offset:],
           f"{unit} dies", 30)


def kill_guard(node: MirrorNode) -> None:
    """The guard dies once."""
    kill_unit(node, "systole-guard")


@contextlib.contextmanager
def dead_corosync(_site: MirrorSite, node: MirrorNode) -> Iterator[None]:
    """Corosync dies, and each start fails until the fault ends or the node boots."""
    boot = node.unshare_pid
    node.run("mount", "--bind", "/bin/false", "/usr/sbin/corosync")
    kill_unit(node, "corosync")
    yield
    if node.unshare_pid == boot:
        node.ask("umount /usr/sbin/corosync; systemctl reset-failed; systemctl start --no-block corosync pacemaker", timeout=60)


def watch_stale_copy(node: MirrorNode, offset: int) -> list[str]:
    """The findings about a node that boots alone. `offset` is the length of its journal before the boot."""
    labs.wait_until(node.has_started_cluster, SECONDS, f"{node.name} has booted", 2)
    time.sleep(STALE_SECONDS)
    findings = []
    if PROMOTION in node.journal()[offset:] or f" {DB.address}/" in node.ask("ip", "address"):
        findings.append("the stale copy has served")
    problems = [problem["message"] for problem in node.status().get("problems", [])]
    if not any(map(STALE_REASON.search, problems)):
        findings.append(f"the status does not say why the stale copy waits: {problems}")
    return findings


@contextlib.contextmanager
def stale_boot(site: MirrorSite, standby: MirrorNode) -> Iterator[list[str]]:
    """The standby loses power, and the primary does so after it has committed alone. The standby returns first."""
    with contextlib.ExitStack() as primary_off:
        with network.pulled_plug(standby):
            findings = expect_commits(site, standby.peer)
            primary_off.enter_context(network.pulled_plug(standby.peer))
            offset = len(standby.journal())
        findings += watch_stale_copy(standby, offset)
    yield findings
