"""The judge must fail a product that misses a target."""

import dataclasses
import unittest

from tests.system.standby import drifts
from tests.system.standby.verdicts import Outcome, Problem, missed_targets

GOOD = Outcome("good", True, in_status=60, in_alert=300, is_cleared=True)


class Targets(unittest.TestCase):
    """The verdict on the kinds of drift."""

    def test_there_are_18_ordinary_kinds(self) -> None:
        self.assertEqual(sum(each.is_ordinary for batch in drifts.BATCHES.values() for each in batch), 18)

    def test_two_ordinary_kinds_may_be_late_or_silent_but_not_three(self) -> None:
        two = [GOOD, dataclasses.replace(GOOD, in_alert=301), Outcome("unseen", True, wrong_answer="refused")]
        self.assertEqual(missed_targets(two), [])
        self.assertTrue(missed_targets([*two, dataclasses.replace(GOOD, in_alert=None)]))

    def test_every_other_kind_must_be_noticed(self) -> None:
        self.assertTrue(missed_targets([Outcome("unseen", False)]))

    def test_a_repair_must_end_the_problem_and_help_the_client(self) -> None:
        self.assertTrue(missed_targets([dataclasses.replace(GOOD, is_cleared=False)]))
        self.assertTrue(missed_targets([dataclasses.replace(GOOD, wrong_answer="refused")]))

    def test_a_failed_service_is_not_a_warning_about_its_standby(self) -> None:
        self.assertFalse(Problem.from_json({"message": "mariadb has failed", "rule": None}).names("mariadb"))
        self.assertTrue(Problem.from_json({"message": "mariadb is masked", "rule": "agent-missing"}).names("mariadb"))


if __name__ == "__main__":
    unittest.main()
