// Whether a resource may be touched at all, and whether it may run on a node.
#include <algorithm>

#include "lib/base/strings.h"
#include "tests/simulation/audit.h"
#include "tests/simulation/cib_facts.h"

namespace systole::simulation {
namespace {

/// Empty unless the newest operation of the primitive on this node is a `migrate_to`.
std::string_view migration_target(xml::Element cib, std::string_view node,
                                  const std::string& primitive) {
  const xml::Element last = last_operation(cib, node, primitive);
  if (!last) return {};
  const xml::Element migration =
      last.parent().first_child("lrm_rsc_op", primitive + "_migrate_to_0");
  const auto call = [](xml::Element entry) {
    return base::parse_integer<int>(entry.attribute_or("call-id", "")).value_or(0);
  };
  if (!migration || call(migration) < call(last)) return {};
  return migration.attribute_or("migrate_target", "");
}

}  // namespace

/// A guest is in maintenance with the node that hosts it. As in Pacemaker, the maintenance of its
/// virtual machine alone does not extend to the resources inside.
bool Audit::is_unmanaged(xml::Element cib, const Services& host,
                         const Blueprint::Resource& resource) const {
  if (!blueprint_.has(Dimension::kMaintenance)) return false;
  if (is_in_maintenance(cib, host.node_id(), resource)) return true;
  const Blueprint::Resource& machine = blueprint_.resources.back();
  return host.host() == kGuest && std::ranges::any_of(hosts_, [&](Services* node) {
           return node->at(machine.id).healthy && is_in_maintenance(cib, node->node_id());
         });
}

/// The manager may not stop the resource until the administrator acts.
bool Audit::is_beyond_reach(xml::Element cib, const Services& host,
                            const Blueprint::Resource& resource) const {
  // As in Pacemaker, a remote node is in maintenance with the node that has its connection.
  const auto holds_in_maintenance = [&](const Services* node) {
    if (node->is_remote() || !is_in_maintenance(cib, node->node_id())) return false;
    const xml::Element last = last_operation(cib, node->node_id(), host.host());
    return last && last.attribute("operation") != "stop" && last.attribute("rc-code") == "0";
  };
  // An unfinished migration leaves a resource on two nodes. The maintenance of either one applies.
  const auto migrates_in_maintenance = [&](const Services* source) {
    const auto migrates = [&](const std::string& primitive) {
      const std::string_view target = migration_target(cib, source->node_id(), primitive);
      return !target.empty() && std::ranges::any_of(hosts_, [&](const Services* end) {
        return (end == source || end->host() == target) && is_in_maintenance(cib, end->node_id());
      });
    };
    return std::ranges::any_of(resource.primitives, migrates) ||
           (host.is_remote() && migrates(host.host()));
  };
  // So does a failed probe on a second node.
  const auto failed_in_maintenance = [&](const Services* node) {
    return !resource.is_clone() && is_unmanaged(cib, *node, resource) &&
           has_failed(cib, node->node_id(), resource);
  };
  // The cluster leaves a resource to people instead of fencing a node for it.
  const auto is_left_on = [&](const Services* node) {
    if (node != &host && resource.is_clone()) return false;
    const auto is_part = [&](const std::string& id) {
      return std::ranges::count(resource.primitives, service_of(id)) > 0;
    };
    return std::ranges::any_of(spared_stops(cib, node->node_id()), is_part) ||
           (node == &host && has_kept_services(cib, node->node_id()));
  };
  return is_unmanaged(cib, host, resource) || std::ranges::any_of(hosts_, is_left_on) ||
         (blueprint_.has(Dimension::kMaintenance) &&
          (std::ranges::any_of(hosts_, migrates_in_maintenance) ||
           std::ranges::any_of(hosts_, failed_in_maintenance))) ||
         (host.is_remote() && std::ranges::any_of(hosts_, holds_in_maintenance)) ||
         (resource.needs_ticket && blueprint_.ticket_loss == "freeze" && !is_granted(cib));
}

void Audit::note_unmanaged(xml::Element cib) {
  for (const Blueprint::Resource& resource : blueprint_.resources) {
    for (Services* host : hosts_) {
      if (!is_beyond_reach(cib, *host, resource)) continue;
      for (const std::string& primitive : resource.primitives) {
        if (host->at(primitive).active) host->at(primitive).unmanaged_at = world_.now();
      }
    }
  }
}

std::string Audit::judge_permission(const Order& order) {
  const xml::Element cib = order.sender.cib;
  const Services& host = *order.host;
  if (is_unmanaged(cib, host, *order.resource)) return "during maintenance";
  if (order.task == "migrate_to") return judge_access(cib, *order.target);
  if (order.task != "start" && order.task != "promote" && order.task != "migrate_from") return {};
  if (order.sender.fences.contains(host.host())) return "while that node was being fenced";
  if (order.resource->needs_ticket && !is_granted(cib)) return "without its ticket";
  return order.task == "start" ? judge_access(cib, host) : std::string();
}

std::string Audit::judge_access(xml::Element cib, const Services& host) {
  if (!blueprint_.has(Dimension::kUnfencing)) return {};
  const std::string_view devices = value_of(cib, base::cat(kSharedDevice, "-parameters-devices"));
  // A node that has just been fenced runs no agent, unless it is a remote node that boots in time.
  if (host.has_access(devices) || !host.powered()) return {};
  return base::cat("before ", host.host(), " was unfenced with devices=", devices);
}

/// Whichever of the two resources is there must have stopped before the other one starts.
std::string Audit::judge_anti_colocation(const Order& order) {
  const xml::Element cib = order.sender.cib;
  for (const Blueprint::Constraint& constraint : blueprint_.constraints) {
    const Blueprint::Resource* const dependent = &blueprint_.resources[constraint.dependent];
    const Blueprint::Resource* const primary = &blueprint_.resources[constraint.primary];
    if (constraint.tie != Blueprint::Tie::kApart) continue;
    if (order.resource != dependent && order.resource != primary) continue;
    if (!is_in_effect(cib, blueprint_, constraint)) continue;
    const Blueprint::Resource& avoided = order.resource == primary ? *dependent : *primary;
    const std::string& other = avoided.primitives.front();
    if (!order.host->at(other).healthy) continue;
    if (excuses_renaming(other, other) ||
        world_.excuses(Exception::kUnmanaged,
                       &avoided == dependent && is_beyond_reach(cib, *order.host, avoided)) ||
        world_.excuses(Exception::kNoRecord, !last_operation(cib, order.host->node_id(), other))) {
      continue;
    }
    return base::cat("while ", other, " runs there, against colocation ", constraint.id);
  }
  return {};
}

void Audit::note_capacity(const Order& order, const Services& host, Sent& sent) const {
  if (order.resource->load == 0) return;
  const xml::Element cib = order.sender.cib;
  sent.capacity = capacity_of(cib, host.node_id());
  for (const Blueprint::Resource& resource : blueprint_.resources) {
    for (const std::string& primitive : resource.primitives) {
      if (resource.load == 0 || primitive == order.primitive) continue;
      // The utilization of a deleted resource is gone with it.
      const std::string id = configured_id(cib, primitive);
      if (id.empty() || !last_operation(cib, host.node_id(), id)) sent.unrecorded.insert(primitive);
    }
  }
}

/// This is checked when the agent begins, because several starts may have been sent at once.
void Audit::check_capacity(Services& host, const executor::Operation& operation, const Sent& sent) {
  int load = 0;
  int recorded = 0;
  int staying = 0;  // without the other resources that can migrate
  for (const Blueprint::Resource& resource : blueprint_.resources) {
    for (const std::string& primitive : resource.primitives) {
      if (!host.at(primitive).active) continue;
      load += resource.load;
      if (!sent.unrecorded.contains(primitive)) recorded += resource.load;
      if (!resource.migrates || primitive == service_of(operation.resource))
        staying += resource.load;
    }
  }
  if (load <= sent.capacity || world_.excuses(Exception::kNoRecord, recorded <= sent.capacity)) {
    return;
  }
  // Two live migrations that need each other's room cannot follow each other.
  const bool swaps = operation.action == "migrate_to" && staying <= sent.capacity;
  if (world_.excuses(Exception::kMigrationSwap, swaps)) return;
  world_.violate(host.host(), " has a load of ", load, " and a capacity of ", sent.capacity);
}

}  // namespace systole::simulation
