"""The runner of the long tests, with stages of its own in a copy of ./dev."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
STAGES = """
long_a_good() { # passes
    echo ran >>count
    echo "test_x ... skipped 'needs Btrfs and mkfs.btrfs'"
    echo "OK (skipped=1)"
}
long_bad() { # fails in the middle, until it is fixed
    test -e fixed
    true
}
long_skipping() { # skips a test
    test -e fixed || echo "test_y ... skipped 'no reason'"
}
"""


@unittest.skipUnless(os.geteuid() == 0, "the long tests need root")
class LongRunner(unittest.TestCase):
    """Checks the results, and what --resume repeats."""

    def setUp(self):
        self.root = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.root)
        shutil.copy(ROOT / "dev", self.root)
        stages = shutil.copytree(ROOT / "tests/harness/long", self.root / "tests/harness/long") / "stages.sh"
        stages.write_text(stages.read_text().partition("\nlong_")[0] + STAGES)
        (self.root / ".gitignore").write_text("build\ncount\nfixed\n")
        subprocess.run(["git", "init", "--quiet", self.root], check=True)

    def results(self, status, *words):
        """The last word of each row of the summary."""
        done = subprocess.run([self.root / "dev", "long", *words], capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return [line.split()[-1] for line in done.stdout.splitlines()[-3:]]

    def test_failures_and_unexpected_skips_are_repeated(self):
        self.assertEqual(self.results(1), ["passed", "failed", "failed"])
        (self.root / "fixed").touch()
        self.assertEqual(self.results(1, "--summary"), ["passed", "failed", "failed"])
        self.assertEqual(self.results(0, "--resume"), ["passed"] * 3)
        self.assertEqual((self.root / "count").read_text(), "ran\n")

    def test_a_pass_counts_only_for_the_same_product(self):
        self.results(0, "a-good")
        (self.root / "tests/new_test.py").touch()
        self.assertEqual(self.results(0, "--summary", "a-good")[0], "passed")
        (self.root / "daemon.cc").touch()
        self.assertEqual(self.results(1, "--summary", "a-good")[0], "product")
        self.assertEqual(self.results(0, "--resume", "a-good")[0], "passed")
        self.assertEqual((self.root / "count").read_text(), "ran\n" * 2)

    def test_a_stage_runs_alone(self):
        self.assertEqual(self.results(0, "a-good"), ["passed", "run", "run"])
        self.assertEqual(self.results(1, "unknown"), [])
