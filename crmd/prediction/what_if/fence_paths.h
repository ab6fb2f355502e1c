#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "crmd/prediction/what_if/report.h"
#include "lib/xml/element.h"

namespace systole::crmd::what_if {

/// Which node can fence which other one, and how soon. The CIB is read with the fencer's own code,
/// so that a prediction cannot disagree with the fencer. Immutable, and independent of the CIB.
class FencePaths {
 public:
  /// `nodes` are the cluster nodes. They have watchdogs if `have-watchdog` is set.
  FencePaths(xml::Element cib, const NodeNames& nodes);

  struct Request {
    std::string_view target;
    const NodeNames& executors;  ///< the nodes of the partition that asks
    std::string_view broken_device;
    /// The partition has quorum, and the target cannot have it, so sbd resets the target.
    bool watchdog_proves = false;
  };

  struct Path {
    std::string obstacle;  ///< why the target cannot be fenced; empty if it can
    /// The bounds of the configured delay before the first device acts.
    std::chrono::milliseconds earliest{0};
    std::chrono::milliseconds latest{0};
  };

  Path find(const Request& request) const;

  /// The devices that the fencer would use for `target`, without the watchdog.
  std::vector<std::string> devices_for(const std::string& target) const;

  /// The devices that have no list of hosts. They are assumed to work for every node.
  std::vector<std::string> devices_without_host_list() const;

 private:
  struct Data;
  std::shared_ptr<const Data> data_;
};

}  // namespace systole::crmd::what_if
