"""Starts and configures the clusters of the failover benchmark, with any of the cluster managers that it compares."""

import contextlib
import pathlib
import shutil
import tempfile
import xml.etree.ElementTree as ET

from tests.bench import comparison
from tests.harness import cluster
from tests.harness import lab as labs
from tests.system.cluster import bench, demo

PACEMAKER = "Pacemaker"


def status_of(node):
    """The XML of crm_mon, or None while the node does not answer."""
    done = node.run("crm_mon", "--output-as=xml", check=False)
    return ET.fromstring(done.stdout) if done.returncode == 0 else None


def wait_for_members(lab):
    """Waits until every node sees all nodes online under a DC."""
    def sees_all(node):
        status = status_of(node) if bench.has_coordinator(node) else None
        return status is not None and len(status.findall("nodes/node[@online='true'][@pending='false']")) == len(lab.nodes)
    labs.wait_until(lambda: all(sees_all(node) for node in lab.nodes), 180, "all nodes are online", 0.5)


def settle(node):
    """Waits until the cluster has nothing left to do."""
    node.run("crm_resource", "--wait", timeout=900)


def configure(lab, resources, constraints="", options=()):
    """Replaces the configuration and waits until it is in effect."""
    node = lab.nodes[0]
    text = cluster.configuration(resources, constraints, options, len(lab.nodes))
    (node.directory / "srv" / "bench.xml").write_text(text)
    node.run("cibadmin", "--replace", "--scope", "configuration", "--xml-file", "/srv/bench.xml")
    settle(node)


@contextlib.contextmanager
def running_cluster(args, side, lab_class=labs.Lab, **options):
    """A lab that runs Systole, the baseline or Debian's Pacemaker. All use the same fence agent."""
    with tempfile.TemporaryDirectory() as reference:
        programs = pathlib.Path(reference) / "usr/sbin"
        programs.mkdir(parents=True)
        shutil.copy(args.stage / "usr/sbin/fence_netns", programs)
        with lab_class(args.lab, comparison.stages(args).get(side, reference), **options) as lab:
            demo.prepare_web_pages(lab)
            lab.start()
            wait_for_members(lab)
            yield lab
