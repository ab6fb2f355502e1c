"""Marked secrets stay hidden from the dashboard's account, the history, reports and command lines."""

import copy
import json
import pathlib
import shlex
import shutil

from tests.harness import rack
from tests.harness import root as roots
from tests.harness import systemd_machine as machines
from tests.system.package import engines, founding, scenarios, witness
from tests.system.package.cluster_commands import DASHBOARD_TOKEN, FORCED, act_through_dashboard, expect_exit
from tests.system.package.footprint import RELEASE_6

# Release 0.6 does not bring nftables along, and dpkg would not fetch it.
PACKAGES = "nginx etcd-server crmsh nftables snmp snmptrapd strace"
# Every secret has this mark, which no command of the test has in any other place.
MARK = "Qz7x"
AS_DASHBOARD = "runuser -u systole-dashboard -- "
API = f"curl --silent --fail --oauth2-bearer $(cat {DASHBOARD_TOKEN}) http://127.0.0.1:9664"
ROUTES = ("/metrics", "/api/v1/status", "/api/v1/what-if", "/api/v1/history?view=changes&limit=0",
          "/api/v1/history?view=events&limit=0")
XML = f"""<primitive id="by-xml" class="ocf" provider="pacemaker" type="Dummy"><instance_attributes id="xml-parameters">
<nvpair id="xml-passwd" name="passwd" value="{MARK}-xml"/><nvpair id="xml-fake" name="fake" value="db -w {MARK}-option"/>
</instance_attributes></primitive>"""
# It logs its parameter and fails with it as the reason, as careless agents do.
TALKER = """#!/bin/sh
case $1 in
    meta-data) echo '<resource-agent name="talker" version="1"><version>1.1</version><parameters/><actions/></resource-agent>' ;;
    start) logger "running $OCF_RESKEY_command"; echo "ocf-exit-reason:cannot run $OCF_RESKEY_command" >&2; exit 1 ;;
    monitor) exit 7 ;;
esac
"""


def expect_no_secret(text: str, place: str) -> None:
    """`place` names the text in the error."""
    assert MARK not in text, f"{place} has a secret: {[line[:300] for line in text.splitlines() if MARK in line][:5]}"


def add_secrets(first: machines.Machine) -> None:
    """Through our commands, crmsh and XML."""
    expect_exit(first, "systole cluster create node1=192.0.2.11 node2=192.0.2.12 --tolerate 20s", 0)
    first.run("systole fence add netns socket=/power/socket node1=node1 node2=node2 --yes")
    first.run(f"systole service add web --address {witness.ADDRESS} --unit nginx --prefer node1 {FORCED}")
    first.run(witness.ADD)
    # Otherwise the resources of crmsh and XML would return to a node that is resumed.
    first.run("crm_attribute --type rsc_defaults --name resource-stickiness --update 100")
    first.run(f"crm_resource --resource $(crm_resource --list-raw | grep -m1 ^fence) --set-parameter password"
              f" --parameter-value {MARK}-fence")
    first.run(f"crm --force configure primitive by-crmsh ocf:systole:script params start_cmd='/bin/true -p{MARK}-attached'"
              f" stop_cmd='PGPASSWORD={MARK}-variable /bin/true {MARK}-positional'")
    first.run("cibadmin", "--create", "--scope", "resources", "--xml-text", XML)
    first.run(f"crm_attribute --node node1 --name api_token --update {MARK}-attribute")
    engines.settle(first)


def expect_clean_commands(first: machines.Machine) -> None:
    """Neither the output of a change nor any program that it starts has the secret."""
    first.put("/root/trapd.conf", f"authCommunity log {MARK}-community\n")
    first.run("systemctl stop snmptrapd.socket snmptrapd;"
              " snmptrapd -C -c /root/trapd.conf -m '' -n -Lf /root/traps udp:127.0.0.1:1162")
    for words, seen in ((f"alert add snmp 127.0.0.1:1162 trap_community={MARK}-community --yes", "/snmptrap"),
                        (f"service change web --check http://localhost/?token={MARK}-url {FORCED}", "systole/url"),
                        (f"set by-crmsh 'start_cmd=/bin/true {MARK}-plan' {FORCED}", "systole")):
        expect_no_secret(expect_exit(first, f"strace -f -qq -s 4096 -e trace=execve -o /root/trace systole {words}", 0), words)
        # The first line is the command that the administrator has typed.
        typed, *started = first.output("cat /root/trace").splitlines()
        assert seen in "".join([typed, *started]), f"{words} has not run {seen}"
        expect_no_secret("\n".join(started), f"a program that '{words}' has started")
    machines.wait_until(lambda: "test of the alerts" in first.output("cat /root/traps"), 30, "the trap has arrived")


def expect_clean_account(node: machines.Machine) -> None:
    """The account gets the CIB without secrets, and no file or other daemon has one for it."""
    scenarios.expect(node.output("id -Gn systole-dashboard"), "systole-dashboard", "the groups of the account")
    cib = node.output(AS_DASHBOARD + "cibadmin --query")
    assert 'name="start_cmd" value="/bin/true ****"' in cib, cib
    expect_no_secret(cib, "the CIB")
    # The log quotes a refused query, so this one has only a part of the mark.
    oracle = "cibadmin --query --xpath " + shlex.quote(f"//nvpair[starts-with(@value, '{MARK[:-1]}')]")
    assert node.succeeds(oracle) and not node.succeeds(AS_DASHBOARD + oracle)
    for command in ("systole history changes --limit 1000", "stonith_admin --list-registered -V"):
        expect_no_secret(node.output(AS_DASHBOARD + command), command)
    for command in ("attrd_updater --query --name api_token", "corosync-cmapctl", "ls /var/lib/pacemaker/pengine",
                    "ls /etc/pacemaker"):
        assert not node.succeeds(f"{AS_DASHBOARD} timeout 20 {command}"), f"the account may run {command}"
    search = f"grep -rlsaD skip {MARK} /etc /run /var/lib /var/log /var/tmp /tmp /dev/shm; true"
    assert "cib.xml" in node.output(search)
    scenarios.expect(node.output(f"{AS_DASHBOARD} sh -c {shlex.quote(search)}"), "", "the files with secrets")


def expect_working_dashboard(first: machines.Machine) -> None:
    """Its masked copy follows the changes, and gives the same status as the real CIB."""
    def summary(text: str) -> object:
        status = json.loads(text or "{}")
        return [status.get(part) for part in ("health", "problems", "services", "planned_actions", "resources")]

    def both() -> tuple[object, object]:
        return summary(first.ask(f"{API}/api/v1/status")), summary(first.ask("systole status --output-as=json; true"))

    machines.wait_until(lambda: len({json.dumps(each) for each in both()}) == 1, 60, lambda: f"the same status: {both()}")
    machines.wait_until(lambda: "ha_cluster_corosync_quorate 1" in first.ask(f"{API}/metrics"), 30, "Corosync's metrics")
    assert "start_cmd" in first.output(f"{API}'{ROUTES[3]}'")
    read_log = f"setpriv --reuid systole-dashboard grep {MARK} /var/log/crmsh/crmsh.log"
    assert not first.succeeds(read_log)
    first.run("chmod o+rx /var/log/crmsh")
    assert first.succeeds(read_log)
    assert not first.succeeds(f"nsenter --mount --target {first.main_pid('systole-dashboard')} {read_log}")
    first.run("chmod o-rx /var/log/crmsh")
    for route in ROUTES:
        machines.wait_until(lambda route=route: first.succeeds(f"{API}'{route}'"), 30, route)
        expect_no_secret(first.output(f"{API}'{route}'"), route)


def expect_clean_report(first: machines.Machine) -> None:
    """The report has the saved plans and the agent's log line, but none of their secrets."""
    expect_no_secret(first.output("systole history changes --limit 1000; systole history events --limit 1000"), "the history")
    first.run("crm_report --from '1 hour ago' --as-directory /root/report && find /root/report -name '*.bz2' -exec bunzip2 {} +",
              timeout=600)
    assert first.succeeds("grep -r 'running /bin/false [*]' /root/report/*/journal.log && ls /root/report/*/pengine/pe-*")
    expect_no_secret(first.output(f"grep -ra {MARK} /root/report; true"), "the report")


def expect_own_user(first: machines.Machine, third: machines.Machine, identity: str) -> None:
    """The command that has made the witness also brings an older one up to date."""
    expect_exit(first, witness.ADD, 0)
    witness.expect_unchanged(first, witness.ADD)
    unit = f"systole-witness-{identity}"
    scenarios.expect(third.output(f"ps -o user:32= -p {third.main_pid(unit)}"), "systole-witness", "the user of the witness")
    for folder in ("/etc", "/var/lib"):
        assert not third.succeeds(f"runuser -u etcd -- ls {folder}/{unit}"), f"the user etcd can read {folder}/{unit}"
    machines.wait_until(lambda: not witness.report(first).get("trouble"), 60, "the guard reaches the witness")
    scenarios.expect(witness.report(first)["id"], identity, "the id of the record")


def keep_secrets(lab: scenarios.Lab, earlier: str = "") -> None:
    """With `earlier`, the packages in that folder take the secrets, and an upgrade follows."""
    installed = copy.copy(lab)
    if earlier:
        installed.packages = sorted(pathlib.Path(earlier).glob("systole*.deb"))

    def prepare(root: roots.Root) -> None:
        engines.write(root, "/usr/lib/ocf/resource.d/test/talker", TALKER)
        root.file("/usr/lib/ocf/resource.d/test/talker").chmod(0o755)
        root.file("/next").mkdir()
        for package in lab.packages if earlier else ():
            shutil.copy(package, root.file("/next"))

    with rack.new_rack(installed, 3, PACKAGES, prepare) as site:
        first, second, third = site.nodes
        for machine in (*site.nodes, site.hub):
            machine.run("systemctl stop etcd")
        third.run("systemctl stop pacemaker corosync")
        add_secrets(first)
        identity = witness.report(first)["id"]
        first.run("useradd ann && echo ann:secret | chpasswd")
        if earlier:
            second.run("systemctl start systole-dashboard")
            first.run("systole maintenance on --yes")
            for node in (first, second):
                node.run("systemctl stop pacemaker && dpkg --install /next/*.deb && systemctl start pacemaker")
                founding.expect_status(node, "Online: . node1 node2")
            expect_exit(first, "systole maintenance off --yes", 0)
            machines.wait_until(lambda: second.succeeds(f"{API}/api/v1/status"), 60, "the upgraded dashboard answers")
            scenarios.expect(second.output(f"ps -o supgrp:64= -p {second.main_pid('systole-dashboard')}"), "systole-dashboard",
                             "the groups of the upgraded dashboard")
        expect_own_user(first, third, identity)
        act_through_dashboard(first)
        expect_clean_commands(first)
        first.run(f"crm --force configure primitive talker ocf:test:talker params command='/bin/false {MARK}-logged'")
        machines.wait_until(lambda: "cannot run /bin/false" in first.ask("crm_mon -1"), 60, "the agent has failed")
        engines.settle(first)
        for node in (first, second):
            expect_clean_account(node)
        expect_working_dashboard(first)
        expect_clean_report(first)


TESTS = {"secrets": keep_secrets}
if RELEASE_6:
    TESTS["upgrade-secrets"] = lambda lab: keep_secrets(lab, RELEASE_6)
