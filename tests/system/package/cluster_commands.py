"""The commands that set up a cluster, on clean machines with systemd and sshd."""

import json

from tests.harness import rack
from tests.harness import systemd_machine as machines
from tests.system.package import founding, scenarios

PACKAGES = "sudo nginx corosync-qdevice corosync-qnetd"
CREATE = "systole cluster create node1=10.99.9.1 node2=10.99.9.2"
FENCE = "systole fence add netns socket=/power/socket node1=node1 node2=node2 --yes"
SERVICE = "systole service add web --address 10.99.9.100 --unit nginx --yes --allow-interruption"
DASHBOARD_TOKEN = "/var/lib/systole-dashboard/token"
FORCED = "--yes --allow-interruption"


def expect_exit(machine: machines.Machine, command: str, code: int, *texts: str) -> str:
    """Runs a command, and returns its output."""
    return machine.expect_exit(command, code, *texts)


def findings(machine: machines.Machine) -> set[str]:
    """What `systole check` finds, as ID:SUBJECT."""
    report = json.loads(machine.run("systole check --output-as=json", check=False).stdout)
    assert not [gap for gap in report["not_checked"] if "agents and files" in gap], report["not_checked"]
    return {f"{finding['id']}:{finding['subject'] or ''}" for finding in report["findings"]}


def create_with_sudo(first: machines.Machine, members: list[machines.Machine]) -> None:
    """A user who needs a password for sudo creates the cluster. A wrong one changes nothing."""
    for machine in members:
        machine.run("useradd --create-home --groups sudo ann && echo ann:secret | chpasswd && cp -r /root/.ssh /home/ann"
                    " && chown -R ann /home/ann")
    expect_exit(first, CREATE.replace("9.2", "9.77"), 1, "No machine was changed")
    typed = "(sleep 1; echo {}) | script --quiet --return --command 'runuser -u ann -- /usr/sbin/" + CREATE + "' /dev/null"
    expect_exit(first, typed.format("wrong"), 1, "sudo refused the password", "No machine was changed")
    expect_exit(first, typed.format("secret"), 0, "is running")


def three_commands(first: machines.Machine, second: machines.Machine) -> None:
    """They give a cluster that serves, and a second run of each changes nothing."""
    for command in (CREATE, FENCE, SERVICE):
        expect_exit(first, command, 0)
    first.run("curl --fail http://10.99.9.100/")
    scenarios.expect(findings(second), {"single-link:"}, "the findings in a new cluster")
    for command in (CREATE, FENCE, SERVICE):
        report = json.loads(first.output(f"{command} --output-as=json"))
        scenarios.expect(report["result"], "unchanged", f"a second run of {command}")
    expect_exit(first, f"{CREATE} --name other", 1, "already belongs to a cluster")


def standby(first: machines.Machine, second: machines.Machine) -> None:
    """`check` reports a file that differs and a missing package, and `sync` repairs the file."""
    first.run(f"systole move web node1 {FORCED}")
    second.run("echo '# edited' >>/etc/nginx/nginx.conf")
    scenarios.expect(findings(first), {"single-link:", "file-differs:/etc/nginx/nginx.conf"}, "the findings after an edit")
    # The first package has the program, and the second the unit. The init script stays, and systemd makes a unit of it.
    for package in ("nginx", "nginx-common"):
        second.run(f"apt-get remove -y {package}")
        assert "agent-missing:web-nginx" in findings(first), f"without {package}: {findings(first)}"
    second.run("apt-get install -y --no-download nginx && systemctl disable --now nginx")
    expect_exit(first, "systole sync /etc/nginx --yes", 0, "-# edited")
    second.run("grep edited /var/lib/systole/replaced/*/etc/nginx/nginx.conf")
    scenarios.expect(findings(first), {"single-link:"}, "the findings after the copy")


def service_copies(first: machines.Machine, second: machines.Machine) -> None:
    """On the standby, `sync web` fetches settings and a large sparse file. Until then, a drill does not begin."""
    large = "/etc/nginx/large.bin"
    first.run(f"head -c 9M /dev/urandom >{large} && truncate -s 80M {large} && chown www-data {large} && chmod 640 {large}")
    second.run(f"truncate -s 80M {large} && echo '# later' >>/etc/nginx/nginx.conf")
    expect_exit(second, "systole drill --yes", 3, "/etc/nginx/")
    expect_exit(second, "cd /root && touch web && systole sync web --dry-run", 2, "means ./web")
    expect_exit(second, "cd / && systole sync web --yes", 0, "-# later", "on node2 is newer", "in pieces")
    state = f"md5sum {large} /etc/nginx/nginx.conf; stat -c %U:%a {large}; ls -A /etc/nginx"
    scenarios.expect(second.output(state), first.output(state), "the copies")
    second.run(f"test -s /var/lib/systole/replaced/*{large} && test $(du -m {large} | cut -f1) -lt 20")
    expect_exit(second, "cd / && systole sync web --dry-run", 0)
    expect_exit(first, f"rm {large} && systole sync web --delete --yes", 0, "Removing")
    scenarios.expect(findings(first), {"single-link:"}, "the findings after the copies")


def careful_copies(first: machines.Machine, second: machines.Machine) -> None:
    """`sync` follows a link that it is given, and a file stays as private as its folder makes it."""
    first.run("mkdir -m 700 /opt/private && echo secret >/opt/private/key")
    first.run("ln -s /opt/private/key /etc/key && ln -s /etc /opt/etc")
    expect_exit(first, "systole sync /etc/key --yes", 0)
    scenarios.expect(second.output("cat /etc/key; stat -c %a /opt/private"), "secret\n700", "the copy and its folder")
    assert "differs between machines" in first.run("systole sync /opt/etc/hostname --yes", check=False).stdout


def refusals(first: machines.Machine, second: machines.Machine) -> None:
    """Each of these would run a service twice, fence the wrong node, or lose a file."""
    first.run("ln -s /lib/systemd/system/nginx.service /etc/systemd/system/httpd.service && systemctl daemon-reload")
    expect_exit(first, f"systole service add www --unit httpd {FORCED} --force", 1, "already manages")
    expect_exit(first, f"systole service add own --address 10.99.9.2 {FORCED}", 3, "cannot run")
    for nodes, reason in (("node1=10.99.9.7 node2=10.99.9.7", "the same address"), ("ip=10.99.9.7", "switches one machine")):
        expect_exit(first, f"systole fence add ipmilan {nodes} ipmitool_path=/bin/false --yes --force", 1, reason)
    first.run(f"systole move web node2 {FORCED} && systole maintenance on web --yes")
    for command in ("cluster stop node2", f"cluster remove node2 {FORCED}"):
        expect_exit(first, f"systole {command}", 3, "web-nginx would stay on node2")
    first.run(f"systole maintenance off web --yes && systole move web node1 {FORCED}")
    second.run("echo '# edited' >>/etc/corosync/corosync.conf")
    expect_exit(first, "systole cluster tune --tolerate 3s --yes", 3, "node2 has another corosync.conf")
    second.run("sed -i '$d' /etc/corosync/corosync.conf")


def fence_delay(machine: machines.Machine) -> int:
    """In milliseconds."""
    value = machine.output("crm_attribute --query --quiet --name two-node-fencing-delay")
    return int(value[:-2]) if value.endswith("ms") else 1000 * int(value[:-1])


def grow_and_shrink(first: machines.Machine, third: machines.Machine) -> None:
    """The web server keeps its process while a node comes and goes, and while the timeouts change."""
    server = first.main_pid("nginx")
    expect_exit(first, "systole cluster add node3=10.99.9.3", 0, "node3 is online")
    assert "2Node" not in third.output("corosync-quorumtool -s")
    expect_exit(first, "systole fence add netns socket=/power/socket node3=node3 --yes", 0)
    delay = fence_delay(first)
    expect_exit(first, "systole cluster tune --tolerate 30s --yes", 0)
    expect_exit(first, f"systole cluster remove node3 {FORCED}", 0)
    expect_exit(first, "systole undo --yes", 3, "corosync.conf")
    assert fence_delay(first) > 14000 + 13636 / 4 > delay, "the fence delay grows with the token timeout"
    assert "2Node" in first.output("corosync-quorumtool -s") and "node3" not in first.output("cibadmin --query")
    expect_exit(first, "systole cluster tune --tolerate 5s --yes", 0)
    assert first.output("corosync-cmapctl -g runtime.config.totem.token").endswith("= 3334")
    assert 3334 / 4 < fence_delay(first) - 14000 < 13636 / 4, "the fence delay shrinks with the token timeout"
    scenarios.expect(first.main_pid("nginx"), server, "the process of the web server")


def edit_with_crmsh(first: machines.Machine) -> None:
    """The editor gets crmsh's syntax, and a text that was not changed changes nothing."""
    edit = f"EDITOR='sed -i /^group.web/,+1s/stickiness=100/stickiness=200/' systole config edit {FORCED} --output-as=json"
    scenarios.expect(json.loads(first.output(edit))["result"], "settled", "the first edit")
    scenarios.expect(first.output("crm_resource --resource web --meta --get-parameter resource-stickiness"), "200", "the value")
    scenarios.expect(json.loads(first.output(edit))["result"], "unchanged", "the second edit")


def act_through_dashboard(first: machines.Machine) -> None:
    """The dashboard's service has no privileges, and gets them from the broker's socket."""
    first.run("adduser ann haclient && echo OPTIONS=--allow-actions >/etc/default/systole-dashboard"
              " && systemctl start systole-dashboard")

    def post(route: str, body: object, key: str = "") -> str:
        return first.output(f"curl --silent --json '{json.dumps(body)}' -H 'Systole-Login: {key}'"
                            f" --oauth2-bearer $(cat {DASHBOARD_TOKEN}) http://127.0.0.1:9664/api/v1/actions/{route}")

    machines.wait_until(lambda: first.run("curl --silent http://127.0.0.1:9664/", check=False).returncode == 0, 60, "it listens")
    credentials, drain = {"user": "ann", "password": "secret"}, {"action": "drain", "arguments": ["node2"]}
    assert "enable --now systole-actions.socket" in post("login", credentials)
    first.run("systemctl enable --now systole-actions.socket")
    key = json.loads(post("login", credentials))["key"]
    assert '"settled"' in post("apply", {**drain, "plan": json.loads(post("plan", drain, key))["id"]}, key)
    assert "ann" in first.output("systole history changes --limit 1")
    first.run("systole resume node2 --yes")


def set_up_cluster(lab: scenarios.Lab) -> None:
    """From clean machines to a failover."""
    with rack.new_rack(lab, 3, f"{PACKAGES} crmsh fence-agents") as site:
        first, second, third = site.nodes
        create_with_sudo(first, site.nodes)
        three_commands(first, second)
        standby(first, second)
        service_copies(first, second)
        careful_copies(first, second)
        refusals(first, second)
        edit_with_crmsh(first)
        act_through_dashboard(first)
        grow_and_shrink(first, third)
        expect_exit(first, "systole cluster restart --rolling", 0)
        expect_exit(first, "systole cluster stop node2 && systole cluster start node2", 0, "The nodes are online.")
        scenarios.expect(site.cuts, [], "the nodes that were fenced")
        first.run(f"systole move web node2 {FORCED}")
        site.pull_plug(second)
        founding.expect_status(first, "web-nginx.*Started node1")
        first.run("curl --fail http://10.99.9.100/")
        scenarios.expect(site.cuts, ["node2"], "the nodes that were fenced")


def unblock_without_arbiter(first: machines.Machine, arbiter: machines.Machine) -> None:
    """node2 is stopped, and the arbiter fails. The commands that `unblock` names give the device its vote back."""
    restore = "corosync-cfgtool -R && systole cluster start --all"
    arbiter.run("systemctl stop corosync-qnetd")
    founding.expect_status(first, "WITHOUT quorum")
    expect_exit(first, "systole cluster unblock --confirm --yes", 0, restore)
    arbiter.run("systemctl start corosync-qnetd")
    expect_exit(first, "systole cluster start node2", 0, "The nodes are online.")
    expect_exit(first, restore, 0)
    machines.wait_until(lambda: first.run("corosync-quorumtool -s", check=False).stdout.count("A,V,") == 2, 60, "it votes")
    assert "qdevice-no-vote:" not in findings(first)
    expect_exit(first, "systole cluster stop node2 && corosync-quorumtool -s", 0, "Quorate Qdevice")


def with_quorum_device(lab: scenarios.Lab) -> None:
    """The third machine votes for the other two, also after the timeouts have changed, and one node alone keeps quorum."""
    with rack.new_rack(lab, 3, PACKAGES) as site:
        first, second, arbiter = site.nodes
        expect_exit(first, f"{CREATE} --qdevice node3", 0)
        expect_exit(first, "systole cluster tune --tolerate 4s --yes", 0, "Restarting corosync-qdevice on node2")
        expect_exit(first, "systole cluster stop node2", 0)
        assert "Quorate Qdevice" in first.output("corosync-quorumtool -s")
        unblock_without_arbiter(first, arbiter)
        expect_exit(first, "systole cluster start --all", 0, "The nodes are online.")
        expect_exit(first, "systole cluster stop --all", 0)
        scenarios.expect([machine.main_pid("corosync") for machine in (first, second)], [0, 0], "Corosync after the stop")


def with_sbd_disk(lab: scenarios.Lab) -> None:
    """sbd on a shared disk fences a node that is cut off, also after the timeouts have changed.

    The machines share the host's kernel, so they have no watchdog device, and sbd resets a node by itself."""
    add = f"systole fence add sbd /dev/shared watchdog=/dev/null {FORCED}"
    agent = "fence-agents" if lab.debian == "12" else "fence-agents-sbd"
    with rack.new_rack(lab, 3, f"nginx sbd {agent}") as site, site.shared_disk("/dev/shared"):
        first = site.nodes[0]
        expect_exit(first, CREATE, 0)
        expect_exit(first, add, 3, "no watchdog would reset")
        expect_exit(first, f"{add} --force", 0, "Formatting /dev/shared")
        scenarios.expect(json.loads(first.output(f"{add} --force --output-as=json"))["result"], "unchanged", "a second run")
        for node in site.nodes:
            node.run("ln -s shared /dev/other")
        expect_exit(first, f"systole fence add sbd /dev/other {FORCED}", 3, "sbd would stop using /dev/shared")
        expect_exit(first, SERVICE, 0)
        expect_exit(first, "systole cluster add node3=10.99.9.3", 0, "Adding node3 to the fence device")
        assert "node-without-fencing:node3" not in findings(first)
        expect_exit(first, f"systole cluster remove node3 {FORCED}", 0)
        expect_exit(first, f"systole cluster tune --tolerate 2s {FORCED}", 0)
        first.run(f"systole move web node2 {FORCED}")
        site.split()
        # The fence delay protects the node that serves. Its peer is shown as offline only after the fencing has succeeded.
        founding.expect_status(site.nodes[1], "web-nginx.*Started node2", r"OFFLINE: \[ node1 \]")
        scenarios.expect([site.is_on(node) for node in site.nodes[:2]], [False, True], "the machines that run")
