"""The set-up commands on a cluster whose corosync.conf somebody else has written."""

from tests.harness import rack
from tests.harness import systemd_machine as machines
from tests.system.package import founding, scenarios
from tests.system.package.cluster_commands import CREATE, FENCE, FORCED, expect_exit, findings

PATH = "/etc/corosync/corosync.conf"
# It has no names and no key, and Corosync's default token.
CONF = """totem {
    version: 2
    cluster_name: shop
    join: 600
}
quorum {
    provider: corosync_votequorum
    two_node: 1
}
nodelist {
    node {
        ring0_addr: 10.99.9.1
        nodeid: 1
    }
    node {
        ring0_addr: 10.99.9.2
        nodeid: 2
    }
}
"""


def write(members: list[machines.Machine], text: str) -> None:
    """Replaces corosync.conf, without a reload."""
    for machine in members:
        machine.run(f"printf %s '{text}' >{PATH}")


def expect_conf(members: list[machines.Machine], text: str) -> None:
    """All have this corosync.conf."""
    scenarios.expect({machine.output(f"cat {PATH}") for machine in members}, {text.strip()}, "corosync.conf")


def failed_changes(pair: list[machines.Machine]) -> None:
    """A file that Corosync refuses is never written, and one that it cannot reload is taken back."""
    many_retransmits = CONF.replace("join: 600", "token_retransmits_before_loss_const: 40")
    other_address = CONF.replace("10.99.9.2", "192.0.2.12")
    for text, tolerance, message in ((CONF, "1s", "needs a consensus of 1200 ms"), (many_retransmits, "1s", "Corosync refuses"),
                                     (other_address, "9s", "previous corosync.conf is restored")):
        write(pair, text)
        output = pair[0].run(f"systole cluster tune --tolerate {tolerance} --yes", check=False).stdout
        assert message in output, output
        expect_conf(pair, text)


def repairs(pair: list[machines.Machine]) -> None:
    """`check` finds what release 0.3 has written, and its command repairs that."""
    for settings, finding in (("token: 5800\nconsensus: 200\njoin: 50", "consensus-short:"),
                              ("token: 5800\nconsensus: 200\njoin: 500", "corosync-conf-invalid:node2")):
        write(pair, CONF.replace("join: 600", settings))
        pair[0].run("corosync-cfgtool -R", check=False)
        assert finding in findings(pair[0]), finding
        expect_exit(pair[0], "$(systole check | grep -m1 -o 'systole cluster tune --tolerate 6s') --yes", 0)
        assert finding not in findings(pair[0]), finding


def without_names(lab: scenarios.Lab) -> None:
    """The commands find the nodes, and change only what they were asked to."""
    with rack.new_rack(lab, 3, "") as site:
        first, _, third = site.nodes
        pair = site.nodes[:2]
        for machine in pair:
            machine.run("systemctl stop pacemaker corosync && rm -f /var/lib/pacemaker/cib/* /run/crm/systole-*")
        write(pair, CONF)
        expect_exit(first, "systole cluster start --all", 0, "The nodes are online.")
        expect_exit(first, FENCE, 0)
        expect_exit(first, "systole cluster stop node1 && systole cluster start node1", 0, "The nodes are online.")
        first.run("mkdir -p /etc/pacemaker && echo key | install -m 640 -g haclient /dev/stdin /etc/pacemaker/authkey")
        expect_exit(first, "systole cluster add node2=10.99.9.3", 1, "two nodes with the name")
        expect_exit(first, "systole cluster add node3=10.99.9.3", 0, "node3 is online")
        scenarios.expect(third.output("stat -c '%a %G %s' /etc/pacemaker/authkey"), "640 haclient 4", "the key for remote nodes")
        third.run("test ! -e /etc/corosync/authkey")
        expect_exit(first, f"systole cluster remove node3 {FORCED}", 0)
        expect_conf(pair, CONF)
        failed_changes(pair)
        repairs(pair)
        expect_exit(first, f"systole cluster remove node2 {FORCED} --force", 0)
        assert "10.99.9.2" not in first.output(f"cat {PATH}")
        scenarios.expect(site.cuts, [], "the nodes that were fenced")


def beside_sbd(lab: scenarios.Lab) -> None:
    """A node comes and goes without a change to the quorum device's timeouts, which a running sbd depends on."""
    with rack.new_rack(lab, 3, "sbd corosync-qdevice corosync-qnetd") as site:
        first = site.nodes[0]
        # One virtual machine is enough for the longer tolerance.
        site.nodes[1].run("ln -sf /bin/true /usr/bin/systemd-detect-virt")
        expect_exit(first, f"{CREATE} --qdevice {rack.NETWORK}.1", 0, "node2 is a virtual machine", "silent for 10.0 s")
        first.run("systole cluster stop --all")
        for machine in site.nodes[:2]:
            machine.run(f"sed -i -E '/token|consensus|knet_ping/d' {PATH} && systemctl enable sbd"
                        " && printf 'SBD_WATCHDOG_DEV=/dev/null\\nSBD_WATCHDOG_TIMEOUT=35\\n' >>/etc/default/sbd")
        first.run("systole cluster start --all")
        before = first.output(f"cat {PATH}")
        expect_exit(first, "systole cluster add node3=10.99.9.3", 3, "even number of nodes")
        expect_exit(first, "systole cluster add node3=10.99.9.3 --force", 0)
        founding.expect_status(first, r"Online: \[ node1 node2 node3 \]")
        assert "qdevice-odd-nodes:" in findings(first)
        expect_exit(first, f"systole cluster remove node3 {FORCED}", 0)
        expect_conf(site.nodes[:2], before)
