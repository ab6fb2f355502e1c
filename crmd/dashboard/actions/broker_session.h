#pragma once

#include <filesystem>

#include "crmd/dashboard/actions/channel.h"

namespace systole::crmd::dashboard {

/// Serves one login in a process of its own, which begins as root. If PAM accepts the password, the
/// process becomes that user for good, and runs actions until the login or the connection ends.
/// `programs` is the folder of the daemons.
void serve_login(const Channel& channel, const std::filesystem::path& programs);

}  // namespace systole::crmd::dashboard
