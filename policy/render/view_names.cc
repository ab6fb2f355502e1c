#include "policy/render/view_names.h"

#include <algorithm>

namespace systole::policy::render {

std::string_view name_of(view::Health health) {
  switch (health) {
    case view::Health::kHealthy:
      return "healthy";
    case view::Health::kDegraded:
      return "degraded";
    case view::Health::kDown:
      return "down";
  }
  return {};
}

std::string_view name_of(view::Readiness readiness) {
  switch (readiness) {
    case view::Readiness::kReady:
      return "ready";
    case view::Readiness::kUnknown:
      return "unknown";
    case view::Readiness::kNotReady:
      return "not_ready";
  }
  return {};
}

std::string_view name_of(view::NodeState state) {
  switch (state) {
    case view::NodeState::kOnline:
      return "online";
    case view::NodeState::kPending:
      return "pending";
    case view::NodeState::kOffline:
      return "offline";
    case view::NodeState::kUnclean:
      return "unclean";
  }
  return {};
}

std::string_view name_of(view::ResourceState state) {
  switch (state) {
    case view::ResourceState::kRunning:
      return "running";
    case view::ResourceState::kPartial:
      return "partial";
    case view::ResourceState::kStopped:
      return "stopped";
    case view::ResourceState::kStarting:
      return "starting";
    case view::ResourceState::kUnknown:
      return "unknown";
    case view::ResourceState::kFailed:
      return "failed";
  }
  return {};
}

std::string_view name_of(view::StopReason reason) {
  switch (reason) {
    case view::StopReason::kDisabled:
      return "disabled";
    case view::StopReason::kStopAll:
      return "stop_all";
    case view::StopReason::kTicket:
      return "ticket";
    case view::StopReason::kDependency:
      return "dependency";
    case view::StopReason::kRemoved:
      return "removed";
  }
  return {};
}

std::string_view name_of(view::ActionKind kind) {
  switch (kind) {
    case view::ActionKind::kFence:
      return "fence";
    case view::ActionKind::kShutdown:
      return "shutdown";
    case view::ActionKind::kStart:
      return "start";
    case view::ActionKind::kStop:
      return "stop";
    case view::ActionKind::kRestart:
      return "restart";
    case view::ActionKind::kRecover:
      return "recover";
    case view::ActionKind::kMove:
      return "move";
    case view::ActionKind::kMigrate:
      return "migrate";
    case view::ActionKind::kReload:
      return "reload";
    case view::ActionKind::kPromote:
      return "promote";
    case view::ActionKind::kDemote:
      return "demote";
    case view::ActionKind::kRepromote:
      return "repromote";
  }
  return {};
}

std::string kind_of(const view::Problem& problem) {
  std::string kind(problem.id);
  std::ranges::replace(kind, '-', '_');
  return kind;
}

std::string_view name_of(NodeKind kind) {
  switch (kind) {
    case NodeKind::kCluster:
      return "cluster";
    case NodeKind::kRemote:
      return "remote";
    case NodeKind::kGuest:
      return "guest";
    case NodeKind::kBundle:
      return "bundle";
  }
  return {};
}

std::string_view name_of(Role role) {
  switch (role) {
    case Role::kUnknown:
      return "unknown";
    case Role::kStopped:
      return "stopped";
    case Role::kStarted:
      return "started";
    case Role::kUnpromoted:
      return "unpromoted";
    case Role::kPromoted:
      return "promoted";
  }
  return {};
}

std::string_view name_of(NoQuorumPolicy policy) {
  switch (policy) {
    case NoQuorumPolicy::kStop:
      return "stop";
    case NoQuorumPolicy::kFreeze:
      return "freeze";
    case NoQuorumPolicy::kIgnore:
      return "ignore";
    case NoQuorumPolicy::kDemote:
      return "demote";
    case NoQuorumPolicy::kFence:
      return "fence";
  }
  return {};
}

std::string_view name_of(model::ResourceKind kind) {
  switch (kind) {
    case model::ResourceKind::kPrimitive:
      return "primitive";
    case model::ResourceKind::kGroup:
      return "group";
    case model::ResourceKind::kClone:
      return "clone";
    case model::ResourceKind::kBundle:
      return "bundle";
  }
  return {};
}

std::string_view name_of(model::ExecutionStatus status) {
  switch (status) {
    case model::ExecutionStatus::kUnknown:
      return "unknown";
    case model::ExecutionStatus::kPending:
      return "pending";
    case model::ExecutionStatus::kDone:
      return "done";
    case model::ExecutionStatus::kCancelled:
      return "cancelled";
    case model::ExecutionStatus::kTimedOut:
      return "timed_out";
    case model::ExecutionStatus::kNotSupported:
      return "not_supported";
    case model::ExecutionStatus::kError:
      return "error";
    case model::ExecutionStatus::kHardError:
      return "hard_error";
    case model::ExecutionStatus::kFatalError:
      return "fatal_error";
    case model::ExecutionStatus::kNotInstalled:
      return "not_installed";
    case model::ExecutionStatus::kNotConnected:
      return "not_connected";
    case model::ExecutionStatus::kInvalid:
      return "invalid";
    case model::ExecutionStatus::kNoFenceDevice:
      return "no_fence_device";
    case model::ExecutionStatus::kNoSecrets:
      return "no_secrets";
  }
  return {};
}

}  // namespace systole::policy::render
