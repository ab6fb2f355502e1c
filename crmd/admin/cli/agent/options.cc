#include "crmd/admin/cli/agent/options.h"

#include <array>
#include <cstdlib>
#include <string>
#include <string_view>
#include <utility>

#include "lib/base/strings.h"

namespace systole::crmd::agent_command {
namespace {

using base::Errc;

std::string keeper_path() {
  const std::string name = "systole-agent-keeper";
  const char* chosen = std::getenv("SYSTOLE_DAEMON_DIR");
  if (chosen != nullptr && *chosen == '/') return base::cat(chosen, "/", name);
  return cli::helper_path(name);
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

base::Result<void> read_resource(const std::string& text, tester::Settings& settings) {
  if (text.empty() || text.find_first_of("/: \t\n") != std::string::npos) {
    return {Errc::kUsage, base::cat("'", text, "' is not a valid resource ID")};
  }
  settings.resource = text;
  return {};
}

base::Result<void> read_meta(const std::string& text, tester::Settings& settings) {
  return read_pair(text, settings.meta);
}

}  // namespace

base::Result<tester::Settings> read_test_settings(const cli::Call& call) {
  const std::vector<std::string>& arguments = call.arguments();
  if (arguments.size() < 2) {
    return {Errc::kUsage, "'test' needs an agent: a path, or a name such as ocf:heartbeat:IPaddr2"};
  }
  if (call.has(kPromotable)) {
    return {Errc::kUsage, "--promotable is an option of 'new'; for a test, use --as=promotable"};
  }
  tester::Settings settings;
  settings.keeper_path = keeper_path();
  settings.force = call.has(kForce);
  settings.strict = call.has(kStrict);
  if (call.has(kHang)) settings.skipped.erase(tester::Rule::kHang);
  constexpr base::Milliseconds kLeast{1};
  constexpr std::chrono::hours kMost{24};
  const auto timeout = call.duration(kTimeout, {}, kLeast, kMost);
  if (!timeout) return timeout.error();
  if (call.has(kTimeout)) settings.timeout = *timeout;
  const auto settle = call.duration(kSettle, settings.settle_time, kLeast, kMost);
  if (!settle) return settle.error();
  settings.settle_time = *settle;
  for (const auto& [option, read] :
       std::array{std::pair(kResource, &read_resource), std::pair(kAs, &read_kind),
                  std::pair(kMeta, &read_meta), std::pair(kEnv, &read_variable),
                  std::pair(kSkip, &read_skipped)}) {
    for (const std::string& value : call.values(option)) {
      if (const auto done = read(value, settings); !done) return done.error();
    }
  }
  for (std::size_t i = 2; i < arguments.size(); ++i) {
    const base::Result<void> read = read_pair(arguments[i], settings.parameters);
    if (!read) return read.error();
  }
  const base::Result<tester::Target> target = tester::find_target(arguments[1]);
  if (!target) return target.error();
  settings.target = *target;
  return settings;
}

}  // namespace systole::crmd::agent_command
