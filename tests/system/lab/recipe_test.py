"""The base class of tests that follow a recipe of the manual on machines with kernels of their own."""

from tests.harness import recipe
from tests.system.lab.machine_test import MachineTest


class RecipeTest(recipe.RecipeMixin, MachineTest):
    """Two machines with the quorum settings of the manual's first cluster."""

    quorum = "    two_node: 1\n"
    substitutions = ((r"/dev/sdb\b", "/dev/ubdb"), (r"\beth0\b", "vec0"))
    stand_ins = "export HOME=/root\n"

    def setUp(self):
        # The lab hides the directories that the packages have made there.
        self.run_block("both nodes", "mkdir -p /var/log/crmsh /var/log/nginx")

    def follow(self, *pages):
        super().follow(*pages)
        # An administrator's files have long been on the disk when the power fails.
        self.run_block("both nodes", "sync")

    def boot_server(self):
        """Starts the machine beside the cluster, and returns it."""
        server = self.lab.servers[0]
        server.start()
        server.wait_for_boot()
        return server

    def wait_for_mirror(self):
        """Waits until both copies of the DRBD recipe are up to date and either may be promoted."""
        first = self.lab.nodes[0]
        self.wait(lambda: "UpToDate/UpToDate" in first.run("drbdadm dstate data", check=False).stdout, "the copies are equal")
        self.wait(lambda: first.run("systole mirror status", check=False).stdout.count(" current ") == 2,
                  "both copies are current")
        self.wait_active("drbd", *self.lab.nodes)
