"""Builds a plan in the namespaces of the calling process, which is their process 1."""

import contextlib
import dataclasses
import errno
import os
import pathlib
import subprocess
import tempfile

from tests.system.generated import Options
from tests.system.generated.filesystem import disks, kernel, processes
from tests.system.generated.filesystem.kernel import MS_BIND, Mount, Mounts, mount_id
from tests.system.generated.filesystem.plan import BINDS, DISKS, HOST, PARENT, SOURCE, Plan, Step
from tests.system.generated.isolation import MS_REC, mount

STATE = "/run/resource-agents"
FSTYPES = {"subvolume": "btrfs", "image": "ext4", "bind": "none", "rbind": "none"}
OPTIONS = {"xfs": "nouuid", "subvolume": "subvol=own", "image": "loop", "bind": "bind", "rbind": "rbind"}


def new_mount(name: str, target: str) -> None:
    """Mounts an empty tmpfs."""
    os.makedirs(target, exist_ok=True)
    mount(name, target, "tmpfs")


@dataclasses.dataclass
class History:
    """What the test knows about the mounts because it has watched them appear."""

    older: set[int] = dataclasses.field(default_factory=set)  # The mounts that existed before the resource.
    own: Mount | None = None  # The resource's mount as it was made. None again if the test has removed it.
    device: str = ""  # The device number of the resource's file system in mountinfo.
    point: tuple[str, str] = ("", "")  # The resource's mount point.
    submounts: set[tuple[str, str]] = dataclasses.field(default_factory=set)  # Mount points used through the resource.
    held: set[int] = dataclasses.field(default_factory=set)  # The mounts that the test has detached lazily.
    detached: int = -1  # The resource's own mount, if it is one of them.


class World:  # pylint: disable=too-many-public-methods  # Each action of a step is one.
    """The mounts, containers and processes of one arrangement."""

    # pylint: disable=too-many-instance-attributes  # These are the parts of an arrangement.
    def __init__(self, plan: Plan, options: Options) -> None:
        self.plan, self.options = plan, options
        self.kind, self.directory = plan.resource.kind, plan.resource.directory
        self.features = {f"resource: {self.kind}"}
        self.processes: list[processes.Process] = []
        self.containers = [["/proc/1/ns/mnt"]]  # For each mount namespace, the paths that may still lead to it.
        self.closed: set[int] = set()  # The containers that have no /mnt.
        self.history = History()
        self.superblock = kernel.Superblock()
        self.lay_out()
        self.parameters = self.make_resource()

    def say(self, text: object) -> None:
        """Prints a step of a replay."""
        if self.options.verbose:
            print(text, flush=True)

    def lay_out(self) -> None:
        """Mounts what every arrangement has."""
        base = self.plan.base
        os.chdir("/")
        self.drop_inherited_mounts()
        new_mount("run", "/run")
        os.mkdir(STATE)
        new_mount("base", "/mnt")
        if "shared mounts" in base:
            kernel.propagate("/mnt", "shared")
        if "parent is a mount" in base:
            new_mount("parent", PARENT)
        if "source is a mount" in base:
            new_mount("store", os.path.dirname(SOURCE))
        if "neighbour" in base:
            new_mount("neighbour", f"{self.directory}2")
        new_mount("precious", f"{HOST}/shm")
        for path in (SOURCE, self.directory):
            os.makedirs(path)
        os.symlink("srv", "/mnt/link")
        self.features |= base & {"shared mounts"}

    @staticmethod
    def drop_inherited_mounts() -> None:
        """Removes this namespace's copies of the machine's mounts in /mnt and /run, which other programs can take away."""
        for each in kernel.parse_mounts(kernel.read("/proc/self/mountinfo"), 0).values():
            if f"{each.target}/".startswith(("/mnt/", "/run/")):
                with contextlib.suppress(OSError):
                    kernel.unmount(each.target, kernel.MNT_DETACH)

    def make_resource(self) -> dict[str, str]:
        """Makes the disk, and returns the agent's parameters."""
        resource, fstype = self.plan.resource, FSTYPES.get(self.kind, self.kind)
        device = SOURCE if self.kind in BINDS else "scratch"
        if self.kind in DISKS:
            # Loop devices are global, so the seeds that run side by side use different paths.
            device = disks.new_image(self.options.work, fstype, f"{tempfile.mkdtemp(dir='/run')}/image")
        if self.kind == "image" and "neighbour" in self.plan.base:
            self.process(Step("process", "nothing", "/", new_container="slave"))
            with kernel.inside(self.processes[-1].handle):
                new_mount("images", os.path.dirname(device))
                os.mkdir("/mnt/other")
                disks.mount_image(disks.new_image(self.options.work, fstype, device), "/mnt/other")
            self.features.add("a container has another image with the same path")
        if self.kind in DISKS and self.kind != "image":
            device = disks.attach(device)[0]
            if "device is a link" in self.plan.base:
                os.symlink(device, "/run/disk")
                device = "/run/disk"
        if self.kind == "subvolume":
            os.mkdir("/mnt/other")
            disks.add_subvolumes(device, "/mnt/other", ["own", "other"])
            if "neighbour" in self.plan.base:
                mount(device, "/mnt/other", "btrfs", data="subvol=other")
                self.features.add("another subvolume is mounted")
        directory = {"plain": self.directory, "slash": f"{self.directory}/",
                     "link": self.directory.replace(PARENT, "/mnt/link")}[resource.spelling]
        return {"device": device, "directory": directory, "fstype": fstype, "force_unmount": resource.force_unmount,
                "options": OPTIONS.get(self.kind, "") + (",ro" if resource.read_only else ""), "signal_delay": "100ms"}

    def handle(self, container: int) -> str | None:
        """A path to a container's mount namespace; None if that has ended."""
        return next(filter(os.path.exists, self.containers[container]), None)

    def mounts(self) -> Mounts:
        """The arrangement's mounts in all namespaces."""
        found: Mounts = {}
        for container in range(len(self.containers)):
            try:
                found |= kernel.parse_mounts(self.table(container), container)
            except OSError as error:
                # The namespace of a killed process can end at any moment.
                if error.errno not in (errno.ENOENT, errno.ESRCH, errno.EINVAL):
                    raise
        return found

    def table(self, container: int) -> str:
        """A process in a chroot sees only a part of the table, so this reads it from the root of the namespace."""
        handle = self.handle(container) or ""
        if container in self.closed:
            # Here setns(2) would skip the root if a mount has propagated onto it.
            return kernel.read(handle.replace("ns/mnt", "mountinfo"))
        with kernel.inside(handle) if container else contextlib.nullcontext():
            return "\n".join(line for line in kernel.read("/proc/self/mountinfo").splitlines() if " /mnt" in line)

    def show(self) -> None:
        """Prints the mounts of a replay."""
        for each in self.mounts().values() if self.options.verbose else ():
            print(f"    {each.id} on {each.parent} {each.device} {each} {each.tags or ''}")

    def perform(self, step: Step) -> None:
        """Performs a step, unless the kernel refuses it."""
        usable = [index for index in range(1, len(self.containers)) if index not in self.closed]
        step = dataclasses.replace(step, container=usable[step.container % len(usable)] if usable and step.container else 0)
        before = self.mounts() if self.history.own and step.action in ("submount", "bind") else {}
        try:
            with kernel.inside(self.handle(step.container) or ""):
                os.makedirs(step.path, exist_ok=True)
                under = mount_id(step.path)
                getattr(self, step.action)(step)
        except OSError as error:
            self.say(f"refused: {step}: {error}")
            return
        self.say(step)
        if step.action != "process":
            self.features.add(f"{step.action}: {step.how}")
        self.record_submounts(before, under)

    def record_submounts(self, before: Mounts, under: int) -> None:
        """Notes the mount points of the new mounts on `under`, if that belongs to the resource."""
        if self.is_inside(before, under):
            mounts = self.mounts()
            self.history.submounts |= {kernel.mount_point(mounts, each) for each in mounts.values()
                                       if each.id not in before and each.parent == under}

    def is_inside(self, mounts: Mounts, number: int) -> bool:
        """Whether a mount is on the resource's mount point in any namespace, shows its file system, or is below these."""
        while number in mounts and number not in self.history.older and mounts[number].parent != number:
            if kernel.mount_point(mounts, mounts[number]) == self.history.point or self.shows_resource(mounts[number]):
                return True
            number = mounts[number].parent
        return False

    def shows_resource(self, each: Mount) -> bool:
        """Whether a mount shows a part of the resource's file system. A bind resource has no file system of its own."""
        if self.kind in BINDS or each.device != self.history.device or not self.superblock.is_active():
            return False
        return self.kind != "subvolume" or f"{each.root}/".startswith("/own/")

    def process(self, step: Step) -> None:
        """Starts a process, which may be the first of a container."""
        process = processes.spawn(step, len(self.processes))
        if process is None:
            raise OSError("the process could not do that")
        self.processes.append(process)
        self.say(f"{process} holds mount {process.held}")
        self.features |= {f"process: {name}" for name in (process.step.how, step.option) if name}
        if not step.new_container:
            self.containers[step.container].append(process.handle)
            return
        if step.new_container == "without process":
            self.containers[step.container].append(f"/proc/{process.pid}/ns/mnt")
        if step.new_container == "pivot_root":
            self.closed.add(len(self.containers))
        self.containers.append([process.handle])
        self.features.add(f"container: {step.new_container}")

    def twin(self, step: Step) -> None:
        """Starts a container with a bind mount of its own on the resource's directory."""
        self.process(dataclasses.replace(step, how="cwd", new_container=step.how))

    @staticmethod
    def bind(step: Step) -> None:
        """Binds a directory or a file somewhere else, or on itself."""
        source, target = step.source, step.path
        os.makedirs(source, exist_ok=True)
        if step.how == "file":
            source, target = f"{source}/settings", f"{target}/settings"
            for path in (source, target):
                pathlib.Path(path).touch()
        mount(source, target, flags=MS_BIND | (0 if step.how == "bind" else MS_REC))
        kernel.propagate(target, step.option)
        if step.how == "file":
            # An editor saves the file by renaming.
            pathlib.Path(f"{source}.new").touch()
            os.rename(f"{source}.new", source)

    def submount(self, step: Step) -> None:
        """Mounts something on a new directory."""
        if step.how == "tmpfs":
            new_mount("submount", step.path)
        elif step.how == "image" and step.container == 0 and disks.is_supported("ext4"):
            disks.mount_image(disks.new_image(self.options.work, "ext4", f"{step.path}.image"), step.path)
        else:
            source = f"{step.path}.source" if step.how == "bind of a sibling" else step.source
            os.makedirs(source, exist_ok=True)
            mount(source, step.path, flags=MS_BIND | (MS_REC if step.how == "rbind of the host" else 0))
        kernel.propagate(step.path, step.option)

    def stack(self, step: Step) -> None:
        """Mounts a foreign file system whose data lies in a directory, which it uses without a process."""
        names = ("lower", "upper", "work")
        for name in names:
            os.makedirs(f"{step.source}/{name}", exist_ok=True)
        if step.how == "overlay":
            mount("overlay", step.path, "overlay", data=",".join(f"{name}dir={step.source}/{name}" for name in names))
        else:
            disks.mount_image(disks.new_image(self.options.work, "ext4", f"{step.source}/stacked"), step.path)

    @staticmethod
    def propagation(step: Step) -> None:
        """Changes the propagation of a mount."""
        kernel.propagate(step.path, step.option, MS_REC if step.how == "recursive" else 0)

    def mount_by_hand(self, target: str) -> None:
        """Mounts the resource's file system with mount(8)."""
        os.makedirs(target, exist_ok=True)
        subprocess.run(["mount", "-t", self.parameters["fstype"], "-o", self.parameters["options"] or "defaults",
                        self.parameters["device"], target], check=True)
        self.watch(target)

    def watch(self, target: str) -> None:
        """Records which file system is the resource's."""
        self.superblock.watch(target)
        table = kernel.parse_mounts(kernel.read("/proc/self/mountinfo"), 0)
        self.history.device = table[mount_id(target)].device

    def adopt(self) -> None:
        """Records the mount on the directory as the resource's."""
        mounts = self.mounts()
        self.history.own = mounts[mount_id(self.directory)]
        self.history.point = kernel.mount_point(mounts, self.history.own)
        self.watch(self.directory)
