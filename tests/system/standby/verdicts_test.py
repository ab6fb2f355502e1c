"""The judge must fail a product that misses a target."""

import dataclasses
import unittest

from tests.system.standby import drifts
from tests.system.standby.month import verdicts as month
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

    def test_a_drift_that_follows_needs_no_report_but_a_served_client(self) -> None:
        self.assertEqual(missed_targets([Outcome("followed", False, is_served=True)]), [])
        self.assertTrue(missed_targets([Outcome("stayed", False, wrong_answer="refused")]))
        self.assertTrue(missed_targets([Outcome("without an alert", False, in_status=60, is_served=True)]))

    def test_a_repair_must_end_the_problem_and_help_the_client(self) -> None:
        self.assertTrue(missed_targets([dataclasses.replace(GOOD, is_cleared=False)]))
        self.assertTrue(missed_targets([dataclasses.replace(GOOD, wrong_answer="refused")]))

    def test_a_failed_service_is_not_a_warning_about_its_standby(self) -> None:
        self.assertFalse(Problem.from_json({"message": "mariadb has failed", "rule": None}).names("mariadb"))
        self.assertTrue(Problem.from_json({"message": "mariadb is masked", "rule": "agent-missing"}).names("mariadb"))


class Month(unittest.TestCase):
    """The verdict on the month. The jobs are due at 60 and at 120."""

    @staticmethod
    def faults(tally: str, *outages: month.Span) -> list[str]:
        """The faults of the job `dump`. A semicolon ends each line of the tally."""
        return month.job_faults("dump", month.parse_runs(tally.replace(";", "\n")), month.Span(30, 150), outages, [])

    def test_each_due_time_needs_one_run_that_succeeds(self) -> None:
        first = "61 node1 dump; 62 node1 dump done;"
        self.assertEqual(self.faults(first + "121 node2 dump; 122 node2 dump done"), [])
        self.assertEqual(self.faults(first), ["dump did not run"])
        self.assertEqual(self.faults(first + "121 node2 dump"), ["dump failed on node2"])
        self.assertTrue(self.faults(first + "121 node1 dump; 121 node2 dump; 122 node2 dump done"))

    def test_a_failover_must_not_repeat_a_run(self) -> None:
        tally = "61 node1 dump; 62 node1 dump done; 100 node2 dump; 101 node2 dump done; 121 node2 dump; 122 node2 dump done"
        self.assertEqual(self.faults(tally, month.Span(70, 99)), ["dump ran on node1 and again on node2"])

    def test_a_job_makes_up_for_an_outage(self) -> None:
        first, late = "61 node1 dump; 62 node1 dump done;", "139 node2 dump; 140 node2 dump done"
        self.assertEqual(self.faults(first, month.Span(110, 138)), ["dump did not run after the outage"])
        self.assertEqual(self.faults(first + late, month.Span(110, 138)), [])
        self.assertEqual(self.faults(late, month.Span(50, 138)), [])

    def test_one_step_in_ten_may_need_a_command(self) -> None:
        repaired, plain = month.Outcome("repaired", commands=["repair"]), month.Outcome("plain")
        self.assertEqual(month.missed_targets([repaired, *[plain] * 9], True), [])
        self.assertTrue(month.missed_targets([repaired, *[plain] * 8], True))

    def test_a_false_alarm_or_a_fault_misses_a_target(self) -> None:
        self.assertTrue(month.missed_targets([month.Outcome("step", false_alarms=["file-differs"])], False))
        self.assertTrue(month.missed_targets([month.Outcome("step", faults=["dump did not run"])], False))


if __name__ == "__main__":
    unittest.main()
