"""The roots of the machines. The product is in the top layer, so a new build does not install the applications again."""

import functools
import pathlib
import shutil
from collections.abc import Callable, Sequence

from tests.harness import rack
from tests.harness import root as roots
from tests.system.package import containers, guests
from tests.system.standby import applications

Layers = list[pathlib.Path]

# Both nodes share these: the system, the engines, and large parts of the applications that create no accounts or keys.
COMMON = (f"{rack.SYSTEM_PACKAGES} {containers.PACKAGES} {guests.PACKAGES} corosync pacemaker-resource-agents bzip2 libxslt1.1 "
          "libmicrohttpd12 libyaml-cpp0.7 apt-utils cron logrotate psmisc rsync socat wrk apache2-bin php8.2-cli "
          "mariadb-server-core mariadb-client galera-4 gawk lsof smbclient samba-common-bin")
# The machines have no route to a mirror. These packages are in a repository on their own disks.
SPARE = "php8.2-bcmath php-psr-log nginx nginx-common redis-server redis-tools libssl3"
ANSWERS = """\
slapd slapd/domain string example.test
postfix postfix/mailname string example.test
postfix postfix/main_mailer_type select Local only
"""
# These would act on the host's kernel or disks.
MASKED = ("systemd-sysctl systemd-binfmt systemd-modules-load systemd-udevd systemd-machined fstrim.timer e2scrub_all.timer "
          "e2scrub_reap")


def fill_common(root: roots.Root) -> None:
    """Installs what the machines share."""
    roots.copy_apt_settings(root.path)
    root.run("apt-get update -q")
    root.install(COMMON)
    rack.equip(root)
    root.run(f"systemctl mask {MASKED} && printf '{ANSWERS}' | debconf-set-selections")
    root.run(f"mkdir /repository && cd /repository && apt-get download {SPARE}")


def install_applications(chosen: Sequence[applications.Application], root: roots.Root) -> None:
    """Installs one after the other, so that the order decides the ids of their accounts. None of them starts at boot."""
    def enabled() -> set[str]:
        return {link.name for link in root.file("/etc/systemd/system/multi-user.target.wants").iterdir()}

    before = enabled()
    for each in chosen:
        for number, owner in enumerate(each.owners.split(), 4 * each.number):
            root.run(f"adduser --system --group --uid {number} {owner}")
        if each.packages:
            root.install(each.packages)
    for unit in (enabled() - before).union(*(each.units.split() for each in chosen)):
        root.run(f"systemctl disable {unit}")


def install_product(packages: Sequence[pathlib.Path], root: roots.Root) -> None:
    """Installs the package files."""
    root.file("/packages").mkdir()
    for package in packages:
        shutil.copy(package, root.file("/packages"))
    root.install("/packages/*.deb")


def layer(work: pathlib.Path, name: str, below: Layers, inputs: list[bytes], fill: Callable[[roots.Root], None]) -> Layers:
    """Adds a cached layer."""
    def fill_safely(root: roots.Root) -> None:
        print(f"Making the layer {name}.", flush=True)
        # The scripts of a package must not change the settings of the host's kernel.
        roots.run("mount", "-o", "remount,bind,ro", root.file("/proc"))
        fill(root)

    return roots.made(work, f"standby-{name}", below, inputs, fill_safely)


def without_product(work: pathlib.Path, number: int) -> Layers:
    """The layers of a node. node2 installs the applications in the reverse order."""
    layers = layer(work, "common", [roots.make_base(work, "12")], [f"{COMMON} {SPARE} {ANSWERS} {MASKED}".encode()], fill_common)
    for name, chosen in (("standard", applications.STANDARD), ("controls", applications.CONTROLS_ONLY)):
        layers = layer(work, f"{name}-{number}", layers, [f"{each.packages},{each.owners}".encode() for each in chosen],
                       functools.partial(install_applications, chosen if number == 1 else chosen[::-1]))
    return layers


def stage_layer(top: pathlib.Path, stage: pathlib.Path | None) -> pathlib.Path:
    """Copies a stage to `top`. A layer must not change while it is mounted, and the next build would change the stage itself."""
    shutil.rmtree(top, ignore_errors=True)
    top.mkdir()
    if stage:
        roots.run("cp", "-a", stage / "usr", top)
    return top


def of_machines(work: pathlib.Path, packages: Sequence[pathlib.Path], stage: pathlib.Path | None) -> list[Layers]:
    """The layers of node1, node2 and the client."""
    nodes = [layer(work, f"product-{number}", without_product(work, number), [each.read_bytes() for each in packages],
                   functools.partial(install_product, packages)) for number in (1, 2)]
    top = stage_layer(work / "standby-stage", stage)
    return [*([top, *each] for each in nodes), without_product(work, 1)]
