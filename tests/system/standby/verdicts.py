"""What was observed, and whether it meets the targets. Nothing here touches a machine."""

import dataclasses
import re
import shlex
from collections.abc import Mapping, Sequence
from typing import Any

NOTICE_SECONDS = 300
# Of the 18 kinds of drift of ordinary applications, so many may stay unnoticed.
MOST_UNNOTICED = 2


def without_advice(message: str) -> str:
    """The commands at the end of a message may mention things that the problem is not about."""
    return re.split(r" \(to (?:repair|accept) ", message)[0]


@dataclasses.dataclass(frozen=True)
class Problem:
    """A problem in the status. Only those of readiness have a rule."""

    message: str
    rule: str = ""
    subject: str = ""
    repair: str = ""
    repair_node: str = ""

    @classmethod
    def from_json(cls, fields: Mapping[str, Any]) -> "Problem":
        """Earlier releases lack most fields."""
        return cls(*(fields.get(each.name) or "" for each in dataclasses.fields(cls)))

    def names(self, pattern: str) -> bool:
        """Whether it is a problem of readiness that tells a person about this."""
        return bool(self.rule and re.search(pattern, without_advice(self.message)))

    def typed_repair(self, seconds: float) -> str:
        """A script that types the repair unchanged on a terminal, and answers its questions with yes."""
        return (f"while sleep 2; do echo y; done | timeout {seconds} script --quiet --return --echo never "
                f"--command {shlex.quote(self.repair)} /dev/null")

    def __str__(self) -> str:
        return f"{self.rule}: {without_advice(self.message)} [{self.repair_node or 'any node'}# {self.repair}]"


@dataclasses.dataclass(frozen=True)
class Alert:
    """One call of the alert agent."""

    time: float
    task: str
    text: str

    @property
    def is_all_clear(self) -> bool:
        """Whether it reports the end of a problem."""
        return self.task.endswith("-ended")


@dataclasses.dataclass
class Outcome:
    """The result for one kind of drift. The times are seconds since it was caused, and None means never."""

    name: str
    is_ordinary: bool  # one of the 18; every other kind must be noticed
    in_status: float | None = None
    in_alert: float | None = None
    is_cleared: bool = False  # the problem has left the status, with an all-clear
    wrong_answer: str = ""  # what the client got after the power cut
    is_served: bool = False  # the client was asked after the power cut, and got the right answer

    @property
    def is_noticed(self) -> bool:
        """Whether both the status and an alert have named it in time."""
        return all(each is not None and each <= NOTICE_SECONDS for each in (self.in_status, self.in_alert))

    @property
    def has_followed(self) -> bool:
        """Whether the change has reached the standby by itself. Each kind harms the client unless it does, or is repaired."""
        return self.is_served and self.in_status is None

    @property
    def is_handled(self) -> bool:
        """Whether it has followed, or was noticed."""
        return self.has_followed or self.is_noticed


def missed_targets(outcomes: Sequence[Outcome]) -> list[str]:
    """One sentence for each."""
    unnoticed = [each.name for each in outcomes if each.is_ordinary and not each.is_handled]
    missed = [f"{len(unnoticed)} kinds were not noticed: {', '.join(unnoticed)}"] if len(unnoticed) > MOST_UNNOTICED else []
    for each in outcomes:
        if not each.is_handled and not each.is_ordinary:
            missed.append(f"{each.name} was not noticed")
        if each.is_noticed and not each.is_cleared:
            missed.append(f"{each.name} had no all-clear after its repair")
        if each.is_noticed and each.wrong_answer:
            missed.append(f"{each.name} still harmed the client after its repair")
    return missed


def table(outcomes: Sequence[Outcome]) -> str:
    """The outcomes in Markdown."""
    def seconds(value: float | None) -> str:
        return "no" if value is None else f"{value:.0f} s"

    ordinary = [each.is_handled for each in outcomes if each.is_ordinary]
    return "\n".join([
        "| drift | status | alert | all-clear | client after the power cut |", "|---|---|---|---|---|",
        *(f"| {each.name} | {'followed' if each.has_followed else seconds(each.in_status)} | {seconds(each.in_alert)} "
          f"| {'yes' if each.is_cleared else 'no'} "
          f"| {'wrong: ' + each.wrong_answer if each.wrong_answer else 'served'} |" for each in outcomes),
        "", f"{sum(ordinary)} of {len(ordinary)} kinds of drift of ordinary applications followed or were noticed."])
