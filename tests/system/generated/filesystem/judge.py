"""Decides from the kernel's state whether an exit code is true and whether an action did harm."""

import functools
import os

from tests.system.generated.filesystem import kernel
from tests.system.generated.filesystem.kernel import Mount, Mounts, mount_id
from tests.system.generated.filesystem.plan import BINDS, DISKS, SOURCE
from tests.system.generated.filesystem.world import World

SUCCESS, NOT_RUNNING = 0, 7
Findings = list[tuple[str, str]]


def receivers(mounts: Mounts, sender: Mount) -> set[int]:
    """The mounts to which an unmount below `sender` propagates, by the rules of mount_namespaces(7)."""
    found, groups = {sender.id}, {sender.tags.get("shared")} - {None}
    while more := [each for each in mounts.values()
                   if each.id not in found and groups & {each.tags.get("shared"), each.tags.get("master")}]:
        found |= {each.id for each in more}
        groups |= {each.tags["shared"] for each in more if "shared" in each.tags}
    return found


class Judge:
    """Looks at the world just before an action, and compares afterwards."""

    def __init__(self, world: World) -> None:
        self.world = world
        self.before = world.mounts()
        self.own = self.before.get(world.history.own.id) if world.history.own else None
        self.duplicate = self.find_duplicate()
        self.copies = self.find_copies(self.own)
        self.unharmed = [process for process in world.processes if not process.was_signalled()]
        self.reachable = [each for each in self.before.values() if each.container == 0 and
                          f"{each.target}/".startswith(f"{world.directory}/") and mount_id(each.target) == each.id]

    @functools.cached_property
    def after(self) -> Mounts:
        """The mounts after the action. Nothing may read this earlier."""
        return self.world.mounts()

    def find_duplicate(self) -> Mount | None:
        """The clone of the resource's mount that has taken its place, because a parent directory was bound recursively on itself.

        Services reach the resource only through it, and the resource would still run if it stayed. Hidden clones are foreign.
        """
        layer = self.before.get(mount_id(self.world.directory))
        while layer and layer.parent in self.before and self.before[layer.parent].target == layer.target:
            layer = self.before[layer.parent]
        if layer is None or self.own is None or layer.id == self.own.id or layer.id in self.world.history.older:
            return None
        return layer if (layer.device, layer.root, layer.target) == (self.own.device, self.own.root, self.own.target) else None

    def find_copies(self, original: Mount | None) -> set[int]:
        """A mount, and those that the kernel unmounts with it."""
        if original is None:
            return set()
        parents, point = receivers(self.before, self.before[original.parent]), kernel.mount_point(self.before, original)
        return {each.id for each in self.before.values()
                if each.parent in parents and kernel.mount_point(self.before, each) == point}

    def removable(self) -> set[int]:
        """The mounts that a stop may remove: the resource's, and what is mounted on them. All others are foreign."""
        history = self.world.history
        newer = [each for each in self.before.values() if each.id not in history.older]
        found = self.copies | self.find_copies(self.duplicate)
        found |= {each.id for each in self.before.values() if self.world.shows_resource(each)}
        # A mount below a bind resource also appears below its source, where nobody can tell it from an original.
        found |= {each.id for each in newer if kernel.mount_point(self.before, each) in history.submounts}
        while True:
            # An image below the resource is stored on it, so each mount of that image keeps the resource busy.
            images = {each.device for each in newer if each.id in found and each.parent in found and
                      each.source.startswith("/dev/loop") and each.device != history.device}
            more = {each.id for each in newer if each.parent in found or each.device in images} - found
            if not more:
                return found
            found |= more

    def harm(self, removable: set[int]) -> Findings:
        """Signals to bystanders, and changes to foreign mounts."""
        findings = []
        for process in self.unharmed:
            # A mount that is in no table has been detached together with the resource.
            is_user = process.held in removable or (bool(removable or self.world.history.held) and process.held >= 0 and
                                                    process.held not in self.before)
            if not process.was_signalled():
                continue
            if not is_user:
                findings.append(("a bystander was signalled", str(process)))
            elif process.step.how == "cluster daemon":
                findings.append(("a cluster daemon was signalled", str(process)))
            elif self.world.plan.resource.force_unmount == "false":
                findings.append(("a user was signalled despite force_unmount=false", str(process)))
        after = self.after
        containers = {each.container for each in after.values()}
        for each in self.before.values():
            if each.id in removable or each.container not in containers:
                continue
            now = after.get(each.id)
            if now is None or (now.device, now.root, now.target) != (each.device, each.root, each.target):
                findings.append(("a foreign mount was removed", str(each)))
            elif (now.options, now.tags.get("shared")) != (each.options, each.tags.get("shared")) or \
                    (not now.tags and any(other.tags.get("shared") == each.tags.get("master", "") for other in after.values())):
                change = f"{each.options} {each.tags} to {now.options} {now.tags}"
                findings.append(("a foreign mount was changed", f"{each}: {change}"))
        return findings

    def monitor(self, code: int, fault: str) -> Findings:
        """Judges a probe or a monitor."""
        world, details = self.world, f"exit code {code}, fault '{fault}'"
        if self.own is None or self.own.target != world.directory:
            # Another code than 7 is true if something is left, or if something else is in the resource's place.
            is_clean = self.own is None and not self.reachable and not self.writers() and not fault
            wrong = code == SUCCESS or (is_clean and code != NOT_RUNNING)
            findings = [("the monitor misjudged a stopped resource", details)] if wrong else []
        elif code == NOT_RUNNING:
            findings = [("the monitor took a mounted resource for stopped", details)]
        elif fault.startswith("source") or self.is_bound_on_itself():
            # The mount works, but it is not exactly the configured one.
            findings = []
        elif self.works():
            findings = [] if code == SUCCESS else [("the monitor failed a healthy resource", details)]
        else:
            findings = [("the monitor passed a broken resource", details)] if code == SUCCESS else []
        return findings + self.harm(set())

    def is_bound_on_itself(self) -> bool:
        """Whether the directory shows the resource through a second mount."""
        top = self.before.get(mount_id(self.world.directory))
        return bool(top and self.own and top.id != self.own.id and (top.device, top.root) == (self.own.device, self.own.root))

    def works(self) -> bool:
        """Whether a service can use the resource's directory."""
        directory = self.world.directory
        if self.own is None or mount_id(directory) != self.own.id:
            return False
        try:
            os.listdir(directory)
            if not self.world.plan.resource.read_only:
                with open(f"{directory}/judge", "wb", buffering=0) as file:
                    file.write(b"x")
        except OSError:
            return False
        return True

    def is_mounted(self) -> bool:
        """Whether the directory shows what the parameters name."""
        world = self.world
        top = self.after.get(mount_id(world.directory))
        if top is None or top.target != world.directory or ("ro" in top.options.split(",")) != world.plan.resource.read_only:
            return False
        if world.kind in BINDS:
            return os.path.samefile(SOURCE, world.directory)
        if world.kind == "image":
            with open(f"/sys/dev/block/{top.device}/loop/backing_file" if top.fstype == "ext4" else os.devnull, "rb") as name:
                return name.read().endswith(b"/image\n")
        source = os.path.realpath(world.parameters["device"]) if world.kind in DISKS else world.parameters["device"]
        return source in (top.source, os.path.realpath(top.source)) and top.root == ("/own" if world.kind == "subvolume" else "/")

    def start(self, code: int) -> Findings:
        """Judges a start."""
        added = [each for each in self.after.values() if each.id not in self.before]
        findings = [("start hid a foreign mount", str(each)) for each in self.reachable
                    if self.own is None and mount_id(each.target) != each.id]
        if code == SUCCESS and not self.is_mounted():
            findings.append(("start succeeded without its mount", ""))
        if added and (code != SUCCESS or self.own):
            findings.append(("start left a surplus mount", f"exit code {code}: {added[0]}"))
        return findings + self.harm(set())

    def remaining(self, numbers: set[int]) -> list[str]:
        """Those of the mounts that are still attached somewhere, or that a process still holds."""
        return [str(each) for each in self.after.values()
                if each.id in numbers and each.device == self.before.get(each.id, each).device] + \
               [str(process) for process in self.world.processes if process.held in numbers and not process.is_dead()]

    def writers(self) -> list[str]:
        """What makes a successful stop untrue."""
        world = self.world
        if world.kind not in DISKS:
            # No other node can mount a tmpfs, and the source of a bind mount stays writable anyway.
            if self.own:
                return self.remaining({self.own.id, (self.duplicate or self.own).id})
            # Nothing in the kernel shows a descriptor in flight on a mount that somebody else has detached.
            return [str(process) for process in world.processes if process.held == world.history.detached != -1 and
                    process.step.how != "file in flight" and not process.is_dead()]
        if not world.superblock.is_active():
            return []
        left = self.remaining({each.id for each in self.before.values() if self.world.shows_resource(each)} | world.history.held)
        if world.kind == "subvolume" and any(each.device == world.history.device and each.root == "/other"
                                             for each in self.before.values()):
            return left
        return left or ["the kernel has not released the file system"]

    def leftovers(self) -> list[str]:
        """What remains of a resource without a disk. It does no damage, but a stop should not leave more than Debian's."""
        if self.world.kind == "tmpfs" and self.world.superblock.is_active():
            return self.remaining(self.copies) or ["the kernel has not released the tmpfs"]
        return self.remaining(self.copies | self.world.history.held)

    def is_hidden(self, each: Mount) -> bool:
        """Whether a remaining mount is under a mount over a parent directory."""
        return any(other.parent == each.parent and each.target.startswith(other.target + "/") for other in self.after.values())

    def left_only_covered_copies(self) -> bool:
        """Whether each remaining copy has a submount, and a mount on top of it or over a parent directory."""
        def is_excused(copy: Mount) -> bool:
            targets = {child.target for child in self.after.values() if child.parent == copy.id}
            return bool(targets - {copy.target}) and (copy.target in targets or self.is_hidden(copy))

        left = [self.after[number] for number in self.copies & self.after.keys()]
        return bool(left) and all(map(is_excused, left))

    def left_hidden_with_submount(self) -> bool:
        """Whether the resource's own mount remains, with a submount, under a mount over a parent directory."""
        own = self.after.get(self.own.id) if self.own else None
        return own is not None and any(each.parent == own.id for each in self.after.values()) and self.is_hidden(own)

    def untrue_stop(self, code: int) -> Findings:
        """Judges the exit code of a stop. It must be the first look after the action."""
        left = self.writers()
        if code == SUCCESS and left:
            return [("stop succeeded while the file system was in use", "; ".join(left[:3]))]
        # A bind mount of the directory on itself can outlive the resource's mount, and a probe would find it running.
        if code != SUCCESS and not left and not self.leftovers() and not (self.own and self.is_mounted()):
            return [("stop failed although nothing was left", f"exit code {code}")]
        return [("stop left a new mount", str(each)) for each in self.after.values()
                if code == SUCCESS and each.id not in self.before]
