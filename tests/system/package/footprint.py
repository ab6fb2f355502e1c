"""What the packages add to a machine, and what an upgrade or a switch from Pacemaker must leave there."""

import os
import pathlib
import re
import shutil
import tempfile

from tests.harness import rack
from tests.harness import root as roots
from tests.harness import systemd_machine as machines
from tests.system.package import founding, scenarios
from tests.system.package.cluster_commands import CREATE, FENCE, FORCED, expect_exit

MOST_INSTALLED_MIB = 35
MOST_ADDED_MB = 400
# The installer's tasks "standard system utilities" and "SSH server".
SERVER = "'?priority(important)' '?priority(standard)' openssh-server"
RELEASE_6 = os.environ.get("LAB_RELEASE_6_PACKAGES")
ADDRESS = """<primitive id="address" class="ocf" provider="systole" type="ip"><instance_attributes id="address-parameters">
<nvpair id="address-ip" name="ip" value="10.99.9.100"/></instance_attributes>
<operations><op id="address-monitor" name="monitor" interval="100ms" timeout="60s"/></operations></primitive>"""
# Script agents call these tools in their monitors.
CALLER = """while :; do
    echo $(crm_node --name 2>&1; crm_attribute --query --quiet --name stonith-enabled 2>&1) >>/root/answers
    sleep 0.02
done
"""


def size(lab: scenarios.Lab) -> None:
    """The packages of a cluster node are small, by their own figures and when unpacked."""
    declared = sum(int(roots.run("dpkg-deb", "--field", package, "Installed-Size").stdout) for package in lab.packages) / 2**10
    with tempfile.TemporaryDirectory() as folder:
        for package in lab.packages:
            roots.run("dpkg-deb", "--extract", package, folder)
        unpacked = int(roots.run("du", "--summarize", "--bytes", folder).stdout.split()[0]) / 2**20
    print(f"The packages declare {declared:.1f} MiB, and unpack to {unpacked:.1f} MiB.")
    assert max(declared, unpacked) <= MOST_INSTALLED_MIB, f"the packages install more than {MOST_INSTALLED_MIB} MiB"


def planned_megabytes(root: roots.Root, packages: str) -> int:
    """apt's figure for an installation with Recommends."""
    plan = root.run(f"apt-get install --assume-no --install-recommends {packages}", check=False).stdout
    figure = re.search(r"After this operation, (\d+) MB of additional", plan)
    assert figure, plan
    return int(figure[1])


def recommends(lab: scenarios.Lab) -> None:
    """With everything that they recommend, the packages add little to a default server."""
    root = lab.root("recommends")
    added = planned_megabytes(root, f"{SERVER} /packages/systole*.deb") - planned_megabytes(root, SERVER)
    print(f"The packages add {added} MB to a default Debian {lab.debian} server.")
    assert added < MOST_ADDED_MB, f"the packages add {MOST_ADDED_MB} MB or more"


def missing(lab: scenarios.Lab) -> None:
    """The commands name the packages that an installation does not bring along."""
    with rack.new_rack(lab, 3, "sbd") as site, site.shared_disk("/dev/shared"):
        first, second, _ = site.nodes
        expect_exit(first, f"{CREATE} --tolerate 10s", 0)
        expect_exit(first, "systole fence add apc_snmp node1=10.99.9.3 --yes", 1, "fence-agents-apc-snmp")
        expect_exit(first, "systole fence add witness 10.99.9.3 --yes", 1, "needs the package etcd-server")
        second.run("rm /usr/sbin/fence_netns")
        expect_exit(first, FENCE, 3, "node2", "install the package fence-agents")
        first.run("cp /usr/sbin/fence_netns /usr/sbin/fence_sbd")
        expect_exit(first, f"systole fence add sbd /dev/shared watchdog=/dev/null {FORCED}", 3,
                    "node2: the agent", "fence-agents-sbd")


def install_with_fence_agents(lab: scenarios.Lab, root: roots.Root, packages: str) -> None:
    """Only a recommendation holds the fence agents afterwards. The gigabytes that they recommend in turn are left out."""
    agents = "fence-agents" if lab.debian == "12" else "fence-agents fence-agents-ipmilan"
    root.install(packages, agents)
    root.run(f"apt-mark auto {agents}")


def expect_fence_agents_kept(system: roots.Root | machines.Machine) -> None:
    """With apt's default, and with the setting of many images."""
    for keeps_suggestions in ("true", "false"):
        system.run(f"apt-get autoremove -y -q -o APT::AutoRemove::SuggestsImportant={keeps_suggestions}")
        assert "<resource-agent" in system.output("fence_ipmilan --action metadata")


def autoremove(lab: scenarios.Lab) -> None:
    """The fence agents that Pacemaker has brought stay after the switch."""
    root = lab.root("autoremove")
    install_with_fence_agents(lab, root, "pacemaker pacemaker-cli-utils")
    root.install("--autoremove /packages/systole*.deb")
    scenarios.expect(root.state("pacemaker"), "config-files", "Pacemaker after the switch")
    expect_fence_agents_kept(root)


def upgrade_while_monitoring(node: machines.Machine) -> None:
    """No monitor and no call of a tool fails, and the new supervisor adopts the old daemons."""
    daemons = "pidof pacemaker-controld pacemaker-execd pacemaker-fenced"
    before = node.output(daemons)
    scenarios.expect(len(before.split()), 3, "the number of daemons")
    node.run("rm -f /root/answers && systemd-run --unit caller sh /root/caller")
    node.run("apt-get install -y -q --no-install-recommends --reinstall /next/*.deb")
    node.run("systemctl stop caller")
    scenarios.expect(node.output("sort -u /root/answers"), "node1 false", "the answers of the tools")
    supervisor = node.main_pid("pacemaker")
    node.run(f"kill -KILL {supervisor}")
    machines.wait_until(lambda: node.main_pid("pacemaker") not in (0, supervisor), 60, "pacemakerd runs again")
    node.run("systemctl start pacemaker")
    scenarios.expect(node.output(daemons), before, "the daemons after the upgrade")
    founding.expect_status(node, "address.*Started node1")
    scenarios.expect(node.output("crm_failcount --query --quiet --resource address"), "0", "failed monitors")


def upgrade(lab: scenarios.Lab) -> None:
    """A running node gets these packages over those of release 0.6, and then over themselves."""
    assert RELEASE_6
    root = lab.root("upgrade")
    root.file("/earlier").mkdir()
    for package in pathlib.Path(RELEASE_6).glob("systole*.deb"):
        shutil.copy(package, root.file("/earlier"))
    for package in lab.packages:
        roots.newer(package, root.file("/next"))
    install_with_fence_agents(lab, root, "/earlier/*.deb systemd-sysv dbus")
    root.install("--download-only /next/*.deb")
    scenarios.configure_corosync(root)
    scenarios.load_configuration(root, ADDRESS)
    root.file("/root/caller").write_text(CALLER)
    with founding.booted([root]) as (node,):
        for _ in range(2):
            founding.expect_status(node, "address.*Started node1")
            upgrade_while_monitoring(node)
            node.run("systemctl restart pacemaker")
        expect_fence_agents_kept(node)


TESTS = {"size": size, "recommends": recommends, "missing": missing, "autoremove": autoremove,
         **({"upgrade": upgrade} if RELEASE_6 else {})}
