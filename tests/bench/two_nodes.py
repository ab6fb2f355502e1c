"""The case `pair` of the failover benchmark: one of two nodes loses power, until its address answers from the other.

Systole runs with what `cluster create`, `fence add` and `service add` write. keepalived and Pacemaker run with their defaults,
and Pacemaker once more with Systole's corosync.conf. Lab nodes have no sshd, so the commands write files.
"""

import functools
import statistics
import time

from tests.bench import comparison, failover_lab
from tests.bench import failover_probes as probes
from tests.bench.comparison import SYSTOLE
from tests.bench.failover_lab import PACEMAKER
from tests.faults.managers import KEEPALIVED_CONF
from tests.harness import lab as labs
from tests.system.cluster import demo
from tests.system.cluster.watched import primitive
from tests.system.generated.keepalived.sides import KEEPALIVED

LIMIT = 1.1
DEFAULT_TOKEN = 3000


class CreatedLab(labs.Lab):
    """Its corosync.conf is that of `systole cluster create`, with the lab's logging and scheduling."""

    def __init__(self, systole, *words, **options):
        super().__init__(*words, **options)
        self.created = labs.run(systole, "cluster", "create", "--dry-run", "--tolerate", "3s",
                                *(f"{node.name}={node.address}" for node in self.nodes)).stdout

    def corosync_conf(self):
        usual = super().corosync_conf()
        system = usual[usual.index("system {"):usual.index("quorum {")]
        logging = usual[usual.index("logging {"):usual.index("nodelist {")]
        return system + self.created.replace("logging {\n    to_syslog: yes\n}\n", logging)

    def start(self):
        for node in self.nodes:
            node.make_disk()
            (node.directory / "etc-corosync/authkey").write_bytes(bytes(range(256)))
        super().start()


def measure(lab, victim, phase):
    """Returns the seconds from the power cut until the address answers again. The cut comes after `phase` seconds more."""
    labs.wait_until(lambda: f"{demo.ADDRESS}/" in victim.run("ip", "address").stdout, 60, f"{victim.name} has the address")
    # Both the agents and keepalived repeat their announcements for some seconds.
    time.sleep(6 + phase)
    probes.first_answer(lab, demo.ADDRESS)
    began = time.monotonic()
    # The port goes down first, because the kernel of a killed lab node would answer until its namespace is removed.
    victim.link(False)
    victim.kill()
    return probes.first_answer(lab, demo.ADDRESS) - began


def created_lab(args):
    """The class of a lab with the corosync.conf of this build."""
    return functools.partial(CreatedLab, args.stage / "usr/sbin/systole")


def with_systole(args, run, phase):
    """The victims alternate, because the two nodes have different turns to fence."""
    with failover_lab.running_cluster(args, SYSTOLE, created_lab(args), count=2) as lab:
        node, victim = lab.nodes[0], lab.nodes[run % 2]
        node.run("cibadmin --query >/srv/cib.xml"
                 " && systole fence add netns node1=node1 node2=node2 --yes --xml-file /srv/cib.xml"
                 f" && systole service add web --address {demo.ADDRESS} --yes --xml-file /srv/cib.xml"
                 " && systole apply /srv/cib.xml --yes"
                 f" && systole move web {victim.name} --yes --allow-interruption")
        return measure(lab, victim, phase)


def with_pacemaker(args, run, phase, is_tuned):
    """Its fence device has no delay, and so does not prevent a fence race."""
    lab_class = created_lab(args) if is_tuned else labs.Lab
    with failover_lab.running_cluster(args, PACEMAKER, lab_class, count=2, token=DEFAULT_TOKEN) as lab:
        victim = lab.nodes[run % 2]
        address = primitive("address", "ocf:heartbeat:IPaddr2", {"ip": demo.ADDRESS, "cidr_netmask": 24}, "10s")
        failover_lab.configure(lab, address, f'<rsc_location id="home" rsc="address" node="{victim.name}" score="100"/>')
        return measure(lab, victim, phase)


def with_keepalived(args, _run, phase):
    """Corosync runs idle beside it."""
    with labs.Lab(args.lab, args.stage, count=2, manager="/srv/manager") as lab:
        for node, priority in zip(lab.nodes, (150, 100)):
            node.install("keepalived.conf", KEEPALIVED_CONF.format(priority=priority, address=demo.ADDRESS))
            (node.directory / "srv/keepalived.conf").chmod(0o644)
            node.install("keepalived", KEEPALIVED.read_bytes())
            node.install("manager", "#!/bin/sh\nexec /srv/keepalived --vrrp --dont-fork --log-console --no-syslog "
                                    "--use-file /srv/keepalived.conf\n")
        lab.start()
        return measure(lab, lab.nodes[0], phase)


def compare(args):
    """Returns false if Systole takes more than LIMIT times as long as keepalived."""
    sides = {SYSTOLE: with_systole, "keepalived": with_keepalived,
             PACEMAKER: functools.partial(with_pacemaker, is_tuned=False),
             f"{PACEMAKER} with our corosync.conf": functools.partial(with_pacemaker, is_tuned=True)}
    samples = {side: [] for side in sides}
    for run in range(args.runs):
        for side, with_side in sides.items():
            # The cuts are spread over the second between two of keepalived's advertisements.
            samples[side].append(with_side(args, run, (run + 0.5) / args.runs))
    for side, figure in comparison.milliseconds(samples).items():
        comparison.show("power cut: the address answers", {side: figure})
    ratio = statistics.median(samples[SYSTOLE]) / statistics.median(samples["keepalived"])
    return comparison.show("Systole's time over keepalived's", {"ratio": f"{ratio:.2f}"}, ratio > LIMIT)
