#include <algorithm>

#include "lib/base/strings.h"
#include "policy/placement/references.h"
#include "policy/status/queries.h"
#include "policy/view/parts.h"

namespace systole::policy::view {
namespace {

class IntentReader {
 public:
  explicit IntentReader(const Plan& plan)
      : plan_(plan), status_(*plan.status), intents_(status_.resources.size()) {}

  std::vector<Intent> read() && {
    for (const RscId id : status_.top_level) read_own(id);
    for (const model::Constraint& constraint : status_.snapshot->constraints) {
      if (const auto* ticket = std::get_if<model::TicketConstraint>(&constraint)) {
        read_ticket(*ticket);
      }
    }
    // Each pass only adds restrictions, so the loop ends even if the dependencies form a cycle.
    do {
      changed_ = false;
      for (const RscId id : status_.top_level) follow_members(id);
      for (const Colocation& colocation : plan_.placement->colocations) follow(colocation);
    } while (changed_);
    return std::move(intents_);
  }

 private:
  bool is_stopped(RscId id) const { return intents_[id.value()].stop_reason.has_value(); }

  void stop(RscId id, StopReason reason) {
    if (is_stopped(id)) return;
    intents_[id.value()].stop_reason = reason;
    changed_ = true;
    for (const RscId child : status_.resource(id).children) stop(child, reason);
  }

  void forbid_promotion(RscId id) {
    if (!intents_[id.value()].may_promote) return;
    intents_[id.value()].may_promote = false;
    changed_ = true;
    for (const RscId child : status_.resource(id).children) forbid_promotion(child);
  }

  void restrict_role(RscId id, Role role, StopReason reason) {
    if (role == Role::kPromoted) {
      forbid_promotion(id);
    } else {
      stop(id, reason);
    }
  }

  /// Members inherit target-role and may override it, so only that of a primitive counts.
  void read_own(RscId id) {
    const policy::Resource& resource = status_.resource(id);
    for (const RscId child : resource.children) read_own(child);
    const Role target = parse_role(resource.meta.value_or("target-role", ""));
    if (target == Role::kUnpromoted) forbid_promotion(id);
    if (resource.removed) {
      stop(id, StopReason::kRemoved);
    } else if (target == Role::kStopped && resource.children.empty()) {
      stop(id, StopReason::kDisabled);
    } else if (status_.options.stop_all_resources) {
      stop(id, StopReason::kStopAll);
    }
  }

  /// Marks the parts that the plan leaves as they are. Returns whether there is one.
  bool freeze(RscId id) {
    bool any = false;
    for_each_primitive(status_, id, [&](RscId member) {
      if (!plan_.placement->resource(member).blocked) return;
      intents_[member.value()].frozen = true;
      any = true;
    });
    return any;
  }

  void read_ticket(const model::TicketConstraint& constraint) {
    const auto ticket = status_.tickets.find(constraint.ticket);
    if (ticket != status_.tickets.end() && ticket->second.granted && !ticket->second.standby) {
      return;
    }
    const auto apply = [&](const std::vector<RscId>& resources, model::Text role) {
      const bool stops = base::equal_ignoring_case(constraint.loss_policy, "stop");
      const bool freezes = base::equal_ignoring_case(constraint.loss_policy, "freeze");
      for (const RscId id : resources) {
        if (freezes && freeze(id)) continue;
        restrict_role(id, stops ? Role::kStarted : parse_role(role), StopReason::kTicket);
      }
    };
    if (const auto reference = resolve_reference(status_, constraint.resource)) {
      apply(reference->resources, constraint.role);
    }
    for (const model::ResourceSet& set : constraint.sets) {
      apply(resolve_set(status_, set).resources, set.role.empty() ? constraint.role : set.role);
    }
  }

  /// Applies the dependencies that need no constraint: on a container, on an earlier member of a
  /// group, and of a collective resource on its members.
  void follow_members(RscId id) {
    const policy::Resource& resource = status_.resource(id);
    if (resource.launcher && is_stopped(*resource.launcher)) stop(id, StopReason::kDependency);
    if (resource.children.empty()) return;
    const bool chained = resource.is_group() && (resource.ordered || resource.collocated);
    bool any_stopped = false;
    bool all_stopped = true;
    bool any_promotable = false;
    for (const RscId child : resource.children) {
      if (chained && any_stopped) stop(child, StopReason::kDependency);
      follow_members(child);
      any_stopped = any_stopped || is_stopped(child);
      all_stopped = all_stopped && is_stopped(child);
      any_promotable = any_promotable || intents_[child.value()].may_promote;
    }
    const auto reason = intents_[resource.children.front().value()].stop_reason;
    if (all_stopped && reason) stop(id, *reason);
    if (!any_promotable) forbid_promotion(id);
  }

  void follow(const Colocation& colocation) {
    if (!colocation.score.is_plus_infinity()) return;
    const bool lacks_promotion = colocation.primary_role == Role::kPromoted &&
                                 !intents_[colocation.primary.value()].may_promote;
    if (is_stopped(colocation.primary) || lacks_promotion) {
      restrict_role(colocation.dependent, colocation.dependent_role, StopReason::kDependency);
    }
  }

  const Plan& plan_;
  const Status& status_;
  std::vector<Intent> intents_;
  bool changed_ = false;
};

}  // namespace

std::vector<Intent> read_intents(const Plan& plan) {
  return IntentReader(plan).read();
}

std::vector<Ticket> list_tickets(const Status& status) {
  std::vector<Ticket> tickets;
  const auto add = [&](model::Text id) {
    if (std::ranges::find(tickets, id, &Ticket::id) != tickets.end()) return;
    const auto found = status.tickets.find(id);
    const auto state = found == status.tickets.end() ? model::TicketState{} : found->second;
    tickets.push_back({std::string(id), state.granted, state.standby});
  };
  for (const model::TicketState& state : status.snapshot->tickets) add(state.id);
  for (const model::Constraint& constraint : status.snapshot->constraints) {
    if (const auto* bound = std::get_if<model::TicketConstraint>(&constraint)) add(bound->ticket);
  }
  return tickets;
}

}  // namespace systole::policy::view
