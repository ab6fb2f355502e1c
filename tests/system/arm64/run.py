"""Sets up the README's cluster with an amd64 node and an arm64 node in QEMU, and cuts the power of each while it serves.

Needs root. With LAB_KEEP=1, the guests keep running.
"""

import argparse
import os
import pathlib
import sys
import time

from tests.harness import lab as labs
from tests.harness import root as roots
from tests.harness.qemu import image
from tests.harness.qemu.arm64 import MixedCluster
from tests.harness.recipe import ADDRESS
from tests.harness.uml.service_machines import MailClient
from tests.system.package.scenarios import expect
from tests.system.stock.case import MAIL_PAUSE_SECONDS
from tests.system.stock.run import report


def fail_over(cluster: MixedCluster, client: MailClient) -> str:
    """The serving node loses power and returns, and no acknowledged mail is lost. Returns the processor that has taken over."""
    primary, standby = cluster.roles()
    boot = standby.boot_id()
    client.wait_for_commits()
    primary.kill()
    client.wait_for_commits()
    expect(cluster.roles()[0].name, standby.name, "the serving node")
    expect(client.lost(), set(), "the lost mails after the failover")
    primary.start()
    primary.wait_for_boot()
    cluster.wait_until_ready()
    expect(client.lost(), set(), "the lost mails after the node's return")
    expect(standby.boot_id(), boot, "the boot of the surviving node")
    return standby.ask("uname", "--machine").strip()


def main() -> None:
    """Raises an exception if the test fails."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--amd64", type=pathlib.Path, default="build/package/debian-13", help="the packages of node1")
    parser.add_argument("--arm64", type=pathlib.Path, default="build/package/debian-13-arm64", help="the packages of node2")
    parser.add_argument("--work", type=pathlib.Path, default="build/roots", help="keeps the disks")
    parser.add_argument("--logs", type=pathlib.Path, default="build/arm64/logs", help="gets the guests' logs after a failure")
    arguments = parser.parse_args()
    if os.geteuid() != 0:
        sys.exit("run.py: the guests need root, for their disks and their network")
    labs.unwind_on_sigterm()
    began = time.monotonic()
    cluster = MixedCluster("arm64", roots.work_folder(arguments.work, image.DEBIAN))
    packages = []
    for folder in (arguments.amd64, arguments.arm64):
        if not any(folder.glob("*.deb")):
            sys.exit(f"run.py: no packages in {folder}: ./dev package builds them")
        packages += sorted(folder.glob("*.deb"))
    for disks in (cluster.image, cluster.arm_image):
        disks.install(packages)
    report("The disks are ready", began)
    with cluster, cluster.logs_on_failure(arguments.logs):
        cluster.set_up()
        report("The cluster is ready", began)
        client, survivors = MailClient(cluster, ADDRESS, MAIL_PAUSE_SECONDS), set()
        try:
            for _ in cluster.nodes:
                survivors.add(survivor := fail_over(cluster, client))
                report(f"The {survivor} node has taken over with every mail", began)
        finally:
            client.stop()
        expect(survivors, {"x86_64", "aarch64"}, "the processors that have taken over")


if __name__ == "__main__":
    try:
        main()
    except labs.LabError as error:
        sys.exit(f"run.py: {error}")
