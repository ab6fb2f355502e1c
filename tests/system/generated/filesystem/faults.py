"""What can be in the way of a start, and what can happen to a running resource."""

import os
import shutil

from tests.system.generated.filesystem import disks, kernel
from tests.system.generated.filesystem.kernel import MS_BIND, mount_id
from tests.system.generated.filesystem.plan import BINDS, DISKS, HOST, SOURCE, Step
from tests.system.generated.filesystem.world import STATE, World, new_mount
from tests.system.generated.isolation import mount


def obstruct(world: World, obstacle: str) -> None:
    """Puts something in the way of the start."""
    if obstacle.startswith("foreign"):
        new_mount("obstacle", world.directory + ("/below" if "below" in obstacle else ""))
    elif obstacle == "disk mounted elsewhere":
        world.mount_by_hand("/mnt/by-hand")
    elif obstacle:
        world.process(Step("process", "nothing", "/", new_container="private"))
        with kernel.inside(world.processes[-1].handle):
            world.mount_by_hand("/mnt/by-hand")
    if obstacle:
        world.say(f"obstacle: {obstacle}")
        world.features.add(f"obstacle: {obstacle}")


def inject(world: World, fault: str) -> str:
    """Damages the running resource. Returns the fault, or nothing if the kernel refuses it."""
    own, pool = world.history.own, os.path.dirname(world.directory)
    if not fault or own is None or mount_id(world.directory) != own.id:
        return ""
    actions = {
        "shut down": lambda: disks.shut_down(world.directory),
        "read-only": lambda: mount("", world.directory, flags=kernel.MS_REMOUNT | kernel.MS_RDONLY |
                                   (MS_BIND if world.kind in BINDS else 0)),
        "unmounted": lambda: remove(world, 0),
        "unmounted lazily": lambda: remove(world, kernel.MNT_DETACH),
        "replaced": lambda: replace(world),
        "covered": lambda: new_mount("cover", world.directory),
        "parent covered": lambda: new_mount("cover", pool),
        "parent renamed": lambda: os.rename(pool, f"{pool}.old"),
        "source renamed": lambda: (os.rename(SOURCE, f"{SOURCE}.old"), os.mkdir(SOURCE)),
        "source deleted": lambda: os.rmdir(SOURCE),
        "state lost": lambda: (shutil.rmtree(STATE), os.mkdir(STATE)),
    }
    before = world.mounts()
    try:
        actions[fault]()
    except OSError as error:
        world.say(f"refused: {fault}: {error}")
        return ""
    if fault == "source renamed":
        # The mount points have new names.
        after, submounts = world.mounts(), world.history.submounts
        submounts |= {kernel.mount_point(after, after[each.id]) for each in before.values()
                      if kernel.mount_point(before, each) in submounts}
    if fault == "covered":
        world.record_submounts(before, own.id)
    world.say(f"fault: {fault}")
    world.features.add(f"fault: {fault}")
    return fault


def remove(world: World, flags: int) -> None:
    """Unmounts the resource behind the agent's back."""
    before = world.mounts()
    own = mount_id(world.directory)
    kernel.unmount(world.directory, flags)
    gone = before.keys() - world.mounts().keys()
    world.history.held = {process.held for process in world.processes
                         if process.held in gone and before[process.held].device == world.history.device}
    world.history.own = None
    if own in world.history.held:
        world.history.detached = own


def replace(world: World) -> None:
    """Puts a similar mount in the resource's place. It probably gets the same mount id and device number."""
    remove(world, 0)
    before = world.mounts()
    if world.kind in BINDS:
        mount(HOST, world.directory, flags=MS_BIND)
    elif world.kind in DISKS and disks.is_supported("ext4"):
        disks.mount_image(disks.new_image(world.options.work, "ext4", "/run/replacement"), world.directory)
    else:
        new_mount("replacement", world.directory)
    world.history.older |= world.mounts().keys() - before.keys()
