"""Runs the C++ tests of lib/cluster that need Corosync, on a node of a lab."""

import os
import unittest

from tests.harness import lab as labs

PROGRAM = labs.SOURCE / "build/release/tests/lib_cluster_corosync_test"


class CorosyncAdapter(unittest.TestCase):
    """The last of the tests kills the node's Corosync."""

    runs_alone = True  # One test floods the ring.

    def test_the_adapter_keeps_its_contract(self):
        """All tests of the program run and pass."""
        self.assertTrue(PROGRAM.exists(), f"{PROGRAM} is not built; ./dev test builds it")
        with labs.Lab(os.environ.get("LAB_NAME", "test"), os.environ["LAB_STAGE"], count=1, manager="none") as lab:
            node = lab.nodes[0]
            node.start()
            labs.wait_until(lambda: node.run("corosync-quorumtool", "-s", check=False).returncode == 0, 30, "the node is quorate")
            # A node has folders of its own over some of the host's, perhaps over this checkout.
            node.install(PROGRAM.name, PROGRAM.read_bytes())
            output = node.run("env", "SYSTOLE_TEST_KILL_COROSYNC=1", f"/srv/{PROGRAM.name}", timeout=120).stdout
        self.assertRegex(output, r"\[  PASSED  \] [1-9]")
        self.assertNotIn("SKIPPED", output)
