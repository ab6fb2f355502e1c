"""The recipe for directors that are also real servers. test_files_and_balancer.py has the other recipe for LVS."""

from tests.harness import recipe
from tests.system.lab.machine_test import SECONDS
from tests.system.lab.recipe_test import RecipeTest


class Streamlined(RecipeTest):
    """doc/admin/recipes/lvs-streamlined.md"""

    def test_both_nodes_serve_and_either_can_be_the_director(self):
        """The survivor serves alone, and shares the clients again when its peer has booted."""
        self.follow("README.md", "lvs-streamlined.md")
        recipe.wait_for_answers(self.lab, ["node1", "node2"], SECONDS)
        self.assert_clean()
        active, other = self.roles("address")
        recipe.show("recipes/lvs-streamlined.md#servers", active, [recipe.CONNECTIONS], recipe.NODE_ADDRESSES)
        self.assertEqual(other.run("ipvsadm", "-Sn").stdout, "", "only one node balances")

        self.cut_power(active)
        recipe.wait_for_answers(self.lab, [other.name], SECONDS)
        active.start()
        recipe.wait_for_answers(self.lab, ["node1", "node2"], SECONDS)
        self.wait_active("address", other)
        self.assert_no_failure()
