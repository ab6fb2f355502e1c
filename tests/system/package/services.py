"""`systole service add` with units as Debian ships them, and with --check and --needs, on machines with systemd."""

import time

from tests.harness import rack
from tests.harness import systemd_machine as machines
from tests.system.package import founding, scenarios
from tests.system.package.cluster_commands import CREATE, FENCE, FORCED, expect_exit, findings

ADD = f"systole service add {FORCED}"
UNIT_RULES = ("enabled-at-boot", "mounted-at-boot", "umbrella-unit", "timeout-below-unit")
ADDRESS, ROUTER = f"{rack.NETWORK}.100", f"{rack.NETWORK}.1"
# Longer than a node needs to count as isolated.
ISOLATION_SECONDS = 25
INIT_SCRIPT = """#!/bin/sh
### BEGIN INIT INFO
# Provides: legacy
# Default-Start: 2 3 4 5
# Default-Stop: 0 1 6
### END INIT INFO
case $1 in
start) start-stop-daemon --start --pidfile /run/legacy.pid --make-pidfile --background --exec /bin/sleep -- infinity ;;
stop) start-stop-daemon --stop --pidfile /run/legacy.pid --oknodo --retry 5 --remove-pidfile ;;
esac
"""


def write_units(site: rack.Rack, units: dict[str, str]) -> None:
    """Installs units on all nodes."""
    for node in site.nodes:
        for name, text in units.items():
            node.root.file(f"/etc/systemd/system/{name}").write_text(text)
        node.run("systemctl daemon-reload")


def expect_unit_findings(node: machines.Machine, *expected: str) -> None:
    """Compares the findings of the rules about units."""
    scenarios.expect({each for each in findings(node) if each.startswith(UNIT_RULES)}, set(expected), "the findings")


def umbrella(site: rack.Rack) -> None:
    """Debian's PostgreSQL."""
    first = site.nodes[0]
    for node in site.nodes:
        node.run("systemctl enable --now postgresql")
    real = f"postgresql@{first.output('ls /etc/postgresql')}-main"
    expect_exit(first, f"{ADD} db --unit postgresql", 3, f"--unit {real}")
    expect_exit(first, f"{ADD} db --unit {real}", 0, "postgresql.service is stopped and disabled on node2")
    expect_exit(first, "cibadmin --query --scope resources", 0, 'timeout="7210s"')
    for node in site.nodes:
        node.run("systemctl start multi-user.target")
    scenarios.expect(sum(bool(node.main_pid(real)) for node in site.nodes), 1, "the number of databases")
    expect_unit_findings(first)
    first.run(f"systole service remove db {FORCED} && {ADD} db --unit postgresql --force")
    expect_unit_findings(first, "umbrella-unit:db-postgresql")
    first.run(f"systole service remove db {FORCED}")


def triggers(site: rack.Rack) -> None:
    """A socket and a timer follow their service, even while a connection waits at the socket."""
    first, second = site.nodes
    app = "[Service]\nExecStart=/bin/sleep infinity\n"
    write_units(site, {"app.service": app, "app.socket": "[Socket]\nListenStream=7777\n[Install]\nWantedBy=sockets.target\n",
                       "app.timer": "[Timer]\nOnCalendar=minutely\n[Install]\nWantedBy=timers.target\n",
                       "front.service": f"[Unit]\nWants=app.service\n{app}[Install]\nWantedBy=multi-user.target\n"})
    second.run("systemctl enable --now app.socket app.timer && systemctl enable front")
    expect_exit(first, f"{ADD} app --unit app", 3, "front.service on node2 also starts app.service")
    second.run("systemctl disable front")
    expect_exit(first, f"{ADD} app --unit app", 0, "app.socket will start and stop with app.service")
    for active, standby in ((first, second), (second, first), (first, second)):
        expect_exit(first, f"systole move app node{active.number} {FORCED}", 0)
        active.run("systemctl is-active app.timer && bash -c 'echo >/dev/tcp/127.0.0.1/7777'")
        expect_exit(standby, "systemctl is-active app app.socket app.timer", 3)
    process = first.main_pid("app")
    first.run("systemctl enable app.socket")
    expect_exit(first, f"{ADD} app --unit app", 0, "app.socket is disabled on node1")
    scenarios.expect(first.main_pid("app"), process, "the process after the repeated command")
    expect_unit_findings(first)


def fstab(site: rack.Rack) -> None:
    """The line may have another name for the device, and another directory."""
    first, second = site.nodes
    with site.shared_disk("/dev/shared"):
        first.run("mkfs.ext4 -q -L shared-data /dev/shared")
        second.run("ln -s shared /dev/alias")
        add = f"{ADD} data --mount /dev/shared,/mnt,ext4"
        for line in ("/dev/alias /srv ext4 defaults", "LABEL=shared-data /srv ext4 nofail",
                     "/dev/other /mnt/ ext4 noauto,x-systemd.automount"):
            second.root.file("/etc/fstab").write_text(line + "\n")
            expect_exit(first, add, 3, "/etc/fstab on node2")
    second.root.file("/etc/fstab").write_text("# tmpfs /mnt tmpfs defaults\ntmpfs /mnt tmpfs noauto\ntmpfs /srv tmpfs defaults\n")
    expect_exit(first, f"{ADD} data --mount tmpfs,/mnt,tmpfs", 0)
    second.run("sed -i s/noauto/defaults/ /etc/fstab")
    expect_unit_findings(first, "mounted-at-boot:data-mount")


def init_script(site: rack.Rack) -> None:
    """An enabled script is disabled like a unit, and the end of its daemon is a failure."""
    first = site.nodes[0]
    for node in site.nodes:
        node.root.file("/etc/init.d/legacy").write_text(INIT_SCRIPT)
        node.run("chmod +x /etc/init.d/legacy && update-rc.d legacy defaults && systemctl daemon-reload")
    first.run("systemctl start legacy")
    expect_exit(first, f"systole service add legacy --unit legacy --prefer node1 {FORCED}", 0)
    for node in site.nodes:
        expect_exit(node, "systemctl is-enabled legacy", 1, "disabled")
    first.run(f"systole set legacy monitor.interval=2s {FORCED} && kill -KILL $(cat /run/legacy.pid)")
    founding.expect_status(first, "all its processes have ended")
    first.run("crm_resource --wait --timeout 60s && grep --quiet sleep /proc/$(cat /run/legacy.pid)/cmdline")
    expect_exit(first, "systemctl enable legacy && systole check || true", 0, "legacy.service")
    first.run(f"systemctl disable legacy && systole service remove legacy {FORCED}")


def redirected_init_script(site: rack.Rack) -> None:
    """Debian's scripts pass `status` to systemd, which does not notice the end of the daemon."""
    first = site.nodes[0]
    script = INIT_SCRIPT.replace("case $1 in\n", ". /lib/lsb/init-functions\ncase $1 in\n"
                                 "status) status_of_proc -p /run/legacy.pid /bin/sleep legacy ;;\n")
    for node in site.nodes:
        node.root.file("/etc/init.d/legacy").write_text(script)
        node.run("systemctl daemon-reload")
    for agent in ("lsb:legacy", "ocf:systole:script,script=legacy"):
        expect_exit(first, f"systole service add legacy --agent {agent} --prefer node1 {FORCED}", 0)
        first.run(f"systole set legacy monitor.interval=2s {FORCED} && kill -KILL $(cat /run/legacy.pid)")
        founding.expect_status(first, "Failed Resource Actions")
        first.run("crm_resource --wait --timeout 60s && grep --quiet sleep /proc/$(cat /run/legacy.pid)/cmdline")
        first.run(f"systole service remove legacy {FORCED}")


def worker(site: rack.Rack) -> None:
    """systemd restarts a unit that ends by design, and the member after it runs on. A crash is still the cluster's matter."""
    first = site.nodes[0]
    for node in site.nodes:
        node.root.file("/etc/systemd/system/batch.service").write_text(
            "[Service]\nRestart=always\nExecStart=/bin/sh -c 'echo >>/run/batches; until rm /run/done; do sleep 0.2; done'\n")
        node.root.file("/etc/systemd/system/later.service").write_text("[Service]\nExecStart=/bin/sleep infinity\n")
    expect_exit(first, f"systole service add batch --unit batch --unit later --prefer node1 {FORCED}", 0)
    later = first.main_pid("later")
    for runs in range(2, 6):
        first.run("sleep 3 && touch /run/done")
        machines.wait_until(lambda wanted=runs: first.output("wc -l </run/batches") == str(wanted), 60, "the next run")
    first.run("crm_resource --wait --timeout 60s")
    scenarios.expect(first.main_pid("later"), later, "the process of the later member")
    assert "Failed" not in first.output("crm_mon -1")
    first.run("systemctl kill --signal=KILL batch")
    founding.expect_status(first, "the unit is failed")


def alias(site: rack.Rack) -> None:
    """Like rsyslog, the unit needs a socket that knows it only by its alias."""
    first = site.nodes[0]
    for node in site.nodes:
        node.root.file("/lib/systemd/system/logger.service").write_text(
            "[Unit]\nRequires=logs.socket\nAfter=logs.socket\n[Service]\nExecStart=/bin/sleep infinity\n"
            "[Install]\nWantedBy=multi-user.target\nAlias=logs.service\n")
        node.root.file("/lib/systemd/system/logs.socket").write_text("[Socket]\nListenDatagram=/run/logs\n")
        node.run("systemctl enable --now logger")
    expect_exit(first, f"{ADD} logger --unit logger", 0)
    expect_exit(first, f"systole move logger node1 {FORCED} && systole move logger node2 {FORCED}", 0)
    expect_exit(first, "systemctl is-enabled logger", 1, "disabled")
    first.run(f"systole service remove logger {FORCED}")


def untested_agent(site: rack.Rack) -> None:
    """Its probe and its stop fail, which would get both nodes fenced."""
    for node in site.nodes:
        node.run("mkdir -p /usr/lib/ocf/resource.d/local")
        node.root.file("/usr/lib/ocf/resource.d/local/bad").write_text(
            "#!/bin/sh\ncase $1 in\nmonitor | stop) exit 1 ;;\n"
            "meta-data) /usr/lib/ocf/resource.d/heartbeat/Dummy meta-data ;;\nesac\n")
        node.run("chmod +x /usr/lib/ocf/resource.d/local/bad")
    expect_exit(site.nodes[0], f"{ADD} bad --agent ocf:local:bad", 3, "its monitor returns 1")


def shipped_units(lab: scenarios.Lab) -> None:
    """Only the cluster starts the members of a service."""
    with rack.new_rack(lab, 2, "postgresql e2fsprogs") as site:
        site.nodes[0].run(f"{CREATE} --tolerate 10s && {FENCE}")
        for part in (umbrella, triggers, fstab, init_script, redirected_init_script, alias, untested_agent, worker):
            part(site)
        scenarios.expect(site.cuts, [], "the nodes that were fenced")


def hung_services(first: machines.Machine) -> None:
    """Both servers get SIGSTOP, and are replaced on the same node."""
    hung = {unit: first.main_pid(unit) for unit in ("nginx", "plain")}
    first.run("systemctl kill --signal=STOP nginx plain")
    machines.wait_until(lambda: all(first.main_pid(unit) not in (0, process) for unit, process in hung.items()), 120,
                        "both servers were restarted")
    founding.expect_status(first, "web-check.*Started node1", "plain-check.*Started node1")
    first.run("crm_resource --wait --timeout 60s")
    expect_exit(first, "crm_mon -1", 0, "timed out", "does not accept its connections")


def stateless_split(site: rack.Rack) -> None:
    """The checks do not keep a stateless service from failing over without a fence device."""
    site.split()
    for node in site.nodes:
        founding.expect_status(node, f"plain-check.*Started node{node.number}")
    site.hub.run("bridge link set dev plug1 isolated off && bridge link set dev plug2 isolated off")
    machines.wait_until(lambda: sum(bool(node.main_pid("plain")) for node in site.nodes) == 1, 60, "one copy has stayed")
    site.nodes[0].run("crm_resource --wait --timeout 60s")


def early_crash(first: machines.Machine) -> None:
    """A server that ends before its first answer moves, and does not wait for the check's start timeout."""
    first.run("""cibadmin --modify --xml-text '<op id="plain-check-start" timeout="1h"/>'""")
    first.root.file("/etc/systemd/system/plain.service").write_text("[Service]\nExecStart=/bin/sleep 3\n")
    first.run("systemctl kill plain")
    founding.expect_status(first, "plain-plain.*Started node2", "plain-check.*Started node2")


def lost_router(site: rack.Rack) -> None:
    """The active node is the first to lose the router and the last to regain it. Later it alone loses it."""
    first, second = site.nodes
    process = first.main_pid("nginx")
    for node, verb, seconds in ((first, "add", 6), (second, "add", ISOLATION_SECONDS),
                                (second, "delete", 6), (first, "delete", 10)):
        node.run(f"ip route {verb} blackhole {ROUTER}")
        time.sleep(seconds)
        scenarios.expect(first.main_pid("nginx"), process, "the web server's process")
    site.hub.run(f"ip route add blackhole {rack.NETWORK}.11")
    founding.expect_status(first, "web-check.*Started node2")
    site.hub.run(f"curl --fail --max-time 20 http://{ADDRESS}/")
    expect_exit(first, f"systole drain node2 {FORCED}", 0)
    founding.expect_status(first, "web-check.*Started node1")
    machines.wait_until(lambda: "isolated" not in first.output("attrd_updater --query --name web-needs"), 60,
                        "no node does better")
    expect_exit(first, f"systole resume node2 {FORCED}", 0)
    founding.expect_status(first, "web-check.*Started node2")


def edited_with_other_tools(site: rack.Rack) -> None:
    """Only `systole` updates the check's copies of the group's address and units."""
    first, old, new = site.nodes[0], f"{rack.NETWORK}.101", f"{rack.NETWORK}.102"
    write_units(site, {"slow.service": "[Service]\nExecStart=/bin/sh -c 'sleep 3; exec python3 -m http.server -d /srv 82'\n",
                       "job.service": "[Service]\nExecStart=/bin/sleep infinity\n"})
    expect_exit(first, f"{ADD} shop --address {old} --unit slow --unit job --check http://{old}:82/", 0)
    first.run(f"systole stop shop-job {FORCED}")
    first.run("cibadmin --delete --xml-text '<primitive id=\"shop-job\"/>'")
    first.run(f"crm_resource --resource shop-address --set-parameter ip --parameter-value {new} && crm_resource --wait")
    founding.expect_status(first, "shop-check.*Started")
    assert "shop-" not in first.output("crm_mon -1").partition("Failed Resource Actions")[2], "the check has failed"
    expect_exit(first, f"systole service remove shop {FORCED}", 0)


def health_checks(lab: scenarios.Lab) -> None:
    """--check and --needs, first for a stateless service without a fence device."""
    with rack.new_rack(lab, 2, "nginx openssl") as site:
        first = site.nodes[0]
        write_units(site, {"plain.service":
                           "[Service]\nExecStart=/usr/bin/python3 -m http.server --bind 127.0.0.1 --directory /srv 81\n"})
        first.run(f"{CREATE} --tolerate 10s")
        expect_exit(first, f"{ADD} plain --stateless --unit plain --check tcp://localhost:81"
                           " --needs ::1 --needs tcp://localhost:22", 0)
        stateless_split(site)
        first.run(FENCE)
        for node in site.nodes:
            node.run("openssl req -x509 -newkey ed25519 -nodes -subj /CN=other -keyout /srv/key -out /srv/cert")
            node.root.file("/etc/nginx/conf.d/tls.conf").write_text(
                "server { listen 443 ssl; ssl_certificate /srv/cert; ssl_certificate_key /srv/key; return 204; }\n")
        web = f"{ADD} web --address {ADDRESS} --unit nginx --check http://web.test/ --check https://{ADDRESS}/"
        expect_exit(first, f"{web} --needs {ROUTER}", 0)
        expect_exit(first, f"{web} --needs {ROUTER}", 0, "No changes")
        expect_exit(first, web, 1, "is in use")
        first.run(f"systole move web node1 {FORCED} && systole move plain node1 {FORCED}")
        hung_services(first)
        expect_exit(first, "attrd_updater --query --name plain-needs", 0, '"reachable"')
        expect_exit(first, f"systole cleanup web {FORCED}", 0)
        early_crash(first)
        edited_with_other_tools(site)
        expect_exit(first, f"systole service remove plain {FORCED}", 0)
        assert "plain" not in first.output("cibadmin --query --scope configuration"), "a part of the service has remained"
        scenarios.expect({each for each in findings(first) if "web" in each}, set(), "the findings")
        lost_router(site)
        scenarios.expect(site.cuts, [], "the nodes that were fenced")
