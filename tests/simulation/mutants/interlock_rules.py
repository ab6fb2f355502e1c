"""At least one mutant for each rule of doc/internals/interlock.md. The number in a name is that of the rule."""

from tests.simulation.mutants.catalog import MANY_RESOURCES, Mutant, only

FOLDER = "crmd/core/interlock/"


def hostile(name: str, file: str, old: str, new: str, *options: str) -> Mutant:
    """A mutant that the simulator's hostile planner finds within a few seeds."""
    return Mutant(name, FOLDER + file, old, new, (*only("hostile"), *options))


def unit(name: str, file: str, old: str, new: str) -> Mutant:
    """A mutant that a unit test finds, because a seed seldom has the events that it needs."""
    return Mutant(name, FOLDER + file, old, new, unit_test="crmd_interlock_test")


RULE_MUTANTS = [
    hostile("rule-01-other-claims-do-not-count", "gate.cc", "if (others.size() >= limit)", "if (!BUG && others.size() >= limit)"),
    hostile("rule-02-promotions-have-the-limit-of-starts", "gate.cc", "most = level == Level::kPromoted",
            "most = !BUG && level == Level::kPromoted", *MANY_RESOURCES),
    unit("rule-03-found-service-takes-no-claim", "claims.cc", "note_found(claim, operation,",
         "if (!BUG) note_found(claim, operation,"),
    unit("rule-04-probe-releases-a-pinned-claim", "claims.cc", "!is_early && !claim.is_pinned()",
         "!is_early && (!claim.is_pinned() || (BUG && claim.source.empty()))"),
    unit("rule-05-failed-stop-releases", "claims.cc", "|| rule.ignores_failed_stop", "|| BUG || rule.ignores_failed_stop"),
    unit("rule-05-other-parameters-release", "claims.cc", "const bool finds_it =", "const bool finds_it = BUG ||"),
    hostile("rule-06-migration-does-not-claim-its-target", "claims.cc", "if (departs) {", "if (!BUG && departs) {"),
    unit("rule-07-remote-claim-is-not-saved-first", "claims.cc", "return for_another ||", "return (!BUG && for_another) ||"),
    unit("rule-08-planned-fencing-empties-a-guest", "members.cc", "if (!row.machine.empty() &&",
         "if (!BUG && !row.machine.empty() &&"),
    unit("rule-09-old-id-does-not-count", "gate.cc", "elsewhere && may_be_renamed(claim)",
         "!BUG && elsewhere && may_be_renamed(claim)"),
    unit("rule-10-lost-node-keeps-its-row", "members.cc", "!roll.silent.contains(entry.first)",
         "(!BUG && !roll.silent.contains(entry.first))"),
    unit("rule-11-fencing-outlasts-a-join", "members.cc", "ledger.era = round;", "if (!BUG) ledger.era = round;"),
    unit("rule-11-fencing-outlasts-the-return-of-quorum", "members.cc", "if (quorate && !ledger.quorate",
         "if (!BUG && quorate && !ledger.quorate"),
    unit("rule-12-any-group-writes-a-copy", "ledger.cc", "if (!ledger.whole) return;\n  Copy",
         "if (!ledger.whole && !(BUG && ledger.active)) return;\n  Copy"),
    unit("rule-13-joining-node-stays-down-in-the-copy", "members.cc", "forget_in_copy(ledger, member);",
         "if (!BUG) forget_in_copy(ledger, member);"),
    unit("rule-14-goodbye-drops-the-claims", "members.cc", "down.claims = std::move(", "if (!BUG) down.claims = std::move("),
    unit("rule-14-leaving-node-keeps-its-copy", "members.cc", "if (!is_last ||", "if ((!BUG && !is_last) ||"),
    hostile("rule-15-start-needs-no-right", "gate.cc", "check_right(level, rights);", "if (!BUG) check_right(level, rights);"),
    unit("rule-15-right-passes-to-a-node-without-a-copy", "gate.cc", "row->second.has_copy", "(BUG || row->second.has_copy)"),
    unit("rule-16-unknown-remote-node-is-empty", "members.cc", "|| are_unused ||", "|| BUG || are_unused ||"),
]
