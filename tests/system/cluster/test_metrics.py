"""/metrics of `systole dashboard`, beside Debian's ha_cluster_exporter and scraped by Debian's Prometheus."""

import json
import socket
import subprocess
import urllib.parse
import urllib.request

from tests.harness import lab as labs
from tests.harness.cluster import SETTLE_SECONDS, dummy
from tests.harness.operated import OperatedTest
from tests.system.cluster.node_dashboard import NodeDashboard

RESOURCES = (
    dummy("service") + dummy("disabled", meta=[("target-role", "Stopped")]) +
    f'<group id="pair">{dummy("first", meta=[("migration-threshold", "3")])}{dummy("second")}</group>'
    f'<clone id="everywhere">{dummy("copy", "ocf:pacemaker:Dummy")}</clone>'
    f'<clone id="groups"><group id="cloned">{dummy("member", "ocf:pacemaker:Dummy")}</group></clone>'
    '<clone id="roles"><meta_attributes id="roles-meta"><nvpair id="roles-promotable" name="promotable" value="true"/>'
    '</meta_attributes><primitive id="stateful" class="ocf" provider="pacemaker" type="Stateful"/></clone>')
CONSTRAINTS = """
<rsc_location id="prefer" rsc="service" node="node3" score="100"/>
<rsc_location id="pin" rsc="pair" node="node1" score="INFINITY"/>
<rsc_location id="plus" rsc="disabled" node="node1" score="+INFINITY"/>
<rsc_location id="ban" rsc="roles" node="node3" role="Promoted" score="-INFINITY"/>
<rsc_location id="ruled" rsc="pair"><rule id="rule" score="5">
  <expression id="expression" attribute="#uname" operation="eq" value="node2"/></rule></rsc_location>"""
AWKWARD = 'a"} 1\\n\n<é>\\'
SHARED = ("ha_cluster_pacemaker_", "ha_cluster_corosync_")
EXPORTER = "127.0.0.1:9665"  # in the node's network namespace


def samples(text):
    """The values of a scrape by series. Labels are compared as text: both programs sort them."""
    lines = (line.rpartition(" ") for line in text.split("\n") if line and not line.startswith("#"))
    return {series: float(value) for series, _, value in lines}


def shared(text):
    """The samples that the exporter has too."""
    return {series: value for series, value in samples(text).items() if series.startswith(SHARED)}


def get(url):
    """The body of a response from the host's loopback address."""
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url, timeout=30) as response:
        return response.read().decode()


class Prometheus:
    """A Prometheus on the host that scrapes one dashboard with its token, and evaluates the installed rules."""

    def __init__(self, lab, dashboard):
        folder = lab.directory / "prometheus"
        folder.mkdir()
        (folder / "config.yml").write_text(json.dumps({
            "global": {"scrape_interval": "1s", "evaluation_interval": "1s"},
            "rule_files": [str(lab.stage / "usr/share/systole/prometheus/alerts.yml")],
            "scrape_configs": [{"job_name": "lab", "authorization": {"credentials": dashboard.token},
                                "static_configs": [{"targets": [f"127.0.0.1:{dashboard.port}"]}]}]}))
        with socket.create_server(("127.0.0.1", 0)) as free:
            self.address = f"127.0.0.1:{free.getsockname()[1]}"
        with open(folder / "log", "wb") as log:
            self.process = subprocess.Popen(  # pylint: disable=consider-using-with
                ["prometheus", f"--config.file={folder}/config.yml", f"--storage.tsdb.path={folder}/data",
                 f"--web.listen-address={self.address}"], stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def query(self, expression):
        """The labels of the series that an expression returns; none while Prometheus starts."""
        try:
            answer = get(f"http://{self.address}/api/v1/query?{urllib.parse.urlencode({'query': expression})}")
        except OSError:
            return []
        return [series["metric"] for series in json.loads(answer)["data"]["result"]]

    def stop(self):
        """Ends the process."""
        self.process.kill()
        self.process.wait()


class MetricsTest(OperatedTest):
    """The dashboard and the exporter run on node1."""

    def start(self, resources, constraints=""):
        """Forms the cluster, and starts both programs."""
        self.form(resources, constraints)
        node = self.lab.nodes[0]
        node.run(f"setsid ha_cluster_exporter --web.listen-address={EXPORTER} >/srv/exporter.log 2>&1 </dev/null &")
        return node, NodeDashboard(node, "--public-metrics")

    def expect(self, dashboard, wanted):
        """Waits until these series have these values; None stands for a missing series."""
        def differences():
            found = samples(get(f"http://127.0.0.1:{dashboard.port}/metrics"))
            return {series: found.get(series) for series, value in wanted.items() if found.get(series) != value}

        labs.wait_until(lambda: not differences(), SETTLE_SECONDS, lambda: f"/metrics has {wanted}, not {differences()}", 0.2)

    def assert_like_exporter(self, dashboard):
        """The shared series become equal, and promtool accepts the scrape. Returns its samples."""
        texts = {}

        def differences():
            texts["exporter"] = dashboard.node.run("curl", "-s", f"http://{EXPORTER}/metrics", check=False).stdout
            texts["ours"] = get(f"http://127.0.0.1:{dashboard.port}/metrics")
            # Debian 12's exporter lacks this series.
            theirs = {"ha_cluster_pacemaker_maintenance_mode_enabled": 0, **shared(texts["exporter"])}
            return sorted(theirs.items() ^ shared(texts["ours"]).items())

        labs.wait_until(lambda: not differences(), SETTLE_SECONDS, lambda: f"no series differ: {differences()}", 0.5)
        self.assertEqual(len({series.partition("{")[0] for series in shared(texts["ours"])}), 13, texts["ours"])
        checked = subprocess.run(["promtool", "check", "metrics"], input=texts["ours"], text=True,
                                 capture_output=True, check=False)
        self.assertEqual(checked.returncode, 0, checked.stdout + checked.stderr)
        return samples(texts["ours"])

    def assert_grafana_has_data(self, prometheus):
        """Each query of the installed Grafana dashboard returns a series, with Grafana's variables replaced."""
        board = json.loads((self.lab.stage / "usr/share/systole/prometheus/grafana-dashboard.json").read_text())
        queries = [target["expr"] for panel in board["panels"] for target in panel["targets"]]
        queries += [each["query"].removeprefix("label_values(").rpartition(",")[0]
                    for each in board["templating"]["list"] if each["type"] == "query"]
        for name, value in (("$job", "lab"), ("$cluster", ".*"), ("$__rate_interval", "10m"), ("$__range", "10m")):
            queries = [query.replace(name, value) for query in queries]

        def empty():
            return [query for query in queries if not prometheus.query(query)]
        labs.wait_until(lambda: not empty(), SETTLE_SECONDS, lambda: f"these queries return data: {empty()}", 0.5)

    def test_failover(self):
        """node3 dies with a service, and then a resource fails on node1."""
        node, dashboard = self.start(RESOURCES, CONSTRAINTS)
        private = NodeDashboard(node)
        prometheus = Prometheus(self.lab, private)
        self.addCleanup(prometheus.stop)
        node.run("crm_attribute", "--node", "node2", "--name", "awkward", "--update", AWKWARD)
        self.wait_where("service", ["node3"])
        self.expect(dashboard, {'systole_health{state="healthy"}': 1, "systole_history_up": 1,
                                'systole_corosync_link_up{link="0",peer="node3"}': 1,
                                'systole_resource_active{node="node3",resource="member",role="started"}': 1,
                                'systole_configuration_conflicts{node="node1"}': 0})
        self.assertEqual(self.assert_like_exporter(dashboard)["systole_failover_seconds_count"], 0)
        found = self.until(lambda: prometheus.query('ha_cluster_pacemaker_node_attributes{name="awkward"}'),
                           "Prometheus has scraped the attribute")
        self.assertEqual(found[0]["value"], AWKWARD)

        node.run("systole", "fence-test", "node2")
        self.lab.node("node3").kill()
        self.wait_for_move("service", ["node1", "node2"])
        self.settle()
        self.expect(dashboard, {"systole_failover_seconds_count": 1, 'systole_health{state="degraded"}': 1,
                                'systole_fencing_total{action="off",outcome="succeeded"}': 1,
                                'systole_corosync_link_up{link="0",peer="node3"}': 0,
                                'systole_problem{health="degraded",kind="node_offline",node="node3",resource=""}': 1})
        after = self.assert_like_exporter(dashboard)
        phases = [after[f'systole_failover_phase_seconds_sum{{phase="{phase}"}}']
                  for phase in ("detect", "decide", "fence", "start")]
        self.assertGreater(sum(phases), 0)
        self.assertAlmostEqual(sum(phases), after["systole_failover_seconds_sum"])
        self.assertGreater(after["systole_planning_duration_seconds_count"], 0)
        self.until(lambda: prometheus.query('ALERTS{alertname="SystoleFailover",alertstate="firing"}'), "the alert fires")

        node.run("rm /run/resource-agents/Dummy-first.state")
        self.expect(dashboard, {'ha_cluster_pacemaker_fail_count{node="node1",resource="first"}': 1,
                                'systole_operation_failures_total{operation="monitor"}': 1})
        self.settle()
        self.assert_like_exporter(dashboard)
        self.assert_grafana_has_data(prometheus)
        node.run("crm_attribute", "--node", "node2", "--name", "ipmi_password", "--update", "hunter2")
        self.expect(dashboard, {'ha_cluster_pacemaker_node_attributes{name="ipmi_password",node="node2",value="****"}': 1})

    def test_faults(self):
        """A second link fails, and then the sources of the metrics stop."""
        node, dashboard = self.start(dummy("service"))
        for member in self.lab.nodes:
            member.run(f"ip address add 10.99.1.{member.number}/24 dev eth0")
            conf = self.lab.corosync_conf()
            for other in self.lab.nodes:
                conf = conf.replace(f"nodeid: {other.number}\n", f"nodeid: {other.number}\nring1_addr: 10.99.1.{other.number}\n")
            (member.directory / "etc-corosync/corosync.conf").write_text(conf)
        node.run("corosync-cfgtool -R")
        link = 'systole_corosync_link_up{link="1",peer="node2"}'
        self.expect(dashboard, {link: 1, "ha_cluster_corosync_ring_errors": 0})
        self.lab.node("node2").run("ip address del 10.99.1.2/24 dev eth0")
        self.expect(dashboard, {link: 0, "ha_cluster_corosync_ring_errors": 1,
                                'systole_problem{health="degraded",kind="link_down",node="node2",resource=""}': 1})

        node.stop_manager()
        corosync = 'ha_cluster_scrape_success{collector="corosync"}'
        self.expect(dashboard, {'ha_cluster_scrape_success{collector="pacemaker"}': 0, corosync: 1, "systole_history_up": 0,
                                "ha_cluster_pacemaker_stonith_enabled": None, "systole_failover_seconds_count": 0})
        pid = node.pids("corosync")[0]
        node.run(f"kill -STOP {pid}")
        self.expect(dashboard, {corosync: 0, "ha_cluster_corosync_quorate": None})
        node.run(f"kill -CONT {pid}")
        self.expect(dashboard, {corosync: 1})
        self.assertEqual(dashboard.stop(), 0)
