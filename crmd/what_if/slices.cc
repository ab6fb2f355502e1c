#include "crmd/what_if/slices.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "policy/watched_plan.h"

namespace systole::crmd::what_if {
namespace {

bool is_separable(const policy::Status& status) {
  const auto is_left_over = [](const policy::Resource& resource) {
    return resource.removed && !resource.active_on.empty();
  };
  // A bundle's containers and addresses are not configured resources, so no component has them.
  return status.options.placement_strategy == policy::PlacementStrategy::kDefault &&
         std::ranges::none_of(status.resources, &policy::Resource::is_bundle) &&
         std::ranges::none_of(status.nodes, &policy::Node::is_remote_kind) &&
         std::ranges::none_of(status.resources, is_left_over) && status.curtailed.empty() &&
         status.snapshot->owed_work.empty() &&
         !prediction::reads_attributes_of_resources(*status.snapshot);
}

bool has_work(const policy::Plan& plan) {
  const auto is_real = [](const model::Synapse& synapse) {
    return synapse.action.kind != model::GraphActionKind::kPseudo;
  };
  return !plan.summary.empty() || std::ranges::any_of(plan.graph.synapses, is_real);
}

/// Whether the plans agree on all that the other resources' placement and actions depend on.
bool has_same_surroundings(const policy::Plan& a, const policy::Plan& b) {
  const auto state_of = [](const policy::PlacedNode& node) {
    return std::tie(node.online, node.unclean, node.unseen, node.shutdown, node.standby,
                    node.maintenance);
  };
  const auto concerns_node = [](const model::Synapse& synapse) {
    return synapse.action.operation == "stonith" || synapse.action.operation == "do_shutdown";
  };
  return std::ranges::equal(a.placement->nodes, b.placement->nodes, {}, state_of, state_of) &&
         a.status->unfencing_in_use == b.status->unfencing_in_use &&
         a.status->fencing_possible == b.status->fencing_possible &&
         a.status->quorate == b.status->quorate &&
         std::ranges::none_of(a.graph.synapses, concerns_node);
}

}  // namespace

std::optional<Slicer> Slicer::create(const model::Snapshot& settled) {
  std::vector<Turn> turns;
  std::vector<int> loads;
  policy::LoadWatch watch;
  watch.before = [&](const policy::Resource& next, std::span<policy::PlacedNode> nodes) {
    loads.resize(nodes.size());
    for (std::size_t i = 0; i < nodes.size() && !turns.empty(); ++i) {
      turns.back().added.push_back(nodes[i].load - std::exchange(loads[i], nodes[i].load));
    }
    turns.push_back({next.id, {}});
  };
  policy::Plan plan = policy::watched_plan(settled, watch);
  if (watch.placements != 1 || !is_separable(*plan.status) || has_work(plan)) return std::nullopt;
  return Slicer(std::move(plan), std::move(turns), watch.swayed);
}

Slicer::Slicer(policy::Plan plan, std::vector<Turn> turns, const std::vector<policy::RscId>& swayed)
    : plan_(std::move(plan)),
      turns_(std::move(turns)),
      components_(*plan_.status),
      always_(components_.id_limit()) {
  const auto keep = [&](const policy::Resource& resource) {
    if (const auto component = components_.of_resource(resource.id)) always_[*component] = true;
  };
  for (const policy::RscId id : swayed) keep(plan_.status->resource(id));
  for (const policy::Resource& resource : plan_.status->resources) {
    if (resource.is_fence_device()) keep(resource);
  }
}

Slice::Slice(const Slicer& slicer, std::string_view resource)
    : slicer_(slicer), included_(slicer.always_) {
  const auto component = slicer.components_.of_resource(resource);
  if (component) included_[*component] = true;
  has_leaked_ = !component;
}

bool Slice::has(std::string_view resource) const {
  const auto component = slicer_.components_.of_resource(resource);
  return component && included_[*component];
}

model::Snapshot Slice::snapshot() const {
  return slicer_.components_.part_of(*slicer_.plan_.status->snapshot, included_);
}

policy::Plan Slice::plan(const model::Snapshot& state) {
  auto turn = slicer_.turns_.begin();
  const auto end = slicer_.turns_.end();
  policy::LoadWatch watch;
  watch.before = [&](const policy::Resource& next, std::span<policy::PlacedNode> nodes) {
    for (; turn != end && turn->resource != next.id; ++turn) {
      has_leaked_ = has_leaked_ || has(turn->resource);
      for (std::size_t i = 0; i < std::min(nodes.size(), turn->added.size()); ++i) {
        nodes[i].load += turn->added[i];
      }
    }
    has_leaked_ = has_leaked_ || turn == end;
    if (turn != end) ++turn;
  };
  policy::Plan plan = policy::watched_plan(state, watch);
  has_leaked_ = has_leaked_ || watch.placements != 1 || !has_same_surroundings(plan, slicer_.plan_);
  was_swayed_ = was_swayed_ || !watch.swayed.empty();
  return plan;
}

}  // namespace systole::crmd::what_if
