"""The system disks and kernels of the guests. Packages are installed in a chroot, because that is slow under emulation."""

import atexit
import dataclasses
import functools
import pathlib
import shutil
import tempfile
import time
from collections.abc import Callable

from tests.harness import lab as labs
from tests.harness import repository
from tests.harness import root as roots
from tests.harness.devices import ipmi
from tests.harness.uml import image as lab_image

DEBIAN = "13"
BACKPORTS = f"{roots.CODENAMES[DEBIAN]}-backports"
KERNEL = "linux-image-amd64"
INSTALL_SECONDS = 7200
# The parts of an installed server that a cluster comes into contact with.
SYSTEM = ("systemd-sysv", "udev", "dbus", "apparmor", "initramfs-tools", "zstd", "linux-sysctl-defaults", "ifupdown", "ifenslave",
          "iproute2", "netbase", "procps", "kmod", "e2fsprogs", "xfsprogs", "lvm2", "openssh-server", "sudo", "python3")
# What the mail recipe and the page on the witness tell the reader to install.
SERVICES = ("cyrus-imapd", "sasl2-bin", "libsasl2-modules", "drbd-utils", "wireguard-tools", "etcd-server")
CUSTOMIZE = pathlib.Path(__file__).with_name("customize.sh")
NODE_SHELL = labs.HERE / "node_shell"
SMALL_INITRAMFS = """set -e
printf '%s\\n' MODULES=list COMPRESSLEVEL=1 RESUME=none FSTYPE=ext4 >/etc/initramfs-tools/conf.d/lab
printf '%s\\n' virtio_pci virtio_scsi sd_mod ext4 >>/etc/initramfs-tools/modules
"""


@dataclasses.dataclass(frozen=True)
class Image:
    """The files that install() makes in a folder of roots."""

    work: pathlib.Path

    def disk(self, kind: str) -> pathlib.Path:
        """The system disk of a "node", or of the "witness", which has no Systole."""
        return self.work / f"stock-{kind}/disk.img"

    def boot_files(self, kernel: str) -> tuple[pathlib.Path, pathlib.Path]:
        """The kernel "stable" or "backports", and its initramfs."""
        root, suffix = self.work / "stock-debian/upper", {"stable": ".old", "backports": ""}[kernel]
        return (root / f"vmlinuz{suffix}").resolve(), (root / f"initrd.img{suffix}").resolve()

    @property
    def ssh_key(self) -> pathlib.Path:
        """The private key of the user admin."""
        return self.work / "stock-witness/upper/home/admin/.ssh/id_ed25519"

    @property
    def saved_cluster(self) -> pathlib.Path:
        """This folder is removed together with the disk that it depends on."""
        return self.work / "stock-node/cluster"

    def install(self, packages: list[pathlib.Path]) -> None:
        """Makes the files that are missing or outdated. The packages may be in several folders, one for each architecture."""
        with lab_image.locked(self.work):
            self.layer("stock-node", self._system_layers(), [package.read_bytes() for package in packages],
                       lambda root: self._fill_node(root, signed_repository(*sorted({each.parent for each in packages}))))

    def base(self) -> pathlib.Path:
        """A minimal Debian."""
        return roots.make_base(self.work, DEBIAN)

    def layer(self, name: str, layers: list[pathlib.Path], inputs: list[bytes],
              fill: Callable[[roots.Root], None]) -> list[pathlib.Path]:
        """See roots.made()."""
        return roots.made(self.work, name, layers, inputs, fill)

    def install_kernels(self, root: roots.Root) -> None:
        """The link /vmlinuz leads to the last kernel, and /vmlinuz.old to the one before."""
        root.install(KERNEL)
        root.install("--target-release", BACKPORTS, KERNEL)

    def _system_layers(self) -> list[pathlib.Path]:
        # The month is an input, so that the tests meet new kernels.
        inputs = [text.encode() for text in (*SYSTEM, *SERVICES, SMALL_INITRAMFS, time.strftime("%Y-%m"))]
        debian = self.layer("stock-debian", [self.base()], inputs, self._fill_debian)
        return self.layer("stock-witness", debian, [CUSTOMIZE.read_bytes(), NODE_SHELL.read_bytes()], self._fill_witness)

    def _fill_debian(self, root: roots.Root) -> None:
        prepare_apt(root)
        root.install(*SYSTEM, *SERVICES)
        root.run(SMALL_INITRAMFS)
        self.install_kernels(root)

    def _fill_witness(self, root: roots.Root) -> None:
        shutil.copy(NODE_SHELL, root.file("/usr/local/sbin"))
        root.run(CUSTOMIZE.read_text(encoding="utf-8"), PASSWORD=ipmi.PASSWORD)
        write_disk(root, self.disk("witness"))

    def _fill_node(self, root: roots.Root, published: pathlib.Path) -> None:
        prepare_apt(root)
        shutil.copytree(published, root.file(repository.FOLDER))
        # Unlike Root.install(), the manual's command includes the recommended packages.
        root.run(f"sh {repository.FOLDER}/install systole -y -q")
        write_disk(root, self.disk("node"))


@functools.cache
def signed_repository(*builds: pathlib.Path) -> pathlib.Path:
    """A temporary repository with the packages in these folders. All images of one run get the same one."""
    home = pathlib.Path(tempfile.mkdtemp())
    atexit.register(shutil.rmtree, home)
    repository.publish(home / "repository", home, *(f"debian{DEBIAN}={each}" for each in builds))
    return home / "repository"


def prepare_apt(root: roots.Root) -> None:
    """Lets a root install packages, whose scripts can neither start services nor change the host's kernel settings."""
    roots.copy_apt_settings(root.path)
    roots.add_source(root.path, BACKPORTS)
    roots.run("mount", "-o", "remount,bind,ro", root.file("/proc"))
    root.run("apt-get update -q")


def write_disk(root: roots.Root, disk: pathlib.Path) -> None:
    """Removes the settings that only the chroot needs, and writes the root to a disk."""
    root.run("rm /usr/sbin/policy-rc.d && : >/etc/resolv.conf && echo '127.0.0.1 localhost' >/etc/hosts")
    lab_image.write_disk(root, disk)
    roots.run("e2label", disk, "system")
