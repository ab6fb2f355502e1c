"""Nobody can switch a node off: Debian's sbd, unmodified, resets the nodes that are lost, and the others wait for that."""

import pathlib
import unittest

from tests.harness import examples
from tests.harness import lab as labs
from tests.harness.cluster import FENCING, ClusterTest, configuration, dummy

LOCATION = '<rsc_location id="l2" rsc="service" node="node2" score="50"/>'
SLOW_TO_STOP = """
<primitive id="slow" class="ocf" provider="heartbeat" type="Delay">
  <instance_attributes id="slow-params">
    <nvpair id="slow-start" name="startdelay" value="0"/>
    <nvpair id="slow-monitor" name="mondelay" value="0"/>
    <nvpair id="slow-stop" name="stopdelay" value="3"/>
  </instance_attributes>
</primitive>"""

# sbd runs without a watchdog device (-W twice) and resets the node itself, which ends its namespace of processes. The
# kernel's own trigger for resets would end this machine. sbd must not flush first: it would wait for the host's disks, and no
# device would end that wait.
MANAGER = """#!/bin/sh
set -e
if [ -e /proc/sysrq-trigger ]; then : >/srv/trigger; mount --bind /srv/trigger /proc/sysrq-trigger; fi
export SBD_WATCHDOG_TIMEOUT=5 SBD_TIMEOUT_ACTION=noflush,reboot
[ -e /run/sbd.pid ] || setsid /usr/sbin/sbd -W -W -R -P -n "$(hostname)" -p /run/sbd.pid watch </dev/null
exec pacemakerd
"""


class GuardedNode(labs.Node):

    def start(self):
        self.install("manager", MANAGER)
        super().start()


class GuardedLab(labs.Lab):
    node_class = GuardedNode


class Watchdog(ClusterTest):

    @classmethod
    def make_lab(cls):
        made = super().make_lab()
        return GuardedLab(made.name, made.stage, manager="/srv/manager")

    @classmethod
    def setUpClass(cls):
        if not pathlib.Path(cls.make_lab().stage, "usr/sbin/sbd").exists():
            raise unittest.SkipTest("sbd is not in the stage: ./dev deps fetches it")
        super().setUpClass()

    def setUp(self):
        for node in self.lab.nodes:
            node.start()
            node.link(True)
        self.wait_for_coordinator()
        # A node that loses quorum stops nothing: only its reset ends what it runs.
        options = [("stonith-watchdog-timeout", "10"), ("no-quorum-policy", "freeze")]
        self.load(configuration(dummy("service"), LOCATION, options).replace(FENCING, ""))
        self.wait_where("service", ["node2"])
        self.wait_until_watchdog_counts(True)

    def wait_until_watchdog_counts(self, counts):
        def listed():
            return "watchdog" in self.lab.node("node1").run("stonith_admin", "--list", "node2").stdout
        labs.wait_until(lambda: listed() == counts, 30, f"the watchdog {'counts' if counts else 'does not count'} for node2")

    def assert_has_been_reset(self, node):
        """The node can run nothing now. Its killed processes may take longer to disappear, if they wait for the host's disk."""
        with self.assertRaises(labs.LabError, msg=f"{node.name} still runs commands"):
            node.run("true")
        labs.wait_until(lambda: not node.is_on(), 60, f"the processes of {node.name} are gone")

    def test_the_watchdog_does_not_count_while_sbd_is_disconnected(self):
        node = self.lab.node("node2")
        # While the supervisor is paused, nothing replaces the controller.
        supervisor = node.pids("pacemakerd")[0]
        node.run("kill", "-STOP", supervisor)
        node.run("kill", "-KILL", node.pids("pacemaker-controld")[0])
        self.wait_until_watchdog_counts(False)
        node.run("kill", "-CONT", supervisor)
        self.wait_until_watchdog_counts(True)

    def test_the_watchdog_does_not_count_if_sbd_has_never_read_the_cib(self):
        node = self.lab.node("node2")
        self.addCleanup(node.kill)
        node.kill()
        node.install("manager", MANAGER.replace(" -P ", " -P -P ").replace("export ", "export SBD_SYNC_RESOURCE_STARTUP=no "))
        labs.Node.start(node)
        labs.wait_until(lambda: "watchdog" in node.run("stonith_admin", "--list-registered", check=False).stdout, 30,
                        "node2 has found its sbd")
        self.wait_until_watchdog_counts(False)

    def test_the_cluster_knows_that_sbd_is_there(self):
        node = self.lab.node("node1")
        node.wait_for_output("true", "crm_attribute", "--type", "crm_config", "--name", "have-watchdog", "--query", "--quiet")
        self.assertIn("watchdog", node.run("stonith_admin", "--list-registered").stdout)
        self.assertIn("watchdog", node.run("stonith_admin", "--list", "node2").stdout)
        examples.follow("fencing.md#test", lambda command: node.run(command).stdout, seconds=30)
        # The libraries of Debian 12's sbd cannot read the newest schema.
        is_old = b"libcrmcommon.so.34" in pathlib.Path(self.lab.stage, "usr/sbin/sbd").read_bytes()
        node.run("cibadmin", "--upgrade", "--force")
        self.assertIn(f'validate-with="pacemaker-{"3.9" if is_old else "4.0"}"', node.run("cibadmin", "--query").stdout)

    def test_services_of_a_node_without_power_start_elsewhere(self):
        self.lab.node("node2").kill()
        self.wait_for_move("service", ["node1", "node3"], 90)
        self.assertTrue(self.fence_events("node2"))

    def test_services_of_a_node_that_is_cut_off_start_elsewhere_once_it_has_ended(self):
        self.lab.node("node2").link(False)
        self.wait_for_move("service", ["node1", "node3"], 90)
        self.assert_has_been_reset(self.lab.node("node2"))

    def test_a_clean_shutdown_in_maintenance_mode_and_a_fatal_start_reset_nothing(self):
        node = self.lab.node("node2")
        self.addCleanup(node.kill)
        node.run("crm_attribute", "--name", "maintenance-mode", "--update", "true")
        self.settle()
        before = node.log().count("shutdown complete")
        node.run("pacemakerd", "--shutdown")
        labs.wait_until(lambda: not node.pids("pacemakerd"), 60, "the supervisor of node2 has exited")
        # sbd no longer watches the node, although its service runs.
        self.wait_until_watchdog_counts(False)
        # A controller that cannot join, like one with an incompatible protocol.
        node.install("pacemaker-controld", "#!/bin/sh\nexit 100\n")
        node.run("ln -sf /usr/lib/pacemaker/pacemaker-execd /usr/lib/pacemaker/pacemaker-fenced /srv")
        # The second start finds sbd still waiting for the CIB, and gets no ping from it.
        for _ in range(2):
            done = node.run("env", "SYSTOLE_DAEMON_DIR=/srv", "SBD_SYNC_RESOURCE_STARTUP=yes", "PCMK_logfacility=none",
                            "pacemakerd", check=False)
            self.assertEqual(done.returncode, 100, done.stdout)
        self.assertEqual(node.log().count("shutdown complete"), before + 3)
        node.run("test -e /run/resource-agents/Dummy-service.state")

    def test_a_second_sigterm_does_not_cut_the_shutdown_short(self):
        node = self.lab.node("node2")
        self.addCleanup(node.kill)
        node.run("cibadmin", "--create", "--scope", "resources", "--xml-text", SLOW_TO_STOP)
        node.run("crm_resource", "--resource", "slow", "--move", "--node", "node2")
        self.wait_where("slow", ["node2"])
        controller = node.pids("pacemaker-controld")[0]
        before = node.log().count("its resources are stopped")
        node.run("pacemakerd", "--shutdown")
        self.wait_for_move("service", ["node1", "node3"])
        node.run("kill", "-TERM", controller, check=False)
        labs.wait_until(lambda: not node.pids("pacemakerd"), 60, "the supervisor of node2 has exited")
        self.assertEqual(node.log().count("its resources are stopped"), before + 1)

    def test_a_shutdown_that_leaves_a_service_running_resets_the_node(self):
        node = self.lab.node("node2")
        before = node.log().count("shutdown complete")
        # The controller cannot be started again, so nothing stops the service.
        controller = node.pids("pacemaker-controld")[0]
        node.run("mount", "--bind", "/bin/false", "/usr/lib/pacemaker/pacemaker-controld")
        node.run("kill", "-KILL", controller)
        node.run("pacemakerd", "--shutdown", check=False)
        labs.wait_until(lambda: node.unshare_pid is None, 60, "node2 is reset")
        self.assertEqual(node.log().count("shutdown complete"), before)

    def test_a_live_node_resets_itself_when_it_is_to_be_fenced(self):
        self.lab.node("node1").run("stonith_admin", "--reboot", "node2", timeout=90)
        self.assert_has_been_reset(self.lab.node("node2"))
        self.wait_for_move("service", ["node1", "node3"], 90)
