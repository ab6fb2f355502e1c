"""What administrators and the host's own programs do to the nodes of a cluster."""

from tests.harness import rack
from tests.harness import systemd_machine as machines
from tests.system.package import founding, scenarios
from tests.system.package.cluster_commands import CREATE, FENCE, FORCED, expect_exit
from tests.system.package.services import ADD, write_units

APP = "[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n"
UNITS = {"app.service": APP, "job.service": APP, "store.service": APP, "docker.service": APP,
         "front.service": f"[Unit]\nRequires=app.service\n{APP}", "job.timer": "[Timer]\nOnCalendar=2099-01-01\n"}


def expect_running(site: rack.Rack, unit: str, *numbers: int) -> None:
    """The unit has a process on exactly these nodes."""
    scenarios.expect(tuple(node.number for node in site.nodes if node.main_pid(unit)), numbers, f"the nodes that run {unit}")


def await_status(node: machines.Machine, text: str, is_shown: bool = True) -> None:
    """Waits until the status has a text, or no longer has it."""
    machines.wait_until(lambda: (text in node.run("systole status", check=False).stdout) == is_shown, 90, f"the status: {text}")


def standby(site: rack.Rack) -> None:
    """Nobody starts a unit on the standby, and nobody's command fails."""
    first, second = site.nodes
    for name, unit in (("app", "app"), ("job", "job.timer")):
        expect_exit(first, f"{ADD} {name} --unit {unit} && systole move {name} node1 {FORCED}", 0)
    expect_exit(second, "systemctl restart app job && systemctl start front && systemctl stop front", 0)
    expect_exit(second, "journalctl --sync && journalctl -u app", 0, "starts only where the cluster runs it")
    first.run("systemctl start job")
    for unit in ("app", "job"):
        expect_running(site, unit, 1)
    expect_exit(first, f"systole move job node2 {FORCED}", 0)
    expect_running(site, "job")

    second.run("systemctl enable app && systemctl stop pacemaker corosync")
    site.pull_plug(second)
    site.boot(second)
    site.plug_in(second)
    founding.expect_status(first, "Online: . node1 node2")
    expect_running(site, "app", 1)
    second.run("systemctl disable app && crm_resource --wait --timeout 60s")


def slow_restart(site: rack.Rack) -> None:
    """The service is down during both halves of a restart by hand, and the cluster does not interfere."""
    first, second = site.nodes
    wait = "/bin/sh -c 'while [ -e /run/hold-{} ]; do sleep 0.2; done'"
    write_units(site, {"slow.service": f"[Service]\nExecStartPre={wait.format('start')}\nExecStop={wait.format('stop')}\n{APP}"})
    expect_exit(first, f"{ADD} slow --unit slow --prefer node1", 0)
    for half in ("stop", "start"):
        first.run(f"touch /run/hold-{half} && systemctl restart --no-block slow")
        await_status(second, "is still starting on node1")
        expect_exit(second, "systole status", 2)
        first.run(f"rm /run/hold-{half}")
        await_status(second, "is healthy")
    expect_running(site, "slow", 1)
    expect_exit(first, f"systole service remove slow {FORCED}", 0)


def full_run(site: rack.Rack) -> None:
    """The cluster's own start needs no space."""
    first, second = site.nodes
    second.run("mount -o remount,size=64m /run && ! cat /dev/zero >/run/filler")
    expect_exit(first, f"systole move app node2 {FORCED}", 0)
    second.run("rm /run/filler")
    first.run("systemctl restart app")
    expect_running(site, "app", 2)


def maintenance(site: rack.Rack) -> None:
    """The administrator moves the unit by hand, and the guard follows."""
    first, second = site.nodes
    second.run("crm_resource --resource app --clear && systole maintenance on app --yes && systemctl stop app")
    first.run("systemctl start app")
    process = first.main_pid("app")
    expect_exit(first, f"systole maintenance off app {FORCED}", 0)
    second.run("systemctl start app")
    expect_running(site, "app", 1)
    scenarios.expect(first.main_pid("app"), process, "the adopted process")


def without_guard(site: rack.Rack) -> None:
    """Somebody has got round the start condition, and then deleted it."""
    first, second = site.nodes
    second.run("touch /run/systole-permit-1.app.service && systemctl start app && rm /run/systole-permit-1.app.service")
    await_status(first, "node2 runs app.service outside of the cluster")
    second.run("systemctl stop app")
    await_status(first, "outside of the cluster", is_shown=False)
    second.run("rm /etc/systemd/system*/app.service.d/*guard* && systemctl daemon-reload")
    expect_exit(second, "systole service guard app --yes && systemctl start app", 0)
    expect_running(site, "app", 1)


def older_than_mount(site: rack.Rack) -> None:
    """A process that has its files below the mount point is replaced."""
    first, second = site.nodes
    expect_exit(first, f"{ADD} store --mount tmpfs,/mnt,tmpfs --unit store && systole move store node1 {FORCED}", 0)
    second.run("touch /run/systole-permit-1.store.service && systemctl start store")
    stray = second.main_pid("store")
    expect_exit(first, f"systole move store node2 {FORCED}", 0)
    assert stray and second.main_pid("store") not in (0, stray)
    expect_exit(first, f"systole service remove store {FORCED} && systemctl start store", 0)
    expect_running(site, "store", 1)


def pulled_in(site: rack.Rack) -> None:
    """A skipped start mounts nothing and starts no worker, also after the service has changed."""
    first, second = site.nodes
    for node in site.nodes:
        node.root.file("/etc/fstab").write_text("tmpfs /srv tmpfs noauto\n")
    write_units(site, {"pool.target": "[Unit]\nWants=worker.service\n", "boss.service": f"[Unit]\nRequires=pool.target\n{APP}",
                       "worker.service": f"[Unit]\nPartOf=pool.target\nRequiresMountsFor=/srv\n{APP}"})
    expect_exit(first, f"{ADD} pool --unit pool.target --unit boss --prefer node1", 0)
    for change in ("--mount tmpfs,/srv,tmpfs", "--remove pool-boss"):
        first.run(f"systole stop pool {FORCED} && systemctl stop srv.mount")
        expect_exit(first, f"systole service change pool {change} {FORCED} && systole start pool {FORCED}", 0)
        expect_exit(second, "systemctl restart pool.target worker && ! mountpoint /srv", 0)
        expect_running(site, "worker", 1)
    second.run("rm -r /etc/systemd/system/srv.mount.d && systemctl daemon-reload")
    machines.wait_until(second.root.file("/etc/systemd/system/srv.mount.d").exists, 90, "the mount has its start condition again")


def host_programs(site: rack.Rack) -> None:
    """Docker's order, needrestart, and a restart of Corosync while the peer is away."""
    first, second = site.nodes
    expect_exit(first, "systemctl show --property Before docker", 0, "pacemaker.service")
    first.run(f"systole drain node2 {FORCED} && systole maintenance on app --yes")
    second.run("systemctl stop pacemaker corosync")
    first.run("systole maintenance off app --yes")
    second.run("systemctl restart app")
    expect_running(site, "app", 1)
    corosync = first.main_pid("corosync")
    first.run("cd /usr/sbin && cp -a corosync new && mv new corosync")
    expect_exit(first, "needrestart -r a -l", 0, "corosync")
    scenarios.expect(first.main_pid("corosync"), corosync, "Corosync's process")
    first.run("systemctl restart corosync pacemaker")
    machines.wait_until(lambda: first.main_pid("app"), 90, "the service is back")
    second.run("systemctl start pacemaker")
    founding.expect_status(first, "node2: standby")


def removal(site: rack.Rack) -> None:
    """No guard outlasts the cluster or the package."""
    first, second = site.nodes
    second.run("cp -a /etc/systemd/system/app.service.d /root")
    expect_exit(first, "systole cluster destroy --yes && systemctl start app", 0)
    second.run("cp -a /root/app.service.d /etc/systemd/system && systemctl daemon-reload && systemctl start app")
    expect_running(site, "app", 1)
    second.run("dpkg --remove systole && systemctl start app")
    expect_running(site, "app", 1, 2)


def live_with_habits(lab: scenarios.Lab) -> None:
    """Each part begins where the one before has ended."""
    with rack.new_rack(lab, 2, "needrestart") as site:
        write_units(site, UNITS)
        site.nodes[0].run(f"{CREATE} --tolerate 10s && {FENCE}")
        for part in (slow_restart, standby, full_run, maintenance, without_guard, older_than_mount, pulled_in, host_programs,
                     removal):
            part(site)
        scenarios.expect(site.cuts, [], "the nodes that were fenced")
