#include "lib/text/fence_error.h"

#include <algorithm>
#include <vector>

#include "lib/base/strings.h"
#include "lib/text/masking.h"

namespace systole::text {
namespace {

/// The agents' library logs "2026-01-31 12:00:00,123 ERROR: text".
std::string_view without_log_prefix(std::string_view line) {
  // Before it has set up its log, the form is "ERROR:root:text".
  for (const std::string_view prefix : {"ERROR:root:", "WARNING:root:"}) {
    if (line.starts_with(prefix)) return line.substr(prefix.size());
  }
  for (const std::string_view level : {" ERROR: ", " WARNING: "}) {
    const std::size_t at = line.find(level);
    if (at != std::string_view::npos && line.find_first_not_of("0123456789-:, ") > at) {
      return line.substr(at + level.size());
    }
  }
  return line;
}

/// An agent may quote the command line of a tool, where no name marks the secret.
std::string without_secrets(std::string line,
                            const std::map<std::string, std::string>& parameters) {
  for (const auto& [name, value] : parameters) {
    if (value.empty() || !is_fence_secret(name)) continue;
    for (std::size_t at = line.find(value); at != std::string::npos;
         at = line.find(value, at + kMask.size())) {
      line.replace(at, value.size(), kMask);
    }
  }
  return mask_text(line);
}

bool is_noise(std::string_view line) {
  return line.empty() || line == "Please use '-h' for usage" ||
         line.starts_with("Parse error: Ignoring");
}

/// fence_redfish does not look at the status of an answer. After a refused login, it prints nothing
/// or misses a field.
bool names_no_cause(std::string_view line) {
  return line.ends_with("plug is not available") || line.ends_with("Connection timed out") ||
         line.ends_with("login to fencing device") || line.starts_with("KeyError") ||
         line.starts_with("Unable to get PowerState");
}

}  // namespace

bool is_fence_secret(std::string_view parameter) {
  const std::string name = base::to_lower(parameter);
  // Only the end counts: password_script and token_file are paths.
  constexpr std::string_view kEndings =
      "password passwd passphrase pass pwd secret token community apikey api_key access_key "
      "secret_key private_key authkey hexadecimal_kg";
  return std::ranges::any_of(base::split(kEndings, " "),
                             [&](std::string_view ending) { return name.ends_with(ending); });
}

std::string fence_error(std::string_view output,
                        const std::map<std::string, std::string>& parameters) {
  std::vector<std::string> lines;
  bool in_traceback = false;
  for (const std::string_view raw : base::split(output, "\r\n")) {
    // Python also indents the line of code that a warning is about.
    in_traceback = raw.starts_with("Traceback (") ||
                   raw.find(": DeprecationWarning: ") != std::string_view::npos ||
                   (in_traceback && raw.starts_with(' '));
    const std::string_view line = base::trim(without_log_prefix(raw));
    if (in_traceback || is_noise(line)) continue;
    std::string masked = without_secrets(std::string(line), parameters);
    if (std::ranges::count(lines, masked) == 0) lines.push_back(std::move(masked));
  }
  // A verbose agent prints its whole dialogue before the cause.
  constexpr std::ptrdiff_t kMostLines = 3;
  if (std::ssize(lines) > kMostLines) lines.erase(lines.begin(), lines.end() - kMostLines);
  const bool logs_in = parameters.contains("username") || parameters.contains("login");
  if (lines.empty() ? logs_in : names_no_cause(lines.back())) {
    lines.emplace_back("check the address, the user and the password");
  }
  return base::join(lines, "; ");
}

}  // namespace systole::text
