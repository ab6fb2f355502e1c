"""A service that an administrator moves or upgrades by hand, in maintenance."""

from tests.harness.operated import OperatedTest
from tests.system.cluster.watched import primitive

FORCED = "--yes --allow-interruption"


class Adoption(OperatedTest):
    """The service runs where its state file exists. Only a start by hand writes something into that file."""

    lab_options = {"count": 2}

    def copies(self):
        """The state files of each node, once the cluster has settled."""
        self.settle()
        return [node.run("grep -Hc hand /run/db-* 2>/dev/null", check=False).stdout.split() for node in self.lab.nodes]

    def test_a_dependent_service_keeps_running(self):
        first = self.lab.nodes[0]
        groups = [f'<group id="{name}">{primitive(f"{name}-1", "ocf:heartbeat:Dummy", {"state": f"/run/db-{name}"})}</group>'
                  for name in ("base", "top")]
        self.form("".join(groups), '<rsc_order id="after" first="base" then="top"/>')
        for node in self.lab.nodes:
            node.run("for file in /run/db-*; do [ ! -e $file ] || echo hand >$file; done")
        before = self.copies()
        for command in ("systole maintenance on base --yes && systole maintenance off base --yes",
                        "crm_resource --refresh -r base"):
            first.run(command)
            self.assertEqual(self.copies(), before, command)

    def test_the_cluster_adopts_what_it_finds(self):
        first, second = self.lab.nodes
        self.form(primitive("db", "ocf:heartbeat:Dummy", {"state": "/run/db-1"}, interval="1s"))
        first.run("crm_attribute --type rsc_defaults --name resource-stickiness --update 100")
        first.run(f"systole move db node1 {FORCED} && crm_resource --resource db --clear")
        for version, refresh in ((2, "crm_resource --refresh --resource db"), (3, "true")):
            first.run(f"systole maintenance on db --yes && rm /run/db-* && echo hand >/run/db-{version}")
            first.run(f"crm_resource --resource db --set-parameter state --parameter-value /run/db-{version} && {refresh}")
            self.settle()
            first.run(f"systole maintenance off db {FORCED}")
            self.assertEqual(self.copies(), [[f"/run/db-{version}:1"], []])

        first.run("systole maintenance on db --yes && rm /run/db-3")
        second.run(f"echo hand >/run/db-3 && systole maintenance off db {FORCED}")
        self.assertEqual(self.copies(), [[], ["/run/db-3:1"]])
        first.run(f"systole move db node1 {FORCED}")
        self.assertEqual(self.copies(), [["/run/db-3:0"], []])
