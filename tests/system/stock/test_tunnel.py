"""The mirror of the README's cluster is encrypted by the kernel's WireGuard."""

import uuid

from tests.harness.capture import capturing
from tests.system.stock.case import StockTest


class Tunnel(StockTest):
    """The mails themselves come from the client in clear text, so the rows are written on the node."""

    def assert_private(self):
        """The switch carries more bytes than the rows have, but no row."""
        mark, rows = uuid.uuid4().hex, 20000
        for node in self.nodes:
            self.assertIn("systole7789", node.output("ip link show type wireguard"))
        with capturing(self.cluster) as frames:
            # The command must not contain the row, because it can cross the switch too.
            self.cluster.roles()[0].run(f"cd /var/spool/cyrus && yes {mark[:16]}''{mark[16:]} | head -n {rows} >rows && "
                                        "sync rows")
        self.assertGreater(len(frames), rows * len(mark))
        self.assertEqual(frames.count(mark.encode()), 0)

    def test_a_capture_has_no_row_also_after_a_power_cut(self):
        self.assert_private()
        self.assert_outlives_a_power_cut()
        self.assert_private()
