"""Each judge of the year finds a planted violation, and accepts the same event without it."""

import dataclasses
import os
import pathlib
import random
import subprocess
import tempfile
import unittest

from tests.faults.health import Reading
from tests.faults.mirror.outcome import Observations
from tests.faults.server import Change, State
from tests.system.soak.year import alerts, drifts, events, promises, site, verdict
from tests.system.soak.year.alerts import Alert

STEADY = list(range(101))
PLACES = {"db": ["node1"], "mail": ["node2"], "front": ["node2"]}
SEEN = Observations(day=(0, 100), fault_ended=50, commits={name: [STEADY, []] for name in PLACES}, lost_commits=0)
RECORD = verdict.Record(PLACES, PLACES, {"db": 0, "mail": 0})


def event(name, device="ipmi"):
    """node1 serves the database, on which the administrator works."""
    drawn = events.named(name, device, random.Random(1))
    return dataclasses.replace(drawn, day=drawn.day and drawn.day.served_by("node1"), node="node1", service="db")


def judge(name, seen=None, device="ipmi", **record):
    """The findings as one text."""
    seen = dataclasses.replace(SEEN, **seen or {})
    return "; ".join(verdict.findings(event(name, device), seen, dataclasses.replace(RECORD, **record)))


def fenced(*nodes):
    """Observations of these fencings."""
    return {"changes": [Change(10, node, State.RUNNING, State.OFF, True) for node in nodes]}


def outage(*periods: tuple[int, int], service: str = "db") -> dict[str, object]:
    """Observations of an hour in which one service does not answer in these periods."""
    hour = range(3601)
    served = [time for time in hour if not any(begin < time < end for begin, end in periods)]
    return {"day": (0, 3600), "commits": {name: [served if name == service else hour, []] for name in PLACES}}


def problems(*tasks: str) -> list[Alert]:
    """Alerts of problems and all-clears, in this order."""
    return [Alert(time, task, "text", True) for time, task in enumerate(tasks)]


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

    def test_the_health_is_that_of_the_status(self) -> None:
        status = {"health": "down", "services": [{"name": "broken", "health": "down"}, {"name": "db", "health": "healthy"}]}
        self.assertEqual(site.shown_health(status, has_broken_service=False), "down")
        self.assertEqual(site.shown_health(status, has_broken_service=True), "healthy")
        status["services"].append({"name": "mail", "health": "degraded"})
        self.assertEqual(site.shown_health(status, has_broken_service=True), "degraded")
        self.assertIsNone(site.shown_health({}, has_broken_service=True))

    def test_a_seed_fixes_the_events_and_has_every_task(self):
        year = events.draw(7, "ipmi", 50)
        self.assertEqual(year[:20], events.draw(7, "ipmi", 20))
        self.assertEqual({each.task for each in year if not each.day}, set(events.TASKS))
        self.assertEqual(sum(bool(each.task and each.day) for each in year), 10)
        self.assertEqual({each.drift for each in year}, {None, *drifts.DRIFTS})
        self.assertEqual({each.has_broken_service for each in year}, {True, False})
        self.assertFalse(any(each.has_broken_service for each in year if each.task == "drill"))

    def test_a_name_has_its_parts_in_order(self) -> None:
        whole = event("masked-unit+broken+move+mirror-split")
        self.assertEqual((whole.drift, whole.has_broken_service, whole.task, whole.day.name),
                         ("masked-unit", True, "move", "mirror-split"))
        for name in ("", "masked-unit", "mirror-split+move", "broken+drill", "drill+mirror-split", "mirror-witness-lost"):
            with self.subTest(name), self.assertRaises(ValueError):
                event(name)


class Availability(unittest.TestCase):
    """The limits of the outages, and the need for a person."""

    def test_an_hour_of_outage_fails_every_event(self) -> None:
        for device in ("ipmi", "witness"):
            overlaps = [f"patch+{row}" for row in events.OVERLAPPING if row in events.fault_names(device)]
            for name in (*events.fault_names(device), *events.TASKS, *overlaps):
                with self.subTest(device=device, name=name):
                    self.assertEqual(judge(name, outage(), device), "")
                    self.assertIn("db was down for 3599 s", judge(name, outage((0, 3599)), device, has_survived=False))

    def test_each_promise_has_a_row(self) -> None:
        self.assertEqual({f"mirror-{name}" for name in promises.ROWS}, set(events.fault_names("witness")))
        self.assertEqual({f"mirror-{name}" for name, row in promises.ROWS.items() if row.ipmi}, set(events.fault_names("ipmi")))

    def test_the_limit_depends_on_the_fencing(self) -> None:
        failover = {"starts": {"db": 1, "mail": 0}}
        self.assertEqual(judge("mirror-hang", outage((0, 66)), "witness", **failover), "")
        self.assertEqual(judge("mirror-hang", outage((0, 67)), "witness", **failover),
                         "db was down for 67 s, and its limit is 66 s")
        self.assertEqual(judge("mirror-hang", outage((0, 74)), "ipmi", **failover), "")

    def test_a_service_that_stays_gets_no_time_for_a_restart(self) -> None:
        self.assertEqual(judge("mirror-hang", outage((0, 22), service="mail"), "witness"),
                         "mail was down for 22 s, and its limit is 21 s")

    def test_outages_add_up(self) -> None:
        self.assertEqual(judge("mirror-standby-stalls", outage((0, 20), (100, 110))), "")
        self.assertIn("db was down for 40 s", judge("mirror-standby-stalls", outage((0, 20), (100, 120))))

    def test_only_some_rows_excuse_the_length_of_the_fault(self) -> None:
        long_fault = {**outage((0, 130)), "fault_ended": 120}
        self.assertEqual(judge("mirror-switch-restart", long_fault), "")
        self.assertIn("db was down", judge("mirror-switch-restart", {**long_fault, "fault_ended": 20}))
        self.assertIn("db was down", judge("mirror-split-115", long_fault, "witness"))

    def test_only_these_rows_may_wait_for_a_person(self) -> None:
        idle_standby = {**PLACES, "mail": ["node1"]}
        for device, places, expected in (("ipmi", PLACES, {"pulled-plug", "one-returns", "standby-plug"}),
                                         ("ipmi", idle_standby, {"pulled-plug", "one-returns"}), ("witness", PLACES, set())):
            passed = {name.removeprefix("mirror-") for name in events.fault_names(device)
                      if not judge(name, None, device, has_survived=False, before=places, after=places)}
            self.assertEqual(passed, expected)
        self.assertIn("without a person", judge("move+mirror-pulled-plug", has_survived=False))

    def test_a_repair_needs_a_row_that_allows_it(self) -> None:
        self.assertEqual(judge("mirror-fs-errors", repairs=["systole restart db"]), "")
        self.assertEqual(judge("mirror-split", repairs=["node2 stays off"]), "the cluster needed a person: node2 stays off")


class Alerts(unittest.TestCase):
    """The agent and its judge."""

    def test_the_agent_records_what_the_judge_reads(self) -> None:
        calls = (("node lost", {"kind": "node", "desc": "lost"}), ("", {"kind": "node", "desc": "member"}),
                 ("fencing", {"kind": "fencing", "rc": "0"}), ("", {"kind": "fencing", "rc": "-62"}),
                 ("failure of db", {"kind": "resource", "rsc": "db-mount", "rc": "1", "target_rc": "0"}),
                 ("", {"kind": "resource", "task": "monitor", "rsc": "db-mount", "rc": "0", "target_rc": "7"}),
                 ("node-held", {"kind": "configuration", "task": "node-held", "desc": "two\nlines\tand a tab"}),
                 ("", {"kind": "configuration", "task": "failure-lasts"}))
        with tempfile.TemporaryDirectory() as folder:
            file = pathlib.Path(folder, "alerts")
            for _, call in calls:
                values = {"timestamp_epoch": "5", "timestamp_usec": "250000", **call}
                subprocess.run(["sh", "-c", alerts.AGENT.replace("/lab/alerts", str(file))], check=True,
                               env={"PATH": os.defpath, **{f"CRM_alert_{name}": value for name, value in values.items()}})
            read = alerts.parse(file.read_text(encoding="utf-8") + "an unfinished record")
        self.assertEqual([each.name for each in read], [name for name, _ in calls])
        self.assertEqual(alerts.announced(read), [Alert(5.25, "node-held", "two\nlines\tand a tab", True)])

    def test_a_fault_must_cause_its_alerts(self) -> None:
        lost, fencing = Alert(1, alerts.NODE_LOST), Alert(2, alerts.FENCED)
        self.assertEqual(judge("mirror-hang", alerts=[lost, fencing]), "")
        self.assertEqual(judge("mirror-hang", alerts=[lost]), "no alert was sent for: fencing")
        self.assertEqual(judge("mirror-full", alerts=[]), "no alert was sent for: mirror-low-space")

    def test_a_problem_must_end_with_an_all_clear(self) -> None:
        begins, ends = "mirror-low-space", "mirror-low-space-ended"
        self.assertEqual(judge("mirror-full", alerts=problems(begins, begins, ends)), "")
        for tasks in ((begins,), (begins, "node-held-ended"), (begins, ends, begins)):
            self.assertEqual(judge("mirror-full", alerts=problems(*tasks)), "no all-clear was sent for mirror-low-space: text")

    def test_planned_work_and_equal_nodes_raise_no_alarm(self) -> None:
        down = problems("resource-down", "resource-down-ended")
        self.assertEqual(judge("patch", alerts=down), "resource-down was a false alarm: text")
        self.assertEqual(judge("mirror-pause-one", alerts=down), "")
        self.assertIn("false alarm", judge("broken+patch", alerts=down))
        broken = [dataclasses.replace(each, text="broken-Broken has failed on node1") for each in down]
        self.assertEqual(judge("broken+patch", alerts=broken), "")
        self.assertIn("false alarm", judge("patch", alerts=broken))
        self.assertEqual(judge("patch", alerts=problems("node-impaired", "node-impaired-ended")), "")
        self.assertIn("false alarm", judge("mirror-pause-one", alerts=problems("standby-not-ready", "standby-not-ready-ended")))


if __name__ == "__main__":
    unittest.main()
