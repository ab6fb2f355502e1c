"""The link of a mirror, its mount points and its end, on the README's cluster."""

import shutil
import unittest
import uuid

from tests.harness import lab as labs
from tests.harness.capture import capturing
from tests.harness.uml import mirror_network
from tests.harness.uml.mirror_site import SECONDS, YES, MirrorSite

ADD = f"service add files --mirror /dev/sdb,/srv/files --address 10.99.0.100 {YES}"
TUNNEL = "/etc/drbd.d/files.tunnel"
APPLY = "/usr/lib/ocf/resource.d/systole/mirror tunnel apply files"
ROWS = 2000
# Like a database's package, it ships a folder in the data directory, and its script works there.
BUILD_PACKAGE = r"""
mkdir -p /tmp/app/DEBIAN /tmp/app/srv/files/html; cd /tmp/app; echo "$0" >srv/files/html/index
printf 'Package: app\nVersion: %s\nArchitecture: all\nMaintainer: a <a@a.invalid>\nDescription: app\n' "$0" >DEBIAN/control
printf '#!/bin/sh -e\nmkdir -p /srv/files/base\ntouch /srv/files/base/flag\nchown -R daemon /srv/files\n' >DEBIAN/postinst
chmod 755 DEBIAN/postinst; dpkg-deb -Znone --build . /tmp/app.deb
"""


class MirrorLink(unittest.TestCase):
    """One site serves all tests. Each leaves the mirror encrypted, and must keep every row."""

    @classmethod
    def setUpClass(cls):
        cls.site = cls.enterClassContext(MirrorSite.of_this_run("lab-mirror"))
        cls.site.add_witness()
        cls.site.boot()
        cls.site.create_cluster("--tolerate 20s")
        cls.site.add_fence_devices()
        first = cls.site.nodes[0]
        with mirror_network.dropping(cls.site, "forward", "udp dport 7789"):
            first.expect_exit(f"systole {ADD}", 1, "needs UDP port 7789", "No machine was changed", timeout=SECONDS)
        first.expect_exit(f"systole {ADD}", 0, "WireGuard encrypts it, on UDP port 7789", timeout=3 * SECONDS)
        cls.site.wait_until_ready()
        cls.marks = []

    def setUp(self):
        self.primary, self.standby = self.site.roles()

    def systole(self, arguments, *texts, code=0):
        """Runs a command, and checks its exit status and output."""
        return self.primary.expect_exit(f"systole {arguments}", code, *texts, timeout=3 * SECONDS)

    def rows_on_network(self, before="true"):
        """Runs a command on the serving node, writes rows there, and returns how many of them a capture has."""
        mark = uuid.uuid4().hex
        with capturing(self.site) as frames:
            # The command crosses the switch too, so it must not contain the row.
            self.site.roles()[0].run(f"{before} && yes {mark[:16]}''{mark[16:]} | head -n {ROWS} >>/srv/files/rows &&"
                                     " sync /srv/files/rows /srv/files", timeout=SECONDS)
            self.site.wait_until_ready()
        self.marks.append(mark)
        self.assertGreater(len(frames), ROWS * len(mark))
        return frames.count(mark.encode())

    def assert_private_and_complete(self):
        """The capture has no row, and the mirror has all."""
        self.assertEqual(self.rows_on_network(), 0)
        self.assertEqual(self.site.roles()[0].output("uniq -c /srv/files/rows").split(),
                         [word for mark in self.marks for word in (str(ROWS), mark)])

    def connections(self):
        """How often DRBD has connected since the boot."""
        return self.standby.output("dmesg").count("Handshake successful")

    def assert_locked(self, node, *paths):
        """Not even root can write these files."""
        for path in paths:
            node.expect_exit(f"echo lost >>{path}", 2, "Operation not permitted")

    def test_a_capture_has_no_row(self):
        """That also holds when something deletes the interface, and after something has deleted the rules."""
        self.assert_private_and_complete()
        self.assertEqual(self.rows_on_network(before="ip link delete systole7789"), 0)
        self.primary.run("ip rule delete table 7789 && ip rule delete table 7789")
        labs.wait_until(lambda: self.primary.output("ip rule").count("lookup 7789") == 2, SECONDS, "the rules are back", 1)
        self.assert_private_and_complete()

    def test_a_plain_mirror_is_encrypted_without_a_reconnection(self):
        """The mirror is as release 0.6 has made it."""
        for change in (f"sed -i 's/ used//' {TUNNEL}", f"rm {TUNNEL}"):
            for node in self.site.nodes:
                node.run(f"{change} && {APPLY}")
        self.assertGreater(self.rows_on_network(), ROWS / 2)
        self.systole("check", "mirror-not-encrypted", "systole mirror link files", code=1)
        before = self.connections()
        self.systole("mirror link files --yes", "Encrypting the mirror files")
        self.assert_private_and_complete()
        self.assertEqual(self.connections(), before)
        self.assertNotIn("mirror-", self.systole("check", code=1))

    def test_a_pulled_plug_halfway_loses_nothing(self):
        """Only the node that dies sends through the tunnel. The copies must connect before the command is repeated."""
        self.standby.run(f"sed -i 's/ used//' {TUNNEL} && {APPLY}")
        self.assertEqual(self.rows_on_network(), 0)
        self.primary.kill()
        labs.wait_until(lambda: " /srv/files " in self.standby.ask("cat", "/proc/mounts"), SECONDS, "the standby takes over", 1)
        self.primary.start()
        self.site.wait_until_ready()
        self.systole("mirror link files --yes")
        self.assert_private_and_complete()
        self.assert_locked(self.site.roles()[1], "/srv/files/restored")

    def test_a_mirror_that_the_agent_has_not_started_gets_its_tunnel(self):
        """First drbd.service starts it, and then a person does."""
        self.systole(f"cluster stop {self.standby.name} --yes")
        for start in ("systemctl start drbd", "drbdadm up files"):
            self.standby.run(f"drbdadm down files; mv {TUNNEL} /root/tunnel && {APPLY} && mv /root/tunnel {TUNNEL} && {start}",
                             timeout=SECONDS)
            self.assertEqual("lookup 7789" in self.standby.output("ip rule"), "systemctl" in start)
        self.systole(f"cluster start {self.standby.name}")
        self.site.wait_until_ready()
        self.assert_private_and_complete()

    def test_a_frozen_file_system_moves_without_a_fencing(self):
        """The agent's probe waits in it, and cannot be killed."""
        boot = self.primary.output("cat /proc/sys/kernel/random/boot_id")
        self.primary.run("fsfreeze --freeze /srv/files")
        labs.wait_until(lambda: "held by fsfreeze" in self.primary.ask("systole status"), SECONDS, "the status reports it", 2)
        self.systole(f"move files {self.standby.name} {YES}")
        self.assertEqual(self.site.roles()[0], self.standby)
        self.assertEqual(self.primary.output("cat /proc/sys/kernel/random/boot_id"), boot)
        self.assert_private_and_complete()

    def test_a_cable_stays_plain(self):
        """The mirror is encrypted again before it returns to the clients' network."""
        mirror_network.add_cable(self.site, "10.95.0")
        self.systole("cluster link add node1=10.95.0.1 node2=10.95.0.2", "Connecting the mirror files over 10.95.0.1")
        self.assertGreater(self.rows_on_network(), ROWS / 2)
        for node in self.site.nodes:
            self.assertNotIn("7789", node.output("ip link; ip rule; ip route show table all"))
        self.systole("cluster link remove 1", "Encrypting the mirror files")
        self.assert_private_and_complete()

    def test_only_packages_write_below_the_mount_point(self):
        """The serving node's data stay writable."""
        self.assert_locked(self.standby, "/srv/files/restored")
        for node in self.site.nodes if self.site.stage else []:
            shutil.copy(labs.SOURCE / "packaging/debian/etc/dpkg/dpkg.cfg.d/systole", node.directory / "dpkg.cfg")
            node.run("cp /lab/dpkg.cfg /etc/dpkg/dpkg.cfg.d/systole")
        for node, version in ((self.standby, "1"), (self.standby, "2"), (self.primary, "2")):
            node.run("sh", "-ec", BUILD_PACKAGE + "dpkg --install /tmp/app.deb", version, timeout=SECONDS)
        self.assert_locked(self.standby, "/srv/files/restored", "/srv/files/base/restored", "/srv/files/html/index")
        self.standby.run("printf '#!/bin/sh\\nrm -rf /srv/files\\n' | install /dev/stdin /var/lib/dpkg/info/app.postrm"
                         " && dpkg --purge app", timeout=SECONDS)
        self.assert_locked(self.standby, "/srv/files/restored")
        self.standby.run("dpkg --pre-invoke='kill -KILL $PPID' --install /tmp/app.deb || true", timeout=SECONDS)
        labs.wait_until(lambda: not self.standby.output("ls /run/systole-mount-points; test ! -w /srv/files || echo open"),
                        SECONDS, "the mount point is locked after dpkg was killed", 1)
        self.assert_private_and_complete()

    def test_replace_and_delete(self):
        """A second mirror has disks of unequal sizes, and a further directory whose owner gets another id."""
        def plug(node, name, mib):
            return node.output(f"modprobe loop && truncate -s {mib}M /lab/{name} && losetup --find --show /lab/{name}")

        for node in self.site.nodes:
            node.run("useradd --uid 1500 --no-create-home shop && install -d -o shop /srv/shop && mkdir /srv/extra")
        self.primary.run("echo page >/srv/extra/index.html && install -o shop /dev/null /srv/shop/orders")
        disks = {self.primary: plug(self.primary, "first", 48), self.standby: plug(self.standby, "first", 40)}
        names = ",".join(f"{node.name}={disk}" for node, disk in disks.items())
        self.systole(f"service add extra --mirror {names},/srv/extra --mirror /srv/shop {YES}", "UDP port 7790")
        self.assert_locked(self.standby, "/srv/extra/restored", "/srv/shop/restored")

        self.standby.run("/usr/share/systole/set-id user shop 1600", timeout=3 * SECONDS)
        disks[self.standby] = plug(self.standby, "second", 40)
        self.systole(f"mirror replace extra {self.standby.name} {disks[self.standby]} {YES}", "the user shop has the id 1500")
        self.assertEqual(self.standby.output("id -u shop; stat -c %u /srv/shop").split(), ["1500", "1500"])
        self.assert_locked(self.standby, "/srv/shop/restored")
        self.site.wait_until_ready()

        self.systole(f"mirror delete extra {YES} --force", "first remove its service", code=1)
        self.systole(f"service remove extra {YES}")
        self.systole("mirror delete extra --yes", "index.html", "srv-shop", "needs your consent", code=3)
        self.systole(f"mirror delete extra {YES}")
        for node, disk in disks.items():
            node.run("rmdir /srv/extra /srv/shop")
            self.assertEqual(node.output(f"wipefs {disk}; find /etc/drbd.d /var/lib/systole/mirror* -name 'extra*'"), "")
            self.assertNotIn("7790", node.output("ip link; ip rule"))
        self.systole(f"service add other --mirror {','.join(f'{node.name}={disk}' for node, disk in disks.items())},/srv/other"
                     " --dry-run", "become a mirror", code=2)
        self.assert_private_and_complete()
