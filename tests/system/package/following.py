"""Changes of files and accounts follow between two machines, and mistakes do not. Follows doc/admin/following.md."""

import copy
import json
import pathlib
import shutil
import time

from tests.harness import examples, rack
from tests.harness import root as roots
from tests.harness import systemd_machine as machines
from tests.system.cluster.test_fence_test import validate
from tests.system.package import founding, scenarios
from tests.system.package.cluster_commands import CREATE, FENCE, FORCED, expect_exit
from tests.system.package.footprint import RELEASE_6

PACKAGES = "nginx acl libcap2-bin nftables tcpdump"
ADD_WEB = f"systole service add web --address 192.0.2.100 --unit nginx {FORCED}"
SECRET = "the-password-of-the-shop"
OLD_SERVER = """
useradd -m -G adm -p "$(openssl passwd -6 first)" ann
mkdir -p /opt/shop/1/cache && echo one >/opt/shop/1/index && ln -s 1 /opt/shop/current && chown -R ann: /opt/shop
useradd cid && useradd --system shop && chown shop: /opt/shop/1/cache
echo '# tuned' >>/etc/nginx/nginx.conf
"""
CHANGES = f"""
install -D -m 640 -g adm /dev/null /etc/shop/secret && echo {SECRET} >/etc/shop/secret && setfacl -m u:www-data:r /etc/shop/secret
cp -a /opt/shop/1 /opt/shop/2 && head -c 5M /dev/urandom >"/opt/shop/2/a b,%" && ln -sfn 2 /opt/shop/current && rm -r /opt/shop/1
cp /bin/true /usr/local/bin/probe && setcap cap_net_raw+p /usr/local/bin/probe
useradd -m -G adm -p "$(openssl passwd -6 first)" ben && usermod --lock ann && echo '192.0.2.9 store' >>/etc/hosts
cp $(readlink -f /usr/lib/*/libz.so.1) /usr/local/lib && ldconfig && usermod -l cyd cid && groupmod -n cyd cid
install -D -o ben /etc/hostname /home/ben/.ssh/authorized_keys
"""
STATE = """cd /; find opt/shop etc/shop usr/local/bin home/*/.ssh -printf '%p %y %u:%g %m %l\\n' 2>&1 | sort
find opt/shop etc/shop etc/nginx -type f -exec md5sum {} + 2>&1 | sort; getfacl etc/shop/secret; getcap usr/local/bin/probe
getent shadow ann ben; getent passwd ann ben; id ann; id ben; getent hosts store; id cyd; id cid
ldconfig -p | grep local; true"""


def await_alike(site: rack.Rack) -> None:
    """The kernels of both nodes show the same files and accounts, and the standby is ready."""
    def states() -> list[str]:
        return [node.run("sh", "-c", STATE).stdout for node in site.nodes]

    machines.wait_until(lambda: len(set(states())) == 1, 150,
                        lambda: f"the nodes are alike: {states()} {site.status()['problems']}")
    site.wait(lambda: site.is_ready() and site.status()["services"][0]["standby"] == "ready", "the standby is ready", 150)


def repairs(site: rack.Rack) -> dict[str, str]:
    """The repairs in the status, by the subjects of their problems."""
    return {each["subject"]: each["repair"] for each in site.status()["problems"] if each.get("rule")}


def changes_follow(site: rack.Rack) -> None:
    """They travel encrypted and in both directions, and restart nothing."""
    first, second = site.nodes
    nginx = first.main_pid("nginx")
    first.start_daemon("capture", "tcpdump", "-U", "-Z", "root", "-i", "eth0", "-w", "/root/capture")
    first.run("sh", "-ec", CHANGES)
    second.run("echo 'on the standby' >/usr/local/bin/note")
    site.wait(lambda: "not followed yet" in str(site.status()["services"]), "the status shows the wait", 40)
    await_alike(site)
    capture = first.root.file("/root/capture").read_bytes()
    assert len(capture) > 5 << 20 and SECRET.encode() not in capture
    scenarios.expect(first.main_pid("nginx"), nginx, "the process of nginx")
    for action in ("list", "history"):
        validate(json.loads(second.output(f"systole files {action} --output-as=json")), "files-1.schema.json")
    site.wait(lambda: "followed from node1 to node2" in second.output("systole history events"), "the history has the change", 30)


def mistakes_stay(site: rack.Rack) -> None:
    """Each repair of the status leaves nodes that are alike, and a service that can start."""
    first, second = site.nodes
    first.run("rm /etc/nginx/mime.types && echo '# strict' >>/etc/nftables.conf && rm -r /opt/shop/2 && userdel ben")
    for node in site.nodes:
        node.run(f"echo {node.number} >/etc/shop/limit")
    first.run("systemctl start nftables")
    second.run("echo 'typing error' >>/etc/nginx/nginx.conf")
    wanted = {"/etc/nginx/mime.types", "/etc/nginx/nginx.conf", "/etc/nftables.conf", "/etc/shop/limit"}
    site.wait(lambda: wanted <= set(repairs(site)), "the status reports the mistakes", 150)
    assert not second.succeeds("grep strict /etc/nftables.conf")
    examples.follow("following.md#differences", lambda command: first.run(command, check=False).stdout)
    for repair in repairs(site).values():
        expect_exit(second, f"{repair} --yes", 0)
    for node in site.nodes:
        node.run("nginx -t")
    examples.follow("following.md#restore", first.output)
    expect_exit(second, "systole files restore user:ben --yes", 0)
    await_alike(site)
    second.run("grep one /opt/shop/current/index && id ben | grep adm")
    second.run("grep strict /etc/nftables.conf && systemctl is-active nftables")


def masks_are_removed(site: rack.Rack) -> None:
    """On either node, the only advice for a masked unit of a service is to unmask it."""
    for node in site.nodes:
        node.run("systemctl mask nginx")
        site.wait(lambda: repairs(site), "the status reports the mask", 150)
        # The change of a file would be reported by now.
        time.sleep(30)
        scenarios.expect(set(repairs(site).values()), {"systemctl unmask nginx.service"}, "the repairs")
        node.run("systemctl unmask nginx.service")
        await_alike(site)


def recovery_releases_the_change(site: rack.Rack) -> None:
    """A file that was written just before a crash follows when the service works again."""
    first, second = site.nodes
    first.run("echo orders >/srv/dump; sleep 2; pkill -9 nginx")
    site.wait(lambda: "/srv/dump" in repairs(site), "the status reports the change", 150)
    site.wait(lambda: second.succeeds("test -s /srv/dump"), "the file has followed", 300)
    first.run("systole cleanup --yes")
    await_alike(site)


def failure_keeps_the_change(site: rack.Rack) -> None:
    """A typing error that fails a reload or a restart stays on its node, so the other one can serve."""
    first, second = site.nodes
    first.run("echo 'typing error' >/etc/nginx/conf.d/new.conf; ! systemctl reload nginx")
    site.wait(lambda: "/etc/nginx/conf.d/new.conf" in repairs(site), "the status reports the change", 150)
    second.run("nginx -t")
    site.wait(lambda: "nginx.service has failed its last reload" in first.ask("systole status"), "the status reports the reload")
    first.run("rm /etc/nginx/conf.d/new.conf && systemctl reload nginx")
    await_alike(site)
    first.run("echo 'typing error' >>/etc/nginx/nginx.conf; sleep 2; pkill -9 nginx")
    site.wait(lambda: "/etc/nginx/nginx.conf" in repairs(site) and second.main_pid("nginx"), "the status reports the change", 150)
    expect_exit(first, f"{repairs(site)['/etc/nginx/nginx.conf']} --yes && nginx -t && systole cleanup --yes", 0)
    await_alike(site)


def follow_changes(lab: scenarios.Lab) -> None:
    """Each part begins where the one before has ended."""
    with rack.new_rack(lab, 2, PACKAGES) as site:
        first = site.nodes[0]
        first.run("sh", "-ec", OLD_SERVER)
        first.run(f"{CREATE} --tolerate 20s && {FENCE}")
        expect_exit(first, ADD_WEB, 0, "changes follow between the nodes")
        await_alike(site)
        for part in (changes_follow, mistakes_stay, masks_are_removed, recovery_releases_the_change, failure_keeps_the_change):
            part(site)
        scenarios.expect(site.cuts, [], "the nodes that were fenced")


def upgrade_copies_nothing(lab: scenarios.Lab) -> None:
    """A cluster of release 0.6 only reports, also after a further service, and its accepted findings stay accepted."""
    assert RELEASE_6
    earlier = copy.copy(lab)
    earlier.packages = sorted(pathlib.Path(RELEASE_6).glob("systole*.deb"))

    def prepare(root: roots.Root) -> None:
        root.file("/next").mkdir()
        for package in lab.packages:
            shutil.copy(package, root.file("/next"))

    with rack.new_rack(earlier, 2, PACKAGES, prepare) as site:
        first, second = site.nodes
        first.run(f"{CREATE} --tolerate 20s && {FENCE} && {ADD_WEB}")
        first.run("echo '# local' >>/etc/nginx/nginx.conf && echo old >/usr/local/bin/report && "
                  "systole set cluster check-ignore=file-differs:/etc/nginx/nginx.conf --yes")
        for node in (second, first):
            node.run("systemctl stop pacemaker && dpkg --install /next/*.deb && systemctl start pacemaker")
            founding.expect_status(node, "Online: . node1 node2")
        first.run(f"systole service add other --address 192.0.2.101 {FORCED}")
        site.wait(lambda: repairs(site), "the status reports the old difference", 150)
        first.run("echo new >/etc/new.conf")
        site.wait(lambda: "/etc/new.conf" in repairs(site), "the status reports the new one", 150)
        time.sleep(30)
        scenarios.expect(set(repairs(site)), {"/etc/new.conf", "/usr/local/bin/report"}, "the findings")
        scenarios.expect(json.loads(first.output("systole files history --output-as=json"))["changes"], [], "what has followed")
        first.run("systole set cluster follow-changes=true --yes")
        site.wait(lambda: second.succeeds("test -e /etc/new.conf"), "the change follows", 90)
        assert not second.succeeds("test -e /usr/local/bin/report || grep '# local' /etc/nginx/nginx.conf")


TESTS = {"following": follow_changes, **({"upgrade-following": upgrade_copies_nothing} if RELEASE_6 else {})}
