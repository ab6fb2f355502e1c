#pragma once

#include <string>
#include <vector>

#include "crmd/cli/input.h"

/// The input of commands that can also look at the past.
namespace systole::policy {

/// kInputOptions and --at. Its id is far above those of any command.
std::vector<cli::Option> timed_input_options();

/// Like read_cib(), but with --at the state comes from the history, and the plan is made for that
/// time. kUsage if --at is combined with another source.
base::Result<CibInput> read_timed_cib(const cli::CommandLine& line, std::string_view program);

/// With --at, a paragraph that says which time the output is about; otherwise empty.
std::string past_heading(const cli::CommandLine& line, const CibInput& input);

}  // namespace systole::policy
