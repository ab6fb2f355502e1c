#include "crmd/cli/agent/options.h"

#include <cstdlib>
#include <filesystem>
#include <string>
#include <string_view>
#include <system_error>

#include "lib/base/strings.h"

namespace systole::crmd::agent_command {
namespace {

using base::Errc;

/// Prefers the keeper that was built or installed together with this program.
std::string keeper_path() {
  const std::string name = "systole-agent-keeper";
  const char* chosen = std::getenv("SYSTOLE_DAEMON_DIR");
  if (chosen != nullptr && *chosen == '/') return base::cat(chosen, "/", name);
  std::error_code error;
  const std::filesystem::path own =
      std::filesystem::read_symlink("/proc/self/exe", error).parent_path();
  for (const std::filesystem::path& folder : {own, own.parent_path() / "lib/pacemaker"}) {
    if (folder.is_absolute() && std::filesystem::exists(folder / name, error)) return folder / name;
  }
  return "/usr/lib/pacemaker/" + name;
}

base::Result<void> read_pair(const std::string& text, tester::NamedValues& values) {
  const std::size_t equals = text.find('=');
  if (equals == 0 || equals == std::string::npos) {
    return {Errc::kUsage, base::cat("'", text, "' does not have the form NAME=VALUE")};
  }
  const std::string name = text.substr(0, equals);
  if (!values.emplace(name, text.substr(equals + 1)).second) {
    return {Errc::kUsage, base::cat("'", name, "' is given twice")};
  }
  return {};
}

base::Result<void> read_variable(const std::string& text, tester::Settings& settings) {
  if (text.starts_with("OCF_")) {
    return {Errc::kUsage,
            "--env cannot set OCF_ variables, because the executor replaces them; "
            "use NAME=VALUE for a parameter and --meta for a meta attribute"};
  }
  return read_pair(text, settings.environment);
}

base::Result<void> read_duration(std::string_view option, const std::string& text,
                                 base::Milliseconds& duration) {
  const base::Result<base::Milliseconds> read = base::parse_duration(text);
  if (!read || read->count() <= 0 || *read > std::chrono::hours(24)) {
    return {Errc::kUsage,
            base::cat(option, " needs a duration from 1ms to 24h, such as 20s, not '", text, "'")};
  }
  duration = *read;
  return {};
}

base::Result<void> read_kind(const std::string& text, tester::Settings& settings) {
  if (text == "primitive") {
    settings.kind = tester::ResourceKind::kPrimitive;
  } else if (text == "clone") {
    settings.kind = tester::ResourceKind::kClone;
  } else if (text == "promotable") {
    settings.kind = tester::ResourceKind::kPromotable;
  } else {
    return {Errc::kUsage, base::cat("--as needs primitive, clone or promotable, not '", text, "'")};
  }
  return {};
}

base::Result<void> read_skipped(const std::string& text, tester::Settings& settings) {
  for (const std::string_view name : base::split(text, ",")) {
    const std::optional<tester::Rule> rule = tester::find_rule(name);
    if (!rule) {
      return {Errc::kUsage,
              base::cat("there is no rule '", name, "'; 'systole agent rules' lists them")};
    }
    if (!tester::info(*rule).skippable) {
      return {Errc::kUsage,
              base::cat("the rule '", name, "' cannot be skipped, because other checks need it")};
    }
    settings.skipped.insert(*rule);
  }
  return {};
}

base::Result<void> read_option(int id, const std::string& value, tester::Settings& settings) {
  switch (id) {
    case kPromotable:
      return {Errc::kUsage, "--promotable is an option of 'new'; for a test, use --as=promotable"};
    case kResource:
      if (value.empty() || value.find_first_of("/: \t\n") != std::string::npos) {
        return {Errc::kUsage, base::cat("'", value, "' is not a valid resource ID")};
      }
      settings.resource = value;
      return {};
    case kAs:
      return read_kind(value, settings);
    case kMeta:
      return read_pair(value, settings.meta);
    case kEnv:
      return read_variable(value, settings);
    case kTimeout:
      return read_duration("--timeout", value, settings.timeout.emplace());
    case kSettle:
      return read_duration("--settle", value, settings.settle_time);
    case kSkip:
      return read_skipped(value, settings);
    default:
      return {};
  }
}

}  // namespace

base::Result<tester::Settings> read_test_settings(const cli::CommandLine& line) {
  if (line.arguments.size() < 2) {
    return {Errc::kUsage, "'test' needs an agent: a path, or a name such as ocf:heartbeat:IPaddr2"};
  }
  tester::Settings settings;
  settings.keeper_path = keeper_path();
  settings.force = line.has(kForce);
  settings.strict = line.has(kStrict);
  if (line.has(kHang)) settings.skipped.erase(tester::Rule::kHang);
  for (const cli::GivenOption& option : line.options) {
    const base::Result<void> read = read_option(option.id, option.value.value_or(""), settings);
    if (!read) return read.error();
  }
  for (std::size_t i = 2; i < line.arguments.size(); ++i) {
    const base::Result<void> read = read_pair(line.arguments[i], settings.parameters);
    if (!read) return read.error();
  }
  const base::Result<tester::Target> target = tester::find_target(line.arguments[1]);
  if (!target) return target.error();
  settings.target = *target;
  return settings;
}

}  // namespace systole::crmd::agent_command
