"""The steps of the month. Each one works without the others, so that a run can choose among them."""

import dataclasses
from collections.abc import Mapping, Sequence

from tests.system.standby.applications import Question
from tests.system.standby.month import server
from tests.system.standby.month.server import BOTH, CLIENT, CURL, SERVING, SITE, STANDBY, Act, login, orders_page, sftp_session
from tests.system.standby.month.sites import NETWORK

# Two further places of an act: the judge waits for the status, or compares an example of the manual.
WAIT: Act = ("the status", "")
EXAMPLE = "the manual"


@dataclasses.dataclass(frozen=True)
class Step:  # pylint: disable=too-many-instance-attributes  # It is a row of a table.
    """Something that happens to the server."""

    name: str
    acts: Sequence[Act]
    # The clients ask these from now on. Each replaces an earlier one of its name.
    questions: Mapping[str, Question] = dataclasses.field(default_factory=dict)
    job: str = ""  # the name in the tally of a job that it adds
    sign: str = ""  # a pattern for the problems that need a person; every other problem is a false alarm
    is_mistake: bool = False  # the status must report it
    interrupts: bool = False  # a service is down during the step, and the problems from that must end by themselves
    afterwards: str = ""  # a script that must succeed on the other node after the power cut


def fact(answer: str) -> Question:
    """A request for what PHP sees of its machine."""
    return Question(f"{SITE}/facts.php", answer)


def redirection(path: str, target: str) -> Question:
    """A request that Apache's settings answer."""
    return Question(f"{SITE}{path} --head", f"^Location: .*/{target}")


def deployment(name: str, release: int) -> Step:
    """A new release behind the link; the oldest one goes."""
    return Step(name, [(SERVING, f"/usr/local/sbin/deploy-orders {release}; systemctl restart orders")],
                {"release": orders_page(f"^release {release}$")})


RELOAD = "\nsystemctl reload apache2"
CAN_RENEW = "certbot renew --dry-run --no-random-sleep-on-renew --cert-name www.example.org"
SERIAL = "openssl s_client -connect www.example.org:443 </dev/null 2>/dev/null | openssl x509 -noout -serial"
AWAIT_RENEWAL = f"timeout 30 sh -c 'while {SERIAL} | tee /root/serial | cmp -s /root/old-serial; do sleep 1; done'"
# The certificate is due for this one run of the timer's unit.
RENEW = """settings=/etc/letsencrypt/renewal/www.example.org.conf
           sed -i '1i renew_before_expiry = 10 years' $settings; systemctl start certbot
           sed -i /^renew_before_expiry/d $settings"""

BLOG = """mkdir /var/www/blog /var/log/apache2/blog; echo news >/var/www/blog/index.html
          certbot certonly --non-interactive --domain blog.example.org --webroot --webroot-path /var/www/html
          cd /etc/apache2/sites-available
          sed 's/www.example/blog.example/; s,www/shop,www/blog,' shop.conf >weblog.conf
          sed -i '2a ErrorLog /var/log/apache2/blog/error.log' weblog.conf
          a2ensite weblog"""

NEWSLETTER = "* * * * * " + server.tallied("newsletter", "php /var/www/shop/cron.php")
# crontab ignores an edit that ends within the second in which it began.
EDIT_CRONTAB = f"""echo 'sleep 1; echo "{NEWSLETTER}" >>"$1"' >/tmp/editor
                   EDITOR='sh /tmp/editor' crontab -u www-data -e"""

NEW_CRON_JOB = f"echo '* * * * * postgres {server.tallied('vacuum', 'vacuumdb --quiet shop')}' >/etc/cron.d/vacuum"

PLAYBOOK = f"""
cat >/root/office.yaml <<'END'
- hosts: all
  gather_facts: false
  tasks:
    - ansible.builtin.copy: {{content: "Redirect /imprint /legal\\n", dest: /etc/apache2/conf-available/legal.conf, mode: "0644"}}
      notify: Reload Apache
    - ansible.builtin.command: {{cmd: a2enconf legal, creates: /etc/apache2/conf-enabled/legal.conf}}
    - ansible.builtin.lineinfile: {{path: /etc/php/8.2/apache2/php.ini, regexp: ^memory_limit, line: memory_limit = 256M}}
    - ansible.builtin.user: {{name: dora, uid: 1500, groups: accounting, password: "{{{{ hash }}}}"}}
  handlers:
    - name: Reload Apache
      ansible.builtin.systemd: {{name: apache2, state: reloaded}}
END
ANSIBLE_PIPELINING=1 ansible-playbook --inventory {NETWORK}.1,{NETWORK}.2 /root/office.yaml \\
    --extra-vars "ansible_python_interpreter=/usr/bin/python3 hash=$(openssl passwd -6 secret)" """

REFUSE_CONNECTIONS = """allow() { runuser -u postgres -- psql --command "ALTER DATABASE orders ALLOW_CONNECTIONS $1"; }
                        allow false; sleep 150; allow true"""
UPDATE = "apt-get install /updates/apache2.deb"
OFFER = "/etc/apache2/conf-available/offer.conf"
UPGRADE = server.blocks("postgresql-upgrade.md")

# The new node gets the firewall, which is a machine's own behaviour, and a system account only on request.
SET_UP = Step("set-up", [WAIT, (EXAMPLE, "recipes/web-site.md#service"), (EXAMPLE, "recipes/sftp.md#service")], server.QUESTIONS,
              sign="nftables|account orders", afterwards=CAN_RENEW)

MONTH = (
    Step("php-setting", [(SERVING, "sed -i '/^upload_max_filesize/s/=.*/= 64M/' /etc/php/8.2/apache2/php.ini" + RELOAD)],
         {"uploads": fact("^uploads 64M")}),
    deployment("deployment", 4),
    Step("new-customer", server.add_customer("initech"),
         {"initech": Question(sftp_session("initech", r"put /etc/hostname\nls"), "^hostname")}),
    Step("renewal", [(CLIENT, f"{SERIAL} >/root/old-serial"), (SERVING, RENEW), (CLIENT, AWAIT_RENEWAL)],
         {"certificate": Question(f"{SERIAL} | cmp /root/serial && echo renewed", "^renewed")}, afterwards=CAN_RENEW),
    Step("edit-on-standby", [(STANDBY, "echo 'Redirekt /jobs /careers' >>/etc/apache2/apache2.conf")],
         sign=r"/etc/apache2/apache2\.conf", is_mistake=True),
    Step("housekeeping", [(BOTH, "logrotate --force /etc/logrotate.conf; run-parts /etc/cron.daily; apt-get update")]),
    Step("crontab-e", [(SERVING, EDIT_CRONTAB)], job="newsletter"),
    Step("new-employee", [(SERVING, server.add_employee("carla"))], {"carla": Question(login("carla"), "^carla .*accounting")}),
    Step("virtual-host", [(SERVING, BLOG + RELOAD)], {"blog": Question(f"{CURL} https://blog.example.org/", "^news")}),
    Step("deleted-settings", [(SERVING, "rm /etc/apache2/ports.conf")], sign=r"/etc/apache2/ports\.conf", is_mistake=True),
    Step("hosts-entry", [(SERVING, f"echo {NETWORK}.50 warehouse >>/etc/hosts")],
         {"warehouse": fact(rf"^warehouse {NETWORK}\.50")}),
    Step("package-upgrade", [(STANDBY, UPDATE), WAIT, (SERVING, UPDATE)],
         {"update": Question(f"{SITE}/ --head", r"^Server: Apache\s*$")}),
    deployment("second-deployment", 5),
    Step("new-cron-job", [(SERVING, NEW_CRON_JOB)], job="vacuum", sign="/etc/cron.d/vacuum"),
    Step("locked-account", [(SERVING, "usermod --lock bernd")], {"bernd": Question(login("bernd"), "Permission denied")}),
    Step("ansible", [(CLIENT, PLAYBOOK)],
         {"imprint": redirection("/imprint", "legal"), "dora": Question(login("dora"), "^dora .*accounting")}),
    Step("unit-setting", [(SERVING, r"""sed -i s/EUR/CHF/ /etc/orders/environment; mkdir -p /etc/systemd/system/orders.service.d
              printf '[Service]\nEnvironment=WORKERS=8\n' >/etc/systemd/system/orders.service.d/override.conf
              systemctl daemon-reload; systemctl restart orders""")], {"environment": orders_page("^currency CHF\nworkers 8$")}),
    Step("edit-on-both", [(STANDBY, f"sed -i s/spring/summer/ {OFFER}"), (SERVING, f"sed -i s/spring/autumn/ {OFFER}" + RELOAD)],
         {"offer": redirection("/offer", "(summer|autumn)")}, sign=OFFER, is_mistake=True),
    Step("deleted-account", [(SERVING, "userdel globex; rm -r /etc/sftp/keys/globex /srv/sftp/globex")],
         {"globex": Question(sftp_session("globex", "pwd"), "Permission denied")}, afterwards="! id globex"),
    Step("database-pause", [(SERVING, REFUSE_CONNECTIONS)], interrupts=True),
    Step("major-upgrade", [UPGRADE[0], (SERVING, "systole stop orders --yes --allow-interruption"),
                           UPGRADE[1], (SERVING, "systole start orders --yes"),
                           (EXAMPLE, "recipes/postgresql-upgrade.md#upgraded"), UPGRADE[2]],
         {"version": fact(r"^database 15\.")}, interrupts=True),
)
