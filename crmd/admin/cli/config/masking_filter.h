#pragma once

#include <string>
#include <string_view>

#include "lib/text/known_secrets.h"

namespace systole::crmd::config_command {

/// A CIB, a log or any other text without its secrets. XML stays well-formed.
std::string without_secrets(std::string_view text, const text::KnownSecrets& known);

}  // namespace systole::crmd::config_command
