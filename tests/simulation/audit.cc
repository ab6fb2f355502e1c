// The checks that run whenever an operation is sent, begins or ends.
#include "tests/simulation/audit.h"

#include <algorithm>

#include "lib/base/check.h"
#include "tests/simulation/cib_facts.h"

namespace systole::simulation {

Services& Audit::host(std::string_view name) const {
  const auto found = std::find_if(hosts_.begin(), hosts_.end(),
                                  [&](const Services* host) { return host->host() == name; });
  CHECK(found != hosts_.end());
  return **found;
}

bool Audit::can_talk(const Services& a, const Services& b) const {
  return a.is_remote() || b.is_remote() || network_.connected(a.number(), b.number());
}

bool Audit::is_promotable(std::string_view primitive) const {
  const Blueprint::Resource* const resource = blueprint_.owner_of(primitive);
  return resource != nullptr && resource->kind == Blueprint::Kind::kPromotable;
}

std::vector<Services*> Audit::hosts_where(const std::string& primitive, Test test) const {
  std::vector<Services*> found;
  for (Services* host : hosts_) {
    if (test(host->at(primitive))) found.push_back(host);
  }
  return found;
}

/// An operator or last_man_standing has given quorum to a minority. The partition of `members` may
/// have seen the host go down, and cannot know that it has come back in another partition with
/// quorum.
bool Audit::may_have_own_quorum(const Services& host,
                                const std::vector<NodeNumber>& members) const {
  const Votequorum& votes = network_.votequorum();
  const bool lowered =
      (blueprint_.quorum == QuorumMode::kLoweredVotes && votes.was_unblocked()) ||
      (blueprint_.quorum == QuorumMode::kLastManStanding && votes.had_two_quorums());
  if (!lowered) return false;
  // A remote node runs what any partition tells it to.
  return std::ranges::any_of(hosts_, [&](const Services* node) {
    return (host.is_remote() ? !node->is_remote() : node == &host) && node->was_down() &&
           std::ranges::count(members, node->number()) == 0;
  });
}

/// Only the first boot is judged, because a late report may be about an earlier one.
void Audit::fencing_succeeded(const std::string& id, std::string_view target) {
  fencings_.insert(id);
  // A node that a witness has fenced may still run.
  if (blueprint_.witness) return;
  const Services& services = host(target);
  if (services.powered() && services.boots() == 1 && !services.was_fenced() &&
      !services.is_reported_dead()) {
    world_.violate(target, " is reported as fenced, and has never been reset");
  }
}

void Audit::check_limit(const std::string& primitive, const Sent& sent, bool promoted) {
  const Test is_active = [](const Instance& instance) { return instance.active; };
  const Test is_promoted = [](const Instance& instance) { return instance.promoted; };
  const std::vector<Services*> hosts = hosts_where(primitive, promoted ? is_promoted : is_active);
  const int limit = promoted ? 1 : blueprint_.owner_of(primitive)->copies;
  if (std::ssize(hosts) <= limit) return;
  const auto known = std::ranges::count_if(
      hosts, [&](const Services* host) { return !may_have_own_quorum(*host, sent.members); });
  if (world_.excuses(Exception::kTwoQuorums, known <= limit)) return;
  std::vector<std::string> names;
  names.reserve(hosts.size());
  for (const Services* host : hosts) names.push_back(host->host());
  world_.violate(primitive, " is ", promoted ? "promoted" : "active", " on ",
                 base::join(names, " and "));
}

void Audit::check_limits(Services& host, const executor::Operation& operation) {
  const std::string primitive = service_of(operation.resource);
  // A fence device may be in use from several nodes, and has to be before any fencing.
  const Blueprint::Resource* const resource = blueprint_.owner_of(primitive);
  if (resource == nullptr) return;
  // The interlock lets these run twice. After the healing, only one copy may be left.
  if (blueprint_.hostile && (resource->stateless || resource->is_check(primitive))) return;
  const Sent& sent = sent_.at(operation.user_data);
  const bool promotes = operation.action == "promote";
  check_limit(primitive, sent, promotes);
  if (resource->load != 0 && !promotes && !blueprint_.hostile)
    check_capacity(host, operation, sent);
}

std::string Audit::judge(const Order& order) {
  std::string objection = judge_permission(order);
  if (!objection.empty()) return objection;
  if (order.task == "stop" || order.task == "demote") return judge_stop(order);
  if (order.task == "migrate_from" && !arrived_.contains({order.host, order.primitive})) {
    // A cluster manager that was stopped in maintenance begins without its history.
    const Instance& instance = order.host->at(order.primitive);
    const bool restarted = instance.unmanaged_at && instance.rediscovered && order.host->was_down();
    const bool erased = instance.active && (refreshed_.contains(order.primitive) || restarted);
    if (!world_.excuses(Exception::kNoRecord, erased)) return "without its migrate_to";
  }
  if (order.task == "start" || order.task == "promote") objection = judge_takeover(order);
  if (order.task == "start" && objection.empty()) objection = judge_start(order);
  if (order.task == "start" && objection.empty()) objection = judge_anti_colocation(order);
  return objection;
}

void Audit::operation_sent(const Sender& sender, const crmd::Operation& operation) {
  const std::string primitive = service_of(operation.resource);
  Order order{.sender = sender,
              .host = &host(operation.node),
              .resource = blueprint_.owner_of(primitive),
              .id = operation.resource,
              .primitive = primitive,
              .task = operation.task};
  if (order.resource == nullptr || order.task == "monitor" || order.task == "notify") return;
  // Nothing says that a deleted resource wants notifications, even if it is added again later.
  if (!is_configured(sender.cib, order.id.substr(0, order.id.find(':')))) {
    for (Services* other : hosts_) {
      Instance& instance = other->at(primitive);
      if (!instance.owed.contains(order.task)) instance.announced.erase(order.task);
    }
  }
  if (order.task == "start") stopped_unseen_.erase(primitive);
  if (order.task == "stop" && !sender.quorate && order.host->is_remote()) {
    stopped_unseen_.insert(primitive);
  }
  Sent& sent = sent_[operation.transition_key];
  sent.at = world_.now();
  sent.members = network_.quorum(sender.node).members;
  if (blueprint_.hostile) return;
  if (order.task == "stop") sent.needs = needs_of(order);
  if (order.task == "start") note_capacity(order, *order.host, sent);
  for (const auto& [name, value] : operation.parameters) {
    if (order.task == "migrate_to" && name == "CRM_meta_migrate_target")
      order.target = &host(value);
  }
  if (order.target != nullptr) note_capacity(order, *order.target, sent);
  if (const std::string objection = judge(order); !objection.empty()) {
    sent.objection =
        base::cat(order.task, " of ", order.id, " on ", operation.node, " was sent ", objection);
  }
}

/// The operation has succeeded.
void Audit::follow_migration(Services& host, const executor::Operation& operation) {
  const std::string primitive = service_of(operation.resource);
  arrived_.erase({&host, primitive});
  if (operation.action != "migrate_to") return;
  arrived_.emplace(&this->host(parameter_of(operation, "CRM_meta_migrate_target")), primitive);
}

void Audit::agent_begins(Services& host, const executor::Operation& operation) {
  if (host.is_busy(operation.resource)) {
    world_.violate("two agents of ", operation.resource, " run at once on ", host.host());
  }
  stops_.erase({host.host(), operation.resource});
  if (operation.recurring()) return;
  world_.note_activity();
  world_.trace(host.host(), ": agent begins ", operation.action, " of ", operation.resource, " ",
               parameter_of(operation, "CRM_meta_notify_type"), " ",
               parameter_of(operation, "CRM_meta_notify_operation"));
  const auto sent = sent_.find(operation.user_data);
  if (sent == sent_.end()) return;
  if (!sent->second.objection.empty()) world_.violate(sent->second.objection);
  if (operation.action == "stop") stops_[{host.host(), operation.resource}] = operation.user_data;
}

void Audit::agent_ended(Services& host, const executor::Operation& operation,
                        const executor::AgentResult& result) {
  const bool ok = result.code == model::ExitCode::kOk;
  if (operation.recurring()) return;
  world_.note_activity();
  world_.trace(host.host(), ": agent ends ", operation.action, " of ", operation.resource, " with ",
               static_cast<int>(result.code));
  if (!ok || operation.action == "monitor" || operation.action == "notify") return;
  follow_migration(host, operation);
  for (Services* other : hosts_) {
    Instance& instance = other->at(operation.resource);
    if (instance.announced.contains(operation.action)) {
      instance.owed[operation.action] = {&host, host.boots()};
    }
    // The manager cannot count on an instance that was lost once it has replaced that instance.
    if (other == &host || instance.active) continue;
    const Blueprint::Resource* const resource = blueprint_.owner_of(service_of(operation.resource));
    if (operation.action == "promote") instance.counts_as_promoted = false;
    if (operation.action == "start" && resource != nullptr && !resource->is_clone()) {
      instance.counts_as_started = false;
    }
  }
}

void Audit::notified(Instance& instance, const executor::Operation& operation) {
  const std::string task(parameter_of(operation, "CRM_meta_notify_operation"));
  if (parameter_of(operation, "CRM_meta_notify_type") == "post") {
    instance.announced.erase(task);
    instance.owed.erase(task);
  } else if (instance.healthy && !instance.owed.contains(task)) {
    instance.announced[task] = world_.now();
  }
}

}  // namespace systole::simulation
