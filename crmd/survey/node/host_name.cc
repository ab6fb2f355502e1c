#include "crmd/survey/node/host_name.h"

#include <sys/utsname.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <vector>

#include "agents/native/mirror/control/resource_text.h"
#include "agents/native/mirror/control/settings.h"
#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"
#include "lib/process/file.h"

namespace systole::observer {
namespace {

/// The hosts of a resource file; none unless its device exists, and needs the host name.
std::vector<std::string> hosts_of_running_mirror(const std::string& path) {
  const std::string text = process::read_file(path).value_or("");
  if (text.find(mirror::kProgramPath) != std::string::npos) return {};
  if (access(mirror::device_in(text).c_str(), F_OK) != 0) return {};
  const std::vector<std::string_view> words = mirror::resource_words(text);
  std::vector<std::string> hosts;
  for (std::size_t i = 0; i + 1 < words.size(); ++i) {
    if (words[i] == "on") hosts.emplace_back(words[i + 1]);
  }
  return hosts;
}

bool have_same_short_name(std::string_view one, std::string_view other) {
  return base::equal_ignoring_case(one.substr(0, one.find('.')), other.substr(0, other.find('.')));
}

}  // namespace

std::string own_host_name() {
  utsname machine{};
  uname(&machine);
  return machine.nodename;
}

std::optional<model::ReadinessFinding> probe_host_name(const std::string& node) {
  const std::string name = own_host_name();
  std::error_code error;
  for (std::filesystem::directory_iterator entry(mirror::kResourceFolder, error), end;
       !error && entry != end; entry.increment(error)) {
    if (entry->path().extension() != ".res") continue;
    const std::vector<std::string> hosts = hosts_of_running_mirror(entry->path());
    const auto is_present = [&](const std::string& host) {
      return base::equal_ignoring_case(host, name);
    };
    if (hosts.empty() || std::ranges::any_of(hosts, is_present)) continue;
    model::ReadinessFinding finding{
        std::string(model::readiness_rule::kHostDiffers), name,
        base::cat("The host name of ", node, " is now ", name,
                  ", which its mirror does not know from ", entry->path().string()),
        "", node};
    for (const std::string& host : hosts) {
      if (have_same_short_name(host, node))
        finding.repair = "hostnamectl set-hostname " + base::shell_quote(host);
    }
    return finding;
  }
  return std::nullopt;
}

}  // namespace systole::observer
