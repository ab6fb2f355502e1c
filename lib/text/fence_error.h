#pragma once

#include <map>
#include <string>
#include <string_view>

namespace systole::text {

/// Whether a parameter of a fence agent is certain to hold a secret. is_secret_name() also takes
/// names that only look like it, such as auth_url.
bool is_fence_secret(std::string_view parameter);

/// What a failed fence agent has printed, as one line. It lacks time stamps, repetitions, the
/// frames of a traceback, warnings about options, and the secrets among `parameters`. Advice is
/// added to the messages that name no cause.
std::string fence_error(std::string_view output,
                        const std::map<std::string, std::string>& parameters);

}  // namespace systole::text
