// Places all resources under the retry policy, and makes its attempts (decision 0050).
//
// A service that keeps failing comes and goes, and so do its load and its optional colocations. One
// rule keeps that from the others: a working resource moves only if it would also move without the
// failing services, or if another resource would otherwise have no node.

#include <algorithm>
#include <utility>

#include "policy/placement/placer.h"
#include "policy/placement/working.h"
#include "policy/status/queries.h"
#include "policy/status/retry_policy.h"

namespace systole::policy {
namespace {

class Attempts {
 public:
  Attempts(const Status& status, LoadWatch* watch)
      : status_(status), watch_(watch), bans_(status), placement_(place_with(bans_, {})) {}

  Placement run() && {
    const std::vector<RscId> homeless = bans_.homeless(placement_);
    std::set<RscId> broken(homeless.begin(), homeless.end());
    movable_ = with_supports(broken);
    for (const FailureBans::Ban& ban : bans_.on_trial()) broken.insert(ban.resource);
    for (const FailureBans::Ban& ban : bans_.list()) {
      if (has_just_failed_here(ban.resource)) broken.insert(ban.resource);
    }
    const std::set<RscId> banned = banned_services();
    if (broken.empty() && banned.empty()) return std::move(placement_);
    std::set<RscId> retried = with_supports(broken);
    if (!leaving(placement_).empty()) adopt(bans_, place_without(broken, retried, banned));
    if (broken.empty()) return std::move(placement_);
    for (auto due = bans_.due_attempts(placement_); !due.empty();
         due = bans_.due_attempts(placement_)) {
      if (due.size() > 1 && try_attempts(due)) continue;
      for (const FailureBans::Attempt& attempt : due) {
        if (!try_attempts({attempt})) bans_.reject(attempt);
      }
    }
    placement_.retried = std::move(retried);
    return std::move(placement_);
  }

 private:
  Placement place_with(const FailureBans& bans, const Pins& pins,
                       const std::set<RscId>& muted = {}) const {
    if (watch_ != nullptr) ++watch_->placements;
    return Placer(status_, watch_).run(bans, pins, muted);
  }

  std::set<RscId> with_supports(const std::set<RscId>& broken) const {
    return broken.empty() ? broken : with_idle_supports(status_, placement_, broken);
  }

  /// The top-level resources with the retry policy that a failure keeps off some node.
  std::set<RscId> banned_services() const {
    std::set<RscId> services;
    for (const FailureBans::Ban& ban : bans_.list()) {
      const Resource& banned = status_.resource(ban.resource);
      if (is_retried(banned) && !banned.is_fence_device())
        services.insert(top_of(status_, ban.resource, true));
    }
    return services;
  }

  /// Whether it runs where it has recently failed. A short failure-timeout may have cleared the
  /// count.
  bool has_just_failed_here(RscId id) const {
    const Resource& resource = status_.resource(id);
    if (resource.failure_timeout_ms <= 0 || resource.active_on.empty()) return false;
    const auto time = measured_failure_time(status_, resource, resource.active_on.front());
    // Each other node that has a ban has had its turn since then.
    const auto turns = 1 + std::ranges::count(bans_.list(), id, &FailureBans::Ban::resource);
    return time && status_.snapshot->now < *time + (turns + 1) * kLongestRetryPauseSeconds;
  }

  /// The working primitives that `placement` interrupts, except for the movable ones.
  std::vector<RscId> leaving(const Placement& placement) const {
    std::vector<RscId> ids;
    for (std::uint32_t i = 0; i < status_.resources.size(); ++i) {
      const RscId id(i);
      if (works(status_, id) && !stays(status_, placement, id) && !movable_.contains(id))
        ids.push_back(id);
    }
    return ids;
  }

  /// Places again, until `pin` gives no more of the leaving resources a node.
  template <typename Pin>
  Placement place_pinned(const FailureBans& bans, Pins& pins, const std::set<RscId>& muted,
                         const Pin& pin) const {
    for (;;) {
      Placement placement = place_with(bans, pins, muted);
      const std::size_t count = pins.size();
      for (const RscId id : leaving(placement)) {
        if (const std::optional<NodeId> node = pin(placement, id)) pins.emplace(id, node);
      }
      if (pins.size() == count) return placement;
    }
  }

  /// The resource's present node, if it has the same score as the one that `placement` gives it.
  std::optional<NodeId> equal_present_node(const Placement& placement, RscId id) const {
    const Resource& resource = status_.resource(id);
    const NodeId here = resource.active_on.front();
    const std::optional<NodeId> there = placement.resource(id).node;
    if (!there || resource.is_fence_device() || clone_of(status_, id)) return std::nullopt;
    const TableCell& cell = placement.tables.at(id, here);
    if (!cell.present || !placement.node(here).available()) return std::nullopt;
    return cell.score == placement.tables.at(id, *there).score ? std::optional(here) : std::nullopt;
  }

  /// The placement without the failing services. The `broken` primitives get no node, and neither
  /// does what comes and goes with them. The `banned` services lose their optional colocations.
  /// Equal scores move nothing, because the failures have changed the number of resources on each
  /// node.
  Placement place_without(std::set<RscId> broken, const std::set<RscId>& retried,
                          const std::set<RscId>& banned) const {
    broken.merge(ordered_after(status_, broken));
    Pins pins;
    for (const RscId id : broken) pins.emplace(id, std::nullopt);
    for (const RscId id : retried) {
      if (!clone_of(status_, id)) pins.emplace(id, std::nullopt);
    }
    return place_pinned(bans_, pins, banned, [this](const Placement& placement, RscId id) {
      return equal_present_node(placement, id);
    });
  }

  /// Whether `next` interrupts a resource that stays in `reference`, or takes a resource's node.
  bool harms(const Placement& next, const Placement& reference) const {
    const auto is_movable = [&](RscId id) { return movable_.contains(id); };
    if (!std::ranges::all_of(interrupted(status_, reference, next), is_movable)) return true;
    for (std::uint32_t i = 0; i < next.resources.size(); ++i) {
      const RscId id(i);
      if (status_.resource(id).is_primitive() && !is_movable(id) && placement_.resource(id).node &&
          !next.resource(id).node) {
        return true;
      }
    }
    return false;
  }

  /// Places with `bans`, so that each working resource stays or goes where `reference` has it.
  /// Changes nothing, and returns false, if that harms another resource.
  bool adopt(const FailureBans& bans, const Placement& reference) {
    Pins pins = pins_;
    Placement next = place_pinned(bans, pins, {}, [&](const Placement& placement, RscId id) {
      const std::optional<NodeId> node = reference.resource(id).node;
      const bool differs = node != placement.resource(id).node || stays(status_, reference, id);
      return differs ? node : std::nullopt;
    });
    if (harms(next, reference)) return false;
    // A resource that stops in spite of its pin may use any node that an attempt opens.
    std::erase_if(pins, [&](const auto& pin) { return !next.resource(pin.first).node; });
    bans_ = bans;
    pins_ = std::move(pins);
    placement_ = std::move(next);
    return true;
  }

  bool try_attempts(const std::vector<FailureBans::Attempt>& attempts) {
    FailureBans bans = bans_;
    for (const FailureBans::Attempt& attempt : attempts) bans.lift(attempt);
    return adopt(bans, placement_);
  }

  const Status& status_;
  LoadWatch* const watch_;
  FailureBans bans_;
  Placement placement_;
  Pins pins_;
  std::set<RscId> movable_;  ///< the resources that lack a node, with their idle supports
};

}  // namespace

Placement place(const Status& status) {
  return place(status, nullptr);
}

Placement place(const Status& status, LoadWatch* watch) {
  return Attempts(status, watch).run();
}

}  // namespace systole::policy
