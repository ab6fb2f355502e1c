#pragma once

#include <string>

#include "crmd/observer/follow/core/replica.h"
#include "lib/model/readiness.h"

/// What people are told about the differences.
namespace systole::observer::follow {

/// A change that has waited for this long becomes a finding, unless a person has asked for the
/// wait.
inline constexpr std::chrono::minutes kLongestHold{10};

/// A difference must last so long, because a command may be about to end it.
inline constexpr std::chrono::seconds kConfirmation{10};

/// The name of a reason in the JSON of `systole files`.
std::string_view name_of_reason(Reason reason);

/// A sentence without its full stop.
std::string describe(const std::string& key, const Verdict& verdict);

/// Adds what the replica knows to the report of its node. The findings of the services lose the
/// files and accounts for which the replica has the better answer. `is_standby` says whether any
/// service could fail over to this node.
void amend_report(const Replica& replica, bool is_standby, Now now, model::ReadinessReport& report);

}  // namespace systole::observer::follow
