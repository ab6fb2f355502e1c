"""Units that another tool has made resources, without any of Systole's commands."""

from tests.harness import rack
from tests.harness import systemd_machine as machines
from tests.system.package import engines, founding, scenarios
from tests.system.package.cluster_commands import FORCED, expect_exit
from tests.system.package.habits import APP, expect_running
from tests.system.package.services import ADD, write_units

UNITS = {"app.service": APP, "app.socket": "[Socket]\nListenStream=7777\n[Install]\nWantedBy=sockets.target\n",
         "watched.service": APP, "slow.service": f"[Service]\nExecStop=/bin/sleep 6\nTimeoutStopSec=40\n{APP}"}
RESOURCES = """<resources>
  <template id="kind" class="systemd" type="app"/>
  <primitive id="app" template="kind"><operations><op id="app-monitor" name="monitor" interval="10s"/></operations></primitive>
  <primitive id="slow" class="systemd" type="slow">
    <operations><op id="slow-stop" name="stop" interval="0" timeout="2s"/></operations></primitive>
  <primitive id="watched" class="systemd" type="watched">
    <meta_attributes id="meta"><nvpair id="pair" name="is-managed" value="false"/></meta_attributes></primitive>
</resources>"""


def await_condition(site: rack.Rack, unit: str, is_wanted: bool = True) -> None:
    """Waits until systemd has read the start condition on all nodes, or has dropped it."""
    def count(node: machines.Machine) -> int:
        return node.output(f"systemctl show --property DropInPaths {unit}").count("systole-guard")

    machines.wait_until(lambda: all(count(node) == 2 * is_wanted for node in site.nodes), 90, f"the start condition of {unit}")


def added_as_xml(site: rack.Rack) -> None:
    """The unit and its socket are enabled, and a later drop-in resets its conditions. The standby boots without starting it."""
    first, second = site.nodes
    for node in site.nodes:
        engines.write(node.root, "/etc/systemd/system/app.service.d/override.conf", "[Unit]\nConditionPathExists=\n")
        node.run("systemctl enable app app.socket watched && systemctl start app.socket")
    first.run(f"systemctl start app && cibadmin --modify --allow-create --scope resources --xml-text '{RESOURCES}'")
    first.run("crm_attribute --type rsc_defaults --name resource-stickiness --update 100")
    await_condition(site, "app")
    engines.settle(first)
    first.run(f"systole move app node1 {FORCED}")
    process = first.main_pid("app")
    second.run("systemctl restart app")
    expect_running(site, "app", 1)
    second.run("systemctl stop pacemaker corosync")
    site.pull_plug(second)
    site.boot(second)
    site.plug_in(second)
    founding.expect_status(first, "Online: . node1 node2")
    engines.settle(first)
    scenarios.expect(second.output("systemctl show -P ExecMainStartTimestampMonotonic app"), "0", "the start on the standby")
    scenarios.expect(first.main_pid("app"), process, "the process on the serving node")
    # Nobody else would start a unit that the cluster only watches.
    expect_running(site, "watched", 2)


def socket_follows(site: rack.Rack) -> None:
    """A client waits at the socket, which would start the unit again during its stop."""
    first = site.nodes[0]
    for active, standby in (site.nodes[::-1], site.nodes):
        standby.run("bash -c 'echo >/dev/tcp/127.0.0.1/7777'")
        expect_exit(first, f"systole move app node{active.number} {FORCED}", 0)
        expect_running(site, "app", active.number)
        expect_exit(standby, "systemctl is-active app app.socket", 3)


def short_timeout(site: rack.Rack) -> None:
    """The stop takes longer than the resource's timeout, but not than the unit's."""
    first = site.nodes[0]
    machines.wait_until(lambda: first.output("cibadmin --query --scope status").count("slow.service,") == 2, 90, "the limits")
    first.run("crm_resource --resource slow --meta --set-parameter target-role --parameter-value Stopped")
    engines.settle(first)
    expect_running(site, "slow")
    assert "Failed" not in first.output("crm_mon -1")


def repaired_and_deleted(site: rack.Rack) -> None:
    """A lost file comes back, and nothing stays after the resource."""
    first, second = site.nodes
    second.run("rm /etc/systemd/system*/app.service.d/*guard* && systemctl daemon-reload")
    await_condition(site, "app")
    first.run("crm_resource --resource app --clear")
    for name in ("app", "slow", "watched"):
        first.run(f"crm_resource --delete --resource {name} --resource-type primitive")
    await_condition(site, "app", is_wanted=False)
    engines.settle(first)
    for node in site.nodes:
        scenarios.expect(node.output("find /etc/systemd -name '*systole-guard-1*' -o -name 'zzz-systole*'"), "", "the files")
        node.run("systemctl start app")
    expect_running(site, "app", 1, 2)


def needed_units(site: rack.Rack) -> None:
    """The commands need sshd on every node."""
    first = site.nodes[0]
    for words in ("--unit ssh", "--unit sshd.service", "--unit ssh.socket", "--unit dbus"):
        expect_exit(first, f"{ADD} sftp {words} --force", 1, "cannot be one of its services")


def keep_conditions(lab: scenarios.Lab) -> None:
    """Each part begins where the one before has ended."""
    with rack.new_rack(lab, 2, "procps") as site:
        write_units(site, UNITS)
        engines.create_cluster(site)
        for part in (needed_units, added_as_xml, socket_follows, short_timeout, repaired_and_deleted):
            part(site)
        scenarios.expect(site.cuts, [], "the nodes that were fenced")
