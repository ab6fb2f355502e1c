"""The packages refuse an upgrade that would skip release 0.6."""

import shutil

from tests.harness import root as roots
from tests.harness import systemd_machine as machines
from tests.system.package import founding, scenarios

UPGRADE = "dpkg --install /packages/systole*.deb"
RPM_SCRIPT = "sh /root/check-upgrade.sh 2"
FILES = ("dpkg-query --show 'systole*';"
         " stat --format='%n %i' /usr/sbin/systole /usr/sbin/pacemakerd /usr/share/doc/systole*/copyright")


def expect_refusal(node: machines.Machine, reason: str, commands: tuple[str, ...] = (UPGRADE, RPM_SCRIPT)) -> None:
    """Each command fails and gives the reason, and no package or file is replaced."""
    before = node.output(FILES)
    for command in commands:
        output = node.output(f"! {command} 2>&1")
        assert reason in output, output
    scenarios.expect(node.output(FILES), before, "the packages after the refusal")
    scenarios.expect(node.output("dpkg --audit"), "", "unfinished packages")


def refuse_old_releases(lab: scenarios.Lab) -> None:
    """These packages pose as those of release 0.5, and then the node announces that version."""
    root = lab.root("refusals")
    for package in lab.packages:
        roots.with_version(package, root.file("/earlier"), "0.5.0")
    root.install("/earlier/*.deb systemd-sysv dbus nftables")
    shutil.copy(scenarios.HERE.parents[2] / "packaging/check-upgrade.sh", root.file("/root"))
    scenarios.configure_corosync(root)
    scenarios.load_configuration(root)
    with founding.booted([root]) as (node,):
        founding.expect_status(node, "kept.*Started node1")
        expect_refusal(node, "this node has release 0.5.0.\nUpgrade all nodes to release 0.6 first.", (UPGRADE,))
        node.run(f"dpkg --remove {' '.join(scenarios.OURS)} && {UPGRADE} && systemctl start pacemaker")
        founding.expect_status(node, "kept.*Started node1")

        node.run("attrd_updater --name '#systole-version' --update 0.5.0")
        machines.wait_until(lambda: "0.5.0" in node.output("cibadmin --query"), 60, "the node announces the old version")
        expect_refusal(node, "a node runs a release before 0.6")
        node.run("systemctl stop pacemaker")
        expect_refusal(node, "a node runs a release before 0.6")

        node.run("systemctl start pacemaker")
        founding.expect_status(node, "kept.*Started node1")
        node.run("systemctl stop pacemaker && echo SYSTOLE_PEER_PROTOCOL=1-6 >>/etc/default/pacemaker")
        expect_refusal(node, "below protocol level 7")
        node.run(f"sed -i s/=1-6/=1-7/ /etc/default/pacemaker && {RPM_SCRIPT} && {UPGRADE} && systemctl start pacemaker")
        founding.expect_status(node, "kept.*Started node1")


TESTS = {"refusals": refuse_old_releases}
