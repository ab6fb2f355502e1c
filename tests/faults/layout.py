"""How the site of a sick machine differs from the tutorial's, and the files that its nodes get before they boot."""

import dataclasses
import pathlib
import re
import shutil

from tests.harness import root as roots

AGENT, UNIT, PID_FILE = "ocf:bench:daemon", "daemon", "/srv/nginx.pid"
FAULT_FOLDER, DISK = "/srv/faults", "/srv/disk"
FOLDERS_ON_DISK = ("/var/lib/pacemaker", "/var/lib/corosync", "/var/log/pacemaker", "/var/log/corosync")

# Corosync computes for a while at its start, and can spin while a membership forms. With real-time priority, it would then take
# the processors from its peers and from the other sites. Huge pages make the start cheaper.
COROSYNC_DROP_IN = "[Service]\nRestrictRealtime=yes\nEnvironment=GLIBC_TUNABLES=glibc.malloc.hugetlb=1\n"

# The server writes nothing to /run or /var, so that their faults hit only the cluster manager.
NGINX_CONF = f"""master_process off;
pid {PID_FILE};
error_log stderr;
events {{}}
http {{ access_log off; server {{ listen 80; return 200 "$hostname $pid"; }} }}
"""
UNIT_FILE = f"""[Service]
ExecStartPre=/usr/bin/test ! -e {FAULT_FOLDER}/no-backend
ExecStart=/usr/sbin/nginx -e stderr -c /srv/nginx.conf -g "daemon off;"
Restart=always
RestartSec=5
"""


@dataclasses.dataclass(frozen=True)
class Layout:
    """Each such site has three networks: for Corosync, for the service and for the IPMI devices."""

    nodes: int = 2
    has_unit: bool = False  # systemd runs the web server, instead of an OCF agent
    has_disk: bool = False  # the cluster's state and log files have a file system of their own
    needs_gateway: bool = False  # the service must run on a node that reaches the hub
    has_check: bool = False  # the cluster requests the page


def node_names(layout: Layout | None) -> tuple[str, ...]:
    """None stands for the tutorial's site."""
    return tuple(f"node{number + 1}" for number in range(layout.nodes if layout else 2))


def trim(root: roots.Root) -> None:
    """Makes the set-up cheaper, and keeps a machine from disturbing the other sites."""
    for unit in ("corosync", "pacemaker", "nginx", "logd", "e2scrub_reap"):
        root.file(f"/etc/systemd/system/multi-user.target.wants/{unit}.service").unlink(missing_ok=True)
    # With an init script, `systemctl enable` reloads systemd several times.
    shutil.rmtree(root.file("/etc/init.d"))
    for unit in ("timers.target", "getty.target", "systemd-logind.service"):
        root.file(f"/etc/systemd/system/{unit}").symlink_to("/dev/null")
    drop_ins = root.file("/etc/systemd/system/corosync.service.d")
    drop_ins.mkdir(exist_ok=True)
    (drop_ins / "bench.conf").write_text(COROSYNC_DROP_IN)
    with root.file("/root/.ssh/config").open("a") as config:
        config.write("KexAlgorithms curve25519-sha256\n")
    root.file("/etc/ssh/sshd_config.d/bench.conf").write_text("UsePAM no\nHostKey /etc/ssh/ssh_host_ed25519_key\n")


def show_process(root: roots.Root) -> None:
    """Makes Debian's nginx answer from one process, and name it in a header."""
    settings = root.file("/etc/nginx/nginx.conf")
    settings.write_text(settings.read_text().replace("worker_processes auto", "worker_processes 1"))
    root.file("/etc/nginx/conf.d/process.conf").write_text("add_header Process $pid;\n")


def keep_connections(root: roots.Root) -> None:
    """Keeps Debian's nginx from closing a connection during a day, which would look like a reset."""
    root.file("/etc/nginx/conf.d/patience.conf").write_text("client_header_timeout 1d;\nkeepalive_time 1d;\n"
                                                            "keepalive_requests 1000000;\n")


def allow_connections(root: roots.Root, count: int) -> None:
    """Lets Debian's nginx have so many more connections. It closes idle ones when a sixteenth of its limit is left."""
    settings, limit = root.file("/etc/nginx/nginx.conf"), count + count // 8 + 768
    settings.write_text(f"worker_rlimit_nofile {limit};\n"
                        + re.sub(r"worker_connections \d+", f"worker_connections {limit}", settings.read_text()))


def add_disk(root: roots.Root) -> None:
    """Moves the cluster's folders to a loop device, which goes away with the root."""
    image, disk = root.upper.parent / "disk", root.file(DISK)
    disk.mkdir()
    roots.run("mkfs.ext4", "-q", "-m0", "-E", "lazy_journal_init", image, "600M")
    roots.run("mount", "-o", "loop,errors=remount-ro,noinit_itable", image, disk)
    for number, folder in enumerate(map(root.file, FOLDERS_ON_DISK)):
        roots.run("cp", "-a", folder, disk / str(number))
        roots.run("mount", "--bind", disk / str(number), folder)


def equip(root: roots.Root, layout: Layout) -> None:
    """Gives a node the web server and the disk."""
    agent = root.file("/usr/lib/ocf/resource.d/bench/daemon")
    agent.parent.mkdir()
    shutil.copy(pathlib.Path(__file__).with_name("daemon_agent.sh"), agent)
    root.file(FAULT_FOLDER).mkdir()
    root.file("/srv/nginx.conf").write_text(NGINX_CONF)
    root.file(f"/etc/systemd/system/{UNIT}.service").write_text(UNIT_FILE)
    if layout.has_disk:
        add_disk(root)
