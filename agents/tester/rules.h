#pragma once

#include <optional>
#include <span>
#include <string_view>

namespace systole::tester {

/// A requirement that the cluster places on an agent.
enum class Rule {
  kMetadata,
  kPermissions,
  kValidate,
  kMissingParameter,
  kWrongParameter,
  kProbe,
  kUnknownAction,
  kStart,
  kMonitorRunning,
  kStartIdempotent,
  kDaemonOutput,
  kReload,
  kNotify,
  kPromotionScore,
  kPromote,
  kPromoteIdempotent,
  kDemote,
  kDemoteIdempotent,
  kStop,
  kMonitorStopped,
  kStopIdempotent,
  kLeftoverProcesses,
  kTimeout,
  kCrash,
  kHang,
  kInterruptedStart,
};

struct RuleInfo {
  Rule rule;
  /// The name in reports and in --skip. Names do not change between releases.
  std::string_view name;
  /// Whether a run can do without the rule's checks.
  bool skippable;
  /// What the agent must do, and why.
  std::string_view requirement;
};

/// All rules, in the order of the enum.
std::span<const RuleInfo> rules();
const RuleInfo& info(Rule rule);
std::optional<Rule> find_rule(std::string_view name);

}  // namespace systole::tester
