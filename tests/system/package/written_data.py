"""The observer finds data by what is written, and the programs that work for a service without being its members."""

from tests.harness import rack
from tests.harness import root as roots
from tests.harness import systemd_machine as machines
from tests.system.package import cluster_commands, containers, engines, scenarios
from tests.system.package.cluster_commands import FORCED, expect_exit
from tests.system.package.engines import ADD, write

PACKAGES = f"{containers.PACKAGES} postgresql nginx haproxy apache2 libapache2-mod-php libcurl3-gnutls"
ADDRESS = "192.0.2.100"
# It stores each request in the file that the request names.
STORE = """import http.server, pathlib
class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        pathlib.Path(self.path).parent.mkdir(parents=True, exist_ok=True)
        pathlib.Path(self.path).write_text("an upload")
        self.send_response(200)
        self.end_headers()
http.server.HTTPServer(("", 8090), Page).serve_forever()
"""
SECOND_SSHD = "Port 2222\nPidFile none\nSubsystem sftp internal-sftp\n"


def add_unit(site: rack.Rack, name: str, text: str) -> None:
    """Writes a unit on all nodes."""
    for node in site.nodes:
        write(node.root, f"/etc/systemd/system/{name}", text)
        node.run("systemctl daemon-reload")


def findings(node: machines.Machine, rule: str) -> str:
    """What `systole check` finds for this rule, after the observer has stored what it has seen."""
    node.run("/usr/lib/pacemaker/systole-observer refresh && sleep 3")
    return " ".join(sorted(each for each in cluster_commands.findings(node) if each.startswith(f"{rule}:")))


def repair_of(node: machines.Machine, text: str) -> str:
    """The repair of the problem with this text."""
    problems = node.status()["problems"]
    return str(next(each["repair"] for each in problems if text in each["message"]))


def remove(node: machines.Machine, *names: str) -> None:
    """Removes services."""
    for name in names:
        expect_exit(node, f"systole service remove {name} {FORCED}", 0)


def plain_servers(site: rack.Rack) -> None:
    """Buffers and sessions are no data. A file that only the standby still has is copied back."""
    first, second = site.nodes
    for node in site.nodes:
        write(node.root, "/var/www/html/index.php", "<?php session_start(); $_SESSION['n'] = 1; echo 'page';")
        write(node.root, "/etc/nginx/sites-available/default",
              "server { listen 81; client_max_body_size 0; location / { proxy_pass http://127.0.0.1:80; } }\n")
        node.run("printf '%s\\n' 'listen front' ' bind :82' ' maxconn 50' ' server web 127.0.0.1:81' "
                 ">>/etc/haproxy/haproxy.cfg && sed -i 's/^global/&\\n maxconn 100/' /etc/haproxy/haproxy.cfg")
    first.run(f"{ADD} web --address {ADDRESS} --unit apache2 --unit nginx --unit haproxy --prefer node1")
    first.run(f"head -c 3000000 /dev/zero | curl -fsS --data-binary @- http://{ADDRESS}:82/index.php | grep page")
    first.run("ls /var/lib/php/sessions/sess_*")
    second.run("useradd customer")
    scenarios.expect(findings(first, "data-outside") + findings(first, "account-differs"), "", "the findings")
    first.run("rm /etc/haproxy/haproxy.cfg")
    expect_exit(first, "systole check || true", 0, "Run this as root on node2", "systole sync /etc/haproxy/haproxy.cfg")
    second.run("systole sync /etc/haproxy/haproxy.cfg --yes")
    first.run("haproxy -c -f /etc/haproxy/haproxy.cfg")
    remove(first, "web")


def uploads(site: rack.Rack) -> None:
    """A service without a mount begins to store files. The dumps of its timer are no data."""
    first = site.nodes[0]
    add_unit(site, "dump.service", "[Service]\nType=oneshot\nExecStart=/bin/sh -c 'date >/var/backups/dump; sleep 1'\n")
    add_unit(site, "dump.timer", "[Timer]\nOnActiveSec=1\nOnUnitActiveSec=5\nAccuracySec=1\n")
    first.run(f"{ADD} orders --unit store --unit dump.timer --prefer node1")
    first.run("curl -fsS --retry 9 --retry-connrefused http://localhost:8090/var/lib/orders/1")
    machines.wait_until(first.root.file("/var/backups/dump").exists, 60, "a dump")
    scenarios.expect(findings(first, "data-outside"), "data-outside:/var/lib/orders", "the findings")
    engines.await_standby(first, "orders", "not_ready", "--mirror DISK,/var/lib/orders")
    first.run(f"systole service change orders --stateless {FORCED}")
    scenarios.expect(findings(first, "data-outside"), "", "the findings of a stateless service")
    remove(first, "orders")


def container(site: rack.Rack) -> None:
    """The folder that the container only reads is no finding."""
    first = site.nodes[0]
    for node in site.nodes:
        node.run("tar -C /bin -c busybox | docker import - localhost/app && mkdir -p /srv/queue")
        write(node.root, "/srv/pages/start", "exec 3>/queue/open; echo 1 >&3; echo 1 >/rows/1; exec /busybox sleep 8765\n")
    add_unit(site, "boxed.service", "[Service]\nExecStart=/usr/bin/docker run --rm --init --network none --name boxed "
                                    "-v rows:/rows -v /srv/queue:/queue -v /srv/pages:/pages "
                                    "localhost/app /busybox sh /pages/start\n")
    first.run(f"{ADD} boxed --unit boxed --prefer node1")
    machines.wait_until(first.root.file("/srv/queue/open").exists, 60, "the container runs")
    scenarios.expect(findings(first, "data-outside"), "data-outside:/srv/queue data-outside:/var/lib/docker/volumes/rows/_data",
                     "the findings")
    remove(first, "boxed")


def second_database(site: rack.Rack) -> None:
    """A shell and a backup on the mount are no finding. The repair for the database works as it is printed."""
    first = site.nodes[0]
    version = first.output("ls /etc/postgresql")
    first.run(f"{ADD} db {engines.MOUNT} --address {ADDRESS} --unit store --prefer node1")
    first.run("systemd-run --unit shell --working-directory /srv/data sh -c 'exec sleep 600 >backup.tar'")
    scenarios.expect(findings(first, "foreign-process"), "", "the findings")
    first.run(f"systemctl stop shell && cd / && pg_createcluster {version} next -d /srv/data/next --port 5433 "
              "-o 'listen_addresses=*' -- --no-sync -A trust && "
              f"echo 'host all all all trust' >>/etc/postgresql/{version}/next/pg_hba.conf && "
              f"systemctl start postgresql@{version}-next")
    engines.await_standby(first, "db", "not_ready", "so a move would end it")
    first.run(f"{repair_of(first, 'so a move would end it')} {FORCED}")
    scenarios.expect(findings(first, "foreign-process"), "", "the findings after the repair")
    first.run(f"systole service change db --prefer node2 {FORCED}")
    assert site.nodes[1].main_pid(f"postgresql@{version}-next")
    site.hub.run(f"psql -h {ADDRESS} -p 5433 -U postgres -c 'SELECT 1'")
    remove(first, "db")


def sftp(site: rack.Rack) -> None:
    """The machine's sshd is a finding, and so is a second one until it has keys of its own."""
    first = site.nodes[0]
    first.run(f"{ADD} sftp {engines.MOUNT} --address {ADDRESS} --check tcp://{ADDRESS}:22 --prefer node1")
    engines.await_standby(first, "sftp", "not_ready", "host keys, which never follow")
    remove(first, "sftp")
    write(first.root, "/etc/ssh/sshd_config_sftp", SECOND_SSHD)
    add_unit(site, "sftp.service", "[Service]\nExecStart=/usr/sbin/sshd -D -f /etc/ssh/sshd_config_sftp\n")
    first.run(f"{ADD} sftp {engines.MOUNT} --address {ADDRESS} --unit sftp --check tcp://{ADDRESS}:2222 --prefer node1")
    scenarios.expect(findings(first, "foreign-process"), "foreign-process:sftp.service", "the findings")
    first.run("mkdir /etc/sftp && ssh-keygen -q -t ed25519 -N '' -f /etc/sftp/key && "
              "echo 'HostKey /etc/sftp/key' >>/etc/ssh/sshd_config_sftp")
    first.run(f"systole sync sftp --yes && systole restart sftp {FORCED}")
    engines.await_standby(first, "sftp", "ready")
    remove(first, "sftp")


def git(site: rack.Rack) -> None:
    """The machine's sshd is a finding beside other programs too, if an account for git owns data."""
    first = site.nodes[0]
    for node in site.nodes:
        node.run("useradd --system --uid 701 --no-user-group --shell /usr/bin/git-shell git")
    add_unit(site, "idle.service", "[Service]\nExecStart=/bin/sleep infinity\n")
    first.run(f"{ADD} code {engines.MOUNT} --address {ADDRESS} --unit idle --prefer node1")
    first.run(f"install -d -o git {engines.MOUNT.split(',')[1]}/shop.git && systole restart code {FORCED}")
    scenarios.expect(findings(first, "foreign-process"), "foreign-process:sshd", "the findings")
    remove(first, "code")


PARTS = (plain_servers, uploads, container, second_database, sftp, git)


def prepare(root: roots.Root) -> None:
    """Each machine has host keys of its own."""
    containers.prepare(root)
    root.run("rm /etc/ssh/ssh_host_* && ssh-keygen -A && systemctl disable apache2 nginx haproxy postgresql")


def set_up(site: rack.Rack) -> None:
    """A cluster in which no application runs."""
    for node in site.nodes:
        write(node.root, "/usr/local/bin/store", STORE)
    add_unit(site, "store.service", "[Service]\nExecStart=/usr/bin/python3 /usr/local/bin/store\n")
    engines.create_cluster(site)


def find_written_data(lab: scenarios.Lab) -> None:
    """Each part removes its services."""
    with rack.new_rack(lab, 2, PACKAGES + (" docker-cli" if lab.debian != "12" else ""), prepare) as site:
        set_up(site)
        for part in PARTS:
            part(site)
        scenarios.expect(site.cuts, [], "the nodes that were fenced")
