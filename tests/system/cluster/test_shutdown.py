"""A machine is shut down in good order, and comes back."""

from tests.harness import lab as labs
from tests.harness.cluster import SETTLE_SECONDS, ClusterTest, configuration, dummy

PREFERENCE = '<rsc_location id="web-there" rsc="web" node="node3" score="100"/>'


class Shutdown(ClusterTest):

    def stop_manager(self, node):
        """As `systemctl stop pacemaker`."""
        node.run("kill", *node.pids("pacemakerd"))
        labs.wait_until(lambda: not node.pids("pacemakerd"), SETTLE_SECONDS, "the manager has ended")
        self.assertEqual(node.run("ls", "/run/resource-agents").stdout, "", "its service was stopped before")

    def shut_down(self, node):
        """The power goes off after it."""
        self.stop_manager(node)
        node.kill()

    def serve(self, *options):
        """The service runs on node3, where it would rather be."""
        self.lab.node("node3").start()
        self.load(configuration(dummy("web"), PREFERENCE, options))
        self.wait_where("web", ["node3"])

    def test_the_service_moves_at_once_and_nobody_is_fenced(self):
        self.serve()
        self.shut_down(self.lab.node("node3"))
        labs.wait_until(lambda: self.where("web") in (["node1"], ["node2"]), SETTLE_SECONDS, "the service runs elsewhere")
        self.lab.node("node3").start()
        self.wait_where("web", ["node3"])
        self.assertEqual(self.fence_events("node3"), [])

    def test_the_manager_alone_is_restarted_and_the_service_comes_back(self):
        self.serve()
        node = self.lab.node("node3")
        for _ in range(2):
            self.stop_manager(node)
            labs.wait_until(lambda: self.where("web") in (["node1"], ["node2"]), SETTLE_SECONDS, "the service runs elsewhere")
            node.run("sh", "-c", "setsid pacemakerd >/dev/null 2>&1 &")
            self.wait_where("web", ["node3"])

    def test_the_service_waits_for_its_node_where_it_is_locked(self):
        self.serve(("shutdown-lock", "true"))
        self.shut_down(self.lab.node("node3"))
        labs.wait_until(lambda: "Stopped node3 (LOCKED)" in self.running()[0].run("crm_mon -1r").stdout, SETTLE_SECONDS,
                        "the service is kept for the node")
        # A new plan does not change that.
        self.running()[0].run("crm_attribute", "--name", "stonith-timeout", "--update", "70s")
        self.settle()
        self.assertEqual(self.where("web"), [])
        self.lab.node("node3").start()
        self.wait_where("web", ["node3"])
        self.assertEqual(self.fence_events("node3"), [])
