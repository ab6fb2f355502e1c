"""A real etcd at the switch of a lab. The nodes have neither ssh nor systemd, so a script keeps their guards running."""

import contextlib
import os
import pathlib
import subprocess

from tests.harness import lab as labs

ETCD = pathlib.Path(__file__).resolve().parents[3] / "build/etcd-server/usr/bin/etcd"
GUARD = "/usr/lib/pacemaker/systole-guard"
START_GUARD = """if mkdir /run/guard-started; then
    mkdir -p /etc/systole /var/lib/systole /srv/etc/witness /srv/state
    mount --bind /srv/etc /etc/systole
    mount --bind /srv/state /var/lib/systole
    echo systole-witness-settings-1 id=lab urls={url} >/etc/systole/witness/settings
    while sleep 0.2; do [ -e /run/guard-broken ] || {guard}; done &
fi
"""


def url_of(lab):
    """Where the nodes reach the witness."""
    return f"http://{lab.subnet}.254:2379"


@contextlib.contextmanager
def running(lab):
    """Yields the process of etcd. The nodes of an OperatedLab start their guards from the next boot on."""
    url = url_of(lab)
    for node in lab.nodes:
        node.install("before-manager", START_GUARD.format(url=url, guard=GUARD))
    command = ["ip", "netns", "exec", lab.switch, ETCD, "--data-dir", lab.directory / "etcd", "--listen-client-urls", url,
               "--advertise-client-urls", url]
    with subprocess.Popen(command, stderr=subprocess.DEVNULL, env={"PATH": os.environ["PATH"]}) as etcd:
        try:
            yield etcd
        finally:
            etcd.kill()


def enable(node):
    """Creates the record, and tells the cluster to use it."""
    labs.wait_until(lambda: node.succeeds(f"{GUARD} create /etc/systole/witness/settings"), 60, "etcd has the record")
    node.run(f"crm_attribute --name fence-witness --update {url_of(node.lab)}")
