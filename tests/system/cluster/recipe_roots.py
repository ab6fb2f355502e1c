"""Debian 13 roots for the nodes of recipes. Debian 12's CRIU and booth do not work on the kernel that the tests run on."""

import os
import pathlib
import shutil
import sys

from tests.harness import lab as labs
from tests.harness import root as roots

# Debian's Pacemaker supplies the users and most libraries. The staged programs then cover its programs.
COMMON = "python3 corosync pacemaker pacemaker-cli-utils crmsh iproute2 iputils-ping procps libmnl0 libsqlite3-0 " \
         "libmicrohttpd12t64 libcurl3t64-gnutls"
# All machines have the same keys, so root can log in from each to each.
SSH_KEYS = """set -e
ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519
cp /root/.ssh/id_ed25519.pub /root/.ssh/authorized_keys
echo "* $(cat /etc/ssh/ssh_host_ed25519_key.pub)" >/root/.ssh/known_hosts
"""
# The further packages of each root, and a script that runs after them.
ROOTS = {"criu": ("criu nfs-common", ":"),
         "sites": ("resource-agents booth-pacemaker bind9 bind9-dnsutils nginx curl openssh-server", SSH_KEYS)}
FENCE_AGENT = labs.SOURCE / "fencing/agents/fence_netns"


def main(name):
    """Makes the root unless it is there, and prints its layers."""
    packages, script = ROOTS[name]

    def fill(root):
        roots.copy_apt_settings(root.path)
        root.run("apt-get update -q")
        root.install(COMMON, packages)
        root.run(script)
        shutil.copy(FENCE_AGENT, root.file("/usr/sbin"))

    work = roots.work_folder(pathlib.Path(os.environ.get("LAB_ROOTS", labs.SOURCE / "build/roots")).resolve(), "13")
    inputs = [f"{COMMON} {packages} {script}".encode(), FENCE_AGENT.read_bytes()]
    print(*roots.made(work, name, [roots.make_base(work, "13")], inputs, fill), sep="\n")


def layers(name):
    """The layers of a root. Another process makes them, because that needs a mount namespace of its own."""
    return roots.run("unshare", "--mount", "--propagation", "private", sys.executable, "-m", __name__, name,
                     cwd=labs.SOURCE).stdout.splitlines()


if __name__ == "__main__":
    main(sys.argv[1])
