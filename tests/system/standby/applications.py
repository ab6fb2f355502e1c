"""The services of the benchmark. To add an application to the control rows, append it to CONTROLS_ONLY."""

import dataclasses

from tests.harness import rack
from tests.system.standby import guest


@dataclasses.dataclass(frozen=True)
class Question:
    """A shell command of the client, in which $HOST is the service's address, and a pattern that its output must contain."""

    command: str
    answer: str


@dataclasses.dataclass(frozen=True, kw_only=True)
class Application:  # pylint: disable=too-many-instance-attributes  # It is a row of a table.
    """One service. The lists are separated by spaces. The client's machine has the same packages as the nodes."""

    name: str
    question: Question
    data: str  # the directories that move with the service
    packages: str = ""
    units: str = ""
    options: str = ""  # further options of `service add`
    owners: str = ""  # the system accounts that own the data; they get the same ids on both nodes, as a mirror requires
    on_both: str = ""  # a script that both nodes run first
    set_up: str = ""  # a script for node1, in which $HOST is the service's address; it may start the units
    settings: str = ""  # the paths that are then copied to node2

    @property
    def number(self) -> int:
        """The host part of its address."""
        return 101 + ALL.index(self)

    @property
    def address(self) -> str:
        """Where the client finds it."""
        return f"{rack.NETWORK}.{self.number}"


def issue_certificate(name: str, serial: int) -> str:
    """A script that stores a new certificate as Certbot does: in an archive, with links to the newest files."""
    archive, live = f"/etc/letsencrypt/archive/{name}", f"/etc/letsencrypt/live/{name}"
    return f"""
        mkdir -p {archive} {live}
        openssl ecparam -genkey -name prime256v1 -out {archive}/privkey{serial}.pem
        openssl req -x509 -key {archive}/privkey{serial}.pem -subj /CN={name}-{serial} -out {archive}/fullchain{serial}.pem
        ln -sfr {archive}/privkey{serial}.pem {live}/privkey.pem
        ln -sfr {archive}/fullchain{serial}.pem {live}/fullchain.pem"""


def build_image(version: str) -> str:
    """A script that makes the project's image, whose page is its version."""
    return f"""
        mkdir -p /root/image/www; cp /bin/busybox /root/image; echo {version} >/root/image/www/index.html
        tar -C /root/image -c . | docker import - localhost/board"""


def samba_password(account: str, password: str = "secret") -> str:
    """A command that sets a password of Samba."""
    return f"yes {password} | smbpasswd -s -a {account}"


def send_mail(account: str) -> str:
    """A command of the client that delivers a mail."""
    return f"{CURL} smtp://$HOST/client --mail-from ann@example.test --mail-rcpt {account}@example.test -T /etc/hostname --crlf"


CURL = "curl --silent --show-error --fail"
SQL_LOGIN = "--host $HOST --user shop --password=secret"
SQL = f"mariadb {SQL_LOGIN} --skip-column-names shop --execute"

SHOP = Application(
    name="shop", packages="apache2 php8.2-fpm", units="php8.2-fpm apache2", data="/var/www",
    on_both="groupadd --gid 2100 invoices",
    set_up=r"""
        a2enmod proxy_fcgi; a2enconf php8.2-fpm
        echo 'ServerName shop.example.test' >>/etc/apache2/apache2.conf
        mkdir -p /opt/tariff; printf '#!/bin/sh\necho tariff 1\n' >/opt/tariff/quote; chmod +x /opt/tariff/quote
        echo '<?php system("/opt/tariff/quote");' >/var/www/html/quote.php""",
    settings="/etc/apache2 /opt/tariff", question=Question(f"{CURL} http://$HOST/quote.php", r"^tariff \d"))

PAGES = Application(
    name="pages", packages="nginx", units="nginx", data="/srv/pages",
    set_up=issue_certificate("pages", 1) + """
        echo welcome >/srv/pages/index.html
        echo 'server { listen 8080; listen 8443 ssl; root /srv/pages;
            ssl_certificate /etc/letsencrypt/live/pages/fullchain.pem;
            ssl_certificate_key /etc/letsencrypt/live/pages/privkey.pem;
            location /tree/ { root /usr/local/share; access_log off; } }' >/etc/nginx/sites-available/default""",
    settings="/etc/nginx /etc/letsencrypt", question=Question(f"{CURL} --insecure https://$HOST:8443/", "^welcome"))

CACHE = Application(
    name="cache", packages="redis-server", units="redis-server", data="/var/lib/redis", owners="redis",
    set_up="sed -i 's/^bind .*/bind */; s/^protected-mode yes/protected-mode no/; s/^appendonly no/appendonly yes/' "
           "/etc/redis/redis.conf; systemctl start redis-server; redis-cli set colour green",
    settings="/etc/redis", question=Question("redis-cli -h $HOST incr visits; redis-cli -h $HOST get colour", "^green"))

METRICS = Application(
    name="metrics", packages="prometheus", units="prometheus", data="/var/lib/prometheus", owners="prometheus",
    question=Question("promtool query instant http://$HOST:9090 '6 * 7'", "scalar: 42"))

DIRECTORY = Application(
    name="directory", packages="slapd ldap-utils", units="slapd", data="/var/lib/ldap", owners="openldap", settings="/etc/ldap",
    question=Question("ldapsearch -x -LLL -H ldap://$HOST -b dc=example,dc=test dc", "^dc: example"))

MAIL = Application(
    name="mail", packages="postfix dovecot-imapd", units="dovecot postfix@-", data="/home /var/spool/postfix",
    owners="postfix postdrop",
    on_both="for name in ann leaver; do useradd -m -p $(openssl passwd -6 -salt $name secret) $name; done",
    set_up=issue_certificate("mail", 1) + r"""
        live=/etc/letsencrypt/live/mail
        postconf myhostname=mail.example.test mydestination=example.test inet_interfaces=all home_mailbox=Maildir/ \
            default_transport=error smtpd_peername_lookup=no \
            smtpd_tls_cert_file=$live/fullchain.pem smtpd_tls_key_file=$live/privkey.pem
        sed -i "s,^ssl_cert =.*,ssl_cert = <$live/fullchain.pem,; s,^ssl_key =.*,ssl_key = <$live/privkey.pem," \
            /etc/dovecot/conf.d/10-ssl.conf
        echo 'mail_location = maildir:~/Maildir' >/etc/dovecot/local.conf""",
    settings="/etc/postfix /etc/dovecot /etc/letsencrypt",
    question=Question(f"{send_mail('ann')} && {CURL} --insecure --user ann:secret imaps://$HOST -X 'EXAMINE INBOX'",
                      r"[1-9]\d* EXISTS"))

FILES = Application(
    name="files", packages="samba", units="smbd", data="/srv/files /var/lib/samba", on_both="useradd ben",
    set_up=rf"""
        sed -i 's/^\[global\]/&\nnetbios name = files/; s/unix password sync = yes/unix password sync = no/' /etc/samba/smb.conf
        printf '[files]\npath = /srv/files\nwritable = yes\n' >>/etc/samba/smb.conf
        chmod 1777 /srv/files; echo agenda >/srv/files/memo; {samba_password("ben")}""",
    settings="/etc/samba", question=Question("smbclient //$HOST/files -U ben%secret -c 'get memo -'", "^agenda"))

DATABASE = Application(
    name="database", packages="mariadb-server", units="mariadb", data="/var/lib/mysql", owners="mysql",
    set_up=r"""
        printf '[mysqld]\nbind-address = *\nskip-name-resolve\n' >/etc/mysql/mariadb.conf.d/90-shop.cnf
        systemctl start mariadb
        mariadb -e "create database shop; create table shop.visits (id serial);
                    grant all on *.* to shop identified by 'secret'" """,
    settings="/etc/mysql", question=Question(f"{SQL} 'insert into visits values (); select min(id) from visits'", "^1$"))

BOARD = Application(
    name="board", data="/srv/board", options="--compose /srv/board/compose.yml",
    set_up=build_image("one") + """
        docker save localhost/board | ssh node2 docker load
        mkdir /srv/board/posts; echo hello >/srv/board/posts/first
        echo 'services: {web: {image: localhost/board, command: /busybox httpd -f -h /www, stop_signal: SIGKILL,
            ports: ["8090:80"], volumes: ["./posts:/www/posts"]}}' >/srv/board/compose.yml""",
    question=Question(f"{CURL} http://$HOST:8090/posts/first", "^hello"))

GUEST = Application(
    name="guest", data="/srv/guest", options="--vm ledger",
    set_up=guest.make_disk("/srv/guest/first.img", "v1") + guest.define("/srv/guest/first.img", "raw"),
    question=Question(guest.ASK, r"^v\d"))

BROKER = Application(
    name="broker", packages="mosquitto mosquitto-clients", units="mosquitto", data="/var/lib/mosquitto", owners="mosquitto",
    set_up=r"printf 'listener 1883\nallow_anonymous true\nautosave_interval 5\n' >/etc/mosquitto/conf.d/open.conf",
    settings="/etc/mosquitto",
    question=Question("mosquitto_pub -h $HOST -t door -m open -r && mosquitto_sub -h $HOST -t door -C 1 -W 10", "^open"))

DOWNLOADS = Application(
    name="downloads", packages="vsftpd", units="vsftpd", data="/srv/ftp",
    set_up="""
        sed -i 's/^anonymous_enable=NO/anonymous_enable=YES/' /etc/vsftpd.conf
        chgrp root /srv/ftp; echo manual >/srv/ftp/readme""",
    settings="/etc/vsftpd.conf", question=Question(f"{CURL} ftp://$HOST/readme", "^manual"))

SERIES = Application(
    name="series", packages="influxdb", units="influxdb", data="/var/lib/influxdb", owners="influxdb",
    question=Question(f"{CURL} http://$HOST:8086/query --data-urlencode 'q=create database rooms; show databases'", "rooms"))

# The ten services of every part.
STANDARD = (SHOP, PAGES, CACHE, METRICS, DIRECTORY, MAIL, FILES, DATABASE, BOARD, GUEST)
# Further services of the part `controls`. Their packages are in a layer of their own, so a change here costs little.
CONTROLS_ONLY = (BROKER, DOWNLOADS, SERIES)
ALL = STANDARD + CONTROLS_ONLY
