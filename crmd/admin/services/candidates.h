#pragma once

#include <set>

#include "crmd/admin/services/node_work.h"

/// The checks of changed primitives that do not depend on their kind.
namespace systole::crmd::services {

/// The primitives that are new, have another agent or other parameters, or have one of the ids
/// `also`.
std::vector<Candidate> find_candidates(const change::Preview& preview,
                                       const std::set<std::string>& also);

/// Whether a node is meant to take over a top-level resource. The ban of a move does not count.
bool is_standby_for(xml::Element configuration, xml::Element top, const std::string& node);

/// Lets the agent validate a candidate on a node.
base::Result<void> validate_candidate(machines::Machine& node, const Candidate& candidate,
                                      Work& work);

/// The beginning of the objection that validate_candidate() has to a member.
std::string cannot_run(const std::string& node, const std::string& member);

}  // namespace systole::crmd::services
