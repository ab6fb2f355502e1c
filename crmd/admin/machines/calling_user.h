#pragma once

#include <string>
#include <vector>

namespace systole::crmd::machines {

/// The words that run a program as the user who has called sudo, with that user's home and ssh
/// agent. Empty unless this process runs as root under sudo.
std::vector<std::string> as_calling_user();

}  // namespace systole::crmd::machines
