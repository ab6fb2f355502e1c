#include "crmd/dashboard/credentials.h"

#include <fcntl.h>
#include <gnutls/gnutls.h>
#include <grp.h>
#include <pwd.h>
#include <sys/prctl.h>
#include <sys/random.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cerrno>
#include <cstdio>

#include "lib/base/accounts.h"
#include "lib/base/strings.h"
#include "lib/ipc/credentials.h"
#include "lib/process/file.h"
#include "lib/process/unique_fd.h"

namespace systole::crmd::dashboard {
namespace {

constexpr std::size_t kShortestToken = 16;
constexpr std::size_t kLongestToken = 256;

base::Result<std::string> create_token_file(const std::string& file) {
  auto token = random_token();
  if (!token) return token;
  const auto created = process::create_file(file, *token + "\n", {.mode = 0600, .sync = true});
  if (!created) return {base::Errc::kIo, "the token file: " + created.error().message};
  return token;
}

}  // namespace

base::Result<std::string> random_token() {
  std::array<unsigned char, 20> bytes{};
  if (getentropy(bytes.data(), bytes.size()) != 0)
    return process::system_error("generate a token", errno);
  constexpr std::string_view kDigits = "0123456789abcdef";
  std::string token;
  for (const unsigned char byte : bytes) token += {kDigits[byte / 16], kDigits[byte % 16]};
  return token;
}

bool is_token(std::string_view text) {
  const auto allowed = [](unsigned char c) { return std::isalnum(c) != 0 || c == '-' || c == '_'; };
  return text.size() >= kShortestToken && text.size() <= kLongestToken &&
         std::ranges::all_of(text, allowed);
}

base::Result<std::string> load_token(const std::optional<std::string>& file) {
  if (!file) return random_token();
  const process::UniqueFd fd(open(file->c_str(), O_RDONLY | O_CLOEXEC));
  if (!fd && errno == ENOENT) return create_token_file(*file);
  std::array<char, 2 * kLongestToken> buffer{};
  const ssize_t size = fd ? read(fd.get(), buffer.data(), buffer.size()) : -1;
  if (size < 0) return process::system_error("read the token file " + *file, errno);
  const std::string token(base::trim({buffer.data(), static_cast<std::size_t>(size)}));
  if (!is_token(token)) {
    return {base::Errc::kInvalidArgument,
            base::cat("the token in ", *file, " must have 16 to 256 letters, digits, '-' or '_'; ",
                      "delete the file to get a new token")};
  }
  return token;
}

bool token_matches(std::string_view token, std::string_view offered) {
  return token.size() == offered.size() &&
         gnutls_memcmp(token.data(), offered.data(), token.size()) == 0;
}

base::Result<Account> choose_account(const std::optional<std::string>& user) {
  if (geteuid() != 0) {
    if (user) return {base::Errc::kUsage, "only root can use --user"};
    return Account{ipc::user_name(geteuid()), geteuid(), getegid()};
  }
  const std::optional<gid_t> haclient = ipc::daemon_gid();
  std::string name = user.value_or(base::kDashboardUser);
  const passwd* account = getpwnam(name.c_str());
  if (account == nullptr && !user) {
    std::fputs("systole dashboard: there is no user systole-dashboard; running as nobody\n",
               stderr);
    name = "nobody";
    account = getpwnam(name.c_str());
  }
  if (account == nullptr || account->pw_uid == 0) {
    return {base::Errc::kUsage, base::cat("there is no unprivileged user '", name, "'")};
  }
  if (name == base::kDashboardUser) return Account{name, account->pw_uid, account->pw_gid};
  // Corosync looks only at the primary group.
  return Account{name, account->pw_uid, haclient.value_or(account->pw_gid)};
}

base::Result<void> drop_privileges(const Account& account) {
  prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  // Passwords pass through this process, so no other one of the account may read its memory.
  prctl(PR_SET_DUMPABLE, 0, 0, 0, 0);
  if (geteuid() != 0) return {};
  const auto& [name, uid, gid] = account;
  if (setgroups(1, &gid) != 0 || setresgid(gid, gid, gid) != 0 || setresuid(uid, uid, uid) != 0) {
    return process::system_error("become user " + name, errno);
  }
  return {};
}

}  // namespace systole::crmd::dashboard
