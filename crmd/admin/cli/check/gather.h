#pragma once

#include <string>
#include <vector>

#include "crmd/admin/cli/check/facts.h"
#include "crmd/facts/source.h"

namespace systole::crmd::check_command {

inline constexpr cli::CommandOption kNoSsh{"no-ssh", 0, "",
                                           "Do not ask the nodes about their agents and files"};

/// Adds Corosync's and sbd's settings, agent metadata, the history and the nodes' answers to
/// `facts`. Returns one sentence for each part that could not be checked. It fails only for a file
/// that the user has named.
base::Result<std::vector<std::string>> gather(const cli::Call& call, const facts::Source& source,
                                              xml::Element cib, Facts& facts);

}  // namespace systole::crmd::check_command
