"""The DC logs a value that is not read as it is written."""

from tests.harness import lab as labs
from tests.harness.cluster import ClusterTest, configuration, dummy


class MisreadValues(ClusterTest):
    """A cluster with a monitor whose interval lacks its second unit."""

    def test_the_value_is_logged_once(self):
        self.load(configuration(dummy("web", interval="1h30")))
        labs.wait_until(lambda: self.where("web"), 30, "web runs")
        self.lab.nodes[0].run("crm_resource", "--resource", "web", "--meta", "-p", "target-role", "-v", "Stopped")
        labs.wait_until(lambda: not self.where("web"), 30, "web is stopped")
        logs = "".join(node.log() for node in self.lab.nodes)
        self.assertEqual(logs.count("interval '1h30' is read as 1h"), 1)
