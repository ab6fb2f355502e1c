#include "crmd/admin/machines/calling_user.h"

#include <pwd.h>
#include <unistd.h>

#include <cstdlib>

#include "lib/base/strings.h"
#include "lib/process/file.h"

namespace systole::crmd::machines {
namespace {

pid_t parent_of(pid_t pid) {
  const std::string status = process::read_file(base::cat("/proc/", pid, "/status")).value_or("");
  for (const std::string_view line : base::split(status, "\n")) {
    if (!line.starts_with("PPid:")) continue;
    return base::parse_integer<pid_t>(base::trim(line.substr(line.find(':') + 1))).value_or(0);
  }
  return 0;
}

/// sudo removes the variable from our environment, but the shell that has called sudo still has it.
std::string find_agent_variable() {
  for (pid_t pid = ::getpid(); pid > 1; pid = parent_of(pid)) {
    const std::string all = process::read_file(base::cat("/proc/", pid, "/environ")).value_or("");
    for (const std::string_view variable : base::split(all, std::string_view("\0", 1))) {
      if (variable.starts_with("SSH_AUTH_SOCK=")) return std::string(variable);
    }
  }
  return "";
}

}  // namespace

std::vector<std::string> as_calling_user() {
  const char* text = std::getenv("SUDO_UID");
  const uid_t uid = base::parse_integer<uid_t>(text == nullptr ? "" : text).value_or(0);
  passwd user{};
  passwd* found = nullptr;
  std::string buffer(std::size_t{1} << 16U, '\0');
  if (::geteuid() != 0 || uid == 0 ||
      ::getpwuid_r(uid, &user, buffer.data(), buffer.size(), &found) != 0 || found == nullptr) {
    return {};
  }
  std::vector<std::string> words = {"setpriv",
                                    base::cat("--reuid=", uid),
                                    base::cat("--regid=", user.pw_gid),
                                    "--init-groups",
                                    "env",
                                    base::cat("HOME=", user.pw_dir),
                                    base::cat("USER=", user.pw_name),
                                    base::cat("LOGNAME=", user.pw_name)};
  if (std::string agent = find_agent_variable(); !agent.empty()) words.push_back(std::move(agent));
  return words;
}

}  // namespace systole::crmd::machines
