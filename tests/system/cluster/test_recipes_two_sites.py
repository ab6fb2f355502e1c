"""doc/admin/recipes/two-sites.md on two clusters, an arbitrator and a name server, with the page's addresses."""

import os
import threading
import unittest

from tests.harness import examples, recipe
from tests.harness import lab as labs
from tests.harness.cluster import ClusterTest
from tests.system.cluster import geo_lab, recipe_roots

PAGE = "two-sites.md"
NAME = "www.ha.example.com"
SECONDS = 300
# Until it has booted, a node sees the host's processes. The agent's own calls of nginx have no such title.
HAS_SERVICE = "test -e /run/power/socket && { ip address | grep -q '[.]100/' || pgrep -f '^nginx: '; }"
UNITS = """\
start_named() { install -d -g bind -m 775 /run/named; named -u bind; }
stop_named() { pkill -x named || true; while pidof -q named; do sleep 0.1; done; }
start_booth@booth() { setsid boothd daemon -S -c booth >/var/log/booth.log 2>&1 & }
stop_booth@booth() { pkill -x boothd; }
"""


def has_service(node):
    """Whether a machine has a service address or a process of nginx. It does not ask the cluster."""
    try:
        return node.run(HAS_SERVICE, check=False).returncode == 0
    except labs.LabError:
        return False  # it is off


class Witness(threading.Thread):
    """Looks at all nodes in turn. `sites` lists where it saw the service; two sites that run it together appear alternately."""

    def __init__(self, nodes):
        super().__init__(daemon=True)
        self.nodes = nodes
        self.sites = []
        self.ended = threading.Event()
        self.start()

    def run(self):
        while not self.ended.wait(0.2):
            for node in filter(has_service, self.nodes):
                if self.sites[-1:] != [node.lab.name]:
                    self.sites.append(node.lab.name)

    def stop(self):
        """Ends the thread."""
        self.ended.set()
        self.join()


def cluster_at(site):
    """The recipes' helpers for the cluster of one site."""
    class Cluster(recipe.RecipeMixin, ClusterTest):
        """Has no tests."""
        lab = site
        form_seconds = SECONDS
    return Cluster()


@unittest.skipUnless(os.environ.get("LAB_LONG"), "takes minutes: ./dev test --long")
class TwoSites(recipe.RecipeMixin, unittest.TestCase):
    """One test, because each failure starts from the state that the one before has left."""

    stand_ins = UNITS
    # Half of the page's times, which leaves a site less time to stop the service.
    substitutions = (("expire = 60", "expire = 30"), ("acquire-after = 120", "acquire-after = 60"))

    def setUp(self):
        options = {"name": os.environ["LAB_NAME"], "stage": os.environ["LAB_STAGE"], "root": recipe_roots.layers("sites")}
        self.sites = [geo_lab.Location(number=number, token=3000, quorum="    two_node: 1\n", **options) for number in (1, 2)]
        self.third = geo_lab.Location(number=3, manager="none", **options)
        for location in (self.third, *self.sites):
            self.addCleanup(location.destroy)
            location.create()
        for site in self.sites:
            self.third.connect(site)
            self.boot(site)
            cluster_at(site).follow("README.md")
        for machine in self.third.nodes:
            machine.boot()
        self.witness = Witness(self.places()["all four nodes"])
        self.addCleanup(self.witness.stop)
        self.expected = []

    def places(self):
        site_a, site_b = self.sites
        return {"the arbitrator": self.third.nodes[:1], "the name server": self.third.nodes[1:],
                "all four nodes": site_a.nodes + site_b.nodes, "node1 of site A": site_a.nodes[:1],
                "node1 of site B": site_b.nodes[:1]}

    @staticmethod
    def boot(site):
        """Powers on the nodes of a site that are off, and waits for their cluster."""
        for node in site.nodes:
            node.boot()
            node.run(f"echo {site.name} >/var/www/html/index.html")
        cluster_at(site).wait_for_coordinator()

    @staticmethod
    def wait(condition, what):
        """Waits for a condition."""
        return labs.wait_until(condition, SECONDS, what, 1)

    def client(self, *words):
        """The output of a command on the arbitrator, which also serves as a client."""
        return self.third.nodes[0].run(*words, check=False).stdout.strip()

    def assert_served_by(self, site):
        """Waits until the name leads to this site's web server. No two sites have run the service together so far."""
        address = f"{site.subnet}.100"
        self.wait(lambda: self.client("dig", "+short", "@10.3.0.12", NAME) == address, f"{NAME} is {address}")
        self.wait(lambda: self.client("curl", "-sm", "5", f"http://{address}/") == site.name, f"{site.name} serves its page")
        self.wait(lambda: self.witness.sites[-1:] == [site.name], f"the service is seen at {site.name}")
        if self.expected[-1:] != [site.name]:
            self.expected.append(site.name)
        self.assertEqual(self.witness.sites, self.expected)
        self.assertEqual([node.lab.name for node in self.witness.nodes if has_service(node)], [site.name])

    def assert_stands_by(self, site, active):
        """A site that has returned learns who has the ticket, and starts nothing."""
        self.wait(lambda: f"leader: {active.subnet}.99" in self.client("booth", "list", "-s", f"{site.subnet}.99"),
                  f"{site.name} knows that {active.name} has the ticket")
        cluster_at(site).settle()
        self.assert_served_by(active)

    def follow_page(self):
        """Runs the page, which starts the service at site A and moves it to site B."""
        site_a, site_b = self.sites
        *preparation, (_, configuration), grant, revoke, grant_other = recipe.blocks(PAGE, self.substitutions)
        for block in preparation:
            self.run_block(*block)
        self.run_block("node1 of site A", configuration)
        self.run_block("node1 of site B", configuration.replace("NET=10.1.0", "NET=10.2.0"))
        self.assertEqual(self.witness.sites, [])
        self.run_block(*grant)
        self.assert_served_by(site_a)
        examples.follow("recipes/two-sites.md#ticket", lambda command: site_a.nodes[0].run(command).stdout)
        for site in self.sites:
            cluster_at(site).assert_clean()
        self.run_block(*revoke)
        self.run_block(*grant_other)
        self.assert_served_by(site_b)

    def lose_node(self, site):
        """The node with booth dies, and the service stays at its site."""
        cluster = cluster_at(site)
        lost, other = cluster.roles("booth-daemon")
        lost.kill()
        self.wait(lambda: cluster.where("booth-daemon") == cluster.where("web-server") == [other.name], "its peer takes over")
        self.boot(site)
        self.assert_served_by(site)

    def lose_name_server(self, site):
        """The web server is not restarted, and the name's resource recovers without help."""
        cluster = cluster_at(site)
        cluster.settle()
        node = cluster.roles("web-server")[0]
        process = node.run("cat /run/nginx.pid").stdout
        self.run_block("the name server", "systemctl stop named")
        self.wait(lambda: cluster.where("web-name") == [], "web-name has failed")
        self.run_block("the name server", "systemctl start named")
        self.wait(lambda: cluster.where("web-name") and cluster.monitor().find("failures/failure") is None, "web-name recovers")
        self.assertEqual(node.run("cat /run/nginx.pid").stdout, process)
        self.assert_served_by(site)

    def lose_arbitrator(self, site):
        """The sites renew the ticket without the arbitrator."""
        expiries = set()

        def renewed_twice():
            expiries.add(site.nodes[0].run("crm_ticket --ticket web --get-attr expires").stdout)
            return len(expiries) > 2
        self.run_block("the arbitrator", "systemctl stop booth@booth")
        self.wait(renewed_twice, "the ticket is renewed")
        self.assert_served_by(site)
        self.run_block("the arbitrator", "systemctl start booth@booth")

    def test_the_name_follows_the_service_which_never_runs_at_both_sites(self):
        site_a, site_b = self.sites
        self.follow_page()
        self.lose_node(site_b)
        self.lose_name_server(site_b)
        self.lose_arbitrator(site_b)

        site_b.forward(False)
        self.assert_served_by(site_a)
        self.assertEqual(cluster_at(site_b).online(), ["node1", "node2"], "the site has stopped the service and still runs")
        site_b.forward(True)
        self.assert_stands_by(site_b, site_a)

        for node in site_a.nodes:
            node.kill()
        self.assert_served_by(site_b)
        self.boot(site_a)
        self.assert_stands_by(site_a, site_b)

        # The ticket stays granted in this site's CIB while booth is stopped.
        self.run_block("node1 of site B", "crm resource stop booth")
        self.assert_served_by(site_a)
        self.run_block("node1 of site B", "crm resource start booth")
        self.assert_stands_by(site_b, site_a)
