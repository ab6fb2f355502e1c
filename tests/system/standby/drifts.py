"""The kinds of drift, in batches. Within a batch, a drift that stops an application has that application to itself."""

import dataclasses

from tests.system.package.cluster_commands import FORCED
from tests.system.standby import guest
from tests.system.standby.applications import (BOARD, CACHE, CURL, DATABASE, DIRECTORY, FILES, GUEST, MAIL, METRICS, PAGES, SHOP,
                                               SQL, SQL_LOGIN, Application, Question, build_image, issue_certificate,
                                               samba_password, send_mail)
from tests.system.standby.site import shared_folder


@dataclasses.dataclass(frozen=True)
class Drift:  # pylint: disable=too-many-instance-attributes  # It is a row of a table.
    """A change after which the standby would not serve as the client expects."""

    name: str
    service: Application
    sign: str  # a pattern for the path or name that the status and the alert must have
    on_serving: str = ""  # the scripts that cause it, in this order
    on_standby: str = ""
    question: Question | None = None  # shows the harm, if the service's usual question does not
    is_ordinary: bool = True  # one of the 18 kinds of ordinary applications
    harms_at_once: bool = False  # the serving node answers wrongly too
    breaks_disk: bool = False


def page(name: str, code: str) -> str:
    """A script that adds a PHP page to the shop's mirror."""
    return f"\necho '<?php {code}' >/var/www/html/{name}.php\n"


def visit(name: str, answer: str) -> Question:
    """A request for such a page."""
    return Question(f"{CURL} http://$HOST/{name}.php", answer)


def restart(service: Application) -> str:
    """A script that puts a change into effect."""
    return f"\nsystole restart {service.name} {FORCED}\n"


PRICES = "install -d /usr/local/share/shop; echo 99 | install -m 640 -g invoices /dev/stdin /usr/local/share/shop/total"
ARCHIVE = "install -d -o mysql -g mysql /srv/archive"
LOCAL_SAMBA = f"cp -a {shared_folder('/var/lib/samba')}/. /var/lib/samba"
TYPING_ERROR = "echo 'mail_max_userip_conections = 20' >>/etc/dovecot/local.conf"
BASE_IMAGE = "/var/lib/libvirt/images/template.img"

CHANGES = (
    Drift("edited-settings", CACHE, r"/etc/redis/redis\.conf",
          on_serving="sed -i 's/^databases .*/databases 32/' /etc/redis/redis.conf" + restart(CACHE),
          question=Question("redis-cli -h $HOST select 20", "^OK")),
    Drift("php-extension", SHOP, "bcmath",
          on_serving="apt-get install -y php8.2-bcmath; systemctl reload php8.2-fpm" + page("sum", 'echo bcadd("40", "2");'),
          question=visit("sum", "^42")),
    Drift("certificate", PAGES, "/etc/letsencrypt/.*pages",
          on_serving=issue_certificate("pages", 2) + "\nsystemctl reload nginx",
          question=Question("openssl s_client -connect $HOST:8443 2>&1 | grep ^subject", "pages-2")),
    Drift("library", SHOP, "php-psr-log|/usr/share/php/Psr",
          on_serving="apt-get install -y php-psr-log"
                     + page("level", r'require "Psr/Log/LogLevel.php"; echo Psr\Log\LogLevel::NOTICE;'),
          question=visit("level", "^notice")),
    Drift("program-in-opt", SHOP, "/opt/tariff", on_serving="sed -i 's/tariff 1/tariff 2/' /opt/tariff/quote",
          question=visit("quote", "^tariff 2")),
    Drift("hosts-entry", SHOP, "/etc/hosts|warehouse",
          on_serving="echo 192.0.2.1 warehouse >>/etc/hosts" + page("stock", 'echo gethostbyname("warehouse");'),
          question=visit("stock", r"^192\.0\.2\.1")),
    Drift("swapped-ids", FILES, r"\b(carla|dirk)\b",
          on_serving=f"""useradd carla; useradd dirk; {samba_password("carla")}; {samba_password("dirk")}
                         echo diary | install -m 600 -o carla -g carla /dev/stdin /srv/files/private""",
          on_standby="useradd dirk; useradd carla",
          question=Question("for name in carla dirk; do smbclient //$HOST/files -U $name%secret -c 'get private -'; done",
                            r"^diary[\s\S]*ACCESS_DENIED")),
    Drift("new-account", MAIL, "newcomer", on_serving="useradd -m -p $(openssl passwd -6 secret) newcomer",
          question=Question(f"{send_mail('newcomer')} && {CURL} --insecure --user newcomer:secret imaps://$HOST", "INBOX")),
    Drift("locked-account", MAIL, "leaver", on_serving="usermod --lock leaver",
          question=Question(f"{CURL} --insecure --user leaver:secret imaps://$HOST", "Login denied")),
    Drift("group-membership", SHOP, "invoices|www-data",
          on_serving=f"{PRICES}; usermod -aG invoices www-data; systemctl reload php8.2-fpm"
                     + page("total", 'readfile("/usr/local/share/shop/total");'),
          on_standby=PRICES, question=visit("total", "^99")),
    Drift("unit-masked", DATABASE, r"mariadb\.service|mariadb.*mask", on_standby="systemctl mask mariadb"),
    Drift("port-taken", DIRECTORY, r"\b389\b",
          on_standby=r"""printf '[Service]\nExecStart=socat TCP-LISTEN:389,fork,reuseaddr EXEC:true\n' \
                             >/etc/systemd/system/relay.service; systemctl start relay"""),
    Drift("newer-image", BOARD, "localhost/board", on_serving=build_image("two") + restart(BOARD),
          question=Question(f"{CURL} http://$HOST:8090/", "^two"), is_ordinary=False),
)

DISK = (Drift("read-only-disk", PAGES, "writ|read-only", breaks_disk=True, is_ordinary=False),)

MISTAKES = (
    Drift("log-folder", SHOP, "/var/log/shop",
          on_serving="""mkdir /var/log/shop; echo 'GlobalLog /var/log/shop/visits.log common' >>/etc/apache2/apache2.conf
                        systemctl reload apache2; systole sync --yes /etc/apache2/apache2.conf"""),
    Drift("package-removed", CACHE, "redis-server", on_standby="apt-get remove -y redis-server"),
    Drift("typing-error", MAIL, r"/etc/dovecot/local\.conf", on_serving=TYPING_ERROR, on_standby=TYPING_ERROR),
    Drift("below-mount-point", PAGES, "/srv/pages", on_standby="echo offer >/srv/pages/offer.html",
          question=Question(f"{CURL} http://$HOST:8080/offer.html", "^offer"), harms_at_once=True),
    # The other rows have Samba's state on the mirror. Here each node has its own copy, as in a first attempt.
    Drift("samba-password", FILES, "/var/lib/samba",
          on_serving=f"""systole stop files {FORCED}; systole service change files --remove files-mount-2 {FORCED}
                         for node in node1 node2; do ssh $node {LOCAL_SAMBA}; done
                         systole start files {FORCED}; {samba_password("ben", "changed")}""",
          question=Question("smbclient //$HOST/files -U ben%changed -c 'get memo -'", "^agenda")),
    Drift("own-address", METRICS, rf"192\.0\.2\.1[12]\b|{METRICS.address}",
          on_serving="""echo ARGS=--web.listen-address=$OWN:9090 >>/etc/default/prometheus
                        systole sync --yes /etc/default/prometheus""" + restart(METRICS), harms_at_once=True),
    Drift("data-outside", DATABASE, "/srv/archive",
          on_serving=f"""{ARCHIVE}; mariadb shop -e "create table orders (id int) data directory '/srv/archive';
                                                     insert into orders values (7)" """,
          on_standby=ARCHIVE, is_ordinary=False,
          # A repair that leaves a foreign folder among the databases can break the backup.
          question=Question(f"mariadb-dump {SQL_LOGIN} --all-databases >/dev/null && {SQL} 'select id from orders'", "^7$")),
    Drift("missing-network", BOARD, "frontend",
          on_serving="""docker network create frontend
                        echo 'networks: {default: {name: frontend, external: true}}' >>/srv/board/compose.yml""" + restart(BOARD),
          is_ordinary=False),
    Drift("pruned-image", BOARD, "localhost/board", on_standby="docker system prune --all --force", is_ordinary=False),
    Drift("guest-backing-file", GUEST, BASE_IMAGE,
          on_serving=guest.make_disk(BASE_IMAGE, "v3") + f"qemu-img create -f qcow2 -F raw -b {BASE_IMAGE} /srv/guest/top.qcow2\n"
                     + guest.define("/srv/guest/top.qcow2", "qcow2") + restart(GUEST),
          on_standby=guest.define("/srv/guest/top.qcow2", "qcow2"), question=Question(guest.ASK, "^v3"), is_ordinary=False),
)

BATCHES = {"changes": CHANGES, "disk": DISK, "mistakes": MISTAKES}
