"""The runner of the long tests, with stages of its own in a copy of ./dev."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path
from unittest import mock

ROOT = Path(__file__).resolve().parents[2]
RANDOM_STAGES = """
long_range() { # tries several seeds
    go_on try_new_seeds sh range "$(first_seed)"
}
long_whole() { # tries one seed, and prints no replay
    go_on try_new_seeds sh seed "$(first_seed)"
}
"""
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

    def test_a_failed_seed_is_replayed_until_it_is_fixed(self):
        stages = self.root / "tests/harness/long/stages.sh"
        stages.write_text(stages.read_text() + RANDOM_STAGES)
        listed = stages.with_name("failed_seeds.txt")
        listed.write_text("# a comment\n")
        (self.root / "seed").write_text('[ "$1" != 7 ] || [ -e fixed ]\n')
        (self.root / "range").write_text('sh seed "$1" || { echo "  replay: sh seed $1 --verbose"; exit 1; }\n')
        for stage in ("range", "whole"):
            for seed, status in (("6", 0), ("7", 1), ("7", 1), ("8", 1)):
                with self.subTest(stage=stage, seed=seed), mock.patch.dict(os.environ, SYSTOLE_FIRST_SEED=seed):
                    self.results(status, stage)
        self.assertEqual(listed.read_text(), "# a comment\nrange sh seed 7\nwhole sh seed 7\n")
        (self.root / "fixed").touch()
        with mock.patch.dict(os.environ, SYSTOLE_FIRST_SEED="8"):
            self.results(0, "range", "whole")
