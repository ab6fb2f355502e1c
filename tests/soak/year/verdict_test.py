"""Each judge of the year finds a planted violation, and accepts the same event without it."""

import dataclasses
import random
import unittest

from tests.bench.days.health import Reading
from tests.bench.days.mirror.outcome import Observations
from tests.bench.days.server import Change, State
from tests.soak.year import events, site, verdict

STEADY = list(range(101))
PLACES = {"db": ["node1"], "mail": ["node2"], "front": ["node2"]}
SEEN = Observations(day=(0, 100), fault_ended=50, commits={name: [STEADY, []] for name in PLACES}, lost_commits=0)
RECORD = verdict.Record(PLACES, PLACES, {"db": 0, "mail": 0})


def event(name, device="ipmi"):
    """node1 serves the database, on which the administrator works."""
    drawn = events.named(name, device, random.Random(1))
    return dataclasses.replace(drawn, day=drawn.day and drawn.day.served_by("node1"), node="node1", service="db")


def judge(name, seen=None, **record):
    """The findings as one text."""
    seen = dataclasses.replace(SEEN, **seen or {})
    return "; ".join(verdict.findings(event(name), seen, dataclasses.replace(RECORD, **record)))


def fenced(*nodes):
    """Observations of these fencings."""
    return {"changes": [Change(10, node, State.RUNNING, State.OFF, True) for node in nodes]}


class Verdict(unittest.TestCase):
    """No machine runs."""

    def test_lost_writes(self):
        self.assertEqual(judge("mirror-split"), "")
        self.assertIn("2 completed writes", judge("mirror-split", {"lost_commits": 2}))
        self.assertIn("cannot be read", judge("mirror-split", {"lost_commits": None}))

    def test_two_writers(self):
        for service, expected in (("mail", "two nodes have written"), ("front", "")):
            seen = {"apart": (0, 50), "commits": {**SEEN.commits, service: [STEADY, STEADY]}}
            self.assertEqual(judge("mirror-split", seen), expected)
        self.assertEqual(judge("mirror-hang", sessions=[("a", 0, 10), ("b", 30, 99)]), "")
        self.assertIn("two nodes", judge("mirror-hang", sessions=[("a", 0, 10), ("b", 30, 99), ("a", 40, 40)]))

    def test_a_task_leaves_the_machines_and_services_running(self):
        crash = {"changes": [Change(10, "node2", State.RUNNING, State.OFF, False)]}
        self.assertEqual(judge("patch", crash), "")
        self.assertEqual(judge("move", crash), "node2 went down without cause")
        self.assertIn("did not return", judge("move", has_survived=False))

    def test_a_restart_needs_a_cause(self):
        both = {"db": 1, "mail": 1}
        for name in ("mirror-hang", "mirror-read-only", "restart"):
            self.assertEqual(judge(name, starts=both), "mail was restarted or moved without cause")
        self.assertEqual(judge("patch", starts=both), "db was restarted or moved without cause")
        self.assertEqual(judge("mirror-split", fenced("node2"), starts=both), "db was restarted or moved without cause")
        moved = {**PLACES, "front": ["node1"]}
        self.assertIn("front was restarted or moved", judge("mirror-split", after=moved))
        self.assertEqual(judge("mirror-switch-restart", after=moved), "")

    def test_a_fencing_needs_a_cause(self):
        self.assertEqual(judge("mirror-idle-cable", fenced("node2")), "")
        self.assertIn("node1 was fenced", judge("mirror-idle-cable", fenced("node1")))
        self.assertIn("node1 was fenced", judge("mirror-full", fenced("node1")))
        self.assertIn("both nodes", judge("mirror-split", fenced("node1", "node2")))

    def test_an_outage_needs_a_cause_and_must_show(self):
        gap = {"commits": {**SEEN.commits, "mail": [STEADY[40:], []]}}
        self.assertEqual(judge("mirror-hang", gap), "")
        self.assertIn("mail did not answer for 40 s", judge("apply", gap))
        self.assertIn("healthy for 40 s", judge("mirror-hang", {**gap, "readings": [Reading(20, "node1", "healthy")]}))

    def test_a_prediction_must_hold(self):
        def failure(kind, resource):
            return {"kind": kind, "nodes": ["node1"],
                    "outcomes": [{"service_changes": [{"resource": resource, "effect": "blocked"}]}]}
        prediction = {"failures": [failure("node", "broken"), failure("fence-device", "db")]}
        self.assertTrue(verdict.is_promised(event("mirror-hang").day, prediction, PLACES))
        self.assertFalse(verdict.is_promised(event("mirror-pulled-plug").day, prediction, PLACES))
        self.assertTrue(verdict.is_promised(event("mirror-pulled-plug", "witness").day, prediction, PLACES))
        self.assertEqual(judge("mirror-pulled-plug", has_survived=False), "")
        self.assertIn("did not survive", judge("mirror-hang", has_survived=False, is_promised=True))

    def test_only_the_broken_service_is_overlooked(self):
        status = {"health": "down", "planned_actions": [], "pending_operations": [],
                  "problems": [{"resource": "broken-broken", "severity": "down"}]}
        self.assertEqual(site.without_broken(status)["health"], "healthy")
        status["problems"].append({"resource": None, "severity": "degraded"})
        self.assertEqual(site.without_broken(status)["health"], "degraded")

    def test_a_seed_fixes_the_events_and_has_every_task(self):
        year = events.draw(7, "ipmi", 50)
        self.assertEqual(year[:20], events.draw(7, "ipmi", 20))
        self.assertEqual({each.task for each in year if not each.day}, set(events.TASKS))
        self.assertEqual(sum(bool(each.task and each.day) for each in year), 10)


if __name__ == "__main__":
    unittest.main()
