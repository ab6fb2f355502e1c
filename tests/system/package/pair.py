"""A two-node cluster that pcs has made with Debian's Pacemaker switches to Systole and back, as the manual says. No service
is restarted and no node is fenced."""

import shutil

from tests.harness import examples
from tests.harness import lab as labs
from tests.harness import root as roots
from tests.system.package import founding, live, scenarios

FENCE_AGENT = """#!/bin/sh
input=$(cat)
case $input in *action=reboot* | *action=off*) echo "$input" >>/root/fenced ;; esac
echo "$input" | /usr/sbin/fence_dummy "$@"
"""
CONFIGURE = """
pcs stonith create power fence_recorded pcmk_host_list='node1 node2' --force
pcs resource create first systemd:first --disabled
pcs resource create second systemd:second --disabled
pcs constraint location first prefers node1
pcs constraint location second prefers node2
pcs resource enable first second
pcs resource create state ocf:pacemaker:Stateful promotable
"""
STATUS = (r"Online: \[ node1 node2 \]", "first.*Started node1", "second.*Started node2",
          r"\* Promoted|Promoted node", r"Unpromoted")


def services(pair):
    """What runs on each machine: the units' processes, and the file that Stateful writes at each change of its role."""
    return [(machine.main_pid("first"), machine.main_pid("second"),
             machine.output("stat -c '%i %y' /run/Stateful-state*.state")) for machine in pair]


def expect_settled(pair, product, device="Started"):
    """Both nodes run the product, which shows every resource in its place and has nothing left to do."""
    for machine in pair:
        founding.expect_status(machine, *STATUS, f"power.*{device}")
        live.expect_unit(machine, product)
    pair[0].run("crm_resource --wait --timeout 120s")
    status = pair[0].output("crm_mon -1")
    assert "Failed" not in status and "UNCLEAN" not in status, status


def versions(machine):
    """The schema and the feature set of the CIB."""
    return machine.output("cibadmin --query | xmllint --xpath 'concat(/cib/@validate-with, \" \", /cib/@crm_feature_set)' -")


def switch(pair, packages, product):
    """The steps of the manual. The services and the versions of the CIB are the same afterwards."""
    before = services(pair), versions(pair[0])
    live.maintenance(pair[0], True)
    for machine in pair:
        machine.run(f"apt-get install -y -q --no-install-recommends {packages}")
    # A fence device runs only in the fencer's memory, and maintenance mode does not start it again.
    expect_settled(pair, product, device="(Started|Stopped)")
    live.maintenance(pair[0], False)
    expect_settled(pair, product)
    scenarios.expect((services(pair), versions(pair[0])), before, f"services and versions after the switch to {product}")
    for machine in pair:
        assert not machine.root.file("/root/fenced").exists(), f"node{machine.number} has fenced a node"


def move_first(pair):
    """The product is really in charge: it moves a service away and back."""
    pair[0].run("pcs resource ban first node1 --wait=60")
    scenarios.expect([machine.main_pid("first") != 0 for machine in pair], [False, True], "where the banned service runs")
    pair[0].run("pcs resource clear first && pcs resource meta first resource-stickiness=0")
    founding.expect_status(pair[0], "first.*Started node1")


def switch_pair(lab):
    """Creates the cluster with Pacemaker, checks it, and switches it twice."""
    root = lab.root("pair")
    root.install("pacemaker pacemaker-cli-utils corosync pcs systemd-sysv dbus iproute2 libxml2-utils")
    root.install("--download-only /packages/systole*.deb")
    shutil.copy(labs.SOURCE / "fencing/agents/fence_dummy", root.file("/usr/sbin"))
    root.file("/usr/sbin/fence_recorded").write_text(FENCE_AGENT)
    root.file("/usr/sbin/fence_recorded").chmod(0o755)
    for name in ("first", "second"):
        root.file(f"/etc/systemd/system/{name}.service").write_text(live.SERVED)
    with founding.booted(lab.copies(root, 2)) as pair:
        founding.introduce(*pair)
        pair[0].run("pcs cluster setup shop node1 node2 --start --enable --wait=180")
        pair[0].run("set -e" + CONFIGURE)
        expect_settled(pair, "Pacemaker")
        print(f"pair: {pair[0].output('pacemakerd --version').splitlines()[0]}, CIB {versions(pair[0])}", flush=True)
        examples.follow("pacemaker.md#check", lambda command: pair[0].output(f"cd /packages; {command}"))
        switch(pair, "/packages/systole*.deb", "Systole")
        move_first(pair)
        expect_settled(pair, "Systole")
        switch(pair, " ".join(roots.DEBIANS), "Pacemaker")
        move_first(pair)
