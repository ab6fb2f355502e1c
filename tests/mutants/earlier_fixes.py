"""Mutants that turn off fixes from before the interlock. Each has the name of its case in PROGRAM."""

from dataclasses import dataclass

from tests.mutants.catalog import MEMBERSHIP, OPERATIONS, TRANSITION, Mutant, skip

PROGRAM = "crmd_earlier_fixes_test"


@dataclass(frozen=True)
class Fix:
    """A commit that closed one way to a double start or promotion."""

    commit: str
    kind: str  # The part of the interlock that makes up for it.
    mutant: Mutant


def never(name: str, path: str, condition: str) -> Mutant:
    """A mutant that makes a condition false."""
    return Mutant(name, path, condition, f"(!BUG && {condition})")


FIXES = [
    Fix("53415a58", "claim",
        skip("PromotionAfterAFailedDemotion", "policy/ordering/orderer.cc", "propagation.block_beside_promoted();")),
    Fix("f5a976a6", "claim", Mutant("RefreshOfAStoppedNode", OPERATIONS + "offline_records.cc", "|| can_be_probed(",
                                    "|| BUG || can_be_probed(")),
    Fix("1bb355ca", "claim", never("PendingNodeIsLostBeforeItsReport", MEMBERSHIP + "pending_nodes.cc",
                                   'entry.attribute("expected") != "member"')),
    Fix("2c8cc8a0", "migration",
        skip("RefreshOfAMigrationSource", OPERATIONS + "old_levels/migration_guards.cc", "reprobe(state, arrivals, 4);")),
    Fix("66fe0a64", "migration", skip("MigrationTargetStopsInMaintenance", "crmd/core/node_events.cc",
                                      "doubt_own_arrivals(state.operation_context());")),
    Fix("198f8be2", "membership",
        Mutant("FrozenPartitionUsesAFencedNode", "policy/placement/preparation.cc", "|| may_be_new", "|| (!BUG && may_be_new)")),
    Fix("d394a094", "membership", never("ControllerReturnsFromAPartitionAndDies", MEMBERSHIP + "membership.cc",
                                        "outdated && state.agreement.level >= 4")),
    Fix("1d40d6bb", "late fencing", never("FencingOfAnEarlierBoot", TRANSITION + "fences.cc", "event.target_returned")),
    Fix("21a6111c", "guest", skip("GuestOfAnUnprobedMachine", "lib/model/holds.cc", "hold_guest_fencings();")),
    Fix("c62cc059", "rename", Mutant("RenameWhileAStoppedNodeRunsIt", "policy/actions/probes.cc",
                                     "if (may_be_renamed_on(status_, id, node))",
                                     "if (!BUG && may_be_renamed_on(status_, id, node))")),
]
