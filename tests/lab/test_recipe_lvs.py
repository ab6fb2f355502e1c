"""The two recipes for LVS."""

import subprocess

from tests.cluster import recipe
from tests.lab.machine_test import SECONDS
from tests.lab.recipe_test import RecipeTest


class Directors(RecipeTest):
    """doc/admin/recipes/lvs-directors.md"""

    web = ()

    def places(self):
        return {**super().places(), "each real server": self.web}

    def test_an_open_connection_survives_the_power_cut_of_the_director(self):
        """The client sends half of a request through each director. A dead real server leaves the table and returns."""
        self.web = recipe.web_servers(self, "10.99.0.21", "10.99.0.22")
        self.follow("README.md", "lvs-directors.md")
        recipe.wait_for_answers(self.lab, ["web1", "web2"], SECONDS)
        self.assert_clean()

        active, standby = self.roles("address")
        with subprocess.Popen(["ip", "netns", "exec", self.lab.switch, "bash", "-c",
                               f"exec 3<>/dev/tcp/{recipe.ADDRESS}/80; while read -r line; do echo $line >&3; done; cat <&3"],
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as client:
            self.addCleanup(client.kill)
            print("GET / HTTP/1.0", file=client.stdin, flush=True)

            def synchronized():
                # The kernel copies a connection after its third packet.
                print("X-Padding: 1", file=client.stdin, flush=True)
                return "ESTABLISHED" in standby.run("ipvsadm", "-Lnc").stdout
            self.wait(synchronized, "the standby has the connection")
            self.cut_power(active)
            self.wait_active("address", standby)
            self.assertRegex(client.communicate("\n", SECONDS)[0], r"(?s)200 OK.*web[12]$")
        recipe.wait_for_answers(self.lab, ["web1", "web2"], SECONDS)
        self.web[0].stop()
        recipe.wait_for_answers(self.lab, ["web2"], SECONDS)
        self.web[0].start()
        recipe.wait_for_answers(self.lab, ["web1", "web2"], SECONDS)


class Streamlined(RecipeTest):
    """doc/admin/recipes/lvs-streamlined.md"""

    def test_both_nodes_serve_and_either_can_be_the_director(self):
        """The survivor serves alone, and shares the clients again when its peer has booted."""
        self.follow("README.md", "lvs-streamlined.md")
        recipe.wait_for_answers(self.lab, ["node1", "node2"], SECONDS)
        self.assert_clean()
        active, other = self.roles("address")
        self.assertEqual(other.run("ipvsadm", "-Sn").stdout, "", "only one node balances")

        self.cut_power(active)
        recipe.wait_for_answers(self.lab, [other.name], SECONDS)
        active.start()
        recipe.wait_for_answers(self.lab, ["node1", "node2"], SECONDS)
        self.wait_active("address", other)
        self.assert_no_failure()
