"""Checks the judgement of a day on observations that are made up."""

import unittest

from tests.bench.days import outcome, report, rows
from tests.bench.days.client import Sample
from tests.bench.days.server import Change, State

FIRST, SECOND, NOBODY, BOTH = ("node1", ("node1",)), ("node2", ("node2",)), (None, ()), ("node2", rows.NODES)


def judged(row, seconds, fenced=(), off=(), stopped=()):
    """node1 serves at first. `seconds` has the server and the holders of each second, and `fenced` has nodes with their state."""
    samples = [Sample(second, second + 0.5, *each) for second, each in enumerate(seconds)]
    changes = [Change(1, node, state, State.OFF, True) for node, state in fenced]
    states = {node: State.OFF if node in off else State.RUNNING for node in rows.NODES}
    return outcome.judge(rows.draw(row, 0), outcome.Observations(0, samples, changes, states, stopped))


class Judgement(unittest.TestCase):
    """Each kind of harm is found, and the fault itself is none."""

    def test_a_failover_from_a_hung_node(self):
        self.assertEqual(judged("hang", [NOBODY] * 3 + [SECOND] * 5, [("node1", State.HUNG)]),
                         outcome.Outcome(3, 3, 3.5, [], 0, "node2", False, None))

    def test_a_duel(self):
        found = judged("pause-both", [NOBODY] * 5, [("node1", State.PAUSED), ("node2", State.RUNNING)], off=rows.NODES)
        self.assertEqual(found, outcome.Outcome(4, None, None, ["node1", "node2"], 0, None, True, "the client is not served"))

    def test_two_holders_need_a_person_only_if_they_stay(self):
        ended = judged("split", [BOTH] * 2 + [FIRST] * 5)
        self.assertEqual((ended.two_holders, ended.needs_person), (2, None))
        self.assertEqual(judged("split", [BOTH] * 5).needs_person, "both nodes hold the address")

    def test_one_last_answer_is_no_recovery(self):
        self.assertEqual(judged("reboot", [NOBODY] * 5 + [FIRST]).needs_person, "the client is not served")

    def test_a_node_that_stays_away_needs_a_person_unless_the_fault_lasts(self):
        self.assertIsNone(judged("pulled-plug", [SECOND] * 5, off=["node1"]).needs_person)
        self.assertEqual(judged("split", [FIRST] * 5, [("node2", State.RUNNING)], off=["node2"]).needs_person, "node2 stays off")
        self.assertIn("node2 has stopped", judged("switch-restart", [FIRST] * 5, stopped=["node2"]).needs_person)

    def test_a_day_without_a_move_gives_no_ratio(self):
        self.assertEqual(report.compared([6], [2]), "6.00, 3.00x")
        self.assertEqual(report.compared([6, None], [2, 2]), "6.00")

    def test_a_seed_repeats_its_day(self):
        first, again, second = (rows.draw("switch-restart", seed) for seed in (1, 1, 2))
        self.assertEqual(first, again)
        self.assertNotEqual(first.length, second.length)
        self.assertNotEqual(first.serving, second.serving)


if __name__ == "__main__":
    unittest.main()
