"""Keeps the volumes out of the reach of `rsync --delete`, `git clean` and `chown -R` in the project's directory.

The store is usually in that directory, so a bind mount makes it read-only there. A backup still finds it. Docker writes
through a second bind mount, the entrance. Below that mount is a link to the store, so the volumes also work without the mounts.

Both mounts stay when the project stops, because that is the usual time for a deployment or a restore."""

import contextlib
import hashlib
import os
from pathlib import Path

from _compose.containers import RUN_FILE, run

ENTRANCES = Path("/var/lib/systole-volumes")


def entrance_of(store: Path) -> Path:
    """The path under which Docker finds the store."""
    return ENTRANCES / hashlib.sha256(bytes(store)).hexdigest()[:16] / store.name


def writable(store: Path) -> Path:
    """The path under which the store can be changed now."""
    return entrance_of(store) if os.path.ismount(entrance_of(store).parent) else store


def open_entrance(store: Path) -> None:
    """Only root may enter it, as with Docker's own directory."""
    entrance = entrance_of(store)
    ENTRANCES.mkdir(mode=0o700, exist_ok=True)
    entrance.parent.mkdir(exist_ok=True)
    if not os.path.lexists(entrance):
        entrance.symlink_to(store)


def is_on_native_disk(store: Path) -> bool:
    """Whether ocf:systole:filesystem has mounted the store's disk. Unlike other agents, its stop removes all bind mounts."""
    number = store.stat().st_dev
    for record in RUN_FILE.parent.glob("systole-filesystem-*"):
        with contextlib.suppress(OSError):
            lines = record.read_text(encoding="utf-8", errors="replace").splitlines()
            if f"number {number}" in lines and "disk 0" not in lines:
                return store.parent.stat().st_dev == number
    return False


def protect(store: Path) -> None:
    """The read-only mount comes first, because the kernel would copy it to an existing entrance."""
    open_entrance(store)
    if store.is_symlink() or not is_on_native_disk(store):
        return
    if not os.statvfs(store).f_flag & os.ST_RDONLY:
        run("mount", "--bind", "--options", "ro", str(store), str(store))
    if writable(store) == store:
        run("mount", "--bind", str(store.parent), str(entrance_of(store).parent))
