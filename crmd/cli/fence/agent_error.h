#pragma once

#include <string>
#include <string_view>

#include "crmd/cli/plan/editing.h"

namespace systole::crmd::fence_command {

/// What a failed fence agent has printed, as one line. It lacks time stamps, repetitions, the
/// frames of a traceback, the usage hint, and the secrets among `parameters`.
std::string agent_error(std::string_view output, const plan_command::Parameters& parameters);

}  // namespace systole::crmd::fence_command
