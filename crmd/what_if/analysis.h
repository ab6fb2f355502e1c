#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <set>
#include <string>

#include "crmd/facts/fence_routes.h"
#include "crmd/what_if/report.h"
#include "lib/base/result.h"
#include "lib/corosync_conf/settings.h"
#include "lib/model/snapshot.h"

namespace systole::crmd::what_if {

struct Options {
  std::set<FailureKind> kinds = {FailureKind::kNode,         FailureKind::kResource,
                                 FailureKind::kFenceDevice,  FailureKind::kPartition,
                                 FailureKind::kQuorumDevice, FailureKind::kWitness};
  /// Resources whose outages do not count, with their members.
  std::set<std::string> ignored = {};
  unsigned threads = 1;
  /// Whether to plan with lean_snapshot() and on slices. It changes the time, and must not change
  /// the report.
  bool lean = true;
  /// Called after each failure, by one thread at a time. Returning false cancels the analysis.
  std::function<bool(std::size_t done, std::size_t total)> progress = {};
};

/// Lets the cluster settle, and then tries each failure on a copy of it. A snapshot without any
/// node state stands for a cluster whose nodes are all online.
///
/// Errors: kInvalidArgument if no node is online or `corosync` belongs to another cluster,
/// kNotFound for an ignored resource that does not exist, kCancelled if `progress` has cancelled.
base::Result<Report> analyze(const model::Snapshot& snapshot, const facts::FenceRoutes& fencing,
                             const std::optional<corosync_conf::Settings>& corosync,
                             const Options& options);

}  // namespace systole::crmd::what_if
