"""Nodes start on a cib.xml that a later Pacemaker has written, or on one that they cannot use."""

import pathlib
import shutil

from tests.harness import lab as labs
from tests.harness.cluster import ClusterTest, configuration, dummy


def write_cib(node: labs.Node, feature_set: str, schema: str) -> pathlib.Path:
    """Replaces the stored configuration of a node that is off."""
    node.make_disk()
    folder = node.directory / "var-lib-pacemaker" / "cib"
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir()
    path = folder / "cib.xml"
    path.write_text(f'<cib crm_feature_set="{feature_set}" validate-with="{schema}" admin_epoch="0" epoch="9" num_updates="0">'
                    f'{configuration(dummy("service"), options=[("fencing-enabled", "true")])}</cib>')
    # The controller keeps the file as a backup by a hard link, which needs write access.
    path.chmod(0o666)
    return path


class LaterCib(ClusterTest):
    """All nodes start with the same file of Pacemaker 3.0.0."""

    @classmethod
    def setUpClass(cls) -> None:
        cls.lab = cls.make_lab()
        cls.addClassCleanup(cls.lab.destroy)
        cls.lab.create()
        for node in cls.lab.nodes:
            write_cib(node, "3.20.0", "pacemaker-4.0")
            node.start()
        cls.wait_for_coordinator()

    def test_a_cib_of_pacemaker_3_runs_and_keeps_its_versions(self) -> None:
        labs.wait_until(lambda: self.where("service"), 30, "the service runs")
        node = self.lab.node("node1")
        node.run("crm_attribute", "--name", "batch-limit", "--update", "7")
        for unusable in ('<cib crm_feature_set="3.21.0"/>', '<cib validate-with="pacemaker-9.0"/>'):
            self.assertNotEqual(node.run("cibadmin", "--modify", "--xml-text", unusable, check=False).returncode, 0)
        text = node.run("cibadmin", "--query").stdout
        for expected in ('crm_feature_set="3.20.0"', 'validate-with="pacemaker-4.0"', 'name="batch-limit"'):
            self.assertIn(expected, text)
        self.assertNotIn("status could not be updated", node.log())

    def test_an_attribute_update_waits_for_its_sync_point(self) -> None:
        node, stuck = self.lab.node("node1"), self.lab.node("node2")
        update = ("attrd_updater", "--name", "colour", "--update")
        node.run(*update, "red", "--wait=cluster")
        self.assertIn('value="red"', stuck.run("attrd_updater", "--name", "colour", "--query", "--node", "node1").stdout)
        controller = stuck.pids("pacemaker-controld")[0]
        stuck.run("kill", "-STOP", str(controller))
        try:
            node.run(*update, "green", "--wait=local")
            self.assertIn('value="green"', node.run("cibadmin", "--query", "--scope", "status").stdout)
            self.assertEqual(node.run("timeout", "1.5", *update, "blue", "--wait=cluster", check=False).returncode, 124)
        finally:
            stuck.run("kill", "-CONT", str(controller))
        self.assertNotEqual(node.run("attrd_updater", "--pattern", "(", "--delete", "--wait=local", check=False).returncode, 0)
        node.run("attrd_updater", "--pattern", "^col", "--delete", "--wait=cluster")
        self.assertNotIn('name="colour"', stuck.run("cibadmin", "--query").stdout)

    def test_an_attribute_can_be_a_capacity_of_the_node(self) -> None:
        node = self.lab.node("node1")
        node.run("attrd_updater", "--utilization", "--name", "cpu", "--update", "4", "--wait=local")
        self.assertIn("node1 capacity: cpu=4", node.run("crm_simulate", "--live-check", "--show-utilization").stdout)

    def test_crm_attribute_sets_a_transient_capacity_and_waits(self) -> None:
        node, other = self.lab.node("node2"), self.lab.node("node1")
        capacity = ("crm_attribute", "--node", "node2", "--lifetime", "reboot", "--utilization", "--name", "ram")
        node.run(*capacity, "--update", "8", "--wait=cluster")
        self.assertEqual(other.run(*capacity, "--query", "--quiet").stdout, "8\n")
        node.run(*capacity, "--delete", "--wait=cluster")
        self.assertEqual(other.run(*capacity, "--query", check=False).returncode, 105)

    def test_a_transient_capacity_and_an_attribute_can_have_one_name(self) -> None:
        node = self.lab.node("node2")
        attribute = ("crm_attribute", "--node", "node2", "--lifetime", "reboot", "--name", "disks")
        node.run(*attribute, "--utilization", "--update", "4")
        node.run(*attribute, "--update", "9", "--wait=local")
        self.assertEqual(node.run(*attribute, "--utilization", "--query", "--quiet").stdout, "4\n")
        self.assertEqual(node.run(*attribute, "--query", "--quiet").stdout, "9\n")

    def test_crm_mon_names_its_node_and_the_state_of_the_supervisor(self) -> None:
        status = self.lab.node("node2").run("crm_mon", "--output-as=xml").stdout
        self.assertRegex(status, '<last_update [^>]*origin="node2"')
        self.assertRegex(status, '<stack [^>]*pacemakerd-state="running"')

    def test_an_attribute_of_a_resource_is_set_and_deleted(self) -> None:
        node = self.lab.node("node2")
        node.run("cibadmin", "--create", "--scope", "resources", "--xml-text",
                 '<primitive id="described" class="ocf" provider="pacemaker" type="Dummy"/>')
        element = ("crm_resource", "--resource", "described", "--element")
        node.run(*element, "--set-parameter", "description", "--parameter-value", "text")
        self.assertEqual(node.run(*element, "--get-parameter", "description").stdout, "text\n")
        node.run(*element, "--delete-parameter", "description")
        self.assertIn("not found", node.run(*element, "--get-parameter", "description").stdout)

    def test_an_unknown_schema_keeps_the_node_out_and_its_file_unchanged(self) -> None:
        node = self.lab.node("node3")
        node.run("pacemakerd", "--shutdown")
        labs.wait_until(lambda: not node.pids("pacemakerd"), 60, "the supervisor of node3 has exited")
        node.kill()
        path = write_cib(node, "3.20.0", "pacemaker-9.0")
        text = path.read_text()
        node.start()
        labs.wait_until(lambda: "'pacemaker-9.0' is no known schema" in node.log(), 30, "node3 says why it stays out")
        labs.wait_until(lambda: not node.pids("pacemakerd"), 30, "the supervisor of node3 has exited")
        self.assertEqual(list(path.parent.iterdir()), [path])
        self.assertEqual(path.read_text(), text)
