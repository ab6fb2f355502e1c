"""Our remote daemon in the places where it must behave as Pacemaker's does: as process 1 of a container, and beside sbd."""

import os
import pathlib
import time
import unittest

from tests.harness import lab as labs
from tests.harness.cluster import SETTLE_SECONDS
from tests.system.cluster import test_remote_nodes, test_watchdog

LONG = unittest.skipUnless(os.environ.get("LAB_LONG"), "a long test: ./dev test --long")

# The container's /etc has a settings file, and its environment is as bare as a container engine leaves it.
CONTAINER = """#!/bin/sh
set -e
mkdir -p /srv/etc/pacemaker
cp /etc/passwd /etc/group /etc/hosts /srv/etc/
echo 'PCMK_authkey_location="/srv/authkey"  # of the lab' >/srv/etc/pacemaker/pcmk-init.env
exec unshare --pid --fork --mount-proc sh -c \\
    'mount -t overlay -o ro,lowerdir=/srv/etc:/etc overlay /etc && exec env -i PCMK_logfacility=none /usr/sbin/pacemaker-remoted'
"""


class ManagedRemote(test_remote_nodes.RemoteTest):
    """The remote node starts its daemon through the script `manager`."""

    manager = ""
    lab_options = {"remotes": 1, "remote_manager": "/srv/manager"}

    def setUp(self):
        self.lab.remotes[0].install("manager", self.manager)
        super().setUp()

    def daemon(self):
        """The process that listens, by the name under which sbd looks for it; None while there is none."""
        return self.far.run("pgrep", "--oldest", "--exact", "pacemaker-remot", check=False).stdout.strip() or None

    def wait_for_next_daemon(self, last):
        """Waits until another process than `last` is connected to the cluster."""
        labs.wait_until(lambda: self.daemon() not in (None, last), SETTLE_SECONDS, "another daemon runs")
        self.far.wait_for_output("remote1", "crm_node", "--name")


@LONG
class Shutdown(test_remote_nodes.RemoteTest):
    """The daemon is stopped while a service takes longer to stop than the daemon waits for an answer of the cluster."""

    lab_options = {"remotes": 1}

    def test_a_reset_of_the_connection_does_not_cut_the_stop_short(self):
        self.far.install("slow", '#!/bin/sh\n[ "$1" != stop ] || { touch /srv/stopping; sleep 25; }\nexit 0\n')
        self.far.run("mount --bind /srv/slow /usr/lib/ocf/resource.d/heartbeat/Dummy")
        self.change("cibadmin", "--create", "--scope", "op_defaults", "--xml-text",
                    '<meta_attributes id="patience"><nvpair id="long" name="timeout" value="90s"/></meta_attributes>')
        self.far.run("kill", *self.far.pids("pacemaker-remoted"))
        labs.wait_until((self.far.directory / "srv/stopping").exists, SETTLE_SECONDS, "the stop has begun")
        self.far.run("ss -K -t state established sport = :3121")
        labs.wait_until(lambda: self.where("web") not in (None, [], ["remote1"]), 90, "the service runs elsewhere")
        self.assertIn("resumed its session", self.far.log())
        self.assertEqual(self.fence_events("remote1"), [])


@LONG
class Container(ManagedRemote):
    """The daemon is process 1 of a PID namespace."""

    manager = CONTAINER

    def init(self):
        """The number that the container's process 1 has on the node."""
        return self.far.run("pgrep", "--exact", "pcmk-init").stdout.strip()

    def test_a_crash_does_not_end_the_container(self):
        before = self.init(), self.started_at(), len(self.fence_events("remote1"))
        daemon = self.daemon()
        self.far.run("kill", "-9", daemon)
        self.wait_for_next_daemon(daemon)
        self.settle()
        self.assertEqual((self.init(), self.started_at(), len(self.fence_events("remote1"))), before)
        self.assertEqual(self.failures(), [])
        self.assertIn("resumed its session", (self.far.directory / "var-log/pcmk-init.log").read_text())

    def test_orphans_are_reaped(self):
        self.far.run("nsenter", "--target", self.init(), "--pid", "sh", "-c", "sleep 1000 >/dev/null 2>&1 &")
        orphan = self.far.run(f"until pgrep --parent {self.init()} sleep; do sleep 0.05; done").stdout.strip()
        self.far.run("kill", orphan)
        labs.wait_until(lambda: self.far.run(f"test -e /proc/{orphan}", check=False).returncode != 0, SETTLE_SECONDS,
                        "the orphan is reaped")

    def test_the_container_stops_after_its_service_has_moved(self):
        self.far.run("kill", self.init())
        labs.wait_until(lambda: not self.far.pids("pacemaker-remoted"), SETTLE_SECONDS, "the container has ended")
        self.far.run("test ! -e /run/resource-agents/Dummy-web.state")
        self.assertEqual(self.fence_events("remote1"), [])
        self.far.kill()


@LONG
class Upgrade(ManagedRemote):
    """The daemon is started again whenever it ends, as by `systemctl restart`."""

    manager = "#!/bin/sh\nwhile true; do systole-remote; done\n"

    def test_in_maintenance_the_daemon_restarts_without_moving_the_service(self):
        before = self.started_at()
        self.change("crm_attribute", "--name", "maintenance-mode", "--update", "true")
        daemon = self.daemon()
        self.far.run("kill", daemon)
        self.wait_for_next_daemon(daemon)
        self.change("crm_attribute", "--name", "maintenance-mode", "--delete")
        self.assertEqual((self.where("web"), self.started_at(), self.fence_events("remote1")), (["remote1"], before, []))


@LONG
class Sbd(ManagedRemote):
    """Debian's sbd, unmodified, watches the remote node."""

    # On a remote node, sbd's command returns only when it has found the daemon.
    manager = test_watchdog.MANAGER.replace("\nexec pacemakerd", " &\nexec pacemaker-remoted")

    @classmethod
    def setUpClass(cls):
        if not pathlib.Path(cls.make_lab().stage, "usr/sbin/sbd").exists():
            raise unittest.SkipTest("sbd is not in the stage: ./dev deps fetches it")
        super().setUpClass()

    def test_it_leaves_a_connected_node_alone_and_resets_one_whose_daemon_is_gone(self):
        boot = self.far.unshare_pid
        # Twice its timeout.
        time.sleep(10)
        self.assertEqual(self.far.unshare_pid, boot)
        self.running()[0].run("crm_attribute", "--name", "stonith-enabled", "--update", "false")
        self.far.install("manager", "#!/bin/sh\n")
        self.far.run("kill", "-9", self.daemon())
        labs.wait_until(lambda: self.far.unshare_pid is None, SETTLE_SECONDS, "sbd has reset the node")
