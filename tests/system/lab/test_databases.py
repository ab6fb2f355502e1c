"""The recipes for databases, on new machines with systemd. A client judges whether commits survive."""

import os
import random
import time

from tests.harness import lab as labs
from tests.harness import readiness, recipe
from tests.harness.recipe import ADDRESS
from tests.harness.site import SECONDS, YES
from tests.harness.uml.service_machines import ServiceTest, SqlClient

PSQL = "cd / && runuser -u postgres -- psql --no-align --tuples-only shop --command"
ADD = f"systole service add db --mirror /dev/sdb,/var/lib/postgresql --address {ADDRESS} --unit postgresql@15-main {YES}"
BREAK_LINK = "ip rule add dport 7789 blackhole && ip rule add sport 7789 blackhole"
REPAIR_LINK = "ip rule del dport 7789 blackhole && ip rule del sport 7789 blackhole"
# The next resync then takes long enough to be interrupted. The nodes exchange their rates, so both need this.
SLOW_RESYNC = "drbdadm disk-options --c-plan-ahead=0 --resync-rate=1M db"
FILL = "dd if=/dev/urandom of=/var/lib/postgresql/filler bs=1M count=30 conv=fsync"


class Postgresql(ServiceTest):  # pylint: disable=too-many-public-methods  # They are tests and faults.
    """The database of doc/admin/first-cluster.md. The tests depend on each other."""

    client: SqlClient

    def copy_of(self, node):
        """The state of a node's copy in the status."""
        return next((each["state"] for each in self.lab.status().get("mirror_copies", []) if each["node"] == node.name), None)

    def assert_whole(self):
        """The cluster becomes healthy without a command, and has every commit."""
        self.client.wait_for_commits()
        self.wait_healthy()
        self.assertEqual(self.client.lost(), set())

    def test_1_an_existing_database_keeps_its_rows(self):
        """Both nodes keep their original directory, and the same command then changes nothing."""
        self.lab.install_postgresql()
        self.exits(0, f"{PSQL} \"CREATE TABLE old AS SELECT 'from before'\"")
        self.exits(1, ADD, "--from NODE", node=1)
        self.lab.add_postgresql()
        self.assertIn("from before", self.roles(ADDRESS)[0].run(f"{PSQL} 'SELECT * FROM old'").stdout)
        for node in self.lab.nodes:
            node.run("test -s /var/lib/postgresql.before-mirror/15/main/PG_VERSION")
        self.exits(0, ADD, "No changes")
        self.exits(0, "systole check --ignore single-link", "0 errors, 0 warnings")
        type(self).client = SqlClient(self.lab, ADDRESS)
        self.addClassCleanup(self.client.stop)
        self.assert_whole()
        readiness.assert_no_finding(self.lab.nodes[0])

    def test_1b_habits_on_the_standby_start_no_server(self):
        """A handler of a playbook, and the scripts of the package."""
        standby = self.roles(ADDRESS)[1]
        # The image's policy would keep the package's scripts from starting units.
        standby.run("[ ! -e /usr/sbin/policy-rc.d ] || mount --bind /usr/bin/true /usr/sbin/policy-rc.d")
        for command in ("systemctl restart postgresql", "systemctl restart postgresql@15-main",
                        "DEBIAN_FRONTEND=noninteractive dpkg-reconfigure postgresql-common postgresql-15"):
            standby.run(command, timeout=SECONDS)
            standby.run("! pgrep --exact postgres")
        self.assert_whole()

    def test_1c_the_end_of_maintenance_restarts_nothing(self):
        """The cluster probes the mirror, the mount and the server again."""
        active = self.roles(ADDRESS)[0]
        server = active.run("pgrep --oldest --exact postgres").stdout
        for target in ("db", active.name, ""):
            self.exits(0, f"systole maintenance on {target} --yes && systole maintenance off {target} --yes")
            self.assert_whole()
            self.assertEqual(active.run("pgrep --oldest --exact postgres").stdout, server)

    def cut_active(self, active, _standby):
        """A fault."""
        self.cut_power(active)

    def cut_standby(self, _active, standby):
        """A fault."""
        self.cut_power(standby)

    def reboot(self, node, while_off=lambda: None):
        """User-mode Linux cannot restart itself here, so the test switches it on again."""
        node.run("systemd-run --on-active=1 --timer-property=AccuracySec=1ms systemctl poweroff")
        labs.wait_until(lambda: not node.init_pid, SECONDS, f"{node.name} has shut down", 0.5)
        node.kill()
        while_off()
        node.start()

    def reboot_active(self, active, _standby):
        """A fault."""
        self.reboot(active)

    def reboot_standby(self, _active, standby):
        """A fault."""
        self.reboot(standby)

    def move(self, active, standby):
        """A fault."""
        active.run(f"systole move db {standby.name} {YES}", timeout=SECONDS)

    def outdate(self, standby):
        """Breaks the replication link, and waits until the client commits without the standby."""
        standby.run(BREAK_LINK)
        self.wait(lambda: self.copy_of(standby) in ("disconnected", "outdated"), "the status shows the broken link")
        self.client.wait_for_commits()

    def break_link(self, active, standby):
        """No command lets the outdated copy take over, and what-if knows that."""
        self.outdate(standby)
        for command in (f"move db {standby.name}", f"move db-mirror {standby.name}", f"drain {active.name}"):
            self.assertIn(active.run(f"systole {command} {YES}", check=False).returncode, (1, 3), command)
        self.assertRegex(active.run("systole what-if --failures node", check=False).stdout, "STOPS")
        self.assertEqual(self.roles(ADDRESS)[0], active)
        standby.run(REPAIR_LINK)

    def begin_resync(self, active, standby):
        """Returns when the status shows its progress."""
        self.outdate(standby)
        active.run(f"{FILL} && {SLOW_RESYNC}")
        standby.run(f"{SLOW_RESYNC} && {REPAIR_LINK}")
        self.wait(lambda: self.copy_of(standby) == "syncing", "the status shows the resync")
        self.assertRegex(active.run("systole status", check=False).stdout, r"catching up: \d+ %")

    def cut_source_of_resync(self, active, standby):
        """The incomplete copy must wait for the node that has the data."""
        self.begin_resync(active, standby)
        self.cut_power(active)
        standby.run("drbdadm adjust db")

    def cut_target_of_resync(self, active, standby):
        """A fault."""
        self.begin_resync(active, standby)
        self.cut_power(standby)
        active.run("drbdadm adjust db")

    def test_2_no_commit_is_lost_in_ten_faults(self):
        """LAB_SEED repeats an order."""
        seed = int(os.environ.get("LAB_SEED", time.time()))
        faults = [self.cut_active, self.cut_active, self.cut_standby, self.reboot_active, self.reboot_standby, self.move,
                  self.move, self.break_link, self.cut_source_of_resync, self.cut_target_of_resync]
        random.Random(seed).shuffle(faults)
        for fault in faults:
            began = time.monotonic()
            fault(*self.roles(ADDRESS))
            self.assert_whole()
            print(f"seed {seed}: {fault.__name__}: outage of {self.client.outage(began):.1f} s, healthy after "
                  f"{time.monotonic() - began:.0f} s, {len(self.client.commits())} commits", flush=True)

    def test_2_the_survivor_connects_again_when_its_peer_returns(self):
        """DRBD gives up its connection if it loses its address while the peer is off."""
        active, standby = self.roles(ADDRESS)
        self.reboot(standby, lambda: active.run("drbdadm disconnect db"))
        self.assert_whole()

    def test_3_a_failed_disk_is_replaced(self):
        """The service then runs from the new disk."""
        active, standby = self.roles(ADDRESS)
        self.exits(1, f"systole mirror replace db {standby.name} /dev/ubda {YES}", f"/dev/ubda on {standby.name} is mounted")
        standby.run("drbdadm detach db && wipefs --all --quiet /dev/sdb")
        self.wait(lambda: self.copy_of(standby) == "diskless", "the status shows the lost disk")
        for _ in range(2):
            self.exits(0, f"systole mirror replace db {standby.name} /dev/sdc {YES}")
        self.wait(lambda: self.copy_of(standby) == "current", "the new disk has the data")
        standby.run("sed -i 's/^postgres:x:/&9/' /etc/passwd")
        self.exits(0, f"systole mirror replace db {standby.name} {YES}", "the user postgres has the id")
        self.assertEqual(standby.output("id -u postgres"), active.output("id -u postgres"))
        standby.run("sync")
        self.assert_whole()
        self.move(active, standby)
        self.assert_whole()

    def test_4_a_split_brain_ends_when_one_side_is_discarded(self):
        """An administrator has forced the outdated copy to be primary, and has written to it."""
        active, standby = self.roles(ADDRESS)
        self.exits(1, f"systole mirror discard db {standby.name} {YES}", "no split brain")
        self.outdate(standby)
        self.exits(1, f"systole mirror discard db {active.name} {YES}", "is Outdated")
        self.exits(0, f"systole maintenance on {standby.name} --yes")
        standby.run("drbdadm disk-options --fencing=dont-care db && drbdadm primary --force db && mount /dev/drbd0 /mnt &&"
                    f" touch /mnt/stray && umount /mnt && sleep 1 && drbdadm secondary db && drbdadm adjust db && {REPAIR_LINK}")
        self.exits(0, f"systole maintenance off {standby.name} --yes")
        self.wait(lambda: "standalone" in map(self.copy_of, self.lab.nodes), "the status shows the split brain")
        self.exits(3, f"systole mirror discard db {standby.name} --yes", "are lost", "needs your consent")
        self.exits(0, f"systole mirror discard db {standby.name} {YES}")
        self.assert_whole()
        self.move(*self.roles(ADDRESS))
        standby.run("test -d /var/lib/postgresql/15 -a ! -e /var/lib/postgresql/stray")
        self.assert_whole()

    def test_5_a_removed_service_keeps_its_data(self):
        """The command that has made it brings it back."""
        self.exits(0, f"systole service remove db {YES}")
        self.assertEqual(self.exits(0, "systole service show").strip(), "The cluster has no service; see systole service add.")
        self.exits(0, ADD, "keeps its data")
        self.assert_whole()


class Mariadb(ServiceTest):
    """doc/admin/recipes/mariadb.md"""

    def sql(self, node, statement):
        """Runs a statement from a node, through the service's address."""
        connect = f"pymysql.connect(host='{ADDRESS}', user='shop', password='secret', database='shop', autocommit=True)"
        program = f"import pymysql; c = {connect}.cursor(); c.execute({statement!r}); print(list(c))"
        return node.run("python3", "-c", program).stdout

    def test_rows_survive_the_copy_and_a_power_cut(self):
        """One row is from before the mirror, and one from just before the power cut."""
        # By default InnoDB reserves 8 TiB of address space, which a process in user-mode Linux does not have.
        for node in self.lab.nodes:
            node.run(r"printf '[mysqld]\nloose-innodb_buffer_pool_size_max=128M\n' >/etc/mysql/conf.d/lab.cnf")
        self.lab.follow("mariadb.md", slice(2))
        self.exits(0, "mariadb shop --execute 'CREATE TABLE numbers (number INT); INSERT INTO numbers VALUES (1)'")
        self.lab.follow("mariadb.md", slice(2, None))
        active, standby = self.roles(ADDRESS)
        self.wait_healthy()
        recipe.show("recipes/mariadb.md#services", active)
        self.sql(standby, "INSERT INTO numbers VALUES (2)")
        readiness.assert_no_finding(active)
        self.cut_power(active)
        self.wait(lambda: standby.run("systemctl is-active mariadb", check=False).returncode == 0, "the standby has taken over")
        self.assertEqual(self.sql(standby, "SELECT number FROM numbers").strip(), "[(1,), (2,)]")
