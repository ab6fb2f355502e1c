"""The dashboard's page in headless Chromium, on a running cluster."""

import json
import os
import re
import signal
import unittest
import xml.etree.ElementTree as ET

from tests.harness import browser as browsers
from tests.harness import flaky
from tests.harness import lab as labs
from tests.harness.cluster import configuration, dummy
from tests.harness.operated import OperatedTest
from tests.system.cluster.node_dashboard import NodeDashboard

HOSTILE = """<img src=x onerror="window.attacked=1"></td><script>window.attacked=1</script>&amp;'"""
RESOURCES = (f'<group id="web">{dummy("address")}{dummy("service")}</group>'
             '<clone id="db"><meta_attributes id="db-meta"><nvpair id="db-promotable" name="promotable" value="true"/>'
             f'</meta_attributes>{dummy("store", "ocf:heartbeat:Stateful", "10s")}</clone>')
CONSTRAINTS = ('<rsc_location id="first-choice" rsc="web" node="node2" score="100"/>'
               '<rsc_location id="second-choice" rsc="web" node="node3" score="50"/>'
               '<rsc_location id="primary" rsc="db" role="Promoted" node="node1" score="100"/>')
PROXY = """events {{}}
pid /srv/nginx.pid;
http {{ server {{ listen 127.0.0.1:8080; location /cluster/ {{ proxy_pass http://127.0.0.1:{port}/; }} }} }}"""
LARGE_NODES, LARGE_RESOURCES = 32, 1000
SAVED = ("--xml-file", "/srv/saved.xml")
MIRRORED = f"""<group id="web">
  <primitive id="web-address" class="ocf" provider="systole" type="ip"><instance_attributes id="web-address-values">
    <nvpair id="web-ip" name="ip" value="10.99.0.100"/></instance_attributes></primitive>
  {dummy("web-server", "ocf:heartbeat:nginx", meta=[("target-role", "Stopped")])}</group>
<group id="mail">{dummy("mail-server")}</group>
<clone id="mail-mirror"><meta_attributes id="mail-meta"><nvpair id="mail-promotable" name="promotable" value="true"/>
  <nvpair id="mail-copies" name="clone-max" value="2"/></meta_attributes>
  <primitive id="mail-drbd" class="ocf" provider="systole" type="mirror"><instance_attributes id="mail-values">
    <nvpair id="mail-name" name="resource" value="mail"/></instance_attributes></primitive></clone>"""


def cell(resource, node):
    """The selector of a cell of the grid."""
    return f'#grid [data-resource="{resource}"] [data-on="{node}"]'


def large_cib():
    """A CIB whose nodes are all offline. Only one resource is meant to run."""
    cib = ET.fromstring('<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1"/>')
    resources = "".join(dummy(f"item{number}") for number in range(LARGE_RESOURCES))
    cib.extend([ET.fromstring(configuration(resources, count=LARGE_NODES)), ET.Element("status")])
    for resource in cib.iter("primitive"):
        if resource.get("id") != "item777":
            meta = ET.SubElement(resource, "meta_attributes", id=f"{resource.get('id')}-meta")
            ET.SubElement(meta, "nvpair", id=f"{resource.get('id')}-role", name="target-role", value="Stopped")
    return ET.tostring(cib, encoding="unicode")


def mirrored_cib(state, report):
    """A CIB in which nothing has started yet, and node3 is drained. `state` is of node2's copy, and `report` of node1's."""
    values = {1: {"master-mail-drbd": 10, "systole-mirror-mail": "current",
                  "systole-copy-mail": f"1 peer=node2 primary {report}"},
              2: {"master-mail-drbd": 5, "systole-mirror-mail": state, "systole-copy-mail": "1 peer=node1"},
              3: {"standby": "on"}}
    nodes = "".join(
        f'<node_state id="{n}" uname="node{n}" in_ccm="true" crmd="online" join="member" expected="member">'
        f'<transient_attributes id="{n}"><instance_attributes id="status-{n}">'
        + "".join(f'<nvpair id="status-{n}-{name}" name="{name}" value="{value}"/>' for name, value in pairs.items())
        + "</instance_attributes></transient_attributes></node_state>" for n, pairs in values.items())
    with_copy = '<rsc_colocation id="on-copy" rsc="mail" with-rsc="mail-mirror" with-rsc-role="Promoted" score="INFINITY"/>'
    return ('<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" dc-uuid="1">'
            f"{configuration(MIRRORED, with_copy)}<status>{nodes}</status></cib>")


class BrowserTest(OperatedTest):
    """The dashboard and the browser run on node1."""

    def setUp(self):
        super().setUp()
        self.node = self.lab.nodes[0]
        self.dashboard = None
        self.browser = None

    def open_page(self, *options):
        """Starts a dashboard and a browser, and waits for the first status."""
        with browsers.network_of(self.node):
            self.dashboard = NodeDashboard(self.node, *options)
        self.browser = browsers.Browser(self.node)
        self.addCleanup(self.browser.close)
        self.browser.open(self.dashboard.url)
        self.browser.wait_for("#connection", "Live")
        self.browser.run("window.sameDocument = true")

    def rows(self):
        """The resources that have a row in the grid."""
        return self.browser.run("return [...document.querySelectorAll('#grid tr[data-resource]')]"
                                ".map((row) => row.dataset.resource)")

    def focused(self):
        """The resource that has the keyboard focus."""
        return self.browser.run("return document.activeElement.dataset.resource")

    def assert_hostile_text(self, selector):
        """The markup appears literally, and has created no element and run no script."""
        self.browser.wait_for(selector, HOSTILE)
        traces = self.browser.run("return [window.attacked, document.body.querySelector('main img, dialog img, script')]")
        self.assertEqual(traces, [None, None], selector)

    def assert_problems_shown(self, *source):
        """The banner has the messages of `systole status`, and no others."""
        def messages():
            status = json.loads(self.node.run("systole", "status", "--output-as=json", *source, check=False).stdout)
            return sorted(each["shown"] for each in status["problems"] if each["shown"])
        labs.wait_until(lambda: self.problems() == messages(), 60, lambda: f"{self.problems()} become {messages()}")
        self.assertTrue(self.problems())

    def problems(self):
        """The visible messages of the banner, after it was expanded, without their times."""
        self.browser.run("document.querySelector('#banner details:not([open]) summary')?.click();"
                         "return new Promise((done) => setTimeout(done))")
        return sorted(re.sub(r" since [-\d :]+$", "", line) for line in self.browser.text("#banner li").splitlines() if line)


class PageTest(BrowserTest):
    """A running cluster."""

    def test_the_page_follows_the_cluster_without_a_reload(self):
        """The steps share a cluster and a browser, which take longer to start than the steps take."""
        self.form(RESOURCES, CONSTRAINTS)
        self.open_page()
        self.check_what_if()
        self.check_healthy_cluster()
        self.check_hostile_text()
        self.check_click_during_update()
        self.check_failover()
        self.assertEqual(self.browser.errors(), [])
        self.check_lost_quorum()
        self.check_stale_connection()
        self.assertTrue(self.browser.run("return window.sameDocument"))

    def check_healthy_cluster(self):
        """Groups, roles, and the way to an explanation by keyboard."""
        page = self.browser
        page.wait_for("#banner h1", "Healthy")
        page.wait_for(cell("service", "node2"), "Here")
        self.assertRegex(page.text("#services tbody"),
                         r"^web\s+Running\s+node2\s+(ready|unknown(\s+.+)??)\s+"
                         r"db\s+Running 3/3\s+node1, node2, node3\s+ready\s*$")
        page.wait_for(cell("db", "node1"), "Promoted")
        page.wait_for(cell("db", "node3"), "Unpromoted")
        self.assertEqual(page.text("#stale, #no-quorum, #failures, #partial"), "")
        page.wait_for("#silence", "A node is considered lost after")
        self.assertEqual(self.rows(), ["fencing", "web", "address", "service", "db"])
        page.press(2 * browsers.DOWN + browsers.LEFT)
        self.assertEqual(self.rows(), ["fencing", "web", "db"])
        page.press(browsers.RIGHT + browsers.DOWN + browsers.ENTER)
        page.wait_for("#drawer-title", "address")
        page.wait_for("#drawer .chosen", "first-choice")
        page.press(browsers.ESCAPE)
        self.assertEqual(self.focused(), "address")

    def check_what_if(self):
        """The matrix names a failure with its outage."""
        page = self.browser
        page.press("6")
        page.wait_for("#what-if-verdict", "of failure")
        page.wait_for("#what-if-matrix", "node2 cannot be fenced: device fencing does not work")
        self.assertEqual(page.text("#what-if-matrix th").split(), ["Failure", "web", "db"])
        page.press("1")
        page.wait_for(cell("service", "node2"), "Here")

    def check_hostile_text(self):
        """An exit reason and a node attribute contain markup."""
        page = self.browser
        for member in self.lab.nodes:
            # A node's /usr is read-only, so the agent takes the place of one that the test does not need.
            member.install("Flaky", flaky.AGENT)
            member.run("mount --bind /srv/Flaky /usr/lib/ocf/resource.d/heartbeat/Delay")
        self.node.run("cibadmin", "--create", "--scope", "resources", "--xml-text", dummy("flaky", "ocf:heartbeat:Delay"))
        self.settle()
        host = self.lab.node(self.where("flaky")[0])
        host.install("fail", HOSTILE)
        for selector in ("#failures .reason", "#banner", "#recent"):
            self.assert_hostile_text(selector)
        self.assertEqual(self.focused(), "address", "updates keep the focus")

        self.settle()
        self.until(lambda: not page.text("#planned"), "the page shows the end of the recovery")
        page.wait_for("#services", "operation failed")
        self.node.run("crm_attribute", "--node", "node1", "--name", "note", "--update", HOSTILE)
        page.click('#grid [data-node="node1"]')
        self.assert_hostile_text("#drawer table")
        self.node.run("crm_attribute", "--node", "node1", "--name", "turned", "--update", "a\u202eb")
        page.wait_for("#drawer table", "a\\u202eb")
        page.press(browsers.ESCAPE + "5")
        self.assert_hostile_text("#entries .event")
        page.press("3")
        page.wait_for("#entries .added", "onerror")
        page.press("1")
        self.node.run("crm_resource", "--cleanup")
        page.wait_for("#banner h1", "Healthy")

    def check_click_during_update(self):
        """A new service would move the pressed row down, away from the pointer."""
        page = self.browser
        self.settle()
        page.run("window.witness = new EventSource('api/v1/events');"
                 "witness.addEventListener('status', (event) => { window.arrived ||= event.data.includes('newcomer'); })")
        with page.pressing('#grid button[data-resource="service"]'):
            self.node.run("cibadmin", "--create", "--scope", "resources", "--xml-text", dummy("newcomer"))
            self.until(lambda: page.run("return window.arrived"), "the browser gets the new status")
            page.run("return new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))")
        page.wait_for("#drawer-title", "service")
        page.wait_for("#services", "newcomer")
        page.run("witness.close()")
        page.press(browsers.ESCAPE)
        self.settle()

    def check_failover(self):
        """The grid and the history show that a node was lost."""
        page = self.browser
        self.lab.node("node2").kill()
        page.wait_for(cell("service", "node3"), "Here")
        page.wait_for('#grid [data-node="node2"]', "Offline")
        page.wait_for("#banner h1", "Degraded")
        self.assertEqual(page.text(cell("service", "node2")), "")
        self.assertEqual(self.where("service"), ["node3"])
        page.review("services")
        page.wait_for("#recent", "node2 lost")
        page.press("2")
        page.wait_for("#entries .entry:first-child", "fenced by")
        for phase in ("detect", "fence", "start"):
            page.wait_for("#entries .entry:first-child .phases", phase)
            self.assertGreater(page.run(f"return document.querySelector('#entries .bar .{phase}').offsetWidth"), 0)
        page.press("5")
        page.wait_for("#entries footer", "Load older entries")
        listed = "return document.querySelectorAll('#entries .event').length"
        first_page = page.run(listed)
        page.click("#entries footer button")
        self.until(lambda: page.run(listed) > first_page, "older events are added")
        page.press("4")
        page.wait_for("#entries table", "service")
        page.press("1")

    def check_lost_quorum(self):
        """The last peer is cut off while it runs the service."""
        self.lab.node("node3").link(up=False)
        self.browser.wait_for("#no-quorum", "This node has no quorum")
        self.browser.wait_for(cell("service", "node3"), "Unknown")
        self.assertIn("No quorum", self.browser.run("return document.title"))
        self.browser.wait_for("#services", "Unknown")
        self.assert_problems_shown()

    def check_stale_connection(self):
        """A stopped server keeps its connections open, so only the missing pings reveal it."""
        self.node.run(f"kill -STOP {self.dashboard.pid}")
        self.browser.wait_for("#stale", "stopped answering")
        # nsenter has stopped together with the server, and passes this signal on.
        self.dashboard.process.send_signal(signal.SIGCONT)
        self.browser.wait_for("#connection", "Live")
        self.assertEqual(self.browser.text("#stale"), "")
        self.dashboard.stop()
        self.browser.wait_for("#stale", "This page is stale")
        self.browser.wait_for("#connection", "Stale")

    @unittest.skipUnless(os.environ.get("LAB_LONG"), "a long test: set LAB_LONG=1")
    def test_a_link_a_form_a_proxy_and_many_tabs(self):
        """All of it happens below a path of nginx."""
        self.form()
        with browsers.network_of(self.node):
            self.dashboard = NodeDashboard(self.node)
        self.node.install("nginx.conf", PROXY.format(port=self.dashboard.port))
        self.node.run("nginx -c /srv/nginx.conf >/dev/null 2>&1")
        url = "http://127.0.0.1:8080/cluster/"
        page = browsers.Browser(self.node)
        self.addCleanup(page.close)
        page.open(f'data:text/html,<a id="link" href="{url}?token={self.dashboard.token}">the cluster</a>')
        page.click("#link")
        page.wait_for("#connection", "Live")
        page.call("/goog/cdp/execute", {"cmd": "Network.clearBrowserCookies", "params": {}})
        page.open(url)
        for token, selector, text in (("wrong", "[role=alert]", "The token is wrong"),
                                      (self.dashboard.token, "#connection", "Live")):
            page.click("#token")
            page.press(token + browsers.ENTER)
            page.wait_for(selector, text)
        self.assertEqual(page.run("return location.href"), url)
        first = page.call("/window")
        for _ in range(7):
            page.call("/window", {"handle": page.call("/window/new", {"type": "tab"})["handle"]})
            page.open(url + "#changes")
            page.wait_for("#entries", "cibadmin")
        self.node.run("crm_standby --node node2 --update on")
        page.wait_for("#banner h1", "Degraded")
        page.call("/window", {"handle": first})
        page.wait_for("#banner h1", "Degraded")

    @unittest.skipUnless(os.environ.get("LAB_LONG"), "a long test: set LAB_LONG=1")
    def test_a_problem_that_begins_without_a_change_of_the_cib(self):
        """The status waits some seconds after a promotion for the scores of the standbys."""
        self.form()
        self.open_page()
        self.load(configuration(RESOURCES, CONSTRAINTS))
        self.browser.wait_for(cell("db", "node1"), "Promoted")
        for name in ("node2", "node3"):
            self.node.run(f"crm_attribute --node {name} --lifetime reboot --name master-store --delete")
        self.browser.wait_for("#banner", "db has no standby")
        self.assert_problems_shown()


class SavedPageTest(BrowserTest):
    """A saved CIB."""

    def save_mirrored(self, state, report):
        """Writes /srv/saved.xml, in which the resources of mirrored_cib() have started."""
        (self.node.directory / "srv/saved.xml").write_text(mirrored_cib(state, report))
        for _ in range(2):
            self.node.run("cd /srv && crm_simulate --simulate --xml-file saved.xml --save-output next && cp next saved.xml")

    def test_the_page_says_what_the_status_says(self):
        """The steps share a browser, and a saved CIB with a mirror."""
        self.node.boot(manager=False)
        self.save_mirrored("syncing 40", "")
        self.open_page(*SAVED)
        self.check_services_and_mirror()
        self.check_search()
        self.check_keys_and_back()
        self.check_every_kind_of_problem()

    @unittest.skipUnless(os.environ.get("LAB_LONG"), "a long test: set LAB_LONG=1")
    def test_the_server_restarts_while_the_page_is_open(self):
        """First with the same token, and then with a new one."""
        self.node.boot(manager=False)
        self.save_mirrored("current", "")
        self.open_page(*SAVED, "--token-file", "/srv/token")
        self.check_restarted_server()
        self.check_new_token()

    def check_services_and_mirror(self):
        """A member of web is stopped, and a copy of mail is not current."""
        page = self.browser
        self.assert_problems_shown(*SAVED)
        status = json.loads(self.node.run("systole", "status", "--output-as=json", *SAVED, check=False).stdout)
        self.assertTrue(status["services"][0]["standby_reason"])
        for row, service in enumerate(status["services"], 1):
            for field in ("name", "notes", "mirror_summary", "standby_reason"):
                self.assertIn(service[field] or "", page.text(f"#services tbody tr:nth-child({row})"))
        self.assertRegex(page.text("#services"),
                         r"(?s)web\s+Partly stopped.*web-server stopped \(disabled\).*node2 syncing, 40 %")
        self.assertEqual(page.text("#services .good, #grid [data-resource=web] .state .good"), "")
        self.assertRegex(page.text("#mirrors"), r"(?s)mail on node1\s+Current.*mail on node2\s+Syncing, 40 %")
        page.wait_for('#grid [data-node="node3"]', "Drained")
        page.review("mirror")

    def check_search(self):
        """The services and the resources agree on what is found."""
        page = self.browser
        for query, rows in (("10.99.0.100", ["web", "web-address", "web-server"]), ("nginx", ["web", "web-server"])):
            page.press("/" + query)
            self.assertEqual((page.text("#services tbody b"), self.rows()), ("web", rows))
            page.press(browsers.ESCAPE)
        page.press("6")
        page.wait_for("#what-if-matrix", "web-address cannot run on node")
        page.review("what-if")
        page.resize(400, 800)
        edges = page.run("return [...document.querySelectorAll('#what-if td')].map((each) => each.getBoundingClientRect().right)")
        self.assertLessEqual(max(edges), 400, "a phone shows all columns")
        page.resize(1440, 900)
        page.press("/absent")
        page.wait_for("#what-if-matrix", "No service or failure matches")
        page.press(browsers.ESCAPE)

    def check_keys_and_back(self):
        """Esc has left the search field, and Back changes nothing behind a panel."""
        page = self.browser
        page.press("1")
        page.wait_for("#services", "mail")
        page.click('#services [data-resource="web"]')
        page.wait_for("#drawer", "web-server stopped (disabled)")
        page.call("/back", {})
        page.wait_for("#what-if", "What if")
        self.assertEqual(page.text("dialog"), "")
        page.press("1")

    def restart_server(self, *options):
        """The new server has the port of the old one."""
        self.dashboard.stop()
        self.browser.wait_for("#stale", "This page is stale")
        with browsers.network_of(self.node):
            self.dashboard = NodeDashboard(self.node, *SAVED, *options, port=self.dashboard.port)

    def check_restarted_server(self):
        """The page shows what has happened meanwhile, without a reload."""
        page = self.browser
        self.save_mirrored("disconnected", "writes-wait")
        self.restart_server("--token-file", "/srv/token")
        page.wait_for("#banner h1", "Down")
        self.assertEqual((page.text("#connection"), page.text("#stale")), ("Live", ""))
        self.assertTrue(page.run("return window.sameDocument"))
        self.assert_problems_shown(*SAVED)
        self.assertEqual(page.text("#services .good, #mirrors .good"), "")
        page.review("writes-wait")

    def check_every_kind_of_problem(self):
        """No CIB has all kinds at once, so they are put into the status on its way. A later release may add one."""
        schema = json.loads((labs.SOURCE / "schemas/api/status-1.schema.json").read_text())
        kinds = [*schema["$defs"]["problem"]["properties"]["kind"]["enum"], "of_a_later_release"]
        subjects = ((None, None), ("web", None), (None, "node2"), ("mail", "node1"))
        problems = [{"kind": kind, "severity": "down" if resource else "degraded", "resource": resource, "node": node,
                     "since": None, "command": node and f"systole resume {node}", "message": "a part of what is shown",
                     "shown": f"web has {kind} with {resource} on {node} (run systole resume {node})"}
                    for kind in kinds for resource, node in subjects]
        merged = {**problems[0], "shown": None}
        self.browser.edit_statuses(f"status.problems = {json.dumps([*problems, merged])}")
        self.browser.wait_for("#banner", f"{len(problems)} problems")
        self.assertEqual(self.problems(), sorted(each["shown"] for each in problems))

    def check_new_token(self):
        """A server without a token file has a new token after its restart."""
        page = self.browser
        self.restart_server()
        page.wait_for("#stale", "The server refused the token")
        page.call("/refresh", {})
        page.wait_for("form", "Token")
        self.assertEqual(page.run("return getComputedStyle(document.querySelector('form')).borderTopStyle"), "solid")
        page.review("token")

    def test_a_large_cluster_without_history(self):
        """The node's cluster manager has never run, so only a saved CIB can be shown."""
        self.node.boot(manager=False)
        (self.node.directory / "srv/large.xml").write_text(large_cib())
        self.open_page("--xml-file", "/srv/large.xml")
        page = self.browser
        page.wait_for("#recent", "The history is unavailable")
        self.assertEqual(page.run("return document.querySelectorAll('#grid th.node').length"), LARGE_NODES)
        self.assertLess(len(self.rows()), 100, "only the rows near the viewport have elements")
        self.assertEqual(self.rows()[:2], ["item777", "fencing"], "what is down comes first")
        page.review("large")
        page.press(browsers.DOWN + browsers.END)
        self.assertEqual(self.focused(), f"item{LARGE_RESOURCES - 1}")
        page.press("/ITEM777")
        self.assertEqual(self.rows(), ["item777"])

        page.resize(400, 800)
        page.wait_for('#grid [data-resource="item777"]', "Down")
        self.assertLessEqual(page.run("return document.documentElement.scrollWidth"), 400)
        bottom = page.run("return document.querySelector('#grid tr[data-resource]').getBoundingClientRect().bottom + scrollY")
        self.assertLess(bottom, 600, "the banner leaves room for the first row")

        background = "return getComputedStyle(document.body).backgroundColor"
        before = page.run(background)
        page.click("#theme")
        chosen = page.run(background)
        self.assertNotEqual(chosen, before)
        page.open(self.dashboard.url)
        self.assertEqual(page.run(background), chosen)

        with browsers.network_of(self.node):
            without_cluster = NodeDashboard(self.node)
        page.open(without_cluster.url)
        page.wait_for("#stale", "The server cannot read the cluster's state")
        self.assertEqual(page.text("#banner"), "")
