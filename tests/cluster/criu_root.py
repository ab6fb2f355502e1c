"""A Debian 13 root with CRIU for the nodes of a lab. Debian 12's CRIU does not work on the kernel that the tests run on."""

import os
import pathlib
import shutil
import sys

from tests.harness import lab as labs
from tests.harness import root as roots

# Debian's Pacemaker supplies the users and most libraries. The staged programs then cover its programs.
PACKAGES = ("criu", "python3", "corosync", "pacemaker", "pacemaker-cli-utils", "crmsh", "nfs-common", "iproute2", "iputils-ping",
            "procps", "libmnl0", "libsqlite3-0", "libmicrohttpd12t64", "libcurl3t64-gnutls")


def install_packages(root):
    """Fills the root."""
    roots.copy_apt_settings(root.path)
    root.run("apt-get update -q")
    root.install(*PACKAGES)
    shutil.copy(labs.SOURCE / "fencing/agents/fence_netns", root.file("/usr/sbin"))


def main():
    """Makes the root unless it is there, and prints its layers."""
    work = roots.work_folder(pathlib.Path(os.environ.get("LAB_ROOTS", labs.SOURCE / "build/roots")).resolve(), "13")
    inputs = [" ".join(PACKAGES).encode(), (labs.SOURCE / "fencing/agents/fence_netns").read_bytes()]
    print(*roots.made(work, "criu", [roots.make_base(work, "13")], inputs, install_packages), sep="\n")


def layers():
    """The layers of the root. Another process makes them, because that needs a mount namespace of its own."""
    return roots.run("unshare", "--mount", "--propagation", "private", sys.executable, "-m", __name__,
                     cwd=labs.SOURCE).stdout.splitlines()


if __name__ == "__main__":
    main()
