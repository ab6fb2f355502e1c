"""Records when the machines of a mirror site go off and on."""

import contextlib
import threading
import time
from collections.abc import Iterator

from tests.bench.days.server import Change, State
from tests.lab.mirror_site import Site


@contextlib.contextmanager
def recording(site: Site) -> Iterator[list[Change]]:
    """Yields a list that grows. A machine counts as fenced if the judge has not switched it off, even if it did so itself."""
    changes: list[Change] = []
    done = threading.Event()
    boots = {node: node.unshare_pid for node in site.nodes}

    def watch() -> None:
        while not done.wait(0.2):
            for node in site.nodes:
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
