#include "policy/render/view_names.h"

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

std::string_view name_of(view::ProblemKind kind) {
  switch (kind) {
    case view::ProblemKind::kResourceDown:
      return "resource_down";
    case view::ProblemKind::kNotPromoted:
      return "not_promoted";
    case view::ProblemKind::kInstancesMissing:
      return "instances_missing";
    case view::ProblemKind::kNoQuorum:
      return "no_quorum";
    case view::ProblemKind::kNoDc:
      return "no_dc";
    case view::ProblemKind::kNoFenceDevice:
      return "no_fence_device";
    case view::ProblemKind::kClusterMaintenance:
      return "cluster_maintenance";
    case view::ProblemKind::kAllResourcesStopped:
      return "all_resources_stopped";
    case view::ProblemKind::kNodeUnclean:
      return "node_unclean";
    case view::ProblemKind::kNodeOffline:
      return "node_offline";
    case view::ProblemKind::kNodePending:
      return "node_pending";
    case view::ProblemKind::kNodeShuttingDown:
      return "node_shutting_down";
    case view::ProblemKind::kNodeStandby:
      return "node_standby";
    case view::ProblemKind::kNodeMaintenance:
      return "node_maintenance";
    case view::ProblemKind::kConfigurationConflict:
      return "configuration_conflict";
    case view::ProblemKind::kDiskError:
      return "disk_error";
    case view::ProblemKind::kMultipleActive:
      return "multiple_active";
    case view::ProblemKind::kResourceBlocked:
      return "resource_blocked";
    case view::ProblemKind::kResourceUnmanaged:
      return "resource_unmanaged";
    case view::ProblemKind::kResourceNotStopped:
      return "resource_not_stopped";
    case view::ProblemKind::kOperationFailed:
      return "operation_failed";
    case view::ProblemKind::kThresholdReached:
      return "threshold_reached";
    case view::ProblemKind::kFencingFailed:
      return "fencing_failed";
    case view::ProblemKind::kLinkDown:
      return "link_down";
    case view::ProblemKind::kDiskLow:
      return "disk_low";
    case view::ProblemKind::kClockOffset:
      return "clock_offset";
    case view::ProblemKind::kInterlockRefusal:
      return "interlock_refusal";
    case view::ProblemKind::kNodeImpaired:
      return "node_impaired";
    case view::ProblemKind::kNoFailover:
      return "no_failover";
    case view::ProblemKind::kStandbyNotReady:
      return "standby_not_ready";
    case view::ProblemKind::kNodeNotReady:
      return "node_not_ready";
    case view::ProblemKind::kNoStandby:
      return "no_standby";
    case view::ProblemKind::kMirrorNotCurrent:
      return "mirror_not_current";
    case view::ProblemKind::kMirrorWritesWait:
      return "mirror_writes_wait";
    case view::ProblemKind::kMirrorStalled:
      return "mirror_stalled";
    case view::ProblemKind::kMirrorNeedsConsent:
      return "mirror_needs_consent";
    case view::ProblemKind::kMirrorSplitBrain:
      return "mirror_split_brain";
    case view::ProblemKind::kMirrorLowSpace:
      return "mirror_low_space";
    case view::ProblemKind::kMirrorFileSystemErrors:
      return "mirror_file_system_errors";
    case view::ProblemKind::kMirrorDiskUnfit:
      return "mirror_disk_unfit";
    case view::ProblemKind::kMirrorCopiesDiffer:
      return "mirror_copies_differ";
    case view::ProblemKind::kMirrorUnconverted:
      return "unconverted_mirror";
    case view::ProblemKind::kNoRealServer:
      return "no_real_server";
    case view::ProblemKind::kLeftoverClaim:
      return "leftover_claim";
    case view::ProblemKind::kNodeNotFenceable:
      return "node_not_fenceable";
    case view::ProblemKind::kStrayUnit:
      return "stray_unit";
    case view::ProblemKind::kAwaitsRepair:
      return "awaits_repair";
    case view::ProblemKind::kNodeHeld:
      return "node_held";
    case view::ProblemKind::kWitnessTrouble:
      return "witness_trouble";
    case view::ProblemKind::kWitnessNoReport:
      return "witness_no_report";
    case view::ProblemKind::kWitnessDiffers:
      return "witness_differs";
    case view::ProblemKind::kWitnessUnused:
      return "witness_unused";
    case view::ProblemKind::kWitnessNodeCount:
      return "witness_node_count";
    case view::ProblemKind::kWitnessPeerUnheard:
      return "witness_peer_unheard";
    case view::ProblemKind::kWitnessClone:
      return "witness_clone";
    case view::ProblemKind::kWitnessExpiring:
      return "witness_expiring";
    case view::ProblemKind::kWitnessOneSided:
      return "witness_one_sided";
    case view::ProblemKind::kWitnessUncovered:
      return "witness_uncovered";
  }
  return {};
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
