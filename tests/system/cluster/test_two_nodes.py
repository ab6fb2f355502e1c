"""Two nodes with Corosync's defaults: two_node, which implies wait_for_all."""

from tests.harness.operated import OperatedTest

NEEDS_ATTRIBUTE = ('<rsc_location id="needs" rsc="service"><rule id="needs-rule" score="-INFINITY">'
                   '<expression id="needs-link" attribute="link" operation="not_defined"/></rule></rsc_location>')
CIB_DIRECTORY = "/var/lib/pacemaker/cib"


class TwoNodes(OperatedTest):
    """What an operator of the most common cluster runs into."""

    lab_options = {"count": 2, "quorum": "    two_node: 1\n"}

    def change_while_node2_is_away(self):
        """Leaves both nodes off; only node1 has the resource "added"."""
        node1, node2 = self.lab.nodes
        self.form()
        node2.stop_manager()
        self.assertEqual(node1.add("added"), "", "Corosync has quorum, so there is no warning")
        node1.kill()
        node2.kill()

    def test_a_node_without_its_manager_is_pending_and_its_changes_win_later(self):
        """The stale node's manager starts first."""
        node1, node2 = self.lab.nodes
        self.change_while_node2_is_away()
        node1.boot(manager=False)
        plans = node2.log().count("transition ")
        node2.boot()
        self.until(lambda: self.node_status("node1", node2).get("pending") == "true", "node1 is pending")
        self.until(lambda: node2.log().count("transition ") > plans, "node2 has stopped waiting for node1")
        self.until(lambda: "S_IDLE" in node2.run("crmadmin", "--status", "node2").stdout, "node2 has done all it can")
        self.assertTrue(node1.is_on())
        self.assertEqual(self.where("service", node2), [], "it might be running on node1")
        node1.start_manager()
        self.wait_for_coordinator()
        self.settle()
        self.assert_nothing_lost({"service", "added"})

    def test_changes_win_against_a_stale_node_that_was_unblocked_twice(self):
        """The stale node boots alone, fences the other and runs the service, more than once."""
        node1, node2 = self.lab.nodes
        self.change_while_node2_is_away()
        for _ in range(2):
            node2.kill()
            node2.boot()
            node2.run("corosync-cmapctl", "-s", "quorum.cancel_wait_for_all", "u8", "1")
            self.wait_where("service", ["node2"])
        node1.boot()
        self.wait_for_coordinator()
        self.settle()
        self.assert_nothing_lost({"service", "added"})

    def test_a_refresh_keeps_the_service_of_a_node_that_was_stopped_in_maintenance(self):
        """Without its record, the service would start on the other node too."""
        self.form()
        [name] = self.where("service", self.lab.nodes[0])
        stopped, other = sorted(self.lab.nodes, key=lambda node: node.name != name)
        other.run("crm_attribute", "--node", name, "--name", "maintenance", "--update", "on")
        self.settle()
        stopped.stop_manager()
        for scope in (("--resource", "service"), ("--node", name)):
            self.assertIn("service may still run there", other.run("crm_resource", "--refresh", *scope).stdout)
        self.settle()
        state = "/run/resource-agents/Dummy-service.state"
        self.assertEqual([node.run("test", "-e", state, check=False).returncode for node in (stopped, other)], [0, 1])

    def test_unblocking_the_quorum_does_not_crash_corosync(self):
        """Corosync reads freed memory if a client tracks the key that `pcs quorum unblock` sets."""
        node1, node2 = self.lab.nodes
        # The C library overwrites all freed memory, so that such a read always crashes.
        node1.corosync_tunables = "glibc.malloc.tcache_count=0:glibc.malloc.perturb=165"
        node1.boot()
        self.until(lambda: "all daemons are ready" in node1.log(), "the daemons follow Corosync")
        node1.run("corosync-cmapctl", "-s", "quorum.cancel_wait_for_all", "u8", "1")
        self.until(lambda: node1.run("crm_node", "--quorum").stdout.strip() == "1", "node1 has quorum")
        self.assertFalse(node2.is_on())
        self.assertNotIn("Corosync is gone", node1.log())

    def test_the_loser_of_a_fence_race_is_saved_alerted_and_shown(self):
        """Both nodes acknowledge a change while they cannot reach each other."""
        node1, node2 = self.lab.nodes
        self.form()
        # Only node1 can fence, and only once both changes are made.
        node1.run("crm_attribute", "--name", "stonith-enabled", "--update", "false")
        node1.run("crm_attribute", "--name", "maintenance-mode", "--update", "true")
        node2.link(False)
        for node, other in ((node1, "node2"), (node2, "node1")):
            self.until(lambda n=node, o=other: self.node_status(o, n).get("online") == "false", f"{node.name} is alone")
            self.assertEqual(node.add(f"from-{node.name}"), "")
        node1.run("stonith_admin", "--fence", "node2")
        self.until(lambda: not node2.is_on(), "node2 is off")
        node2.kill()
        node2.boot()
        self.wait_for_coordinator()

        self.until(lambda: self.warnings(node1) == [("conflict", "node2")], "crm_mon shows the conflict")
        self.assertEqual(node2.resources(), {"service", "from-node1"})
        [saved] = node2.conflict_files()
        self.assertIn('id="from-node2"', saved.read_text())
        self.assertIn(saved.name, node1.run("crm_mon", "-1").stdout)
        self.assertIn(saved.name, node2.log())
        self.until(lambda: "configuration conflict node2" in node2.alerts(), "the alert agent has run")
        node2.kill_controller()
        self.until(lambda: self.warnings(node1) == [("conflict", "node2")], "the conflict outlasts a restart")
        saved.unlink()
        self.until(lambda: not self.warnings(node1), "the conflict is dismissed")

    def test_changes_succeed_while_the_other_disk_is_full_or_hangs(self):
        """The reduced redundancy is reported until the disk works again."""
        node1, node2 = self.lab.nodes
        self.form()
        node2.run(f"mount -t tmpfs -o size=4k,uid=$(id -u hacluster) tmpfs {CIB_DIRECTORY} && "
                  f"head -c 4096 /dev/zero >{CIB_DIRECTORY}/filler")
        node1.add("while-full")
        self.until(lambda: self.warnings(node1) == [("disk_error", "node2")], "crm_mon shows the full disk")
        node2.run("umount", "--lazy", CIB_DIRECTORY)
        self.until(lambda: "configuration disk-recovered node2" in node2.alerts(), "the recovery is alerted")
        self.until(lambda: not self.warnings(node1), "the warning is gone")
        # Opening a pipe without a reader blocks, as a write to a dead disk does.
        node2.run("mkfifo", "-m", "666", f"{CIB_DIRECTORY}/systole-stamps.new")
        node1.add("while-hung")
        self.until(lambda: self.warnings(node1) == [("disk_error", "node2")], "crm_mon shows the hung disk")

    def test_killing_the_only_controller_fences_nobody_and_loses_nothing(self):
        """The other node was stopped cleanly and is still powered."""
        node1, node2 = self.lab.nodes
        self.form(constraints=NEEDS_ATTRIBUTE)
        node1.run("attrd_updater", "--name", "link", "--update", "up")
        self.wait_where("service", ["node1"])
        node2.stop_manager()
        node2.run("corosync-cfgtool", "-H", check=False)
        node1.run("crm_resource", "--fail", "--resource", "service", "--node", "node1")
        fail_count = ("crm_failcount", "--query", "--quiet", "--resource", "service")
        node1.wait_for_output("1", *fail_count)
        self.settle()
        started = node1.run("stat", "-c", "%i %y", "/run/resource-agents/Dummy-service.state").stdout

        for _ in range(2):
            node1.kill_controller()
            self.settle()
        self.assertEqual(self.node_status("node2", node1).get("unclean"), "false")
        self.assertTrue(node2.is_on())
        self.assertEqual(node1.run(*fail_count).stdout.strip(), "1")
        self.assertIn('value="up"', node1.run("attrd_updater", "--name", "link", "--query").stdout)
        self.assertEqual(node1.run("stat", "-c", "%i %y", "/run/resource-agents/Dummy-service.state").stdout, started)
