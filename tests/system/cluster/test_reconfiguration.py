"""A service whose configuration changes while it runs leaves nothing behind."""

import re

from tests.harness.cluster import ClusterTest, configuration


def address(ip):
    return ('<primitive id="address" class="ocf" provider="heartbeat" type="IPaddr2"><instance_attributes id="own">'
            f'<nvpair id="ip" name="ip" value="{ip}"/></instance_attributes></primitive>')


class Reconfiguration(ClusterTest):

    def change(self, resources):
        """Loads these resources and returns the service addresses that the nodes' kernels have then."""
        self.load(configuration(resources))
        self.settle()
        return re.findall(r"inet (10\.99\.0\.2\d\d)/", "".join(node.run("ip", "address").stdout for node in self.lab.nodes))

    def test_the_old_address_goes_when_it_is_changed_replaced_or_deleted(self):
        self.assertEqual(self.change(address("10.99.0.201")), ["10.99.0.201"])
        self.assertEqual(self.change(address("10.99.0.202")), ["10.99.0.202"])
        self.assertEqual(self.change('<primitive id="address" class="ocf" provider="heartbeat" type="Dummy"/>'), [])
        self.assertEqual(self.change(address("10.99.0.203")), ["10.99.0.203"])
        self.assertEqual(self.change(""), [])
        for node in self.lab.nodes:
            self.assertFalse(self.fence_events(node.name), "no stop has failed")
