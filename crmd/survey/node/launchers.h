#pragma once

#include <set>
#include <string>
#include <vector>

#include "crmd/survey/core/comparison.h"
#include "crmd/survey/node/survey.h"

/// Units and agents whose programs run elsewhere, as in a container.
namespace systole::observer {

/// What takes the work of a unit or an agent out of the observer's sight; empty if nothing does.
std::string find_launcher(Survey& survey, const std::string& owner);

/// The ids of the running containers that a member's units have started.
std::set<std::string> containers_of(Survey& survey, const Member& member);

/// Notes which of this node's files a container has open for writing, and returns its volumes that
/// have data.
std::vector<LocalData> sample_container(Survey& survey, const std::string& id,
                                        const std::string& member, ProcessSample& sample);

}  // namespace systole::observer
