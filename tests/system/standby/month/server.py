"""The old server: the recipes' web site and SFTP, an application in /opt, people and a firewall. Also what its clients ask."""

import re

from tests.harness import recipe
from tests.system.standby.applications import Question
from tests.system.standby.month.sites import NETWORK

# A place as the recipes name it, and the script that runs there.
Act = tuple[str, str]

SERVING, STANDBY, BOTH, CLIENT = "the serving node", "the standby", "both nodes", "the client"
WEB, SFTP, ORDERS, HUB = (f"{NETWORK}.{number}" for number in (100, 101, 102, 254))
SERVICES = ("web", "sftp", "orders")
# PostgreSQL's versions in the recipes, and on these machines.
VERSIONS = {"15": "13", "17": "15"}


def tallied(job: str, command: str) -> str:
    """A command that tells the client of its start and its success. No power cut can lose that record."""
    return f"tally {job}; {command} && tally {job} done"


def blocks(page: str) -> list[Act]:
    """The blocks of a recipe, with the versions of these machines, and with each job due every minute."""
    acts = recipe.blocks(page, (
        (r"(?<=php-pgsql )postgresql\b", "postgresql-15"),
        (r"'30 2 \* \* \* postgres (.*)'", "'* * * * * postgres " + tallied("dump", r"\1") + "'"),
        (r"'\*/5 \* \* \* \* (.*)'", "'* * * * * " + tallied("site", r"\1") + "'")))
    return [(place, re.sub(r"\b1[57]\b", lambda found: VERSIONS[found[0]], script)) for place, script in acts]


def add_customer(name: str) -> list[Act]:
    """The recipe's commands. All customers have the client's key."""
    return [(SERVING, f"cp /root/.ssh/id_ed25519.pub {name}.pub\n" + blocks("sftp.md")[2][1].replace("acme", name))]


def add_employee(name: str) -> str:
    """A script that adds a person who logs in with a password."""
    return f"adduser --disabled-password --comment {name} {name}; echo {name}:secret | chpasswd; adduser {name} accounting\n"


def name_site(address: str) -> Act:
    """The client's file stands in for the DNS."""
    return CLIENT, f"printf '127.0.0.1 localhost\\n{address} www.example.org blog.example.org\\n' >/etc/hosts"


# Each node has installed its packages itself.
NEW_MACHINE = rf"""
rm /etc/ssh/ssh_host_*; ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key; systemctl restart ssh
make-ssl-cert generate-default-snakeoil --force-overwrite
printf '127.0.0.1 localhost\n{NETWORK}.1 node1\n{NETWORK}.2 node2\n' >/etc/hosts
printf '#!/bin/bash\necho "$EPOCHSECONDS $HOSTNAME $*" >/dev/tcp/{HUB}/9000\n' >/usr/bin/tally; chmod +x /usr/bin/tally
"""

TALLY = "/root/tally"
EQUIP_CLIENT = rf"""
cd /root; : >{TALLY}
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=pebble -keyout pebble.key -out pebble.crt
echo '{{"pebble": {{"listenAddress": "{HUB}:14000", "managementListenAddress": "{HUB}:15000", "httpPort": 80, "tlsPort": 443,
    "certificate": "/root/pebble.crt", "privateKey": "/root/pebble.key"}}}}' >pebble.json
printf '#!/bin/sh\necho secret\n' >password; chmod +x password
"""
DAEMONS = {
    "tally": ("socat", "-u", f"TCP-LISTEN:9000,bind={HUB},fork,reuseaddr", f"OPEN:{TALLY},append"),
    # By default, Pebble delays and rejects requests at random, and often skips the challenge of a renewal.
    "pebble": ("env", "PEBBLE_VA_NOSLEEP=1", "PEBBLE_WFE_NONCEREJECT=0", "PEBBLE_AUTHZREUSE=0", "pebble", "-config",
               "/root/pebble.json"),
}
TRUST_PEBBLE = f"curl --silent --fail --insecure --retry 20 --retry-connrefused https://{HUB}:15000/roots/0 >/root/authority.pem"
USE_PEBBLE = rf"printf '\nserver = https://{HUB}:14000/dir\nno-verify-ssl = true\n' >>/etc/letsencrypt/cli.ini"

MORE_PAGES = r"""
runuser -u www-data -- psql --quiet shop --command 'CREATE TABLE notes (id serial, text text)'
cat >/var/www/shop/notes.php <<'END'
<?php $database = pg_connect("dbname=shop");
if ($_POST) pg_query_params($database, 'INSERT INTO notes (text) VALUES ($1)', [$_POST["text"]]);
echo pg_fetch_result(pg_query($database, "SELECT text FROM notes ORDER BY id DESC"), 0, 0);
END
cat >/var/www/shop/facts.php <<'END'
<?php echo "uploads ", ini_get("upload_max_filesize"), "\nwarehouse ", gethostbyname("warehouse"),
    "\ndatabase ", pg_version(pg_connect("dbname=shop"))["server"], "\n";
END
echo 'Redirect /offer /spring' >/etc/apache2/conf-available/offer.conf; a2enconf offer
"""

# As with Laravel, a release does not work without the cache that its deployment has made.
ORDERS_APPLICATION = rf"""
adduser --system --group orders
echo "listen_addresses = '*'" >/etc/postgresql/13/main/conf.d/listen.conf
echo 'host orders orders {NETWORK}.0/24 md5' >>/etc/postgresql/13/main/pg_hba.conf
runuser -u postgres -- psql --quiet --command "CREATE USER orders PASSWORD 'secret'" --command 'CREATE DATABASE orders'
mkdir /etc/orders
printf 'DATABASE=host={WEB} user=orders password=secret connect_timeout=2\nCURRENCY=EUR\n' |
    install -m 640 -g orders /dev/stdin /etc/orders/environment
cat >/usr/local/sbin/deploy-orders <<'END'
#!/bin/bash -e
mkdir -p /opt/orders/releases/$1/{{public,vendor,bootstrap/cache}}; cd /opt/orders/releases/$1
for number in {{1..200}}; do echo "<?php // part $number of release $1" >vendor/part$number.php; done
echo "<?php return $1;" >bootstrap/cache/config.php; chown -R orders: bootstrap/cache
echo '<?php $release = require __DIR__ . "/../bootstrap/cache/config.php"; require __DIR__ . "/../vendor/part1.php";
pg_query(pg_connect(getenv("DATABASE")), "SELECT 1");
echo "release $release\ncurrency ", getenv("CURRENCY"), "\nworkers ", getenv("WORKERS"), "\n";' >public/index.php
echo '<?php require __DIR__ . "/bootstrap/cache/config.php";' >bill.php
ln -sfn releases/$1 /opt/orders/next; mv -T /opt/orders/next /opt/orders/current
cd ..; ls -t | tail -n +4 | xargs rm -rf
END
chmod +x /usr/local/sbin/deploy-orders
for release in 1 2 3; do /usr/local/sbin/deploy-orders $release; done
cd /etc/systemd/system
cat >orders.service <<END
[Service]
User=orders
EnvironmentFile=/etc/orders/environment
ExecStart=/usr/bin/php -S 0.0.0.0:8080 -t /opt/orders/current/public
[Install]
WantedBy=multi-user.target
END
cat >billing.service <<END
[Service]
Type=oneshot
User=orders
ExecStart=/bin/sh -c '{tallied("billing", "php /opt/orders/current/bill.php")}'
END
printf '[Timer]\nOnCalendar=minutely\nAccuracySec=1s\nPersistent=true\n[Install]\nWantedBy=timers.target\n' >billing.timer
systemctl enable --now orders billing.timer
"""
ADD_ORDERS = (f"systole service add orders --address {ORDERS} --unit orders --check http://{ORDERS}:8080/ --after web "
              "--job billing.timer")

FIREWALL = f"""
cat >/etc/nftables.conf <<END
flush ruleset
table ip office {{
    chain input {{
        type filter hook input priority 0
        ip saddr {HUB} tcp dport 5432 drop
    }}
}}
END
systemctl enable --now nftables
"""
CLOSED_PORT = Question(f"socat /dev/null TCP:{WEB}:5432,connect-timeout=1", "timed out")

JOBS = ("dump", "site", "billing")


def years_of_service() -> list[Act]:
    """Everything that happens before there is a cluster."""
    web, sftp = blocks("web-site.md"), blocks("sftp.md")
    return [(CLIENT, TRUST_PEBBLE), name_site(f"{NETWORK}.1"), web[0], sftp[0],
            (SERVING, f"{USE_PEBBLE}\ngroupadd accounting\n{add_employee('anna')}{add_employee('bernd')}"),
            web[1], (SERVING, MORE_PAGES + ORDERS_APPLICATION), *web[2:4],
            sftp[1], *add_customer("acme"), *add_customer("globex"),
            (CLIENT, f"ssh-keyscan -p 2222 {NETWORK}.1 | sed 's/^[^ ]*/sftp/' >/root/sftp_host_key")]


def new_cluster(tolerance: str) -> list[Act]:
    """The cluster takes the applications over."""
    return [(SERVING, f"""systole cluster create node1={NETWORK}.1 node2={NETWORK}.2 --tolerate {tolerance}
                          systole fence add netns socket=/power/socket pcmk_reboot_action=off node1=node1 node2=node2 --yes"""),
            blocks("web-site.md")[4], name_site(WEB), blocks("sftp.md")[3], (SERVING, ADD_ORDERS)]


CURL = "curl --silent --show-error --fail --cacert /root/authority.pem"
SITE = f"{CURL} https://www.example.org"


def sftp_session(customer: str, commands: str) -> str:
    """A command of a customer who accepts only the host key of the old server."""
    return (f"printf '{commands}\\n' | sftp -b - -P 2222 -o StrictHostKeyChecking=yes -o HostKeyAlias=sftp "
            f"-o UserKnownHostsFile=/root/sftp_host_key {customer}@{SFTP}")


def login(person: str) -> str:
    """A command that prints the groups of a person who logs in with the password."""
    return ("SSH_ASKPASS=/root/password SSH_ASKPASS_REQUIRE=force ssh -o PubkeyAuthentication=no -o NumberOfPasswordPrompts=1 "
            f"-o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null {person}@{WEB} groups")


def orders_page(answer: str) -> Question:
    """A request to the application in /opt."""
    return Question(f"{CURL} http://{ORDERS}:8080/", answer)


def store(word: str) -> str:
    """A script of the client that writes to both mirrors. sftp's -f asks the server to flush the file."""
    return f"{SITE}/notes.php --data text={word}; echo {word} >/root/note; {sftp_session('acme', 'put -f /root/note')}"


def stored(word: str) -> dict[str, Question]:
    """Asks for what store() has written."""
    return {"last row": Question(f"{SITE}/notes.php", f"^{word}$"),
            "last upload": Question(f"{sftp_session('acme', 'get note /root/fetched')} && cat /root/fetched", f"^{word}$")}


QUESTIONS = {
    "site": Question(f"{SITE}/", "^teapot"),
    "release": orders_page("^release 3$"),
    "globex": Question(sftp_session("globex", "pwd"), "directory: /in"),
    "anna": Question(login("anna"), "^anna .*accounting"),
    "bernd": Question(login("bernd"), "^bernd .*accounting"),
}
