#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "agents/native/common/parameter.h"
#include "lib/base/result.h"

namespace systole::native {

using Environment = std::map<std::string, std::string, std::less<>>;

/// One call of an agent: the action, and typed access to the OCF environment.
///
/// The readers of parameters cannot fail. They return the default if the value is empty or invalid,
/// and zero, false or an empty text if there is no default. check() reports invalid values.
/// Reading a name that is not in the table is a bug.
class Call {
 public:
  /// `parameters` must outlive the call.
  Call(std::span<const Parameter> parameters, std::string action, Environment environment);

  const std::string& action() const { return action_; }
  /// The name of the resource, or "default" if the agent is run by hand.
  std::string_view instance() const;
  /// Whether this is a monitor without an interval, which asks whether the resource runs at all.
  bool is_probe() const;
  /// OCF_CHECK_LEVEL, if it is set.
  std::optional<int> check_level() const;
  /// The time that the cluster allows for this action; 20 seconds if it does not say.
  std::chrono::milliseconds timeout() const;
  /// A meta attribute, such as "clone_max". Empty if it is not set.
  std::string_view meta(std::string_view name) const;
  /// Any variable of the environment. Empty if it is not set.
  std::string_view variable(std::string_view name) const;

  /// The directory for state that must not survive a reboot: HA_RSCTMP or /run/resource-agents.
  std::string state_directory() const;
  /// "STATE_DIRECTORY/systole-AGENT-INSTANCE".
  std::string state_file(std::string_view agent) const;

  /// Whether the configuration has a valid value for the parameter.
  bool is_set(std::string_view name) const;
  std::string_view text(std::string_view name) const;
  int64_t integer(std::string_view name) const;
  bool flag(std::string_view name) const;
  std::chrono::milliseconds duration(std::string_view name) const;

  /// Fails for the first parameter that is required but missing, or that has an invalid value.
  base::Result<void> check() const;
  /// Configured parameters that neither the table nor the cluster defines.
  std::vector<std::string> unknown_parameters() const;

 private:
  const Parameter& row(std::string_view name) const;
  std::string_view configured(std::string_view name) const;

  std::span<const Parameter> parameters_;
  std::string action_;
  Environment environment_;
};

}  // namespace systole::native
