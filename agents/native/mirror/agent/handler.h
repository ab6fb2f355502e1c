#pragma once

#include <string>
#include <string_view>

/// The uses of the agent's program that are no OCF actions. Each returns the exit code.
namespace systole::mirror {

/// `mirror fence-peer`, which DRBD calls before a copy writes alone. For a primary, it waits
/// without a limit until the watcher allows that, or until the peer is back.
int run_handler(const std::string& mirror);

/// `mirror ask MIRROR REQUEST`, for the commands of `systole`: 0 for yes, 1 for no, and 7 if no
/// watcher runs.
int run_question(const std::string& mirror, std::string_view request);

}  // namespace systole::mirror
