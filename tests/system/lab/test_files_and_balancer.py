"""The recipes for NFS and LVS on new machines with systemd, and a mirror whose set-up is refused or interrupted."""

import subprocess

from tests.harness import readiness, recipe
from tests.harness.site import SECONDS, YES
from tests.harness.uml.service_machines import ServiceTest

FILES, BALANCED = "10.99.0.101", "10.99.0.102"
ADD = f"systole service add files --mirror /dev/sdc,/srv/files --address {FILES} --export 10.99.0.0/24 {YES}"
# The beginning of the line that announces each step. The command is killed as soon as it has printed it.
STEPS = ("Disabling", "Stopping the units", "Writing /etc/drbd.d", "Writing DRBD's metadata", "Connecting", "Making the",
         "Copying", "Renaming", "Turning", "Changing the configuration")
INTERRUPT = """
rm -f /tmp/lines && mkfifo /tmp/lines
{command} >/tmp/lines 2>&1 &
while read -r line; do
    case $line in "$0"*) sleep {pause}; kill -KILL $!; exit 0 ;; esac
    echo "$line"
done </tmp/lines
exit 1
"""
MAKE_DATA = """mkdir -p /srv/files/sub && cd /srv/files && head -c 20M /dev/urandom >sub/large && echo text >note &&
ln note hard && ln -s note soft &&
chown -R postgres:mysql sub && chmod 2750 sub && chmod 777 . && setfattr -n user.colour -v red note && sync"""
DESCRIBE = ("find . ! -name .nfs-clients -printf '%p %y %m %u %g %l\\n' -o -prune | sort &&"
            " getfattr -d note && md5sum note sub/large")
# This runs the scripts of an upgrade. The image's policy would keep them from starting units.
UPGRADE = """[ ! -e /usr/sbin/policy-rc.d ] || mount --bind /usr/bin/true /usr/sbin/policy-rc.d
DEBIAN_FRONTEND=noninteractive dpkg-reconfigure nfs-common nfs-kernel-server"""
# It holds a lock. If a new server did not give it back, the next write would fail.
NFS_CLIENT = """\
#!/usr/bin/python3
import fcntl, itertools, os, time
with open("/mnt/shared/numbers", "w") as file, open("/lab/srv/acknowledged", "w") as acknowledged:
    fcntl.lockf(file, fcntl.LOCK_EX)
    for number in itertools.takewhile(lambda _: not os.path.exists("/run/finish"), itertools.count(1)):
        print(number, file=file, flush=True)
        os.fsync(file.fileno())
        print(number, file=acknowledged, flush=True)
        time.sleep(0.2)
print("finished")
"""


class FilesTest(ServiceTest):
    """Two nodes and an NFS client."""

    has_client = True

    def read(self, name):
        """The text of a file that the client writes."""
        path = self.lab.servers[0].directory / "srv" / name
        return path.read_text() if path.exists() else ""

    def wait_for_writes(self):
        """Waits until some more writes are acknowledged. The client must not report an error."""
        before = len(self.read("acknowledged").split())
        self.wait(lambda: self.read("client.log") or len(self.read("acknowledged").split()) > before + 5, "the client writes")
        self.assertEqual(self.read("client.log"), "")

    def start_writing(self):
        """Starts the client's program on the mounted export."""
        client = self.lab.servers[0]
        client.install("client", NFS_CLIENT)
        client.run("setsid /lab/srv/client >/lab/srv/client.log 2>&1 &")
        self.wait_for_writes()


class Upkeep(FilesTest):
    """What happens to both services after their first day. The tests of NFS depend on each other."""

    def test_1_a_balancer_without_a_working_server_is_down_and_stays_in_place(self):
        """It is healthy again as soon as one server answers."""
        self.exits(0, f"systole service add www --balance {BALANCED}:80,443 --check tcp://{BALANCED}:80 "
                      f"--to 10.99.0.21,10.99.0.22 {YES}")
        roles = self.roles(BALANCED)
        self.wait(lambda: self.lab.status()["health"] == "down", "the balancer is down")
        self.exits(2, "systole status", "DOWN: www ", f"no working real server for tcp/{BALANCED}:80")
        recipe.web_servers(self, "10.99.0.21")
        self.wait_healthy()
        self.assertEqual(self.roles(BALANCED), roles)
        self.exits(0, f"systole service remove www {YES}")

    def test_2_the_nfs_recipe_creates_its_directory(self):
        """The first run of the command succeeds."""
        self.exits(0, "test ! -e /srv/files")
        self.lab.follow("nfs.md", slice(2))

    def test_3_nfs_survives_an_upgrade_of_its_package_on_both_nodes(self):
        """The client sees no error, and the standby can take over."""
        self.exits(0, ADD)
        self.wait_healthy()
        active, standby = self.roles(FILES)
        recipe.show("recipes/nfs.md#services", active)
        active.run("chmod 777 /srv/files")
        self.lab.follow("nfs.md", slice(2, None), {"a client": lambda script: self.lab.shell(self.lab.servers[0], script)})
        self.start_writing()
        for node in (standby, active):
            self.lab.shell(node, UPGRADE)
            self.wait_for_writes()
        self.assertEqual(active.run("systemctl is-active nfs-server", check=False).stdout.strip(), "inactive")
        self.lab.shell(active, f"env --chdir /srv/files systole move files {standby.name} {YES}")
        self.wait_for_writes()
        self.assertEqual(self.lab.status()["failures"], [])

    def test_4_the_package_has_its_server_back_after_the_removal(self):
        """No unit stays masked."""
        self.exits(0, f"systole service remove files {YES}")
        for node in self.lab.nodes:
            self.lab.shell(node, "systemctl start nfs-kernel-server; systemctl is-active nfs-server")


class FilesAndBalancer(FilesTest):
    """doc/admin/recipes/nfs.md and lvs-directors.md. The tests depend on each other."""

    def refused(self, prepare, undo, text, command=ADD):
        """After `prepare` on the second node, the command names the obstacle and changes nothing."""
        self.exits(0, prepare, node=1)
        self.exits(1, f"{command} --force", text, "No machine was changed")
        self.exits(0, undo, node=1)
        self.assert_untouched()

    def assert_untouched(self):
        """No node has any part of the service."""
        for node in self.lab.nodes:
            self.assertEqual(node.run("systemctl is-enabled nfs-server; ls /etc/drbd.d; wipefs /dev/sdc").stdout.split(),
                             ["enabled", "global_common.conf"])

    def test_1_unfit_disks_and_nodes_are_refused(self):
        """--force changes none of these refusals."""
        self.lab.follow("nfs.md", slice(1))
        self.exits(0, MAKE_DATA)
        self.refused("mkfs.ext4 -q /dev/sdc && mount /dev/sdc /mnt", "umount /mnt && wipefs -a /dev/sdc",
                     "/dev/sdc on node2 is mounted on /mnt")
        self.refused("mkswap /dev/sdc", "wipefs /dev/sdc | grep swap && wipefs -a /dev/sdc",
                     "/dev/sdc on node2 has a signature of the type swap")
        self.refused("modprobe loop && truncate -s 40M /root/small && ln -sfn $(losetup --find --show /root/small) /dev/sdc",
                     "losetup -D && ln -sfn ubdd /dev/sdc", "/dev/sdc on node2 is too small")
        self.refused("mount -t tmpfs tmpfs /usr/lib/drbd", "umount /usr/lib/drbd", "node2 needs the package drbd-utils")
        self.refused("mount -t tmpfs tmpfs /usr/lib/uml/modules", "umount /usr/lib/uml/modules", "has no module drbd")
        self.refused("cp /etc/passwd /root && sed -i 's/^postgres:x:[0-9]*/postgres:x:999/' /etc/passwd", "cp /root/passwd /etc",
                     "the user postgres has the id")
        self.exits(0, "ln -s /var/lib /srv/files/outward")
        self.exits(3, ADD, "/srv/files/outward leads out of the mirror")
        self.exits(0, "rm /srv/files/outward")
        self.refused("true", "true", "needs the package with mkfs.xfs", ADD.replace("/srv/files", "/srv/files,xfs"))

    def assert_taken_back(self, original):
        """A failure in the last step returns the directory, the server and the blank disks."""
        self.exits(0, "printf '#!/bin/sh\\necho $* | grep -q -e --delete\\n' >/root/refuse && chmod +x /root/refuse")
        self.exits(0, "systemctl start nfs-server && mount --bind /root/refuse /usr/sbin/crm_attribute")
        self.exits(1, ADD, "Handing the mirror over", "The machines are as they were before")
        self.exits(0, "umount /usr/sbin/crm_attribute && systemctl is-active nfs-server && test ! -e /srv/files.before-mirror")
        self.assertEqual(self.exits(0, f"cd /srv/files && {DESCRIBE}"), original)
        self.assert_untouched()

    def assert_no_partial_copy(self):
        """A copy that a signal ends, or during which the directory changes, does not replace the original."""
        for program, text in (("kill -TERM $$", "The machines are as they were before"),
                              ("chmod u+w /srv/files/note", "has changed during the copy")):
            self.exits(0, f"printf '#!/bin/sh\\n{program}\\n' >/root/cp && chmod +x /root/cp")
            self.exits(0, "mount --bind /root/cp /usr/bin/cp")
            self.exits(1, ADD, text)
            self.exits(0, "umount /usr/bin/cp && test ! -e /srv/files.before-mirror")

    def test_2_an_interrupted_command_is_finished_by_the_next(self):
        """Each run gets one step further than the one before. The peer also loses power during the copy."""
        first, second = self.lab.nodes
        original = self.exits(0, f"cd /srv/files && {DESCRIBE}")
        self.assert_taken_back(original)
        for step in STEPS:
            if step == "Copying":
                self.assert_no_partial_copy()
            first.run("bash", "-c", INTERRUPT.format(command=ADD, pause=0.3 if step == "Renaming" else 0), step, timeout=SECONDS)
            if step == "Copying":
                self.cut_power(second)
                self.wait_healthy()
            described = self.exits(0, f"cd /srv/files.before-mirror 2>/dev/null || cd /srv/files; {DESCRIBE}")
            self.assertEqual(described, original, step)
        self.lab.follow("nfs.md", slice(1, 2))
        self.assertEqual(self.roles(FILES)[0].run(f"mountpoint -q /srv/files && cd /srv/files && {DESCRIBE}").stdout, original)
        self.assertEqual(self.exits(0, f"cd /srv/files.before-mirror && {DESCRIBE}"), original)
        self.exits(0, "systole config show --services", "mirror: /dev/", "export: ")
        self.exits(0, "systole config show --services | systole plan --prune -", "No changes")
        self.wait_healthy()

    def test_3_clients_keep_locks_and_connections_through_a_power_cut_and_a_move(self):
        """The NFS client sees no error. The web client sends half of a request through each director."""
        web = recipe.web_servers(self, "10.99.0.21", "10.99.0.22")
        client = self.lab.servers[0]
        self.lab.follow("lvs-directors.md", others={
            "each real server": lambda script: [server.run("sh", "-ec", script) for server in web]})
        self.lab.follow("nfs.md", slice(2, None), {"a client": lambda script: self.lab.shell(client, script)})
        recipe.wait_for_answers(self.lab, ["web1", "web2"], SECONDS, BALANCED)
        recipe.show("recipes/lvs-directors.md#servers", self.roles(BALANCED)[0], [recipe.CONNECTIONS])
        self.exits(0, "systole check --ignore single-link")
        active, standby = self.roles(FILES)
        refusal = standby.run("systole sync /srv/files --delete --force --yes", check=False).stdout
        self.assertIn("a service mounts its data", refusal)
        self.exits(0, f"systole move www {active.name} {YES}")
        self.start_writing()
        with subprocess.Popen(["ip", "netns", "exec", self.lab.switch, "bash", "-c",
                               f"exec 3<>/dev/tcp/{BALANCED}/80; while read -r line; do echo $line >&3; done; cat <&3"],
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as browser:
            self.addCleanup(browser.kill)
            print("GET / HTTP/1.0", file=browser.stdin, flush=True)

            def synchronized():
                # The kernel copies a connection after its third packet.
                print("X-Padding: 1", file=browser.stdin, flush=True)
                return "ESTABLISHED" in standby.run("ipvsadm", "-Lnc").stdout
            self.wait(synchronized, "the standby has the connection")
            self.cut_power(active)
            self.assertEqual(self.roles(BALANCED)[0], standby)
            self.assertRegex(browser.communicate("\n", SECONDS)[0], r"(?s)200 OK.*web[12]$")
        self.wait_for_writes()
        self.wait_healthy()
        self.exits(0, f"systole move files {active.name} {YES}")
        self.wait_for_writes()
        self.assertEqual(active.run("python3", "-c", "import fcntl; fcntl.lockf(open('/srv/files/numbers', 'a'), 6)",
                                    check=False).returncode, 1, "the server has forgotten the lock")
        client.run("touch /run/finish")
        self.wait(lambda: "finished" in self.read("client.log"), "the client ends")
        self.assertEqual(self.read("acknowledged").split(), active.run("cat /srv/files/numbers").stdout.split())
        readiness.assert_no_finding(active)
        web[0].stop()
        recipe.wait_for_answers(self.lab, ["web2"], SECONDS, BALANCED)

    def agent(self, code, action, timeout=60, **parameters):
        """Runs ocf:systole:filesystem for the export on the client, and checks its exit code."""
        parameters = {"device": f"{FILES}:/srv/files", "directory": "/mnt/agent", "fstype": "nfs4",
                      "CRM_meta_timeout": timeout * 1000, **parameters}
        depth = parameters.pop("depth", 0)
        done = self.lab.servers[0].run("env", *(f"OCF_RESKEY_{name}={value}" for name, value in parameters.items()),
                                       "OCF_RESOURCE_INSTANCE=mount", f"OCF_CHECK_LEVEL={depth}",
                                       "/usr/lib/ocf/resource.d/systole/filesystem", action, check=False, timeout=SECONDS)
        with self.subTest(action=action, depth=depth, **parameters):
            self.assertEqual(done.returncode, code, done.stdout)

    def assert_mounted(self, mounted):
        """Whether the client has the agent's mount."""
        with self.subTest(mounted=mounted):
            self.assertEqual(" /mnt/agent " in self.lab.servers[0].run("cat", "/proc/mounts").stdout, mounted)

    def test_4_the_filesystem_agent_mounts_monitors_and_unmounts_the_export(self):
        """Uses the server of the earlier tests. The agent must also get rid of a mount whose server is gone."""
        client = self.lab.servers[0]
        self.agent(7, "monitor")
        for fstype in ("nfs4", "nfs"):
            self.agent(0, "start", fstype=fstype)
            self.assert_mounted(True)
            for depth in (0, 10, 20):
                self.agent(0, "monitor", fstype=fstype, depth=depth)
            client.run("cd /mnt/agent && { setsid sleep 1000 >/dev/null 2>&1 & }")
            self.agent(0, "stop", fstype=fstype)
            self.assert_mounted(False)
            self.agent(7, "monitor", fstype=fstype)
        self.agent(1, "start", device=f"{FILES}:/missing")

        client.run("umount", "/mnt/shared")
        self.agent(0, "start")
        for node in self.lab.nodes:
            node.kill()
        self.agent(0, "monitor")
        self.agent(1, "monitor", timeout=10, depth=20)
        self.agent(0, "stop")
        self.assert_mounted(False)
