"""Real agents recover from a fault although their monitors have an interval of one hour.

The tests with Apache, MariaDB and systemd install a Debian machine. They run only if LAB_ROOTS names a folder for it.
"""

import os
import unittest

from tests.harness import lab as labs
from tests.harness.cluster import ClusterTest
from tests.system.cluster import demo, service_machine
from tests.system.cluster.watched import WATCHED_PIDS, pairs, primitive

ROOTS = os.environ.get("LAB_ROOTS")
SECONDS = 120
# Debian's package does not create the folder of the agent's default log.
MYSQL = {"log": "/var/lib/mysql/error.log"}
NGINX = primitive("web", "ocf:heartbeat:nginx", {"configfile": "/srv/nginx.conf"})
NGINX_PID = "cat /run/nginx.pid"


class Steps(unittest.TestCase):
    """Steps on a one-node cluster."""

    def shell(self, command, check=True):
        """Runs a command on the node and returns its output."""
        raise NotImplementedError

    def add(self, *resources):
        """Adds resources, waits for their first monitors, and has them removed after the test."""
        self.addCleanup(self.shell, "cibadmin --replace --scope resources --xml-text '<resources/>' && crm_resource --wait")
        self.shell(f"cibadmin --replace --scope resources --xml-text '<resources>{''.join(resources)}</resources>'")
        self.shell("crm_resource --wait")

    def failures(self, resource):
        """The fail count of a resource."""
        return int(self.shell(f"crm_failcount --resource {resource} --query --quiet"))

    def wait_watched(self, print_pid):
        """Waits until the executor watches the process that a command prints, and returns its id."""
        def watched():
            pid = self.shell(print_pid, check=False)
            return pid in self.shell(WATCHED_PIDS).split() and pid
        return labs.wait_until(watched, SECONDS, f"the executor watches the process of '{print_pid}'")

    def assert_recovers(self, resource, fault, check):
        """The fault counts as one failure, after which the command `check` succeeds again."""
        before = self.failures(resource)
        self.shell(fault)
        labs.wait_until(lambda: self.failures(resource) > before, SECONDS, f"{resource} fails after '{fault}'")
        self.shell("crm_resource --wait")
        self.shell(check)
        self.assertEqual(self.failures(resource), before + 1)

    def assert_process_recovers(self, resource, print_pid):
        """The process is killed, and another takes its place. Its workers die too, or they would keep its port."""
        pid = self.wait_watched(print_pid)
        self.assert_recovers(resource, f"workers=$(pgrep -P {pid}); kill -9 {pid} && {{ kill -9 $workers; true; }}",
                             f"new=$({print_pid}) && [ $new != {pid} ] && kill -0 $new")

    def restart_executor(self):
        """Kills the executor and waits for its successor."""
        find = "pgrep -o -x pacemaker-execd"
        old = self.shell(find)
        self.shell(f"kill -9 {old}")
        labs.wait_until(lambda: self.shell(find, check=False) not in ("", old), SECONDS, "a new executor runs")


class Agents(ClusterTest, Steps):
    """The agents whose services every test machine has."""

    lab_options = {"count": 1}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        demo.prepare_web_pages(cls.lab)
        cls.lab.nodes[0].run("crm_attribute --name stonith-enabled --update false")

    def shell(self, command, check=True):
        return self.lab.nodes[0].run("sh", "-c", command, check=check, timeout=SECONDS).stdout.strip()

    def check_address(self, agent):
        """Deletes the address of a resource twice."""
        self.add(primitive("address", agent, {"ip": demo.ADDRESS, "cidr_netmask": 24}))
        for _ in range(2):
            self.assert_recovers("address", f"ip address del {demo.ADDRESS}/24 dev eth0", f"ip address | grep {demo.ADDRESS}/")

    def check_mount(self, agent):
        """Removes the mount of a resource twice. On Debian, /var/run is a symbolic link."""
        self.shell("mkdir -p /run/data")
        self.add(primitive("data", agent, {"device": "tmpfs", "fstype": "tmpfs", "directory": "/var/run/data/"}))
        for _ in range(2):
            self.assert_recovers("data", "umount /run/data", "mountpoint /run/data")

    def test_address_of_ipaddr2_is_deleted(self):
        self.check_address("ocf:heartbeat:IPaddr2")

    def test_mount_of_debians_filesystem_is_removed(self):
        self.check_mount("ocf:heartbeat:Filesystem")

    def test_address_of_our_ip_is_deleted(self):
        self.add(primitive("address", "ocf:systole:ip", {"ip": demo.ADDRESS, "cidr_netmask": 24}))
        for _ in range(2):
            self.shell(f"ip address del {demo.ADDRESS}/24 dev eth0")
            labs.wait_until(lambda: f"{demo.ADDRESS}/" in self.shell("ip address"), SECONDS, "the address is back")
        self.assertEqual(self.failures("address"), 0)

    def test_mount_of_our_filesystem_is_removed(self):
        self.check_mount("ocf:systole:filesystem")

    def test_nginx_is_killed_after_a_probe_found_it_and_after_a_start(self):
        self.shell("nginx -c /srv/nginx.conf >/dev/null 2>&1")
        started_by_hand = labs.wait_until(lambda: self.shell(f"{NGINX_PID} 2>/dev/null", check=False), SECONDS, "nginx runs")
        self.add(NGINX)
        self.assertEqual(self.wait_watched(NGINX_PID), started_by_hand)
        self.assert_process_recovers("web", NGINX_PID)
        master = self.wait_watched(NGINX_PID)
        self.assertEqual(self.shell(WATCHED_PIDS).split(), [master], "its workers are not watched")

    def test_watches_return_after_the_executor_is_killed(self):
        self.shell("mkdir -p /run/data")
        self.add(sleeper("sleeper"), primitive("address", "ocf:heartbeat:IPaddr2", {"ip": demo.ADDRESS, "cidr_netmask": 24}),
                 primitive("data", "ocf:heartbeat:Filesystem", {"device": "tmpfs", "fstype": "tmpfs", "directory": "/run/data"}))
        self.restart_executor()
        # The new executor runs every monitor once. These runs must not be the ones that find the faults.
        self.wait_watched("cat /run/sleeper.pid")
        labs.wait_until(lambda: not self.shell("ls /run/systole-executor/runs"), SECONDS, "no agent runs")
        self.assert_process_recovers("sleeper", "cat /run/sleeper.pid")
        self.assert_recovers("address", f"ip address del {demo.ADDRESS}/24 dev eth0", f"ip address | grep {demo.ADDRESS}/")
        self.assert_recovers("data", "umount /run/data", "mountpoint /run/data")

    def test_short_lived_workers_cause_no_monitor(self):
        self.lab.nodes[0].install("forks", "#!/bin/sh\nwhile sleep 0.01; do (sleep 0.01 &); echo >>/run/workers; done\n")
        self.add(primitive("forks", "ocf:heartbeat:anything",
                           {"binfile": "/srv/forks", "pidfile": "/run/forks.pid", "monitor_hook": "echo &gt;&gt;/run/monitors"}))
        self.wait_watched("cat /run/forks.pid")
        self.shell(": >/run/workers; : >/run/monitors")
        labs.wait_until(lambda: int(self.shell("wc -l </run/workers")) >= 50, SECONDS, "100 workers have exited")
        self.assertEqual(self.shell("wc -l </run/monitors"), "0")
        self.assert_process_recovers("forks", "cat /run/forks.pid")
        self.assertNotEqual(self.shell("wc -l </run/monitors"), "0", "the hook does count monitors")

    def test_meta_attribute_turns_it_off(self):
        self.add(sleeper("off", {"event-driven": "false"}), sleeper("on"))
        self.wait_watched("cat /run/on.pid")
        self.shell("kill -9 $(cat /run/off.pid)")
        self.assert_process_recovers("on", "cat /run/on.pid")
        self.assertEqual(self.failures("off"), 0)

    def test_meta_attribute_of_the_resource_turns_it_off(self):
        meta = pairs("meta_attributes", "off-meta", {"event-driven": "false"})
        self.add(sleeper("off").replace("<operations>", meta + "<operations>"), sleeper("on"))
        self.wait_watched("cat /run/on.pid")
        self.shell("kill -9 $(cat /run/off.pid)")
        self.assert_process_recovers("on", "cat /run/on.pid")
        self.assertEqual(self.failures("off"), 0)

    def test_default_for_operations_applies_after_a_refresh(self):
        self.add(sleeper("sleeper"))
        pid = self.wait_watched("cat /run/sleeper.pid")
        self.addCleanup(self.shell, "crm_attribute --type op_defaults --name event-driven --delete")
        self.shell("crm_attribute --type op_defaults --name event-driven --update false")
        self.shell("crm_resource --refresh --resource sleeper && crm_resource --wait")
        labs.wait_until(lambda: not self.shell(WATCHED_PIDS), SECONDS, "nothing is watched")
        self.assertEqual(self.shell("cat /run/sleeper.pid"), pid, "the service was not restarted")


def sleeper(name, monitor_meta=None):
    """XML of a resource that is a single process, with its id in /run/NAME.pid."""
    return primitive(name, "ocf:heartbeat:anything",
                     {"binfile": "/bin/sleep", "cmdline_options": "infinity", "pidfile": f"/run/{name}.pid"},
                     monitor_meta=monitor_meta)


@unittest.skipUnless(ROOTS, "installs a Debian machine: set LAB_ROOTS to a folder for it")
class Services(Steps):
    """Debian's services with their default configurations."""

    @classmethod
    def setUpClass(cls):
        cls.machine = service_machine.boot(ROOTS, os.environ["LAB_STAGE"], cls.addClassCleanup)
        labs.wait_until(lambda: "Current DC: node1" in cls.machine.run("crm_mon -1", check=False).stdout, SECONDS, "a DC", 0.5)
        cls.machine.run("crm_attribute --name stonith-enabled --update false")

    def shell(self, command, check=True):
        return self.machine.run(command, check=check).stdout.strip()

    def test_apache_is_killed_after_a_probe_found_it_and_after_a_start(self):
        print_pid = "cat /run/apache2/apache2.pid"
        self.shell("APACHE_STARTED_BY_SYSTEMD=true apache2ctl start >/dev/null 2>&1")
        started_by_hand = labs.wait_until(lambda: self.shell(f"{print_pid} 2>/dev/null", check=False), SECONDS, "Apache runs")
        self.add(primitive("apache", "ocf:heartbeat:apache"))
        self.assertEqual(self.wait_watched(print_pid), started_by_hand)
        self.shell("apache2ctl graceful")
        for _ in range(2):
            self.assert_process_recovers("apache", print_pid)

    def test_mariadb_is_killed_before_and_after_the_executor_restarts(self):
        print_pid = "cat /run/mysqld/mysqld.pid"
        self.add(primitive("db", "ocf:heartbeat:mysql", {**MYSQL, "binary": "/usr/sbin/mariadbd"}))
        self.assert_process_recovers("db", print_pid)
        self.restart_executor()
        self.assert_process_recovers("db", print_pid)
        self.assertEqual(self.shell("mariadb --skip-column-names -e 'select 1'"), "1")
        self.assertEqual(self.shell("pgrep -c -x mariadbd"), "1")

    def test_mariadb_is_left_to_mysqld_safe(self):
        """A recovery would collide with the restart by mysqld_safe, and its stop could fail."""
        self.add(primitive("db", "ocf:heartbeat:mysql", MYSQL), sleeper("on"))
        self.wait_watched("cat /run/on.pid")
        killed = self.shell("cat /run/mysqld/mysqld.pid")
        self.shell(f"kill -9 {killed}")
        labs.wait_until(lambda: self.shell("mariadb --skip-column-names -e 'select 1'", check=False) == "1", SECONDS, "an answer")
        self.assertNotEqual(self.shell("pgrep -x mariadbd"), killed)
        self.assertEqual(self.failures("db"), 0)

    def test_unit_fails_after_a_probe_a_start_and_a_restart_of_the_executor(self):
        self.machine.root.file("/etc/systemd/system/sleeper.service").write_text("[Service]\nExecStart=/bin/sleep infinity\n")
        self.shell("systemctl daemon-reload && systemctl start sleeper")
        self.add(primitive("unit", "systemd:sleeper"))
        kill, check = "systemctl kill --signal=KILL sleeper", "systemctl is-active sleeper"
        self.assert_recovers("unit", kill, check)
        self.shell("systemctl restart sleeper && systemctl daemon-reexec")
        self.assert_recovers("unit", "systemctl kill --signal=TERM sleeper", check)
        self.restart_executor()
        self.assert_recovers("unit", kill, check)
        self.assertEqual(self.failures("unit"), 3, "the restart by systemd was no failure")
