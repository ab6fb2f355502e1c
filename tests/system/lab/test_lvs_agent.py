"""ocf:systole:lvs without a cluster, on a kernel with IPVS. ipvsadm shows what the agent has put into the table."""

import os
import unittest

from tests.harness import lab as labs
from tests.harness.uml import image, machines

AGENT = "/usr/lib/ocf/resource.d/systole/lvs"
SERVICE = "192.0.2.1:80"
PLAIN = {"service": SERVICE, "real_servers": "192.0.2.11", "check": "none"}
# One established connection, in version 0 of IPVS's synchronization protocol.
SEND_ENTRY = """\
import socket, struct, sys
entry = struct.pack("!BBHHH12sHH", 0, 6, int(sys.argv[1]), 80, 80, bytes([192, 0, 2, 77, 192, 0, 2, 1, 192, 0, 2, 11]), 3, 1)
link = socket.socket(type=socket.SOCK_DGRAM)
link.bind(("10.99.0.254", 0))
link.sendto(struct.pack("!BBH", 1, 0, 4 + len(entry)) + entry, ("224.0.0.81", 8848))
"""


class Agent(unittest.TestCase):
    """One machine for all tests; each test ends with an empty table."""

    @classmethod
    def setUpClass(cls):
        made = image.of_this_run()
        lab = machines.Machines(os.environ["LAB_NAME"], made.kernel, made.disk, count=0, servers=1,
                                stage=os.environ.get("LAB_STAGE") or None)
        cls.addClassCleanup(lab.destroy)
        lab.create()
        cls.machine = lab.servers[0]
        cls.machine.start()
        cls.machine.wait_for_boot()

    def tearDown(self):
        self.call("stop")
        self.assertEqual(self.table(), [])

    def call(self, action, expected=0, resource="lb", **parameters):
        """Runs an action, checks its exit code and returns its output."""
        variables = [f"OCF_RESKEY_{name}={value}" for name, value in parameters.items()]
        done = self.machine.run("env", f"OCF_RESOURCE_INSTANCE={resource}", *variables, AGENT, action, check=False)
        self.assertEqual(done.returncode, expected, done.stdout)
        return done.stdout

    def table(self):
        """The kernel's table as sorted ipvsadm commands."""
        return sorted(self.machine.run("ipvsadm", "-Sn").stdout.splitlines())

    def wait_for_servers(self, *servers):
        """Waits until SERVICE has exactly these servers."""
        expected = [f"-a -t {SERVICE} -r {server}" for server in servers]
        labs.wait_until(lambda: self.table()[1:] == expected, 60, lambda: f"{expected} in {self.table()}")

    def test_the_testers_accept_every_action(self):
        options = [f"{name}={value}" for name, value in {**PLAIN, "sync_interface": "vec0"}.items()]
        self.machine.run("systole", "agent", "test", "ocf:systole:lvs", *options, timeout=300)
        done = self.machine.run("ocf-tester", "-n", "lb", *(word for option in options for word in ("-o", option)), AGENT,
                                timeout=300, check=False)
        self.assertIn("passed all tests", done.stdout, done.stderr)

    def test_the_synchronization_accepts_no_stranger(self):
        """The stranger's message adds a connection to a director that has no key. test_lvs_takeover.py has two directors."""
        def send_entry(port):
            labs.run(*self.machine.lab.hub.command("python3", "-c", SEND_ENTRY, port))

        def drops():
            return int(self.machine.output("awk '/XfrmInTmplMismatch/ { print $2 }' /proc/net/xfrm_stat"))

        self.machine.run("mv /etc/corosync/authkey /etc/corosync/unused; true")
        self.call("start", **PLAIN, sync_interface="vec0")
        labs.wait_until(lambda: send_entry(1111) or ":1111 " in self.machine.output("ipvsadm -Lcn"), 60, "the entry arrives", 1)
        self.machine.run("head -c 256 /dev/urandom >/etc/corosync/authkey")
        self.call("monitor", **PLAIN, sync_interface="vec0")
        before = drops()
        labs.wait_until(lambda: send_entry(2222) or drops() > before, 60, "the kernel drops the entry", 1)
        self.assertNotIn(":2222 ", self.machine.output("ipvsadm -Lcn"))
        self.call("stop")
        self.assertEqual(self.machine.output("ip xfrm state; ip xfrm policy"), "")

    def test_a_reload_changes_services_and_options(self):
        self.call("start", **PLAIN)
        self.call("reload-agent", service="fwmark/5 udp/192.0.2.1:53", real_servers="192.0.2.11:54 weight=3", method="nat",
                  scheduler="sh", scheduler_flags="sh-port", persistent="5min", persistent_netmask="24", check="none")
        options = "-s sh -p 300 -M 255.255.255.0 -b sh-port"
        table = [line.replace("-s sh -b sh-port -p 300 -M 255.255.255.0", options) for line in self.table()]
        self.assertEqual(table, [f"-A -f 5 {options}", f"-A -u 192.0.2.1:53 {options}",
                                 "-a -f 5 -r 192.0.2.11:54 -m -w 3", "-a -u 192.0.2.1:53 -r 192.0.2.11:54 -m -w 3"])

    def test_a_failed_server_gives_way_to_the_fallback(self):
        parameters = {"service": SERVICE, "real_servers": "192.0.2.11", "fallback": "192.0.2.99", "check": "command",
                      "check_command": "/usr/bin/test ! -e /tmp/down-%h", "check_interval": "500ms"}
        self.call("start", **parameters)
        self.wait_for_servers("192.0.2.11:80 -g -w 1")
        self.machine.run("touch", "/tmp/down-192.0.2.11")
        self.wait_for_servers("192.0.2.99:80 -g -w 1")
        self.call("reload-agent", quiescent="true", **parameters)
        self.wait_for_servers("192.0.2.11:80 -g -w 0", "192.0.2.99:80 -g -w 1")
        self.machine.run("rm", "/tmp/down-192.0.2.11")
        self.wait_for_servers("192.0.2.11:80 -g -w 1")

    def test_the_monitor_repairs_the_table_and_reports_a_dead_checker(self):
        self.call("monitor", 7)
        self.call("start", **PLAIN)
        table = self.table()
        self.machine.run("ipvsadm", "-C")
        self.call("monitor")
        self.machine.run("kill -KILL $(cat /run/resource-agents/systole-lvs/lb.pid)")
        self.assertIn("health checker", self.call("monitor", 1))
        self.assertEqual(self.table(), table)

    def test_a_second_resource_cannot_take_or_remove_the_service(self):
        self.call("start", **PLAIN)
        self.assertIn("belongs to resource lb", self.call("start", 1, "other", **PLAIN))
        self.call("stop", 0, "other", **PLAIN)
        self.wait_for_servers("192.0.2.11:80 -g -w 1")

    def test_a_wrong_parameter_is_named(self):
        wrong = {"service": "www:80", "real_servers": "192.0.2.11:81", "check_timeout": "0.5s", "drained": "x"}
        for name, value in wrong.items():
            self.assertIn(f"ocf-exit-reason:Parameter '{name}'", self.call("validate-all", 6, **{**PLAIN, name: value}))
