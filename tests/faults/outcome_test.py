"""Checks the judgement of a day on observations that are made up."""

import dataclasses
import json
import pathlib
import tempfile
import unittest
from typing import Any

from tests.faults import connections, health, outcome, report, results, rows, verdicts, witness_verdicts
from tests.faults.client import Sample
from tests.faults.server import Change, State
from tests.harness import lab as labs
from tests.harness.devices import witness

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


def sick_day(row, processes, product="systole", seed=0):
    """`processes` has a letter for the process that answers in each second, or a dot. "a" has answered before the fault."""
    day = rows.draw(row, seed)
    samples = [Sample(second, second, None, ()) if each == "." else Sample(second, second, day.serving, (day.serving,), each)
               for second, each in enumerate(processes)]
    seen = outcome.Observations(0, samples, [], dict.fromkeys(rows.NODES, State.RUNNING), [], day.length, "a")
    return results.Result(product, day, outcome.judge(day, seen))


class SickMachines(unittest.TestCase):
    """The verdicts on the rows of sick machines."""

    def test_only_a_restart_that_the_fault_did_not_require_is_harm(self):
        for row, processes, harm in (("no-fork", "aaaaa", "ok"), ("no-fork", "abbbb", "restarted"), ("run-full", ".bbbb", "ok"),
                                     ("run-full", ".bcccc", "restarted"), ("crash-loop", "bcdddd", "ok"),
                                     ("service-cable", "..bbbb", "ok"), ("carrier-all", "..bbbb", "restarted")):
            self.assertEqual(str(verdicts.harm(sick_day(row, processes))), harm, (row, processes))

    def test_a_crash_loop_needs_a_person_even_if_no_request_fails(self):
        self.assertEqual(verdicts.harm(sick_day("crash-loop", "bcdefg")), verdicts.Harm.PERSON)

    def test_a_day_is_worse_by_its_harm_or_by_its_lost_time(self):
        for ours, theirs, is_worse in (("bbbb", "..aaaa", True), ("...aaaa", "aaaa", False), ("....aaaa", "bbbb", True),
                                       (".........aaaa", "....", False)):
            self.assertEqual(verdicts.is_worse(sick_day("no-fork", ours), sick_day("no-fork", theirs)), is_worse, (ours, theirs))

    def test_the_recovery_counts_from_the_end_of_the_fault_to_the_last_failure(self):
        for processes, is_prompt in (("aaaa", True), (".......aaaa", True), ("..aaaaa.aaaa", False), ("..aa....", False)):
            self.assertEqual(verdicts.is_prompt(sick_day("carrier-all", processes)), is_prompt, processes)

    def test_a_good_day_does_not_hide_a_bad_one(self):
        text = verdicts.comparison([sick_day("no-fork", "bbbb"), sick_day("no-fork", "aaaa", seed=1), sick_day("loss-5", "aaaa"),
                                    sick_day("no-fork", "aaaa", "pacemaker")])
        self.assertIn("Systole: 1 of 2 rows end well, and 32 were not run.", text)
        self.assertIn("Of 1 compared rows, worse than Pacemaker's: 1 (no-fork).", text)

    def test_the_roles_follow_the_dc(self):
        for coordinator in rows.NODES:
            stalled, starved = (rows.draw(name, 0).around(coordinator) for name in ("var-stalls", "starved-90"))
            self.assertEqual((stalled.victims, starved.victims, starved.serving), ((coordinator,), (coordinator,), coordinator))
            self.assertNotEqual(stalled.serving, coordinator)

    def test_a_repeated_day_replaces_the_saved_one(self):
        days = [sick_day("no-fork", "bbbb"), sick_day("no-fork", "aaaa"), sick_day("no-fork", "aaaa", seed=1)]
        with tempfile.TemporaryDirectory() as folder:
            path = pathlib.Path(folder, "results")
            for day in days:
                results.append(path, day)
            self.assertEqual(results.load(path), days[1:])
            path.write_bytes(path.read_bytes()[:-9])
            self.assertRaisesRegex(labs.LabError, "line 3", results.load, path)

    def test_each_device_keeps_its_own_result(self) -> None:
        first = sick_day("no-fork", "aaaa")
        second = dataclasses.replace(first, day=dataclasses.replace(first.day, device="redfish"))
        with tempfile.TemporaryDirectory() as folder:
            path = pathlib.Path(folder, "results")
            results.append(path, first)
            results.append(path, second)
            self.assertEqual(results.load(path), [first, second])


def witnessed(row: str, product: str = "systole", seed: int = 0, **harm: Any) -> results.Result:
    """A day with a witness, on which nothing happens by default."""
    calm = sick_day("no-fork", "aaaaa").outcome
    return results.Result(product, dataclasses.replace(rows.draw(row, seed), device="witness"), dataclasses.replace(calm, **harm))


def tolerating(result: results.Result, tolerance: float) -> results.Result:
    """The same outcome with another tolerance."""
    return dataclasses.replace(result, day=result.day.tolerating(tolerance))


def failed_claims(*days: results.Result) -> list[str]:
    """The claims about the witness that these days refute."""
    return [verdict.claim for verdict in witness_verdicts.judge(days) if not verdict.holds]


class Witness(unittest.TestCase):
    """The rows and the verdicts with a witness."""

    def test_each_harm_fails_its_claim_even_beside_a_good_day(self) -> None:
        for row, harm, claim in (("long-switch-restart", {"reset": ["node1"]}, "nobody is reset"),
                                 ("mirror-long-pause", {"fenced_alive": ["node1"]}, "nobody is reset"),
                                 ("long-pause", {"restarts": 1}, "the same process answers"),
                                 ("long-pause", {"restarts": None}, "the same process answers"),
                                 ("witness-lost", {"lost": 0.1}, "the client loses no time"),
                                 ("starved-90", {"lost": 0.1}, "the client loses no time"),
                                 ("one-returns", {"needs_person": "why"}, "no person is needed"),
                                 ("mirror-witness-wiped", {"failovers": 1}, "nobody takes over"),
                                 ("mirror-stale-returns", {"findings": ["what"]}, "the stale copy waits and says why")):
            self.assertEqual(failed_claims(witnessed(row)), [], row)
            self.assertEqual(failed_claims(witnessed(row), witnessed(row, seed=1, **harm)), [claim], row)

    def test_a_resumed_primary_must_not_restart_the_winner(self) -> None:
        failures = [len(failed_claims(witnessed("mirror-primary-resumes", restarts=count))) for count in range(3)]
        self.assertEqual(failures, [1, 0, 1])

    def test_the_time_for_a_failover_follows_keepalived_and_the_tolerance(self) -> None:
        theirs = witnessed("hang", "keepalived", answered_after=3)
        for tolerance, seconds, failures in ((3, 3.25, 0), (3, 3.35, 1), (3, None, 1), (1, 1.5, 0), (1, 1.55, 1)):
            ours = tolerating(witnessed("hang", answered_after=seconds), tolerance)
            self.assertEqual(len(failed_claims(theirs, ours)), failures, (tolerance, seconds))

    def test_each_open_connection_must_be_reset_in_time(self) -> None:
        for waiting, failures in ((2.9, 0), (3.5, 0), (3.6, 1), (None, 1)):
            day = witnessed("hang", answered_after=3, broken_after={"sending": 3.1, "waiting": waiting})
            self.assertEqual(len(failed_claims(day)), failures, waiting)

    def test_a_fault_below_the_tolerance_must_change_nothing(self) -> None:
        self.assertEqual(failed_claims(witnessed("below-carrier-serving", has_split=False)), [])
        for harm in ({"has_split": True}, {"has_split": None}, {"moved_after": 2}, {"reset": ["node1"]}, {"restarts": 1},
                     {"broken_after": {"waiting": 2}}):
            self.assertEqual(len(failed_claims(witnessed("below-carrier-serving", **{"has_split": False, **harm}))), 1, harm)

    def test_whether_a_pause_may_move_the_service_depends_on_the_tolerance(self) -> None:
        moved = witnessed("pause-one", moved_after=3)
        moved = dataclasses.replace(moved, day=dataclasses.replace(moved.day, length=5))
        self.assertEqual([len(failed_claims(tolerating(moved, tolerance))) for tolerance in (3, 10)], [0, 1])

    def test_a_fault_above_the_tolerance_must_move_only_from_its_victim(self) -> None:
        self.assertEqual(failed_claims(witnessed("above-pause-serving", answered_after=3, reset=["node1"])), [])
        self.assertEqual(len(failed_claims(witnessed("above-pause-serving", answered_after=3))), 1)
        self.assertEqual(len(failed_claims(witnessed("above-pause-serving"))), 1)
        self.assertEqual(failed_claims(witnessed("above-pause-idle")), [])
        self.assertEqual(len(failed_claims(witnessed("above-pause-idle", restarts=1))), 1)

    def test_the_faults_near_the_tolerance_follow_it(self) -> None:
        for seed in range(20):
            below, above, other = (rows.draw(name, seed) for name in ("below-pause-idle", "above-pause-idle", "pause-one"))
            self.assertTrue(0.75 <= below.tolerating(1).length <= 0.8 and 12 <= above.tolerating(10).length <= 15)
            self.assertEqual(other.tolerating(1).length, other.length)
            self.assertEqual(len({other.label, other.tolerating(3).label, other.tolerating(1).label}), 2)

    def test_the_tables_show_each_tolerance_and_client_beside_keepalived(self) -> None:
        def failover(product: str, seconds: float, waiting: float | None) -> results.Result:
            log = connections.Log({"sending": 100 + seconds + 0.25, "waiting": waiting}, 0, [(99, "node1"), (104, "node2")])
            seen = outcome.Observations(100, [Sample(100, 100 + seconds, *SECOND)], [], {}, [], open_clients=log)
            day = rows.draw("hang", 0)
            return results.Result(product, day, outcome.judge(day, seen))

        days = [failover("keepalived", 3.75, None), tolerating(failover("systole", 0.75, 101.25), 1)]
        lines = [" ".join(each.split()) for each in f"{report.table(days)}\n{report.client_table(days)}".splitlines()]
        self.assertIn("| hang | systole 1 s | sending | 1 | 0 | 1.00, 0.25x | 0.25 |", lines)
        self.assertIn("| hang | systole 1 s | waiting | 1 | 0 | 1.25 | 0.50 |", lines)
        self.assertIn("| hang | keepalived | waiting | 1 | 1 | - | - |", lines)
        self.assertIn("| 0.75, 0.20x | 4.00, 1.00x |", lines[3])

    def test_other_devices_get_no_verdict(self) -> None:
        self.assertEqual(witness_verdicts.judge([sick_day("no-fork", "..aaaa")]), [])

    def test_a_reset_is_counted_and_a_reboot_is_not(self) -> None:
        changes = [Change(1, node, State.RUNNING, State.FIRMWARE, False, is_reset=node == "node2") for node in rows.NODES]
        self.assertEqual(outcome.judge(rows.draw("reboot", 0), outcome.Observations(0, [], changes, {}, [])).reset, ["node2"])

    def test_each_node_returns_alone_in_each_role(self) -> None:
        days = [rows.draw("one-returns", seed) for seed in range(7, 11)]
        self.assertEqual(len({(day.serving, day.recovering) for day in days}), 4)
        self.assertEqual([day.recovering == (day.serving,) for day in days], [False, True, False, True])

    def test_the_ports_return_in_any_order(self) -> None:
        days = [rows.draw("long-switch-restart", seed).delays for seed in range(50)]
        self.assertEqual(len({tuple(sorted(delays, key=delays.get)) for delays in days}), 6)
        self.assertTrue(all(min(delays.values()) == 0 and max(delays.values()) <= 25 for delays in days))

    def test_a_day_begins_only_with_guards_at_rest(self) -> None:
        self.assertTrue(witness.is_at_rest("1 id=4f1c clear hears-peer"))
        for text in ("", "1 id=4f1c sole", "1 id=4f1c trouble=silent clear", "1 id=4f1c holder=node1 clear"):
            self.assertFalse(witness.is_at_rest(text), text)


class FalseHealth(unittest.TestCase):
    """The time in which the status says "healthy" while the client is not served."""

    def test_each_moment_takes_the_nearest_reading(self) -> None:
        readings = [health.Reading(time, "node1", word) for time, word in ((12, "healthy"), (16, "down"), (18, None))]
        self.assertEqual(health.falsely_healthy([(10, 13), (13, 30)], readings), 4)

    def test_one_node_is_enough_and_two_count_once(self) -> None:
        for other in ("healthy", "down"):
            readings = [health.Reading(5, "node1", "healthy"), health.Reading(6, "node2", other)]
            self.assertEqual(health.falsely_healthy([(0, 10)], readings), 10)

    def test_a_reading_after_the_outage_counts_nothing(self) -> None:
        self.assertEqual(health.falsely_healthy([(0, 10)], [health.Reading(11, "node1", "healthy")]), 0)

    def test_failed_requests_are_the_outage(self) -> None:
        samples = [Sample(second, second, *each) for second, each in enumerate([NOBODY] * 3 + [FIRST] * 5)]
        seen = outcome.Observations(0, samples, [], {}, [], readings=[health.Reading(1, "node2", "healthy")])
        self.assertEqual(outcome.judge(rows.draw("hang", 0), seen).falsely_healthy, 3)

    def test_an_older_result_has_no_figure(self) -> None:
        saved = dataclasses.asdict(sick_day("no-fork", "aaaa"))
        for field in ("falsely_healthy", "lost_commits", "resumed_after", "failovers", "status"):
            del saved["outcome"][field]
        result = results.parse(json.dumps({"version": 1, **saved}).encode())
        self.assertEqual(report.most_falsely_healthy([result.outcome]), "-")


if __name__ == "__main__":
    unittest.main()
