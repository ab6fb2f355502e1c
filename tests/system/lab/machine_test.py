"""What the tests on machines share: a cluster of two that has formed, configurations, and clients that write."""

import os
import sys
import threading

from tests.harness import cluster
from tests.harness import lab as labs
from tests.harness.uml import image, machines

ADDRESS = "10.99.0.100"
SECONDS = 300
ACTIONS = ("start", "stop", "promote", "demote", "notify")


def primitive(name, agent, roles=("Started",), **parameters):
    """XML of a primitive that is monitored in each of its roles."""
    standard, provider, kind = agent.split(":")
    pairs = "".join(f'<nvpair id="{name}-{key}" name="{key}" value="{value}"/>' for key, value in parameters.items())
    operations = "".join(f'<op id="{name}-{action}" name="{action}" interval="0" timeout="120s"/>' for action in ACTIONS)
    operations += "".join(f'<op id="{name}-{role}" name="monitor" interval="{20 + number}s" role="{role}" timeout="60s"/>'
                          for number, role in enumerate(roles))
    return (f'<primitive id="{name}" class="{standard}" provider="{provider}" type="{kind}">'
            f'<instance_attributes id="{name}-parameters">{pairs}</instance_attributes>'
            f'<operations>{operations}</operations></primitive>')


def clone(name, content, **options):
    pairs = "".join(f'<nvpair id="{name}-{key}" name="{key}" value="{value}"/>' for key, value in options.items())
    return f'<clone id="{name}"><meta_attributes id="{name}-meta">{pairs}</meta_attributes>{content}</clone>'


class MachineTest(cluster.ClusterTest):
    """Base of the tests: two machines for each class."""

    form_seconds = SECONDS
    servers = 0  # machines beside the cluster
    quorum = None  # the quorum options of corosync.conf, instead of the lab's

    @classmethod
    def make_lab(cls):
        made = image.of_this_run()
        # Corosync keeps quiet for longer with a long token, and leaves more of a slow machine to the others.
        return machines.Machines(os.environ["LAB_NAME"], made.kernel, made.disk, count=2, token=10000,
                                 stage=os.environ.get("LAB_STAGE") or None, servers=cls.servers, quorum=cls.quorum)

    @classmethod
    def configure(cls, resources, constraints, **options):
        cls.load(cluster.configuration(resources, constraints, options.items(), len(cls.lab.nodes)))

    @staticmethod
    def wait(condition, what):
        return labs.wait_until(condition, SECONDS, what, 0.5)

    @classmethod
    def monitor(cls, node=None):
        """As in other tests, but a machine that runs may not have booted."""
        answers = (super(MachineTest, cls).monitor(each) for each in ([node] if node else cls.running()))
        return next((answer for answer in answers if answer is not None), None)

    @classmethod
    def wait_active(cls, resource, *nodes):
        """Waits until the resource runs on these machines and nothing is left to do."""
        names = [node.name for node in nodes]
        cls.wait(lambda: cls.where(resource) == names and nodes[0].run("crm_resource", "--wait", check=False).returncode == 0
                 and cls.where(resource) == names, f"{resource} is active on {' '.join(names)}")

    def cut_power(self, node):
        """Cuts the power, and waits until the other machine has made sure of that."""
        self.expect_fencing(node, node.kill)

    def expect_fencing(self, node, cause):
        """Calls `cause`, after which the other machine must fence this one, and waits for that."""
        other = next(each for each in self.lab.nodes if each is not node)
        before = len(self.fence_events(node.name, other))
        cause()
        self.wait(lambda: len(self.fence_events(node.name, other)) > before, f"{node.name} is fenced")


class Writer(threading.Thread):
    """A client that has a machine write numbers into a file of /data, and knows which of them it was told are on the disk."""

    def __init__(self, lab, address, path):
        super().__init__(daemon=True)
        self.command = ["ip", "netns", "exec", lab.switch, sys.executable, str(labs.HERE / "node_shell"), address]
        self.path = path
        self.acknowledged = []
        self.ended = False
        self.start()

    def run(self):
        number = 0
        while not self.ended:
            number += 1
            # Below the mount point lies the machine's own disk.
            script = f"mountpoint -q /data && echo {number} >>{self.path} && sync {self.path}"
            if labs.run(*self.command, "sh", "-c", script, check=False, timeout=SECONDS).returncode == 0:
                self.acknowledged.append(number)

    def stop(self):
        self.ended = True
        self.join()

    def lost(self, machine):
        """The numbers that the client was told are on the disk, and that the file does not have as a machine reads it."""
        written = set(machine.run("cat", self.path).stdout.split())
        return [number for number in self.acknowledged if str(number) not in written]
