#include "agents/native/common/call.h"

#include <algorithm>
#include <array>

#include "lib/base/check.h"
#include "lib/base/strings.h"
#include "lib/base/written_time.h"

namespace systole::native {
namespace {

constexpr std::string_view kParameterPrefix = "OCF_RESKEY_";
/// The cluster and its tools pass parameters with these prefixes to every agent.
constexpr std::array<std::string_view, 5> kClusterPrefixes = {"CRM_meta_", "crm_feature_set",
                                                              "pcmk_", "trace_", "OCF_"};

}  // namespace

Call::Call(std::span<const Parameter> parameters, std::string action, Environment environment)
    : parameters_(parameters), action_(std::move(action)), environment_(std::move(environment)) {}

std::string_view Call::variable(std::string_view name) const {
  const auto found = environment_.find(name);
  return found == environment_.end() ? std::string_view() : found->second;
}

std::string_view Call::instance() const {
  const std::string_view name = variable("OCF_RESOURCE_INSTANCE");
  return name.empty() ? "default" : name;
}

std::string_view Call::meta(std::string_view name) const {
  return configured(base::cat("CRM_meta_", name));
}

bool Call::is_probe() const {
  return action_ == "monitor" && base::parse_integer<int64_t>(meta("interval")).value_or(0) == 0;
}

std::optional<int> Call::check_level() const {
  return base::parse_integer<int>(variable("OCF_CHECK_LEVEL"));
}

std::chrono::milliseconds Call::timeout() const {
  const uint32_t given = base::parse_integer<uint32_t>(meta("timeout")).value_or(0);
  return std::chrono::milliseconds(given > 0 ? given : 20'000);
}

std::string Call::state_directory() const {
  const std::string_view given = variable("HA_RSCTMP");
  return std::string(given.empty() ? "/run/resource-agents" : given);
}

std::string Call::state_file(std::string_view agent) const {
  std::string name = base::cat("systole-", agent, "-", instance());
  std::ranges::replace(name, '/', '_');
  return base::cat(state_directory(), "/", name);
}

const Parameter& Call::row(std::string_view name) const {
  const auto found = std::ranges::find(parameters_, name, &Parameter::name);
  CHECK(found != parameters_.end());
  return *found;
}

std::string_view Call::configured(std::string_view name) const {
  return variable(base::cat(kParameterPrefix, name));
}

bool Call::is_set(std::string_view name) const {
  return check_value(row(name), configured(name)) && !configured(name).empty();
}

std::string_view Call::text(std::string_view name) const {
  return is_set(name) ? configured(name) : row(name).default_value;
}

int64_t Call::integer(std::string_view name) const {
  return base::parse_integer<int64_t>(text(name)).value_or(0);
}

bool Call::flag(std::string_view name) const {
  return base::parse_bool(text(name)).value_or(false);
}

std::chrono::milliseconds Call::duration(std::string_view name) const {
  return base::intended_duration(text(name)).value_or(std::chrono::milliseconds(0));
}

base::Result<void> Call::check() const {
  for (const Parameter& parameter : parameters_) {
    base::Result<void> checked = check_value(parameter, configured(parameter.name));
    if (!checked) return checked;
  }
  return {};
}

std::vector<std::string> Call::unknown_parameters() const {
  std::vector<std::string> unknown;
  for (const auto& entry : environment_) {
    if (!entry.first.starts_with(kParameterPrefix)) continue;
    const std::string_view name = std::string_view(entry.first).substr(kParameterPrefix.size());
    const auto is_prefix = [&](std::string_view prefix) { return name.starts_with(prefix); };
    if (std::ranges::none_of(kClusterPrefixes, is_prefix) &&
        std::ranges::find(parameters_, name, &Parameter::name) == parameters_.end()) {
      unknown.emplace_back(name);
    }
  }
  return unknown;
}

}  // namespace systole::native
