"""The life of a witness with Debian's etcd, while nginx serves. It follows doc/admin/witness.md."""

import json

from tests.harness import rack
from tests.harness import systemd_machine as machines
from tests.system.package import scenarios
from tests.system.package.cluster_commands import FORCED, expect_exit

ADDRESS = "192.0.2.100"
ADD = "systole fence add witness 192.0.2.13 --yes"
EXISTING = "https://192.0.2.13:2479"
CURL = f"curl --silent --cacert /root/etcd.crt --cert /root/etcd.crt --key /root/etcd.key {EXISTING}"


def report(node: machines.Machine) -> dict[str, str]:
    """The words of the guard's report."""
    return dict(word.partition("=")[::2] for word in node.output("/usr/lib/pacemaker/systole-guard report").split())


def await_trouble(node: machines.Machine, text: str) -> None:
    """Waits until `fence test` reports a fault of the witness."""
    machines.wait_until(lambda: text in node.run("systole fence test", check=False).stdout, 180, text)
    expect_exit(node, "systole fence test", 2, text)


def expect_unchanged(node: machines.Machine, command: str) -> None:
    """The command has nothing to do."""
    scenarios.expect(json.loads(node.output(f"{command} --output-as=json"))["result"], "unchanged", command)


def add(first: machines.Machine, third: machines.Machine) -> None:
    """The witness admits only its nodes, and no other command changes its property."""
    expect_exit(first, ADD.replace(".13", ".12"), 1, "is a node of this cluster")
    expect_exit(first, "systole fence add witness https://192.0.2.13:2479 --yes", 1, "as they were before")
    expect_exit(first, ADD, 0, "one writer", "you confirm that web-nginx writes")
    expect_unchanged(first, ADD)
    expect_exit(first, "systole fence list", 0, "https://192.0.2.13:2390")
    expect_exit(first, "systole fence test", 0, "witness", "ready")
    identity = report(first)["id"]
    third.run(f"systemctl is-enabled systole-witness-{identity}")
    ask = f"cd /etc/systole/witness/{identity} && curl --fail --cacert ca.crt https://192.0.2.13:2390/version"
    first.run(f"{ask} --cert client.crt --key client.key")
    assert first.run(ask, check=False).returncode != 0, "etcd has answered a client without a certificate"
    expect_exit(first, "systole unset cluster fence-witness --yes", 1, "systole fence remove witness")
    first.run("systole config show --services >/root/services.yaml")
    expect_unchanged(first, "systole apply /root/services.yaml --yes")
    saved = first.output("systole backup /root/backup.tar.gz && tar --list --file /root/backup.tar.gz")
    assert f"{identity}/client.key" in saved and "var/lib/systole/witness" not in saved, saved
    for command in ("cluster rekey", "cluster tune --tolerate 12s --yes", "cluster stop node2", "cluster start node2"):
        expect_exit(first, f"systole {command}", 0)
    machines.wait_until(lambda: first.run("systole fence test", check=False).returncode == 0, 60, "either node could go on alone")


def wipe(first: machines.Machine, third: machines.Machine) -> None:
    """A witness that has lost its data gets a record with a new id."""
    old = report(first)["id"]
    unit = f"systole-witness-{old}"
    third.run(f"systemctl stop {unit} && rm -r /var/lib/{unit} && systemctl start {unit}")
    await_trouble(first, "lost its record")
    expect_exit(first, "systole cluster rekey", 1, "first repair or remove the witness")
    expect_exit(first, ADD, 0, "is replaced", f"Removing {unit}")
    assert report(first)["id"] != old


def replace_unreachable(first: machines.Machine, third: machines.Machine) -> None:
    """The hub takes over from a witness that does not answer."""
    third.run("ip address delete 192.0.2.13/24 dev eth0")
    await_trouble(first, "does not answer")
    expect_exit(first, "systole fence add witness root@192.0.2.1 --yes", 0, "If the machine returns")
    third.run("ip address add 192.0.2.13/24 dev eth0")
    expect_exit(first, "systole fence test", 0)


def use_existing(first: machines.Machine, third: machines.Machine) -> None:
    """Somebody else's etcd is the witness, until its other user fills it."""
    third.run("cd /root && openssl req -x509 -newkey rsa:2048 -nodes -days 365 -subj /O=test -keyout etcd.key -out etcd.crt"
              " -addext subjectAltName=IP:192.0.2.13")
    third.run(f"systemd-run --unit=other-etcd --service-type=notify etcd --data-dir=/root/data --listen-client-urls={EXISTING}"
              f" --advertise-client-urls={EXISTING} --listen-peer-urls=http://127.0.0.1:2480 --quota-backend-bytes=500000"
              " --client-cert-auth --trusted-ca-file=/root/etcd.crt --cert-file=/root/etcd.crt --key-file=/root/etcd.key")
    first.run("scp node3:etcd.crt node3:etcd.key /root")
    command = f"cd /root && systole fence add witness {EXISTING} --yes"
    expect_exit(first, command, 1, "as they were before")
    # Another administrator answers a question only after this replacement.
    meanwhile = f"until grep -qs y/N /root/late; do sleep 1; done; {command} ca=etcd.crt cert=etcd.crt key=etcd.key >&2"
    expect_exit(first, f"({meanwhile}; echo y) | systole fence add witness 192.0.2.13 2>&1 | tee /root/late", 0,
                f"Both nodes use the witness at {EXISTING}", "another command has changed the witness")
    expect_unchanged(first, command)
    put = f"{CURL}/v3/kv/put --data '" + json.dumps({"key": "AAAA", "value": "A" * 80000}) + "'"
    machines.wait_until(lambda: "space exceeded" in first.output(put), 60, "etcd is full")
    await_trouble(first, "the witness is full")


def live_with_witness(lab: scenarios.Lab) -> None:
    """One nginx process serves from before the first witness until after the last."""
    with rack.new_rack(lab, 3, "nginx etcd-server") as site:
        first, second, third = site.nodes
        for machine in (first, second, site.hub):
            machine.run("systemctl stop etcd")
        third.run("systemctl stop pacemaker corosync && systemctl start etcd")
        debians_etcd = third.main_pid("etcd")
        expect_exit(first, "systole cluster create node1=192.0.2.11 node2=192.0.2.12 --tolerate 10s", 0, "fence add witness")
        expect_exit(first, f"systole set cluster stonith-enabled=false --force {FORCED}", 0)
        expect_exit(first, f"systole service add web --address {ADDRESS} --unit nginx --prefer node1 {FORCED}", 0)
        nginx = first.main_pid("nginx")

        def expect_service(is_permanent: bool) -> None:
            machines.wait_until(lambda: ("valid_lft forever" in first.output(f"ip address show to {ADDRESS}")) == is_permanent,
                                30, "the address has the right lifetime")
            site.hub.run(f"curl --fail --max-time 10 http://{ADDRESS}/")
            scenarios.expect(first.main_pid("nginx"), nginx, "the process of nginx")

        for step in (add, wipe, replace_unreachable, use_existing):
            step(first, third)
            expect_service(is_permanent=False)
        expect_exit(first, "systole fence remove witness --yes", 3, "could no longer be fenced")
        expect_exit(first, "systole fence add netns socket=/power/socket node1=node1 node2=node2 --yes", 0)
        expect_exit(first, "systole fence remove witness --yes", 0)
        expect_service(is_permanent=True)
        expect_unchanged(first, "systole fence remove witness --yes")
        for machine in (first, second, site.hub):
            scenarios.expect(machine.output("find /etc /var/lib -path '*systole?witness?*' -not -path '*/replaced/*'"), "",
                             "the files that the witness has left")
        scenarios.expect(third.main_pid("etcd"), debians_etcd, "the process of Debian's etcd")
