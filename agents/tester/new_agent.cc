#include "agents/tester/new_agent.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <string_view>

#include "agents/tester/scripts.h"
#include "lib/base/strings.h"
#include "lib/process/unique_fd.h"

namespace systole::tester {
namespace {

constexpr std::string_view kNamePlaceholder = "AGENT_NAME";

/// The name appears unquoted in shell code and in XML.
bool is_agent_name(std::string_view name) {
  const auto allowed = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == '-' || c == '.';
  };
  return !name.empty() && std::isalnum(static_cast<unsigned char>(name.front())) != 0 &&
         std::all_of(name.begin(), name.end(), allowed);
}

std::string agent_script(const std::string& name, AgentTemplate kind) {
  std::string text(kind == AgentTemplate::kPlain ? kPlainAgentScript : kPromotableAgentScript);
  for (std::size_t at = text.find(kNamePlaceholder); at != std::string::npos;
       at = text.find(kNamePlaceholder, at + name.size())) {
    text.replace(at, kNamePlaceholder.size(), name);
  }
  return text;
}

bool write_whole(int fd, std::string_view text) {
  while (!text.empty()) {
    const ssize_t written = write(fd, text.data(), text.size());
    if (written < 0) return false;
    text.remove_prefix(static_cast<std::size_t>(written));
  }
  return true;
}

}  // namespace

base::Result<void> write_new_agent(const std::string& path, AgentTemplate kind) {
  const std::string name = std::filesystem::path(path).filename().string();
  if (!is_agent_name(name)) {
    return {base::Errc::kUsage,
            base::cat("'", name, "' is not a valid name for an agent: start with a letter or a ",
                      "digit, and use only letters, digits, '_', '-' and '.'")};
  }
  const process::UniqueFd file(open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0755));
  if (!file && errno == EEXIST) {
    return {base::Errc::kExists, base::cat(path, " already exists; choose another name")};
  }
  // The mode must not depend on the umask, because the controller runs meta-data as another user.
  if (file && write_whole(file.get(), agent_script(name, kind)) && fchmod(file.get(), 0755) == 0) {
    return {};
  }
  const std::string reason = std::strerror(errno);
  if (file) unlink(path.c_str());
  return {base::Errc::kIo, base::cat("cannot write ", path, ": ", reason)};
}

}  // namespace systole::tester
