"""The package for remote nodes: a machine with only that package runs a service for a cluster."""

import shutil

from tests.harness import root as roots
from tests.harness import systemd_machine as machines
from tests.system.package import founding, live, scenarios

UNIT = "pacemaker_remote"
KEY = "echo a-key-for-this-test | install -m 640 -g haclient /dev/stdin /etc/pacemaker/authkey"
RESOURCES = """<primitive id="node2" class="ocf" provider="pacemaker" type="remote"/>
<primitive id="served" class="systemd" type="served"><operations>
<op id="served-monitor" name="monitor" interval="10s"/></operations></primitive>"""
LOCATION = '<rsc_location id="remotely" rsc="served" node="node2" score="INFINITY"/>'


def remote(lab):
    """Installation, use, upgrade and removal, beside a cluster of one node."""
    package, = (lab.packages[0].parent / "remote").glob("systole-remote_*.deb")
    common = lab.root("remote")
    common.install("systemd-sysv dbus iproute2")
    common.file("/etc/systemd/system/served.service").write_text(live.SERVED)
    shutil.copy(package, common.file("/root"))
    member, other = lab.copies(common, 2)
    member.install("/packages/systole*.deb")
    scenarios.configure_corosync(member)
    scenarios.load_configuration(member, RESOURCES)
    other.install(f"/root/{package.name} /packages/systole-*.deb")
    for name in (*roots.DEBIANS, "pacemaker-remote", "pacemaker-resource-agents", "corosync"):
        scenarios.expect(other.state(name), "not-installed", f"{name} on the remote node")

    with founding.booted([member, other]) as (first, second):
        first.connect(second)
        scenarios.expect(second.main_pid(UNIT), 0, "the daemon of a node that has no key yet")
        for machine in (first, second):
            machine.run(KEY)
        second.run(f"systemctl enable --now {UNIT}")
        founding.expect_status(first, "partition with quorum")
        first.run(f"cibadmin --create --scope constraints --xml-text '{LOCATION}' && crm_resource --cleanup")
        founding.expect_status(second, "served.*Started node2")
        scenarios.expect(second.output("crm_node --name"), "node2", "the name of the remote node")
        before = second.main_pid(UNIT), second.main_pid("served")
        assert all(before), before

        second.run(f"apt-get install -y -q --reinstall /root/{package.name}")
        scenarios.expect((second.main_pid(UNIT), second.main_pid("served")), before, "daemon and service after an upgrade")

        second.run("apt-get remove -y -q systole-remote")
        scenarios.expect((second.main_pid(UNIT), second.main_pid("served")), (0, 0), "daemon and service after the removal")
        machines.wait_until(lambda: first.main_pid("served") != 0, 60, "the service runs on the cluster node")
