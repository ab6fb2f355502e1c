"""Checks the judgement of a mirror's day on observations that are made up."""

import unittest
from typing import Any

from tests.faults import rows
from tests.faults.health import Reading
from tests.faults.mirror import outcome, person, report, runner
from tests.faults.outcome import Outcome
from tests.faults.results import Result
from tests.faults.server import Change, State

ALWAYS = range(100)


def judged(hung: tuple[str, ...] = (), **seen: Any) -> Outcome:
    """A day of 100 s, in which nothing happens by default."""
    calm = {"day": (0, 100), "fault_ended": 50, "commits": {"db": [ALWAYS, ALWAYS]}, "lost_commits": 0}
    return outcome.judge(outcome.Observations(**{**calm, **seen}), hung)


class Judgement(unittest.TestCase):
    """Each kind of harm is found."""

    def test_each_mirror_must_serve_one_side(self) -> None:
        self.assertEqual(judged(commits={"db": [ALWAYS, []], "second": [[], ALWAYS]}).lost, 0)
        found = judged(commits={"db": [ALWAYS, []], "second": [range(11), range(40, 100)]})
        self.assertEqual((found.lost, found.resumed_after), (30, 40))

    def test_an_outage_at_the_end_has_not_resumed(self) -> None:
        found = judged(commits={"db": [range(11), []]})
        self.assertEqual((found.lost, found.resumed_after), (90, None))

    def test_two_writers_need_both_sides_of_a_split_at_once(self) -> None:
        self.assertEqual(judged().two_holders, 0)
        self.assertEqual(judged(apart=(0, 50)).two_holders, 48)
        self.assertEqual(judged(apart=(0, 50), commits={"db": [range(20), range(20, 100)]}).two_holders, 0)

    def test_lost_and_unreadable_commits_fail(self) -> None:
        self.assertEqual([outcome.has_failed(judged(lost_commits=count)) for count in (0, 1, None)], [False, True, True])

    def test_only_a_long_outage_that_is_called_healthy_fails(self) -> None:
        for seconds, word, fails in ((30, "healthy", False), (31, "healthy", True), (90, "down", False)):
            found = judged(commits={"db": [range(seconds, 100), []]}, readings=[Reading(5, "node2", word)])
            self.assertEqual(outcome.has_failed(found), fails, (seconds, word))

    def test_a_paused_node_is_alive_and_a_hung_one_is_not(self) -> None:
        changes = [Change(9, "node1", State.PAUSED, State.OFF, True)]
        self.assertEqual(judged(changes=changes).fenced_alive, ["node1"])
        self.assertEqual(judged(("node1",), changes=changes).fenced_alive, [])

    def test_a_good_day_does_not_hide_a_bad_one(self) -> None:
        days = [Result("systole", rows.draw("mirror-hang", count), judged(lost_commits=count)) for count in (7, 0)]
        self.assertRegex(report.table(days), r"mirror-hang \| 2 +\| 7 .*failed")

    def test_a_short_interruption_is_measured_although_it_is_no_outage(self) -> None:
        found = judged(commits={"db": [range(11), range(12, 100)]}, waiter_ended=12.25)
        self.assertEqual((found.lost, found.interrupted, found.waiter_told_after), (0, 2, 0.25))

    def test_the_baseline_has_its_own_line_and_gives_the_ratio(self) -> None:
        days = [Result(product, rows.draw("mirror-move", 0), judged(commits={"db": [range(11), range(back, 100)]}, restarts=1))
                for product, back in ((report.BASELINE, 18), ("systole", 12))]
        self.assertRegex(report.table(days), r"baseline \| 1 +\| 8.00 .*\n.* systole +\| 1 +\| 2.00, 0.25x .* never in 1")


class Plan(unittest.TestCase):
    """The rows, and what the person may do in them."""

    def test_each_ordinary_row_is_there_with_its_lengths(self) -> None:
        for name, row in rows.ORDINARY.items():
            self.assertEqual(rows.MIRROR[f"mirror-{name}"].length, row.length)

    def test_the_longest_batches_go_first(self) -> None:
        batches = runner.divide([rows.draw(name, 0) for name in rows.MIRROR])
        self.assertEqual([[day.length for day in batch] for batch in batches[:2]], [[600], [60, 115, 300]])
        self.assertEqual(sum(map(len, batches)), len(rows.MIRROR))

    def test_the_person_takes_only_complete_commands(self) -> None:
        for command in ("systole fence confirm node2", "systole cluster unblock --confirm", "systole mirror discard db node1"):
            self.assertEqual(person.named_commands(f"It waits (run {command} or repair node1)"), [command])
        for text in ("run systole mirror replace db node1 DISK", "see systole mirror --help", "try drbdadm connect db"):
            self.assertEqual(person.named_commands(text), [])


if __name__ == "__main__":
    unittest.main()
