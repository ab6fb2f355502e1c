"""Services as values on real machines: the services file, failed commands, and the files that units need."""

import json

from tests.harness import rack
from tests.harness import systemd_machine as machines
from tests.system.package import scenarios
from tests.system.package.cluster_commands import CREATE, FENCE, FORCED, expect_exit
from tests.system.package.habits import APP, expect_running
from tests.system.package.services import ADDRESS

WEB = f"version: 1\nservices:\n  web:\n    address: {ADDRESS}\n    unit: nginx\n    check: http://{ADDRESS}/\n"
BROKER = """import os, socket, time
folder = "/mnt/broker@" + socket.gethostname()
os.makedirs(folder, exist_ok=True)
queue = open(folder + "/queue", "w")
time.sleep(9999)
"""


def apply_file(node: machines.Machine, text: str, options: str = "") -> bool:
    """Applies a services file, and returns whether that has changed anything."""
    node.root.file("/root/services.yaml").write_text(text)
    return json.loads(node.run(f"systole apply /root/services.yaml {options} {FORCED} --output-as=json").stdout)["changed"]


def failed_first_start(site: rack.Rack) -> None:
    """The cluster's first service does not start. Its other unit then runs as before, and no files follow."""
    first = site.nodes[0]
    for node in site.nodes:
        node.root.file("/etc/systemd/system/till.service").write_text(APP)
        node.root.file("/etc/systemd/system/broken.service").write_text(
            "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/false\n")
    first.run("systemctl enable --now till")
    expect_exit(first, f"systole service add till --unit till --unit broken {FORCED}", 4, "The machines are as they were before")
    expect_running(site, "till", 1)
    expect_exit(first, "systemctl is-enabled till && ! cibadmin --query | grep follow-changes", 0, "enabled")
    for node in site.nodes:
        node.run("systemctl disable --now till && rm /etc/systemd/system/till.service /etc/systemd/system/broken.service")


def failed_commit(site: rack.Rack) -> None:
    """Somebody takes the service's name while its linked unit stops. The unit then runs as before."""
    first = site.nodes[0]
    for node in site.nodes:
        node.root.file("/opt/shop.service").write_text(APP + "[Service]\nExecStop=-/bin/sh /root/intrude\n")
        node.run("systemctl enable /opt/shop.service")
    first.root.file("/root/intrude").write_text(
        """cibadmin -C -o resources -X '<template id="shop" class="lsb" type="shop"/>'; rm /root/intrude""")
    first.run("systemctl start shop")
    expect_exit(first, f"systole service add shop --unit shop {FORCED}", 1, "The machines are as they were before")
    expect_running(site, "shop", 1)
    for node in site.nodes:
        expect_exit(node, "systemctl is-enabled shop && ! systemctl cat shop | grep Systole", 0, "enabled")
    first.run("""cibadmin -D -X '<template id="shop"/>'""")
    expect_exit(first, f"systole service add shop --unit shop --prefer node2 {FORCED}", 0)
    expect_running(site, "shop", 2)


def failed_commit_with_settings(site: rack.Rack) -> None:
    """The standby's unit starts again with its own settings, and not with those that the command had copied."""
    first, second = site.nodes
    for node in site.nodes:
        node.root.file("/etc/systemd/system/queue.service").write_text(
            "[Service]\nEnvironmentFile=-/etc/default/queue\n"
            "ExecStart=/bin/sh -c 'echo job=$JOB >/run/job; exec sleep infinity'\nExecStop=-/bin/sh /root/intrude\n")
    first.root.file("/etc/default/queue").write_text("JOB=mail\n")
    for node in site.nodes:
        node.run("systemctl start queue")
    first.root.file("/root/intrude").write_text(
        """cibadmin -C -o resources -X '<template id="queue" class="lsb" type="queue"/>'; rm /root/intrude""")
    expect_exit(first, f"systole service add queue --unit queue {FORCED}", 1, "Copying the settings to node2", "as they were")
    expect_exit(first, "systemctl is-active queue && grep -x job=mail /run/job", 0)
    expect_exit(second, "systemctl is-active queue && grep -x job= /run/job", 0)
    for node in site.nodes:
        node.run("systemctl stop queue")
    first.run("""cibadmin -D -X '<template id="queue"/>'""")


def copied_programs(site: rack.Rack) -> None:
    """A template and its program that only one node has are copied, and cause no objection."""
    first, second = site.nodes
    first.root.file("/usr/local/bin/clerk").write_text("#!/bin/sh\nexec sleep infinity\n")
    first.root.file("/etc/systemd/system/clerk@.service").write_text("[Service]\nExecStart=/usr/local/bin/clerk\n")
    first.run("chmod +x /usr/local/bin/clerk && systemctl start clerk@a")
    expect_exit(first, f"systole service add clerk --unit clerk@a {FORCED}", 0, "Copying the settings to node2")
    first.run(f"systole move clerk node2 {FORCED}")
    second.run("systemctl is-active clerk@a")
    first.run(f"systole service remove clerk {FORCED}")


def slow_removal(site: rack.Rack) -> None:
    """A member whose stop takes longer than the default timeout leaves its service without a fencing."""
    first = site.nodes[0]
    for node in site.nodes:
        node.root.file("/etc/systemd/system/front.service").write_text(APP)
        node.root.file("/etc/systemd/system/slow.service").write_text(APP + "[Service]\nExecStop=/bin/sleep 25\n")
    expect_exit(first, f"systole service add pair --unit front --unit slow {FORCED}", 0)
    expect_exit(first, f"systole service change pair --remove slow {FORCED}", 0)
    expect_running(site, "slow")
    first.run(f"systole service change pair --unit slow {FORCED} && systole set pair-slow stop.timeout=5min {FORCED}")
    expect_exit(first, "systole service change pair --remove slow --dry-run || true", 0, "pair-slow is stopped first")
    first.run(f"systole service remove pair {FORCED}")


def bound_to_the_node(site: rack.Rack) -> None:
    """A server writes to a folder that is named after the node."""
    first = site.nodes[0]
    for node in site.nodes:
        node.root.file("/usr/local/bin/broker").write_text(BROKER)
        node.root.file("/etc/systemd/system/broker.service").write_text("[Service]\nExecStart=python3 /usr/local/bin/broker\n")
    members = f"--mount tmpfs,/mnt,tmpfs --address {ADDRESS} --unit broker --prefer node1"
    expect_exit(first, f"systole service add broker {members} {FORCED}", 0)
    expect_exit(first, "systole check || true", 0, "data-outside:/mnt/broker@node1")
    first.run(f"systole service remove broker {FORCED}")


def lost_race(site: rack.Rack) -> None:
    """Somebody else makes the unit a resource while it stops. Taking the steps back would run it twice."""
    first = site.nodes[0]
    for node in site.nodes:
        node.root.file("/etc/systemd/system/race.service").write_text(APP + "[Service]\nExecStop=-/bin/sh /root/intrude\n")
        node.run("systemctl enable --now race")
    first.root.file("/root/intrude").write_text("""rm /root/intrude; cibadmin -C -o resources -X '
        <primitive id="rival" class="systemd" type="race"><meta_attributes id="rival-meta">
        <nvpair id="rival-role" name="target-role" value="Stopped"/></meta_attributes></primitive>'""")
    expect_exit(first, f"systole service add race --unit race {FORCED}", 1, "another command has given")
    expect_running(site, "race")
    expect_exit(first, "systemctl is-enabled race", 1, "disabled")
    expect_exit(first, f"systole service remove rival {FORCED}", 0)


def services_file(site: rack.Rack) -> None:
    """The file takes nginx over, but not with a wrong check or address."""
    first = site.nodes[0]
    first.run("systemctl start nginx")
    expect_exit(first, f"systole service add web -a {ADDRESS} -u nginx --check http://{ADDRESS}/typo {FORCED}", 3, "404")
    scenarios.expect([apply_file(first, WEB), apply_file(first, WEB)], [True, False], "the changes of two runs")
    expect_exit(first, "systemctl is-enabled nginx", 1, "disabled")
    expect_exit(first, f"systole service change web --check tcp://{ADDRESS}:81 {FORCED}", 3, "would check nothing")
    expect_exit(first, f"systole cluster address node1={ADDRESS}", 1, "web-address already manages")
    for form in ("", "--services"):
        expect_exit(first, f"systole config show {form} | sed s/{ADDRESS}/203.0.113.1/ | systole apply - {FORCED}", 3,
                    "cannot run web-address")
    scenarios.expect(apply_file(first, first.run("systole config show --services").stdout, "--prune"), False, "a change")


def needed_files(site: rack.Rack) -> None:
    """`check` compares and `backup` stores a template, its environment, a link's target, settings and a certificate."""
    first = site.nodes[0]
    for node in site.nodes:
        node.root.file("/etc/systemd/system/till@.service").write_text(APP + "[Service]\nEnvironmentFile=/opt/%i.env\n")
        node.run("echo CERTIFICATE=/etc/ssl/till.pem >/opt/one.env && echo 1 >/etc/ssl/till.pem")
    expect_exit(first, f"systole service add till --unit till@one {FORCED} && systole backup /root/all.tar.gz", 0)
    paths = ("/etc/systemd/system/till@.service", "/opt/one.env", "/opt/shop.service", "/etc/nginx/mime.types",
             "/etc/ssl/till.pem")
    first.run(f"md5sum {' '.join(paths)} >/root/sums; echo '#' | tee -a {' '.join(paths)}")
    expect_exit(first, "systole check || true", 0, *paths)
    # A certificate that exists may have been renewed, and stays.
    first.run("rm /etc/ssl/till.pem")
    expect_exit(first, f"systole restore /root/all.tar.gz {FORCED} && md5sum -c /root/sums", 0)


def pruning(site: rack.Rack) -> None:
    """The removed services stop, and their units can be started by hand."""
    first = site.nodes[0]
    scenarios.expect(apply_file(first, WEB, "--prune"), True, "a change")
    expect_running(site, "shop")
    first.run("systemctl start shop")
    expect_running(site, "shop", 1)


def keep_services_as_values(lab: scenarios.Lab) -> None:
    """Each part begins where the one before has ended."""
    with rack.new_rack(lab, 2, "nginx") as site:
        site.nodes[0].run(f"{CREATE} --tolerate 10s && {FENCE}")
        for part in (failed_first_start, failed_commit, failed_commit_with_settings, copied_programs, slow_removal,
                     bound_to_the_node, lost_race, services_file, needed_files, pruning):
            part(site)
        scenarios.expect(site.cuts, [], "the nodes that were fenced")
