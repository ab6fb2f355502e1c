#include "crmd/facts/sbd_settings.h"

#include <algorithm>

#include "lib/base/install_paths.h"
#include "lib/base/strings.h"
#include "lib/model/scalars.h"

namespace systole::crmd::facts {
namespace {

/// Takes the next assignment off `text`. A final backslash or an open quote continues a line.
std::string take_assignment(std::string_view& text, int& lines) {
  std::string out;
  char quote = 0;
  bool in_value = false;
  // The first and the last character of `out` that are not blanks. Trimming `out` at each step
  // would take quadratic time.
  char first = 0;
  char last = 0;
  const auto append = [&](char c) {
    out += c;
    if (base::trim(std::string_view(&c, 1)).empty()) return;
    last = c;
    if (first == 0) first = c;
  };
  while (!text.empty()) {
    const char c = text.front();
    text.remove_prefix(1);
    if (c == '\n') ++lines;
    if ((c == '\n' || c == '\r') && quote == 0) break;
    if (c == '\\' && quote != '\'' && in_value && !text.empty()) {
      if (text.front() == '\n') ++lines;
      if (text.front() != '\n') append(text.front());
      text.remove_prefix(1);
    } else if (c == quote) {
      quote = 0;
    } else if ((c == '"' || c == '\'') && quote == 0 && last == '=' && in_value) {
      quote = c;
    } else {
      append(c);
      in_value = in_value || (c == '=' && first != '#' && first != ';');
    }
  }
  return out;
}

base::Result<void> assign(std::string_view name, std::string_view value, SbdSettings& settings) {
  if (name == "SBD_DEVICE") {
    const auto devices = base::split(value, "; \t\n");
    settings.devices.assign(devices.begin(), devices.end());
  } else if (name == "SBD_WATCHDOG_DEV") {
    settings.watchdog_device = value.empty() ? SbdSettings().watchdog_device : std::string(value);
  } else if (name == "SBD_PACEMAKER") {
    settings.follows_cluster = value.empty() || model::is_true(value);
  } else if (name == "SBD_WATCHDOG_TIMEOUT") {
    const auto time = base::parse_duration(value.empty() ? "5" : value);
    if (!time || *time < std::chrono::seconds(1) || *time > std::chrono::hours(24) ||
        value.find_first_of("#;,.") != std::string_view::npos) {
      return {base::Errc::kInvalidArgument,
              base::cat(name, " must be a whole number of seconds, not '", value, "'")};
    }
    settings.watchdog_timeout = *time;
  } else if (!name.starts_with("SBD_") && name.find("SBD_") != std::string_view::npos) {
    return {base::Errc::kInvalidArgument,
            "systemd ignores this line because there is text before the variable's name"};
  }
  return {};
}

}  // namespace

base::Result<SbdSettings> parse_sbd_settings(std::string_view text) {
  if (text.find('\0') != std::string_view::npos) {
    return {base::Errc::kInvalidArgument, "the file has NUL bytes; save it as plain UTF-8"};
  }
  if (text.starts_with("\xEF\xBB\xBF#")) text.remove_prefix(3);
  SbdSettings settings;
  for (int lines = 0; !text.empty();) {
    const int first = lines + 1;
    const std::string assignment = take_assignment(text, lines);
    const std::string_view line = base::trim(assignment);
    if (line.empty() || line.starts_with('#') || line.starts_with(';')) continue;
    const std::size_t equals = line.find('=');
    base::Result<void> done(base::Errc::kInvalidArgument, "expected NAME=VALUE");
    if (equals != std::string_view::npos) {
      done =
          assign(base::trim(line.substr(0, equals)), base::trim(line.substr(equals + 1)), settings);
    }
    if (!done) return {done.error().code, base::cat("line ", first, ": ", done.error().message)};
  }
  return settings;
}

std::optional<SbdHeader> parse_sbd_header(std::string_view device, std::string_view dump) {
  const auto timeout = [dump](std::string_view label) -> std::optional<std::chrono::seconds> {
    for (const std::string_view line : base::split(dump, "\n")) {
      if (!line.starts_with(label)) continue;
      const auto seconds = base::parse_integer<int>(base::trim(line.substr(line.find(':') + 1)));
      if (seconds) return std::chrono::seconds(*seconds);
    }
    return std::nullopt;
  };
  const auto watchdog = timeout("Timeout (watchdog)");
  const auto msgwait = timeout("Timeout (msgwait)");
  if (!watchdog || !msgwait) return std::nullopt;
  return SbdHeader{std::string(device), *watchdog, *msgwait};
}

std::string sbd_path() {
  return base::cat(base::kSettingsDirectory, "/sbd");
}

}  // namespace systole::crmd::facts
