"""Counts the rows that end well, compares them with Pacemaker's, and checks the recovery from faults of all nodes."""

import enum
from collections.abc import Sequence

from tests.faults import report, rows
from tests.faults.managers import Pacemaker, Systole
from tests.faults.results import Result

# A difference in lost time up to this is not counted. It is also the allowance after a fault of all nodes.
MARGIN_SECONDS = 3
# An outage is long if it exceeds the fault's own by more than a monitor interval and a restart.
LONG_SECONDS = 15
SHORT_FAULT_SECONDS = (1, 30)


class Harm(enum.IntEnum):
    """The gravest thing that happened in a day."""

    OK = 0
    RESTARTED = 1
    FENCED = 2
    PERSON = 3
    TWO_HOLDERS = 4

    def __str__(self) -> str:
        return self.name.lower().replace("_", " ")


def harm(result: Result) -> Harm:
    """A day ends well if this is OK."""
    seen = result.outcome
    found = {Harm.RESTARTED: seen.restarted_healthy, Harm.FENCED: seen.fenced_alive or seen.reset,
             Harm.PERSON: seen.needs_person, Harm.TWO_HOLDERS: seen.two_holders}
    return max((kind for kind, evidence in found.items() if evidence), default=Harm.OK)


def is_long(result: Result) -> bool:
    """Whether the client lost much more time than the fault itself took from it."""
    unavoidable = (result.day.length or 0) if result.day.row.cuts_client else 0
    return result.outcome.lost > unavoidable + LONG_SECONDS


def is_worse(ours: Result, theirs: Result) -> bool:
    """Compares the same day. The lost time of a client that was never served again is only the length of the watch."""
    is_slower = theirs.outcome.served_by is not None and ours.outcome.lost > theirs.outcome.lost + MARGIN_SECONDS
    return harm(ours) > harm(theirs) or is_slower


def cell(days: Sequence[Result]) -> str:
    """The gravest harm of a product in a row, and the lost time."""
    if not days:
        return "not run"
    harms = [harm(each) for each in days]
    share = f" in {harms.count(max(harms))} of {len(days)}" if len(days) > 1 else ""
    return f"{max(harms)!s}{share}, {report.spread([each.outcome.lost for each in days], 1)} s"


def listed(names: Sequence[str]) -> str:
    """A count with the names."""
    return f"{len(names)} ({', '.join(names)})" if names else "0"


def score(product: str, by_row: dict[str, list[Result]]) -> str:
    """A row ends well only if all its days do."""
    judged = {name: days for name, days in by_row.items() if days and name in rows.GROUPS["sick"]}
    well = [name for name, days in judged.items() if not any(map(harm, days))]
    return (f"{product}: {len(well)} of {len(judged)} rows end well, and {len(rows.GROUPS['sick']) - len(judged)} were not run. "
            f"Rows that end well, but lose over {LONG_SECONDS} s more than the fault takes: "
            f"{listed([name for name in well if any(map(is_long, judged[name]))])}.")


def comparison(results: Sequence[Result]) -> str:
    """The table and the counts for the sick machines. It is empty if there was no such day."""
    names = [name for name, row in rows.ROWS.items() if row.layout and any(each.day.name == name for each in results)]
    if not names:
        return ""
    ours, theirs = ({name: [each for each in results if (each.product, each.day.name) == (product, name)] for name in names}
                    for product in (Systole.name, Pacemaker.name))
    pairs = {name: [is_worse(one, other) for one in ours[name] for other in theirs[name] if one.day.label == other.day.label]
             for name in names}
    lines = [(f"`{name}`", ", or ".join(sorted({each.day.description for each in ours[name] + theirs[name]})),
              cell(ours[name]), report.most_falsely_healthy([each.outcome for each in ours[name]]),
              cell(theirs[name]), "**worse**" if any(pairs[name]) else "") for name in names]
    return "\n".join([
        report.markdown([("row", "fault", "Systole: harm, lost", report.FALSELY_HEALTHY, "Pacemaker: harm, lost", ""), *lines]),
        "", score("Systole", ours), score("Pacemaker", theirs),
        f"Of {sum(map(bool, pairs.values()))} compared rows, worse than Pacemaker's: "
        f"{listed([name for name in names if any(pairs[name])])}.",
        f"A row is worse if, on the same day, the harm is graver ({' < '.join(map(str, Harm))}), "
        f"or the client loses over {MARGIN_SECONDS} s more and Pacemaker's is served in the end."])


def is_prompt(result: Result) -> bool:
    """Whether the client was served for good within the fault's length and the margin, counted from the fault's end."""
    return result.outcome.back_after is not None and result.outcome.back_after <= result.day.length + MARGIN_SECONDS


def recoveries(results: Sequence[Result]) -> str:
    """The table and the count for the short faults that hit all nodes. It is empty if there was none."""
    least, most = SHORT_FAULT_SECONDS
    days = sorted((each for each in results if each.day.recovering == each.day.victims and each.day.row.victims == "all"
                   and least <= each.day.length <= most), key=lambda each: (each.day.name, each.day.length, each.product))
    if not days:
        return ""
    lines = [(f"`{each.day.name}`", each.product, f"{each.day.length:.1f}",
              "never" if each.outcome.back_after is None else f"{each.outcome.back_after:.1f}",
              "" if is_prompt(each) else "**late**") for each in days]
    ours = [is_prompt(each) for each in days if each.product == Systole.name]
    return (report.markdown([("fault of all nodes", "product", "length, s", "served after its end, s", ""), *lines])
            + f"\n\nSystole served within the fault's length plus {MARGIN_SECONDS} s of its end "
            f"on {sum(ours)} of {len(ours)} days.")
