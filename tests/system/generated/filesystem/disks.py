"""Images and loop devices. The kernel detaches each device when its last user has gone, even if the test is killed."""

import errno
import fcntl
import os
import pathlib
import pickle
import shutil
import struct
import subprocess

from tests.system.generated.filesystem.kernel import unmount
from tests.system.generated.isolation import mount

LOOP_CTL_GET_FREE, LOOP_CONFIGURE, LO_FLAGS_AUTOCLEAR = 0x4C82, 0x4C0A, 4
BTRFS_IOC_SUBVOL_CREATE = 0x5000940E
FS_IOC_SHUTDOWN, SHUTDOWN_NOLOGFLUSH = 0x8004587D, 2
BLOCK = 16384
ZERO = bytes(BLOCK)
MEGABYTES = {"ext4": 8, "xfs": 300, "btrfs": 32}


def is_supported(fstype: str) -> bool:
    """Whether this machine can make and mount such a disk."""
    known = pathlib.Path("/proc/filesystems").read_text(encoding="ascii").split()
    return fstype in known and os.path.exists("/dev/loop-control") and shutil.which(f"mkfs.{fstype}") is not None


def make(fstype: str, image: str) -> None:
    """Runs mkfs on a new sparse file."""
    with open(image, "wb") as file:
        file.truncate(MEGABYTES[fstype] << 20)
    options = ["--mixed"] if fstype == "btrfs" else []
    subprocess.run([f"mkfs.{fstype}", "-q", *options, image], check=True, stdout=subprocess.DEVNULL)


def make_templates(work: pathlib.Path, fstypes: list[str]) -> None:
    """Saves the blocks that are not zero. Btrfs has no template, because the kernel would confuse disks with one UUID."""
    for fstype in filter(is_supported, fstypes):
        make(fstype, str(work / fstype))
        with open(work / fstype, "rb") as image:
            blocks = {index: block for index in range((MEGABYTES[fstype] << 20) // BLOCK) if (block := image.read(BLOCK)) != ZERO}
        (work / fstype).write_bytes(pickle.dumps(blocks))


def new_image(work: pathlib.Path, fstype: str, image: str) -> str:
    """Writes an empty file system to `image`, and returns that path."""
    if fstype == "btrfs":
        make(fstype, image)
        return image
    with open(image, "wb") as file:
        file.truncate(MEGABYTES[fstype] << 20)
        for index, block in pickle.loads((work / fstype).read_bytes()).items():
            os.pwrite(file.fileno(), block, index * BLOCK)
    return image


def attach(image: str) -> tuple[str, int]:
    """Returns a loop device and the descriptor that keeps it attached."""
    with open("/dev/loop-control", "rb") as control, open(image, "r+b") as backing:
        # struct loop_config, with the descriptor and lo_flags.
        config = struct.pack("I56xI240x", backing.fileno(), LO_FLAGS_AUTOCLEAR)
        while True:
            device = f"/dev/loop{fcntl.ioctl(control, LOOP_CTL_GET_FREE)}"
            descriptor = -1
            try:
                descriptor = os.open(device, os.O_RDWR)
                fcntl.ioctl(descriptor, LOOP_CONFIGURE, config)
                return device, descriptor
            except OSError as error:
                if descriptor >= 0:
                    os.close(descriptor)
                # Another process has taken the device first, or is releasing it.
                if error.errno not in (errno.EBUSY, errno.ENXIO):
                    raise


def mount_image(image: str, target: str) -> None:
    """Mounts an ext4 image on a loop device that goes away with the mount."""
    device, descriptor = attach(image)
    try:
        mount(device, target, "ext4")
    finally:
        os.close(descriptor)


def control_directory(directory: str, request: int, argument: bytes) -> None:
    """Calls ioctl(2) on a directory."""
    descriptor = os.open(directory, os.O_RDONLY)
    try:
        fcntl.ioctl(descriptor, request, bytearray(argument))
    finally:
        os.close(descriptor)


def add_subvolumes(device: str, scratch: str, names: list[str]) -> None:
    """Mounts a Btrfs on `scratch` for a moment, and creates subvolumes."""
    mount(device, scratch, "btrfs")
    for name in names:
        control_directory(scratch, BTRFS_IOC_SUBVOL_CREATE, struct.pack("8x4088s", name.encode()))
    unmount(scratch)


def shut_down(directory: str) -> None:
    """Stops a file system as a fatal error does."""
    control_directory(directory, FS_IOC_SHUTDOWN, struct.pack("I", SHUTDOWN_NOLOGFLUSH))
