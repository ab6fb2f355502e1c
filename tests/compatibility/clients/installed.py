"""Root file systems for the nodes of tests/compatibility/clients: Debian with every client and its Pacemaker, and the same after the
switch to this project's packages."""

import dataclasses
import pathlib
import shutil

from tests.harness import lab as labs
from tests.harness import root as roots

HERE = pathlib.Path(__file__).resolve().parent
SOURCE = HERE.parents[2]

# What the nodes and the flows need besides the clients.
PACKAGES = ("corosync", "iproute2", "procps", "kmod", "util-linux", "mount", "curl", "python3", "gcc", "libc6-dev", "openssl",
            "libxml2-utils", "iputils-ping", "iputils-arping")
# What the containers of bundles are made of, and where the nodes find their image.
IN_CONTAINER = ("pacemaker-remote", "pacemaker-resource-agents")
IMAGE = "/opt/container.tar"
# Test devices that both parties' clusters fence with.
FENCE_AGENTS = ("fence_netns", "fence_dummy")


@dataclasses.dataclass(frozen=True)
class Installed:
    """The folders of which each party's root consists, the uppermost first."""

    debian: list
    ours: list

    def program(self, party, name):
        """Where a party's tool lies."""
        for layer in getattr(self, party):
            path = layer / "usr/sbin" / name
            if path.exists():
                return path
        raise labs.LabError(f"{name} is not installed for '{party}'")


def install(packages, clients, work, release):
    """Installs what is not installed yet. `packages`: this project's .deb files; `work` is kept between runs."""
    work = roots.work_folder(work, release)
    base = roots.make_base(work, release)
    prefix = "testing" if release == "testing" else "clients"
    wanted = sorted({*PACKAGES, *roots.DEBIANS, *(package for client in clients for package in client.packages)})
    agents = [SOURCE / "fencing/agents" / name for name in FENCE_AGENTS]
    image = make_image(work, base) if "podman" in wanted else None
    inputs = [" ".join([*wanted, *IN_CONTAINER]).encode(), *(agent.read_bytes() for agent in agents)]
    debian = roots.made(work, f"{prefix}-debian", [base], inputs,
                        lambda root: install_debian(root, release, wanted, agents, image))
    ours = roots.made(work, f"{prefix}-ours", debian, [package.read_bytes() for package in packages],
                      lambda root: roots.switch(root, packages))
    return Installed(debian, ours)


def make_image(work, base):
    """Packs a minimal root with what a container needs."""
    image = work / "container.tar"

    def fill(root):
        roots.copy_apt_settings(root.path)
        root.run("apt-get update -q")
        root.install(*IN_CONTAINER)
        # The container may share its host's network, where names of sockets are taken.
        root.run("mkdir -p /etc/libqb && touch /etc/libqb/force-filesystem-sockets")
        roots.run("tar", "-C", root.path, "--one-file-system", "--exclude=./var/lib/apt/lists/*", "-cf", image, ".")

    roots.made(work, "container", [base], [" ".join(IN_CONTAINER).encode()], fill)
    return image


def install_debian(root, release, packages, agents, image):
    roots.copy_apt_settings(root.path)
    if release == "testing":
        roots.add_source(root.path, release)
    root.run("apt-get update -q")
    root.install(*packages)
    for agent in agents:
        shutil.copy(agent, root.file("/usr/sbin"))
    if image:
        shutil.copy(image, root.file(IMAGE))
