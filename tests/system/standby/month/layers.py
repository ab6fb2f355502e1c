"""The root of the month's machines. It has only packages: the set-up makes node1 an old server."""

import functools
import pathlib
import shutil
from collections.abc import Sequence

from tests.harness import rack
from tests.harness import root as roots
from tests.harness.uml import image
from tests.system.standby.layers import MASKED, Layers, install_product, layer

SYSTEM = (f"{rack.SYSTEM_PACKAGES} {' '.join(image.LIBRARIES)} corosync pacemaker-resource-agents bzip2 libxslt1.1 apt-utils "
          "cron logrotate procps psmisc socat sudo nftables drbd-utils wireguard-tools")
APPLICATIONS = "apache2 libapache2-mod-php php-cli php-pgsql postgresql-common libllvm14 certbot"
CLIENTS = "pebble ansible-core"
# Debian 12 has only PostgreSQL 15. A server that was installed with Debian 11 still has this one.
OLD_DATABASE, OLD_SUITE = "postgresql-13", "bullseye"
KERNEL = "user-mode-linux kmod udev e2fsprogs wireguard-go"
# The machines have no route to a mirror, which may also have only one version. This later Apache changes a file in /etc.
DOWNLOAD = r"""set -e
    mkdir /repository /updates; cd /repository; apt-get download postgresql-15 postgresql-client-15
    cd /updates; apt-get download apache2; dpkg-deb --raw-extract apache2_*.deb content; rm apache2_*.deb
    sed -i 's/^Version: .*/&+1/' content/DEBIAN/control
    sed -i 's/^ServerTokens OS/ServerTokens Prod/' content/etc/apache2/conf-available/security.conf
    dpkg-deb -Znone --build content apache2.deb; rm -r content
    rm /etc/apt/sources.list.d/*; echo 'deb [trusted=yes] file:/repository ./' >/etc/apt/sources.list
    echo 'APT::Get::Assume-Yes "true";' >/etc/apt/apt.conf.d/90yes
    cd /repository; apt-ftparchive packages . >Packages; apt-get update"""


def install_packages(root: roots.Root) -> None:
    """The units are enabled, as their packages leave them."""
    roots.copy_apt_settings(root.path)
    root.run("apt-get update -q")
    root.install(SYSTEM, APPLICATIONS, CLIENTS)
    rack.equip(root)
    root.run(f"systemctl mask {MASKED} apt-daily.timer apt-daily-upgrade.timer")


def install_old_database(root: roots.Root) -> None:
    """apt takes only the missing packages from the older release."""
    roots.add_source(root.path, OLD_SUITE)
    root.run("apt-get update -q")
    root.install(OLD_DATABASE)


def install_kernel(root: roots.Root) -> None:
    """Adds what a machine of user-mode Linux needs."""
    root.install(KERNEL)
    root.run("dpkg-divert --rename --divert /usr/lib/wg-quick /usr/bin/wg-quick; ln -s uml/modules /usr/lib/modules; mkdir /lab")
    shutil.copy(image.WG_QUICK, root.file("/usr/bin/wg-quick"))
    root.file("/usr/sbin/lab-init").write_text(image.INIT)
    root.file("/usr/sbin/lab-init").chmod(0o755)
    # DRBD must not report the installation to its makers. With init scripts, enabling a unit is very slow on these machines.
    root.run("sed -i /usage-count/s/yes/no/ /etc/drbd.d/global_common.conf; systemctl unmask systemd-udevd; rm /etc/init.d/*")


def without_product(work: pathlib.Path, has_kernel: bool) -> Layers:
    """The layers that a new build of the product leaves alone."""
    layers = layer(work, "month", [roots.make_base(work, "12")],
                   [f"{SYSTEM} {APPLICATIONS} {CLIENTS} {MASKED}".encode()], install_packages)
    layers = layer(work, "month-database", layers, [OLD_DATABASE.encode()], install_old_database)
    if has_kernel:
        layers = layer(work, "month-kernel", layers, [f"{KERNEL} {image.INIT}".encode(), image.WG_QUICK.read_bytes()],
                       install_kernel)
    return layers


def finish(packages: Sequence[pathlib.Path], root: roots.Root) -> None:
    """Installs the product while apt still has its sources, and then replaces these."""
    install_product(packages, root)
    root.run(DOWNLOAD)


def with_product(work: pathlib.Path, packages: Sequence[pathlib.Path], has_kernel: bool) -> Layers:
    """The layers of each machine."""
    return layer(work, "month-kernel-product" if has_kernel else "month-product", without_product(work, has_kernel),
                 [DOWNLOAD.encode(), *(each.read_bytes() for each in packages)], functools.partial(finish, packages))
