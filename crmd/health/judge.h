#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "policy/view/view.h"

namespace systole::crmd::health {

/// Sets the problems and the health of a view and of its services, from the rows of the table.
void judge(policy::view::View& view);

/// Repeats the last part of judge() after a caller has removed problems.
void summarize(policy::view::View& view);

/// The messages of the problems for which the cluster waits for a person, if they concern the whole
/// cluster, the resource with this id, or one of its members. Each names the command that helps.
std::vector<std::string> waiting_messages(policy::view::View view, std::string_view resource);

}  // namespace systole::crmd::health
