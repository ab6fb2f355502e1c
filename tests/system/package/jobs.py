"""The cron jobs and timers of a service run on its node only, and once for each due time."""

import re
import time

from tests.harness import examples, rack
from tests.harness import systemd_machine as machines
from tests.system.package import scenarios
from tests.system.package.cluster_commands import CREATE, FENCE, FORCED

PACKAGES = "cron logrotate apache2 libapache2-mod-php certbot"
# All machines share /power. Each run adds the name of its node.
RECORD = '#!/bin/sh\nhostname >>"/power/runs/$1"\n'
REPORT = "* * * * * root record report; ls /var/www/html /var/backups/kept >/var/backups/web/list\n"
CRONTAB = "SHELL=/bin/bash\n* * * * * [[ $SHELL = /bin/bash ]] && /usr/local/bin/record table\n"
MINUTELY = ("report", "table", "tick")


def prepare(site: rack.Rack) -> None:
    """Only the first node has the jobs, and the owner of one of their folders."""
    first = site.nodes[0]
    first.run("rm -rf /power/runs && install -d -m 777 /power/runs && install -d -o www-data -m 750 /var/backups/web")
    first.run("useradd --system keeper && install -d -o keeper /var/backups/kept")
    for name in (*MINUTELY, "bill", "edited", "daily"):
        first.run(f"install -m 666 /dev/null /power/runs/{name}")
    for node in site.nodes:
        node.put("/usr/local/bin/record", RECORD)
        node.run("chmod +x /usr/local/bin/record")
        node.put("/etc/apache2/conf-enabled/acme.conf", "IncludeOptional /etc/letsencrypt/options-*.conf\n")
    first.put("/etc/cron.d/report", "PATH=/usr/local/bin:/usr/bin\n" + REPORT)
    first.put("/tmp/table", CRONTAB)
    first.run("crontab -u www-data /tmp/table")
    add_timer(first, "tick", "OnCalendar=minutely", "User=www-data\nPrivateNetwork=yes\n")


def add_timer(node: machines.Machine, name: str, schedule: str, settings: str = "") -> None:
    """Its job fails while /power/runs/NAME-fails exists."""
    node.put(f"/etc/systemd/system/{name}.timer", f"[Timer]\n{schedule}\nAccuracySec=1s\n[Install]\nWantedBy=timers.target\n")
    node.put(f"/etc/systemd/system/{name}.service", f"[Service]\nType=oneshot\n{settings}"
             f"ExecStart=/usr/bin/test ! -e /power/runs/{name}-fails\nExecStart=/usr/local/bin/record {name}\n")
    node.run(f"systemctl daemon-reload && systemctl enable --now {name}.timer")


def sleep_until(second: int) -> None:
    """Until the clock next shows this second."""
    time.sleep((second - time.time()) % 60)


def take_runs(site: rack.Rack, name: str) -> list[str]:
    """The nodes that have run a job since the last call."""
    return site.hub.output(f"cat /power/runs/{name} && : >/power/runs/{name}").split()


def before_due_time(site: rack.Rack, second: int) -> None:
    """Waits for that second of the minute, and forgets the earlier runs."""
    sleep_until(second)
    for name in MINUTELY:
        take_runs(site, name)


def expect_runs(site: rack.Rack, *nodes: str) -> None:
    """Each of the minutely jobs has run there, until shortly before the next due time."""
    sleep_until(48)
    runs = {name: take_runs(site, name) for name in MINUTELY}
    scenarios.expect(runs, {name: list(nodes) for name in MINUTELY}, "the runs")


def job_problems(node: machines.Machine) -> dict[str, str]:
    """The repair of each, by RULE:JOB."""
    return {f"{each['rule']}:{each['subject']}": each["command"]
            for each in node.status()["problems"] if each["kind"] == "job_problem"}


def await_problems(node: machines.Machine, *expected: str) -> dict[str, str]:
    """Waits until the status has just these."""
    machines.wait_until(lambda: set(job_problems(node)) == set(expected), 200, lambda: f"{expected} in {job_problems(node)}")
    print(node.ask("systole status"))
    return job_problems(node)


def proposal(site: rack.Rack) -> None:
    """The jobs of the operating system stay as they are."""
    first, second = site.nodes
    first.expect_exit(f"systole service add web --unit apache2 {FORCED}", 0, "The job crontab:www-data seems to belong to web")
    listed = first.output("systole config show --services | sed -n 's/^ *- //p'").split()
    scenarios.expect(listed, ["/etc/cron.d/report", "certbot.timer", "crontab:www-data", "tick.timer"], "the jobs")
    first.expect_exit("systole config show --services | systole apply - --yes", 0)
    scenarios.expect(second.output("stat -c '%U %a' /var/backups/web"), "www-data 750", "the job's folder on the standby")
    scenarios.expect(second.output("stat -c %U /var/backups/kept"), "keeper", "the owner that the standby lacked")
    before_due_time(site, 55)
    expect_runs(site, "node1")


def move(site: rack.Rack) -> None:
    """No node has the service at the due time."""
    for node in site.nodes:
        node.put("/etc/systemd/system/apache2.service.d/slow.conf", "[Service]\nExecStartPre=/bin/sleep 14\n")
        node.run("systemctl daemon-reload")
    before_due_time(site, 52)
    site.nodes[0].run(f"systole move web node2 {FORCED}")
    expect_runs(site, "node2")
    for node in site.nodes:
        node.run("rm /etc/systemd/system/apache2.service.d/slow.conf && systemctl daemon-reload")


def persistent_timer(site: rack.Rack) -> None:
    """The standby is off at the due time, so its timer elapses at the boot. Adding the timer restarts nothing."""
    first, second = site.nodes
    due = int(time.time()) + 40
    add_timer(second, "bill", time.strftime("OnCalendar=*-%m-%d %H:%M:%S UTC\nPersistent=true", time.gmtime(due)))
    server = second.main_pid("apache2")
    second.expect_exit("systole service change web --unit bill.timer --yes", 0)
    scenarios.expect(second.main_pid("apache2"), server, "the web server")
    first.run("systemctl stop pacemaker")
    site.pull_plug(first)
    time.sleep(due + 5 - time.time())
    site.boot(first)
    site.plug_in(first)
    machines.wait_until(lambda: "Skipping the job" in first.ask("journalctl -b -u bill"), 60, "the timer elapses on node1")
    machines.wait_until(lambda: first.succeeds(f"systole move web node1 {FORCED}"), 120, "the move")
    time.sleep(15)
    scenarios.expect(take_runs(site, "bill"), ["node2"], "the runs of the persistent timer")


def power_cut(site: rack.Rack) -> None:
    """The serving node dies just before the due time."""
    before_due_time(site, 58)
    site.pull_plug(site.nodes[0])
    expect_runs(site, "node2")
    site.boot(site.nodes[0])
    site.plug_in(site.nodes[0])
    machines.wait_until(lambda: [each["state"] for each in site.nodes[1].status()["nodes"]] == ["online"] * 2,
                        120, "node1 is back")


def edits(site: rack.Rack) -> None:
    """A line that crontab -e adds has the gate, even after a shell of its own. So has a daily script."""
    first, second = site.nodes
    for node in site.nodes:
        node.put("/tmp/editor", '#!/bin/sh\nsleep 1; printf "SHELL=/bin/sh\\n* * * * * /usr/local/bin/record edited\\n" >>"$1"\n')
        node.run("chmod +x /tmp/editor")
    sleep_until(30)
    for node in site.nodes:
        node.run("runuser -u www-data -- env EDITOR=/tmp/editor crontab -e")
    first.put("/etc/cron.daily/stats", "#!/usr/bin/env python3\nimport os\nos.system('/usr/local/bin/record daily')\n")
    first.run(f"chmod +x /etc/cron.daily/stats && systole service change web --job /etc/cron.daily/stats {FORCED}")
    for node in (second, first, second):
        node.run("run-parts --regex '^stats$' /etc/cron.daily")
    scenarios.expect(take_runs(site, "daily"), ["node2"], "the runs of the daily script")
    sleep_until(15)
    scenarios.expect(take_runs(site, "edited"), ["node2"], "the runs of the new line")


def findings(site: rack.Rack) -> None:
    """Each repair works as the status prints it."""
    first, second = site.nodes
    second.run("touch /power/runs/tick-fails && mv /var/backups/web /var/backups/gone")
    for name in ("late", "own"):
        first.put(f"/etc/cron.d/{name}", f"0 3 1 1 * root echo {name}\n")
    repairs = await_problems(second, "job-failed:tick.timer", "job-failed:/etc/cron.d/report",
                             "job-unassigned:/etc/cron.d/late", "job-unassigned:/etc/cron.d/own")
    second.run("rm /power/runs/tick-fails && mv /var/backups/gone /var/backups/web")
    second.expect_exit(repairs["job-failed:tick.timer"], 0)
    second.expect_exit(repairs["job-failed:/etc/cron.d/report"], 0, "Running as root")
    examples.compare("jobs.md#assign", second.expect_exit(repairs["job-unassigned:/etc/cron.d/late"] + " --yes", 0))
    second.run("crm_attribute --name check-ignore --update job-unassigned:/etc/cron.d/own")
    await_problems(second)
    scenarios.expect(second.output("cat /etc/cron.d/late"), first.output("cat /etc/cron.d/late"), "the copy")
    second.expect_exit("runuser -u nobody -- env SYSTOLE_JOB_1=/etc/cron.d/late SYSTOLE_JOB_BY_HAND=1 "
                       "/usr/lib/systole/systole-job -c true", 1)


def private_files(site: rack.Rack) -> None:
    """What a job needs from its user's home is compared, and a stopped timer is reported."""
    first, second = site.nodes
    second.run("useradd --create-home ann")
    files = {"/home/ann/bin/report": "#!/bin/sh\ncat ~/.secret\n", "/home/ann/.secret": "KEY=/home/ann/key",
             "/home/ann/key": "1", "/home/ann/.my.cnf": "2"}
    for path, text in files.items():
        second.put(path, text)
    second.run("chmod +x /home/ann/bin/report && echo '0 3 1 1 * $HOME/bin/report' | crontab -u ann -")
    machines.wait_until(lambda: first.succeeds("id ann"), 200, "the account has followed")
    second.run(f"systole service change web --job crontab:ann {FORCED}")
    first.run("systemctl stop tick.timer")
    first.expect_exit(await_problems(second, "job-failed:tick.timer:stopped")["job-failed:tick.timer:stopped"], 0)
    await_problems(second)
    missing = ("/home/ann/bin", "/home/ann/.secret", "/home/ann/key", "/home/ann/.my.cnf")
    machines.wait_until(lambda: all(path in second.ask("systole files") for path in missing), 200, "the files are reported")
    second.run(f"systole files keep --from node2 --yes {' '.join(missing)}")
    machines.wait_until(lambda: first.succeeds("cat", *files), 200, "the files are copied")


def local_state(site: rack.Rack) -> None:
    """A job's state is reported before its first run. Its backups and the files of packages are not."""
    second = site.nodes[1]
    second.run("install -d /var/lib/export /var/lib/nightly-backup && touch /var/lib/export/last /var/lib/nightly-backup/1")
    second.put("/etc/cron.d/export", "0 3 1 1 * root ls /var/lib /var/lib/dpkg /var/lib/nightly-backup >/var/lib/export/last\n")
    second.run(f"systole service change web --job /etc/cron.d/export {FORCED}")
    text = "The job /etc/cron.d/export of web keeps data in /var/lib/export, which would stay on node2"
    machines.wait_until(lambda: text in str(second.status()), 200, "the state is reported")
    scenarios.expect(set(re.findall(r"keeps data in ([^,]*),", str(second.status()))), {"/var/lib/export"}, "the folders")
    second.run("systole service change web --remove /etc/cron.d/export --yes && rm /etc/cron.d/export")


def path_unit(site: rack.Rack) -> None:
    """A path unit is reported, and moves with the service after the repair. A CGI script follows."""
    first, second = site.nodes
    second.put("/usr/lib/cgi-bin/phones", "#!/bin/sh\n")
    second.run("mkdir /srv/inbox")
    second.put("/etc/systemd/system/import.path", "[Path]\nDirectoryNotEmpty=/srv/inbox\n[Install]\nWantedBy=paths.target\n")
    second.put("/etc/systemd/system/import.service",
               "[Service]\nType=oneshot\nExecStart=/bin/sh -c 'rm /srv/inbox/*; record import'\n")
    second.run("systemctl daemon-reload && systemctl enable --now import.path")
    second.expect_exit("systole service change web --job import.path --yes", 1, "use --unit import.path")
    repair = await_problems(second, "job-unassigned:import.path")["job-unassigned:import.path"]
    second.expect_exit(f"{repair} --yes --allow-interruption", 0)
    await_problems(second)
    machines.wait_until(lambda: first.succeeds("ls -d /usr/lib/cgi-bin/phones /srv/inbox"), 200, "the files have followed")
    for node in (first, second):
        node.run(f"systole move web {node.name} {FORCED} && touch /srv/inbox/order")
        machines.wait_until(lambda node=node: not node.succeeds("test -e /srv/inbox/order"), 60, f"the import on {node.name}")
    scenarios.expect(first.ask("systemctl is-active import.path").strip(), "inactive", "the path unit on the standby")


def way_back(site: rack.Rack) -> None:
    """One node keeps the jobs, as they were written."""
    first, second = site.nodes
    first.expect_exit("systole service change web --remove /etc/cron.d/late --yes", 0)
    scenarios.expect([node.ask("cat /etc/cron.d/late 2>/dev/null") for node in site.nodes],
                     ["", "0 3 1 1 * root echo late\n"], "the file")
    first.expect_exit(f"systole service remove web --keep-on node2 {FORCED}", 0)
    assert not second.succeeds("grep -r systole-job /etc/cron.d /etc/cron.daily /var/spool/cron /etc/systemd/system")
    before_due_time(site, 55)
    expect_runs(site, "node2")


PARTS = (proposal, move, persistent_timer, power_cut, edits, findings, private_files, local_state, path_unit, way_back)


def follow_service(lab: scenarios.Lab) -> None:
    """Each part begins where the one before has ended."""
    with rack.new_rack(lab, 2, PACKAGES) as site:
        site.nodes[0].run(f"{CREATE} --tolerate 10s && {FENCE}")
        prepare(site)
        for part in PARTS:
            part(site)
