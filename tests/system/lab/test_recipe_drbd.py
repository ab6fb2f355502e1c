"""The recipe that sets up DRBD by hand."""

from tests.harness import recipe
from tests.system.lab.recipe_test import RecipeTest


class Drbd(RecipeTest):
    """doc/admin/recipes/drbd.md"""

    def test_a_file_survives_a_power_cut_and_a_move(self):
        """Each node writes a line. The file system stays on node2 until that node is drained."""
        node1, node2 = self.lab.nodes
        self.follow("README.md", "drbd.md")
        self.wait_active("data", node1)
        self.wait_for_mirror()
        self.assert_clean()
        recipe.show("recipes/drbd.md#services", node1)
        node1.run("echo first >/data/lines && sync")
        self.cut_power(node1)
        self.wait_active("data", node2)
        node2.run("echo second >>/data/lines")
        node1.start()
        self.wait_for_mirror()
        self.assertEqual(self.where("data"), ["node2"])
        node2.run("crm_standby", "--node", "node2", "--update", "on")
        self.wait_active("data", node1)
        self.assertEqual(node1.run("cat /data/lines").stdout.split(), ["first", "second"])
        self.assert_no_failure()
