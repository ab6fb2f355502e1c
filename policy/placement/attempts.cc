// Places all resources, and then makes the attempts of the retry policy (decision 0050).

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
    movable_ = broken.empty() ? broken : with_idle_supports(status_, placement_, broken);
    for (const FailureBans::Ban& ban : bans_.on_trial()) broken.insert(ban.resource);
    for (const FailureBans::Ban& ban : bans_.list()) {
      if (has_just_failed_here(ban.resource)) broken.insert(ban.resource);
    }
    const std::set<RscId> banned = banned_services();
    if (!broken.empty() || !banned.empty()) pin_ties(movable_, pins_, placement_);
    cancel_wishes(banned);
    if (broken.empty()) return std::move(placement_);
    std::set<RscId> retried = with_idle_supports(status_, placement_, broken);
    cancel_influence(broken, retried);
    cancel_influence_of_dependents(broken, retried);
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

  /// The working primitives outside of `ignored` that `placement` interrupts.
  std::vector<RscId> leaving(const Placement& placement, const std::set<RscId>& ignored) const {
    std::vector<RscId> ids;
    for (std::uint32_t i = 0; i < status_.resources.size(); ++i) {
      const RscId id(i);
      if (works(status_, id) && !stays(status_, placement, id) && !ignored.contains(id))
        ids.push_back(id);
    }
    return ids;
  }

  /// Places again until each working resource either stays, or goes where `reference` has it.
  void pin_to(const Placement& reference, const std::set<RscId>& ignored, const FailureBans& bans,
              Pins& pins, Placement& placement) const {
    for (;;) {
      const std::size_t count = pins.size();
      for (const RscId id : leaving(placement, ignored)) {
        const std::optional<NodeId> node = reference.resource(id).node;
        if (node && (node != placement.resource(id).node || stays(status_, reference, id)))
          pins.emplace(id, node);
      }
      if (pins.size() == count) return;
      placement = place_with(bans, pins);
    }
  }

  /// Between equal scores, the number of resources on each node decides, which each attempt
  /// changes. This places again until no working resource moves for that reason.
  void pin_ties(const std::set<RscId>& ignored, Pins& pins, Placement& placement,
                const std::set<RscId>& muted = {}) const {
    for (;;) {
      const std::size_t count = pins.size();
      for (const RscId id : leaving(placement, ignored)) {
        const Resource& resource = status_.resource(id);
        const NodeId here = resource.active_on.front();
        const std::optional<NodeId> there = placement.resource(id).node;
        if (!there || resource.is_fence_device() || clone_of(status_, id)) continue;
        const TableCell& cell = placement.tables.at(id, here);
        if (cell.present && placement.node(here).available() &&
            cell.score == placement.tables.at(id, *there).score)
          pins.emplace(id, here);
      }
      if (pins.size() == count) return;
      placement = place_with(bans_, pins, muted);
    }
  }

  /// A broken service comes and goes, and so do its load and its wishes. A working resource
  /// therefore moves only if it would also do so without that service.
  void cancel_influence(const std::set<RscId>& broken, const std::set<RscId>& retried) {
    if (leaving(placement_, retried).empty()) return;
    Pins absent;
    for (const RscId id : retried) {
      if (broken.contains(id) || !clone_of(status_, id)) absent.emplace(id, std::nullopt);
    }
    Placement reference = place_with(bans_, absent);
    pin_ties(retried, absent, reference);
    follow(reference, retried);
  }

  /// What is ordered after a broken service comes and goes with it, although it always has a node.
  void cancel_influence_of_dependents(std::set<RscId> broken, std::set<RscId> retried) {
    if (leaving(placement_, retried).empty()) return;
    const std::set<RscId> dependents = ordered_after(status_, broken);
    if (dependents.empty()) return;
    broken.insert(dependents.begin(), dependents.end());
    retried.insert(dependents.begin(), dependents.end());
    cancel_influence(broken, retried);
  }

  /// A service that failures have driven off a node neither pulls nor pushes a working resource
  /// through an optional colocation.
  void cancel_wishes(const std::set<RscId>& banned) {
    const auto is_wish = [&](const Colocation& each) {
      return !each.mandatory() && banned.contains(top_of(status_, each.dependent, true));
    };
    if (banned.empty() || std::ranges::none_of(placement_.colocations, is_wish) ||
        leaving(placement_, movable_).empty()) {
      return;
    }
    Pins pins = pins_;
    Placement reference = place_with(bans_, pins, banned);
    pin_ties(movable_, pins, reference, banned);
    follow(reference, movable_);
  }

  /// Holds the working resources to `reference`, unless that leaves another one without a node.
  void follow(const Placement& reference, const std::set<RscId>& ignored) {
    Pins pins = pins_;
    Placement held = place_with(bans_, pins);
    pin_to(reference, ignored, bans_, pins, held);
    for (std::size_t i = 0; i < held.resources.size(); ++i) {
      // The moves are needed, as when a dependent must leave its node.
      if (placement_.resources[i].node && !held.resources[i].node &&
          status_.resources[i].is_primitive() &&
          !movable_.contains(RscId(static_cast<std::uint32_t>(i)))) {
        return;
      }
    }
    pins_ = std::move(pins);
    placement_ = std::move(held);
  }

  /// Changes nothing, and returns false, if the attempts would interrupt a resource that works.
  bool try_attempts(const std::vector<FailureBans::Attempt>& attempts) {
    FailureBans bans = bans_;
    for (const FailureBans::Attempt& attempt : attempts) bans.lift(attempt);
    Pins pins = pins_;
    Placement tried = place_with(bans, pins);
    pin_to(placement_, movable_, bans, pins, tried);
    const auto is_movable = [&](RscId id) { return movable_.contains(id); };
    if (!std::ranges::all_of(interrupted(status_, placement_, tried), is_movable)) return false;
    bans_ = std::move(bans);
    pins_ = std::move(pins);
    placement_ = std::move(tried);
    return true;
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
