#pragma once

#include <string>

#include "crmd/core/interlock/gate.h"
#include "crmd/core/interlock/ledger.h"

/// How operations take, pin and release claims (rules 3 to 9). All members call these functions at
/// the same place in the order of messages.
namespace systole::crmd::interlock {

/// `sender` is going to give the operation to an executor, with exactly these parameters. If its
/// key is in Ledger::unsaved afterwards, that must wait.
void note_order(Ledger& ledger, const Operation& operation, const std::string& sender,
                const Verdict& verdict);

/// A member has saved the claim of the order with this key.
void note_saved(Ledger& ledger, const std::string& key, const std::string& member);

/// An executor has reported this result to `sender`. A timeout at the DC is not one.
void note_result(Ledger& ledger, const OperationResult& result, const std::string& sender);

/// The operation has no result, and will not begin any more.
void unpin(Ledger& ledger, const Place& place, const std::string& key);

/// Rule 18: the resource counts as running there, in its highest role, until it has been probed.
void note_end_of_maintenance(Ledger& ledger, const Place& place);

/// A person says that the resource does not run there. Returns false if it has no claim.
bool release(Ledger& ledger, const Place& place);

/// Ends what depended on claims or machines that are gone: migrations, pins and the rows of guests.
void settle(Ledger& ledger);

/// Whether the resource may be running on any known machine.
bool is_claimed(const Ledger& ledger, const std::string& resource);

}  // namespace systole::crmd::interlock
