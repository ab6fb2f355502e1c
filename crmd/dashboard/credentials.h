#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "lib/base/result.h"

/// The token that clients must present, and the account under which the server runs.
namespace systole::crmd::dashboard {

/// A new random token, or the one in `file`. A missing file is created with mode 0600.
base::Result<std::string> load_token(const std::optional<std::string>& file);

/// Takes the same time wherever the first difference is.
bool token_matches(std::string_view token, std::string_view offered);

/// Root becomes `user`, with haclient as its only group. The default is systole-dashboard, or
/// nobody where that account is missing. Other users stay who they are.
base::Result<void> drop_privileges(const std::optional<std::string>& user);

}  // namespace systole::crmd::dashboard
