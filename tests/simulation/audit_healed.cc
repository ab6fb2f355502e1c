// The checks of a cluster in which everything has been repaired.
#include <algorithm>

#include "tests/simulation/audit.h"

namespace systole::simulation {
namespace {

bool is_active(const Instance& instance) {
  return instance.active;
}

bool is_promoted(const Instance& instance) {
  return instance.promoted;
}

std::string_view value_of(xml::Element configuration, const std::string& id) {
  const xml::Element pair = xml::find(configuration, "nvpair", id);
  return pair ? pair.attribute_or("value", "") : std::string_view();
}

bool is_disabled(xml::Element configuration, const Blueprint::Resource& resource) {
  return value_of(configuration, resource.id + "-meta-target-role") == "Stopped";
}

bool is_in_effect(xml::Element configuration, const Blueprint::Constraint& constraint) {
  const std::string_view element = constraint.is_order() ? "rsc_order" : "rsc_colocation";
  return static_cast<bool>(xml::find(configuration, element, constraint.id));
}

}  // namespace

std::vector<bool> Audit::find_runnable(xml::Element configuration) const {
  std::vector<bool> runnable;
  for (const Blueprint::Resource& resource : blueprint_.resources) {
    runnable.push_back(!is_disabled(configuration, resource));
  }
  // The constraints are sorted by their dependents, which come after their primaries.
  for (const Blueprint::Constraint& constraint : blueprint_.constraints) {
    if (constraint.tie == Blueprint::Tie::kApart || runnable[constraint.primary]) continue;
    if (is_in_effect(configuration, constraint)) runnable[constraint.dependent] = false;
  }
  return runnable;
}

void Audit::check_running(const Blueprint::Resource& resource, xml::Element configuration) {
  for (const std::string& primitive : resource.primitives) {
    const std::vector<Services*> hosts = hosts_where(primitive, is_active);
    if (static_cast<int>(hosts.size()) != resource.copies) {
      world_.violate(primitive, " runs ", hosts.size(), " times after healing, not ",
                     resource.copies);
    }
    if (hosts != hosts_where(resource.primitives.front(), is_active)) {
      world_.violate("group ", resource.id, " is split after healing");
    }
    for (Services* host : hosts) {
      const Instance& instance = host->at(primitive);
      if (!instance.healthy) world_.violate(primitive, " is not recovered on ", host->host());
      // A probe cannot tell with which parameters a service was started. As in Pacemaker, the
      // parameters are not compared while the last operation is a demotion.
      const bool outdated = instance.parameter != value_of(configuration, primitive + "-values-p");
      if (outdated && !instance.rediscovered && !instance.was_demoted) {
        world_.violate(primitive, " still runs with its old parameter on ", host->host());
      }
    }
  }
  if (resource.kind == Blueprint::Kind::kPromotable &&
      hosts_where(resource.primitives.front(), is_promoted).empty()) {
    world_.violate(resource.id, " is not promoted after healing");
  }
}

/// An active instance has the monitor of its role and no other. A stopped one has none.
void Audit::check_monitors(const std::string& primitive) {
  for (Services* host : hosts_) {
    const Instance& instance = host->at(primitive);
    std::set<Microseconds> expected;
    if (instance.active) {
      expected.insert(instance.promoted ? kPromotedMonitorInterval : kMonitorInterval);
    }
    std::set<Microseconds> running;
    for (const auto& [interval, began] : instance.monitored_at) {
      if (world_.now() - began < 2 * interval) running.insert(interval);
    }
    if (running == expected) continue;
    world_.violate(primitive,
                   running.empty() ? " is not monitored on " : " has a stray monitor on ",
                   host->host());
  }
}

void Audit::check_colocation(const Blueprint::Constraint& constraint) {
  const std::string& dependent = blueprint_.resources[constraint.dependent].primitives.front();
  const std::string& primary = blueprint_.resources[constraint.primary].primitives.front();
  for (Services* host : hosts_where(dependent, is_active)) {
    const Instance& other = host->at(primary);
    const bool there =
        constraint.tie == Blueprint::Tie::kWithPromoted ? other.promoted : other.active;
    if (there == (constraint.tie == Blueprint::Tie::kApart)) {
      world_.violate(dependent, " runs on ", host->host(), " against colocation ", constraint.id);
    }
  }
}

/// A resource must have been started after what it is ordered after.
void Audit::check_restart(const Blueprint::Constraint& constraint) {
  const Blueprint::Resource& first = blueprint_.resources[constraint.primary];
  const bool promotion = constraint.tie == Blueprint::Tie::kAfterPromotion;
  // The instances of a clone come and go without a restart of its dependents.
  if (promotion ? !follows_promotion(constraint) : first.is_clone()) return;
  const std::string& primary = first.primitives.back();
  const std::string& dependent = blueprint_.resources[constraint.dependent].primitives.front();
  for (Services* first_host : hosts_where(primary, promotion ? is_promoted : is_active)) {
    const Instance& needed = first_host->at(primary);
    for (Services* host : hosts_where(dependent, is_active)) {
      const Instance& instance = host->at(dependent);
      if (instance.started_at > (promotion ? needed.promoted_at : needed.started_at)) continue;
      // Owed work is part of the status, and is lost with it.
      if (instance.rediscovered) continue;
      world_.violate(dependent, " was not restarted after ", primary, ", against order ",
                     constraint.id);
    }
  }
}

void Audit::check_notified(const Blueprint::Resource& resource) {
  for (const std::string& primitive : resource.primitives) {
    for (Services* host : hosts_where(primitive, is_active)) {
      const Instance& instance = host->at(primitive);
      for (const auto& [task, cause] : instance.owed) {
        // The result of an operation may have been lost with its node, or with the status.
        if (cause.first->boots() != cause.second || instance.rediscovered) continue;
        // When partitions merge, the status of one side is lost, with the work that it owes.
        const NodeNumber node = number_of(*host) == NodeNumber() ? NodeNumber(1) : number_of(*host);
        if (network_.merged_at(node) > instance.announced.at(task)) continue;
        // A recovery does not wait for a remote node whose connection is being replaced.
        if (host->connected_at() > instance.announced.at(task)) continue;
        world_.violate(primitive, " on ", host->host(), " never got the post-notification of a ",
                       task);
      }
    }
  }
}

void Audit::check_healed(xml::Element configuration) {
  // Nothing is recorded as owed while the cluster runs at protocol level 1 (decision 0018).
  const bool keeps_owed_work = blueprint_.protocol == Protocol::kCurrent;
  const std::vector<bool> runnable = find_runnable(configuration);
  for (std::size_t i = 0; i < runnable.size(); ++i) {
    const Blueprint::Resource& resource = blueprint_.resources[i];
    for (const std::string& primitive : resource.primitives) check_monitors(primitive);
    if (runnable[i]) {
      check_running(resource, configuration);
      if (keeps_owed_work) check_notified(resource);
    } else if (!hosts_where(resource.primitives.front(), is_active).empty()) {
      world_.violate(resource.id, " runs although it, or something that it needs, is disabled");
    }
  }
  for (const Blueprint::Constraint& constraint : blueprint_.constraints) {
    if (!is_in_effect(configuration, constraint)) continue;
    if (!constraint.is_order()) {
      check_colocation(constraint);
    } else if (keeps_owed_work && always_holds(constraint)) {
      check_restart(constraint);
    }
  }
}

}  // namespace systole::simulation
