#include <algorithm>
#include <set>

#include "lib/base/strings.h"
#include "lib/model/carrier.h"
#include "lib/model/records.h"
#include "lib/model/unit_restarts.h"
#include "policy/placement/failure_bans.h"
#include "policy/placement/locations.h"
#include "policy/status/queries.h"
#include "policy/status/retry_policy.h"
#include "policy/status/stateless.h"
#include "policy/view/parts.h"

namespace systole::policy::view {
namespace {

/// Status::top_level is sorted by priority.
std::vector<RscId> ordered_top_level(const Status& status) {
  std::map<const model::ResourceConfig*, std::size_t> positions;
  for (const model::ConfigId id : status.snapshot->top_level) {
    positions.emplace(&status.snapshot->resource(id), positions.size());
  }
  std::vector<RscId> ordered = status.top_level;
  std::ranges::sort(ordered, {}, [&](RscId id) {
    const auto found = positions.find(status.resource(id).config);
    return std::pair(found == positions.end() ? positions.size() : found->second, id.value());
  });
  return ordered;
}

std::string agent_name(const model::Agent& agent) {
  return base::cat(agent.standard, ":", agent.provider, agent.provider.empty() ? "" : ":",
                   agent.type);
}

/// The resources of a failed guest node count as active until the guest has been restarted.
bool counts_as_active(const Status& status, const policy::Resource& primitive, NodeId node) {
  return is_running_on(status, primitive, node) || status.node(node).needs_reset;
}

bool has_active_part(const Status& status, RscId id) {
  const policy::Resource& resource = status.resource(id);
  if (!resource.is_primitive()) {
    return std::ranges::any_of(resource.children,
                               [&](RscId child) { return has_active_part(status, child); });
  }
  return std::ranges::any_of(resource.active_on,
                             [&](NodeId node) { return counts_as_active(status, resource, node); });
}

/// Whether each node on which `primitive` is active lists its id in `attribute`.
bool is_listed_in(const Status& status, const policy::Resource& primitive,
                  std::string_view attribute) {
  return std::ranges::all_of(primitive.active_on, [&](NodeId node) {
    const model::Text ids = status.node(node).attributes.value_or(attribute, "");
    return std::ranges::count(base::split(ids, " "), primitive.base_id) > 0;
  });
}

/// The state of several resources together: running if all are, partial if some are, and otherwise
/// the worst state among them.
ResourceState combined_state(const std::vector<ResourceState>& states) {
  if (states.empty()) return ResourceState::kStopped;
  const ResourceState best = std::ranges::min(states);
  const ResourceState worst = std::ranges::max(states);
  return best <= ResourceState::kPartial && worst != ResourceState::kRunning
             ? ResourceState::kPartial
             : worst;
}

std::set<RscId> temporarily_banned(const Status& status) {
  const auto is_temporary = [](const model::Constraint& constraint) {
    const auto* location = std::get_if<model::LocationConstraint>(&constraint);
    return location != nullptr && location->id.starts_with(model::kTemporaryPrefix);
  };
  std::set<RscId> banned;
  // Evaluating all rules is expensive, and these constraints are rare.
  if (std::ranges::none_of(status.snapshot->constraints, is_temporary)) return banned;
  for (const Location& location : location_constraints(status)) {
    if (!location.why.detail.starts_with(model::kTemporaryPrefix)) continue;
    for (const auto& [node, score] : location.scores) {
      if (score.value() < 0 && status.node(node).available()) banned.insert(location.resource);
    }
  }
  return banned;
}

/// An instance of a clone or a replica of a bundle, as its parent counts it.
struct Instance {
  ResourceState state = ResourceState::kStopped;
  bool expected = false;
  bool promoted = false;
};

class ResourceLister {
 public:
  ResourceLister(const Plan& plan, const std::vector<Intent>& intents)
      : plan_(plan), status_(*plan.status), intents_(intents) {}

  std::vector<Resource> list() && {
    const auto attempts = FailureBans(status_).next_attempts(*plan_.placement);
    for (const RscId id : ordered_top_level(status_)) {
      const std::optional<ResourceIndex> index = add(id, {});
      if (index && list_[*index].should_run() && attempts.contains(id)) {
        list_[*index].next_attempt = recorded_time(attempts.at(id));
      }
    }
    std::set<model::Text> retried;
    for (const RscId id : plan_.placement->retried) retried.insert(status_.resource(id).id);
    for (Resource& resource : list_) resource.is_retried = retried.contains(resource.id);
    return std::move(list_);
  }

 private:
  /// What a resource takes from the resources around it.
  struct Position {
    std::optional<ResourceIndex> parent = {};
    std::optional<int> instance = {};
    /// Other instances can do its work, so its parent decides whether the service is down.
    bool redundant = false;
  };

  /// Appends a resource and its members. Returns nothing for a removed one that is not active.
  std::optional<ResourceIndex> add(RscId id, Position position) {
    const policy::Resource& source = status_.resource(id);
    if (source.removed && !has_active_part(status_, id)) return std::nullopt;
    const ResourceIndex index = list_.size();
    list_.push_back(describe(id, position));
    position.parent = index;
    if (source.is_primitive()) {
      read_primitive(id, position.redundant, list_[index]);
    } else if (source.is_group()) {
      add_group_members(source, index, position);
    } else if (source.is_clone()) {
      add_instances(id, index);
    } else {
      add_replicas(id, index);
    }
    return index;
  }

  Resource describe(RscId id, const Position& position) const {
    const policy::Resource& source = status_.resource(id);
    Resource resource;
    resource.id = source.id;
    resource.configured_id = source.base_id;
    resource.kind = source.kind;
    resource.parent = position.parent;
    resource.instance = position.instance;
    resource.stop_reason = intents_[id.value()].stop_reason;
    resource.managed = source.managed;
    resource.maintenance = source.maintenance;
    resource.blocked = source.blocked || intents_[id.value()].frozen;
    resource.anonymous = source.is_clone() ? !source.unique : in_anonymous_clone(status_, id);
    resource.implicit = source.internal;
    resource.has_temporary_ban = banned_.contains(id);
    std::set<NodeId> nodes;
    for_each_primitive(status_, id, [&](RscId member) {
      const policy::Resource& primitive = status_.resource(member);
      if (awaits_fence_device(status_, primitive)) resource.managed = false;
      for (const NodeId node : primitive.active_on) {
        // A bundle is active on the hosts of its containers, and not on its own bundle nodes.
        if (source.is_bundle() && status_.node(node).kind == NodeKind::kBundle) continue;
        if (counts_as_active(status_, primitive, node)) nodes.insert(node);
      }
      if (has_active_part(status_, member)) {
        const Role lowest = in_promotable(status_, member) ? Role::kUnpromoted : Role::kStarted;
        resource.role = std::max({resource.role, primitive.role, lowest});
      }
    });
    for (const NodeId node : nodes) resource.nodes.emplace_back(status_.node(node).name);
    return resource;
  }

  ResourceState primitive_state(RscId id) const {
    const policy::Resource& source = status_.resource(id);
    if (!has_active_part(status_, id)) return ResourceState::kStopped;
    if (source.failed) return ResourceState::kFailed;
    if (std::ranges::none_of(source.active_on, [&](NodeId node) {
          return status_.node(node).online && !status_.node(node).unclean;
        })) {
      return ResourceState::kUnknown;
    }
    const bool starts =
        source.start_pending || is_listed_in(status_, source, model::kRestartingAttribute);
    return starts ? ResourceState::kStarting : ResourceState::kRunning;
  }

  /// An administrator who has made a resource unmanaged may also stop it.
  bool is_missed(RscId id, const Resource& resource) const {
    const bool stopped_by_hand = !status_.resource(id).managed && !resource.blocked &&
                                 resource.state == ResourceState::kStopped;
    return resource.should_run() && !stopped_by_hand;
  }

  void read_primitive(RscId id, bool redundant, Resource& resource) const {
    const policy::Resource& source = status_.resource(id);
    resource.agent = agent_name(source.agent);
    resource.state = primitive_state(id);
    resource.is_unmonitored =
        is_retried(source) && source.config != nullptr &&
        std::ranges::none_of(source.config->operations, [](const model::OperationConfig& each) {
          return each.interval_ms > 0 && is_enabled(each);
        });
    // The history of an anonymous clone does not say which of its stopped instances ran last.
    if (!resource.anonymous || resource.state == ResourceState::kFailed) {
      resource.since = state_since(status_, id, resource.state);
    }
    const bool migrating = source.partial_source && source.active_on.size() == 2;
    resource.multiple_active = current_node(status_, id).clean > 1 && !migrating;
    // An address stays on a node without a carrier if no other node is better.
    const bool serves = resource.state == ResourceState::kRunning &&
                        !is_listed_in(status_, source, model::kNoCarrierAttribute);
    if (serves || !is_missed(id, resource)) return;
    if (!redundant) {
      resource.health = health_when_missing(id, resource);
    } else if (resource.state != ResourceState::kStopped || is_placed(id)) {
      resource.health = Health::kDegraded;
    }
  }

  /// A fence device serves no client. One that merely waits for its node to return is no problem
  /// of its own, because the node is reported.
  Health health_when_missing(RscId id, const Resource& resource) const {
    bool is_service = false;
    for_each_primitive(status_, id, [&](RscId member) {
      is_service = is_service || !status_.resource(member).is_fence_device();
    });
    if (is_service) return Health::kDown;
    const auto may_return_to = [&](NodeId node) {
      const TableCell& cell = plan_.placement->tables.at(id, node);
      return !status_.node(node).available() && cell.present && cell.score.value() >= 0;
    };
    const bool waits = resource.state == ResourceState::kStopped && !is_placed(id) &&
                       std::ranges::any_of(status_.node_order, may_return_to);
    return waits ? Health::kHealthy : Health::kDegraded;
  }

  bool is_placed(RscId id) const {
    bool placed = false;
    for_each_primitive(status_, id, [&](RscId member) {
      const PlacedResource& decision = plan_.actions->resource(member);
      placed = placed || (decision.node && decision.next_role > Role::kStopped);
    });
    return placed;
  }

  /// Adds a member's state to `states`, unless the member is stopped on purpose.
  void collect_state(ResourceIndex member, std::vector<ResourceState>& states) const {
    const Resource& resource = list_[member];
    if (resource.should_run() || resource.state != ResourceState::kStopped) {
      states.push_back(resource.state);
    }
  }

  void add_group_members(const policy::Resource& group, ResourceIndex index, Position position) {
    std::vector<ResourceState> states;
    for (const RscId child : group.children) {
      const auto member = add(child, position);
      if (!member) continue;
      collect_state(*member, states);
      list_[index].health = std::max(list_[index].health, list_[*member].health);
    }
    list_[index].state = combined_state(states);
  }

  void add_instances(RscId id, ResourceIndex index) {
    const policy::Resource& clone = status_.resource(id);
    std::vector<Instance> instances;
    for (const RscId child : clone.children) {
      const auto added = add(child, {index, status_.resource(child).instance, !clone.unique});
      if (!added) continue;
      const Resource& instance = list_[*added];
      const bool wanted =
          clone.unique || instance.state != ResourceState::kStopped || is_placed(child);
      instances.push_back({.state = instance.state,
                           .expected = wanted && instance.should_run(),
                           .promoted = instance.role == Role::kPromoted});
      list_[index].health = std::max(list_[index].health, instance.health);
    }
    count_instances(id, instances, id, list_[index]);
  }

  void add_replicas(RscId id, ResourceIndex index) {
    const BundleTraits& bundle = status_.resource(id).bundle;
    std::vector<Instance> instances;
    for (const Replica& replica : bundle.replicas) {
      std::vector<ResourceState> states;
      Instance instance{.expected = !intents_[replica.container.value()].stop_reason};
      for (const std::optional<RscId>& part : {replica.address, std::optional(replica.container),
                                               replica.connection, replica.instance}) {
        const auto added = part ? add(*part, {index, replica.number, true}) : std::nullopt;
        if (!added) continue;
        collect_state(*added, states);
        instance.promoted = instance.promoted || list_[*added].role == Role::kPromoted;
      }
      instance.state = combined_state(states);
      instances.push_back(instance);
    }
    count_instances(id, instances, bundle.inner, list_[index]);
  }

  /// Sets the counts, the state and the health of a clone or bundle. `clone` has the promotion
  /// settings; a bundle without a primitive has none.
  void count_instances(RscId id, const std::vector<Instance>& instances, std::optional<RscId> clone,
                       Resource& resource) const {
    InstanceCounts counts;
    std::vector<ResourceState> states;
    for (const Instance& instance : instances) {
      const bool running = instance.state == ResourceState::kRunning;
      counts.running += running ? 1 : 0;
      counts.expected += instance.expected ? 1 : 0;
      counts.promoted += running && instance.promoted ? 1 : 0;
      if (instance.expected || instance.state != ResourceState::kStopped) {
        states.push_back(instance.state);
      }
    }
    resource.state = combined_state(states);
    if (resource.should_run() && !instances.empty()) counts.expected = std::max(counts.expected, 1);
    if (clone && status_.resource(*clone).clone.promotable) {
      const Intent& intent = intents_[clone->value()];
      const int limit = std::max(0, status_.resource(*clone).clone.promoted_max);
      if (intent.may_promote && !intent.stop_reason) {
        counts.promoted_expected = std::min(limit, counts.expected);
      }
    }
    resource.instances = counts;
    if (!is_missed(id, resource)) return;
    const auto judge = [&](int actual, int expected) {
      if (actual >= expected) return;
      resource.health = std::max(
          resource.health, actual == 0 ? health_when_missing(id, resource) : Health::kDegraded);
    };
    judge(counts.running, counts.expected);
    judge(counts.promoted, counts.promoted_expected);
  }

  const Plan& plan_;
  const Status& status_;
  const std::vector<Intent>& intents_;
  const std::set<RscId> banned_ = temporarily_banned(status_);
  std::vector<Resource> list_;
};

}  // namespace

std::vector<RscId> ordered_primitives(const Status& status) {
  std::vector<RscId> primitives;
  for (const RscId top : ordered_top_level(status)) {
    for_each_primitive(status, top, [&primitives](RscId id) { primitives.push_back(id); });
  }
  return primitives;
}

std::vector<Resource> list_resources(const Plan& plan, const std::vector<Intent>& intents) {
  return ResourceLister(plan, intents).list();
}

}  // namespace systole::policy::view
