// The checks of a cluster in which everything has been repaired.
#include <algorithm>

#include "tests/simulation/audit.h"
#include "tests/simulation/cib_facts.h"

namespace systole::simulation {
namespace {

bool is_active(const Instance& instance) {
  return instance.active;
}

bool is_promoted(const Instance& instance) {
  return instance.promoted;
}

bool may_run(xml::Element cib, const Blueprint::Resource& resource) {
  return value_of(cib, resource.id + "-meta-target-role") != "Stopped" &&
         !configured_id(cib, resource.primitives.front()).empty() &&
         (!resource.needs_ticket || is_granted(cib));
}

}  // namespace

std::vector<bool> Audit::find_runnable(xml::Element cib) const {
  std::vector<bool> runnable;
  for (const Blueprint::Resource& resource : blueprint_.resources) {
    bool can = may_run(cib, resource);
    // A dependent comes after its primaries.
    for (const Blueprint::Constraint& constraint : blueprint_.constraints) {
      if (constraint.dependent != runnable.size() || constraint.tie == Blueprint::Tie::kApart)
        continue;
      can = can && (runnable[constraint.primary] || !is_in_effect(cib, blueprint_, constraint));
    }
    runnable.push_back(can);
  }
  return runnable;
}

/// A clone has fewer instances than clone-max once a node has been removed.
int Audit::expected_copies(const Blueprint::Resource& resource) const {
  const auto hosts = std::ranges::count_if(hosts_, [&](const Services* host) {
    return host->powered() && (!host->is_remote() || resource.kind != Blueprint::Kind::kPromotable);
  });
  return std::min(resource.copies, static_cast<int>(hosts));
}

void Audit::check_running(const Blueprint::Resource& resource, xml::Element cib) {
  const int copies = expected_copies(resource);
  for (const std::string& primitive : resource.primitives) {
    std::vector<Services*> hosts = hosts_where(primitive, is_active);
    // A check has no process. After a failed stop, it ends with the program that it checks.
    std::erase_if(hosts, [&](Services* host) {
      return resource.is_check(primitive) && !host->at(primitive).healthy &&
             !host->at(resource.primitives.front()).active;
    });
    if (static_cast<int>(hosts.size()) != copies) {
      world_.violate(primitive, " runs ", hosts.size(), " times after healing, not ", copies);
    }
    if (hosts != hosts_where(resource.primitives.front(), is_active)) {
      world_.violate("group ", resource.id, " is split after healing");
    }
    for (Services* host : hosts) {
      const Instance& instance = host->at(primitive);
      if (!instance.healthy) world_.violate(primitive, " is not recovered on ", host->host());
      if (blueprint_.hostile) continue;
      // A probe cannot tell with which parameters a service was started. As in Pacemaker, the
      // parameters are not compared while the last operation is a demotion.
      if (instance.parameter != value_of(cib, primitive + "-values-p") &&
          !world_.excuses(Exception::kProbedParameter, instance.rediscovered) &&
          !world_.excuses(Exception::kDemotedParameter, instance.was_demoted)) {
        world_.violate(primitive, " still runs with its old parameter on ", host->host());
      }
    }
  }
  if (resource.kind == Blueprint::Kind::kPromotable &&
      hosts_where(resource.primitives.front(), is_promoted).empty()) {
    world_.violate(resource.id, " is not promoted after healing");
  }
}

void Audit::check_stopped(const Blueprint::Resource& resource, xml::Element cib) {
  for (const std::string& primitive : resource.primitives) {
    const bool deleted = configured_id(cib, primitive).empty();
    for (Services* host : hosts_where(primitive, is_active)) {
      // Only its record tells of a deleted resource. A later DC may have begun without the status,
      // and a cluster manager that was stopped in maintenance begins without its history.
      const bool forgotten = (host->at(primitive).unmanaged_at && host->was_down()) ||
                             refreshed_.contains(primitive) ||
                             newest_coordinator_ > host->at(primitive).activated_at;
      if (world_.excuses(Exception::kNoRecord, deleted && forgotten)) continue;
      world_.violate(primitive, " runs on ", host->host(), " although it",
                     deleted ? " is deleted"
                             : ", or something that it needs, is disabled or lacks its ticket");
    }
  }
}

/// An active instance has the monitor of its role and no other. A stopped one has none.
void Audit::check_monitors(const std::string& primitive, xml::Element cib) {
  for (Services* host : hosts_) {
    for (const auto& [id, began] : host->monitored_ids()) {
      if (service_of(id) == primitive && world_.now() - began < 2 * kMonitorInterval &&
          !is_configured(cib, id)) {
        world_.violate("deleted ", id, " is still monitored on ", host->host());
      }
    }
    const Instance& instance = host->at(primitive);
    std::set<Microseconds> expected;
    if (instance.active && !configured_id(cib, primitive).empty()) {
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

bool Audit::excuses_restart(const Blueprint::Constraint& constraint, const Instance& dependent,
                            xml::Element cib) {
  const Blueprint::Resource& first = blueprint_.resources[constraint.primary];
  const bool promotion = constraint.tie == Blueprint::Tie::kAfterPromotion;
  return world_.excuses(Exception::kEditedOrder,
                        !constraint.initial || released_.contains(constraint.id)) ||
         // The instances of a clone come and go without a restart of its dependents.
         world_.excuses(Exception::kCloneInstance, !promotion && first.is_clone()) ||
         world_.excuses(Exception::kPromotionOrder,
                        promotion && !follows_promotion(constraint, cib)) ||
         excuses_renaming(first.primitives.back(),
                          blueprint_.resources[constraint.dependent].primitives.front()) ||
         world_.excuses(Exception::kUnmanaged, dependent.unmanaged_at.has_value()) ||
         // Owed work is part of the status, and is lost with it.
         world_.excuses(Exception::kOwedWorkLost, dependent.rediscovered);
}

/// A resource must have been started after what it is ordered after.
void Audit::check_restart(const Blueprint::Constraint& constraint, xml::Element cib) {
  const Blueprint::Resource& first = blueprint_.resources[constraint.primary];
  const bool promotion = constraint.tie == Blueprint::Tie::kAfterPromotion;
  const std::string& primary = first.primitives.back();
  const std::string& dependent = blueprint_.resources[constraint.dependent].primitives.front();
  for (Services* first_host : hosts_where(primary, promotion ? is_promoted : is_active)) {
    const Instance& needed = first_host->at(primary);
    for (Services* host : hosts_where(dependent, is_active)) {
      const Instance& instance = host->at(dependent);
      if (instance.started_at > (promotion ? needed.promoted_at : needed.started_at)) continue;
      if (excuses_restart(constraint, instance, cib)) continue;
      if (world_.excuses(Exception::kOwedWorkLost, instance.recorded_late > needed.activated_at)) {
        continue;
      }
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
        const Microseconds announced = instance.announced.at(task);
        // Any cluster node may have held the connection of a remote node.
        const bool merged = std::ranges::any_of(hosts_, [&](const Services* node) {
          return !node->is_remote() && (node == host || host->is_remote()) &&
                 network_.merged_at(node->number()) > announced;
        });
        // The result of an operation may have been lost with its node, or with the status. When
        // partitions merge, the status of one side is lost. A recovery does not wait for a remote
        // node whose connection is being replaced.
        const bool lost = cause.first->boots() != cause.second || !cause.first->powered() ||
                          instance.rediscovered || instance.recorded_late > announced || merged ||
                          host->connected_at() > announced;
        if (world_.excuses(Exception::kOwedWorkLost, lost) ||
            world_.excuses(Exception::kUnmanaged, instance.unmanaged_at > announced)) {
          continue;
        }
        world_.violate(primitive, " on ", host->host(), " never got the post-notification of a ",
                       task);
      }
    }
  }
}

void Audit::check_healed(xml::Element cib) {
  const std::vector<bool> runnable = find_runnable(cib);
  for (std::size_t i = 0; i < runnable.size(); ++i) {
    const Blueprint::Resource& resource = blueprint_.resources[i];
    if (runnable[i]) check_running(resource, cib);
    if (blueprint_.hostile) continue;
    if (runnable[i]) {
      check_notified(resource);
    } else {
      check_stopped(resource, cib);
    }
    for (const std::string& primitive : resource.primitives) check_monitors(primitive, cib);
  }
  for (const Blueprint::Constraint& constraint : blueprint_.constraints) {
    if (blueprint_.hostile || !is_in_effect(cib, blueprint_, constraint)) continue;
    if (constraint.is_order()) {
      check_restart(constraint, cib);
    } else {
      check_colocation(constraint);
    }
  }
}

}  // namespace systole::simulation
