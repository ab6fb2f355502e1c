"""The command agents in a cluster, and the tester's environment beside the real executor's."""

from xml.sax.saxutils import quoteattr

from tests.harness.cluster import dummy
from tests.harness.operated import OperatedTest


def primitive(name, agent, **parameters):
    """XML of a primitive with parameters."""
    pairs = "".join(f'<nvpair id="{name}-{key}" name="{key}" value={quoteattr(value)}/>' for key, value in parameters.items())
    attributes = f'<instance_attributes id="{name}-p">{pairs}</instance_attributes>'
    return dummy(name, agent).replace("<operations>", attributes + "<operations>")


SERVICE = {"start_cmd": "env >/run/start.env; touch /run/up", "stop_cmd": "rm /run/up", "monitor_cmd": "test -e /run/up"}
HEALTH = primitive("health", "ocf:systole:check", command="test ! -e /run/sick", attribute="healthy")
NEEDS_HEALTH = ('<rsc_location id="needs" rsc="service"><rule id="rule" score="-INFINITY">'
                '<expression id="sick" attribute="healthy" operation="ne" value="1"/></rule></rsc_location>')


class AgentKitTest(OperatedTest):
    """A script resource that follows a check's attribute."""

    def test_script_follows_check(self):
        """The service is restarted after a failure, and leaves a node whose check fails."""
        self.form(primitive("service", "ocf:systole:script", **SERVICE) + f'<clone id="checks">{HEALTH}</clone>', NEEDS_HEALTH)
        first = self.until(lambda: next((node for node in self.lab.nodes if node.succeeds("test", "-e", "/run/up")), None),
                           "the service runs")
        first.run("rm /run/up")
        self.until(lambda: first.succeeds("test", "-e", "/run/up"), "the service is restarted")
        first.run("touch /run/sick")
        self.until(lambda: any(node.succeeds("test", "-e", "/run/up") for node in self.lab.nodes if node is not first),
                   "the service moves")
        self.assertFalse(first.succeeds("test", "-e", "/run/up"))

        def variables():
            lines = first.run("cat /run/start.env").stdout.splitlines()
            pairs = dict(line.split("=", 1) for line in lines if line.startswith(("OCF_", "HA_", "LC_ALL", "PCMK_service")))
            # These name the tester's folder, or depend on the node and the configured timeout.
            for name in "HA_LOGFILE", "HA_logfile", "OCF_RESKEY_CRM_meta_on_node_uuid", "OCF_RESKEY_CRM_meta_timeout":
                pairs[name] = name in pairs
            pairs.pop("HA_SBIN_DIR", None)
            return pairs

        real = variables()
        done = first.run("systole", "agent", "test", "--resource=service", "ocf:systole:script",
                         f"--env=PCMK_logfacility={real['HA_logfacility']}",
                         *(f"{name}={value}" for name, value in SERVICE.items()))
        self.assertIn("a cluster is running on this node", done.stdout)
        self.assertEqual(variables(), real)
