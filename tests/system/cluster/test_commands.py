"""Every command of systole against every source of facts, and against the usual mistakes."""

import json
import re
import shlex
import subprocess
from typing import ClassVar

from tests.harness import history
from tests.harness import lab as labs
from tests.harness.cluster import ClusterTest, configuration, dummy

# What a command needs in order to run. A command without a row gets no arguments.
ARGUMENTS = {
    "explain": "web",
    "plan": "--standby node2",
    "apply": "--yes /srv/cib.xml",
    "dashboard": "--listen 127.0.0.1:0 --user nobody",
    "agent": "test ocf:heartbeat:Dummy",
    "import": "ldirectord /srv/ldirectord.cf",
}
# They need a change to make, or other machines. test_verbs.py, tests/system/package and tests/system/lab have them.
CHANGING = {"cluster", "fence", "service", "config", "files", "sync", "move", "drain", "resume", "start", "stop", "restart",
            "cleanup", "maintenance", "undo", "set", "unset", "mirror", "alert", "backup", "restore", "drill",
            "emergency"}
NEED_A_NODE = {"claims", "history", "fence-test"}
# They work while no cluster answers. The dashboard then shows the error.
NEED_NO_CLUSTER = {"history", "dashboard", "agent", "import"}
# Released with this exit code for every error.
ALWAYS_ONE = {"plan", "apply"}

REMOTE = "CIB_server=node1 CIB_port=4321 CIB_user=hacluster CIB_passwd=secret"
SET_PASSWORD = """touch /srv/shadow && chmod --reference /etc/shadow /srv/shadow && chgrp --reference /etc/shadow /srv/shadow
echo "hacluster:$(openssl passwd -6 secret):19000:0:99999:7:::" >/srv/shadow
mount --bind /srv/shadow /etc/shadow"""
LDIRECTORD = "virtual=192.0.2.1:80\n    real=192.0.2.11:80 gate\n    checktype=connect\n"
# Stops a server as soon as it has printed its address.
SERVE = "rm -f /tmp/url; {} >/tmp/url & while [ ! -s /tmp/url ] && kill -0 $! 2>&-; do sleep 0.02; done; kill $! 2>&-; wait $!"


class CommandsTest(ClusterTest):
    """The commands come from `systole --help`, and their options from their own help."""

    lab_options = {"count": 2}
    options: ClassVar[dict[str, dict[str, str]]]
    past: ClassVar[str]

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        server, node = cls.lab.nodes
        cls.load(configuration(dummy("web"), count=2))
        server.run(SET_PASSWORD)
        server.run("cibadmin --modify --xml-text '<cib remote-tls-port=\"4321\"/>' && cibadmin --bump")
        cls.settle()
        cls.wait_for_replicas()
        node.run("cibadmin --query >/srv/cib.xml")
        node.install("ldirectord.cf", LDIRECTORD)
        cls.past = history.now(node)
        for what in (f"systole explain web --at {cls.past}", f"{REMOTE} cibadmin --query"):
            labs.wait_until(lambda words=what: node.run(words, check=False).returncode == 0, 30, what)  # type: ignore[misc]
        names = re.findall(r"^  ([a-z][\w-]*) {2,}\S", node.run("systole --help").stdout, re.M)
        option = re.compile(r"^  (?:-., )?(--[\w-]+)=?(\S*)", re.M)
        cls.options = {name: dict(option.findall(node.run(f"systole {name} --help-all").stdout))
                       for name in names if name not in CHANGING}

    def call(self, name: str, words: str = "", prefix: str = "") -> subprocess.CompletedProcess[str]:
        """Runs a command on the second node."""
        # A whole test of an agent takes seconds, so `agent` only lists its rules unless an option is to be refused.
        arguments = "rules" if name == "agent" and not words else ARGUMENTS.get(name, "")
        line = f"{prefix} systole {name} {arguments} {words} 2>/srv/stderr"
        node = self.lab.nodes[1]
        done: subprocess.CompletedProcess[str] = node.run(SERVE.format(line) if name == "dashboard" else line, check=False)
        done.stderr = (node.directory / "srv/stderr").read_text()
        return done

    def assert_works(self, done: subprocess.CompletedProcess[str], name: str) -> None:
        """The command gave a verdict."""
        self.assertLess(done.returncode, 64, f"{done.stderr}Does {name} need a row in ARGUMENTS?")
        self.assertNotIn(f"systole {name}: ", done.stderr)

    def assert_fails(self, done: subprocess.CompletedProcess[str], name: str, code: int, message: str) -> None:
        """The command printed only an error, with its name in front."""
        self.assertEqual((done.returncode, done.stdout), (1 if name in ALWAYS_ONE else code, ""), done.stderr)
        self.assertRegex(done.stderr, f"^systole {name}: .*{message}")

    def test_every_source(self) -> None:
        """A command reads a source, or refuses it as incorrect usage."""
        self.assertLessEqual(set(ARGUMENTS) | NEED_A_NODE, set(self.options))
        for name, options in self.options.items():
            with self.subTest(name, source="local"):
                self.assert_works(self.call(name), name)
            with self.subTest(name, source="remote"):
                done = self.call(name, prefix=REMOTE)
                if name in NEED_A_NODE:
                    self.assert_fails(done, name, 64, "CIB_port is set, but .* only on a node of the cluster")
                else:
                    self.assert_works(done, name)
            for option, value in (("--xml-file", "/srv/cib.xml"), ("--at", self.past)):
                with self.subTest(name, source=option):
                    done = self.call(name, f"{option} {value}")
                    if option in options:
                        self.assert_works(done, name)
                    else:
                        self.assert_fails(done, name, 64, f"Unknown option {option}")

    def test_every_mistake(self) -> None:
        """A bad duration or time, a missing file, and a cluster that does not answer."""
        for name, options in self.options.items():
            for option, kind in options.items():
                with self.subTest(name, option=option):
                    if kind == "DURATION":
                        self.assert_fails(self.call(name, f"{option} 1m30"), name, 64, f"{option} takes a duration .*'1m30'")
                    elif kind == "TIME":
                        self.assert_fails(self.call(name, f"{option} 1m30"), name, 64, "'1m30' is not a time")
                    elif kind == "FILE" and not option.startswith(("--tls-", "--token-")):
                        self.assert_fails(self.call(name, f"{option} /srv/missing"), name, 105, "/srv/missing.*No such file")
            # The daemons' sockets are not visible in another network namespace.
            for prefix in ("unshare --net", REMOTE.replace("4321", "4322")):
                with self.subTest(name, unreachable=prefix):
                    if name not in NEED_NO_CLUSTER and not (name in NEED_A_NODE and "CIB_port" in prefix):
                        self.assert_fails(self.call(name, prefix=prefix), name, 102, "could not reach the cluster: .*\nCheck ")

    def test_remote_cib_gets_no_facts_of_this_machine(self) -> None:
        """The client runs Corosync and a recorder of its own, as a node of another cluster would."""
        def report(name: str, prefix: str) -> history.Json:
            return dict(json.loads(self.call(name, "--output-as=json", prefix).stdout))

        self.assertNotIn("(assumed)", report("what-if", "")["quorum"])
        self.assertIn("(assumed)", report("what-if", REMOTE)["quorum"])
        gap = "Corosync's settings: give --corosync-conf FILE."
        self.assertNotIn(gap, report("check", "")["not_checked"])
        self.assertIn(gap, report("check", REMOTE)["not_checked"])
        for name, words in (("status", f"--at {shlex.quote(self.past)}"), ("plan", "--revert 0.5.0")):
            self.assert_fails(self.call(name, words, REMOTE), name, 64, "CIB_port is set, but the history")
