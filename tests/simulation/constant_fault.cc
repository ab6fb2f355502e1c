#include "tests/simulation/constant_fault.h"

#include <algorithm>

namespace systole::simulation {
namespace {

/// Enough for three failures on each node, and shorter than the time after which failures fade.
constexpr Microseconds kFirstRecovery = 240s;

}  // namespace

void ConstantFault::draw() {
  resource_ = world_.random().next() % at_.blueprint.resources.size();
  primitive_ = world_.one_of(at_.blueprint.resources[resource_].primitives);
  hosts_ = at_.hosts;
  if (world_.chance(40)) {
    std::erase_if(hosts_, [&](Host* host) { return !host->services().at(primitive_).healthy; });
    hosts_ = {world_.one_of(hosts_)};
  }
  crashes_ = world_.chance(35);
  lifetime_ = crashes_ ? world_.between(1s, 6s) : 0s;
  for (Host* host : hosts_) {
    world_.trace(primitive_, crashes_ ? " keeps dying on " : " cannot start on ", host->name());
    if (!crashes_) host->services().break_starts(primitive_);
  }
  if (world_.chance(30)) world_.one_of(at_.hosts)->clock().jump(world_.between(0s, 7200s) - 3600s);
}

void ConstantFault::find_affected() {
  const Blueprint::Resource& resource = at_.blueprint.resources[resource_];
  auto first = std::ranges::find(resource.primitives, primitive_);
  if (resource.is_check(primitive_)) --first;
  // The instance of a cloned group leaves a node as a whole.
  if (resource.is_clone() ||
      (first != resource.primitives.begin() && resource.is_address(first[-1])))
    first = resource.primitives.begin();
  members_ = {first, resource.primitives.end()};
  // A dependent runs between two crashes, and is restarted with each. It comes after its primaries.
  std::set<std::size_t> reached = {resource_};
  for (std::size_t i = resource_ + 1; i < at_.blueprint.resources.size(); ++i) {
    for (const Blueprint::Constraint& each : at_.blueprint.constraints) {
      if (each.dependent != i || !each.initial || each.tie == Blueprint::Tie::kApart ||
          !reached.contains(each.primary)) {
        continue;
      }
      reached.insert(i);
      const std::vector<std::string>& primitives = at_.blueprint.resources[i].primitives;
      const std::string& needed = at_.blueprint.resources[each.primary].primitives.front();
      if (crashes_ || companions_.contains(needed) || dependents_.contains(needed))
        dependents_.insert(primitives.begin(), primitives.end());
      // It cannot stay on a node with the fault, but without an order it starts with each attempt.
      if (each.tie == Blueprint::Tie::kWith || each.tie == Blueprint::Tie::kWithPromoted)
        companions_.insert(primitives.begin(), primitives.end());
    }
  }
}

void ConstantFault::kill_instances() {
  for (Host* host : hosts_) {
    const Instance& instance = host->services().at(primitive_);
    if (!instance.healthy || host->services().is_busy(primitive_) ||
        world_.now() - instance.started_at < lifetime_) {
      continue;
    }
    host->services().kill(primitive_);
    host->notice_change(primitive_);
  }
}

bool ConstantFault::has_stopped_healthy(Microseconds since) {
  for (Host* host : at_.hosts) {
    for (const auto& [subject, end] : host->services().ends()) {
      const auto& [primitive, promoted] = subject;
      if (end.at < since || at_.blueprint.owner_of(primitive) == nullptr ||
          dependents_.contains(primitive) ||
          ((members_.contains(primitive) || companions_.contains(primitive)) &&
           std::ranges::count(hosts_, host) > 0)) {
        continue;
      }
      world_.violate("the healthy ", primitive, promoted ? " is demoted on " : " stops on ",
                     host->name(), " while ", primitive_,
                     crashes_ ? " keeps dying" : " cannot start");
      return true;
    }
  }
  return false;
}

std::map<std::string, int> ConstantFault::count_starts() const {
  std::map<std::string, int> counts;
  for (Host* host : hosts_) counts[host->name()] = host->services().starts_of(primitive_);
  return counts;
}

void ConstantFault::check_attempts(const std::map<std::string, int>& before, Microseconds length) {
  const Blueprint::Resource& resource = at_.blueprint.resources[resource_];
  const auto is_tied = [&](const Blueprint::Constraint& each) {
    return each.initial && each.involves(resource_);
  };
  const bool is_free = hosts_ == at_.hosts && members_.size() == resource.primitives.size() &&
                       std::ranges::none_of(at_.blueprint.constraints, is_tied);
  for (const auto& [host, count] : count_starts()) {
    const int attempts = count - before.at(host);
    if (is_free && attempts == 0) world_.violate(primitive_, " is no longer tried on ", host);
    // The failure-timeout of an address begins its pauses anew, and so does a crash that is noticed
    // late.
    if (!crashes_ && !resource.is_address(primitive_) && attempts > length / 40s)
      world_.violate(primitive_, " is tried ", attempts, " times on ", host);
  }
}

void ConstantFault::run() {
  draw();
  find_affected();
  const Microseconds recovered = world_.now() + kFirstRecovery;
  const auto has_failed = [&] {
    kill_instances();
    return has_stopped_healthy(recovered);
  };
  at_.run_until(has_failed, kFirstRecovery);
  const std::map<std::string, int> before = count_starts();
  const Microseconds length = world_.chance(3) ? 3 * 3600s : 20 * 60s;
  at_.run_until(has_failed, length - kFirstRecovery);
  check_attempts(before, length - kFirstRecovery);
  world_.trace(primitive_, " is repaired");
  world_.note_activity();
  for (Host* host : hosts_) host->services().break_starts({});
}

}  // namespace systole::simulation
