#include "crmd/what_if/ending.h"

#include <algorithm>
#include <utility>

#include "lib/base/strings.h"
#include "policy/status/queries.h"
#include "policy/status/stateless.h"
#include "policy/view/leases.h"

namespace systole::crmd::what_if {

namespace {

namespace view = policy::view;
using prediction::OutageCause;

void append_nodes(NodeNames& to, const NodeNames& from) {
  to.insert(to.end(), from.begin(), from.end());
  std::ranges::sort(to);
}

bool has_new_node(const NodeNames& before, const NodeNames& after) {
  return !std::includes(before.begin(), before.end(), after.begin(), after.end());
}

/// For a bundle node the node that runs its container, and otherwise the node itself.
NodeNames hosts_of(const view::View& view, NodeNames nodes) {
  for (std::string& name : nodes) {
    const auto node = std::ranges::find(view.nodes, name, &view::Node::name);
    if (node != view.nodes.end() && node->kind == policy::NodeKind::kBundle && node->host) {
      name = *node->host;
    }
  }
  return nodes;
}

}  // namespace

Place place_of(const view::View& view, view::ResourceIndex index) {
  const view::Resource& service = view.resources[index];
  Place place;
  const auto add = [&](const view::Resource& part) {
    const NodeNames nodes = hosts_of(view, part.nodes);
    append_nodes(place.nodes, nodes);
    if (service.instances && part.role == policy::Role::kPromoted) {
      append_nodes(place.promoted, nodes);
    }
  };
  if (!service.instances) {
    if (service.state == view::ResourceState::kRunning) add(service);
    return place;
  }
  // The parts of a replica follow each other, and the last one provides the service.
  std::vector<const view::Resource*> instances;
  for (std::size_t i = index + 1; i < view.resources.size(); ++i) {
    const view::Resource& part = view.resources[i];
    if (!part.parent || *part.parent < index) break;
    if (*part.parent != index) continue;
    const bool same_replica = service.kind == model::ResourceKind::kBundle && !instances.empty() &&
                              instances.back()->instance == part.instance;
    if (same_replica) instances.pop_back();
    instances.push_back(&part);
  }
  for (const view::Resource* instance : instances) {
    if (instance->state == view::ResourceState::kRunning) add(*instance);
  }
  return place;
}

void Ending::add(const prediction::Prediction& partition) {
  const auto fate_of = [&](const std::string& id, bool parts_count) -> Fate* {
    const auto found = baseline_.service_of.find(id);
    if (found == baseline_.service_of.end()) return nullptr;
    return parts_count || baseline_.services[found->second].id == id ? &fates_[found->second]
                                                                     : nullptr;
  };
  for (view::ResourceIndex i = 0; i < partition.after.resources.size(); ++i) {
    Fate* fate = fate_of(partition.after.resources[i].id, false);
    if (fate == nullptr) continue;
    const Place place = place_of(partition.after, i);
    append_nodes(fate->place.nodes, place.nodes);
    append_nodes(fate->place.promoted, place.promoted);
    fate->partitions += place.nodes.empty() ? 0 : 1;
  }
  for (const prediction::Step& step : partition.steps) {
    Fate* fate = step.action.resource ? fate_of(*step.action.resource, true) : nullptr;
    if (fate != nullptr && step.interrupts) fate->interrupted = true;
  }
  for (const prediction::Outage& outage : partition.outages) {
    Fate* fate = fate_of(outage.resource, false);
    if (fate == nullptr || fate->cause) continue;
    fate->cause = outage.cause;
    fate->reason = outage.reason;
  }
}

void Ending::discount(std::size_t service, const std::string& node, const std::string& reason) {
  Fate& fate = fates_[service];
  const std::string host = hosts_of(baseline_.view, {node}).front();
  std::erase(fate.place.nodes, host);
  std::erase(fate.place.promoted, host);
  fate.cause = OutageCause::kUnmanaged;
  fate.reason = reason;
}

void Ending::hold(const std::string& node, const std::string& reason) {
  for (std::size_t service = 0; service < fates_.size(); ++service) {
    if (std::ranges::count(fates_[service].place.nodes, node) == 0 ||
        !view::needs_lease(baseline_.status, baseline_.services[service].id))
      continue;
    discount(service, node, reason);
    fates_[service].cause = OutageCause::kFencing;
  }
}

void Ending::blame(OutageCause cause, const std::string& reason) {
  for (Fate& fate : fates_) {
    if (fate.cause) continue;
    fate.cause = cause;
    fate.reason = reason;
  }
}

std::optional<std::string> Ending::duplication(std::size_t service) const {
  const Fate& fate = fates_[service];
  const auto id = policy::find_resource(baseline_.status, baseline_.services[service].id);
  if (fate.partitions < 2 || !id) return std::nullopt;
  const policy::Resource& resource = baseline_.status.resource(*id);
  if (policy::is_stateless(resource)) {
    return base::cat("it is stateless, and runs on ", base::join(fate.place.nodes, " and "),
                     " until the split ends");
  }
  if (resource.is_primitive()) {
    return base::cat("it runs on ", base::join(fate.place.nodes, " and "),
                     " at once, because no partition fences the other");
  }
  const int limit =
      resource.is_clone() ? resource.clone.promoted_max : resource.bundle.promoted_max;
  if (std::cmp_less_equal(fate.place.promoted.size(), limit)) return std::nullopt;
  return base::cat("it is promoted on ", base::join(fate.place.promoted, " and "),
                   " at once, because no partition fences the other");
}

Change Ending::change_of(std::size_t service) const {
  const Fate& fate = fates_[service];
  const Place& before = baseline_.services[service].place;
  Change change{.service = service, .place = fate.place};
  if (fate.place.nodes.empty() || (fate.place.promoted.empty() && !before.promoted.empty())) {
    change.cause = fate.cause.value_or(OutageCause::kNoNode);
    change.reason = fate.cause ? fate.reason : "no node runs it";
    const bool blocked =
        change.cause == OutageCause::kFencing || change.cause == OutageCause::kUnmanaged;
    change.effect = blocked ? Effect::kBlocked : Effect::kStops;
  } else if (auto reason = duplication(service)) {
    change.effect = Effect::kDuplicated;
    change.reason = *std::move(reason);
  } else if (has_new_node(before.nodes, fate.place.nodes) ||
             has_new_node(before.promoted, fate.place.promoted)) {
    change.effect = Effect::kMoves;
  } else if (fate.place != before) {
    change.effect = Effect::kShrinks;
  } else if (fate.interrupted) {
    change.effect = Effect::kRestarts;
  }
  return change;
}

Outcome Ending::finish(NodeNames fenced) const {
  Outcome outcome;
  std::ranges::sort(fenced);
  fenced.erase(std::unique(fenced.begin(), fenced.end()), fenced.end());
  outcome.fenced = std::move(fenced);
  for (std::size_t service = 0; service < fates_.size(); ++service) {
    if (fates_[service].exempt) continue;
    Change change = change_of(service);
    if (change.effect != Effect::kStays) outcome.changes.push_back(std::move(change));
  }
  return outcome;
}

}  // namespace systole::crmd::what_if
