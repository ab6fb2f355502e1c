"""The manual's links work, and the README repeats only figures that were measured."""

import re
import tempfile
import unittest
from pathlib import Path

from tests.lint import manual

ROOT = Path(__file__).resolve().parents[2]


class Manual(unittest.TestCase):
    """Checks the project's manual, and the check itself."""

    def test_all_links_work(self):
        self.assertEqual(manual.broken_links(ROOT), [])

    def test_a_missing_file_or_heading_is_found(self):
        with tempfile.TemporaryDirectory() as folder:
            root = Path(folder)
            (root / "doc").mkdir()
            (root / "doc/page.md").write_text("## 1. A `step`\n```\n# Comment\n```\n[up](../README.md) [here](#1-a-step)\n")
            (root / "README.md").write_text("[a](doc/page.md#comment) [b](https://example.org/)\n\n[c]: doc/gone.md\n")
            self.assertEqual(manual.broken_links(root), ["README.md: doc/page.md#comment", "README.md: doc/gone.md"])

    def test_the_figures_of_the_readme_are_those_of_the_measurements(self):
        section = (ROOT / "README.md").read_text().split("## Figures")[1].split("\n## ")[0]
        with_times = [block for block in section.split("\n\n") if re.search(r"\d m?s\b", block)]
        self.assertTrue(with_times)
        # A whole table must match, so that each figure also has the same row and column.
        for block in with_times:
            self.assertIn(block, (ROOT / "doc/measurements.md").read_text().split("\n\n"))
