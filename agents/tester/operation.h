#pragma once

#include <optional>
#include <string>

#include "agents/executor/core/types.h"
#include "agents/tester/settings.h"
#include "lib/ocf/metadata.h"

namespace systole::tester {

/// The state of the resource, as far as the cluster would know it.
enum class Role { kStopped, kStarted, kPromoted };

/// A change of role that the instances of a clone are notified of.
struct Transition {
  std::string action{};  ///< start, stop, promote or demote
  Role before = Role::kStopped;
};

/// An action that the tester wants to run.
struct Request {
  std::string action{};
  /// For monitor: false for a probe. A recurring monitor gets an interval.
  bool recurring = false;
  /// For monitor: the role that the cluster expects.
  Role role = Role::kStarted;
  std::string depth{};  ///< OCF_CHECK_LEVEL; empty for none
  /// Parameters that differ from the user's. One without a value is removed.
  std::map<std::string, std::optional<std::string>> changed{};
  /// The transition that this action performs or announces, if notifications are enabled.
  std::optional<Transition> transition{};
  std::string notify_type{};  ///< for notify: "pre" or "post"
};

/// The kind that the user chose, or the one that the metadata suggests.
ResourceKind resource_kind(const Settings& settings, const ocf::Metadata& metadata);

/// Whether the resource is a clone whose agent gets notifications.
bool gets_notifications(const Settings& settings, const ocf::Metadata& metadata);

/// The operation that the controller of a cluster with the single node `node` would send to the
/// executor. tests/system/cluster/test_agent_kit.py compares it with that of a real cluster.
executor::Operation make_operation(const Request& request, const Settings& settings,
                                   const ocf::Metadata& metadata, const std::string& node);

}  // namespace systole::tester
