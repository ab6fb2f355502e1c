#pragma once

#include <sys/types.h>

#include <optional>
#include <string>
#include <string_view>

#include "lib/base/result.h"

/// The token that clients must present, and the account under which the server runs.
namespace systole::crmd::dashboard {

base::Result<std::string> random_token();

/// Whether the text has 16 to 256 letters, digits, '-' or '_', and so needs no escaping in a URL.
bool is_token(std::string_view text);

/// A new random token, or the one in `file`. A missing file is created with mode 0600.
base::Result<std::string> load_token(const std::optional<std::string>& file);

/// Takes the same time wherever the first difference is.
bool token_matches(std::string_view token, std::string_view offered);

struct Account {
  std::string name;
  uid_t uid = 0;
  gid_t gid = 0;
};

/// For root, that is `user` with the group haclient. The default is systole-dashboard, which
/// keeps its own group, or nobody where that account is missing. Other users stay who they are.
base::Result<Account> choose_account(const std::optional<std::string>& user);

/// Root becomes that account, with its group as the only one.
base::Result<void> drop_privileges(const Account& account);

}  // namespace systole::crmd::dashboard
