"""Services that release 0.6 has made go through an upgrade in maintenance."""

import copy
import pathlib
import shutil

from tests.harness import rack
from tests.harness import root as roots
from tests.system.package import containers, engines, founding, guests, scenarios
from tests.system.package.cluster_commands import FORCED, expect_exit
from tests.system.package.engines import ADD
from tests.system.package.footprint import RELEASE_6

PROJECT = """\
services:
  db: {image: localhost/app, command: /busybox sleep 2222, stop_grace_period: 1s, volumes: ["rows:/rows"]}
volumes: {rows: {}}
"""
PROGRAMS = (containers.DATABASE, guests.qemu("wiki"), "nginx: master")
PLAN = "systole plan --prune /root/services.yaml"


def add_services(site: rack.Rack) -> None:
    """A unit, a project with a volume on its node, and a guest. They run on node1."""
    first = site.nodes[0]
    for node in site.nodes:
        node.run("tar -C /bin -c busybox | docker import - localhost/app")
        engines.write(node.root, containers.FILE, PROJECT)
    engines.create_cluster(site)
    guests.define(first, "wiki")
    for words in ("web --address 192.0.2.100 --unit nginx", f"app --compose {containers.FILE}", "wiki --vm wiki"):
        expect_exit(first, f"{ADD} {words} --prefer node1 --force", 0)
    containers.store(first, "db", "/rows/log", "old")
    first.run("systole config show --services >/root/services.yaml")


def upgrade_services(lab: scenarios.Lab) -> None:
    """No service restarts, and the file of release 0.6 describes them as before."""
    assert RELEASE_6
    earlier = copy.copy(lab)
    earlier.packages = sorted(pathlib.Path(RELEASE_6).glob("systole*.deb"))

    def prepare(root: roots.Root) -> None:
        containers.prepare(root)
        guests.prepare(root)
        root.file("/next").mkdir()
        for package in lab.packages:
            shutil.copy(package, root.file("/next"))

    with rack.new_rack(earlier, 2, f"nginx nftables {containers.PACKAGES} {guests.PACKAGES}", prepare) as site:
        first = site.nodes[0]
        add_services(site)
        before = [engines.processes(first, program) for program in PROGRAMS]
        assert all(before), before
        first.run("systole maintenance on --yes")
        for node in site.nodes:
            node.run("systemctl stop pacemaker && dpkg --install /next/*.deb && systemctl start pacemaker")
            founding.expect_status(node, "Online: . node1 node2")
        expect_exit(first, "systole maintenance off --yes", 0)
        expect_exit(first, PLAN, 0, "No changes")
        engines.settle(first)
        scenarios.expect([engines.processes(first, program) for program in PROGRAMS], before, "the processes after the upgrade")
        expect_exit(first, f"systole restart app {FORCED}", 0)
        scenarios.expect(containers.stored(first, "db", "/rows/log"), "old", "the file in the volume")
        expect_exit(first, f"systole service change wiki --prefer node2 {FORCED}", 0)
        engines.expect_on(site, guests.qemu("wiki"), 2)


TESTS = {"upgrade-services": upgrade_services} if RELEASE_6 else {}
