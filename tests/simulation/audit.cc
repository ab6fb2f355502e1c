// The checks that run whenever an operation is sent, begins or ends.
#include "tests/simulation/audit.h"

#include <algorithm>

#include "lib/base/check.h"

namespace systole::simulation {

Services& Audit::host(std::string_view name) const {
  const auto found = std::find_if(hosts_.begin(), hosts_.end(),
                                  [&](const Services* host) { return host->host() == name; });
  CHECK(found != hosts_.end());
  return **found;
}

/// Zero for a remote node.
NodeNumber Audit::number_of(const Services& host) const {
  const auto index = std::find(hosts_.begin(), hosts_.end(), &host) - hosts_.begin();
  return NodeNumber(index < blueprint_.nodes ? static_cast<std::uint32_t>(index + 1) : 0);
}

bool Audit::can_talk(const Services& a, const Services& b) const {
  const NodeNumber first = number_of(a);
  const NodeNumber second = number_of(b);
  return first == NodeNumber() || second == NodeNumber() || network_.connected(first, second);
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

/// An operator has given quorum to a minority while other nodes were running. Each side may have
/// seen the other one's nodes fenced, and cannot know that they have booted since.
bool Audit::has_second_quorum(const std::vector<Services*>& hosts) const {
  if (blueprint_.quorum != QuorumMode::kLoweredVotes) return false;
  const auto is_quorate = [&](const Services* host) {
    return number_of(*host) != NodeNumber() && network_.quorum(number_of(*host)).quorate;
  };
  return std::all_of(hosts.begin(), hosts.end(), is_quorate) &&
         std::any_of(hosts.begin(), hosts.end(),
                     [&](const Services* host) { return !can_talk(*host, *hosts.front()); });
}

/// Only the first boot is judged, because a late report may be about an earlier one.
void Audit::fencing_succeeded(const std::string& id, std::string_view target) {
  fencings_.insert(id);
  const Services& services = host(target);
  if (services.powered() && services.boots() == 1 && !services.is_reported_dead()) {
    world_.violate(target, " is reported as fenced, and has never been reset");
  }
}

void Audit::check_limits(const std::string& primitive) {
  // A fence device may be in use from several nodes, and has to be before any fencing.
  const Blueprint::Resource* const resource = blueprint_.owner_of(primitive);
  if (resource == nullptr) return;
  const auto check = [&](Test test, int limit, std::string_view state) {
    std::vector<std::string> names;
    const std::vector<Services*> hosts = hosts_where(primitive, test);
    if (static_cast<int>(hosts.size()) <= limit) return;
    two_quorums_ = two_quorums_ || has_second_quorum(hosts);
    if (two_quorums_) return;
    names.reserve(hosts.size());
    for (const Services* host : hosts) names.push_back(host->host());
    world_.violate(primitive, " is ", state, " on ", base::join(names, " and "));
  };
  check([](const Instance& instance) { return instance.active; }, resource->copies, "active");
  check([](const Instance& instance) { return instance.promoted; }, 1, "promoted");
}

bool Audit::always_holds(const Blueprint::Constraint& constraint) const {
  return constraint.initial && !released_.contains(constraint.id);
}

/// As in Pacemaker, an order after a promotion stops and restarts its dependent only if that is
/// also colocated with the promoted role. Neither does it when another order restarts the promoted
/// instance, because the promotion is then left to the next plan (decision 0018).
bool Audit::follows_promotion(const Blueprint::Constraint& order) const {
  bool colocated = false;
  for (const Blueprint::Constraint& other : blueprint_.constraints) {
    if (other.is_order() && other.dependent == order.primary) return false;
    colocated = colocated || (other.tie == Blueprint::Tie::kWithPromoted &&
                              other.dependent == order.dependent && always_holds(other));
  }
  return colocated;
}

/// A DC without quorum can neither stop nor fence what runs outside its partition. A DC with quorum
/// does not know what runs there if the history was erased and the node left before its probe.
bool Audit::is_responsible(const Order& order, const Services& host,
                           const std::string& primitive) const {
  const std::vector<NodeNumber>& members = network_.quorum(order.coordinator).members;
  const NodeNumber node = number_of(host);
  if (!order.quorate && std::count(members.begin(), members.end(), node) == 0) return false;
  const bool remote = node == NodeNumber();
  const xml::Element state = order.cib.first_child("status").first_child(
      "node_state", remote ? host.host() : std::to_string(node.value()));
  if (state && (remote ? state.attribute("in_ccm") == "true" : state.attribute("crmd") == "online"))
    return true;
  const xml::Element last = state ? xml::find(state, "lrm_rsc_op", primitive + "_last_0") : state;
  return last && (last.attribute("operation") != "monitor" || last.attribute("op-status") != "-1");
}

std::string Audit::judge_start(const Order& order) const {
  const std::vector<std::string>& members = order.resource->primitives;
  const auto self = std::find(members.begin(), members.end(), order.primitive);
  if (self != members.begin()) {
    // The order of a group implies the others for its later members.
    if (order.host->at(*std::prev(self)).counts_as_started) return {};
    if (stopped_unseen_.contains(*std::prev(self))) return {};
    return base::cat("before ", *std::prev(self), ", which precedes it in its group");
  }
  for (const Blueprint::Constraint& constraint : blueprint_.constraints) {
    if (!constraint.is_order() || !always_holds(constraint)) continue;
    if (&blueprint_.resources[constraint.dependent] != order.resource) continue;
    const std::string& first = blueprint_.resources[constraint.primary].primitives.back();
    if (stopped_unseen_.contains(first)) continue;
    const Test started = [](const Instance& instance) { return instance.counts_as_started; };
    const Test promoted = [](const Instance& instance) { return instance.counts_as_promoted; };
    if (hosts_where(first, constraint.tie == Blueprint::Tie::kAfter ? started : promoted).empty()) {
      return base::cat("before ", first, ", against order ", constraint.id);
    }
  }
  return {};
}

std::string Audit::judge_stop(const Order& order) const {
  const Instance& instance = order.host->at(order.primitive);
  const bool demotes = order.task == "demote";
  // To end what serves nobody breaks no order.
  if (!instance.healthy || (demotes && !instance.promoted)) return {};
  const std::vector<std::string>& members = order.resource->primitives;
  const auto next = std::next(std::find(members.begin(), members.end(), order.primitive));
  if (next != members.end()) {
    if (!order.host->at(*next).active) return {};
    return base::cat("before ", *next, ", which follows it in its group");
  }
  // The dependents of a clone need only one of its instances.
  const Test started = [](const Instance& other) { return other.counts_as_started; };
  if (!demotes && hosts_where(order.primitive, started).size() > 1) return {};
  const Blueprint::Tie tie = demotes ? Blueprint::Tie::kAfterPromotion : Blueprint::Tie::kAfter;
  for (const Blueprint::Constraint& constraint : blueprint_.constraints) {
    if (constraint.tie != tie || !always_holds(constraint)) continue;
    if (demotes && !follows_promotion(constraint)) continue;
    if (&blueprint_.resources[constraint.primary] != order.resource) continue;
    const std::string& then = blueprint_.resources[constraint.dependent].primitives.front();
    for (Services* host : hosts_where(then, [](const Instance& it) { return it.active; })) {
      if (!is_responsible(order, *host, then)) continue;
      // As in Pacemaker, the restart of a clone's instance affects only its own node.
      if (!demotes && order.resource->is_clone() && host != order.host) continue;
      return base::cat("while ", then, " runs on ", host->host(), ", against order ",
                       constraint.id);
    }
  }
  return {};
}

/// A node that has lost power runs nothing, but only its fencing or its return tells the DC so.
std::string Audit::judge_takeover(const Order& order) const {
  if (order.resource->is_clone() && order.task == "start") return {};
  const Test lost = [](const Instance& instance) { return instance.awaits_fencing; };
  for (Services* host : hosts_where(order.primitive, lost)) {
    if (order.task == "promote" && !host->at(order.primitive).counts_as_promoted) continue;
    if (host != order.host) return base::cat("before ", host->host(), " was fenced");
  }
  return {};
}

void Audit::operation_sent(NodeNumber coordinator, bool quorate, xml::Element cib,
                           const crmd::Operation& operation) {
  const Order order{.coordinator = coordinator,
                    .quorate = quorate,
                    .cib = cib,
                    .host = &host(operation.node),
                    .resource = blueprint_.owner_of(operation.resource),
                    .primitive = operation.resource,
                    .task = operation.task};
  if (order.resource == nullptr) return;
  if (order.task == "start") stopped_unseen_.erase(order.primitive);
  if (order.task == "stop" && !quorate && number_of(*order.host) == NodeNumber()) {
    stopped_unseen_.insert(order.primitive);
  }
  std::string objection;
  if (order.task == "migrate_to") migrated_.insert(order.primitive);
  if (order.task == "migrate_from" && !migrated_.contains(order.primitive)) {
    objection = "before any migrate_to";
  }
  if (order.task == "start" || order.task == "promote") objection = judge_takeover(order);
  if (order.task == "start" && objection.empty()) objection = judge_start(order);
  if (order.task == "stop" || order.task == "demote") objection = judge_stop(order);
  if (objection.empty()) return;
  objections_[operation.transition_key] = base::cat(order.task, " of ", order.primitive, " on ",
                                                    operation.node, " was sent ", objection);
}

void Audit::agent_begins(Services& host, const executor::Operation& operation) {
  if (host.at(operation.resource).busy) {
    world_.violate("two agents of ", operation.resource, " run at once on ", host.host());
  }
  if (operation.recurring()) return;
  world_.note_activity();
  world_.trace(host.host(), ": agent begins ", operation.action, " of ", operation.resource, " ",
               parameter_of(operation, "CRM_meta_notify_type"), " ",
               parameter_of(operation, "CRM_meta_notify_operation"));
  const auto objection = objections_.find(operation.user_data);
  if (objection != objections_.end() && !two_quorums_) world_.violate(objection->second);
}

void Audit::agent_ended(Services& host, const executor::Operation& operation,
                        const executor::AgentResult& result) {
  const bool ok = result.code == model::ExitCode::kOk;
  if (operation.recurring()) return;
  world_.note_activity();
  world_.trace(host.host(), ": agent ends ", operation.action, " of ", operation.resource, " with ",
               static_cast<int>(result.code));
  if (!ok || operation.action == "monitor" || operation.action == "notify") return;
  for (Services* other : hosts_) {
    Instance& instance = other->at(operation.resource);
    if (instance.announced.contains(operation.action)) {
      instance.owed[operation.action] = {&host, host.boots()};
    }
    // The manager cannot count on an instance that was lost once it has replaced that instance.
    if (other == &host || instance.active) continue;
    const Blueprint::Resource* const resource = blueprint_.owner_of(operation.resource);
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
