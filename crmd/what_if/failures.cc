#include "crmd/what_if/failures.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "policy/status/queries.h"

namespace systole::crmd::what_if {

namespace {

using Partition = std::vector<NodeNames>;

/// The devices that the fencer would use for `node`, without the watchdog.
std::vector<std::string> devices_for(const Baseline& baseline, const std::string& node) {
  std::vector<std::string> ids;
  for (const std::vector<std::string>& route : baseline.fencing.configured_routes(node)) {
    for (const std::string& id : route) {
      if (id != fencing::kWatchdogDevice && std::ranges::count(ids, id) == 0) ids.push_back(id);
    }
  }
  return ids;
}

std::vector<Partition> all_partitions(const NodeNames& nodes) {
  std::vector<Partition> partitions(1);
  for (const std::string& node : nodes) {
    std::vector<Partition> longer;
    for (const Partition& partition : partitions) {
      for (std::size_t side = 0; side <= partition.size(); ++side) {
        Partition& next = longer.emplace_back(partition);
        next.resize(std::max(next.size(), side + 1));
        next[side].push_back(node);
      }
    }
    partitions = std::move(longer);
  }
  std::erase_if(partitions, [](const Partition& partition) { return partition.size() < 2; });
  std::ranges::stable_sort(partitions, {}, &Partition::size);
  return partitions;
}

/// The online cluster nodes, then the online remote nodes. A guest fails with its resource.
NodeNames nodes_that_can_fail(const Baseline& baseline) {
  NodeNames nodes = baseline.online;
  for (const policy::NodeId id : baseline.status.node_order) {
    const policy::Node& node = baseline.status.node(id);
    if (node.kind != policy::NodeKind::kRemote || !node.online || !node.connection) continue;
    if (!baseline.status.resource(*node.connection).active_on.empty())
      nodes.emplace_back(node.name);
  }
  return nodes;
}

void add_resource_failures(const Baseline& baseline, std::vector<Failure>& failures) {
  for (const policy::view::Resource& resource : baseline.view.resources) {
    if (!resource.agent || resource.state != policy::view::ResourceState::kRunning) continue;
    const auto id = policy::find_resource(baseline.status, resource.id);
    if (!id || resource.nodes.size() != 1 || !resource.should_run()) continue;
    const policy::Resource& source = baseline.status.resource(*id);
    if (source.is_fence_device() || source.is_remote_connection) continue;
    failures.push_back(
        {.kind = FailureKind::kResource, .nodes = resource.nodes, .resource = resource.id});
  }
}

}  // namespace

std::vector<Partition> partitions_of(const NodeNames& nodes) {
  if (nodes.size() <= kMostNodesForAllPartitions) return all_partitions(nodes);
  std::vector<Partition> partitions;
  for (const std::string& node : nodes) {
    NodeNames others = nodes;
    std::erase(others, node);
    partitions.push_back({{node}, others});
  }
  const auto middle = nodes.begin() + static_cast<std::ptrdiff_t>(nodes.size() / 2);
  partitions.push_back({NodeNames(nodes.begin(), middle), NodeNames(middle, nodes.end())});
  return partitions;
}

std::vector<Failure> list_failures(const Baseline& baseline, const std::set<FailureKind>& kinds) {
  std::vector<Failure> failures;
  const NodeNames nodes = nodes_that_can_fail(baseline);
  failures.reserve(nodes.size());
  for (const std::string& node : nodes) failures.push_back({.nodes = {node}});
  add_resource_failures(baseline, failures);
  for (const std::string& node : nodes) {
    // Without a second node, nobody would use the device.
    if (!baseline.status.options.fencing_enabled || nodes.size() < 2) break;
    for (std::string& device : devices_for(baseline, node)) {
      failures.push_back(
          {.kind = FailureKind::kFenceDevice, .nodes = {node}, .resource = std::move(device)});
    }
  }
  for (Partition& sides : partitions_of(baseline.online)) {
    failures.push_back({.kind = FailureKind::kPartition, .sides = std::move(sides)});
  }
  if (baseline.quorum.has_device()) failures.push_back({.kind = FailureKind::kQuorumDevice});
  if (baseline.fencing.has_witness()) failures.push_back({.kind = FailureKind::kWitness});
  for (std::size_t a = 0; a < baseline.online.size(); ++a) {
    for (std::size_t b = a + 1; b < baseline.online.size(); ++b) {
      failures.push_back(
          {.kind = FailureKind::kNodePair, .nodes = {baseline.online[a], baseline.online[b]}});
    }
  }
  std::erase_if(failures, [&](const Failure& failure) { return !kinds.contains(failure.kind); });
  return failures;
}

}  // namespace systole::crmd::what_if
