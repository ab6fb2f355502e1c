#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "crmd/facts/fence_routes.h"
#include "crmd/facts/quorum.h"
#include "crmd/prediction/cluster_model.h"
#include "crmd/what_if/report.h"
#include "crmd/what_if/slices.h"
#include "policy/plan.h"

namespace systole::crmd::what_if {

/// The settled cluster from which every failure starts. Threads share it and only read it.
struct Baseline {
  const prediction::ClusterModel& cluster;
  const policy::Status& status;  ///< of the cluster, with its whole history
  const policy::view::View& view;
  const facts::FenceRoutes& fencing;
  const facts::Quorum& quorum;
  NodeNames online;                   ///< the members of the cluster, without remote nodes
  std::optional<Slicer> slicer = {};  ///< if the failure of a resource can be tried on a slice
  std::vector<Service> services = {};
  /// By the id of each service and of each of its parts, the position in `services`.
  std::unordered_map<std::string, std::size_t> service_of = {};
};

/// Where the resource at `index` runs, without its failed and unknown instances.
Place place_of(const policy::view::View& view, policy::view::ResourceIndex index);

}  // namespace systole::crmd::what_if
