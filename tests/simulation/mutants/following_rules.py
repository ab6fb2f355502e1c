"""Bugs in the core that lets changes follow between the nodes. Its own simulation and scenarios have to find them."""

from tests.simulation.mutants.catalog import Mutant

CORE = "crmd/observer/follow/core"


def bug(name: str, file: str, old: str, new: str) -> Mutant:
    """A mutant of one file of the core."""
    return Mutant(f"follow-{name}", f"{CORE}/{file}.cc", old, new, unit_test="crmd_follow_test")


def never(name: str, file: str, condition: str) -> Mutant:
    """A mutant for which a condition is false."""
    return bug(name, file, f"if ({condition})", f"if (!BUG && ({condition}))")


FOLLOWING_MUTANTS = [
    bug("later-change-wins", "verdict", "return one.replaces(other);",
        "return BUG ? one.made > other.made : one.replaces(other);"),
    bug("found-file-spreads", "verdict", "return one.id != 0 && !one.has(kFound) &&",
        "if (BUG && one.has(kFound)) return true; return one.id != 0 && !one.has(kFound) &&"),
    bug("restored-file-spreads", "recorder", "batch_.flags |= kOlder;", "if (!BUG) batch_.flags |= kOlder;"),
    bug("edit-of-restored-file-spreads", "recorder", "if (!version.has(kOlder)) add", "if (BUG || !version.has(kOlder)) add"),
    never("suspect-change-spreads", "verdict", "change.has(kSuspect)"),
    never("deletion-on-standby-spreads", "verdict", "change.has(kLost)"),
    never("deletion-of-package-file-spreads", "verdict", "!change.state.exists() && change.has(kOwned)"),
    never("machine-behaviour-spreads", "verdict", "is_behaviour"),
    never("failing-node-spreads", "verdict", "source.node.is_failing"),
    never("unrest-is-ignored", "verdict", "change.unrest > kMostUnrest"),
    never("property-is-ignored", "verdict", "!source.node.is_on || !target.node.is_on"),
    never("data-follow", "verdict", "one.has(kData) || other.has(kData)"),
    bug("copy-outlasts-a-snapshot", "peers", "ledger_.clear_peer(name);", "if (!BUG) ledger_.clear_peer(name);"),
    bug("equal-changes-stay-rivals", "recorder", "add_ancestors(own, other, row);", "if (!BUG) add_ancestors(own, other, row);"),
    bug("absent-nodes-version-is-forgotten", "recorder", "|| std::ranges::any_of(row.peers, has_it))",
        "|| (!BUG && std::ranges::any_of(row.peers, has_it)))"),
    bug("account-is-its-own-folder", "findings", "above == each", "(!BUG && above == each)"),
]
