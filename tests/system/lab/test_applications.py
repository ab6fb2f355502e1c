"""Applications that have run on one server are given to the cluster, lose that server, and leave the cluster again.

node1 has the settings and the data. node2 has only what the packages have installed. Each application's own client is the judge.
"""

import dataclasses
import re

from tests.harness import examples, recipe
from tests.harness import lab as labs
from tests.harness.site import SECONDS, YES
from tests.harness.uml.service_machines import ServiceTest

ADDRESS = "10.99.0.120"
CURL = "curl --silent --show-error --fail --max-time 20"


@dataclasses.dataclass(frozen=True)
class Application:
    """In the client's commands, $HOST is the server. `write` stores the number $N, and `read` prints how many are stored."""

    units: str
    directory: str
    set_up: str
    write: str
    read: str


SHOP = Application(
    "mariadb apache2", "/var/www", r"""
    printf '[mysqld]\ninnodb_buffer_pool_size = 32M\n' >/etc/mysql/mariadb.conf.d/90-shop.cnf
    mariadb -e "CREATE DATABASE shop; CREATE TABLE shop.orders (n INT); GRANT ALL ON shop.* TO shop@localhost IDENTIFIED BY 'secret'"
    install -d -o www-data /var/www/shop
    cat >/var/www/shop/index.php <<'END'
<?php $db = new mysqli("localhost", "shop", "secret", "shop");
if (isset($_GET["n"])) { $db->query("INSERT INTO orders VALUES (1)"); $f = fopen("invoice-" . $_GET["n"], "w"); fsync($f); }
echo min($db->query("SELECT * FROM orders")->num_rows, count(glob("invoice-*")));
END
    echo '<VirtualHost *:80>
    DocumentRoot /var/www/shop
    </VirtualHost>' >/etc/apache2/sites-available/shop.conf
    a2ensite -q shop; a2dissite -q 000-default""",
    f"{CURL} http://$HOST/?n=$N", f"{CURL} http://$HOST/")
POSTFIX = r"""
    postconf -e myhostname=mail.example.test mydestination=example.test inet_interfaces=all inet_protocols=ipv4 \
        home_mailbox=Maildir/ smtpd_peername_lookup=no default_transport=error"""
MAIL = Application(
    "dovecot postfix@postfix-server", "/home", r"""
    useradd --create-home ann; echo ann:secret | chpasswd
    sed -i 's/^mail_location = .*/mail_location = maildir:~\/Maildir/' /etc/dovecot/conf.d/10-mail.conf
    echo 'disable_plaintext_auth = no' >/etc/dovecot/local.conf""",
    f"echo Subject: $N | {CURL} smtp://$HOST/client --mail-from ben@example.test --mail-rcpt ann@example.test --crlf -T -",
    f"{CURL} --user ann:secret imap://$HOST -X 'STATUS INBOX (MESSAGES)' | tr -dc 0-9")
SMB = "smbclient //$HOST/share -U ben%secret -c"
FILES = Application(
    "smbd", "/srv/share", r"""
    useradd ben; printf 'secret\nsecret\n' | smbpasswd -s -a ben
    install -d -o ben /srv/share
    printf '[share]\npath = /srv/share\nread only = no\nsync always = yes\n' >>/etc/samba/smb.conf""",
    f'{SMB} "put /etc/hostname letter-$N"', f"{SMB} ls | grep -c letter")
REDIS = "redis-cli -h $HOST --no-auth-warning -a secret"
CACHE = Application(
    "redis-server", "/var/lib/redis",
    r"printf '%s\n' 'bind 0.0.0.0' 'requirepass secret' 'appendonly yes' 'appendfsync always' >>/etc/redis/redis.conf",
    f"{REDIS} set key$N 1 | grep OK", f"{REDIS} dbsize")
# With the default retention of 15 days, Prometheus deletes the older blocks when it starts.
METRICS = Application(
    "prometheus", "/var/lib/prometheus", r"""
    echo 'ARGS="--storage.tsdb.retention.time=2y"' >/etc/default/prometheus
    for days in 360 180 1; do
        printf 'sales 1 %s\n# EOF\n' $(date -d "-$days days" +%s) >/root/samples
        promtool tsdb create-blocks-from openmetrics /root/samples /var/lib/prometheus/metrics2
    done
    chown -R prometheus: /var/lib/prometheus""",
    "", "promtool query instant http://$HOST:9090 'count_over_time(sales[2y])' | cut -d' ' -f3")


class ApplicationTest(ServiceTest):
    """Each test uses the service app and the disk /dev/sdb, which the one before has left behind."""

    kind = "lab-applications"
    has_client = True
    written = 0

    def ask(self, command: str, host: str) -> str | None:
        """Nothing if the client's command fails."""
        done = self.lab.servers[0].run("sh", "-c", f"HOST={host} N={self.written}; {command}", check=False)
        return done.stdout.strip() if done.returncode == 0 else None

    def write_and_read(self, application: Application, host: str) -> None:
        """All earlier writes must be there, and one more must succeed."""
        if application.write:
            self.wait(lambda: self.ask(application.write, host) is not None, f"the client writes to {host}")
            self.written += 1
        expected = str(self.written if application.write else 3)
        self.wait(lambda: self.ask(application.read, host) == expected, f"the client reads {expected} on {host}")

    def install(self, application: Application) -> None:
        """A package starts its units on both servers."""
        self.written = 0
        for node in self.lab.nodes:
            node.run(f"systemctl enable --now {application.units}", timeout=SECONDS)
        self.addCleanup(self.lab.nodes[0].run, f"systemctl disable --now {application.units}", timeout=SECONDS)
        self.lab.shell(self.lab.nodes[0], f"{application.set_up}\nsystemctl restart {application.units}")
        self.write_and_read(application, self.lab.nodes[0].address)

    def run_named_steps(self, output: str) -> None:
        """Runs each command that a warning or an error names."""
        nodes = {node.name: node for node in self.lab.nodes}
        for name, lines in re.findall(r"First run on (\w+):\n((?:  .*\n)+)", output):
            self.lab.shell(nodes[name], lines)
        for name, command in re.findall(r"The account .*\. Run on (\w+): (.*)", output):
            self.lab.shell(nodes[name], command)

    def add(self, application: Application) -> str:
        """Does what the plan says, and returns the command."""
        units = " ".join(f"--unit {unit}" for unit in application.units.split())
        command = f"systole service add app --mirror /dev/sdb,{application.directory} --address {ADDRESS} {units}"
        for _ in range(4):
            plan = self.lab.nodes[0].run(f"{command} --dry-run", timeout=SECONDS, check=False).stdout
            print(plan, flush=True)
            self.run_named_steps(plan)
            command += "".join(re.findall(r"to move it too, add( --mirror \S+)\.", plan))
            if "First run" not in plan and "to move it too" not in plan:
                break
        output = self.exits(0, f"{command} {YES}", "Interruptions:", "on node1: the cluster takes it over")
        for sync in re.findall(r"is on node1: (systole sync .*)", output):
            print(self.exits(0, f"{sync} --yes"), flush=True)
        self.assertEqual(self.roles(ADDRESS)[0].name, "node1")
        return command

    def leave(self, application: Application) -> None:
        """The way back to node1."""
        first = self.lab.nodes[0]
        self.wait_healthy()
        self.exits(0, f"systole move app node1 {YES}")
        self.exits(0, f"systole service remove app --keep-on node1 {YES}", "has the current data")
        self.write_and_read(application, first.address)
        first.run(f"systemctl is-enabled {application.units} && ! grep drbd /proc/mounts")


class ExistingApplications(ApplicationTest):
    """One `service add` and the steps that it names are enough."""

    def check(self, application: Application, *directories: str) -> None:
        """`directories` are those that the mirror must take too."""
        self.install(application)
        self.add(application)
        mounted = self.lab.nodes[0].output("awk '/^.dev.drbd/ { print $2 }' /proc/mounts").split()
        self.assertCountEqual(mounted, [application.directory, *directories])
        self.write_and_read(application, ADDRESS)
        self.wait_healthy()
        if application is MAIL:
            self.lab.nodes[1].run("echo Subject: cron | timeout 60 sendmail ann")
            self.written += 1
            self.write_and_read(application, ADDRESS)
        self.cut_power(self.lab.nodes[0])
        self.write_and_read(application, ADDRESS)
        self.assertEqual(self.roles(ADDRESS)[0].name, "node2")
        self.wait_healthy()
        examples.follow("existing-application.md#other-node", lambda line: self.exits(1, line, "systole move app node1"))
        self.leave(application)

    def test_apache_with_php_and_mariadb(self) -> None:
        """The second server has installed its packages in another order."""
        self.exits(0, "/usr/share/systole/set-id user mysql $(id -u redis)", node=1)
        self.check(SHOP, "/var/lib/mysql")

    def test_postfix_with_dovecot(self) -> None:
        """Only node1 has the account. The standby can send mail, and an administrator can log in to it."""
        first = self.lab.nodes[0]
        self.lab.shell(first, POSTFIX)
        self.exits(3, f"systole service add app --mirror /dev/sdb,/var/spool/postfix --unit postfix@- {YES}", "sendmail needs")
        first.run("useradd -G sudo boss && install -D /etc/hostname /home/boss/.ssh/authorized_keys")
        self.exits(3, f"systole service add app --mirror /dev/sdb,/home --unit dovecot {YES}", "boss could not log in")
        first.run("echo 'AuthorizedKeysFile .ssh/authorized_keys /etc/ssh/keys/%u' >/etc/ssh/sshd_config.d/keys.conf")
        self.exits(3, f"systole service add app --mirror /dev/sdb,/home --unit dovecot {YES}", "boss could not log in")
        first.run("rm /etc/ssh/sshd_config.d/keys.conf && userdel boss && rm -r /home/boss")
        for place, script in recipe.blocks("postfix.md", [(r"example\.org", "example.test"), (r"192\.0\.2\.100", ADDRESS)]):
            for node in self.lab.nodes if place == "both nodes" else [first]:
                self.lab.shell(node, script)
        recipe.show("recipes/postfix.md#instances", first)
        self.check(MAIL, "/var/spool/postfix")

    def test_prometheus(self) -> None:
        """The standby's default settings would delete two of the three samples."""
        self.check(METRICS)

    def test_redis(self) -> None:
        """The standby's default settings have no password, and read no data."""
        self.check(CACHE)

    def test_samba(self) -> None:
        """The passwords are outside of the share."""
        self.check(FILES, "/var/lib/samba")


class DirectoriesAndFailures(ApplicationTest):
    """The tests depend on each other."""

    ADD = f"systole service add app --mirror /dev/sdb,/var/lib/redis --address {ADDRESS} --unit redis-server"

    def fill(self, directory: str) -> None:
        """Its copy takes long enough to be interrupted."""
        self.exits(0, f"mkdir -p {directory} && cd {directory} && seq 5000 | xargs touch && echo first >letter")

    def test_0_a_warning_names_the_directory_behind_a_link(self) -> None:
        """A mirror refuses the link itself."""
        self.exits(0, "mkdir -p /srv/real/redis /srv/empty && echo data >/srv/real/redis/dump.rdb && "
                      "mv /var/lib/redis /var/lib/redis.away && ln -s /srv/real/redis /var/lib/redis")
        self.addCleanup(self.exits, 0, "rm /var/lib/redis && mv /var/lib/redis.away /var/lib/redis")
        plan = "systole service add app --unit redis-server --dry-run --mirror /dev/sdb,"
        self.assertIn("add --mirror /srv/real/redis", self.lab.nodes[0].run(plan + "/srv/empty", check=False).stdout)
        self.assertNotIn("to move it too", self.lab.nodes[0].run(plan + "/srv/real", check=False).stdout)

    def test_1_a_failed_first_start_is_taken_back(self) -> None:
        """Redis starts and is written to, and then the second unit fails."""
        self.install(CACHE)
        self.doCleanups()
        self.exits(0, "systemctl enable --now redis-server")
        for node in self.lab.nodes:
            node.run("sh", "-c", 'printf "$0" >/etc/systemd/system/report.service; systemctl daemon-reload',
                     r"[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=-redis-cli -a secret set late 1\n"
                     r"ExecStart=ls /the/missing/template\n")
        self.exits(4, f"{self.ADD} --unit report {YES}", "cannot access '/the/missing/template'", "has the current data",
                   "The machines are as they were before.")
        self.assertEqual(self.ask(CACHE.read, self.lab.nodes[0].address), "2")
        self.exits(0, "systemctl is-enabled redis-server && test -d /var/lib/redis.before-mirror/appendonlydir")
        for node in self.lab.nodes:
            self.assertEqual(node.run("wipefs /dev/sdb; cibadmin --query | grep -c app-", check=False).stdout, "0\n")

    def test_2_the_command_outlives_its_terminal(self) -> None:
        """The ssh connection ends when the unit has been stopped."""
        self.written = 2
        self.lab.servers[0].run(f"ssh -tt {self.lab.nodes[0].address} {self.ADD} {YES} >/run/output 2>&1 & "
                                "until grep -q Writing./etc/drbd /run/output; do sleep 0.1; done; kill -KILL $!", timeout=SECONDS)
        self.write_and_read(CACHE, ADDRESS)
        self.wait_healthy()
        self.exits(3, f"systole undo {YES}", "/var/lib/redis would be empty", "--keep-on")

    def test_3_a_directory_joins_later(self) -> None:
        """The first attempt is killed during its copy."""
        self.written = 3
        self.fill("/srv/letters")
        change = f"systole service change app --mirror /srv/letters {YES}"
        self.exits(0, f"{change} >/run/output 2>&1 & until grep -q ^Copying /run/output; do sleep 0.1; done; kill -KILL $!")
        # The command's ban ends with it.
        self.wait_healthy()
        self.exits(0, "grep first /srv/letters/letter")
        self.exits(0, change)
        self.exits(0, change, "No changes")
        self.exits(0, "echo second >>/srv/letters/letter && sync && test $(ls /srv/letters.before-mirror | wc -l) = 5001")
        # Ordinary work in the first directory cannot reach the second.
        self.exits(0, "chown -R redis: /var/lib/redis; rm -rf /var/lib/redis/systole_directories; test -O /srv/letters/letter")
        self.exits(1, f"systole service change app --remove /srv/letters {YES}", "/srv/letters would be empty")
        self.exits(0, f"systole config show --services | systole apply - {YES}", "No changes")
        self.exits(0, "systole maintenance on app --yes && systole maintenance off app --yes")
        self.wait_healthy()
        self.cut_power(self.lab.nodes[0])
        self.write_and_read(CACHE, ADDRESS)
        self.exits(0, "cat /srv/letters/letter", "first\nsecond\n", node=1)

    def test_4_a_removed_service_needs_all_its_directories(self) -> None:
        """Otherwise the application would start on an empty one."""
        self.written = 4
        self.wait_healthy()
        self.exits(0, f"systole service remove app {YES}", "/var/lib/redis and /srv/letters will be empty")
        self.exits(1, f"{self.ADD} {YES}", "also holds srv-letters")
        self.exits(1, f"{self.ADD} --mirror /srv/letters --mirror /srv/other {YES}", "does not hold /srv/other")
        self.exits(0, f"{self.ADD} --mirror /srv/letters {YES}", "keeps its data")
        self.write_and_read(CACHE, ADDRESS)

    def test_5_a_stopped_service_leaves_the_cluster_and_returns(self) -> None:
        """The mirror is then older than the directories, and must not be taken back."""
        self.written = 5
        self.exits(0, f"systole stop app {YES}")
        self.exits(0, f"systole service remove app --keep-on node2 {YES}")
        self.exits(0, "cat /srv/letters/letter; test ! -e /var/lib/redis/systole_directories", "first\nsecond\n", node=1)
        self.write_and_read(CACHE, self.lab.nodes[1].address)
        self.exits(0, f"{self.ADD} {YES}", "of /var/lib/redis on node2")
        self.write_and_read(CACHE, ADDRESS)
        labs.wait_until(lambda: self.roles(ADDRESS)[0].name == "node2", SECONDS, "it runs where it ran")
