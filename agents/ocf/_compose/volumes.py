"""Keeps the data of the project's volumes in the store, a directory on the service's disk.

The directory of each volume in Docker's data-root becomes a link into the store. An override file with bind mounts would work
only for the agent, and the user's own "docker compose up" would return to the outdated volumes of the node."""

import contextlib
import dataclasses
import itertools
import json
import os
import re
import shutil
import urllib.parse
from collections.abc import Callable, Collection
from pathlib import Path

from _compose import protection
from _compose.containers import Container, Failure, own_containers, run, seconds_left

PARAMETER = os.environ.get("OCF_RESKEY_volumes", "")
STORE = Path(PARAMETER)
# The project has run on the store, so a node's leftover volume never replaces what is there.
IN_USE = ".in-use-1"
DRAFTS = ".unfinished-1"
SETTLING_SECONDS = 60
# The copy must end within a monitor's timeout.
LARGEST_ADOPTION = 256 * 2**20


def in_store(*names: str) -> Path:
    """A path in the store that can be changed."""
    return protection.writable(STORE).joinpath(*names)


@dataclasses.dataclass
class Volume:
    """A volume in Docker's data-root."""

    title: str
    key: str  # its name in the store, which is the same on all nodes
    path: Path

    def is_stored(self) -> bool:
        """Whether the store has its data."""
        return (STORE / self.key).is_dir()

    def has_local_data(self) -> bool:
        """Whether it has data that are in no store."""
        return self.path.is_dir() and not (self.path.resolve().parent / IN_USE).exists() and any(self.path.iterdir())


def is_anonymous(name: str) -> bool:
    """Docker gives such a volume a random name."""
    return bool(re.fullmatch("[0-9a-f]{64}", name))


def anonymous_volumes(containers: list[Container]) -> dict[str, Volume]:
    """By Docker's name. The key of each is its first place in the project."""
    found: dict[str, Volume] = {}
    for each in sorted(containers, key=lambda container: container.name):
        for mount in each.mounts:
            if is_anonymous(mount.get("Name", "")) and each.label("oneoff") != "True":
                place = [each.label("project"), each.label("service"), each.label("container-number"), mount["Destination"]]
                key, path = urllib.parse.quote("+".join(place), safe="+"), Path(mount.get("Source", ""))
                found.setdefault(mount["Name"], Volume(f"{mount['Destination']} in {each.name}", key, path))
    return found


def find_volumes(containers: list[Container], declared: Collection[str]) -> list[Volume]:
    """The anonymous volumes of the containers, and the existing ones among `declared`.

    A volume with a driver or options of its own, or with a mount on it, keeps its data elsewhere already."""
    existing = run("docker", "volume", "ls", "--quiet").split() if declared else []
    names = {name: (name, name) for name in existing if name in declared}
    for name, volume in anonymous_volumes(containers).items():
        names.setdefault(name, (volume.title, volume.key))
    shown = json.loads(run("docker", "volume", "inspect", *names)) if names else []
    return [Volume(*names[each["Name"]], Path(each["Mountpoint"])) for each in shown
            if each["Driver"] == "local" and not each.get("Options") and not os.path.ismount(each["Mountpoint"])]


def copy_to_store(volume: Volume, *options: str) -> None:
    """The copy gets its name only when it is complete and on the disk."""
    draft = in_store(DRAFTS, volume.key)
    shutil.rmtree(draft, ignore_errors=True)
    if volume.path.is_dir():
        run("cp", "--archive", *options, "--no-target-directory", "--", str(volume.path.resolve()), str(draft),
            seconds=seconds_left(0.05))
    else:
        draft.mkdir()
    run("sync", "--file-system", str(STORE), seconds=seconds_left(0.05))
    draft.rename(in_store(volume.key))
    in_store(DRAFTS, f"{volume.key} from").unlink(missing_ok=True)


def prepare_store() -> None:
    """Only root may enter it, as with Docker's own directory."""
    STORE.mkdir(mode=0o700, parents=True, exist_ok=True)
    # An earlier start may have been interrupted between the two mounts.
    if (STORE / IN_USE).exists():
        protection.protect(STORE)
    in_store(DRAFTS).mkdir(exist_ok=True)


def claim(volume: Volume) -> None:
    """If the copy fails, the next node must not put its own empty volume in the place of this one."""
    note, node = in_store(DRAFTS, f"{volume.key} from"), os.uname().nodename
    if note.exists() and (other := note.read_text(encoding="utf-8")) != node:
        raise Failure(f"{other} has not finished copying the volume {volume.title}; start the service there, or delete "
                      f"{note.parent} to do without its data")
    note.write_text(node, encoding="utf-8")


def set_aside(path: Path, ending: str) -> None:
    """Renames it, and replaces nothing."""
    numbers = itertools.chain([""], (f"-{number}" for number in itertools.count(2)))
    names = (path.with_name(f"{path.name}{ending}{number}") for number in numbers)
    path.rename(next(name for name in names if not name.exists()))


def keep_replacements(running: list[Container]) -> None:
    """A manual `down` and `up` gives a container new anonymous volumes, which the next start must prefer to the stored ones.

    A stop has just ended the containers `running`. The start makes the copy, because a slow stop gets its node fenced."""
    replaced = [each for each in anonymous_volumes(running).values()
                if each.path.is_absolute() and not each.path.is_symlink() and not os.path.ismount(each.path)
                and each.has_local_data() and (STORE / IN_USE).exists()]
    for each in replaced:
        claim(each)
        if each.is_stored():
            set_aside(in_store(each.key), ".replaced")
    if replaced:
        run("sync", "--file-system", str(STORE), seconds=seconds_left(0.05))


def copy_claimed(containers: list[Container]) -> None:
    """For the time before Compose replaces the containers, because version 1 can drop their anonymous volumes."""
    for each in anonymous_volumes(containers).values():
        if in_store(DRAFTS, f"{each.key} from").exists() and not each.is_stored():
            claim(each)
            copy_to_store(each)


def link(volume: Volume) -> None:
    """The node keeps what it had, beside the link."""
    target = protection.entrance_of(STORE) / volume.key
    if volume.path.is_symlink():
        if Path(os.readlink(volume.path)) == target:
            return
        volume.path.unlink()
    elif volume.path.exists():
        set_aside(volume.path, ".before-mirror")
    volume.path.symlink_to(target)


def move_to_store(containers: list[Container], declared: Collection[str]) -> None:
    """Makes the volumes use the store, after their containers were created. A volume that it lacks brings its data along."""
    busy = {mount.get("Source") for each in containers if each.is_running for mount in each.mounts}
    volumes = [each for each in find_volumes(containers, declared) if str(each.path) not in busy]
    if not volumes:
        return
    prepare_store()
    if new := [each for each in volumes if not each.is_stored()]:
        for each in new:
            claim(each)
        for each in new:
            copy_to_store(each)
    if new or not (STORE / IN_USE).exists():
        in_store(IN_USE).touch()
        run("sync", "--file-system", str(STORE), seconds=seconds_left(0.05))
    protection.protect(STORE)
    for each in volumes:
        link(each)


def unlinked_volumes(containers: list[Container]) -> list[Volume]:
    """The project's volumes that a manual `up` has created on this node, and that running containers use."""
    running = [each for each in containers if each.is_running]
    names = {mount["Name"] for each in running for mount in each.mounts
             if mount.get("Name") and not os.path.islink(mount.get("Source", ""))}
    # The project goes on running while Docker does not answer.
    with contextlib.suppress(Failure):
        if names:
            label = f"label=com.docker.compose.project={running[0].label('project')}"
            declared = names.intersection(run("docker", "volume", "ls", "--quiet", "--filter", label).split())
            return [each for each in find_volumes(running, declared) if not each.path.is_symlink()]
    return []


def adopt_new_volumes(containers: list[Container], is_managed: Callable[[], bool]) -> str:
    """Moves the unlinked volumes to the store, and restarts only their containers. Returns why that needs a person."""
    new = unlinked_volumes(containers)
    paths = {str(each.path) for each in new}
    users = [each for each in containers if each.is_running and any(mount.get("Source") in paths for mount in each.mounts)]
    # A database that is stopped while it creates its files may never start again.
    if not users or any(each.label("oneoff") == "True" or each.has_health("starting") or each.up_seconds() < SETTLING_SECONDS
                        for each in users) or not is_managed():
        return ""
    size = int(run("du", "--summarize", "--total", "--bytes", "--", *paths).splitlines()[-1].split()[0])
    if size > LARGEST_ADOPTION or any(each.grace_seconds > seconds_left(0.6) for each in users):
        return f"the volume {new[0].title} is only on this node; to move it to the service's disk, run systole restart"
    try:
        run("docker", "stop", *(each.hash for each in users), seconds=seconds_left(0.5))
        keep_replacements(users)
        move_to_store(own_containers(), [each.key for each in new])
    finally:
        run("docker", "start", *(each.hash for each in users), seconds=seconds_left(0))
    return ""


def discard() -> None:
    """Deletes the copies of collect(), unless the project has run on them."""
    if in_store(DRAFTS).is_dir() and not (STORE / IN_USE).exists():
        shutil.rmtree(STORE)


def collect(containers: list[Container], declared: Collection[str]) -> None:
    """Copies the volumes of a stopped project, whose first start may be on another node. They stay as they are."""
    # The project may have run again since an interrupted command.
    discard()
    prepare_store()
    for each in find_volumes(containers, declared):
        if each.is_stored() or not each.has_local_data():
            continue
        try:
            # The directory of a new mirror is still on the node's own disk, which need not have room for a copy.
            copy_to_store(each, "--link")
        except Failure:
            copy_to_store(each)
