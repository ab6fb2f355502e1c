#include <algorithm>

#include "lib/base/strings.h"
#include "policy/ordering/orderer.h"
#include "policy/placement/references.h"
#include "policy/placement/working.h"
#include "policy/status/queries.h"

namespace systole::policy {

namespace {

using model::ResourceSet;
using model::Text;

enum class OrderKind { kOptional, kMandatory, kSerialize };

Task invert(Task task) {
  switch (task) {
    case Task::kStart:
      return Task::kStop;
    case Task::kStop:
      return Task::kStart;
    case Task::kPromote:
      return Task::kDemote;
    case Task::kDemote:
      return Task::kPromote;
    case Task::kRunning:
      return Task::kStopped;
    case Task::kStopped:
      return Task::kRunning;
    case Task::kPromoted:
      return Task::kDemoted;
    case Task::kDemoted:
      return Task::kPromoted;
    default:
      return task;
  }
}

Task task_towards(Role role) {
  if (role == Role::kPromoted) return Task::kPromote;
  return role == Role::kUnpromoted ? Task::kDemote : Task::kStart;
}

Task action_or(Text text, Task fallback) {
  return text.empty() ? fallback : parse_task(text);
}

bool is_up(Task task) {
  return task == Task::kStart || task == Task::kPromote || task == Task::kMigrateFrom;
}

OrderKind parse_kind(Text kind, Text score) {
  if (kind.empty() && !score.empty()) {
    const auto value = model::read_score(score, {});
    return value && value->value() == 0 ? OrderKind::kOptional : OrderKind::kMandatory;
  }
  if (base::equal_ignoring_case(kind, "Optional")) return OrderKind::kOptional;
  if (base::equal_ignoring_case(kind, "Serialize")) return OrderKind::kSerialize;
  return OrderKind::kMandatory;
}

bool parse_symmetrical(Text text, OrderKind kind) {
  if (kind == OrderKind::kSerialize) return false;
  return base::parse_bool(text).value_or(true);
}

effect::Bits forward_effects(OrderKind kind, bool symmetrical, Task first) {
  using namespace effect;
  if (kind == OrderKind::kOptional) return kOrder;
  if (kind == OrderKind::kSerialize) return kSerialize;
  if (!symmetrical) return kOrder | kAsymmetric;
  return kOrder | kFirstImpliesThen | (is_up(first) ? kUnrunnableBlocks : kNone);
}

effect::Bits inverse_effects(OrderKind kind) {
  using namespace effect;
  return kind == OrderKind::kMandatory ? kOrder | kThenImpliesFirst : kOrder;
}

}  // namespace

struct Orderer::Kind {
  OrderKind kind = OrderKind::kMandatory;
  bool symmetrical = true;
};

struct Orderer::SetPair {
  std::vector<RscId> first;
  std::vector<RscId> then;
  Task first_task = Task::kStart;
  Task then_task = Task::kStart;
  Text first_id;
  bool first_sequential = false;  ///< explicitly so
  bool then_sequential = false;
  bool require_all = true;
};

void Orderer::read_constraints() {
  for (const model::Constraint& constraint : status_.snapshot->constraints) {
    if (const auto* order = std::get_if<model::OrderConstraint>(&constraint)) read_order(*order);
  }
  for (const Colocation& colocation : plan_.placement().colocations) keep_apart(colocation);
  for (const ApartSet& set : plan_.placement().apart_sets) keep_apart(set);
}

/// Of two resources that may not share a node, one leaves before the other comes.
void Orderer::keep_apart(const Colocation& colocation) {
  if (!colocation.score.is_minus_infinity()) return;
  const Task dependent_up = task_towards(colocation.dependent_role);
  const Task primary_up = task_towards(colocation.primary_role);
  store(colocation.primary, invert(primary_up), colocation.dependent, dependent_up,
        effect::kSameRequired);
  store(colocation.dependent, invert(dependent_up), colocation.primary, primary_up,
        effect::kSameRequired);
}

/// The same for a long set. Only members that got a node can arrive, which is one for each node.
void Orderer::keep_apart(const ApartSet& set) {
  if (!set.score.is_minus_infinity()) return;
  const Task up = task_towards(set.role);
  for (const RscId member : set.members) {
    bool arrives = false;
    for_each_primitive(status_, member, [&](RscId id) {
      const PlacedResource& placed = plan_.resource(id);
      const bool in_role = set.role == Role::kUnknown || placed.next_role == set.role;
      arrives = arrives || (placed.node && placed.managed && in_role);
    });
    if (!arrives) continue;
    for (const RscId other : set.members) {
      if (other != member) store(other, invert(up), member, up, effect::kSameRequired);
    }
  }
}

Orderer::Kind Orderer::kind_of(const model::OrderConstraint& config) const {
  const OrderKind kind = parse_kind(config.kind, config.score);
  return {kind, parse_symmetrical(config.symmetrical, kind)};
}

void Orderer::relate(RscId first, Task first_task, RscId then, Task then_task, const Kind& kind) {
  // Interleaved instances depend only on their own node, where the order must keep its force.
  const bool spares = first_task == Task::kStart && !status_.resource(then).clone.interleave &&
                      changes_only_by_attempts(status_, plan_.placement(), first);
  const effect::Bits unforced =
      spares ? effect::kFirstImpliesThen | effect::kThenImpliesFirst : effect::kNone;
  store(first, first_task, then, then_task,
        forward_effects(kind.kind, kind.symmetrical, first_task) & ~unforced);
  if (!kind.symmetrical) return;
  store(then, invert(then_task), first, invert(first_task), inverse_effects(kind.kind) & ~unforced);
}

/// Some of `first` must have run before any of `then`.
void Orderer::relate_minimum(const std::vector<RscId>& first, Task first_task,
                             const std::vector<RscId>& then, Task then_task, const Kind& kind,
                             std::string name, int minimum) {
  Action action;
  action.task = Task::kOneOrMore;
  action.key.task = Task::kOneOrMore;
  action.plain_key = std::move(name);
  action.pseudo = true;
  action.optional = true;
  action.required_inputs = minimum;
  const ActionId gate = plan_.add(std::move(action));
  using namespace effect;
  for (const RscId rsc : first) {
    // The start of a group or clone only marks its beginning, and can run even if no part can.
    // A closed gate stops its dependents, which only a mandatory, symmetrical order may do.
    const bool is_strict = kind.kind == OrderKind::kMandatory && kind.symmetrical;
    const bool completes = is_strict && !status_.resource(rsc).is_primitive();
    const Task done = completes ? completion_of(first_task) : first_task;
    stored_.push_back({ResourceTask{rsc, done}, gate, kMinimum | kFirstShows});
  }
  const Bits effects = forward_effects(kind.kind, kind.symmetrical, first_task);
  for (const RscId rsc : then) {
    stored_.push_back({gate, ResourceTask{rsc, then_task}, effects | kUnrunnableBlocks});
  }
}

void Orderer::read_order(const model::OrderConstraint& config) {
  if (!config.sets.empty()) {
    read_order_sets(config, config.sets);
    return;
  }
  const auto first = resolve_reference(status_, config.first);
  const auto then = resolve_reference(status_, config.then);
  if (!first || !then) return;
  const Task first_task = action_or(config.first_action, Task::kStart);
  const Task then_task = action_or(config.then_action, first_task);
  if (first->is_set || then->is_set) {
    ResourceSet first_set = set_of(config.first, {}, !first->is_set);
    ResourceSet then_set = set_of(config.then, {}, !then->is_set);
    first_set.action = config.first_action;
    then_set.action = config.then_action.empty() ? config.first_action : config.then_action;
    read_order_sets(config, {first_set, then_set});
    return;
  }
  const Kind kind = kind_of(config);
  const RscId a = first->resources.front();
  const RscId b = then->resources.front();
  const Resource& collective = status_.resource(a);
  int minimum = 0;
  if (collective.is_clone()) {
    minimum = static_cast<int>(
        model::leading_integer(collective.meta.value_or("clone-min", "0")).value_or(0));
    if (minimum <= 0 && !config.require_all.empty() && !model::is_true(config.require_all)) {
      minimum = 1;
    }
  }
  if (minimum <= 0) {
    relate(a, first_task, b, then_task, kind);
    return;
  }
  relate_minimum(collective.children, first_task, {b}, then_task, kind,
                 base::cat("clone-one-or-more:", config.id), minimum);
  if (kind.symmetrical) {
    store(b, invert(then_task), a, invert(first_task), inverse_effects(kind.kind));
  }
}

void Orderer::relate_members(const std::vector<RscId>& members, Task task, bool sequential,
                             const Kind& kind) {
  if (kind.kind == OrderKind::kSerialize) return serialize({members, task});
  if (!sequential) return;
  for (std::size_t i = 1; i < members.size(); ++i) {
    store(members[i - 1], task, members[i], task,
          forward_effects(kind.kind, kind.symmetrical, task));
  }
  if (!kind.symmetrical) return;
  for (std::size_t i = 1; i < members.size(); ++i) {
    store(members[i], invert(task), members[i - 1], invert(task), inverse_effects(kind.kind));
  }
}

void Orderer::relate_sets(const SetPair& pair, const Kind& kind) {
  if (pair.first.empty() || pair.then.empty()) return;
  const bool down = pair.first_task == Task::kStop || pair.first_task == Task::kDemote;
  std::vector<RscId> first = pair.first;
  std::vector<RscId> then = pair.then;
  if (pair.first_sequential) first.assign(1, pair.first.back());
  if (pair.then_sequential) then.assign(1, pair.then.front());
  if (!pair.require_all && !down) {
    relate_minimum(pair.first, pair.first_task, pair.then, pair.then_task, kind,
                   base::cat("one-or-more:", pair.first_id), 1);
  } else {
    relate_all({first, pair.first_task}, {then, pair.then_task},
               forward_effects(kind.kind, kind.symmetrical, pair.first_task));
  }
  if (!kind.symmetrical) return;
  relate_all({then, invert(pair.then_task)}, {first, invert(pair.first_task)},
             inverse_effects(kind.kind));
}

void Orderer::read_order_sets(const model::OrderConstraint& config,
                              const std::vector<ResourceSet>& sets) {
  const Kind shared = kind_of(config);
  std::optional<ResolvedSet> previous;
  for (const ResourceSet& set : sets) {
    const ResolvedSet resolved = resolve_set(status_, set);
    if (!resolved.complete) return;
    Kind own = shared;
    if (!set.kind.empty()) own.kind = parse_kind(set.kind, {});
    if (!set.symmetrical.empty()) own.symmetrical = parse_symmetrical(set.symmetrical, own.kind);
    if (own.kind == OrderKind::kSerialize) own.symmetrical = false;
    const Task task = action_or(set.action, Task::kStart);
    const bool sequential = set.sequential.empty() || model::is_true(set.sequential);
    relate_members(resolved.resources, task, sequential, own);
    if (previous) {
      SetPair pair;
      pair.first = previous->resources;
      pair.then = resolved.resources;
      pair.first_task = action_or(previous->config->action, Task::kStart);
      pair.then_task = task;
      pair.first_id = previous->config->id;
      pair.first_sequential = model::is_true(previous->config->sequential);
      pair.then_sequential = model::is_true(set.sequential);
      pair.require_all = base::parse_bool(previous->config->require_all).value_or(true);
      relate_sets(pair, shared);
    }
    previous = resolved;
  }
}

}  // namespace systole::policy
