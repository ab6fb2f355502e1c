"""The faults of the rows. Each is a context manager that hits one node; the lab's modules have the mechanisms."""

import contextlib
import re
from collections.abc import Callable, Iterator

from tests.faults.kinds import verify
from tests.harness import lab as labs
from tests.harness.devices.witness import Witness
from tests.harness.uml import mirror_disks as disks
from tests.harness.uml import mirror_network as network
from tests.harness.uml.mirror_machines import MirrorNode
from tests.harness.uml.mirror_site import DB, SECONDS, YES, MirrorSite

# A fault of several steps can yield what went wrong between them.
Fault = Callable[[MirrorSite, MirrorNode], contextlib.AbstractContextManager[list[str] | None]]

# How long a split outlasts the return of the fence devices if nobody is fenced.
FENCING_SECONDS = 90
SLOW_MILLISECONDS = 100
PGBENCH = f"/usr/lib/postgresql/15/bin/pgbench --host {DB.address} --username shop shop"


def of_node(fault: Callable[[MirrorNode], contextlib.AbstractContextManager[None]]) -> Fault:
    """A fault of the lab that needs only the node."""
    return lambda _site, node: fault(node)


def once(action: Callable[[MirrorNode], None]) -> Fault:
    """A fault that has no cause to remove."""
    return lambda _site, node: contextlib.nullcontext(action(node))


@contextlib.contextmanager
def power_off(_site: MirrorSite, node: MirrorNode | Witness) -> Iterator[None]:
    """The machine goes off, and its fence device keeps answering."""
    node.kill()
    yield
    node.start()


@contextlib.contextmanager
def hang(_site: MirrorSite, node: MirrorNode) -> Iterator[None]:
    """The kernel hangs until the machine is reset."""
    with node.paused():
        yield
        if node.unshare_pid == node.paused_boot:
            node.kill()
            node.start()


def reboot(node: MirrorNode) -> None:
    """User-mode Linux cannot restart itself."""
    node.shut_down()
    node.start()


@contextlib.contextmanager
def move(_site: MirrorSite, node: MirrorNode) -> Iterator[None]:
    """An administrator moves the service away."""
    node.run(f"systole move {DB.name} {node.peer.name} {YES}", timeout=SECONDS)
    yield


@contextlib.contextmanager
def drain(_site: MirrorSite, node: MirrorNode) -> Iterator[None]:
    """An administrator drains the node."""
    node.run(f"systole drain {node.name} {YES}", timeout=SECONDS)
    yield
    node.run(f"systole resume {node.name} {YES}", timeout=SECONDS)


@contextlib.contextmanager
def switch_restart(_site: MirrorSite, node: MirrorNode) -> Iterator[None]:
    """The node and its fence device have no network."""
    with network.no_fence_device(node), network.no_carrier(node):
        yield


def split(site: MirrorSite, _node: MirrorNode) -> contextlib.AbstractContextManager[None]:
    """The nodes reach their own clients and the fence devices."""
    return network.split(site)


@contextlib.contextmanager
def split_without_fencing(site: MirrorSite, node: MirrorNode) -> Iterator[None]:
    """The fence device returns before the network, so that a winner takes over a mirror that it has not seen for long."""
    before = len(site.fencings())
    with network.split(site):
        with network.no_fence_device(node):
            yield
        if not site.has_power_device:
            return
        with contextlib.suppress(labs.LabError):
            labs.wait_until(lambda: len(site.fencings()) > before, FENCING_SECONDS, "a node is fenced", 0.5)


@contextlib.contextmanager
def rotten_block(site: MirrorSite, node: MirrorNode) -> Iterator[None]:
    """A block changes on the node's disk, and the copies are then compared."""
    def has_compared() -> bool:
        copy = primary.copies().get(DB.minor)
        return copy is not None and not copy.connection.startswith("Verify")

    primary = site.roles()[0]
    disks.rot_block(primary, node)
    offset = len(primary.journal())
    if re.search(r"\bverify\b", primary.ask("systole", "mirror", "--help")):
        output = primary.ask(f"systole mirror verify {DB.name} --yes", timeout=SECONDS)
    else:
        output = primary.ask(f"drbdadm net-options --verify-alg=sha256 {DB.name} && drbdadm verify {DB.name}")
    verify(lambda: "-> Verify" in primary.journal()[offset:], f"DRBD compares the copies\n{output}", 30)
    labs.wait_until(has_compared, SECONDS, "DRBD has compared the copies", 3)
    verify(lambda: "Out of sync" in primary.journal()[offset:], "DRBD finds the block")
    yield


@contextlib.contextmanager
def slow_disk_under_load(_site: MirrorSite, node: MirrorNode) -> Iterator[None]:
    """pgbench runs on the other node. Its rate keeps the slow disk busy, but not the processors."""
    peer = node.peer
    peer.run(f"{PGBENCH} --initialize --init-steps dtGp", timeout=SECONDS)
    offset = len(peer.journal())
    with disks.slow(node, SLOW_MILLISECONDS):
        peer.run(f"systemd-run --collect --unit pgbench --property Restart=always --property RestartSec=5 {PGBENCH}"
                 " --no-vacuum --builtin simple-update --client 4 --rate 10 --time 86400 --progress 10")
        yield
        peer.ask("systemctl", "stop", "pgbench")
    verify(lambda: re.search(r"progress: .* [1-9][\d.]* tps", peer.journal()[offset:]), "pgbench commits", 0)
