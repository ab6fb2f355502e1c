#pragma once

#include <string>
#include <string_view>

#include "lib/base/result.h"
#include "lib/ocf/agent.h"

namespace systole::tester {

/// The agent under test.
struct Target {
  ocf::AgentName name{};
  std::string path{};  ///< absolute; symbolic links are kept, because agents look at their name
};

/// Finds the agent that a user means by `text`: a path (any text with a slash), a full name
/// ("ocf:heartbeat:IPaddr2"), or a type that only one provider or the working directory has. A
/// file outside a `resource.d` folder gets the provider "local".
///
/// Returns kNoSuchFile if there is no such agent, and kUsage if the text is ambiguous or names an
/// agent of another standard than OCF.
base::Result<Target> find_target(std::string_view text, const ocf::AgentRoots& roots = {});

}  // namespace systole::tester
