"""The disk from which the nodes of the lab start: a Debian with Pacemaker that was switched to this project's packages."""

import dataclasses
import pathlib
import shutil

from tests.harness import root as roots

HERE = pathlib.Path(__file__).resolve().parent
SOURCE = HERE.parent.parent

PACKAGES = ("corosync", "iproute2", "procps", "kmod", "util-linux", "mount", "e2fsprogs", "python3", "socat", "psmisc",
            "iputils-arping", "resource-agents", "udev", "user-mode-linux", "dlm-controld", "gfs2-utils", "ocfs2-tools", "drbd-utils",
            "ldirectord", "ipvsadm")
FENCE_AGENT = SOURCE / "fencing/agents/fence_netns"
# The kernel starts this; all that a test may want to change is in the folder that the lab gives the node.
INIT = """\
#!/bin/sh
mount -n -t proc proc /proc
mount -n -t hostfs -o "$LAB_DIR" lab /lab
exec bash /lab/machine_init.sh
"""
DISK_SIZE = "4G"


@dataclasses.dataclass(frozen=True)
class Image:
    disk: pathlib.Path
    kernel: pathlib.Path


def install(packages, work):
    """Makes the image unless it is there. `packages`: this project's .deb files; `work` is kept between runs."""
    base = roots.make_base(work)
    wanted = sorted({*PACKAGES, *roots.DEBIANS})
    debian = roots.made(work, "lab-debian", [base], [" ".join(wanted).encode(), INIT.encode(), FENCE_AGENT.read_bytes()],
                        lambda root: install_debian(root, wanted))
    disk = work / "lab-ours/disk.img"
    roots.made(work, "lab-ours", debian, [package.read_bytes() for package in packages],
               lambda root: install_ours(root, packages, disk))
    return Image(disk, debian[0] / "usr/bin/linux.uml")


def install_debian(root, packages):
    roots.copy_apt_settings(root.path)
    root.run("apt-get update -q")
    root.install(*packages)
    shutil.copy(FENCE_AGENT, root.file("/usr/sbin"))
    root.file("/usr/lib/modules").symlink_to("uml/modules")
    root.file("/lab").mkdir()
    root.file("/usr/sbin/lab-init").write_text(INIT)
    root.file("/usr/sbin/lab-init").chmod(0o755)


def install_ours(root, packages, disk):
    roots.switch(root, packages)
    # What other packages still need of Pacemaker's must not go with it.
    root.run("apt-get autoremove -y -q")
    view = disk.parent / "view"
    view.mkdir()
    # Without what is mounted in the root.
    roots.run("mount", "--bind", root.path, view)
    try:
        roots.run("mke2fs", "-q", "-t", "ext4", "-d", view, disk, DISK_SIZE)
    finally:
        roots.run("umount", view)
