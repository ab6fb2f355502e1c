"""doc/admin/recipes/postgresql-paf.md on the machines of the tutorial. A client judges whether commits survive."""

import re
import shlex

from tests.faults import site as sites
from tests.harness import reader, readiness, recipe
from tests.harness import systemd_machine as machines
from tests.system.package import first_year, scenarios
from tests.system.package.cluster_commands import FORCED, expect_exit

STAND_INS = """cd /
apt() { shift; dpkg-query --show "$@" >/dev/null; }
systole() { command systole "$@" --yes; }
"""
# The version of PostgreSQL in each release of Debian.
VERSIONS = {"12": "15", "13": "17"}
SQL = "PGCONNECT_TIMEOUT=2 /usr/lib/postgresql/*/bin/psql -At postgresql://shop:secret@192.0.2.100/shop --command"


def follow_recipe(site: sites.ServerSite, version: str) -> None:
    """Runs the blocks of the page for that version of PostgreSQL."""
    page = re.sub(r"\b15\b", version, (recipe.PAGES / "postgresql-paf.md").read_text())
    for script, place in re.findall(r"^```sh\n(# On (.*?)\n.*?)^```$", page, re.M | re.S):
        for name, node in zip(("node1", "node2"), site.nodes):
            if place in ("both nodes", name):
                expect_exit(node, f"bash -ec {shlex.quote(STAND_INS + script)}", 0)


def query(site: sites.ServerSite, statement: str) -> list[str]:
    """Repeats a statement until the service's address has run it."""
    outputs = []

    def succeeds() -> bool:
        done = site.hub.run(f"ip neighbour flush all; {SQL} {shlex.quote(statement)}", check=False)
        outputs.append(done.stdout)
        return bool(done.returncode == 0)
    machines.wait_until(succeeds, 180, lambda: f"{statement}: {outputs[-1]}")
    return str(outputs[-1]).split()


def wait_for_standby(site: sites.ServerSite, name: str) -> None:
    """Waits until PAF would promote the node."""
    command = f"crm_attribute --node {name} --name master-postgresql --lifetime forever --query --quiet"
    machines.wait_until(lambda: site.nodes[0].run(command, check=False).stdout.strip() == "1000", 180, f"{name} replicates")


def switch_and_fail_over(lab: scenarios.Lab) -> None:
    """A file from before the switchover does not bring PAF's old scores back."""
    version = VERSIONS[lab.debian]
    layers = sites.install(lab.work, "streaming", f"postgresql-{version} postgresql resource-agents-paf crmsh", lab.packages)
    with sites.new_site(lab.work, layers, layers) as site:
        first = site.nodes[0]
        for words in (first_year.CREATE, "set defaults resource-stickiness=100 --yes", first_year.FENCE.format(11, 12)):
            expect_exit(first, f"systole {words}", 0)
        follow_recipe(site, version)
        query(site, "CREATE TABLE numbers AS SELECT 1")
        wait_for_standby(site, "node2")
        reader.await_example(first, "recipes/postgresql-paf.md#status")
        # The example cannot show both instances, because the order of their lines varies.
        status = expect_exit(first, "systole status", 0)
        assert re.search(r"^ +postgresql:\d +ocf:heartbeat:pgsqlms +unpromoted +node2\b", status, re.M), status
        assert "error" not in expect_exit(first, "systole check --ignore single-link", 1).replace("0 errors", "")
        first.run("systole config show >/root/cluster.xml")
        query(site, "INSERT INTO numbers VALUES (2)")
        expect_exit(first, f"systole move db node2 {FORCED}", 0)
        scenarios.expect(query(site, "SELECT * FROM numbers"), ["1", "2"], "the rows after the switchover")
        wait_for_standby(site, "node1")
        readiness.assert_no_finding(first)
        expect_exit(first, "systole apply --yes /root/cluster.xml", 0, "No changes")
        site.servers[1].power_off()
        query(site, "INSERT INTO numbers VALUES (3)")
        scenarios.expect(query(site, "SELECT * FROM numbers"), ["1", "2", "3"], "the rows after the failover")
