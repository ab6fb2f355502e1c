#include "crmd/cli/fence/agent_error.h"

#include <algorithm>
#include <vector>

#include "crmd/cli/fence/request.h"
#include "lib/base/strings.h"
#include "lib/text/masking.h"

namespace systole::crmd::fence_command {
namespace {

/// The agents' library logs "2026-01-31 12:00:00,123 ERROR: text".
std::string_view without_log_prefix(std::string_view line) {
  for (const std::string_view level : {" ERROR: ", " WARNING: "}) {
    const std::size_t at = line.find(level);
    if (at != std::string_view::npos && line.find_first_not_of("0123456789-:, ") > at) {
      return line.substr(at + level.size());
    }
  }
  return line;
}

/// An agent may quote the command line of a tool, where no name marks the secret.
std::string without_secrets(std::string line, const plan_command::Parameters& parameters) {
  for (const auto& [name, value] : parameters) {
    if (value.empty() || !holds_secret(name)) continue;
    for (std::size_t at = line.find(value); at != std::string::npos;
         at = line.find(value, at + text::kMask.size())) {
      line.replace(at, value.size(), text::kMask);
    }
  }
  return text::mask_text(line);
}

}  // namespace

std::string agent_error(std::string_view output, const plan_command::Parameters& parameters) {
  std::vector<std::string> lines;
  bool in_traceback = false;
  for (const std::string_view raw : base::split(output, "\r\n")) {
    in_traceback = raw.starts_with("Traceback (") || (in_traceback && raw.starts_with(' '));
    const std::string_view line = base::trim(without_log_prefix(raw));
    if (in_traceback || line.empty() || line == "Please use '-h' for usage") continue;
    std::string masked = without_secrets(std::string(line), parameters);
    if (std::ranges::count(lines, masked) == 0) lines.push_back(std::move(masked));
  }
  return base::join(lines, "; ");
}

}  // namespace systole::crmd::fence_command
