"""A real etcd at the switch of a lab. The nodes have neither ssh nor systemd, so a script keeps their guards running."""

from tests.harness import lab as labs
from tests.harness.devices import witness
from tests.harness.devices.witness import GUARD

ETCD = labs.SOURCE / "build/etcd-server/usr/bin/etcd"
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
    return witness.url_at(f"{lab.subnet}.254")


def start(lab):
    """Starts etcd. The nodes of an OperatedLab start their guards from the next boot on."""
    for node in lab.nodes:
        node.install("before-manager", START_GUARD.format(url=url_of(lab), guard=GUARD))
    witness.start_etcd(lab.hub, ETCD, f"{lab.subnet}.254", lab.directory / "etcd")


def enable(node):
    """Creates the record, and tells the cluster to use it."""
    labs.wait_until(lambda: node.succeeds(f"{GUARD} create /etc/systole/witness/settings"), 60, "etcd has the record")
    node.run(f"crm_attribute --name fence-witness --update {url_of(node.lab)}")
