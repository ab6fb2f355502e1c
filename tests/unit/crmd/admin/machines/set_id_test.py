#!/usr/bin/python3
"""Runs set-id with the real account tools, in a root file system that exists only for one test."""

import os
import pathlib
import struct
import subprocess
import sys
import tempfile
import unittest

SCRIPT = pathlib.Path(__file__).resolve().parents[5] / "crmd/admin/machines/set_id.py"
UNSHARE = ["unshare", "--mount", "--pid", "--cgroup", "--fork", "--kill-child"]
# The machine's /usr is read-only here, and counts as a mount of the cluster, so that it is not searched.
ROOT = r"""
mount -t tmpfs -o mode=755 root "$0"; cd "$0"
mkdir -p usr proc dev etc home srv/data var/lib/pacemaker/cib var/lib/docker
mount --bind -o ro /usr usr; mount -t proc proc proc; touch dev/null
ln -s usr/bin usr/sbin usr/lib usr/lib64 .
cp "$1" set-id
printf '%s\n' root:x:0:0::/: db:x:105:105::/: ann:x:1001:1001::/srv/data: bob:x:1002:1002::/home: >etc/passwd
printf '%s\n' root:x:0: db:x:105: ann:x:1001: bob:x:1002:ann >etc/group
mounts=$(printf '<primitive><instance_attributes><nvpair name="device" value="x"/>
  <nvpair name="directory" value="%s"/></instance_attributes></primitive>' /usr /srv/data/)
echo "<cib>$mounts</cib>" >var/lib/pacemaker/cib/cib.xml
exec chroot . sh -ec "touch a b; chown ann:ann a; chown bob:bob b; $2"
"""


def acl_for(user):
    """An access control list that lets one further user read, in hexadecimal."""
    entries = ((1, 6, -1), (2, 4, user), (4, 4, -1), (16, 4, -1), (32, 0, -1))
    return "02000000" + "".join(struct.pack("<HHi", *entry).hex() for entry in entries)


class SetId(unittest.TestCase):
    """The file /a belongs to ann, and /b to bob."""

    def output(self, script):
        """The output of a shell script in a new root."""
        with tempfile.TemporaryDirectory() as folder:
            done = subprocess.run([*UNSHARE, "sh", "-ec", ROOT, folder, SCRIPT, script],
                                  capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout.strip()

    def test_swapped_ids(self):
        """Each account keeps its files and its primary group, and a repetition is harmless."""
        found = self.output("""ln a hard; ln -s /b link; chown -h ann:ann link
            for kind in user group; do /set-id $kind ann 1002; /set-id $kind bob 1001; done >log; /set-id user bob 1001 >log
            stat -c %U:%G:%u:%g a link b; id -G ann; stat -c %a /etc/passwd""")
        self.assertEqual(found.split("\n"), ["ann:ann:1002:1002", "ann:ann:1002:1002", "bob:bob:1001:1001", "1002 1001", "644"])

    def test_missing_group(self):
        """The displaced group stays a system group."""
        self.assertEqual(self.output("chgrp db a; /set-id group mail 105 >log; stat -c %G:%g a; getent group 105").split(),
                         ["db:999", "mail:x:105:"])

    def test_privileges_stay(self):
        """chown alone would clear the bits and the capabilities, and leave the list to another user."""
        capabilities = struct.pack("<5I", 0x02000001, 1 << 10, 0, 0, 0).hex()
        found = self.output(f"""chmod 6755 a; python3 -c 'if True:
            import os
            values = ("a", "security.capability", "{capabilities}"), ("b", "system.posix_acl_access", "{acl_for(1001)}")
            for path, name, value in values: os.setxattr(path, name, bytes.fromhex(value))
            os.system("/set-id user ann 2000 >log")
            for path, name, _ in values: print(os.getxattr(path, name).hex())'; stat -c %a:%u a""")
        self.assertEqual(found.split(), [capabilities, acl_for(2000), "6755:2000"])

    def test_only_local_files(self):
        """A shared home folder, its bind mount, an unknown file system and a container keep their ids."""
        found = self.output("""mkdir bound 'odd type'; mount -t tmpfs x home; mount -t tmpfs x srv/data
            mount --bind srv/data bound; mount -t ramfs x odd*; chown ann srv/data
            for each in home srv/data odd* var/lib/docker; do cp -p a "$each"; done
            /set-id user ann 2000 >log; stat -c %u home/a srv/data/a odd*/a var/lib/docker/a""")
        self.assertEqual(found.split(), ["2000", "1001", "1001", "1001"])

    def test_repetition_after_a_failure(self):
        """The first run stops between the files and their account."""
        found = self.output("""mkdir /etc/passwd+; /set-id user ann 1002 || echo $?
            rmdir /etc/passwd+; /set-id user ann 1002 >log; stat -c %U:%u a b""")
        self.assertEqual(found.split(), ["1", "ann:1002", "bob:1003"])

    def test_refusals(self):
        """Nothing has changed after them."""
        busy = "mkfifo -m 666 up; setpriv --reuid bob --groups 105 sh -c 'echo >up; exec sleep 600' & read x <up"
        for preparation, words, status, reason in (
                (busy, "user ann 1002", 3, "runs with the user bob"),
                (busy, "group ann 105", 3, "runs with the group db"),
                ("mount -t tmpfs x home; cp -p a home; mount -o remount,ro home", "user ann 1002", 3, "'/home/a' cannot be"),
                ("echo twin:x:1002:0::/: >>/etc/passwd", "user ann 1002", 3, "share the id"),
                ("echo >/var/lib/pacemaker/cib/cib.xml", "user ann 1002", 3, "cannot examine"),
                (":", "user eve 1002", 3, "no user eve"), (":", "user ann 0", 3, "reserved"),
                (":", "user ann -1", 64, "Usage"), (":", "group a:b 105", 64, "Usage")):
            with self.subTest(reason):
                found = self.output(f"""{preparation}; state() {{ cat /etc/passwd /etc/group; ls -n a b; }}; state >before
                    /set-id {words} 2>&1 || echo status $?; state | cmp - before""")
                self.assertIn(reason, found)
                self.assertIn(f"status {status}", found)

    def test_the_source_of_a_bind_mount_stays_on_a_standby(self):
        found = self.output("""mkdir shared; cp -p a shared; sed -i 's,"x","/shared",' var/lib/pacemaker/cib/cib.xml
            /set-id user ann 1002 >/dev/null; stat -c %u a shared/a""")
        self.assertEqual(found.split(), ["1002", "1001"])


if __name__ == "__main__":
    if os.geteuid() != 0 or subprocess.run([*UNSHARE, "true"], check=False).returncode != 0:
        sys.exit(77)
    unittest.main()
