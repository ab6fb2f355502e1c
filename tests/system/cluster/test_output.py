"""What the tools say of a running cluster in XML and JSON."""

import json
from xml.etree import ElementTree

from tests.harness.cluster import ClusterTest

# A command, the path to an element of its answer, and attributes that it has.
ANSWERS = (
    ("crm_node --name", "node-info", {"nodeid": "1", "uname": "node1"}),
    ("crm_node --name-for-id 2", "node-info", {"nodeid": "2", "uname": "node2"}),
    ("crm_node --quorum", "cluster-info", {"quorum": "true"}),
    ("crm_node --list", "nodes/node", {"id": "1", "name": "node1", "state": "member"}),
    ("crm_node --name-for-id 9", "status", {"code": "68"}),
    ("crm_mon", "summary/nodes_configured", {"number": "3"}),
    ("crmadmin --pacemakerd", "pacemakerd", {"state": "running"}),
    ("crm_attribute --name cluster-infrastructure", "attribute", {"value": "corosync"}),
    ("crm_resource --locate --resource nothing", "status", {"code": "105"}),
    ("stonith_admin --history node2", "list", {"count": "0"}),
)


class StructuredOutput(ClusterTest):

    def test_xml_and_json_say_the_same(self):
        for command, path, attributes in ANSWERS:
            with self.subTest(command):
                as_xml, as_json = (self.lab.nodes[0].run(f"{command} --output-as {form}", check=False).stdout
                                   for form in ("xml", "json"))
                element = json.loads(as_json)["pacemaker-result"]
                for name in path.split("/"):
                    element = element[name][0]
                for found in (element, ElementTree.fromstring(as_xml).find(path)):
                    self.assertEqual({name: found.get(name) for name in attributes}, attributes)
