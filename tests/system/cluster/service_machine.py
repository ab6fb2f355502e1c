"""A one-node cluster on a Debian machine with real systemd, Apache and MariaDB, for the long tests."""

import pathlib
import shutil

from tests.harness import root as roots
from tests.harness import systemd_machine

# Debian's Pacemaker supplies the users, the unit and most libraries. The staged programs then replace its programs.
PACKAGES = ("systemd", "dbus", "corosync", "pacemaker", "pacemaker-cli-utils", "resource-agents", "apache2", "mariadb-server",
            "curl", "iproute2", "procps", "libmnl0", "libsqlite3-0", "libmicrohttpd12", "libcurl3-gnutls")

COROSYNC_CONF = """\
totem {
    version: 2
    cluster_name: services
    token: 10000
}
system {
    sched_rr: no
    move_to_root_cgroup: no
    allow_knet_handle_fallback: yes
}
quorum {
    provider: corosync_votequorum
}
nodelist {
    node {
        ring0_addr: 10.99.9.1
        name: node1
        nodeid: 1
    }
}
"""


def install_packages(root):
    """Installs the packages. The cluster starts their services, so systemd must not."""
    roots.copy_apt_settings(root.path)
    root.run("apt-get update -q")
    root.install("-o Dpkg::Options::=--force-unsafe-io", *PACKAGES)
    root.run("systemctl disable apache2 mariadb corosync pacemaker")


def make_layers(work):
    """Returns the layers of a root with the packages. They are kept in `work` between runs."""
    work.mkdir(parents=True, exist_ok=True)
    return roots.made(work, "services", [roots.make_base(work)], [" ".join(PACKAGES).encode()], install_packages)


def boot(work, stage, add_cleanup):
    """Boots the machine and starts the cluster. `add_cleanup` gets the functions that remove it."""
    work = pathlib.Path(work).resolve()
    layers = make_layers(work)
    shutil.rmtree(work / "services-node", ignore_errors=True)
    root = roots.Root(work, "services-node", *layers).mount()
    add_cleanup(root.unmount)
    roots.run("cp", "-a", "--remove-destination", f"{stage}/usr", root.path)
    root.file("/etc/corosync/corosync.conf").write_text(COROSYNC_CONF)
    root.file("/etc/hosts").write_text("127.0.0.1 localhost\n10.99.9.1 node1\n")
    machine = systemd_machine.Machine(root)
    add_cleanup(machine.stop)
    machine.boot()
    machine.run("systemctl start pacemaker")
    return machine
