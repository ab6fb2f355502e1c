#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "agents/tester/report.h"
#include "agents/tester/rules.h"
#include "agents/tester/target.h"
#include "lib/base/duration.h"

namespace systole::tester {

using NamedValues = std::map<std::string, std::string>;

/// How the resource would be configured in a cluster.
enum class ResourceKind { kPrimitive, kClone, kPromotable };

/// What to test, and how.
struct Settings {
  Target target{};
  std::string keeper_path{};  ///< the executor's program systole-agent-keeper
  std::string resource = "agent-test";
  NamedValues parameters{};
  NamedValues meta{};         ///< meta attributes, by their names in the CIB
  NamedValues environment{};  ///< additional variables, as /etc/default/pacemaker would set them
  /// By default promotable if the metadata advertises promote, and otherwise a primitive.
  std::optional<ResourceKind> kind{};
  /// For every action. By default each action gets the timeout that the metadata advertises.
  std::optional<base::Milliseconds> timeout{};
  /// How long a helper process may outlive the action that started it. A process that lives longer
  /// counts as part of the service.
  base::Milliseconds settle_time{3000};
  /// The check of Rule::kHang takes most of the stop timeout, so it is skipped by default.
  std::set<Rule> skipped{Rule::kHang};
  bool force = false;   ///< stop the service if it is running before the test
  bool strict = false;  ///< count warnings as failures
};

/// Receives results while the test runs. Either function may be empty.
struct Listener {
  std::function<void(const Check&)> check{};
  /// A notice about something that the tester will do is delivered before it is done.
  std::function<void(const std::string&)> notice{};
};

}  // namespace systole::tester
