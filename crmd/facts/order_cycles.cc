#include "crmd/facts/order_cycles.h"

#include <algorithm>
#include <span>
#include <vector>

#include "lib/base/strings.h"
#include "policy/placement/references.h"
#include "policy/status/queries.h"

namespace systole::crmd::facts {
namespace {

using model::Text;
using policy::RscId;

/// Which moments must precede which others when all resources start. Each resource has four
/// moments, and each order adds one between its two sides, so that two sets need no edge per pair.
class StartGraph {
 public:
  explicit StartGraph(const policy::Status& status)
      : status_(status), inputs_(status.resources.size() * kMomentsOfResource) {
    for (std::uint32_t i = 0; i < status.resources.size(); ++i) add_inner_orders(RscId(i));
  }

  void add(const model::OrderConstraint& order) {
    if (base::equal_ignoring_case(order.kind, "Serialize")) return;
    if (!order.sets.empty()) return add_sets(order);
    const auto first = policy::resolve_reference(status_, order.first);
    const auto then = policy::resolve_reference(status_, order.then);
    if (!first || !then) return;
    add_order(
        order, {first->resources, order.first_action},
        {then->resources, order.then_action.empty() ? order.first_action : order.then_action});
  }

  std::optional<OrderCycle> find_cycle() const {
    const std::vector<std::size_t> waits = count_endless_waits();
    const auto is_stuck = [&](const Input& input) { return waits[input.moment] > 0; };
    std::size_t at = 0;
    while (at < waits.size() && waits[at] == 0) ++at;
    if (at == waits.size()) return std::nullopt;
    // Each stuck moment waits for another one, so the way back ends in a cycle.
    for (std::vector<bool> seen(waits.size()); !seen[at];) {
      seen[at] = true;
      at = std::ranges::find_if(inputs_[at], is_stuck)->moment;
    }
    OrderCycle cycle;
    const std::size_t start = at;
    do {
      const Input& input = *std::ranges::find_if(inputs_[at], is_stuck);
      if (!input.constraint.empty()) cycle.constraints.insert(input.constraint);
      if (const std::size_t owner = at / kMomentsOfResource; owner < status_.resources.size())
        cycle.resources.insert(policy::top_of(status_, RscId(std::uint32_t(owner)), true));
      at = input.moment;
    } while (at != start);
    return cycle;
  }

 private:
  enum Moment : std::uint8_t { kStart, kStarted, kPromote, kPromoted, kMomentsOfResource };
  struct Input {
    std::size_t moment = 0;
    Text constraint{};
  };
  struct Side {
    std::span<const RscId> resources;
    Text action;
  };

  static std::size_t moment(RscId id, Moment which) {
    return (std::size_t{id.value()} * kMomentsOfResource) + which;
  }
  static bool goes_up(const Side& side) {
    return side.action.empty() || side.action == "start" || side.action == "promote";
  }
  static bool goes_down(const Side& side) {
    return side.action == "stop" || side.action == "demote";
  }
  static bool changes_role(const Side& side) {
    return side.action == "promote" || side.action == "demote";
  }

  void add_inner_orders(RscId id) {
    const policy::Resource& resource = status_.resource(id);
    inputs_[moment(id, kStarted)].push_back({moment(id, kStart)});
    inputs_[moment(id, kPromote)].push_back({moment(id, kStarted)});
    inputs_[moment(id, kPromoted)].push_back({moment(id, kPromote)});
    std::size_t before = moment(id, kStart);
    for (const RscId child : resource.children) {
      inputs_[moment(child, kStart)].push_back({before});
      inputs_[moment(id, kStarted)].push_back({moment(child, kStarted)});
      if (resource.is_group() && resource.ordered) before = moment(child, kStarted);
    }
  }

  /// A symmetrical order of two stops also orders the two starts, in reverse.
  void add_order(const model::OrderConstraint& order, Side first, Side then) {
    if (goes_down(first) && goes_down(then) && base::parse_bool(order.symmetrical).value_or(true)) {
      std::swap(first, then);
    } else if (!goes_up(first) || !goes_up(then)) {
      return;
    }
    const std::size_t between = inputs_.size();
    inputs_.emplace_back();
    // The planner lets no resource wait until the group or clone around it has started.
    std::set<RscId> around;
    for (const RscId id : then.resources) {
      for (std::optional<RscId> at = id; at; at = status_.resource(*at).parent) around.insert(*at);
    }
    for (const RscId id : first.resources) {
      if (!around.contains(id))
        inputs_[between].push_back({moment(id, changes_role(first) ? kPromoted : kStarted)});
    }
    for (const RscId id : then.resources)
      inputs_[moment(id, changes_role(then) ? kPromote : kStart)].push_back({between, order.id});
  }

  void add_sets(const model::OrderConstraint& order) {
    std::optional<policy::ResolvedSet> previous;
    for (const model::ResourceSet& set : order.sets) {
      const policy::ResolvedSet resolved = policy::resolve_set(status_, set);
      if (!resolved.complete) return;
      const std::span<const RscId> members = resolved.resources;
      const bool is_chain = base::parse_bool(set.sequential).value_or(true) &&
                            !base::equal_ignoring_case(set.kind, "Serialize");
      for (std::size_t i = 1; is_chain && i < members.size(); ++i)
        add_order(order, {members.subspan(i - 1, 1), set.action},
                  {members.subspan(i, 1), set.action});
      // Without require-all, another member of the earlier set may let the later one start.
      if (previous && base::parse_bool(previous->config->require_all).value_or(true))
        add_order(order, {previous->resources, previous->config->action}, {members, set.action});
      previous = resolved;
    }
  }

  /// For each moment, the number of its inputs that never come.
  std::vector<std::size_t> count_endless_waits() const {
    std::vector<std::size_t> waits(inputs_.size());
    std::vector<std::vector<std::size_t>> followers(inputs_.size());
    std::vector<std::size_t> ready;
    for (std::size_t i = 0; i < inputs_.size(); ++i) {
      waits[i] = inputs_[i].size();
      if (waits[i] == 0) ready.push_back(i);
      for (const Input& input : inputs_[i]) followers[input.moment].push_back(i);
    }
    while (!ready.empty()) {
      const std::size_t done = ready.back();
      ready.pop_back();
      for (const std::size_t follower : followers[done]) {
        if (--waits[follower] == 0) ready.push_back(follower);
      }
    }
    return waits;
  }

  const policy::Status& status_;
  std::vector<std::vector<Input>> inputs_;  ///< by moment
};

}  // namespace

std::optional<OrderCycle> find_order_cycle(const policy::Status& status) {
  std::optional<StartGraph> graph;
  for (const model::Constraint& constraint : status.snapshot->constraints) {
    const auto* order = std::get_if<model::OrderConstraint>(&constraint);
    if (order == nullptr) continue;
    if (!graph) graph.emplace(status);
    graph->add(*order);
  }
  return graph ? graph->find_cycle() : std::nullopt;
}

}  // namespace systole::crmd::facts
