"""With failure-policy=retry, a service that cannot run anywhere for a while returns without a cleanup."""

import json

from tests.harness import lab as labs
from tests.harness.cluster import ClusterTest
from tests.system.cluster.watched import primitive

SECONDS = 90


class Retry(ClusterTest):
    """The service can run only where the folder /run/backend exists."""

    lab_options = {"count": 2}

    def systole(self, arguments):
        """Runs a command on the first node, whatever its exit code."""
        return self.lab.nodes[0].run(f"systole {arguments}", check=False)

    def service(self):
        """The service in the status."""
        return json.loads(self.systole("status --output-as=json").stdout)["resources"][0]

    def streak(self):
        """The failures on the first node since the service last worked."""
        command = "crm_attribute --lifetime reboot --name 'last-failure-app#streak_0' --query --quiet --default 0"
        return int(self.lab.nodes[0].run(command).stdout)

    def test_service_returns_on_the_node_that_is_repaired(self):
        first, second = self.lab.nodes
        first.run("crm_attribute --name stonith-enabled --update false; mkdir /run/backend")
        app = primitive("app", "ocf:heartbeat:Dummy", {"state": "/run/backend/app"}, interval="500ms")
        first.run(f"cibadmin --create --scope resources --xml-text '{app}'")
        self.assertEqual(self.systole("start app --yes").returncode, 0)
        offer, = json.loads(self.systole("check --output-as=json").stdout)["suggestions"]
        first.run(offer.split("run: ")[1] + " --yes")
        self.assertNotIn("failure-policy", self.systole("check").stdout)

        first.run("rm -r /run/backend")
        labs.wait_until(lambda: self.streak() >= 2, SECONDS, "the first node is tried again")
        labs.wait_until(lambda: self.service()["next_attempt"], SECONDS, "the status has the next attempt")
        for command in ("status", "explain app"):
            labs.wait_until(lambda c=command: "app again in" in self.systole(c).stdout, SECONDS, f"{command} shows it")
        self.assertEqual(self.systole("start app --yes").returncode, 4)

        second.run("mkdir /run/backend")
        labs.wait_until(lambda: self.service()["state"] == "running", SECONDS, "the service runs")
        self.assertEqual(self.service()["nodes"], [second.name])
        labs.wait_until(lambda: "app was down" in self.systole("history").stdout, SECONDS, "the recovery is recorded")
        incidents = json.loads(self.systole("history --output-as=json").stdout)["incidents"]
        failures = [each["summary"] for each in incidents if "failed" in each["summary"]]
        self.assertEqual(failures, [incidents[-1]["summary"]])

    def test_check_names_a_clone_that_each_attempt_would_restart(self):
        def run(command):
            return self.lab.nodes[0].run(f"CIB_file=/srv/clones.xml {command}", check="systole" not in command).stdout
        run("cibadmin --empty >/srv/clones.xml")
        for name in ("base", "top"):
            member = primitive(name, "ocf:heartbeat:Dummy")
            run(f"cibadmin --create --scope resources --xml-text '<clone id=\"{name}-all\">{member}</clone>'")
        run("cibadmin --create --scope constraints --xml-text '<rsc_order id=\"o\" first=\"base-all\" then=\"top-all\"/>'")
        self.assertIn("Set interleave=true on top-all.", run("systole check -x /srv/clones.xml"))
        run("crm_resource --resource top-all --meta --set-parameter interleave --parameter-value true")
        self.assertNotIn("interleave", run("systole check -x /srv/clones.xml"))
