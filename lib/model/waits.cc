#include "lib/model/waits.h"

#include <algorithm>
#include <array>

#include "lib/base/check.h"
#include "lib/base/strings.h"

namespace systole::model {
namespace {

struct WaitName {
  WaitReason reason;
  std::string_view name;
};

constexpr std::array kWaitNames = {
    WaitName{WaitReason::kOperation, "operation"},
    WaitName{WaitReason::kCapacity, "capacity"},
    WaitName{WaitReason::kEdit, "edit"},
    WaitName{WaitReason::kFencing, "fencing"},
    WaitName{WaitReason::kFencingRetry, "fencing_retry"},
    WaitName{WaitReason::kNodeActionLimit, "node_action_limit"},
    WaitName{WaitReason::kBatchLimit, "batch_limit"},
    WaitName{WaitReason::kMigrationLimit, "migration_limit"},
    WaitName{WaitReason::kController, "controller"},
    WaitName{WaitReason::kNextPlan, "next_plan"},
    WaitName{WaitReason::kStartup, "startup"},
    WaitName{WaitReason::kTransitionDelay, "transition_delay"},
    WaitName{WaitReason::kInterlock, "interlock"},
    WaitName{WaitReason::kLeftoverClaim, "leftover_claim"},
};

std::string describe_operation(const Wait& wait) {
  if (wait.resource.empty()) return base::cat("the operations on ", wait.node);
  return base::cat("the ", wait.operation, " of ", wait.resource, " on ", wait.node);
}

std::string describe_refusal(const Wait& wait) {
  if (wait.node.empty()) return "quorum (interlock)";
  if (wait.resource.empty()) {
    return base::cat("the return or the fencing of ", wait.node, " (interlock)");
  }
  return base::cat("proof that ", wait.resource, " is not ",
                   wait.operation == "promote" ? "promoted" : "running", " on ", wait.node,
                   " (interlock)");
}

}  // namespace

std::string_view to_string(WaitReason reason) {
  const auto* const row = std::ranges::find(kWaitNames, reason, &WaitName::reason);
  CHECK(row != kWaitNames.end());
  return row->name;
}

std::optional<WaitReason> parse_wait_reason(std::string_view name) {
  const auto* const row = std::ranges::find(kWaitNames, name, &WaitName::name);
  if (row == kWaitNames.end()) return std::nullopt;
  return row->reason;
}

std::string wait_subject(std::string_view resource, std::string_view node) {
  return base::cat(resource, "@", node);
}

std::string describe(const Wait& wait) {
  switch (wait.reason) {
    case WaitReason::kOperation:
      return describe_operation(wait);
    case WaitReason::kCapacity:
      return describe_operation(wait) + ", which may change the free capacity";
    case WaitReason::kEdit:
      return describe_operation(wait) + ", which began before the configuration changed";
    case WaitReason::kFencing:
      return base::cat(wait.operation == "on" ? "the unfencing of " : "the fencing of ", wait.node);
    case WaitReason::kFencingRetry:
      return base::cat("another attempt to ", wait.operation == "on" ? "unfence " : "fence ",
                       wait.node);
    case WaitReason::kNodeActionLimit:
      return base::cat("other operations on ", wait.node, " (node-action-limit is ", wait.limit,
                       ")");
    case WaitReason::kBatchLimit:
      return base::cat("other operations (batch-limit is ", wait.limit, ")");
    case WaitReason::kMigrationLimit:
      return base::cat("other migrations from or to ", wait.node, " (migration-limit is ",
                       wait.limit, ")");
    case WaitReason::kController:
      return base::cat("the restart of the controller on ", wait.node);
    case WaitReason::kNextPlan:
      return "the result of a probe, a remote connection or a restart";
    case WaitReason::kStartup:
      return "nodes that have not joined yet (dc-deadtime)";
    case WaitReason::kTransitionDelay:
      return "the end of transition-delay";
    case WaitReason::kInterlock:
    case WaitReason::kLeftoverClaim:
      return describe_refusal(wait);
  }
  return {};
}

}  // namespace systole::model
