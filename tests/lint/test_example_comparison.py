"""Tests tests/harness/examples.py."""

import os
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from tests.harness import examples

PAGE = """1. Move it:

   ```console move
   $ move web \\
       node2
   ...
   Moved from node1 to node2.
   $ address
   192.0.2.100
   ```

The end.
"""


class Matching(unittest.TestCase):
    """Which differences between a page and the product are allowed."""

    def test_variable_parts_and_omissions_match(self) -> None:
        for shown, real in (("03:12:04 lost", "2027-01-02 17:00:59.123 lost"), ("down 2.6 s.", "down 1 min 3 s."),
                            ("version 0.4.0.", "version 0.12.3."), ("a   b\n\nc", "a b\nc\n"), ("a\n  b", "a b"),
                            ("Plan f12cef049908:", "Plan 94b1bf08bca3:"), ("(DC node1, quorum)", "(DC node2, quorum)"),
                            ("a\n...\nd", "a\nb\nc\nd"), ("...\na\n...", "a"), ("a ... d", "a b c d"), ("", "\n"),
                            ("a online 3 DC\nb online 1", "a online 3\nb online 1 DC")):
            self.assertTrue(examples.matches(shown, real), (shown, real))

    def test_all_other_differences_count(self) -> None:
        for shown, real in (("on node1", "on node2"), ("192.0.2.11", "192.0.2.12"), ("1 error", "2 error"), ("a", "a\nb"),
                            ("b", "a\nb"), ("a\nb", "b\na"), ("a\n...", "a b"), ("...\nb", "a b"), ("a ... d", "a b\nc d"),
                            ("took 3 s", "took 03:12"), ("192.0.2.13:80", "192.0.2.13:81"), ("a.c", "abc"), ("", "a")):
            self.assertFalse(examples.matches(shown, real), (shown, real))

    def test_a_test_can_name_more_variable_parts(self) -> None:
        self.assertFalse(examples.matches("7 % free", "93 % free"))
        self.assertTrue(examples.matches("7 % free", "93 % free", [r"\d+ %"]))


class Pages(unittest.TestCase):
    """Reading and recording an example."""

    def setUp(self) -> None:
        self.page = Path(self.enterContext(tempfile.TemporaryDirectory())) / "page.md"  # pylint: disable=consider-using-with
        self.page.write_text(PAGE)
        self.example = f"{self.page}#move"
        self.enterContext(mock.patch.dict(os.environ, {examples.RECORD: ""}))

    def test_names_are_mapped_in_commands_and_output(self) -> None:
        answers = {"move web \\\n    node1": "Wait.\nMoved from node2 to node1.\n", "address": "10.99.0.100\n"}
        examples.follow(self.example, answers.pop, names={"node1": "node2", "node2": "node1", "10.99.0": "192.0.2"})
        self.assertEqual(answers, {})

    def test_a_mismatch_shows_the_real_output(self) -> None:
        with self.assertRaisesRegex(AssertionError, "Refused"):
            examples.compare(self.example, "Refused", "192.0.2.100")
        self.assertEqual(self.page.read_text(), PAGE)

    def test_a_missing_example_or_output_is_an_error(self) -> None:
        self.assertRaisesRegex(AssertionError, "0 examples", examples.compare, f"{self.page}#other", "")
        self.assertRaises(ValueError, examples.compare, self.example, "Moved from node1 to node2.")

    def test_commands_are_repeated_until_they_match(self) -> None:
        answers = ["Wait.", "none", "Moved from node1 to node2.", "192.0.2.100"]
        examples.follow(self.example, lambda _: answers.pop(0), seconds=600)
        self.assertEqual(answers, [])

    def test_recording_replaces_only_the_output_that_differs(self) -> None:
        os.environ[examples.RECORD] = "1"
        examples.compare(self.example, "Wait.\nMoved from node1 to node2.", "one  \n\n  two\n\n")
        self.assertEqual(self.page.read_text(), PAGE.replace("   192.0.2.100\n", "   one\n\n     two\n"))
