"""Ordinary events on equal nodes. None of them may raise a problem of readiness."""

import time
from collections.abc import Callable

from tests.system.package.cluster_commands import FORCED
from tests.system.standby.site import INDEX_REPOSITORY, StandbySite, say

# A row is watched for longer than the status needs to report a drift.
WATCH_SECONDS = 120
READINESS_ALERTS = ("standby-not-ready", "node-not-ready")
UPDATED = "nginx nginx-common redis-server redis-tools libssl3"
# Debian's mirror may have only one version. In this later one, each program and library and two settings have another content.
BUILD_UPDATE = rf"""
    mkdir -p /power/update; cd /power/update
    for name in {UPDATED}; do
        dpkg-deb --raw-extract /repository/${{name}}_*.deb $name
        version=$(sed -n 's/^Version: //p' $name/DEBIAN/control)
        sed -i "s/ $version\()\|$\)/ $version+1\1/g" $name/DEBIAN/control
        for file in $(find $name -type f '(' -path '*bin/*' -o -name '*.so*' -o -name mime.types -o -name '*.service' ')'); do
            echo '# updated' >>$file
        done
        (cd $name; sums=$(cut -c 35- DEBIAN/md5sums | xargs md5sum); echo "$sums" >DEBIAN/md5sums)
        dpkg-deb -Znone --build $name .
    done"""


def housekeeping(site: StandbySite) -> None:
    """Rotates all logs, and runs the jobs of cron and of the timers."""
    for node in site.nodes:
        site.run(node, """logrotate --force /etc/logrotate.conf; run-parts /etc/cron.daily
                          systemctl start $(systemctl show --value --property Unit --state active '*.timer')""")


def update_standby(site: StandbySite) -> None:
    """Follows doc/admin/updates.md."""
    name = site.standby.name
    site.run(site.serving, f"systole drain {name} {FORCED}; systole cluster stop {name}")
    site.run(site.standby, f"""before=$(cksum /usr/sbin/nginx); cp /power/update/*.deb /repository; {INDEX_REPOSITORY}
                               apt-get install -y {UPDATED}; [ "$before" != "$(cksum /usr/sbin/nginx)" ]""")
    site.run(site.standby, "systemctl reboot", check=False)
    site.await_reboot()
    site.run(site.serving, f"systole resume {name} {FORCED}")


def begin_update(site: StandbySite) -> None:
    """The nodes then have different versions."""
    site.run(site.hub, BUILD_UPDATE)
    update_standby(site)


def finish_update(site: StandbySite) -> None:
    """The services move to the updated node."""
    site.run(site.serving, f"systole drain {site.serving.name} {FORCED}")
    site.swap_roles()
    update_standby(site)


def fail_over(site: StandbySite) -> None:
    """The node that returns has whatever its services left behind."""
    site.cut_power()
    site.rejoin()


ROWS: dict[str, Callable[[StandbySite], None]] = {
    "log rotation and daily jobs": housekeeping,
    "update and reboot of the standby": begin_update,
    "drain, update and reboot of the other node": finish_update,
    "power cut and return": fail_over,
}


def watch(site: StandbySite, seconds: float, patience: float) -> list[str]:
    """Watches for `seconds`, and then until every standby has been judged. Returns what was wrong."""
    end, alarms = time.monotonic() + seconds, set()
    for _ in site.polls(patience):
        alarms |= {f"false alarm {each}" for each in site.problems() if each.rule}
        if time.monotonic() >= end and set(site.not_ready().values()) <= {"not_ready"}:
            break
    states = site.not_ready()
    return sorted(alarms) + ([f"the standby is not ready: {states}"] if states else [])


def run(site: StandbySite, patience: float) -> list[str]:
    """Runs all rows, and returns the missed targets."""
    missed = []
    for name, event in ROWS.items():
        began = time.time()
        event(site)
        for service in site.services:
            site.expect_answer(service)
        faults = watch(site, WATCH_SECONDS, patience)
        # The alerts also cover the time of the event itself.
        faults += [f"false alert: {each.text}" for each in site.alerts(began) if each.task in READINESS_ALERTS]
        say("\n  ".join([f"Control {name}: {'FAILED' if faults else 'no alarm, and ready'}", *faults]))
        missed += [f"{name}: {each}" for each in faults]
    return missed
