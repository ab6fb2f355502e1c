"""Cluster tests in which an operator starts and stops Corosync and the cluster manager on each node."""

import os
import pathlib
import xml.etree.ElementTree as ET
from collections.abc import Callable, Iterable
from typing import ClassVar, TypeVar

from tests.harness import lab as labs
from tests.harness.cluster import SETTLE_SECONDS, ClusterTest, configuration, dummy

Value = TypeVar("Value")

# Runs /srv/before-manager first, which may wait, start other daemons or set variables.
MANAGER = """#!/bin/sh
while [ -e /srv/manager-held ]; do sleep 0.1; done
[ ! -e /srv/before-manager ] || . /srv/before-manager
exec pacemakerd
"""
ALERT_AGENT = '#!/bin/sh\necho "$CRM_alert_kind $CRM_alert_task $CRM_alert_node" >>/srv/alerts.log\n'
ALERTS = '<alerts><alert id="log" path="/srv/alert"/></alerts>'
# A fenced node stays off until the test boots it.
OPTIONS = (("stonith-action", "off"), ("dc-deadtime", "2s"))


class OperatedNode(labs.Node):
    """A node with the commands that an operator has."""

    stage: str | None = None  # an installed tree that replaces the lab's from the next boot on
    corosync_tunables = ""  # replaces the lab's GLIBC_TUNABLES for Corosync from the next boot on

    def programs(self) -> dict[str, str]:
        return {**super().programs(), **({"LAB_COROSYNC_TUNABLES": self.corosync_tunables} if self.corosync_tunables else {}),
                **({"LAB_STAGE": str(self.stage)} if self.stage else {})}

    def boot(self, manager: bool = True) -> None:
        """Powers the node on. Without `manager`, only Corosync starts until start_manager()."""
        self.install("manager", MANAGER)
        self.install("alert", ALERT_AGENT)
        alerts = self.directory / "srv/alerts.log"
        alerts.touch()
        alerts.chmod(0o666)
        (self.directory / "srv/manager-held").touch()
        if manager:
            self.start_manager()
        self.start()
        labs.wait_until(lambda: self.succeeds("test -e /run/power/socket && corosync-cmapctl -g runtime.config.totem.token"),
                        SETTLE_SECONDS, f"Corosync runs on {self.name}")

    def start_manager(self) -> None:
        """Lets the manager start on a node that was booted without it."""
        (self.directory / "srv/manager-held").unlink()

    def stop_manager(self) -> None:
        """Stops the node's services and the manager; Corosync keeps running."""
        self.run("pacemakerd", "--shutdown")
        labs.wait_until(lambda: not self.pids("pacemakerd"), SETTLE_SECONDS, f"the manager of {self.name} has exited")

    def shut_down(self) -> None:
        """Stops the manager and powers the node off."""
        self.stop_manager()
        self.kill()

    def kill_controller(self) -> None:
        """Kills the controller and waits until its successor is in the cluster."""
        joined = self.log().count("is part of the cluster")
        self.run("sh", "-c", f"kill -9 {self.pids('pacemaker-controld')[0]}")
        labs.wait_until(lambda: self.log().count("is part of the cluster") > joined, SETTLE_SECONDS,
                        f"the controller of {self.name} is back")

    def add(self, resource: str) -> str:
        """Adds a Dummy resource and returns what cibadmin printed."""
        return self.run("cibadmin", "--create", "--scope", "resources", "--xml-text", dummy(resource)).stdout

    def resources(self) -> set[str]:
        """The ids of the resources in this node's configuration, without the fence device."""
        section = ET.fromstring(self.run("cibadmin", "--query", "--scope", "resources").stdout)
        return {resource.attrib["id"] for resource in section} - {"fencing"}

    def conflict_files(self) -> list[pathlib.Path]:
        """The conflict files on the node's disk, as paths of the host."""
        return sorted(pathlib.Path(self.directory, "var-lib-pacemaker/cib").glob("conflict-*"))

    def alerts(self) -> list[str]:
        """Lines "KIND TASK NODE" of the alerts that this node has sent."""
        return (self.directory / "srv/alerts.log").read_text().splitlines()


class OperatedLab(labs.Lab):
    """A lab of OperatedNodes."""

    node_class = OperatedNode
    nodes: list[OperatedNode]


class OperatedTest(ClusterTest):
    """Each test gets a new lab whose nodes are off."""

    lab: ClassVar[OperatedLab]
    form_seconds = SETTLE_SECONDS

    @classmethod
    def setUpClass(cls) -> None:
        pass

    def setUp(self) -> None:
        lab = OperatedLab(os.environ.get("LAB_NAME", "test"), os.environ["LAB_STAGE"], manager="/srv/manager", **self.lab_options)
        type(self).lab = lab
        # Not a cleanup, which would remove the logs before a failure is shown.
        self.addClassCleanup(lab.destroy)
        lab.create()

    def form(self, resources: str = dummy("service"), constraints: str = "") -> None:
        """Boots all nodes and loads a configuration."""
        for node in self.lab.nodes:
            node.boot()
        self.wait_for_coordinator()
        text = configuration(resources, constraints, OPTIONS, count=len(self.lab.nodes))
        self.load(text.replace("</configuration>", ALERTS + "</configuration>"))
        self.settle()
        self.wait_for_replicas()

    def until(self, condition: Callable[[], Value], what: str) -> Value:
        """Waits for `condition` and returns its value."""
        return labs.wait_until(condition, SETTLE_SECONDS, what, 0.1)

    def node_status(self, name: str, seen_by: labs.Node) -> dict[str, str]:
        """The attributes that crm_mon on `seen_by` shows of a node; empty while it has no answer."""
        state = self.monitor(seen_by)
        found = None if state is None else state.find(f"nodes/node[@name='{name}']")
        return {} if found is None else found.attrib

    def warnings(self, seen_by: labs.Node) -> list[tuple[str, str | None]]:
        """The configuration warnings of crm_mon, as pairs of kind and node."""
        return [(entry.tag, entry.get("node")) for entry in self.monitor(seen_by).findall("configuration_warnings/*")]

    def assert_nothing_lost(self, resources: Iterable[str]) -> None:
        """All nodes are on and have exactly these resources, and there is no conflict."""
        for node in self.lab.nodes:
            self.assertTrue(node.is_on(), f"{node.name} was fenced")
            self.assertEqual(node.resources(), set(resources), node.name)
            self.assertEqual(node.conflict_files(), [], node.name)
