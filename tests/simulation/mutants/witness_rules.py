"""Planted bugs in the cores of the guard and the mirror. doc/internals/witness.md has the rules that they break."""

from tests.simulation.mutants.catalog import Mutant

GUARD = "fencing/witness/core/"
MIRROR = "agents/native/mirror/core/"


def guard(name: str, file: str, condition: str, broken: str) -> Mutant:
    """A mutant that the guard's unit tests find."""
    return Mutant(f"witness-{name}", GUARD + file, condition, broken, unit_test="fencing_witness_test")


def mirror(name: str, file: str, condition: str, broken: str) -> Mutant:
    """A mutant that the mirror's unit tests find."""
    return Mutant(f"witness-{name}", MIRROR + file, condition, broken, unit_test="agents_native_mirror_test")


WITNESS_MUTANTS = [
    guard("unlisted-copy-takes", "record.cc", "return !owner_of(right).empty()",
          "return !(BUG && right != kSoleRight) && !owner_of(right).empty()"),
    guard("read-is-enough", "rights.cc", "result.was_written && names_node", "(BUG || result.was_written) && names_node"),
    guard("unsettled-node-promises", "rights.cc", "if (is_idle(right)) promised_[right]",
          "if (is_idle(right) || (BUG && !owns(right))) promised_[right]"),
    guard("old-grant-counts", "rights.cc", "granted->second == token", "(BUG || granted->second == token)"),
    guard("grant-before-save", "rights.cc", "set_intersection(saved,", "set_intersection(BUG ? promised_ : saved,"),
    guard("promise-binds-nobody", "rights.cc", "return !value_for(promised_", "return !BUG && !value_for(promised_"),
    guard("promise-never-ends", "rights.cc", "return peer.idle.contains(", "return !BUG && peer.idle.contains("),
    guard("override-beats-later-record", "rights.cc", "result.revision > tenures_.forced_at",
          "!BUG && result.revision > tenures_.forced_at"),
    guard("result-outlasts-promise", "guard.cc", "if (rights_.hear(rights))", "if (rights_.hear(rights) && !BUG)"),
    guard("failed-disk-is-not-recorded", "guard.cc", "if (state == CopyState::kAhead) wish(",
          "if (!BUG && state == CopyState::kAhead) wish("),
    guard("unknown-copy-is-settled", "guard.cc", "return state == CopyState::kInSync ||",
          "return (BUG && state == CopyState::kUnknown) || state == CopyState::kInSync ||"),
    guard("stale-node-holds", "guard.cc", "if (!could_serve() &&", "if (!BUG && !could_serve() &&"),
    guard("loser-takes-a-mirror", "guard.cc", "if ((wins || needs_no_win)",
          "if ((wins || needs_no_win || (BUG && !mirror.empty()))"),
    guard("unleased-peer-is-fenced", "guard.cc", "|| !may_rely_on_lease())", "|| (!BUG && !may_rely_on_lease()))"),
    guard("lease-ends-without-agreement", "guard.cc", "!rights_.owns(lease_right(seen_.name))",
          "(!BUG && !rights_.owns(lease_right(seen_.name)))"),
    guard("missed-revision-is-ignored", "guard.cc", ": !confines_peer())", ": !BUG && !confines_peer())"),
    guard("reliance-is-ignored", "guard.cc", "? has_peer_relied &&", "? !BUG && has_peer_relied &&"),
    guard("read-confirms-without-entry", "guard.cc", "if (own.relies &&", "if ((BUG || own.relies) &&"),
    guard("boot-forgets-the-peers-lease", "lease.cc", "if (!end) unknown_until_", "if (!BUG && !end) unknown_until_"),
    guard("no-margin", "lease.cc", "now + model::term_with_margin(term)", "now + (BUG ? term : model::term_with_margin(term))"),
    guard("own-failed-copy-stays-listed", "guard.cc", "if (peer.empty() ||", "if (BUG || peer.empty() ||"),
    guard("older-record-stays-valid", "record_view.cc", "if (!result.record.is_void)", "if (!BUG && !result.record.is_void)"),
    mirror("permit-outlasts-link", "witness_rule.cc", "|| seen.events.was_linked)", "|| (!BUG && seen.events.was_linked))"),
    mirror("other-disk-takes-over", "witness_rule.cc", "is_known_disk = seen", "is_known_disk = BUG || seen"),
    mirror("drbd-flag-is-a-proof", "copy.cc", "  if (seen.witness.is_used) return false;",
           "  if (!BUG && seen.witness.is_used) return false;"),
    mirror("any-link-is-trusted", "copy.cc", "(drbd.is_in_sync() || witness_rule_", "(BUG || drbd.is_in_sync() || witness_rule_"),
    mirror("snapshot-connects", "copy.cc", "may_connect() ? Answer::kYes", "may_connect() || BUG ? Answer::kYes"),
    mirror("used-snapshot-is-overwritten", "rollback.cc", "|| was_used ||", "|| (!BUG && was_used) ||"),
    mirror("snapshot-is-erased-without-source", "repairs.cc", "&& has_source &&", "&& (BUG || has_source) &&"),
]
