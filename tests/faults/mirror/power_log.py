"""Records when the machines of a mirror site go off and on, and boots those that reset themselves."""

import contextlib
import re
import threading
import time
from collections.abc import Iterator

from tests.faults.server import Change, State
from tests.harness.uml.mirror_machines import MirrorNode
from tests.harness.uml.mirror_site import MirrorSite

# At a reset, user-mode Linux executes itself again in the same process, and then cannot open its network card.
RESET = re.compile(b"reboot: Restarting system|sysrq: Resetting|uml_tap: failed to select")


def console(node: MirrorNode) -> bytes:
    """What the kernel has printed in all boots."""
    return (node.directory / "console.log").read_bytes()


@contextlib.contextmanager
def recording(site: MirrorSite) -> Iterator[list[Change]]:
    """Yields a list that grows. A machine counts as fenced if the judge has not switched it off, even if it did so itself."""
    changes: list[Change] = []
    done = threading.Event()
    boots = {node: node.unshare_pid for node in site.nodes}
    offsets = {node: len(console(node)) for node in site.nodes}

    def complete_reset(node: MirrorNode) -> None:
        changes.append(Change(time.monotonic(), node.name, State.RUNNING, State.FIRMWARE, False, is_reset=True))
        node.kill()
        boots[node], offsets[node] = None, len(console(node))
        node.start()

    def watch() -> None:
        while not done.wait(0.2):
            for node in site.nodes:
                if RESET.search(console(node), offsets[node]):
                    complete_reset(node)
                before, boots[node] = boots[node], node.unshare_pid
                if before and before != boots[node]:
                    state = State.PAUSED if before == node.paused_boot else State.RUNNING
                    changes.append(Change(time.monotonic(), node.name, state, State.OFF, before not in node.boots_ended_by_test))
                if boots[node] and before != boots[node]:
                    changes.append(Change(time.monotonic(), node.name, State.OFF, State.RUNNING, False))

    watcher = threading.Thread(target=watch)
    watcher.start()
    try:
        yield changes
    finally:
        done.set()
        watcher.join()
