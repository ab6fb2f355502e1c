"""A cluster from its first command to its last, as the shells make it on machines with systemd: one node, a second one that
joins and takes the service over, stops and starts, and the removal of a node."""

from tests.harness.rack import booted, expect_status
from tests.system.package import scenarios

SERVICE = "/run/Dummy-web.state"


def new_machines(lab, count, packages, earlier=""):
    """Running machines on which ours and these packages have just been installed, after the packages `earlier`."""
    root = lab.root("founding")
    if earlier:
        root.install(earlier)
    root.install(f"/packages/systole*.deb systemd-sysv dbus iproute2 {packages}")
    return booted(lab.copies(root, count))


def introduce(first, second):
    """Makes two machines ready for `pcs cluster setup`."""
    first.connect(second)
    # Debian's corosync comes with a cluster of one node.
    for machine in (first, second):
        machine.run("pcs cluster destroy && echo hacluster:secret | chpasswd")
    first.run("pcs host auth node1 node2 -u hacluster -p secret")


def expect_service(machine, other):
    """The service runs on the one machine, as the cluster says and in truth."""
    expect_status(machine, f"web.*Started node{machine.number}")
    machine.run(f"test -e {SERVICE}")
    other.run(f"test ! -e {SERVICE}")


def expect_second_removed(first, second):
    expect_service(first, second)
    expect_status(first, "1 node configured", "partition with quorum")
    scenarios.expect(first.output("crm_node --list"), "1 node1 member", "the nodes after the removal")
    assert 'uname="node2"' not in first.output("cibadmin --query"), "the CIB knows the node that was removed"
    scenarios.expect(second.main_pid("pacemaker"), 0, "the supervisor of the node that was removed")


def with_pcs(lab):
    with new_machines(lab, 2, "pcs") as (first, second):
        introduce(first, second)
        first.run("pcs cluster setup shop node1 --start --enable --wait=120")
        first.run("pcs property set stonith-enabled=false")
        first.run("pcs resource create web ocf:pacemaker:Dummy --wait=60")
        first.run("pcs cluster node add node2 --start --wait=120")
        expect_status(second, r"Online: \[ node1 node2 \]")
        second.run("pcs constraint location web prefers node2")
        expect_service(second, first)

        first.run("pcs cluster stop node2")
        expect_service(first, second)
        first.run("pcs cluster start node2 --wait=120")
        expect_service(second, first)

        # The backup is older than what the nodes had when they stopped.
        first.run("pcs config backup /root/saved")
        first.run("pcs resource delete web && pcs cluster stop --all")
        first.run("pcs config restore /root/saved.tar.bz2 && pcs cluster start --all --wait=120")
        expect_service(second, first)

        first.run("pcs cluster node remove node2")
        expect_second_removed(first, second)

        first.run("pcs cluster destroy --all")
        first.run("pcs cluster setup again node1 node2 --start --wait=120")
        expect_status(first, r"Online: \[ node1 node2 \]", "No resources")


def with_crmsh(lab):
    """Of one node: `crm cluster join` of Debian 12 looks for the files of csync2 where `init` does not write them."""
    # crmsh 5 requires that dpkg knows a package named pacemaker. As the manual says, one that was replaced is enough.
    earlier, options = ("", "--unicast") if lab.debian == "12" else ("pacemaker", "")
    with new_machines(lab, 1, "crmsh openssh-server csync2", earlier) as (machine,):
        machine.run("echo 10.99.9.1 node1 >>/etc/hosts && systemctl stop corosync")
        machine.run(f"crm cluster init --yes --name shop --interface eth0 {options}")
        machine.run("crm configure primitive web ocf:pacemaker:Dummy")
        expect_status(machine, "web.*Started node1")
        machine.run(f"test -e {SERVICE} && crm cluster stop && test ! -e {SERVICE}")
        machine.run("crm cluster start")
        expect_status(machine, "web.*Started node1")
