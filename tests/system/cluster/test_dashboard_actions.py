"""The dashboard's actions, with real PAM, on a running cluster."""

import http.client
import json
import os
import subprocess
import time
import unittest

from tests.harness import browser as browsers
from tests.harness import lab as labs
from tests.harness.cluster import SETTLE_SECONDS, dummy
from tests.harness.operated import OperatedTest
from tests.system.cluster.node_dashboard import NodeDashboard

RESOURCES = ('<group id="web"><meta_attributes id="web-meta"><nvpair id="web-sticky" name="resource-stickiness" value="100"/>'
             f'</meta_attributes>{dummy("address")}{dummy("service")}</group>')
# ann and bob are in haclient, but eve is not, and the account blank has no password.
ACCOUNTS = """
for user in ann:3001 bob:3002 eve:3003 blank:3004; do echo "${user%:*}:x:${user#*:}:100::/:/bin/sh"; done >>/etc/passwd
sed '/^haclient:/s/$/,ann,bob,blank/; s/:,/:/' /etc/group >/srv/group && cat /srv/group >/etc/group
touch /srv/shadow && chmod 600 /srv/shadow
for user in ann bob eve; do echo "$user:$(openssl passwd -6 secret):19000:0:99999:7:::"; done >/srv/shadow
echo "blank::19000:0:99999:7:::" >>/srv/shadow
mount --bind /srv/shadow /etc/shadow"""
ACLS = """<acls>
<acl_role id="reader"><acl_permission id="reader-cib" kind="read" xpath="/cib"/></acl_role>
<acl_role id="writer"><acl_permission id="writer-cib" kind="write" xpath="/cib"/></acl_role>
<acl_target id="ann"><role id="writer"/></acl_target><acl_target id="bob"><role id="reader"/></acl_target>
<acl_target id="nobody"><role id="reader"/></acl_target></acls>"""
STOP = {"action": "stop", "arguments": ["web"]}
SCHEMAS = labs.SOURCE / "schemas/api"
VALIDATE = """import json, sys, jsonschema
schema = json.load(open(sys.argv[1] + "/openapi.json"))
resolver = jsonschema.RefResolver("file://" + sys.argv[1] + "/openapi.json", schema)
jsonschema.validate(json.load(sys.stdin), {"$ref": sys.argv[2]}, resolver=resolver)"""


class ActionsTest(OperatedTest):
    """Two nodes, and a dashboard with actions on the first."""

    lab_options = {"count": 2}

    def setUp(self):
        super().setUp()
        self.node = self.lab.nodes[0]
        self.form(RESOURCES)
        self.node.run("systole move web node1 --yes --allow-interruption")
        self.node.run("sh", "-ec", ACCOUNTS)
        self.dashboard = self.start_dashboard("--allow-actions")

    def start_dashboard(self, *options):
        """It listens in the node's network."""
        with browsers.network_of(self.node):
            return NodeDashboard(self.node, "--user", "nobody", *options)

    def changes(self):
        """The user and the program of each change of the configuration, the oldest first."""
        report = json.loads(self.node.run("systole history changes --output-as=json").stdout)
        return [(change["user"], change["client"]) for change in report["changes"]]


class Api(ActionsTest):
    """Requests as a program sends them."""

    def post(self, route, body, key="", **headers):
        """Returns the status, and the list of the JSON values in the answer."""
        connection = http.client.HTTPConnection("127.0.0.1", self.dashboard.port, timeout=SETTLE_SECONDS)
        with browsers.network_of(self.node):
            connection.connect()
        usual = {"Authorization": f"Bearer {self.dashboard.token}", "Content-Type": "application/json", "Systole-Login": key}
        connection.request("POST", f"/api/v1/actions/{route}", body if isinstance(body, str) else json.dumps(body),
                           {**usual, **{name.replace("_", "-"): value for name, value in headers.items()}})
        with connection.getresponse() as response:
            text = response.read().decode()
            is_stream = response.getheader("Content-Type") == "application/x-ndjson"
        connection.close()
        return response.status, [json.loads(part) for part in (text.splitlines() if is_stream else [text])]

    def log_in(self, user):
        """Waits for the end of the pause after a wrong password, and returns the key of the login."""
        def attempt():
            reply = self.post("login", {"user": user, "password": "secret"})
            return reply if reply[0] != 429 else None
        status, (answer,) = labs.wait_until(attempt, SETTLE_SECONDS, f"{user} may try again")
        self.assertEqual(status, 200, answer)
        self.validate(answer, "#/components/schemas/Login")
        return answer["key"]

    def planned(self, action, key):
        """The action with the id of its plan."""
        status, (plan,) = self.post("plan", action, key)
        self.assertEqual(status, 200, plan)
        self.validate(plan, "plan-1.schema.json")
        return {**action, "plan": plan["id"]}

    def validate(self, value, reference):
        """Against the OpenAPI description."""
        subprocess.run(["/usr/bin/python3", "-c", VALIDATE, SCHEMAS, reference], input=json.dumps(value), text=True, check=True)

    def assert_refused(self, status, reason, *request, **headers):
        """The request, which is as for `post`, fails, and the configuration stays as it is."""
        before = self.node.run("cibadmin --query --scope configuration").stdout
        actual, (answer,) = self.post(*request, **headers)
        self.assertEqual(actual, status, answer)
        self.assertIn(reason, answer["error"])
        self.assertEqual(self.node.run("cibadmin --query --scope configuration").stdout, before)

    def test_only_a_person_who_may_can_change_the_cluster(self):
        """The steps share a cluster. The same request that they refuse succeeds in the end."""
        key = self.log_in("ann")
        stop = self.planned(STOP, key)
        self.check_token_and_origin(stop, key)
        self.check_bad_requests(stop, key)
        self.check_passwords()
        self.check_stale_plan(key)
        self.check_access_control(stop)
        status, events = self.post("apply", stop, key)
        for event in events:
            self.validate(event, "#/components/schemas/ActionEvent")
        self.assertEqual((status, events[-1]["result"]["result"]), (200, "settled"))
        self.assertIn("stop of service on node1 succeeded", [event.get("text", "").strip() for event in events])
        self.assertEqual((self.where("service"), self.changes()[-1]), ([], ("ann", "systole stop")))
        self.check_processes()
        self.check_ended_logins(key)

    def check_token_and_origin(self, stop, key):
        """The token alone only reads, a login does not replace it, and a page of another site gets nothing."""
        self.assert_refused(403, "log in first", "apply", stop)
        self.assert_refused(403, "log in first", "apply", stop, self.dashboard.token)
        self.assert_refused(401, "token", "apply", stop, key, Authorization="")
        self.assert_refused(403, "another site", "apply", stop, key, Origin="http://other.example")
        self.assert_refused(403, "another site", "apply", stop, key, Origin="null")
        self.assert_refused(403, "another site", "apply", stop, key, Sec_Fetch_Site="same-site")
        self.assert_refused(415, "Content-Type", "apply", stop, key, Content_Type="text/plain")

    def check_bad_requests(self, stop, key):
        """Other commands and options are out of reach."""
        self.assert_refused(400, "the actions are", "plan", {"action": "fence", "arguments": ["add", "netns"]}, key)
        self.assert_refused(400, "begin with", "plan", {**STOP, "arguments": ["--xml-file=/srv/cib.xml", "web"]}, key)
        self.assert_refused(400, "id of the plan", "apply", STOP, key)
        for body in ("", "[", "[" * 8000 + "]" * 8000, {**stop, "arguments": "web"}, {**stop, "force": 1}):
            self.assert_refused(400, "the body must be", "apply", body, key)
        self.assert_refused(409, "no resource", "plan", {**STOP, "arguments": ["$(touch /srv/run)"]}, key)

    def check_passwords(self):
        """A failure delays the next attempt, also one with the right password."""
        for user, password in (("eve", "secret"), ("blank", "any")):
            self.assert_refused(403, "password is wrong", "login", {"user": user, "password": password})
        # The pause is short, so nothing else runs between these two attempts.
        (wrong, (answer,)), (right, _) = (self.post("login", {"user": "bob", "password": word}) for word in ("wrong", "secret"))
        self.assertEqual((wrong, right), (403, 429))
        self.assertIn("password is wrong", answer["error"])

    def check_stale_plan(self, key):
        """The service has moved since the plan was shown."""
        drain = self.planned({"action": "drain", "arguments": ["node2"]}, key)
        self.node.run("systole move web node2 --yes --allow-interruption")
        self.assert_refused(409, "review the new plan", "apply", drain, key)
        self.node.run("systole move web node1 --yes --allow-interruption")

    def check_access_control(self, stop):
        """bob may only read. ACLs stay on afterwards."""
        self.node.run("cibadmin", "--modify", "--allow-create", "--scope", "configuration", "--xml-text", ACLS)
        self.node.run("crm_attribute --name enable-acl --update true")
        key = self.log_in("bob")
        self.assertIn("user bob", self.post("plan", STOP, key)[1][0]["refusal"])
        self.assert_refused(409, "access control", "apply", {**stop, "force": True}, key)
        self.node.run("crm_resource --fail --resource service --node node1 && crm_resource --wait")
        self.assert_refused(409, "cleanup failed", "apply", self.planned({"action": "cleanup"}, key), key)
        self.assertIn("value=1", self.node.run("crm_failcount --query --resource service --node node1").stdout)

    def check_processes(self):
        """The server is not root, and neither is the process of a login."""
        listed = self.node.run("ps -e -o user= -o args=").stdout.splitlines()
        users = {name: sorted(line.split()[0] for line in listed if f"/{name}" in line)
                 for name in ("systole-dashboard", "systole-action-broker")}
        self.assertEqual(users, {"systole-dashboard": ["nobody"], "systole-action-broker": ["ann", "bob", "root"]})

    def check_ended_logins(self, key):
        """By logging out, by the passing of time, and by a dashboard that allows no actions."""
        start = self.planned({"action": "start", "arguments": ["web"]}, key)
        self.assertEqual(self.post("logout", {}, key)[0], 200)
        self.assert_refused(403, "log in first", "apply", start, key)
        self.assertEqual(self.dashboard.stop(), 0)
        labs.wait_until(lambda: not self.node.pids("systole-action-broker"), SETTLE_SECONDS, "the broker ends with the server")
        self.dashboard = self.start_dashboard("--allow-actions", "--login-time", "1s")
        key = self.log_in("ann")
        time.sleep(1)
        self.assert_refused(403, "expired", "apply", start, key)
        self.node.run("mount --bind /dev/null /usr/lib/pacemaker/systole-remote-login")
        for _ in range(2):
            self.assert_refused(503, "could not check", "login", {"user": "ann", "password": "secret"})
        self.dashboard = self.start_dashboard()
        self.assert_refused(403, "actions are off", "login", {"user": "ann", "password": "secret"})


class Page(ActionsTest):
    """Headless Chromium, with three nodes so that one alone has no quorum."""

    lab_options = {"count": 3}

    def setUp(self):
        super().setUp()
        self.page = browsers.Browser(self.node)
        self.addCleanup(self.page.close)
        self.page.open(self.dashboard.url)
        self.page.wait_for("#account", "Log in")

    def log_in(self):
        """As ann."""
        page = self.page
        self.assertEqual(page.text(".actions"), "")
        page.run("document.querySelector('#login form').reset()")
        page.click("#account")
        page.press(f"ann{browsers.TAB}secret")
        page.review("login")
        page.press(browsers.ENTER)
        page.wait_for("#account", "ann")

    def assert_offers(self, opener, *labels):
        """The panel of a resource or a node has exactly these buttons."""
        page = self.page
        page.click(f'#grid [data-key="{opener}"]')
        labs.wait_until(lambda: tuple(page.text("#drawer .actions button").splitlines()) == labels, SETTLE_SECONDS,
                        lambda: f"{opener} offers {labels}: {page.text('#drawer .actions')}")
        page.click("#drawer-close")

    def systole(self, command):
        """Changes the cluster from a shell."""
        self.node.run(f"systole {command} --yes --allow-interruption")

    def act(self, opener, label, *plan):
        """Opens a resource or a node, and carries out one of its actions."""
        page = self.page
        page.click(f'#grid [data-key="{opener}"]')
        page.wait_for("#drawer .actions", label)
        page.click(f'#drawer [data-key="{label}"]')
        for text in plan:
            page.wait_for("#action", text)
        page.review("plan")
        page.click("#action-confirm")
        page.wait_for("#action", "settled as predicted")
        page.review("done")
        page.click("#action-close")
        page.review("drawer")
        page.click("#drawer-close")

    def test_a_person_moves_a_service_drains_a_node_and_looks_back(self):
        """The page offers actions only while it shows the present of a node with quorum."""
        page = self.page
        self.log_in()
        before = time.time()
        time.sleep(1.5)
        self.act("resource/web", "Move to node2", "from node1 to node2", "Expected downtime")
        self.assertEqual(self.where("service"), ["node2"])
        self.act("node/node2", "Drain", "from node2 to", "will be interrupted")
        self.assertNotIn(self.where("service"), (["node2"], []))
        self.assertEqual(self.changes()[-3:], [("ann", "systole move"), ("ann", "systole move"), ("ann", "systole drain")])
        page.review("overview")
        self.check_past(before)
        self.assertEqual(page.errors(), [])
        self.check_obstacles()

    def check_past(self, before):
        """The slider shows what `status --at` does."""
        page = self.page
        page.run("const slider = document.getElementById('time-slider'); slider.focus(); slider.value = arguments[0];"
                 "slider.dispatchEvent(new Event('input'))", int(before) + 1)
        page.wait_for("#past", "This is the cluster as it was")
        page.wait_for('#grid [data-resource="service"] [data-on="node1"]', "Here")
        self.assertEqual((page.text(".actions button"), "Drained" in page.text("#grid thead")), ("", False))
        page.wait_for("#recent", "started on")
        self.assertNotIn("ann", page.text("#recent"), "the later incidents are left out")
        page.review("past")
        page.press("/")
        self.assertEqual(page.run("return document.activeElement.id"), "search", "the slider passes the key on")
        page.run("const field = document.getElementById('time-field'); field.focus(); field.value = '2999-01-01T00:00:01';"
                 "field.dispatchEvent(new Event('change'))")
        page.wait_for("#connection", "Live")
        self.assertTrue(page.run("return document.getElementById('time-field').validationMessage"))
        page.click("#search")
        self.assertEqual(page.run("return document.getElementById('time-field').checkVisibility()"), False)
        page.run("const slider = document.getElementById('time-slider'); slider.value = arguments[0];"
                 "slider.dispatchEvent(new Event('input'))", int(before) + 1)
        page.wait_for("#connection", "Past")
        page.click("#time-now")
        page.wait_for("#recent", "ann ran systole move")
        page.wait_for("#grid thead", "Drained")
        page.wait_for("#cluster-actions", "Undo the last change")

    def check_obstacles(self):
        """A plan that is on the screen cannot be confirmed either."""
        page = self.page
        page.click('#cluster-actions [data-key="Undo the last change"]')
        page.wait_for("#action-confirm", "Apply")
        for node in self.lab.nodes[1:]:
            node.kill()
        page.wait_for("#action", "no quorum")
        self.assertTrue(page.run("return document.getElementById('action-confirm').disabled"))
        page.click("#action-close")
        page.review("no-quorum")
        self.assertEqual(page.text(".actions button"), "")
        self.dashboard.stop()
        page.wait_for("#cluster-actions", "This page is stale")

    @unittest.skipUnless(os.environ.get("LAB_LONG"), "a long test: set LAB_LONG=1")
    def test_the_page_offers_what_can_work_and_says_what_has_happened(self):
        """The steps share a cluster and a browser."""
        self.log_in()
        self.check_stopped_member()
        self.check_restart()
        self.check_plans()
        self.check_maintenance()
        self.check_logout()

    def check_stopped_member(self):
        """The service can be completed again, and the history calls the time a stop."""
        page = self.page
        self.act("resource/service", "Stop", "service stays stopped")
        page.wait_for("#services", "service stopped (disabled)")
        self.act("resource/web", "Start", "Start service")
        page.wait_for("#recent", "stopped for")
        self.assertEqual(page.text("#recent .phases"), "")
        page.click('#cluster-actions [data-key="Undo the last change"]')
        page.wait_for("#action", "service stays stopped")
        page.click("#action-close")

    def check_restart(self):
        """It is one incident."""
        self.act("resource/web", "Restart", "2 resources will be interrupted")
        self.page.wait_for("#recent .entry:first-child", "ann ran systole restart → service, address restarted on node1")
        self.assertEqual(self.page.text("#recent").count("systole restart"), 1)

    def check_plans(self):
        """Undo takes a move back, and a plan with an objection has no green verdict."""
        page = self.page
        self.systole("move web node2")
        page.click('#cluster-actions [data-key="Undo the last change"]')
        page.wait_for("#action", "from node2 to node1")
        page.click("#action-confirm")
        page.wait_for("#action", "settled as predicted")
        page.click("#action-close")
        self.assertEqual(self.where("service"), ["node1"])
        page.click('#grid [data-key="resource/fencing"]')
        page.click('#drawer [data-key="Stop"]')
        page.wait_for("#action", "Objection")
        self.assertEqual(page.text("#action .good"), "")
        page.press(browsers.ESCAPE)
        page.click("#drawer-close")

    def check_maintenance(self):
        """Each button ends the maintenance where it was begun."""
        page = self.page
        self.systole("maintenance on node2")
        self.assert_offers("resource/web", "Move to node3", "Restart", "Stop", "Clean up", "Begin maintenance")
        self.assert_offers("node/node2", "End maintenance")
        self.systole("maintenance off node2")
        for name, label in (("node1", "End maintenance of node1"), ("", "End cluster maintenance")):
            self.systole(f"maintenance on {name}")
            for resource in ("web", "service"):
                self.assert_offers(f"resource/{resource}", "Clean up", label)
            self.systole(f"maintenance off {name}")
        self.systole("maintenance on web")
        self.assert_offers("resource/web", "Clean up", "End maintenance")
        self.assert_offers("resource/service", "Clean up", "End maintenance of web")
        page.wait_for("#banner [data-action]", "systole maintenance off web")
        page.review("repair")
        page.click('#banner [data-key="systole maintenance off web"]')
        page.wait_for("#action-confirm", "Apply")
        page.click("#action-confirm")
        page.wait_for("#action", "settled as predicted")
        page.click("#action-close")
        self.assert_offers("resource/web", "Move to node2", "Move to node3", "Restart", "Stop", "Clean up",
                           "Begin maintenance")

    def check_logout(self):
        """The page keeps a login that the server still has, and drops one that a restart has ended."""
        page = self.page

        def block(*urls):
            for command, parameters in (("Network.enable", {}), ("Network.setBlockedURLs", {"urls": urls})):
                page.call("/goog/cdp/execute", {"cmd": command, "params": parameters})
        block("*/actions/logout")
        page.click("#account")
        page.wait_for("#logout", "Cannot log out")
        self.assertIn("ann", page.text("#account"))
        page.review("logout")
        block()
        page.click("#account")
        page.wait_for("#logout", "You have logged out")
        self.log_in()
        self.assertEqual(page.text("#logout"), "")
        self.node.install("token", self.dashboard.token)
        self.dashboard.stop()
        page.wait_for("#cluster-actions", "This page is stale")
        with browsers.network_of(self.node):
            NodeDashboard(self.node, "--user", "nobody", "--allow-actions", "--token-file", "/srv/token",
                          port=self.dashboard.port)
        page.wait_for("#connection", "Live")
        page.wait_for("#account", "Log in")
