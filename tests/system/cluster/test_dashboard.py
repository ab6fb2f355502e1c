"""systole dashboard on real nodes: its API against the OpenAPI description, its token, TLS and limits."""

import http.client
import json
import ssl
import urllib.parse

import jsonschema

from tests.harness import lab as labs
from tests.harness.cluster import ClusterTest, configuration, dummy
from tests.system.cluster.node_dashboard import NodeDashboard

SCHEMAS = labs.SOURCE / "schemas/api"
OPENAPI = json.loads((SCHEMAS / "openapi.json").read_text())
EXPLAIN = "/api/v1/explain/{resource}"
CONNECTIONS_PER_ADDRESS = 64
MARKUP = '<script>"a" \\ & \'b\'</script>\n\nevent: forged é'
RESOURCES = (dummy("web") + f'<group id="pair">{dummy("first")}{dummy("second")}</group>'
             '<clone id="db-clone"><meta_attributes id="db-clone-meta">'
             '<nvpair id="db-promotable" name="promotable" value="true"/></meta_attributes>'
             f'{dummy("db", "ocf:pacemaker:Stateful")}</clone>')
ACL = ('<acls><acl_role id="read-all"><acl_permission id="read-all-cib" kind="read" xpath="/cib"/></acl_role>'
       '<acl_target id="nobody"><role id="read-all"/></acl_target></acls>')


def validate(document, schema):
    """Checks a document against a schema of the OpenAPI description."""
    target = schema.get("$ref", "#")
    whole = {**schema, "components": OPENAPI["components"]}
    if not target.startswith("#"):
        whole = json.loads((SCHEMAS / target).read_text())
    jsonschema.Draft202012Validator(whole).validate(document)


class DashboardTest(ClusterTest):
    """Two nodes with a few resources, and a dashboard on the first."""

    lab_options = {"count": 2}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.node = cls.lab.nodes[0]
        cls.load(configuration(RESOURCES, count=2))
        cls.settle()
        cls.dashboard = NodeDashboard(cls.node)

    def start(self, *options):
        """Another dashboard, for this test only."""
        dashboard = NodeDashboard(self.node, *options)
        self.addCleanup(dashboard.stop)
        return dashboard

    def get(self, path, headers=None, dashboard=None):
        """The response, whose body is unread. Without `headers`, the request has the token."""
        dashboard = dashboard or self.dashboard
        connection = http.client.HTTPConnection("127.0.0.1", dashboard.port, timeout=30)
        self.addCleanup(connection.close)
        token = {"Authorization": f"Bearer {dashboard.token}"}
        connection.request("GET", path, headers={"Connection": "close", **(token if headers is None else headers)})
        response = connection.getresponse()
        self.addCleanup(response.close)
        return response

    def described(self, route, status=200, headers=None, resource=None, **query):
        """Requests a route, checks the response against its description, and returns the JSON if it is any."""
        path = route.format(resource=urllib.parse.quote(resource or "web"))
        if resource and "{" not in route:
            query["resource"] = resource
        response = self.get(f"{path}?{urllib.parse.urlencode(query)}", headers)
        self.assertEqual(response.status, status, f"{path} {query}")
        operation = OPENAPI["paths"][route]["get"]
        if status == 200:
            self.assertLessEqual(set(query), {parameter["name"] for parameter in operation.get("parameters", [])})
        description = operation["responses"][str(status)]
        if "$ref" in description:
            description = OPENAPI["components"]["responses"][description["$ref"].rpartition("/")[2]]
        content_type = response.headers.get_content_type()
        self.assertIn(content_type, description["content"])
        if content_type != "application/json":
            return response
        document = json.loads(response.read().decode())
        validate(document, description["content"][content_type]["schema"])
        return document

    def await_event(self, stream, name, condition=lambda data: True):
        """Reads server-sent events until one of that name fulfils the condition, and returns its data."""
        def matching():
            event, data, empty = (stream.readline().decode() for _ in range(3))
            self.assertRegex(event, r"^event: (status|unavailable|history|what-if|ping)\n$")
            self.assertEqual(empty, "\n")
            document = json.loads(data.removeprefix("data: "))
            return event == f"event: {name}\n" and condition(document) and [document]
        return labs.wait_until(matching, 60, f"the event {name}", 0)[0]

    def command_json(self, *words):
        """What a systole command prints on the same node."""
        return json.loads(self.node.run("systole", *words, check=False).stdout)

    def change(self, value):
        """Makes a configuration change that moves nothing."""
        self.node.run("crm_attribute", "--name", "comment", "--update", value)


class DashboardApi(DashboardTest):
    """A dashboard on a running cluster."""

    def test_every_route_answers_as_described_and_needs_the_token(self):
        # The server listens before it has read the CIB.
        labs.wait_until(lambda: self.get("/api/v1/what-if").status == 200, 30, "the first state is analyzed")
        for route, methods in OPENAPI["paths"].items():
            with self.subTest(route):
                # test_dashboard_actions.py and test_fleet.py have these.
                if "get" not in methods or route == "/api/v1/fleet":
                    self.assertEqual(self.get(route, headers={}).status, 401)
                    continue
                self.described(route)
                self.described(route, 401, headers={})
                self.described(route, 401, headers={"Authorization": f"Bearer {self.dashboard.token[:-1]}"})
        self.assertEqual(self.described("/api/v1/openapi.json"), OPENAPI)
        for name in ("status-1.schema.json", "history-1.schema.json"):
            self.assertEqual(self.get(f"/api/v1/{name}").read(), (SCHEMAS / name).read_bytes())

    def test_the_json_is_that_of_the_commands(self):
        self.settle()
        labs.wait_until(lambda: {**self.described("/api/v1/status"), "time": 0} ==
                        {**self.command_json("status", "--output-as=json"), "time": 0}, 30, "equal status")
        for resource in ("web", "pair", "db-clone"):
            self.assertEqual(self.described(EXPLAIN, resource=resource),
                             self.command_json("explain", "--output-as=json", resource))
        for node in ("node1", "node2"):
            self.assertEqual(self.described(EXPLAIN, node=node), self.command_json("explain", "--output-as=json", "web", node))

    def test_the_what_if_matrix_and_its_metric_follow_the_configuration(self):
        def agree():
            report = self.command_json("what-if", "--output-as=json")
            metric = f"\nsystole_single_points_of_failure {report['single_points_of_failure']}\n"
            return self.described("/api/v1/what-if") == report and metric in self.get("/metrics").read().decode() and report
        self.settle()
        before = labs.wait_until(agree, 60, "the dashboard agrees with the command")
        stream = self.get("/api/v1/events?what-if=1")
        ban = '<rsc_location id="pin" rsc="web" node="node2" score="-INFINITY"/>'
        self.node.run("cibadmin", "--create", "--scope", "constraints", "--xml-text", ban)
        self.addCleanup(self.settle)
        self.addCleanup(self.node.run, "cibadmin", "--delete", "--xml-text", ban)
        self.await_event(stream, "what-if")
        after = labs.wait_until(agree, 60, "the dashboard agrees with the command again")
        self.assertGreater(after["single_points_of_failure"], before["single_points_of_failure"])

    def test_the_pages_of_the_history_add_up_to_the_whole(self):
        for number in range(4):
            self.change(f"page-{number}")
        labs.wait_until(lambda: "page-3" in str(self.described("/api/v1/history", view="changes")), 30, "the last change")
        changes, cursor = [], ""
        while cursor is not None:
            page = self.described("/api/v1/history", view="changes", limit=2, cursor=cursor)
            self.assertLessEqual(len(page["changes"]), 2)
            changes, cursor = page["changes"] + changes, page["next_cursor"]
        self.assertEqual(changes, self.command_json("history", "changes", "--limit=0", "--output-as=json")["changes"])
        for view in ("incidents", "events", "availability"):
            report = self.described("/api/v1/history", view=view, since="1h", until="now", resource="web")
            self.assertEqual(report["view"], view)
        self.assertIn("node9", self.described("/api/v1/history", 404, view="events", node="node9")["error"])

    def test_invalid_parameters_are_named(self):
        for name, value in (("view", "all"), ("since", "soon"), ("until", "\0"), ("limit", "-1"), ("cursor", "x"),
                            ("since", "2999-01-01"), ("resuorce", "web")):
            self.assertIn(name, self.described("/api/v1/history", 400, **{name: value})["error"])
        self.assertIn("nod", self.described(EXPLAIN, 400, nod="node1")["error"])
        self.assertIn("node9", self.described(EXPLAIN, 404, node="node9")["error"])

    def test_the_printed_url_sets_the_cookie(self):
        for path in ("/", "/index.html", "/?token=", "/?token=wrong", f"/api/v1/status?token={self.dashboard.token}"):
            self.assertEqual(self.get(path, {}).status, 401, path)
        page = labs.SOURCE / "crmd/dashboard/page"
        public = {file.name for file in page.iterdir() if self.get(f"/{file.name}", {}).status != 401}
        self.assertEqual(public, {"style.css", "theme.js"}, "only the form for the token needs files without it")
        response = self.get(f"/?token={self.dashboard.token}", {})
        self.assertEqual((response.status, response.headers["Location"]), (303, "./"))
        cookie, *attributes = response.headers["Set-Cookie"].split("; ")
        self.assertEqual(attributes, ["HttpOnly", "SameSite=Lax"])
        self.described("/api/v1/status", headers={"Cookie": cookie})
        self.described("/api/v1/status", 401, headers={"Cookie": cookie + "0"})

    def test_only_the_files_of_the_page_are_served(self):
        page = labs.SOURCE / "crmd/dashboard/page"
        for file in page.iterdir():
            self.assertEqual(self.get(f"/{file.name}").read(), file.read_bytes())
        response = self.get("/")
        self.assertEqual(response.read(), (page / "index.html").read_bytes())
        self.assertIn("default-src 'self'", response.headers["Content-Security-Policy"])
        for path in ("/../schemas/openapi.json", "/%2e%2e/schemas/openapi.json"):
            self.assertEqual(self.get(path).status, 404)

    def test_markup_stays_text(self):
        stream = self.described("/api/v1/events")
        self.node.run("crm_attribute", "--node", "node1", "--name", "note", "--update", MARKUP)
        status = self.await_event(stream, "status", lambda data: "forged" in str(data))
        self.assertIn(MARKUP, [node["attributes"].get("note") for node in status["nodes"]])
        self.assertIn(MARKUP, self.described(EXPLAIN, 404, resource=MARKUP)["error"])
        self.assertIn("' OR 1=1 --", self.described("/api/v1/history", 404, view="events", resource="' OR 1=1 --")["error"])
        self.assertIn("/\ufffd", json.loads(self.get("/%ff").read().decode())["error"])

    def test_events_tell_of_the_history_and_that_the_server_lives(self):
        stream = self.described("/api/v1/events")
        validate(self.await_event(stream, "status"), {"$ref": "status-1.schema.json"})
        self.change("announced")
        self.assertEqual(self.await_event(stream, "history"), {})
        self.assertEqual(self.await_event(stream, "ping"), {})

    def test_connections_are_bounded(self):
        dashboard = self.start()
        streams = [self.get("/api/v1/events", dashboard=dashboard) for _ in range(CONNECTIONS_PER_ADDRESS)]
        with self.assertRaises(ConnectionError):
            self.get("/api/v1/status", dashboard=dashboard)
        for stream in streams:
            stream.close()

        def answers():
            self.change(str(next(changes)))  # the server notices a closed stream when it writes
            try:
                return self.get("/api/v1/status", dashboard=dashboard).status == 200
            except ConnectionError:
                return False
        changes = iter(range(1000))
        labs.wait_until(answers, 30, "the closed connections are free again")

    def test_it_runs_unprivileged_and_ends_with_open_streams(self):
        dashboard = self.start()
        self.assertNotRegex(self.node.run("grep", "-E", "^(Uid|Gid|Groups)", f"/proc/{dashboard.pid}/status").stdout, r"\s0\s")
        self.await_event(self.get("/api/v1/events", dashboard=dashboard), "status")
        self.assertEqual(dashboard.stop(), 0)

    def test_public_metrics_open_nothing_else(self):
        dashboard = self.start("--public-metrics")
        self.assertIn(b"ha_cluster_corosync_quorate 1", self.get("/metrics", {}, dashboard).read())
        self.assertEqual(self.get("/api/v1/status", {}, dashboard).status, 401)

    def test_a_token_file_is_private_and_outlasts_the_server(self):
        file = self.node.directory / "srv/token"
        token = self.start("--token-file=/srv/token").token
        self.assertEqual((file.read_text(), file.stat().st_mode & 0o777), (token + "\n", 0o600))
        self.assertEqual(self.start("--token-file=/srv/token").token, token)
        self.assertNotEqual(token, self.dashboard.token)
        file.write_text("\n")
        self.assertIn("must have 16 to 256", self.refusal("--listen=127.0.0.1:0", "--token-file=/srv/token"))

    def refusal(self, *options):
        """The message of a dashboard that must not start."""
        done = self.node.run("systole", "dashboard", *options, check=False)
        self.assertNotEqual(done.returncode, 0)
        self.assertNotIn("token=", done.stdout)
        return done.stdout

    def test_other_addresses_need_tls_or_a_waiver(self):
        for address in (self.node.address, "0.0.0.0"):
            self.assertIn("needs --tls-cert", self.refusal(f"--listen={address}:9664"))
        self.node.run(f"systole dashboard --listen={self.node.address}:9664 --allow-plain-http >/dev/null 2>&1 &")
        answer = labs.wait_until(lambda: self.lab.http_get(f"{self.node.address}:9664"), 30, "an answer over the network")
        self.assertIn("token", json.loads(answer)["error"])

    def test_tls(self):
        srv = self.node.directory / "srv"
        labs.run("openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=dashboard", "-addext",
                 "subjectAltName=IP:127.0.0.1", "-keyout", srv / "key.pem", "-out", srv / "cert.pem")
        dashboard = self.start("--tls-cert=/srv/cert.pem", "--tls-key=/srv/key.pem")
        self.assertTrue(dashboard.url.startswith("https://"))
        connection = http.client.HTTPSConnection("127.0.0.1", dashboard.port, timeout=30,
                                                 context=ssl.create_default_context(cafile=srv / "cert.pem"))
        self.addCleanup(connection.close)
        connection.request("GET", f"/?token={dashboard.token}")
        self.assertIn("; Secure", connection.getresponse().headers["Set-Cookie"])
        with self.assertRaises((ConnectionError, http.client.BadStatusLine)):
            self.get("/api/v1/status", dashboard=dashboard)
        self.assertIn("matching PEM files", self.refusal("--tls-cert=/srv/cert.pem", "--tls-key=/srv/cert.pem"))


class DashboardOutages(DashboardTest):
    """A dashboard that cannot read the cluster says so, and recovers."""

    def test_the_daemons_take_no_change_from_its_account(self):
        """There are no ACLs, and another member of the group may make the same changes."""
        self.node.run("cp /etc/passwd /srv/passwd && echo systole-dashboard:x:3100:100::/:/bin/false >>/etc/passwd")
        self.addCleanup(self.node.run, "cat /srv/passwd >/etc/passwd")

        def run_as(user, line):
            return self.node.run(f"setpriv --reuid={user} --regid=haclient --clear-groups timeout 60 {line}", check=False)

        self.settle()
        before = self.node.run("cibadmin --query").stdout
        for line in ("cibadmin --query", "stonith_admin --history '*'"):
            self.assertEqual(run_as("systole-dashboard", line).returncode, 0, line)
        harmless = ("crm_attribute --name by-reader --update 1", "attrd_updater --name by-reader --update 1",
                    "crm_resource --refresh --resource web", "stonith_admin --history '*' --cleanup")
        for line in (*harmless, "stonith_admin --fence node2", "stonith_admin --confirm node2",
                     "crm_node --force --remove node2", "systole stop web --yes --allow-interruption"):
            with self.subTest(line):
                self.assertNotIn(run_as("systole-dashboard", line).returncode, (0, 124))
        self.settle()
        self.assertEqual(self.node.run("cibadmin --query").stdout, before)
        for line in harmless:
            self.assertEqual(run_as("nobody", line).returncode, 0, line)
        self.settle()

    def test_access_control_applies_to_its_user(self):
        self.dashboard = self.start("--user=nobody")
        stream = self.described("/api/v1/events")
        self.await_event(stream, "status")
        self.node.run("crm_attribute", "--name", "enable-acl", "--update", "true")
        self.addCleanup(self.node.run, "crm_attribute", "--name", "enable-acl", "--delete")
        self.assertIn("ermission", self.await_event(stream, "unavailable")["error"])
        self.described("/api/v1/status", 503)
        labs.wait_until(lambda: self.get("/api/v1/history").status == 403, 30, "the recorder refuses")
        self.described("/api/v1/history", 403)
        self.node.run("cibadmin", "--modify", "--allow-create", "--scope", "configuration", "--xml-text", ACL)
        self.await_event(stream, "status")
        self.node.run("crm_attribute", "--node", "node1", "--name", "note", "--update", "permitted")
        self.await_event(stream, "status", lambda data: "permitted" in str(data))
        labs.wait_until(lambda: self.get("/api/v1/history").status == 200, 30, "the recorder answers")

    def test_it_outlasts_a_stop_of_the_cluster_on_its_node(self):
        stream = self.described("/api/v1/events")
        self.await_event(stream, "status")
        self.node.run(f"kill {self.node.pids('pacemakerd')[0]}")
        self.assertIn("cannot read the cluster's state", self.await_event(stream, "unavailable")["error"])
        labs.wait_until(lambda: not self.node.pids("pacemakerd"), 60, "pacemakerd has ended")
        for route in ("/api/v1/status", "/api/v1/history", EXPLAIN):
            self.described(route, 503)
        self.assertNotIn(b"ha_cluster_pacemaker_nodes", self.described("/metrics").read())
        self.node.run("setsid pacemakerd >/dev/null 2>&1 &")
        self.await_event(stream, "status")
        self.wait_for_coordinator()
