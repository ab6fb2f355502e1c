"""The disk from which the nodes of the lab start: a Debian with Pacemaker that was switched to this project's packages.

For a run from an installed tree, the disk keeps Debian's Pacemaker, and each machine mounts the tree over it. That disk does not
depend on this project's code, so several checkouts can share it.
"""

import contextlib
import dataclasses
import fcntl
import os
import pathlib
import shutil

from tests.harness import root as roots

HERE = pathlib.Path(__file__).resolve().parent
SOURCE = HERE.parents[2]

PACKAGES = ("corosync", "iproute2", "procps", "kmod", "util-linux", "mount", "e2fsprogs", "python3", "socat", "psmisc",
            "iputils-arping", "resource-agents", "udev", "user-mode-linux", "dlm-controld", "gfs2-utils", "ocfs2-tools", "drbd-utils",
            "ldirectord", "ipvsadm", "libxml2-utils",
            # For the recipes and for the comparisons of `systole import`.
            "crmsh", "iputils-ping", "nfs-kernel-server", "nfs-common", "mariadb-server", "nginx", "curl", "open-iscsi", "sg3-utils",
            "fence-agents", "keepalived", "iptables", "nftables", "sbd")
# For machines that boot systemd, on which the set-up commands work. They have a disk of their own, because agents and tools behave
# differently once systemd is installed.
SYSTEMD_PACKAGES = ("corosync", "iproute2", "procps", "kmod", "mount", "python3", "user-mode-linux", "systemd-sysv", "dbus",
                    "openssh-server", "openssh-client", "fence-agents", "ipmitool", "openipmi", "sbd", "corosync-qdevice",
                    "corosync-qnetd")
# For the same machines with the services that `systole service add` sets up, their clients, and Patroni to compare with.
SERVICE_PACKAGES = ("corosync", "iproute2", "procps", "kmod", "mount", "python3", "user-mode-linux", "systemd-sysv", "dbus", "udev",
                    "openssh-server", "openssh-client", "socat", "nftables", "e2fsprogs", "attr", "curl", "drbd-utils", "ipvsadm",
                    "postgresql", "mariadb-server", "nfs-kernel-server", "nfs-common", "nginx", "python3-psycopg2",
                    "python3-pymysql", "patroni", "etcd-server", "python3-etcd", "resource-agents-paf", "crmsh", "wireguard-tools",
                    "wireguard-go")
# The least for a mirror, so that the default test run can afford it.
MIRROR_PACKAGES = ("corosync", "iproute2", "procps", "kmod", "mount", "python3", "user-mode-linux", "systemd-sysv", "dbus", "udev",
                   "openssh-server", "openssh-client", "socat", "e2fsprogs", "dmsetup", "drbd-utils", "wireguard-tools", "wireguard-go")
ENGINE_PACKAGES = (*MIRROR_PACKAGES, "docker.io", "docker-compose", "busybox-static", "libvirt-daemon-system", "libvirt-clients",
                   "qemu-system-x86")
APPLICATION_PACKAGES = (*MIRROR_PACKAGES, "curl", "apache2", "libapache2-mod-php", "php-mysql", "mariadb-server", "postfix",
                        "dovecot-imapd", "samba", "smbclient", "redis-server", "prometheus")
# For the mail recipe and the soak. The host runs the etcd and the IPMI simulator of this disk.
YEAR_PACKAGES = (*MIRROR_PACKAGES, "postgresql", "cyrus-imapd", "sasl2-bin", "libsasl2-modules", "fence-agents", "ipmitool",
                 "openipmi", "etcd-server")
# The packages of each kind of disk.
KINDS = {"lab": PACKAGES, "lab-systemd": SYSTEMD_PACKAGES, "lab-services": SERVICE_PACKAGES,
         "lab-mirror": (*MIRROR_PACKAGES, "etcd-server", "xfsprogs"), "lab-engines": ENGINE_PACKAGES, "lab-year": YEAR_PACKAGES,
         "lab-applications": APPLICATION_PACKAGES}
# The kinds that add a few packages to another kind, which is much quicker than installing all of them again.
EXTENDED_KINDS = {"lab-speed": ("lab-services", ("fio",))}
# The libraries that our programs need and Debian's Pacemaker does not. An installed tree cannot pull them in as a package does.
LIBRARIES = ("libsqlite3-0", "libmicrohttpd12", "libcurl3-gnutls", "libmnl0", "libmount1", "libblkid1", "libfmt9", "zlib1g",
             "libyaml-cpp0.7")
FENCE_AGENT = SOURCE / "fencing/agents/fence_netns"
WG_QUICK = HERE / "wg_quick.sh"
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


def install(packages, work, kind="lab", name="ours"):
    """Makes the image unless it is there. `packages`: this project's .deb files; `work` keeps one for each `name`."""
    disk = work / f"{kind}-{name}/disk.img"
    with locked(work):
        debian = debian_layers(work, kind)
        roots.made(work, f"{kind}-{name}", debian, [package.read_bytes() for package in packages],
                   lambda root: install_ours(root, packages, disk))
    return Image(disk, kernel_in(debian))


def base(work, kind="lab"):
    """Makes the image without this project's packages unless it is there, for machines that mount an installed tree."""
    disk = work / f"{kind}-base/disk.img"
    with locked(work):
        debian = debian_layers(work, kind)
        roots.made(work, f"{kind}-base", debian, [], lambda root: write_disk(root, disk))
    return Image(disk, kernel_in(debian))


def kernel_in(layers):
    return next(kernel for layer in layers if (kernel := layer / "usr/bin/linux.uml").exists())


def of_this_run(kind="lab"):
    """The image for the installed tree or the packages that run.py was given. It is made when a test first needs it."""
    work = pathlib.Path(os.environ["LAB_WORK"])
    if os.environ["LAB_STAGE"]:
        return base(work, kind)
    return install(sorted(pathlib.Path(os.environ["LAB_PACKAGES"]).glob("systole*.deb")), work, kind)


@contextlib.contextmanager
def locked(work):
    """Makes a second run wait until the first has finished the image."""
    work.mkdir(parents=True, exist_ok=True)
    with open(work / "lab.lock", "w", encoding="utf-8") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def debian_layers(work, kind):
    if kind in EXTENDED_KINDS:
        lower, more = EXTENDED_KINDS[kind]
        return roots.made(work, f"{kind}-debian", debian_layers(work, lower), [" ".join(more).encode()],
                          lambda root: add_packages(root, more))
    wanted = sorted({*KINDS[kind], *LIBRARIES, *roots.DEBIANS})
    scripts = [FENCE_AGENT, WG_QUICK] if "wireguard-go" in wanted else [FENCE_AGENT]
    return roots.made(work, f"{kind}-debian", [roots.make_base(work)],
                      [" ".join(wanted).encode(), INIT.encode(), *map(pathlib.Path.read_bytes, scripts)],
                      lambda root: install_debian(root, wanted))


def add_packages(root, packages):
    roots.copy_apt_settings(root.path)
    root.run("apt-get update -q")
    # The scripts of a package must not change the settings of the host's kernel.
    roots.run("mount", "-o", "remount,bind,ro", root.file("/proc"))
    root.install(*packages)


def install_debian(root, packages):
    add_packages(root, packages)
    shutil.copy(FENCE_AGENT, root.file("/usr/sbin"))
    if "wireguard-go" in packages:
        root.run("dpkg-divert --rename --divert /usr/lib/wg-quick /usr/bin/wg-quick")
        shutil.copy(WG_QUICK, root.file("/usr/bin/wg-quick"))
    root.file("/usr/lib/modules").symlink_to("uml/modules")
    root.file("/lab").mkdir()
    root.file("/usr/sbin/lab-init").write_text(INIT)
    root.file("/usr/sbin/lab-init").chmod(0o755)


def install_ours(root, packages, disk):
    roots.switch(root, packages)
    # What other packages still need of Pacemaker's must not go with it.
    root.run("apt-get autoremove -y -q")
    write_disk(root, disk)


def write_disk(root, disk):
    view = disk.parent / "view"
    view.mkdir()
    # Without what is mounted in the root.
    roots.run("mount", "--bind", root.path, view)
    try:
        roots.run("mke2fs", "-q", "-t", "ext4", "-d", view, disk, DISK_SIZE)
    finally:
        roots.run("umount", view)
