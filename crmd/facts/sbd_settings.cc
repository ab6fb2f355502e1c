#include "crmd/facts/sbd_settings.h"

#include "lib/base/install_paths.h"
#include "lib/base/strings.h"
#include "lib/model/scalars.h"
#include "lib/text/environment_file.h"

namespace systole::crmd::facts {
namespace {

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
  SbdSettings settings;
  using Kind = text::EnvironmentLine::Kind;
  for (const auto& line : text::read_environment_file(text, text::EnvironmentSyntax::kSystemd)) {
    if (line.kind == Kind::kComment) continue;
    base::Result<void> done(base::Errc::kInvalidArgument, "expected NAME=VALUE");
    if (line.kind == Kind::kAssignment) done = assign(line.name, base::trim(line.value), settings);
    if (done) continue;
    return {done.error().code, base::cat("line ", line.number, ": ", done.error().message)};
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
