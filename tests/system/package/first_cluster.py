"""Follows doc/admin/ipmi-cluster.md word for word on a terminal, with IPMI devices. Then it splits that cluster many times."""

import random
import re
import time

from tests.harness import lab as labs
from tests.harness import rack
from tests.harness import systemd_machine as machines
from tests.harness.devices import ipmi
from tests.harness.reader import await_example, type_example
from tests.system.package import cluster_commands, founding, scenarios

PAGE = labs.SOURCE / "doc/admin/ipmi-cluster.md"
PARTITIONS = 20


def serving_nodes(site: rack.Rack) -> list[machines.Machine]:
    """The machines whose kernel has the service's address."""
    running = [node for node in site.nodes if site.is_on(node)]
    return [node for node in running if f"{rack.NETWORK}.100/" in node.run("ip address", check=False).stdout]


def expect_takeover(site: rack.Rack, survivor: machines.Machine) -> None:
    """Waits until the other node has been fenced, and the survivor alone serves."""
    machines.wait_until(lambda: site.cuts, 120, "a node is fenced")
    founding.expect_status(survivor, f"web-nginx.*Started node{survivor.number}")
    survivor.run("crm_resource --wait")
    site.hub.run(f"ip neighbour flush all && curl --fail --max-time 10 http://{rack.NETWORK}.100/")
    scenarios.expect(serving_nodes(site), [survivor], "the machines that have the address")


def rejoin(site: rack.Rack, victim: machines.Machine) -> None:
    """Connects the node that was fenced, and waits until both nodes are members."""
    site.plug_in(victim)
    for node in site.nodes:
        founding.expect_status(node, r"Online: \[ node1 node2 \]", "partition with quorum")
    site.nodes[0].run("crm_resource --wait")


def cut_power(site: rack.Rack) -> None:
    """The last step of the page, for each node."""
    for survivor, victim in (site.nodes, site.nodes[::-1]):
        scenarios.expect(serving_nodes(site), [victim], "the machines that have the address")
        site.pull_plug(victim)
        founding.expect_status(survivor, f"web-nginx.*Started node{survivor.number}")
        site.hub.run(f"curl --fail --max-time 10 http://{rack.NETWORK}.100/")
        rejoin(site, victim)
        scenarios.expect(serving_nodes(site), [survivor], "the machines that have the address")
        assert f"node{survivor.number}" not in site.cuts, site.cuts
        site.cuts.clear()


def split_repeatedly(site: rack.Rack) -> None:
    """The serving node survives each partition, wherever the DC was. Both nodes reach both IPMI devices."""
    first, second = site.nodes
    ipmi.record_commands(site)
    for number in range(PARTITIONS):
        survivor, victim = (second, first) if number % 2 else (first, second)
        # The node that stays in the cluster becomes the DC.
        restarted = f"node{1 + number // 2 % 2}"
        first.run(f"systole cluster stop {restarted} && systole cluster start {restarted}")
        first.run(f"systole move web node{survivor.number} {cluster_commands.FORCED}")
        # The split can come at any moment of the token's round.
        time.sleep(1 + random.random())
        site.split()
        expect_takeover(site, survivor)
        rejoin(site, victim)
        fenced = f"node{victim.number}"
        scenarios.expect(ipmi.take_off_commands(site), [fenced], f"the nodes that were fenced in partition {number + 1}")
        scenarios.expect(set(site.cuts), {fenced}, f"the nodes that lost power in partition {number + 1}")
        print(f"partition {number + 1}: {fenced} was fenced; IPMI repeated its request {len(site.cuts) - 1} times", flush=True)
        site.cuts.clear()


def follow_page(lab: scenarios.Lab, with_splits: bool = True) -> None:
    """The packages of the first block are installed before the machines boot, because the rack has no mirror."""
    blocks = re.findall(r"^```sh\n# On (.*?)\n(.*?)^```$", PAGE.read_text(), re.M | re.S)
    scenarios.expect([place for place, _ in blocks], ["both nodes"], "the blocks of the page")
    packages = re.fullmatch(r"(?:apt install \./systole\*\.deb|sh /srv/systole/install systole) (.*)\n", blocks[0][1])
    assert packages, blocks[0][1]
    with rack.new_rack(lab, 2, f"{packages[1]} openipmi") as site:
        ipmi.start_devices(site)
        first = site.nodes[0]
        began = time.monotonic()
        for example in ("ipmi-cluster.md#create", "ipmi-cluster.md#fence", "ipmi-cluster.md#service"):
            type_example(first, example)
        print(f"The three commands took {time.monotonic() - began:.1f} s.", flush=True)
        await_example(first, "ipmi-cluster.md#status")
        type_example(first, "ipmi-cluster.md#move")
        type_example(first, "ipmi-cluster.md#check", status=1)
        scenarios.expect(cluster_commands.findings(site.nodes[1]), {"single-link:", "fence-shares-power:"},
                         "the findings in the new cluster")
        cut_power(site)
        await_example(first, "ipmi-cluster.md#history")
        if with_splits:
            split_repeatedly(site)


def follow_page_only(lab: scenarios.Lab) -> None:
    """The part of the test that the default run has time for."""
    follow_page(lab, with_splits=False)
