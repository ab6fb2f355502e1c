"""What the tests of `systole agent` and of the command agents share."""

import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[4]
BUILD = pathlib.Path(os.environ.get("SYSTOLE_BUILD", ROOT / "build/release"))
SYSTOLE = BUILD / "bin/systole"


def run(*words, **options):
    """Runs a program and captures its output."""
    return subprocess.run([str(word) for word in words], capture_output=True, text=True, check=False, **options)


def rules(report, verdict):
    """The names of the rules that have a check with this verdict."""
    return {check["rule"] for check in report["checks"] if check["verdict"] == verdict}


class KitTest(unittest.TestCase):
    """Gives each test a folder, which also holds the agents' state."""

    def setUp(self):
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="agent-kit-"))
        self.addCleanup(shutil.rmtree, self.folder)
        self.folder.chmod(0o755)
        self.environment = dict(os.environ, HA_RSCTMP=str(self.folder))

    def command(self, agent, *words):
        """The command line that tests an agent."""
        return [SYSTOLE, "agent", "test", agent, "--env", f"HA_RSCTMP={self.folder}", "--settle=200ms", *words]

    def processes(self):
        """The processes that agents of this test have started."""
        found = []
        for file in pathlib.Path("/proc").glob("[0-9]*/environ"):
            try:
                if f"HA_RSCTMP={self.folder}\0".encode() in file.read_bytes():
                    found.append(file.parent.name)
            except OSError:
                continue
        return found

    def report(self, agent, *words, code=0, prefix=()):
        """Tests an agent, checks the exit status and that nothing is left running, and returns the report."""
        done = run(*prefix, *self.command(agent, "--output-as=json", *words))
        self.assertTrue(done.stdout, done.stderr)
        report = json.loads(done.stdout)
        self.assertEqual(done.returncode, code, [check for check in report["checks"] if check["verdict"] == "failed"])
        self.assertEqual(self.processes(), [])
        return report

    def ocf_tester_complaints(self, agent, *parameters):
        """The failures that Debian's ocf-tester reports."""
        options = [word for parameter in parameters for word in ("-o", parameter)]
        # The copy can be reached by the user nobody, wherever the checkout is.
        copy = shutil.copy(agent, self.folder / "copy")
        done = run("/usr/sbin/ocf-tester", "-n", "r1", *options, copy, env=dict(self.environment, HA_SBIN_DIR="/nonexistent"))
        self.assertRegex(done.stdout + done.stderr, "passed all tests|Tests failed")
        return re.findall(r"^\* rc=\d+: (.*)", done.stdout, re.M)

    def assert_passes_ocf_tester(self, agent, *parameters):
        """For an OCF 1.1 agent. ocf-tester knows only the DTD of OCF 1.0, so it rejects the metadata."""
        complaints = self.ocf_tester_complaints(agent, *parameters)
        self.assertEqual([each for each in complaints if "ra-api-1.dtd" not in each], [])
