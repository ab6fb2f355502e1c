"""`systole dashboard --fleet` and its page, over four running clusters."""

import contextlib
import json
import os
import signal
import subprocess
import unittest

from tests.harness import browser as browsers
from tests.harness import lab as labs
from tests.harness.cluster import SETTLE_SECONDS, configuration, dummy
from tests.system.cluster.node_dashboard import NodeDashboard
from tests.system.cluster.test_dashboard_actions import SCHEMAS, VALIDATE

NAMES = {"shop": 2, "mail": 1, "files": 1, "hung": 1}
MANY = 200
CERTIFICATE = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=node -days 2 " \
              "-addext subjectAltName=IP:127.0.0.1 -keyout /srv/key.pem -out /srv/cert.pem"


@unittest.skipUnless(os.environ.get("LAB_LONG"), "a long test: set LAB_LONG=1")
class Fleet(unittest.TestCase):
    """All dashboards, the fleet's too, and the browser use the network of one node that never fails."""

    def setUp(self):
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        prefix = os.environ.get("LAB_NAME", "test")
        self.labs = {name: stack.enter_context(labs.Lab(f"{prefix}-{name}", os.environ["LAB_STAGE"], count=count, token=3000))
                     for name, count in NAMES.items()}
        for lab in self.labs.values():
            lab.start()
        for name, lab in self.labs.items():
            self.form(lab, NAMES[name])
        self.home = self.labs["mail"].nodes[0]

    @staticmethod
    def form(lab, count):
        """The service runs on the last node."""
        node = lab.nodes[0]
        labs.wait_until(lambda: node.run("crm_mon -1 | grep -q 'Online:.*node1' && crm_node --list | grep -c member",
                                         check=False).stdout.strip() == str(count), SETTLE_SECONDS, "the nodes are online")
        home = f'<rsc_location id="home" rsc="service" node="node{count}" score="100"/>'
        node.install("cib.xml", configuration(dummy("service"), home, [("stonith-action", "off")], count))
        node.run("cibadmin --replace --scope configuration --xml-file /srv/cib.xml && crm_resource --wait")

    def dashboard(self, node, *options):
        """It listens in the network of the home node."""
        with browsers.network_of(self.home):
            return NodeDashboard(node, *options)

    def open_fleet(self, lines):
        """Returns the browser that shows the fleet."""
        (self.home.directory / "srv/fleet").write_text("\n".join(lines))
        fleet = self.dashboard(self.home, "--fleet", "/srv/fleet")
        page = browsers.Browser(self.home)
        self.addCleanup(page.close)
        page.open(fleet.url)
        return fleet, page

    def test_the_page_follows_a_failover_while_a_cluster_hangs(self):
        """The fleet asks the node that fails first, and must turn to the other one."""
        shop = [self.dashboard(node) for node in self.labs["shop"].nodes]
        self.home.run(CERTIFICATE)
        mail = self.dashboard(self.home, "--tls-cert", "/srv/cert.pem", "--tls-key", "/srv/key.pem")
        files, hung = (self.dashboard(self.labs[name].nodes[0]) for name in ("files", "hung"))
        (self.home.directory / "srv/files.token").write_text(files.token + "\n")
        fleet, page = self.open_fleet([
            f"mail {mail.url} certificate=cert.pem", f"files {files.url.split('?')[0]} token-file=files.token",
            f"hung {hung.url}", f"shop {shop[1].url}", f"shop {shop[0].url}",
            f"untrusted {mail.url}", f"forbidden {files.url.split('?')[0]} token={'x' * 40}"])
        for name in NAMES:
            page.wait_for(f'[data-key="{name}"]', "Healthy")
        page.wait_for('[data-key="forbidden"]', "it refuses the token")
        page.wait_for('[data-key="untrusted"]', "certificate")

        hung.node.run(f"kill -{int(signal.SIGSTOP)} {hung.pid}")
        self.labs["shop"].nodes[1].kill()
        page.wait_for('[data-key="shop"] .incident', "node2")
        page.wait_for('[data-key="shop"] .state', "1 of 2 nodes online")
        page.wait_for('[data-key="hung"] .state', "ago: healthy")
        page.wait_for('[data-key="shop"] .health', "Degraded")
        self.assertEqual(page.text("#fleet tbody th").split()[:4], ["hung", "untrusted", "forbidden", "shop"])
        self.assertEqual(page.run("return document.querySelector('[data-key=\"link/shop\"]').href"), shop[0].url.split("?")[0])
        page.review("fleet")
        self.assertEqual(page.errors(), [])
        with browsers.network_of(self.home):
            answer = json.dumps(fleet.get("/api/v1/fleet"))
        subprocess.run(["/usr/bin/python3", "-c", VALIDATE, SCHEMAS, "fleet-1.schema.json"], input=answer, text=True, check=True)
        self.assertFalse([each for each in (*shop, mail, files, hung) if each.token in answer], "the fleet shows no token")
        self.assertEqual(fleet.stop(), 0)
        page.wait_for("#stale", "This page is stale")
        self.check_many([shop[0], files, self.dashboard(self.home), self.dashboard(files.node)], hung)

    def check_many(self, answering, hung):
        """A dashboard takes 64 connections from one address, so four of them stand for the clusters."""
        lines = [f"c{number} {(hung if number % 10 == 0 else answering[number % 4]).url}" for number in range(MANY)]
        fleet, page = self.open_fleet(lines)
        labs.wait_until(lambda: page.text("#fleet .health").count("Unknown") == MANY // 10, SETTLE_SECONDS,
                        lambda: f"only the clusters that hang are unknown:\n{page.text('#fleet')[:3000]}")
        self.assertEqual(len(page.text("#fleet tbody th").split()), MANY)
        page.review("fleet-200")
        page.press("/c199")
        labs.wait_until(lambda: page.text("#fleet tbody th") == "c199", SETTLE_SECONDS, "the search finds one cluster")
        self.assertEqual(fleet.stop(), 0)
