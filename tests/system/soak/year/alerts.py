"""The alert agent of the year, and what its calls mean. Nothing here touches a machine."""

import dataclasses
import time
from collections.abc import Iterable

# The file is in the node's folder on the host, so that it outlives a power cut.
AGENT = r"""#!/bin/sh
printf '%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\0' "$CRM_alert_timestamp_epoch" "$CRM_alert_timestamp_usec" "$CRM_alert_kind" \
    "$CRM_alert_task" "$CRM_alert_rsc" "$CRM_alert_rc" "$CRM_alert_target_rc" "$CRM_alert_desc" >>/lab/alerts
"""
NODE_LOST, FENCED, DATABASE_FAILED = "node lost", "fencing", "failure of db"
# A busy host causes this problem at any time.
IMPAIRED = "node-impaired"
ALL_CLEAR = "-ended"
# doc/admin/alerts.md: a problem must last, or be gone, for up to 30 s. A new DC begins that wait again.
SECONDS = 90
# The tasks of the kind "configuration" that are events, and not problems of the status (doc/admin/alerts.md).
EVENTS = ("conflict", "disk-failed", "disk-recovered", "interlock-refusal", "interlock-warning", "claim-released",
          "failure-lasts", "failure-ended")


@dataclasses.dataclass(frozen=True, order=True)
class Alert:
    """One call of the agent."""

    time: float  # of the node's wall clock
    name: str  # the task of a problem or all-clear, a name like those above, or empty for any other event
    text: str = ""
    is_problem: bool = False  # or an all-clear

    @classmethod
    def parse(cls, record: str) -> "Alert":
        """Reads what AGENT has written for one call, without the final NUL."""
        seconds, microseconds, kind, task, resource, code, expected_code, text = record.split("\t", 7)
        is_problem = kind == "configuration" and task not in EVENTS
        names = {task: is_problem,
                 NODE_LOST: kind == "node" and text == "lost",
                 FENCED: kind == "fencing" and code == "0",
                 f"failure of {resource.partition('-')[0]}": kind == "resource" and code not in ("0", expected_code)}
        return cls(int(seconds) + int(microseconds) / 1e6, next((name for name, fits in names.items() if fits), ""),
                   text, is_problem)


def parse(text: str) -> list[Alert]:
    """The complete records in the file of AGENT."""
    return [Alert.parse(record) for record in text.split("\0")[:-1]]


def missing(expected: Iterable[str], alerts: Iterable[Alert]) -> list[str]:
    """The expected names that no alert has."""
    return sorted(set(expected) - {each.name for each in alerts})


def announced(alerts: Iterable[Alert]) -> list[Alert]:
    """The alerts with which a problem begins."""
    return [each for each in alerts if each.is_problem and not each.name.endswith(ALL_CLEAR)]


def uncleared(alerts: Iterable[Alert]) -> list[Alert]:
    """For each kind of problem, its last alert if no all-clear follows. A count would not do, since an alert may come twice."""
    return announced({each.name.removesuffix(ALL_CLEAR): each for each in sorted(alerts) if each.is_problem}.values())


def timeline(alerts: Iterable[Alert]) -> str:
    """One line for each alert that has a name."""
    return "\n".join(f"{time.strftime('%T', time.gmtime(each.time))} alert {each.name}: {each.text}"
                     for each in alerts if each.name)
