"""A recovery after a failed --check does no more harm than the fault, and a unit can be replaced in maintenance."""

import time

from tests.harness import rack
from tests.harness import systemd_machine as machines
from tests.system.package import scenarios
from tests.system.package.cluster_commands import CREATE, FENCE, FORCED, expect_exit
from tests.system.package.services import ADD, write_units

# It works for as long as /srv/recovery exists, and then answers with the status in /srv/status.
SERVER = """import http.server, os, pathlib, time
while os.path.exists("/srv/recovery"):
    sum(range(200000))
    time.sleep(0.02)
class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(int(pathlib.Path("/srv/status").read_text()) if self.path == "/" else 404)
        self.end_headers()
http.server.HTTPServer(("", 8080), Page).serve_forever()
"""
IDLE = "[Service]\nExecStart=/bin/sleep infinity\n"
# Longer than three failed requests, and than the limit of a start.
PATIENCE_SECONDS = 25


def processes(node: machines.Machine) -> list[int]:
    """Those of the database and of the web server."""
    return [node.main_pid(unit) for unit in ("db", "web")]


def await_status(node: machines.Machine, text: str) -> None:
    """Waits for a text in the status."""
    def status() -> str:
        return str(node.run("systole status", check=False).stdout)
    machines.wait_until(lambda: text in status(), 180, status)


def expect_no_restart(node: machines.Machine, report: str) -> None:
    """The status has the report, and the processes stay."""
    before = processes(node)
    assert all(before)
    await_status(node, report)
    time.sleep(PATIENCE_SECONDS)
    scenarios.expect(processes(node), before, "the processes")


def wrong_url(first: machines.Machine) -> None:
    """Nothing runs yet, so the command cannot try the URL. Its correction restarts only the check."""
    first.run(f"{ADD} app --unit db --unit web --prefer node1 && systole stop app {FORCED}")
    first.run(f"systole service change app --check http://localhost:8080/typo {FORCED}")
    first.run(f"systole set app-check start.timeout=20s {FORCED} && systole start app {FORCED} --no-wait")
    machines.wait_until(lambda: all(processes(first)), 60, "the units run")
    before = processes(first)
    expect_no_restart(first, "it has never passed")
    expect_exit(first, f"systole set app-check url=http://localhost:8080/ {FORCED}", 0)
    scenarios.expect(processes(first), before, "the processes after the correction")


def maintenance_page(first: machines.Machine) -> None:
    """The report ends without a command."""
    first.run("echo 503 >/srv/status")
    expect_no_restart(first, "HTTP status 503; the service gets more time")
    first.run("echo 200 >/srv/status")
    machines.wait_until(lambda: all(each["kind"] != "operation_failed" for each in first.status()["problems"]), 120,
                        "the status reports no failure")


def web_server_first(first: machines.Machine) -> None:
    """The restarted server is slow, but works. Only the second failure restarts the database."""
    database, server = processes(first)
    first.run("touch /srv/recovery && echo 500 >/srv/status")
    machines.wait_until(lambda: processes(first)[1] not in (0, server), 90, "the web server has restarted")
    first.run("echo 200 >/srv/status")
    expect_no_restart(first, "the service gets more time")
    scenarios.expect(processes(first)[0], database, "the database after the first failure")
    first.run("rm /srv/recovery && sleep 12 && echo 500 >/srv/status")
    machines.wait_until(lambda: processes(first)[0] != database, 90, "the database has restarted")
    first.run("echo 200 >/srv/status && crm_resource --wait --timeout 90s")


def replacement(first: machines.Machine) -> None:
    """The new database runs already, and stays before the web server."""
    first.run("systole maintenance on app --yes && systemctl stop db && systemctl start next")
    before = [first.main_pid(unit) for unit in ("next", "web")]
    expect_exit(first, f"systole service change app --remove db --unit next {FORCED}", 0)
    expect_exit(first, f"systole maintenance off app {FORCED}", 0)
    scenarios.expect([0, *before], [first.main_pid(unit) for unit in ("db", "next", "web")], "the processes")
    members = [each["id"] for each in first.status()["resources"] if each["parent"] == "app"]
    scenarios.expect(members, ["app-next", "app-web", "app-check"], "the members")


def crashing_worker(first: machines.Machine) -> None:
    """The later unit goes on, also while the worker fails on both nodes. A unit that is required restarts the later ones."""
    first.run(f"{ADD} shop --address 10.99.9.100 --unit store --unit worker --unit front --prefer node1")
    store, worker, front = (first.main_pid(unit) for unit in ("store", "worker", "front"))
    first.run(f"kill -KILL {worker}")
    machines.wait_until(lambda: first.main_pid("worker") not in (0, worker), 90, "the worker has restarted")
    scenarios.expect([first.main_pid("store"), first.main_pid("front")], [store, front], "the other processes")
    first.run(f"kill -KILL {store}")
    machines.wait_until(lambda: first.main_pid("front") not in (0, front), 90, "the front has restarted with its store")
    first.run("touch /power/poison && systemctl kill --signal KILL worker")
    time.sleep(4 * PATIENCE_SECONDS)

    def starts() -> list[int]:
        events = first.output("systole history events --resource shop --limit 1000")
        return [events.count(f"start of shop-{unit} on") for unit in ("worker", "front")]
    workers, fronts = starts()
    machines.wait_until(lambda: starts()[0] > workers, 180, "another attempt")
    scenarios.expect(starts()[1], fronts, "the starts of the front")
    first.expect_exit("crm_resource --locate --resource shop-front", 0, "is running on")


def recover_gently(lab: scenarios.Lab) -> None:
    """Each part begins where the one before has ended."""
    with rack.new_rack(lab, 2, "libcurl3-gnutls") as site:
        first = site.nodes[0]
        for node in site.nodes:
            node.root.file("/srv/server.py").write_text(SERVER)
            node.root.file("/srv/status").write_text("200\n")
        write_units(site, {"db.service": IDLE, "next.service": IDLE, "store.service": IDLE,
                           "worker.service": "[Service]\nExecStart=sh -c 'sleep 1; test ! -e /power/poison && exec sleep 1d'\n",
                           "front.service": f"[Unit]\nRequires=store.service\nAfter=store.service\n{IDLE}",
                           "web.service": "[Service]\nExecStart=/usr/bin/python3 /srv/server.py\n"})
        first.run(f"{CREATE} --tolerate 20s && {FENCE}")
        for part in (wrong_url, maintenance_page, web_server_first, replacement, crashing_worker):
            part(first)
        scenarios.expect(site.cuts, [], "the nodes that were fenced")
