"""Mirrors that the packages of release 0.6 have made go through a rolling upgrade."""

import os
import pathlib
import shutil
import uuid
from xml.etree import ElementTree

from tests.harness import lab as labs
from tests.harness.capture import capturing
from tests.harness.devices import witness
from tests.harness.uml.mirror_clients import Clients
from tests.harness.uml.mirror_site import DB, SECOND, SECONDS, YES
from tests.system.lab.mirror_test_case import MirrorTest, release_6_site

CHECK = "check --ignore single-link"
# The following are as `service add` of release 0.4 wrote them.
OLD_HANDLERS = 'fence-peer "/usr/lib/drbd/crm-fence-peer.sh";\\n        unfence-peer "/usr/lib/drbd/crm-unfence-peer.sh";'
OLD_PARAMETERS = {"drbd_resource": "db", "adjust_master_score": "0 0 1000 10000", "ignore_missing_notifications": "true",
                  "unfence_if_all_uptodate": "true"}
OLD_REPORTER = """<clone id="db-copies"><meta_attributes id="db-copies-meta">
<nvpair id="db-copies-retry" name="failure-policy" value="retry"/><nvpair id="db-copies-notify" name="notify" value="true"/>
</meta_attributes><primitive id="db-copy" class="ocf" provider="systole" type="mirror-state">
<instance_attributes id="db-copy-values"><nvpair id="db-copy-resource" name="resource" value="db"/></instance_attributes>
<operations><op id="db-copy-monitor" name="monitor" interval="10s"/></operations></primitive></clone>"""


class UpgradeTest(MirrorTest):
    """The client commits throughout."""

    has_witness = False

    @classmethod
    def setUpClass(cls):
        cls.site = cls.enterClassContext(release_6_site())
        for node in cls.site.nodes:
            node.use_plain_disks()
        if cls.has_witness:
            cls.site.add_witness()
        cls.site.set_up("--tolerate 6s")

    def install(self, node):
        """The steps of updates.md."""
        for package in pathlib.Path(os.environ["LAB_PACKAGES"]).glob("systole*.deb"):
            shutil.copy(package, node.directory)
        node.run("systemctl stop pacemaker && dpkg --install /lab/systole*.deb && sync && systemctl start pacemaker",
                 timeout=3 * SECONDS)

    def upgrade(self, node):
        """The node's services move meanwhile."""
        self.install(node)
        self.assert_whole()

    def swap_disks(self, node):
        """The node shuts down for that."""
        node.shut_down()
        node.swap_disks()
        node.start()
        self.assert_whole()


class UpgradeFrom6(UpgradeTest):
    """Two mirrors, so that each finds the other's copy under its name."""

    def test_every_row_survives_swapped_disks(self):
        """One node is upgraded with its services running, and one without."""
        self.site.add_second_mirror()
        second = self.enterContext(Clients(self.site, SECOND))
        second.wait_for_commits()
        self.upgrade(self.standby)
        self.swap_disks(self.standby)
        for node in self.site.nodes:
            self.systole(node, DB.add_command.removeprefix("systole "), "No changes")

        resyncs = self.primary.run("dmesg").stdout.count("Began resync")
        self.systole(self.primary, "maintenance on --yes")
        self.install(self.primary)
        labs.wait_until(lambda: "health" in self.primary.status(), SECONDS, "the node has joined", 2)
        self.systole(self.standby, "maintenance off --yes")
        labs.wait_until(lambda: len({node.ask("cat /etc/drbd.d/*") for node in self.site.nodes}) == 1, SECONDS,
                        "the nodes agree on the disks", 2)
        self.assert_whole()
        for node in self.site.nodes:
            labs.wait_until(lambda on=node: "al-extents" in on.ask("drbdsetup show db"), SECONDS, "the mirror has been tuned", 2)
        self.assertEqual(self.clients.restarts(), 0)
        self.assertEqual(self.primary.run("dmesg").stdout.count("Began resync"), resyncs)
        self.systole(self.primary, "config show --services | systole plan --prune -", "No changes")
        self.systole(self.primary, "mirror link db --yes", "Encrypting the mirror db")

        for node in self.site.nodes:
            node.kill()
        for node in self.site.nodes:
            node.swap_disks()
            node.start()
        self.assert_whole()
        for node in self.site.nodes:
            for mirror, clients in ((DB, self.clients), (SECOND, second)):
                self.site.place(node, mirror)
                clients.wait_for_commits()
                self.assertEqual(clients.lost(), set())


class UpgradeFrom6WithWitness(UpgradeTest):
    """The witness is the only fencing."""

    has_witness = True

    def pull_plug(self, node):
        """The other node must take over."""
        node.kill()
        labs.wait_until(lambda: not self.clients.is_served(), SECONDS, "the service is down", 1)
        self.clients.wait_for_commits()
        self.assertIn("holder=", node.peer.ask(witness.REPORT))
        node.start()
        self.assert_whole()

    def rows_on_network(self):
        """Inserts rows on the serving node, and returns how many of them crossed the clients' network."""
        mark = uuid.uuid4().hex
        # The command crosses the switch too, so it must not contain the row.
        sql = f"CREATE TABLE t{mark[:8]} AS SELECT '{mark[:16]}' || '{mark[16:]}' AS a FROM generate_series(1, 500); CHECKPOINT"
        with capturing(self.site) as frames:
            self.site.roles()[0].run("runuser", "-u", "postgres", "--", "psql", "--command", sql, timeout=SECONDS)
        self.assertGreater(len(frames), 500 * len(mark))
        return frames.count(mark.encode())

    def test_every_row_survives_a_pulled_plug_during_each_change(self):
        """The changes are the upgrade, the new settings and the encryption."""
        self.upgrade(self.standby)
        for node in (self.primary, self.standby):
            self.site.place(node)
            self.pull_plug(node)

        self.site.place(self.standby)
        self.install(self.primary)
        labs.wait_until(lambda: "c-plan-ahead" in self.primary.ask("drbdsetup show db"), SECONDS, "the tuning has begun", 0.1)
        self.primary.kill()
        self.clients.wait_for_commits()
        self.primary.start()
        self.assert_whole()

        self.assertGreater(self.rows_on_network(), 0)
        serving = self.site.roles()[0]
        serving.peer.run("systemd-run systole mirror link db --yes")
        labs.wait_until(lambda: "systole7789" in serving.ask("ip link"), SECONDS, "the encryption has begun", 0.1)
        self.pull_plug(serving)
        self.systole(serving, "mirror link db --yes")
        self.assertEqual(self.rows_on_network(), 0)
        self.pull_plug(self.site.roles()[0])
        self.assertEqual(self.rows_on_network(), 0)


class UpgradeOfUnconvertedMirror(UpgradeTest):
    """A cluster of release 0.6 still has a mirror of release 0.4, with LINBIT's agent."""

    def give_mirror_the_old_agent(self):
        """The service stops for that."""
        node = self.primary
        node.run("crm_attribute --name stop-all-resources --update true && crm_resource --wait", timeout=SECONDS)
        for each in self.site.nodes:
            each.run("sed", "-i", f"s|^ *fence-peer .*|        {OLD_HANDLERS}|", "/etc/drbd.d/db.res")
        resources = ElementTree.fromstring(node.ask("cibadmin --query --scope resources"))
        primitive = resources.find("clone/primitive[@id='db-drbd']")
        primitive.attrib.update(provider="linbit", type="drbd")
        primitive.find("instance_attributes")[:] = [ElementTree.Element("nvpair", id=f"db-{name}", name=name, value=value)
                                                    for name, value in OLD_PARAMETERS.items()]
        resources.append(ElementTree.fromstring(OLD_REPORTER))
        node.run("cibadmin", "--replace", "--scope", "resources", "--xml-text", ElementTree.tostring(resources, "unicode"))
        node.run("crm_attribute --name stop-all-resources --delete")
        self.assert_whole()

    def test_it_keeps_running_and_is_a_problem_until_its_conversion(self):
        """The converted mirror then fails over."""
        self.give_mirror_the_old_agent()
        for node in reversed(self.site.roles()):
            self.install(node)
            labs.wait_until(lambda on=node: self.site.is_whole() and
                            [each["kind"] for each in on.status().get("problems", [])] == ["mirror_can_lose_writes"],
                            SECONDS, lambda on=node: f"the mirror is the only problem: {on.ask('systole status')}", 3)
            self.clients.wait_for_commits()
        node = self.site.roles()[0]
        self.systole(node, "config show --services | systole plan --prune -", "No changes")
        self.systole(node, CHECK, "systole mirror convert db", code=2)
        resyncs = node.run("dmesg").stdout.count("Began resync")
        self.systole(node, f"mirror convert db {YES}")
        self.assert_whole()
        self.assertEqual(node.run("dmesg").stdout.count("Began resync"), resyncs)
        self.assertEqual(self.site.roles()[0], node)
        self.systole(node, CHECK, "0 errors, 0 warnings")
        self.systole(node, f"mirror convert db {YES}", "No changes")
        node.kill()
        self.assert_whole([node])
