"""Machines without Corosync are nodes, too: our pacemaker-remoted runs on them, or Debian's, unmodified."""

import os
import unittest

from tests.harness import examples
from tests.harness import lab as labs
from tests.harness.cluster import SETTLE_SECONDS, ClusterTest, configuration, dummy
from tests.system.cluster.watched import primitive

FENCING = """
<primitive id="far-fencing" class="stonith" type="fence_netns">
  <instance_attributes id="far-fencing-params">
    <nvpair id="far-fencing-socket" name="socket" value="/run/power/socket"/>
    <nvpair id="far-fencing-hosts" name="pcmk_host_list" value="remote1"/>
  </instance_attributes>
</primitive>"""
PREFERENCE = '<rsc_location id="web-there" rsc="web" node="remote1" score="1000"/>'


def connection(name, address):
    return (f'<primitive id="{name}" class="ocf" provider="pacemaker" type="remote">'
            f'<instance_attributes id="{name}-params"><nvpair id="{name}-server" name="server" value="{address}"/>'
            f'</instance_attributes>'
            f'<operations><op id="{name}-monitor" name="monitor" interval="2s" timeout="10s"/></operations></primitive>')


class RemoteTest(ClusterTest):
    """A cluster whose service `web` runs on the remote node `self.far`."""

    def setUp(self):
        self.far = self.lab.node("remote1")
        for node in self.lab.nodes + self.lab.remotes:
            node.start()
        labs.wait_until(lambda: len([n for n in self.online() if n.startswith("node")]) == 3, 60, "all cluster nodes are online")
        self.load(configuration(FENCING + connection("remote1", self.far.address) + dummy("web"), PREFERENCE))
        self.wait_where("web", ["remote1"])
        self.settle()

    def node_kind(self, name):
        """What kind of node is online under that name, as crm_mon says; None if there is none."""
        state = self.monitor()
        nodes = [] if state is None else state.findall("nodes/node")
        return next((n.get("type") for n in nodes if n.get("name") == name and n.get("online") == "true"), None)

    def started_at(self):
        """When the service was started on the remote node: its state file is made then."""
        return self.far.run("stat", "-c", "%y", "/run/resource-agents/Dummy-web.state").stdout

    def peers_of_far(self):
        """Addresses and ports of those who are connected to its pacemaker-remoted."""
        return set(self.far.run("sh", "-c", "ss -Htn state established sport = :3121 | awk '{ print $4 }'").stdout.split())

    def holder(self):
        places = self.where("remote1", self.running()[-1])
        return self.lab.node(places[0]) if places else None

    def change(self, *command):
        self.running()[0].run(*command)
        self.settle()

    def failures(self):
        return [failure.attrib for failure in self.monitor().findall("failures/failure")]


class EitherDaemonMixin:
    """The tests that both daemons must pass. The guest is remote2."""

    def test_it_runs_services_and_is_shown_as_remote(self):
        self.assertEqual(self.node_kind("remote1"), "remote")
        examples.follow("remote-nodes.md#status", lambda command: self.running()[0].run(command, check=False).stdout)
        self.running()[0].run("crm_standby", "--node", "remote1", "--update", "on")
        labs.wait_until(lambda: self.where("web") not in (None, [], ["remote1"]), SETTLE_SECONDS, "the service left the node in standby")

    def test_another_node_takes_the_connection_over_and_the_service_goes_on(self):
        before = self.started_at()
        fenced = len(self.fence_events("remote1"))
        holder = self.holder()
        holder.kill()
        labs.wait_until(lambda: self.holder() not in (None, holder), SETTLE_SECONDS, "another node holds the connection")
        self.wait_where("web", ["remote1"])
        self.assertEqual(self.started_at(), before)
        self.assertEqual(len(self.fence_events("remote1")), fenced)

    def test_a_controller_that_is_started_anew_connects_again_and_the_service_goes_on(self):
        before = self.started_at()
        peers = self.peers_of_far()
        holder = self.holder()
        holder.run("kill", "-9", *holder.pids("pacemaker-controld"))
        labs.wait_until(lambda: self.peers_of_far() - peers, SETTLE_SECONDS, "the remote node is connected again")
        labs.wait_until(lambda: self.node_kind("remote1") == "remote", SETTLE_SECONDS, "it is online")
        self.wait_where("web", ["remote1"])
        self.assertEqual(self.started_at(), before)

    def test_a_service_whose_stop_is_lost_with_the_holder_never_runs_twice(self):
        slow = dummy("slow", "ocf:pacemaker:Dummy").replace(
            "<operations>", '<instance_attributes id="slow-params"><nvpair id="slow-sleep" name="op_sleep" value="2"/>'
            '</instance_attributes><operations>')
        there = '<rsc_location id="slow-there" rsc="slow" node="{}" score="INFINITY"/>'
        connected = FENCING + connection("remote1", self.far.address)
        self.load(configuration(connected + slow, there.format("remote1")))
        self.wait_where("slow", ["remote1"])
        self.settle()
        fenced = len(self.fence_events("remote1"))
        holder = self.holder()
        target = next(node for node in self.lab.nodes if node is not holder)
        self.load(configuration(connected + slow, there.format(target.name)))
        running = "test -e /run/Dummy-slow.state"
        labs.wait_until(lambda: self.far.run("pgrep", "-f", "pacemaker/Dummy stop", check=False).returncode == 0, SETTLE_SECONDS,
                        "the stop is under way")
        holder.kill()
        both = []

        def moved():
            places = [node.name for node in (target, self.far) if node.run(running, check=False).returncode == 0]
            both.extend([places] if len(places) > 1 else [])
            return places == [target.name]

        labs.wait_until(moved, SETTLE_SECONDS, "the service has moved")
        self.assertEqual(both, [])
        self.assertEqual(len(self.fence_events("remote1")), fenced)

    def test_a_guest_is_a_node_as_long_as_its_machine_runs(self):
        address = self.lab.node("remote2").address
        machine = dummy("machine", meta=(("remote-node", "guest"), ("remote-addr", address)))
        inside = '<rsc_location id="web-inside" rsc="web" node="guest" score="1000"/>'
        self.load(configuration(machine + dummy("web"), inside))
        self.wait_where("web", ["guest"])
        self.assertEqual(self.node_kind("guest"), "remote")
        self.running()[0].run("crm_resource", "--resource", "machine", "--meta", "--set-parameter", "target-role",
                              "--parameter-value", "Stopped")
        labs.wait_until(lambda: self.where("machine") == [] and self.node_kind("guest") is None, SETTLE_SECONDS,
                        "the guest ended with its machine")
        labs.wait_until(lambda: self.where("web") not in (None, [], ["guest"]), SETTLE_SECONDS, "the service runs elsewhere")

    def test_it_is_fenced_when_it_is_lost_and_comes_back(self):
        fenced = len(self.fence_events("remote1"))
        self.far.kill()
        labs.wait_until(lambda: len(self.fence_events("remote1")) > fenced, SETTLE_SECONDS, "the lost remote node is fenced")
        # Until the DC has recorded the fencing, the status still has the service there.
        self.settle()
        self.wait_where("web", ["remote1"])
        self.assertEqual(self.node_kind("remote1"), "remote")

    def replace_daemon(self):
        """Kills the daemon so that the next one knows nothing."""
        self.far.run("rm", "-rf", "/run/systole-remote")
        self.far.run("kill", "-9", *self.far.pids("pacemaker-remoted"))

    def test_a_connection_outlasts_a_change_that_it_can_reload(self):
        before = self.started_at(), self.peers_of_far()
        self.change("crm_resource", "--resource", "remote1", "--set-parameter", "reconnect_interval", "--parameter-value", "60")
        self.assertEqual((self.started_at(), self.peers_of_far()), before)

    def test_a_monitor_there_gets_changed_parameters(self):
        self.change("cibadmin", "--modify", "--xml-text",
                    '<op id="web-monitor"><instance_attributes id="traced"><nvpair id="trace" name="trace_ra" value="1"/>'
                    '<nvpair id="trace-dir" name="trace_dir" value="/srv/trace"/></instance_attributes></op>')
        labs.wait_until((self.far.directory / "srv/trace").exists, SETTLE_SECONDS, "the monitor writes its trace")

    def lose_in_maintenance(self, lose):
        self.change("crm_attribute", "--name", "maintenance-mode", "--update", "true")
        lose()
        labs.wait_until(lambda: self.where("remote1") == [], SETTLE_SECONDS, "the connection has ended")
        self.running()[0].run("crm_attribute", "--name", "maintenance-mode", "--delete")

    def test_its_daemon_is_restarted_in_maintenance_and_the_service_goes_on(self):
        before = self.started_at(), len(self.fence_events("remote1"))
        self.lose_in_maintenance(self.replace_daemon)
        self.settle()
        self.assertEqual(self.node_kind("remote1"), "remote")
        self.assertEqual((self.started_at(), len(self.fence_events("remote1"))), before)

    def test_its_service_is_looked_for_after_such_a_restart_though_nothing_else_is(self):
        self.change("cibadmin", "--modify", "--xml-text", '<rsc_location id="web-there" resource-discovery="never"/>')

        def restart():
            self.replace_daemon()
            self.running()[0].run("cibadmin", "--modify", "--xml-text", '<rsc_location id="web-there" score="-1000"/>')

        self.lose_in_maintenance(restart)
        labs.wait_until(lambda: self.where("web") not in (None, [], ["remote1"]), SETTLE_SECONDS, "the service runs elsewhere")
        self.far.run("test ! -e /run/resource-agents/Dummy-web.state")

    def test_cut_off_in_maintenance_it_is_fenced_before_its_service_starts_elsewhere(self):
        self.change("cibadmin", "--modify", "--xml-text", '<primitive id="remote1"><operations>'
                    '<op id="remote1-start" name="start" interval="0" timeout="3s"/></operations></primitive>')
        fenced = len(self.fence_events("remote1"))

        def cut_off():
            self.far.run("sh", "-c", "echo another >/srv/other && mount --bind /srv/other /srv/authkey")
            self.far.run("kill", "-9", *self.far.pids("pacemaker-remoted"))
            self.running()[0].run("crm_resource", "--resource", "web", "--ban", "--node", "remote1")

        self.lose_in_maintenance(cut_off)
        running = "test -e /run/resource-agents/Dummy-web.state"
        labs.wait_until(lambda: any(node.run(running, check=False).returncode == 0 for node in self.lab.nodes), SETTLE_SECONDS,
                        "the service runs elsewhere")
        self.assertGreater(len(self.fence_events("remote1")), fenced)
        # The machine can need longer to boot than the short timeout allows.
        self.change("cibadmin", "--delete", "--xml-text", '<op id="remote1-start"/>')
        self.change("crm_resource", "--cleanup")
        labs.wait_until(lambda: self.node_kind("remote1") == "remote", SETTLE_SECONDS, "the node is back")

    def test_its_own_tools_reach_the_cluster(self):
        self.assertEqual(self.far.run("crm_node", "--name").stdout.strip(), "remote1")
        self.far.run("attrd_updater", "--name", "colour", "--update", "red")
        self.far.run("env", "OCF_RESOURCE_INSTANCE=web", "crm_attribute", "--promotion", "--update", "7")
        for node in self.running():
            for name, value in (("colour", "red"), ("master-web", "7")):
                node.wait_for_output(value, "crm_attribute", "--node", "remote1", "--lifetime", "reboot", "--name", name,
                                     "--query", "--quiet")
        status = self.far.run("cibadmin", "--query", "--scope", "status").stdout
        self.assertIn('id="status-remote1-master-web"', status)
        self.assertIn("remote1", self.far.run("crm_mon", "--one-shot").stdout)


class RemoteNodes(EitherDaemonMixin, RemoteTest):
    """Our daemon on the remote node, and Debian's in the guest."""

    lab_options = {"remotes": 2, "debian_remotes": ["remote2"]}

    def test_a_crash_of_the_daemon_loses_neither_a_start_nor_a_watch(self):
        self.change("crm_resource", "--cleanup")
        before = self.started_at(), len(self.fence_events("remote1"))
        self.far.install("service", "#!/bin/sh\necho started >>/srv/starts\nexec sleep infinity\n")
        starts = self.far.directory / "srv/starts"
        service = primitive("service", "ocf:heartbeat:anything", {"binfile": "/srv/service", "pidfile": "/run/service.pid"})
        slow = primitive("slow", "ocf:pacemaker:Dummy", {"op_sleep": 1}).replace('interval="1h"', 'interval="1h" enabled="false"')
        there = "".join(f'<rsc_location id="{name}-there" rsc="{name}" node="remote1" score="INFINITY"/>'
                        for name in ("service", "slow"))
        order = '<rsc_order id="service-first" first="service" then="slow" kind="Optional"/>'
        self.load(configuration(FENCING + connection("remote1", self.far.address) + dummy("web") + service + slow,
                                PREFERENCE + there + order))
        self.far.run("until pgrep -f 'pacemaker/Dummy [s]tart'; do sleep 0.05; done")
        self.far.run("kill", "-9", *self.far.pids("pacemaker-remoted"))
        self.wait_where("slow", ["remote1"])
        self.settle()
        self.assertEqual(self.failures(), [])
        self.assertEqual(starts.read_text().split(), ["started"])
        self.assertEqual(self.far.run("crm_node", "--name").stdout.strip(), "remote1")
        # Its monitor is hourly, so only a watch notices this.
        self.far.run("kill -9 $(cat /run/service.pid)")
        labs.wait_until(lambda: len(starts.read_text().split()) == 2, SETTLE_SECONDS, "the killed service is restarted")
        self.assertEqual((self.started_at(), len(self.fence_events("remote1"))), before)

    def test_its_daemon_stops_only_after_the_service_has_moved(self):
        fenced = len(self.fence_events("remote1"))
        self.far.run("kill", *self.far.pids("pacemaker-remoted"))
        labs.wait_until(lambda: not self.far.pids("pacemaker-remoted"), SETTLE_SECONDS, "the daemon has ended")
        self.far.run("test ! -e /run/resource-agents/Dummy-web.state")
        labs.wait_until(lambda: self.where("web") not in (None, [], ["remote1"]), SETTLE_SECONDS, "the service runs elsewhere")
        self.far.kill()
        self.far.start()
        self.change("crm_attribute", "--name", "stonith-timeout", "--update", "61s")
        self.wait_where("web", ["remote1"])
        self.assertEqual(len(self.fence_events("remote1")), fenced)


@unittest.skipUnless(os.environ.get("LAB_LONG"), "repeats the tests with the other daemon: ./dev test --long")
class DebiansRemoteNodes(EitherDaemonMixin, RemoteTest):
    """Debian's daemon on the remote node, and ours in the guest."""

    lab_options = {"remotes": 2, "debian_remotes": ["remote1"]}
