#pragma once

#include <string>
#include <string_view>

namespace systole::crmd::config_command {

/// A CIB, a log or any other text without its secrets. XML stays well-formed.
std::string without_secrets(std::string_view text);

}  // namespace systole::crmd::config_command
