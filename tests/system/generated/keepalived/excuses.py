"""The differences that an import may have, provided that its own report names them.

An excuse holds only if the report calls a directive of the same instance or sync group approximated, the reason has the
excuse's words, and the situation is the one that those words describe.
"""

import dataclasses
from collections.abc import Callable

from tests.system.generated.keepalived.differences import OTHER_PRIORITY, Difference, Observation, weighted_links


def only_holder(holders):
    """The node that alone has all addresses of a unit, or None."""
    first, *others = holders.values()
    return first[0] if len(first) == 1 and all(other == first for other in others) else None


def rival_priorities(difference, seen):
    """keepalived's priorities of its holder and of Systole's. Empty unless each side has one holder, which has no fault."""
    if difference.kind != "other holder":
        return []
    standing = seen.standing[difference.unit.name]
    rivals = [only_holder(difference.original), only_holder(difference.imported)]
    return [standing[node] for node in rivals] if all(node in standing for node in rivals) else []


def is_for_nopreempt(difference, seen):
    """One side lets a better node take over, and the other does not."""
    return bool(difference.unit.nopreempt) and len(set(rival_priorities(difference, seen))) == 2


def is_for_limit(difference, seen):
    """Both holders have reached the same limit in keepalived."""
    return rival_priorities(difference, seen) in ([1, 1], [254, 254])


def is_for_tie(difference, seen):
    """Both sides chose a new holder, and the two are equal."""
    if len(set(rival_priorities(difference, seen))) != 1:
        return False
    return seen.before is None or all(old != new for old, new in zip(seen.before.holders(difference.unit),
                                                                     seen.holders(difference.unit)))


def is_for_owner(difference, _seen):
    """The node with priority 255 becomes master without being a backup first."""
    return (difference.kind == "hook for BACKUP ran only in Systole" and difference.unit.priorities[difference.node] == 255 and
            difference.imported == ["BACKUP", *difference.original])


def has_started(node, seen):
    """Whether the node's daemon started in this step."""
    return seen.step.action == "begin" or seen.step.node == node and seen.step.action in ("starts", "boots")


def is_for_first_results(difference, seen):
    """keepalived runs its first hook before its scripts have changed the priority."""
    return difference.kind == OTHER_PRIORITY and has_started(difference.node, seen) and difference.original[2] != "MASTER"


def is_for_member_weight(difference, seen):
    """The weight of an interface changes the priority that a hook gets, and the holder while the interface is down."""
    is_down = any(state.down & weighted_links(difference.unit) for state in seen.original.values())
    return difference.kind == OTHER_PRIORITY or is_down and bool(rival_priorities(difference, seen))


@dataclasses.dataclass(frozen=True)
class Excuse:
    """`words` are part of the report's reason."""

    name: str
    words: str
    fits: Callable[[Difference, Observation], bool]


EXCUSES = (
    Excuse("nopreempt differs between the nodes", "nopreempt differs between the nodes", is_for_nopreempt),
    Excuse("priorities beyond 1 to 254", "limits the priority to 1 to 254", is_for_limit),
    Excuse("election between equal priorities", "between equal priorities", is_for_tie),
    Excuse("the address owner is a backup first", "address owner", is_for_owner),
    Excuse("the priority that the first hook gets", "first results", is_for_first_results),
    Excuse("the weight of a member of a sync group", "changes the priority of one instance", is_for_member_weight),
)


def stays_apart(difference, seen):
    """Whether holders that already differed have no reason to move: they are equal, or the unit does not preempt."""
    priorities = rival_priorities(difference, seen)
    return bool(priorities) and seen.were_apart(difference.unit) and (difference.unit.nopreempt or len(set(priorities)) == 1)


def find(difference, seen, directives):
    """The verdict for a difference that is excused, or None. `directives` are the entries of the import's report."""
    if difference.unit is None:
        return None
    sections = {section.name for section in difference.unit.sections}
    reasons = [entry["reason"] for entry in directives if entry["outcome"] == "approximated" and entry["section"] in sections]
    for excuse in EXCUSES:
        if any(excuse.words in reason for reason in reasons) and excuse.fits(difference, seen):
            return f"excused: {excuse.name}"
    # A set-up ends when its holders differ without an excuse, so the earlier difference had one.
    return "excused: the holders stay apart after an excused difference" if stays_apart(difference, seen) else None
