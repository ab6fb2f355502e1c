#include "crmd/what_if/analysis.h"

#include <algorithm>
#include <mutex>
#include <thread>
#include <utility>

#include "crmd/facts/split_turns.h"
#include "crmd/prediction/outages.h"
#include "crmd/what_if/failures.h"
#include "crmd/what_if/lean_snapshot.h"
#include "crmd/what_if/simulation.h"
#include "lib/base/strings.h"
#include "policy/status/queries.h"

namespace systole::crmd::what_if {

namespace {

using base::Errc;
using facts::Member;
using facts::members_of;
using policy::view::ResourceIndex;
using policy::view::View;

bool is_ignored(const View& view, ResourceIndex index, const std::set<std::string>& ignored) {
  for (std::optional<ResourceIndex> at = index; at; at = view.resources[*at].parent) {
    const policy::view::Resource& resource = view.resources[*at];
    if (ignored.contains(resource.id) || ignored.contains(resource.configured_id)) return true;
  }
  return false;
}

/// Whether the resource consists of fence devices, or is the connection to a guest node.
bool is_auxiliary(const policy::Status& status, const policy::view::Resource& resource) {
  const auto id = policy::find_resource(status, resource.id);
  if (!id || resource.implicit) return true;
  bool only_devices = true;
  policy::for_each_primitive(status, *id, [&](policy::RscId part) {
    only_devices = only_devices && status.resource(part).is_fence_device();
  });
  return only_devices;
}

Service describe_part(const View& view, ResourceIndex index, Place place) {
  const policy::view::Resource& resource = view.resources[index];
  if (!resource.service) return {resource.id, std::move(place), resource.id};
  const policy::view::Service& owner = view.services[*resource.service];
  return {resource.id, std::move(place), owner.name,
          std::ranges::count(owner.companions, resource.parent.value_or(index)) > 0};
}

/// Sorts the resources into the baseline's services and those that are down already.
void find_services(Baseline& baseline, const std::vector<prediction::Outage>& outages,
                   const std::set<std::string>& ignored, Report& report) {
  const View& view = baseline.view;
  for (ResourceIndex i = 0; i < view.resources.size(); ++i) {
    const policy::view::Resource& resource = view.resources[i];
    if (!prediction::has_own_outage(view, i)) {
      const auto outer = resource.parent
                             ? baseline.service_of.find(view.resources[*resource.parent].id)
                             : baseline.service_of.end();
      if (outer != baseline.service_of.end())
        baseline.service_of.emplace(resource.id, outer->second);
      continue;
    }
    if (!resource.should_run() || is_ignored(view, i, ignored)) continue;
    if (is_auxiliary(baseline.status, resource)) continue;
    const auto outage = std::ranges::find(outages, resource.id, &prediction::Outage::resource);
    if (outage != outages.end() && resource.health == policy::view::Health::kDown) {
      report.already_down.push_back(*outage);
    }
    Place place = place_of(view, i);
    if (place.nodes.empty()) continue;
    baseline.service_of.emplace(resource.id, baseline.services.size());
    baseline.services.push_back(describe_part(view, i, std::move(place)));
  }
  report.services = baseline.services;
}

std::set<std::string> devices_without_host_list(const facts::FenceRoutes& routes) {
  std::set<std::string> ids;
  for (const auto& [node, fencer] : routes.fencers()) {
    for (const fencing::Device& device : fencer.devices) {
      if (device.host_check() != fencing::HostCheck::kStaticList) ids.insert(device.id);
    }
  }
  ids.erase(std::string(fencing::kWatchdogDevice));
  return ids;
}

NodeNames nodes_needing_own_power(const Baseline& baseline) {
  NodeNames nodes;
  if (!baseline.status.options.fencing_enabled) return nodes;
  for (const std::string& node : baseline.online) {
    NodeNames others = baseline.online;
    std::erase(others, node);
    const facts::Situation situation{.executors = &others,
                                     .watchdog_proves = baseline.quorum.is_exclusive(others)};
    if (baseline.fencing.needs_own_power(node, situation)) nodes.push_back(node);
  }
  return nodes;
}

void add_notes(const Baseline& baseline, const prediction::Prediction& settled,
               const Options& options, Report& report) {
  std::vector<std::string>& notes = report.notes;
  if (!settled.settled) notes.emplace_back("The cluster does not settle even without a failure.");
  notes.insert(notes.end(), settled.caveats.begin(), settled.caveats.end());
  for (const Member& member : members_of(baseline.status)) {
    if (!member.online) notes.push_back(base::cat("Node ", member.name, " is offline already."));
  }
  if (!baseline.view.cluster.quorate) notes.emplace_back("The cluster has no quorum already.");
  for (const std::string& device : devices_without_host_list(baseline.fencing)) {
    if (!baseline.status.options.fencing_enabled) break;
    notes.push_back(base::cat("Fence device ", device,
                              " has no list of hosts and is assumed to cover every node; "
                              "systole fence-test checks that."));
  }
  for (const std::string& node : baseline.online) {
    const fencing::Device* ping = baseline.fencing.false_success(node, {});
    if (ping == nullptr || !baseline.status.options.fencing_enabled) continue;
    notes.push_back(base::cat("Fence device ", ping->id, " only sends a ping, but its success ",
                              "counts as the fencing of ", node, "."));
  }
  if (const NodeNames nodes = nodes_needing_own_power(baseline); !nodes.empty()) {
    notes.push_back(facts::pulled_plug_text(nodes));
  }
  if (options.kinds.contains(FailureKind::kPartition) &&
      baseline.online.size() > kMostNodesForAllPartitions) {
    notes.emplace_back(
        "With more than five nodes, the partitions are each node alone and one split into halves.");
  }
}

/// Returns false if Options::progress has cancelled.
bool simulate_all(const Baseline& baseline, const Options& options, Report& report) {
  const std::vector<Failure> failures = list_failures(baseline, options.kinds);
  report.scenarios.resize(failures.size());
  std::mutex mutex;
  std::size_t next = 0;
  std::size_t done = 0;
  bool cancelled = false;
  const auto work = [&] {
    std::unique_lock lock(mutex);
    while (next < failures.size() && !cancelled) {
      const std::size_t mine = next++;
      lock.unlock();
      report.scenarios[mine] = simulate(baseline, failures[mine]);
      lock.lock();
      ++done;
      if (options.progress && !options.progress(done, failures.size())) cancelled = true;
    }
  };
  std::vector<std::thread> helpers;
  for (std::size_t i = 1; i < options.threads && i < failures.size(); ++i) {
    helpers.emplace_back(work);
  }
  work();
  for (std::thread& helper : helpers) helper.join();
  return !cancelled;
}

}  // namespace

base::Result<Report> analyze(const model::Snapshot& snapshot, const facts::FenceRoutes& fencing,
                             const std::optional<corosync_conf::Settings>& corosync,
                             const Options& options) {
  Report report;
  model::Snapshot assumed = snapshot;
  if (fencing.watchdog() == facts::Watchdog::kAssumed) {
    // Without the property, the scheduler would start nothing in a cluster that has no device.
    assumed.cluster_properties.emplace_back().values.push_back({"have-watchdog", "true"});
    report.notes.emplace_back(
        "The CIB has no have-watchdog, so sbd is assumed to run on all nodes.");
  }
  prediction::ClusterModel cluster(assumed);
  cluster.complete_pending_operations();
  if (snapshot.states.empty()) {
    for (const std::string& node : facts::cluster_nodes(snapshot)) cluster.bring_up(node);
    cluster.set_quorum(true);
    report.notes.emplace_back("The CIB has no status, so all nodes are assumed to be online.");
  }
  const prediction::Prediction settled = settle(cluster, {.explain_steps = false});
  const policy::Status status = policy::read_status(cluster.snapshot());
  for (const std::string& id : options.ignored) {
    const auto is_named = [&](const auto& at) { return at.id == id || at.configured_id == id; };
    if (std::ranges::none_of(settled.after.resources, is_named)) {
      return {Errc::kNotFound, base::cat("there is no resource '", id, "' to ignore")};
    }
  }
  std::vector<Member> members = members_of(status);
  const std::string preferred = fencing::preferred_survivor(facts::contenders_in(settled.after));
  NodeNames online;
  for (Member& member : members) {
    member.should_survive = member.name == preferred;
    if (member.online) online.push_back(member.name);
  }
  if (online.empty()) return {Errc::kInvalidArgument, "no cluster node is online in this CIB"};
  const auto quorum = facts::Quorum::create(corosync, members, status.quorate);
  if (!quorum) return quorum.error();
  report.quorum = quorum->describe() + (corosync ? "" : " (assumed)");
  const prediction::ClusterModel start(options.lean ? lean_snapshot(status) : cluster.snapshot());
  Baseline baseline{start, status, settled.after, fencing, *quorum, std::move(online)};
  if (options.lean && options.kinds.contains(FailureKind::kResource)) {
    baseline.slicer = Slicer::create(start.snapshot());
  }
  find_services(baseline, settled.outages, options.ignored, report);
  add_notes(baseline, settled, options, report);
  if (!simulate_all(baseline, options, report)) {
    return {Errc::kCancelled, "the analysis was cancelled"};
  }
  return report;
}

}  // namespace systole::crmd::what_if
