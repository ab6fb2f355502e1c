#include "policy/explain/changer.h"

#include <algorithm>
#include <functional>

#include "lib/base/strings.h"
#include "policy/status/history_keys.h"
#include "policy/status/queries.h"

namespace systole::policy::explain {

namespace {

using model::Text;

/// Each function that returns a bool returns whether it could make its change.
class Changer {
 public:
  Changer(const Plan& plan, RscId rsc, model::Snapshot& snapshot)
      : plan_(plan), status_(*plan.status), rsc_(rsc), snapshot_(snapshot) {}

  bool apply(const Remedy& remedy) {
    switch (remedy.kind) {
      case Remedy::Kind::kReadyNode:
        return make_ready(remedy.node);
      case Remedy::Kind::kRemoveBan:
      case Remedy::Kind::kRemoveRival:
        return remove(remedy.contribution);
      case Remedy::Kind::kNameNode:
      case Remedy::Kind::kRaiseScore:
        break;
    }
    locate(rsc_, remedy.node, remedy.amount);
    return true;
  }

 private:
  void erase_attributes(NodeId node, const std::function<bool(Text)>& is_meant) {
    const auto erase = [&](model::AttributeSets& sets) {
      for (model::AttributeSet& set : sets) {
        std::erase_if(set.values, [&](const auto& entry) { return is_meant(entry.name); });
      }
    };
    for (model::NodeConfig& config : snapshot_.nodes) {
      if (config.name == status_.node(node).name) erase(config.attributes);
    }
    for (model::NodeState& state : snapshot_.states) {
      if (state.id == status_.node(node).id) erase(state.attributes);
    }
  }

  bool make_ready(NodeId node) {
    const NodeState state = state_of(plan_, node);
    // A node that comes online brings attributes and a history that nobody knows yet.
    if (state != NodeState::kStandby && state != NodeState::kMaintenance) return false;
    const Text name = state == NodeState::kStandby ? "standby" : "maintenance";
    erase_attributes(node, [&](Text other) { return other == name; });
    return true;
  }

  bool remove(const Contribution& contribution) {
    const ScoreWhy& why = contribution.entry.why;
    switch (why.cause) {
      case ScoreCause::kLocation:
        return remove_location(why);
      case ScoreCause::kFailure:
      case ScoreCause::kMigrationThreshold:
        forget_failures(why.other.value_or(rsc_), contribution);
        return true;
      case ScoreCause::kTicket:
        return grant(why.detail);
      case ScoreCause::kTargetRole:
        return start();
      case ScoreCause::kStickiness:
        set_meta(rsc_, "resource-stickiness", "0");
        return true;
      case ScoreCause::kHealth:
        erase_attributes(contribution.entry.node,
                         [](Text name) { return name.starts_with("#health"); });
        return true;
      case ScoreCause::kColocation:
        return satisfy_colocation(contribution.entry);
      default:
        return false;
    }
  }

  bool remove_location(const ScoreWhy& why) {
    if (why.detail.starts_with("#trial")) return false;
    return 0 != std::erase_if(snapshot_.constraints, [&](const model::Constraint& constraint) {
             const auto* location = std::get_if<model::LocationConstraint>(&constraint);
             if (location == nullptr || location->id != why.detail) return false;
             return why.rule.empty() || (location->rule && location->rule->id == why.rule);
           });
  }

  /// As a cleanup does: the failed operations and their counts go, everything else stays.
  void forget_failures(RscId rsc, const Contribution& contribution) {
    const bool everywhere = contribution.entry.why.cause == ScoreCause::kFailure;
    const Text node = status_.node(contribution.entry.node).id;
    const Text name = base_name(status_.resource(rsc).history_name());
    const auto is_count = [&](const model::NameValue& entry) {
      return entry.name.starts_with(base::cat("fail-count-", name, "#")) ||
             entry.name.starts_with(base::cat("last-failure-", name, "#"));
    };
    for (model::NodeState& state : snapshot_.states) {
      if (!everywhere && state.id != node) continue;
      for (model::AttributeSet& set : state.attributes) std::erase_if(set.values, is_count);
      for (model::HistoryResource& entry : state.history) {
        if (base_name(entry.id) != name) continue;
        std::erase_if(entry.operations, [](const model::HistoryOperation& op) {
          return op.rc.has_value() && *op.rc != expected_rc(op) && op.status != op_status::kPending;
        });
      }
    }
  }

  bool grant(Text ticket) {
    if (ticket.empty()) return false;
    for (model::TicketState& state : snapshot_.tickets) {
      if (state.id != ticket) continue;
      state.granted = true;
      state.standby = false;
      return true;
    }
    snapshot_.tickets.push_back({snapshot_.pool->keep(ticket), true, false});
    return true;
  }

  void set_meta(RscId rsc, Text name, Text value) {
    for (model::ResourceConfig& config : snapshot_.resources) {
      if (config.id != status_.resource(rsc).base_id) continue;
      model::AttributeSet block;
      block.score = base::Score::infinity();
      block.values = {{name, value}};
      config.meta.push_back(std::move(block));
    }
  }

  bool start() {
    const auto target = status_.resource(rsc_).meta.find("target-role");
    if (!target || parse_role(*target) != Role::kStopped) return false;
    // The setting may be inherited from a group or clone, where an administrator would change it.
    for (std::optional<RscId> id = rsc_; id; id = status_.resource(*id).parent) {
      for (model::ResourceConfig& config : snapshot_.resources) {
        if (config.id != status_.resource(*id).base_id) continue;
        for (model::AttributeSet& set : config.meta) {
          std::erase_if(set.values, [](const auto& entry) { return entry.name == "target-role"; });
        }
      }
    }
    set_meta(rsc_, "target-role", "Started");
    return true;
  }

  /// Sends the other resource away from the node, or has it promoted there.
  bool satisfy_colocation(const ScoreEntry& entry) {
    const Colocation* colocation = find_colocation(plan_, rsc_, entry.why);
    if (colocation == nullptr) return false;
    const Text role = colocation->primary_role == Role::kPromoted ? "Promoted" : "";
    if (colocation->score.value() < 0) {
      locate(colocation->primary, entry.node, base::Score::minus_infinity()).role = role;
    } else if (!role.empty()) {
      locate(colocation->primary, entry.node, base::Score::infinity()).role = role;
    }
    return colocation->score.value() < 0 || !role.empty();
  }

  model::LocationConstraint& locate(RscId rsc, NodeId node, base::Score score) {
    model::LocationConstraint constraint;
    constraint.id = snapshot_.pool->keep(base::cat("#trial-", snapshot_.constraints.size()));
    constraint.resource = snapshot_.pool->keep(status_.resource(constrained_as(status_, rsc)).id);
    constraint.node = snapshot_.pool->keep(status_.node(node).name);
    constraint.score = snapshot_.pool->keep(base::to_string(score));
    return std::get<model::LocationConstraint>(snapshot_.constraints.emplace_back(constraint));
  }

  const Plan& plan_;
  const Status& status_;
  RscId rsc_;
  model::Snapshot& snapshot_;
};

}  // namespace

bool apply_remedy(const Plan& plan, const Remedy& remedy, model::Snapshot& snapshot) {
  return Changer(plan, remedy.resource, snapshot).apply(remedy);
}

RscId constrained_as(const Status& status, RscId rsc) {
  const bool is_part = clone_of(status, rsc) || bundle_of(status, rsc);
  return is_part ? top_of(status, rsc, true) : rsc;
}

const Colocation* find_colocation(const Plan& plan, RscId rsc, const ScoreWhy& why) {
  if (!why.other) return nullptr;
  const auto is_or_holds = [&](RscId outer, RscId inner) {
    return outer == inner || is_ancestor(*plan.status, outer, inner);
  };
  for (const Colocation& colocation : plan.placement->colocations) {
    if (colocation.id == why.detail && is_or_holds(colocation.dependent, rsc) &&
        is_or_holds(colocation.primary, *why.other)) {
      return &colocation;
    }
  }
  return nullptr;
}

}  // namespace systole::policy::explain
