"""The recipes for NFS and MariaDB on DRBD."""

from tests.cluster.recipe import ADDRESS
from tests.lab.machine_test import SECONDS
from tests.lab.recipe_test import RecipeTest

# Both clients append each number that the server has acknowledged to /srv/acknowledged, and end when /srv/finish exists.
# This one holds a lock. If a new server did not give it back, the next write would fail.
NFS_CLIENT = """\
#!/usr/bin/python3
import fcntl, itertools, os, time
with open("/mnt/shared/numbers", "w") as file, open("/srv/acknowledged", "w") as acknowledged:
    fcntl.lockf(file, fcntl.LOCK_EX)
    for number in itertools.takewhile(lambda _: not os.path.exists("/srv/finish"), itertools.count(1)):
        print(number, file=file, flush=True)
        os.fsync(file.fileno())
        print(number, file=acknowledged, flush=True)
        time.sleep(0.2)
print("finished")
"""
SQL = f"mariadb --connect-timeout=5 --host={ADDRESS} --user=shop --password=secret --batch --skip-column-names shop"
SQL_CLIENT = f"""\
#!/bin/sh
number=0
until [ -e /srv/finish ]; do
    number=$((number + 1))
    timeout 30 {SQL} -e "INSERT INTO numbers VALUES ($number)" 2>/dev/null && echo $number >>/srv/acknowledged
    sleep 0.5
done
echo finished
"""


class ClientTest(RecipeTest):
    """A recipe with a third machine as the client."""

    servers = 1

    def places(self):
        return {**super().places(), "a client": self.lab.servers}

    def read(self, name):
        """The text of a file in the client's /srv."""
        path = self.lab.servers[0].directory / "srv" / name
        return path.read_text() if path.exists() else ""

    def start_client(self, program):
        """Starts the program that writes, and waits for its first writes."""
        self.lab.servers[0].install("client", program)
        self.lab.servers[0].run("setsid /srv/client >/srv/client.log 2>&1 &")
        self.wait_for_writes()

    def wait_for_writes(self):
        """Waits until some more writes are acknowledged. The client must not report an error."""
        before = len(self.read("acknowledged").split())
        self.wait(lambda: self.read("client.log") or len(self.read("acknowledged").split()) > before + 5, "the client writes")
        self.assertEqual(self.read("client.log"), "")

    def finish_client(self):
        """Ends the client and returns the acknowledged numbers."""
        self.lab.servers[0].run("touch", "/srv/finish")
        self.assertEqual(self.wait(lambda: self.read("client.log"), "the client ends").strip(), "finished")
        return self.read("acknowledged").split()

    def fail_over_and_back(self):
        """Cuts the power of node1, and moves the service back when node1 has caught up. The client writes after each step."""
        node1, node2 = self.lab.nodes
        self.wait_active("address", node1)
        self.cut_power(node1)
        self.wait_active("address", node2)
        self.wait_for_writes()
        node1.start()
        self.wait_for_mirror()
        self.assertEqual(self.where("address"), ["node2"])
        node2.run("crm_standby", "--node", "node2", "--update", "on")
        self.wait_active("address", node1)
        self.wait_for_writes()
        self.assert_no_failure()


class Nfs(ClientTest):
    """doc/admin/recipes/nfs.md"""

    def agent(self, code, action, timeout=60, **parameters):
        """Runs ocf:systole:filesystem for the export on the client, and checks its exit code."""
        parameters = {"device": f"{ADDRESS}:/", "directory": "/mnt/agent", "fstype": "nfs4", "CRM_meta_timeout": timeout * 1000,
                      **parameters}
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

    def test_1_a_client_keeps_its_lock_and_its_data_through_a_power_cut_and_a_move(self):
        """The client sees no error, and the file has exactly the acknowledged numbers."""
        self.boot_server()
        self.follow("README.md", "drbd.md", "nfs.md")
        self.assert_clean()
        self.start_client(NFS_CLIENT)
        self.fail_over_and_back()
        self.assertEqual(self.finish_client(), self.lab.nodes[0].run("cat", "/data/export/numbers").stdout.split())

    def test_2_the_filesystem_agent_mounts_monitors_and_unmounts_the_export(self):
        """Uses the server of the first test. The agent must also get rid of a mount whose server is gone."""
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
        self.agent(1, "start", device=f"{ADDRESS}:/missing")

        client.run("umount", "/mnt/shared")
        self.agent(0, "start")
        self.lab.nodes[0].kill()
        self.agent(0, "monitor")
        self.agent(1, "monitor", timeout=10, depth=20)
        self.agent(0, "stop")
        self.assert_mounted(False)


class Mariadb(ClientTest):
    """doc/admin/recipes/mariadb.md"""

    def test_no_committed_row_is_lost_in_a_power_cut_and_a_move(self):
        """The client reconnects for each row."""
        client = self.boot_server()
        # By default InnoDB reserves 8 TiB of address space, which a process in user-mode Linux does not have.
        self.run_block("both nodes", r"printf '[mysqld]\nloose-innodb_buffer_pool_size_max=128M\n' >/etc/mysql/conf.d/lab.cnf")
        self.follow("README.md", "drbd.md", "mariadb.md")
        self.assert_clean()
        client.run(f"{SQL} -e 'CREATE TABLE numbers (number INT PRIMARY KEY)'")
        self.start_client(SQL_CLIENT)
        self.fail_over_and_back()
        acknowledged = self.finish_client()
        stored = client.run(f"{SQL} -e 'SELECT number FROM numbers'").stdout.split()
        self.assertEqual(set(acknowledged) - set(stored), set())
