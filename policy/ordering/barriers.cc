// A barrier is a pseudo action between many earlier and many later actions. It needs one relation
// for each of them, where direct orders would need one for each pair (decision 0031).

#include <algorithm>
#include <unordered_set>

#include "lib/base/strings.h"
#include "policy/ordering/inputs.h"
#include "policy/ordering/orderer.h"
#include "policy/status/queries.h"

namespace systole::policy {

namespace {

/// Up to this many pairs are ordered directly, so that graphs and dot files look as Pacemaker's do.
constexpr std::size_t kMostDirectOrders = 1024;

/// Whether the orders of a resource do not depend on the resource at their other end. Those of
/// clones and bundles hold node by node, those of migrations and of containers have exceptions.
bool may_use_barrier(const Status& status, RscId id) {
  const Resource& rsc = status.resource(id);
  if (rsc.allow_migrate || rsc.is_remote_connection || !rsc.launched.empty()) return false;
  return (rsc.is_primitive() || rsc.is_group()) && rsc.instance < 0;
}

/// The members of a set that a barrier can order, and the others.
struct SplitSet {
  std::vector<RscId> shared;
  std::vector<RscId> direct;
};

/// A resource that is on both sides would wait for itself at a barrier.
SplitSet split_set(const Status& status, const SetTask& set, const SetTask& opposite) {
  std::unordered_set<RscId> taken;
  for (const RscId id : opposite.resources) taken.insert(top_of(status, id, true));
  SplitSet out;
  for (const RscId id : set.resources) {
    const bool shared = may_use_barrier(status, id) && !taken.contains(top_of(status, id, true));
    (shared ? out.shared : out.direct).push_back(id);
  }
  return out;
}

/// What a barrier waits for: the end of a group's task, not its beginning.
ResourceTask finished(const Status& status, RscId id, Task task) {
  return {id, status.resource(id).is_group() ? completion_of(task) : task};
}

}  // namespace

ActionId Orderer::add_barrier() {
  Action action;
  action.task = Task::kBarrier;
  action.key.task = Task::kBarrier;
  action.plain_key = base::cat("barrier:", barriers_.size());
  action.pseudo = true;
  return barriers_.emplace_back(plan_.add(std::move(action)));
}

/// Orders each of `first` before each of `then`.
void Orderer::relate_all(const SetTask& first, const SetTask& then, effect::Bits effects) {
  const auto relate_directly = [&](const std::vector<RscId>& a, const std::vector<RscId>& b) {
    for (const RscId earlier : a) {
      for (const RscId later : b) store(earlier, first.task, later, then.task, effects);
    }
  };
  const std::size_t pairs = first.resources.size() * then.resources.size();
  if (pairs <= kMostDirectOrders) return relate_directly(first.resources, then.resources);
  SplitSet earlier = split_set(status_, first, then);
  const SplitSet later = split_set(status_, then, first);
  relate_directly(earlier.direct, then.resources);
  relate_directly(earlier.shared, later.direct);
  if (earlier.shared.empty() || later.shared.empty()) return;

  using namespace effect;
  const ActionId barrier = add_barrier();
  for (const RscId id : earlier.shared) {
    stored_.push_back({finished(status_, id, first.task), barrier, effects});
  }
  // A blocked stop blocks the barrier of a mandatory order, and the barrier must pass that on.
  const bool mandatory = (effects & (kFirstImpliesThen | kThenImpliesFirst)) != 0;
  for (const RscId id : later.shared) {
    stored_.push_back(
        {barrier, ResourceTask{id, then.task}, effects | (mandatory ? kUnrunnableBlocks : kNone)});
  }
  if ((effects & kFirstImpliesThen) == 0) return;
  std::ranges::sort(earlier.shared);
  plan_.forcing_sets.push_back({{earlier.shared, base_of(first.task)}, {later.shared, then.task}});
}

/// Orders each member before all later ones. A chain would break at a member with nothing to do.
void Orderer::serialize(const SetTask& set) {
  const std::vector<RscId>& members = set.resources;
  std::unordered_set<RscId> tops;
  const auto fits = [&](RscId id) {
    return may_use_barrier(status_, id) && tops.insert(top_of(status_, id, true)).second;
  };
  if (members.size() * members.size() <= kMostDirectOrders || !std::ranges::all_of(members, fits)) {
    for (std::size_t i = 0; i < members.size(); ++i) {
      for (std::size_t j = i + 1; j < members.size(); ++j) {
        store(members[i], set.task, members[j], set.task, effect::kSerialize);
      }
    }
    return;
  }
  std::optional<ActionId> previous;
  for (std::size_t i = 1; i < members.size(); ++i) {
    const ActionId barrier = add_barrier();
    stored_.push_back({finished(status_, members[i - 1], set.task), barrier, effect::kSerialize});
    stored_.push_back({barrier, ResourceTask{members[i], set.task}, effect::kSerialize});
    if (previous) stored_.push_back({*previous, barrier, effect::kSerialize});
    previous = barrier;
  }
}

/// Puts the barriers into the graph that an executed action waits for, directly or not.
void Orderer::show_barriers() {
  std::vector<ActionId> open;
  const auto show = [&](ActionId id) {
    Action& action = plan_.action(id);
    if (action.task != Task::kBarrier || action.forced) return;
    action.forced = true;
    open.push_back(id);
  };
  const auto leads_to_work = [&](std::uint32_t place) {
    return is_executed(plan_, plan_.action(plan_.relations[place].then));
  };
  for (const ActionId id : barriers_) {
    if (std::ranges::any_of(plan_.action(id).after, leads_to_work)) show(id);
  }
  while (!open.empty()) {
    const Action& barrier = plan_.action(open.back());
    open.pop_back();
    for (const std::uint32_t place : barrier.before) show(plan_.relations[place].first);
  }
}

}  // namespace systole::policy
