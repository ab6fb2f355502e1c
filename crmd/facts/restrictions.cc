#include "crmd/facts/restrictions.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "lib/model/readiness.h"
#include "lib/model/records.h"
#include "lib/model/scalars.h"
#include "policy/placement/failure_bans.h"
#include "policy/placement/locations.h"
#include "policy/status/queries.h"

namespace systole::crmd::facts {
namespace {

using policy::NodeId;
using policy::RscId;

template <typename Test>
bool has_condition(const model::RulePtr& rule, const Test& test) {
  return rule && std::ranges::any_of(rule->conditions, [&](const model::Condition& each) {
           const auto* nested = std::get_if<model::RulePtr>(&each);
           return nested != nullptr ? has_condition(*nested, test) : test(each);
         });
}

bool lacks_software(const policy::Resource& resource, NodeId node) {
  const auto says_so = [](const model::HistoryOperation& op) {
    return op.operation == "monitor" && op.interval_ms == 0 &&
           (op.rc == policy::rc::kNotInstalled || op.rc == policy::rc::kInvalidParameter ||
            op.status == policy::op_status::kNotInstalled);
  };
  return std::ranges::any_of(resource.history, [&](const policy::HistoryLink& link) {
    return link.node == node && std::ranges::any_of(link.entry->operations, says_so);
  });
}

std::set<model::Text> transient_names(const model::Snapshot& snapshot) {
  std::set<model::Text> names;
  for (const model::NodeState& state : snapshot.states) {
    for (const model::AttributeSet& set : state.attributes) {
      for (const model::NameValue& pair : set.values) names.insert(pair.name);
    }
  }
  return names;
}

class RestrictionFinder {
 public:
  RestrictionFinder(const policy::Plan& plan, std::string_view accepted)
      : plan_(plan), status_(*plan.status), accepted_(accepted), found_(status_.resources.size()) {}

  std::vector<std::vector<Restriction>> find() && {
    const std::vector<policy::Location> locations = policy::location_constraints(status_);
    add_bans(locations);
    add_unlisted_nodes(locations);
    for (const auto& [id, node] : policy::FailureBans(status_).list()) add(id, {kFailure, node});
    for (const NodeId node : status_.node_order) {
      if (!status_.node(node).available()) continue;
      add_results_on(node);
      add_health_of(node);
    }
    for (const RscId id : status_.top_level) {
      if (status_.resource(id).is_clone()) add_missing_instances(id);
    }
    return std::move(found_);
  }

 private:
  using enum Restriction::Kind;

  RscId top(RscId id) const { return policy::top_of(status_, id, true); }

  void add(RscId id, Restriction restriction) {
    restriction.resource = status_.resource(id).base_id;
    found_[top(id).value()].push_back(restriction);
  }

  Restriction::Kind kind_of_ban(model::Text id, const model::RulePtr& rule) const {
    if (id.starts_with(model::kDrbdBanPrefix)) return kFailure;
    const auto is_date = [](const model::Condition& each) {
      return std::holds_alternative<model::DateExpression>(each);
    };
    if (id.starts_with("cli-ban-") || id.starts_with("cli-standby-")) {
      return has_condition(rule, is_date) || model::is_accepted(accepted_, kLeftoverRule, id)
                 ? kChosen
                 : kLeftover;
    }
    const auto is_transient = [&](const model::Condition& each) {
      const auto* test = std::get_if<model::AttributeExpression>(&each);
      return test != nullptr && transient_.contains(test->attribute);
    };
    return has_condition(rule, is_transient) || (rule && transient_.contains(rule->score_attribute))
               ? kAttribute
               : kChosen;
  }

  void add_bans(const std::vector<policy::Location>& locations) {
    std::map<model::Text, model::RulePtr> rules;
    for (const model::Constraint& constraint : status_.snapshot->constraints) {
      const auto* location = std::get_if<model::LocationConstraint>(&constraint);
      if (location != nullptr && location->rule) rules.emplace(location->id, location->rule);
    }
    for (const policy::Location& location : locations) {
      const model::Text id = location.why.detail;
      const policy::Resource& whole = status_.resource(top(location.resource));
      const bool of_promotion = location.role == policy::Role::kPromoted &&
                                (whole.clone.promotable || whole.bundle.promoted_max > 0);
      const bool applies = of_promotion || location.role == policy::Role::kUnknown;
      for (const auto& [node, score] : location.scores) {
        if (score.value() >= 0) continue;
        add(location.resource,
            {.kind = applies && score.is_infinite() ? kind_of_ban(id, rules[id]) : kPossible,
             .node = node,
             .constraint = id,
             .bars_only_promotion = of_promotion});
      }
    }
  }

  /// An opt-in cluster and exclusive discovery allow only the nodes that a constraint names.
  void add_unlisted_nodes(const std::vector<policy::Location>& locations) {
    std::set<RscId> exclusive;
    for (const policy::Location& each : locations) {
      if (each.discovery == policy::Discovery::kExclusive) exclusive.insert(top(each.resource));
    }
    if (status_.options.symmetric && exclusive.empty()) return;
    std::map<std::pair<RscId, NodeId>, bool> covers_all_members;
    for (const policy::Location& each : locations) {
      const RscId id = top(each.resource);
      if (exclusive.contains(id) && each.discovery != policy::Discovery::kExclusive) continue;
      for (const auto& [node, score] : each.scores)
        covers_all_members[{id, node}] |=
            id == each.resource && each.role == policy::Role::kUnknown;
    }
    for (const RscId id : status_.top_level) {
      if (status_.options.symmetric && !exclusive.contains(id)) continue;
      for (const NodeId node : status_.node_order) {
        const auto listed = covers_all_members.find({id, node});
        const bool is_listed = listed != covers_all_members.end();
        if (!is_listed || !listed->second) add(id, {is_listed ? kPossible : kChosen, node});
      }
    }
  }

  void add_results_on(NodeId node) {
    for (std::uint32_t i = 0; i < status_.resources.size(); ++i) {
      const policy::Resource& resource = status_.resources[i];
      if (status_.tables.at(RscId(i), node).score.value() >= 0) continue;
      if (lacks_software(resource, node)) {
        const bool is_accepted =
            model::is_accepted(accepted_, model::readiness_rule::kAgentMissing, resource.base_id);
        add(RscId(i), {is_accepted ? kChosen : kMissing, node});
      } else if (!resource.removed) {
        add(RscId(i), {kPossible, node});
      }
    }
  }

  void add_health_of(NodeId node) {
    const policy::ClusterOptions& options = status_.options;
    if (options.health_strategy == policy::HealthStrategy::kNone) return;
    base::Score health = options.health_base;
    for (const auto& [name, value] : status_.node(node).attributes) {
      if (name.starts_with("#health"))
        health += model::read_score(value, options.health).value_or(base::Score());
    }
    for (const RscId id : status_.top_level) {
      if (health.value() < 0 && !status_.resource(id).allow_unhealthy) add(id, {kAttribute, node});
    }
  }

  void add_missing_instances(RscId id) {
    const policy::Resource& clone = status_.resource(id);
    std::set<NodeId> ready;
    for (const RscId instance : clone.children) {
      const policy::PlacedResource& placed = plan_.placement->resource(instance);
      if (placed.node && (!clone.clone.promotable || placed.promotion.value() >= 0))
        ready.insert(*placed.node);
    }
    for (const NodeId node : status_.node_order) {
      if (!ready.contains(node)) add(id, {kPossible, node});
    }
  }

  const policy::Plan& plan_;
  const policy::Status& status_;
  std::string_view accepted_;
  const std::set<model::Text> transient_ = transient_names(*status_.snapshot);
  std::vector<std::vector<Restriction>> found_;
};

}  // namespace

std::vector<std::vector<Restriction>> find_restrictions(const policy::Plan& plan,
                                                        std::string_view accepted) {
  return RestrictionFinder(plan, accepted).find();
}

}  // namespace systole::crmd::facts
