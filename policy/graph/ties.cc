#include "policy/graph/ties.h"

#include <algorithm>
#include <limits>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <variant>

#include "lib/base/fnv.h"
#include "lib/base/strings.h"
#include "lib/model/scalars.h"
#include "policy/placement/references.h"
#include "policy/status/node_kinds.h"
#include "policy/status/queries.h"

namespace systole::policy {
namespace {

using UnitId = model::Ties::UnitId;

std::string_view without_instance(std::string_view resource) {
  return resource.substr(0, resource.find(':'));
}

/// Reads the record directly, because the status ignores the history of a node that looks offline.
bool may_be_active(const model::HistoryResource& record) {
  const model::HistoryOperation* newest = nullptr;
  for (const model::HistoryOperation& operation : record.operations) {
    if (operation.status == op_status::kPending) return true;
    if (newest == nullptr || operation.call_id >= newest->call_id) newest = &operation;
  }
  if (newest == nullptr) return record.was_active;
  if (newest->operation == "stop") return newest->rc != rc::kOk;
  const bool probed = newest->operation == "monitor" && newest->interval_ms == 0;
  return !probed || (newest->rc != rc::kNotRunning && newest->rc != rc::kNotInstalled);
}

/// Covers all that decides which actions the constraint orders, and not its id.
std::uint64_t digest_of(const model::OrderConstraint& order) {
  std::string text =
      base::cat(order.first, " ", order.first_action, " ", order.then, " ", order.then_action, " ",
                order.kind, " ", order.score, " ", order.symmetrical, " ", order.require_all);
  for (const model::ResourceSet& set : order.sets) {
    text += base::cat("/", set.action, " ", set.sequential, " ", set.require_all, " ", set.kind,
                      " ", set.score, " ", set.symmetrical);
    for (const model::Text resource : set.resources) text.append(" ").append(resource);
  }
  return base::fnv1a(text);
}

/// Whether an instance that the clone lacks may run unseen on a remote node or guest, so that its
/// start would be one too many. An anonymous clone that may run on every node cannot have too many.
bool may_lack_only_an_unseen_instance(const Status& status, RscId id) {
  const Resource& clone = status.resource(id);
  if (!clone.unique && std::cmp_greater_equal(clone.clone.max, status.nodes.size())) return false;
  const auto active = std::ranges::count_if(
      clone.children, [&](RscId instance) { return !status.resource(instance).active_on.empty(); });
  const auto may_hide_one = [&](NodeId node) {
    const NodeKind kind = status.node(node).kind;
    return (kind == NodeKind::kRemote || kind == NodeKind::kGuest) && !is_booting(status, node) &&
           (clone.unique || !is_known_on(clone, node));
  };
  return active < clone.clone.max && std::ranges::any_of(status.node_order, may_hide_one);
}

/// The node that a healthy resource leaves although it is enabled and the node is available.
std::optional<NodeId> node_left_by(const Status& status, const Placement& placement, RscId id) {
  const Resource& resource = status.resource(id);
  if (resource.active_on.size() != 1 || resource.failed || resource.removed) return std::nullopt;
  if (parse_role(resource.meta.value_or("target-role", "")) == Role::kStopped) return std::nullopt;
  const NodeId node = resource.active_on.front();
  if (placement.resource(id).node == node || !placement.node(node).available()) return std::nullopt;
  return node;
}

/// Whether the resources would still fit on the node, beside all that the plan puts there.
bool has_room_for(const Status& status, const PlacedNode& node, const std::vector<RscId>& ids) {
  std::map<model::Text, std::int64_t> demands;
  for (const RscId id : ids) {
    for (const model::NameValue& entry : status.resource(id).utilization) {
      demands[entry.name] += std::clamp<std::int64_t>(
          model::leading_integer(entry.value).value_or(0), 0, std::numeric_limits<int>::max());
    }
  }
  std::erase_if(demands, [](const auto& demand) { return demand.second == 0; });
  for (const auto& [name, left] : node.capacity) {
    if (const auto demand = demands.find(name); demand != demands.end() && demand->second <= left) {
      demands.erase(demand);
    }
  }
  return demands.empty();
}

class TieFinder {
 public:
  explicit TieFinder(const Status& status) : status_(status) {
    out_.unit_by_resource.resize(status.resources.size());
    out_.ties.units.resize(status.resources.size());
    for (std::uint32_t i = 0; i < status.resources.size(); ++i) {
      out_.unit_by_resource[i] = top_of(status, RscId(i), true).value();
    }
    for (const FailedOperation& failure : status.failures) {
      if (failure.operation->operation == "monitor" && failure.operation->interval_ms == 0) {
        failed_probes_.insert(failure.resource);
      }
    }
  }

  void add_primitive(RscId id) {
    const Resource& resource = status_.resource(id);
    if (!status_.resource(top_of(status_, id, true)).removed) {
      add_name(resource.base_id, unit(id));
      add_name(resource.history_name(), unit(id));
    }
    if (resource.start_pending && resource.pending_node && resource.pending_task == "start") {
      out_.ties.starting.emplace_back(resource.history_name(),
                                      status_.node(*resource.pending_node).name);
    } else if (!resource.active_on.empty() && !(resource.failed && failed_probes_.contains(id)) &&
               !may_have_unseen_instance(id)) {
      out_.ties.active.push_back(resource.base_id);
    }
    if (resource.launcher) tie(unit(id), unit(*resource.launcher));
    if (status_.options.placement_strategy != PlacementStrategy::kDefault &&
        !resource.utilization.empty()) {
      out_.ties.units[unit(id)].uses_capacity = true;
    }
  }

  void add_displaced(const Placement& placement) {
    if (status_.options.placement_strategy == PlacementStrategy::kDefault) return;
    std::map<NodeId, std::vector<RscId>> leaving;
    for (std::uint32_t i = 0; i < status_.resources.size(); ++i) {
      const Resource& resource = status_.resources[i];
      if (!resource.is_primitive() || resource.utilization.empty()) continue;
      if (const auto node = node_left_by(status_, placement, RscId(i))) {
        leaving[*node].emplace_back(i);
      }
    }
    for (const auto& [node, ids] : leaving) {
      if (has_room_for(status_, placement.node(node), ids)) continue;
      for (const RscId id : ids)
        out_.ties.displaced.emplace_back(status_.node(node).name, unit(id));
    }
  }

  /// To be called after all other ties are added.
  void add_remote_node(const Node& node, RscId connection) {
    out_.ties.remote_nodes.emplace_back(node.name, unit(connection));
    if (node.state == nullptr) return;
    for (const model::HistoryResource& record : node.state->history) {
      const auto known = units_by_name_.find(without_instance(record.id));
      if (known != units_by_name_.end() && may_be_active(record)) {
        if (tie(known->second, unit(connection))) ++out_.ties.units[known->second].remote_ties;
      }
    }
  }

  void add_colocation(const Colocation& colocation) {
    tie(unit(colocation.dependent), unit(colocation.primary));
  }

  void add_chain(const std::vector<RscId>& members) {
    for (std::size_t i = 1; i < members.size(); ++i) tie(unit(members[i]), unit(members[i - 1]));
  }

  void add_order(const model::OrderConstraint& order) {
    const std::uint64_t digest = digest_of(order);
    const auto note_order = [&](const std::vector<RscId>& followers) {
      for (const RscId id : followers) out_.ties.units[unit(id)].orders_digest += digest;
    };
    if (order.sets.empty()) {
      const auto first = resolve_reference(status_, order.first);
      const auto then = resolve_reference(status_, order.then);
      if (!first || !then) return;
      note_order(then->resources);
      tie_sets(then->resources, first->resources);
      if (is_serial(order.kind)) tie_sets(first->resources, then->resources);
      return;
    }
    std::vector<RscId> previous;
    for (const model::ResourceSet& set : order.sets) {
      std::vector<RscId> members = resolve_set(status_, set).resources;
      const bool sequential = set.sequential.empty() || model::is_true(set.sequential);
      note_order(members);
      if (sequential) add_chain(members);
      tie_sets(members, previous);
      // Of serialized resources, each waits for any other.
      if (is_serial(order.kind) || is_serial(set.kind)) tie_sets(members, members);
      if (is_serial(order.kind)) tie_sets(previous, members);
      previous = std::move(members);
    }
  }

  ResourceTies take() && { return std::move(out_); }

 private:
  static bool is_serial(model::Text kind) { return base::equal_ignoring_case(kind, "Serialize"); }

  UnitId unit(RscId id) const { return out_.unit_by_resource[id.value()]; }

  /// Returns whether a tie was added.
  bool tie(UnitId dependent, UnitId other) {
    std::vector<UnitId>& ties = out_.ties.units[dependent].depends_on;
    if (dependent == other || (!ties.empty() && ties.back() == other)) return false;
    ties.push_back(other);
    return true;
  }

  void tie_sets(const std::vector<RscId>& dependents, const std::vector<RscId>& others) {
    if (dependents.empty() || others.empty()) return;
    const auto joint = static_cast<UnitId>(out_.ties.units.size());
    out_.ties.units.emplace_back();
    for (const RscId id : dependents) tie(unit(id), joint);
    for (const RscId id : others) tie(joint, unit(id));
  }

  /// The history may know a resource by a name that is now another's.
  void add_name(model::Text name, UnitId id) {
    const auto [known, is_new] = units_by_name_.try_emplace(without_instance(name), id);
    if (is_new) out_.ties.primitives.emplace_back(known->first, id);
    tie(id, known->second);
    tie(known->second, id);
  }

  /// may_lack_only_an_unseen_instance() for the clone of a primitive, computed once for all its
  /// instances.
  bool may_have_unseen_instance(RscId id) {
    const std::optional<RscId> clone = clone_of(status_, id);
    if (!clone || bundle_of(status_, id)) return false;
    const auto [entry, is_new] = incomplete_clones_.emplace(*clone, false);
    if (is_new) entry->second = may_lack_only_an_unseen_instance(status_, *clone);
    return entry->second;
  }

  const Status& status_;
  ResourceTies out_;
  std::map<RscId, bool> incomplete_clones_;
  /// Such a resource counts as active where its probe failed, but may really run anywhere.
  std::set<RscId> failed_probes_;
  std::unordered_map<std::string_view, UnitId> units_by_name_;
};

}  // namespace

ResourceTies find_ties(const Status& status, const Placement& placement) {
  TieFinder finder(status);
  for (std::uint32_t i = 0; i < status.resources.size(); ++i) {
    if (status.resources[i].is_primitive()) finder.add_primitive(RscId(i));
  }
  for (const Colocation& colocation : placement.colocations) finder.add_colocation(colocation);
  for (const ApartSet& set : placement.apart_sets) finder.add_chain(set.members);
  for (const model::Constraint& constraint : status.snapshot->constraints) {
    if (const auto* order = std::get_if<model::OrderConstraint>(&constraint)) {
      finder.add_order(*order);
    }
  }
  for (const Node& node : status.nodes) {
    if (node.connection) finder.add_remote_node(node, *node.connection);
  }
  finder.add_displaced(placement);
  return std::move(finder).take();
}

std::optional<UnitId> unit_of(const Status& status, const ResourceTies& ties,
                              const Action& action) {
  std::optional<RscId> resource = action.resource;
  if (action.task == Task::kFence && action.pseudo && action.node) {
    resource = status.node(*action.node).connection;
  }
  if (!resource) return std::nullopt;
  return ties.unit_by_resource[resource->value()];
}

}  // namespace systole::policy
