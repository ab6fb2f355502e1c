"""Units of a real systemd and init scripts as resources, made with pcs on two machines."""

from tests.system.package import founding, scenarios

SLEEPS = "[Service]\nExecStart=/bin/sleep infinity\n"
# What works on the second machine only, though systemd says of each start that it is done.
BROKEN_ON_FIRST = {
    "ends": "[Service]\nExecStart=/bin/sh -c 'test %H = node2 && exec sleep infinity'\n",
    "conditional": f"[Unit]\nConditionHost=node2\n{SLEEPS}",
}
SCRIPT = """#!/bin/sh
case $1 in start) touch /run/script ;; stop) rm -f /run/script ;; status) test -e /run/script || exit 3 ;; esac
"""
FILES = {
    **{f"/etc/systemd/system/{name}.service": text for name, text in BROKEN_ON_FIRST.items()},
    "/etc/systemd/system/mnt.mount": "[Mount]\nWhat=/srv\nWhere=/mnt\nOptions=bind\n",
    "/srv/shared.service": SLEEPS,
    "/opt/script": SCRIPT,
}


def expect_failover(first, second):
    for name in BROKEN_ON_FIRST:
        first.run(f"pcs resource create {name} systemd:{name} --disabled && pcs constraint location {name} prefers node1")
        first.run(f"pcs resource enable {name}")
        founding.expect_status(first, f"{name}.*Started node2", f"{name}.service is \\w+ after its start")
        assert second.main_pid(name) != 0, f"{name} does not run"


def expect_group_moves(first, second):
    """A unit whose file comes with a mount, and a script outside of /etc/init.d."""
    for name, agent in (("disk", "systemd:mnt.mount"), ("shared", "systemd:shared"), ("script", "lsb:/opt/script")):
        first.run(f"pcs resource create {name} {agent} --group shop")
    for there, other in ((first, second), (second, first)):
        first.run(f"pcs constraint location add wanted shop node{there.number} INFINITY")
        founding.expect_status(first, f"script.*Started node{there.number}")
        there.run("systemctl is-active shared && test -e /run/script")
        scenarios.expect(other.main_pid("shared"), 0, "the service on the node that it has left")


def expect_upgrades_unnoticed(machine):
    """systemd executes itself anew while it is asked."""
    before = machine.main_pid("shared")
    machine.run("pcs resource update shared op monitor interval=100ms && crm_resource --wait")
    machine.run("for i in $(seq 12); do systemctl daemon-reexec; sleep 0.3; done; crm_resource --wait")
    scenarios.expect(machine.main_pid("shared"), before, "the service after upgrades of systemd")
    scenarios.expect(machine.output("crm_failcount --resource shared --query --quiet"), "0", "its failures")


def units(lab):
    with founding.new_machines(lab, 2, "pcs") as (first, second):
        founding.introduce(first, second)
        for machine in (first, second):
            for path, text in FILES.items():
                machine.root.file(path).write_text(text)
            machine.run("chmod +x /opt/script && ln -s /mnt/shared.service /etc/systemd/system/")
        first.run("pcs cluster setup shop node1 node2 --start --wait=120 && pcs property set stonith-enabled=false")
        expect_failover(first, second)
        expect_group_moves(first, second)
        expect_upgrades_unnoticed(second)
