"""What our commands do with the values and verdicts of an agent that replicates its own data."""

import json

from tests.harness import lab as labs
from tests.harness.cluster import SETTLE_SECONDS, ClusterTest, configuration

FORCED = "--yes --allow-interruption"
STATEFUL = """<clone id="db"><meta_attributes id="db-m"><nvpair id="db-p" name="promotable" value="true"/></meta_attributes>
<primitive id="state" class="ocf" provider="heartbeat" type="Stateful"/></clone>"""
AS_AGENT = "OCF_RESOURCE_INSTANCE=state OCF_RESOURCE_TYPE=Stateful crm_attribute"


class ReplicatingAgents(ClusterTest):
    """Two nodes with a promotable clone."""

    lab_options = {"count": 2}

    def setUp(self):
        self.node = self.lab.nodes[0]
        self.load(configuration(STATEFUL, count=2))
        self.settle()
        self.node.run(f"systole move db node1 {FORCED}")

    def write_as_agent(self, value):
        """As Redis and PAF do."""
        for place in ("--type crm_config --set-name replication --name primary", "--node node1 --lifetime forever --name score"):
            self.node.run(f"{AS_AGENT} {place} --update {value}")

    def test_an_old_file_reverts_only_the_values_of_an_administrator(self):
        """The file may be from before the agent's values, from `config show` or from cibadmin."""
        self.node.run("systole config show >/srv/before.xml")
        self.write_as_agent("old")
        self.node.run("systole config show >/srv/shown.xml && cibadmin --query >/srv/queried.xml")
        self.write_as_agent("new")
        for name in ("before", "shown", "queried"):
            self.node.run(f"crm_attribute --node node2 --name site --update north && systole apply {FORCED} /srv/{name}.xml")
            text = self.node.run("cibadmin --query --scope configuration").stdout
            self.assertEqual([text.count(f'value="{value}"') for value in ("old", "new", "north")], [0, 2, 0], name)

    def test_an_instance_that_its_agent_bars_is_no_standby(self):
        """The service is degraded, and --force does not promote the instance."""
        def problems():
            status = json.loads(self.node.run("systole status --output-as=json", check=False).stdout)
            return status["health"], [each["kind"] for each in status["problems"]]

        # A busy host impairs a node for 30 s.
        labs.wait_until(lambda: problems() == ("healthy", []), SETTLE_SECONDS, problems, 0.5)
        self.node.run("crm_attribute --node node2 --lifetime reboot --name master-state --update -1")
        labs.wait_until(lambda: problems() == ("degraded", ["no_standby"]), SETTLE_SECONDS, problems, 0.5)
        done = self.node.run(f"systole move db node2 --force {FORCED}", check=False)
        self.assertIn(done.returncode, (1, 3), done.stdout)
        self.assertIn("node1", self.node.run("crm_resource --resource db --locate | grep -E 'Master|Promoted'").stdout)
        self.node.run("crm_attribute --node node2 --lifetime reboot --name master-state --update 5")
        labs.wait_until(lambda: problems() == ("healthy", []), SETTLE_SECONDS, problems, 0.5)
