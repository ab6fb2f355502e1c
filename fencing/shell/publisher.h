#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "fencing/core/state.h"
#include "lib/cluster/cluster.h"
#include "lib/daemon/event_loop.h"
#include "lib/process/runner.h"
#include "lib/xml/element.h"

namespace systole::fencing {

/// Makes known what only the fencer knows: its faults to the status (fencing/core/device_fault.h),
/// and whether this node should survive a split to the quorum device
/// (lib/corosync_conf/serving_heuristic.h).
class Publisher {
 public:
  /// The references outlive this. `cib` returns null while there is none.
  Publisher(daemon::EventLoop& loop, const cluster::Cluster& cluster, const State& state,
            const std::string& run_folder, std::function<xml::Element()> cib);
  ~Publisher();
  Publisher(const Publisher&) = delete;
  Publisher& operator=(const Publisher&) = delete;

  /// Call it when the state or the CIB may have changed. Changes are collected for a moment.
  void update_soon();

  /// The value for model::kWitnessAttribute. An empty one deletes the attribute.
  void set_witness_report(std::string report);

 private:
  void update();
  void publish_faults(xml::Element cib);
  void write_attribute(std::string_view name, const std::string& value);
  void mark_as_survivor(bool should_survive);

  daemon::EventLoop& loop_;
  const cluster::Cluster& cluster_;
  const State& state_;
  std::string marker_;
  std::string witness_report_;
  std::function<xml::Element()> cib_;
  process::Runner runner_;
  daemon::Timer soon_;
  daemon::Timer later_;
  daemon::Timer pause_;
  std::size_t fault_count_ = 0;
  bool is_due_ = false;
  bool is_writing_ = false;
  bool has_vote_ = true;
  std::optional<bool> is_marked_;
};

}  // namespace systole::fencing
