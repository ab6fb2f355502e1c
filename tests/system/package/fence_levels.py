"""The fencing levels that `systole fence add` makes, on machines with systemd and with Debian's agents."""

from tests.harness import rack
from tests.system.package import founding, scenarios
from tests.system.package.cluster_commands import CREATE, FENCE, FORCED, expect_exit

ADD = "systole fence add --yes"
PING = f"{ADD} heuristics_ping ping_count=1 ping_good_count=1 ping_targets={rack.NETWORK}"


def fence_through_levels(lab: scenarios.Lab) -> None:
    """kdump, a ping and the switch of the first supply come before the only device that really stops a node."""
    with rack.new_rack(lab, 2, "fence-agents iputils-ping") as site:
        first, second = site.nodes
        expect_exit(first, f"{CREATE} --tolerate 6s", 0)
        expect_exit(first, f"{ADD} redfish node2={rack.NETWORK}.1", 3, "You have to set login name")
        first.run("printf on >/power/supply && touch --date=@0 /power/supply")
        expect_exit(first, f"{ADD} dummy status_file=/power/supply", 0)
        expect_exit(first, FENCE, 3, "--second-supply")
        expect_exit(first, f"{FENCE} --second-supply", 0)
        expect_exit(first, f"{PING}.99", 3, "check that ping_targets answer")
        expect_exit(first, f"{PING}.1", 0)
        # The agent's own monitor fails without a crash kernel.
        expect_exit(first, f"{ADD} kdump timeout=2 pcmk_monitor_action=metadata", 0)
        first.run(f"systole service add web --address {rack.NETWORK}.100 {FORCED} && systole move web node2 {FORCED}")
        # Both nodes still reach the switches, but only the first one gets an answer to its ping.
        second.run(f"ip route add blackhole {rack.NETWORK}.1")
        site.split()
        founding.expect_status(first, "web-.*Started node1")
        scenarios.expect(site.cuts, ["node2"], "the nodes that were fenced")
        assert first.output("stat --format=%Y /power/supply") != "0", "the first supply was not switched"
