#include "crmd/core/operations/maintenance_end.h"

#include <algorithm>
#include <vector>

#include "crmd/core/attributes/attributes.h"
#include "crmd/core/interlock/claims.h"
#include "crmd/core/operations/history.h"
#include "crmd/core/operations/history_entry.h"
#include "crmd/core/operations/track_records.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "lib/base/strings.h"
#include "lib/model/plan_units.h"
#include "lib/model/scalars.h"

namespace systole::crmd {
namespace {

/// An attribute of `lrm_resource`: the agent's type and the digest that the erased record had.
constexpr std::string_view kEarlierDefinition = "earlier-definition-1";
/// A child of `lrm_resource`: a copy of the last failure that the erased record had.
constexpr std::string_view kEarlierFailure = "earlier_failure_1";

/// The resources that are managed again, and the nodes that are. What has a claim on such a node
/// may have been moved to any other.
Maintenance ended_maintenance(const interlock::Ledger& ledger, Maintenance before) {
  std::erase_if(before.nodes, [&](const std::string& node) {
    return ledger.rules.nodes_in_maintenance.contains(node) || !ledger.rows.contains(node);
  });
  for (const std::string& node : before.nodes) {
    for (const auto& [id, claim] : ledger.rows.at(node).claims)
      before.resources.emplace(model::without_instance(id));
  }
  std::erase_if(before.resources,
                [&](const std::string& id) { return ledger.rules.of(id).unmanaged; });
  return before;
}

/// Without the record of its machine, a guest would count as lost. An unfinished migration is also
/// known only from the records.
bool may_lose_records(const interlock::Ledger& ledger, const std::string& id) {
  const interlock::ResourceRule* const rule = ledger.rules.find(id);
  if (rule == nullptr || rule->unmanaged || !rule->gated || rule->bundled) return false;
  return std::ranges::none_of(ledger.rows, [&](const auto& row) {
    const interlock::Claim* const claim = find_claim(ledger, {row.first, id});
    return row.second.machine == id || (claim != nullptr && claim->departing);
  });
}

/// An operation that runs once is in flight, and its result will tell the state.
bool awaits_result(xml::Element record) {
  for (const xml::Element entry : record.children("lrm_rsc_op")) {
    if (is_pending(entry) && entry.attribute("interval") == "0") return true;
  }
  return !has_result(record);
}

xml::Element successor_of(const interlock::Agent& agent, xml::Element record,
                          xml::Element records) {
  if (const xml::Element known = records.first_child("lrm_resource", record.id())) return known;
  xml::Element kept = records.append("lrm_resource");
  kept.set_attribute("id", record.id());
  kept.set_attribute("type", agent.type);
  kept.set_attribute("class", agent.standard);
  if (!agent.provider.empty()) kept.set_attribute("provider", agent.provider);
  return kept;
}

void keep_definition(const interlock::Agent& agent, xml::Element record, xml::Element records) {
  const xml::Element last = record.first_child("lrm_rsc_op", base::cat(record.id(), "_last_0"));
  if (!last) return;
  successor_of(agent, record, records)
      .set_attribute(kEarlierDefinition, base::cat(record.attribute_or("type", ""), " ",
                                                   last.attribute_or("op-digest", "")));
}

/// A failed stop or demotion would call for a fencing that the probe makes needless, so it is
/// forgotten with its count.
void keep_failure(const OperationContext& state, const std::string& machine, xml::Element record,
                  xml::Element records) {
  const std::string id(record.id());
  const xml::Element failure = record.first_child("lrm_rsc_op", id + "_last_failure_0");
  if (!failure) return;
  const std::string_view task = failure.attribute_or("operation", "");
  if (task == "stop" || task == "demote") {
    clear_fail_counts(state, machine, id);
  } else if (task == "start" || task == "promote" || failure.attribute("interval") != "0") {
    successor_of(state.ledger.rules.of(id).agent, record, records)
        .append(kEarlierFailure)
        .append_copy(failure);
  }
}

void probe_machine(const OperationContext& state, const std::string& machine,
                   const Maintenance& ended) {
  const std::string node = attribute_node_id(state.replica, machine);
  const xml::Element records = recorded_resources(state.replica, node);
  if (!records || node_state(state.replica, node).attribute("in_ccm") != "true") return;
  const xml::Document status = xml::Document::create("status");
  const xml::Element kept = append_resources(state.replica, status.root(), node, machine);
  std::vector<std::string> erased;
  for (const xml::Element record : records.children("lrm_resource")) {
    const std::string id(record.id());
    const bool has_ended =
        ended.nodes.contains(machine) || ended.resources.contains(model::without_instance(id));
    if (!has_ended || !may_lose_records(state.ledger, id) || awaits_result(record)) continue;
    if (may_be_running(record)) keep_definition(state.ledger.rules.of(id).agent, record, kept);
    erased.push_back(id);
  }
  for (const std::string& id : erased) {
    if (keeps_track_records(state))
      keep_failure(state, machine, recorded_resource(state.replica, node, id), kept);
    note_end_of_maintenance(state.ledger, {machine, id});
    forget_resource(state, node, id, Cause::kOutside);
  }
  if (kept.first_child()) modify_status(state, status, Cause::kOutside);
}

}  // namespace

Maintenance maintenance_in(const interlock::Rules& rules) {
  Maintenance found{{}, rules.nodes_in_maintenance};
  for (const auto& [id, rule] : rules.resources) {
    if (rule.unmanaged) found.resources.insert(id);
  }
  return found;
}

std::set<std::string> nodes_in_transient_maintenance(const OperationContext& state) {
  std::set<std::string> nodes;
  const auto& attributes = state.attributes.table.attributes();
  const auto found = attributes.find("maintenance");
  if (found == attributes.end() || found->second.is_private) return nodes;
  for (const auto& [node, each] : found->second.nodes) {
    if (model::is_true(each.value.value_or(""))) nodes.insert(node);
  }
  return nodes;
}

void probe_after_maintenance(const OperationContext& state, const Maintenance& before) {
  const interlock::Ledger& ledger = state.ledger;
  if (!ledger.active) return;
  const Maintenance ended = ended_maintenance(ledger, before);
  if (ended.resources.empty() && ended.nodes.empty()) return;
  for (const auto& [machine, row] : ledger.rows) {
    if (is_reachable(ledger, machine)) probe_machine(state, machine, ended);
  }
}

void erase_for_probe(const OperationContext& state, const interlock::Place& place) {
  const std::string node = attribute_node_id(state.replica, place.machine);
  const xml::Element record = recorded_resource(state.replica, node, place.resource);
  const xml::Document status = xml::Document::create("status");
  const xml::Element kept = append_resources(state.replica, status.root(), node, place.machine);
  const interlock::ResourceRule* const rule = state.ledger.rules.find(place.resource);
  if (record && rule != nullptr) keep_definition(rule->agent, record, kept);
  forget_resource(state, node, place.resource, Cause::kOutside);
  if (kept.first_child()) modify_status(state, status, Cause::kOutside);
}

void restore_earlier_failure(const OperationContext& state, const Operation& probe) {
  const xml::Element record = recorded_resource(state.replica, probe.node_id, probe.resource);
  const xml::Element earlier = record ? record.first_child(kEarlierFailure) : record;
  if (!earlier || !keeps_track_records(state)) return;
  const xml::Document status = xml::Document::create("status");
  xml::Element restored = append_resources(state.replica, status.root(), probe.node_id, probe.node)
                              .append("lrm_resource");
  restored.set_attribute("id", probe.resource);
  for (const xml::Element failure : earlier.children("lrm_rsc_op")) restored.append_copy(failure);
  restored.append(kEarlierFailure).set_attribute("__delete__", "1");
  modify_status(state, status, Cause::kOutside);
}

bool owes_restart(const Replica& replica, const Operation& probe) {
  const xml::Element record = recorded_resource(replica, probe.node_id, probe.resource);
  const auto earlier = record ? record.attribute(kEarlierDefinition) : std::nullopt;
  return earlier && *earlier != base::cat(probe.type, " ", digest_of(probe));
}

}  // namespace systole::crmd
