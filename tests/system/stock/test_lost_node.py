"""The serving node is lost and returns, with the witness as the only fencing."""

from tests.harness.qemu.cluster import sudo
from tests.system.stock.case import StockTest

RESET = "resetting this node"  # on the console


class LostNode(StockTest):
    """Unlike user-mode Linux, a guest boots again after it has reset itself."""

    def test_a_pulled_plug_loses_no_mail(self):
        self.assert_outlives_a_power_cut()

    def test_a_paused_guest_resets_itself_when_it_resumes(self):
        with self.primary.paused():
            self.assert_serves(self.standby)
        self.primary.wait_for_boot(self.boots[self.primary])
        self.assertIn(RESET, self.primary.console())
        self.assert_whole(self.primary)

    def test_a_fenced_node_resets_itself(self):
        sudo(self.standby, f"systole fence node {self.primary.name}")
        self.assert_serves(self.standby)
        self.primary.wait_for_boot(self.boots[self.primary])
        self.assertIn(RESET, self.primary.console())
        self.assert_whole(self.primary)
