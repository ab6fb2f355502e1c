#pragma once

#include <vector>

#include "fencing/tools/options.h"
#include "lib/cli/output.h"
#include "lib/client/fencer_message.h"

namespace systole::fencing {

/// Prints what --history asks for: the last success, with --verbose everything, with --quiet the
/// time of the last success alone.
void print_history(const std::vector<client::FenceEvent>& events, const StonithRequest& request,
                   cli::Output& output);

/// Prints the answer to --last.
void print_last(const std::vector<client::FenceEvent>& events, const StonithRequest& request,
                cli::Output& output);

}  // namespace systole::fencing
