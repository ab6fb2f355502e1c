#include "crmd/core/operations/shown_claims.h"

#include <algorithm>

#include "crmd/core/membership/membership.h"
#include "crmd/core/operations/deleted_resources.h"
#include "crmd/core/operations/history.h"
#include "crmd/core/operations/history_entry.h"
#include "crmd/core/operations/track_records.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"

namespace systole::crmd {
namespace {

using interlock::Claim;
using interlock::Place;
using interlock::Row;

constexpr Milliseconds kFirstProbePause = std::chrono::seconds(5);
constexpr Milliseconds kLongestProbePause = std::chrono::seconds(80);

xml::Element record_at(const Replica& replica, const Place& place) {
  return recorded_resource(replica, attribute_node_id(replica, place.machine), place.resource);
}

bool has_pending_entry(xml::Element record) {
  for (const xml::Element entry : record.children("lrm_rsc_op")) {
    if (is_pending(entry)) return true;
  }
  return false;
}

bool takes_operations(const OperationContext& state, const std::string& machine) {
  const Row::State row = state.ledger.rows.at(machine).state;
  if (row != Row::State::kRemote) return row != Row::State::kDown;
  const xml::Element node = node_state(state.replica, machine);
  return node && node.attribute("in_ccm") == "true";
}

/// Collects doubts, and writes them in one change.
class Doubts {
 public:
  explicit Doubts(const OperationContext& state) : state_(state) {}

  /// A doubt counts only in a record without results, so `erases` removes those.
  void add(const Place& place, const Claim& claim, bool erases) {
    const std::string id = attribute_node_id(state_.replica, place.machine);
    if (erases) forget_resource(state_, id, place.resource, Cause::kOutside);
    const xml::Element known = record_at(state_.replica, place);
    if (known && was_doubted(known)) return;
    const interlock::ResourceRule* const rule = state_.ledger.rules.find(place.resource);
    const bool as_configured = rule != nullptr && (claim.unsure || claim.assumed);
    if (!as_configured) state_.operations.running[id][place.resource] = claim.service.parameters;
    // Plans probe only a doubt with the configured agent. The probe then gets that of the claim.
    const interlock::Agent& agent = rule != nullptr ? rule->agent : claim.service.agent;
    const xml::Document record = xml::Document::create("lrm_resource");
    record.root().set_attribute("id", place.resource);
    record.root().set_attribute("type", agent.type);
    record.root().set_attribute("class", agent.standard);
    if (!agent.provider.empty()) record.root().set_attribute("provider", agent.provider);
    append_doubt(records_of(place.machine, id), known ? known : record.root());
  }

  void write() const {
    if (status_) modify_status(state_, *status_, Cause::kOutside);
  }

 private:
  xml::Element records_of(const std::string& machine, const std::string& id) {
    if (!status_) status_.emplace(xml::Document::create("status"));
    xml::Element node = status_->root().first_child("node_state", id);
    if (node) return node.first_child().first_child();
    node = status_->root().append("node_state");
    node.set_attribute("id", id);
    if (!node_state(state_.replica, id)) {
      node.set_attribute("uname", machine);
      if (id == machine) node.set_attribute("remote_node", "true");
    }
    xml::Element lrm = node.append("lrm");
    lrm.set_attribute("id", id);
    return lrm.append("lrm_resources");
  }

  const OperationContext& state_;
  std::optional<xml::Document> status_;
};

/// Between the two halves of a migration, a plan knows of the target from the source's record.
bool is_shown_by_source(const Replica& replica, const Place& place, const Claim& claim) {
  if (claim.source.empty()) return false;
  const xml::Element record = record_at(replica, {claim.source, place.resource});
  return record &&
         record.first_child("lrm_rsc_op", operation_key(place.resource, "migrate_to", {}));
}

/// A plan erases the record of a deleted resource after each stop, so only a stop that can end the
/// claim may be asked for again.
bool awaits_last_stop(const OperationContext& state, const Place& place, const Claim& claim) {
  return keeps_track_records(state) && !claim.assumed && !claim.is_pinned() &&
         claim.void_proofs < interlock::kMostVoidProofs &&
         is_owed_a_stop(state.replica, place.resource);
}

void show_claim(const OperationContext& state, const Place& place, const Claim& claim,
                Doubts& doubts) {
  const Row& row = state.ledger.rows.at(place.machine);
  if (claim.level == interlock::Level::kNone) return;
  const interlock::ResourceRule& rule = state.ledger.rules.of(place.resource);
  const xml::Element record = record_at(state.replica, place);
  if (record && may_be_running(record)) {
    // A failure can expire, and then would not show that the stopped node has kept the service.
    if (row.state == Row::State::kDown && !is_recorded_as_active(record))
      doubts.add(place, claim, false);
    return;
  }
  const bool can_probe = takes_operations(state, place.machine);
  // Plans probe a remote node without records by themselves, and only they know the numbers of
  // instances.
  const bool is_left_to_plans =
      row.state == Row::State::kRemote && !(can_probe && record && has_result(record));
  if (claim.assumed && (is_left_to_plans || rule.unique)) return;
  const bool counts = row.state == Row::State::kDown || (rule.needs_fencing && row.machine.empty());
  if (can_probe ? is_shown_by_source(state.replica, place, claim) : !counts) return;
  if (!record || !has_result(record)) {
    if (!claim.deleted || (can_probe && awaits_last_stop(state, place, claim)))
      doubts.add(place, claim, false);
  } else if (!can_probe || (!claim.is_pinned() && !has_pending_entry(record) &&
                            claim.void_proofs < interlock::kMostVoidProofs)) {
    doubts.add(place, claim, true);
  }
}

/// The records of a node are replaced by its report, and a node that has no entry is fenced or
/// probed anyway.
bool has_settled_records(const OperationContext& state, const std::string& machine) {
  const std::optional<NodeNumber> node = node_number(state.replica, machine);
  if (!node) return static_cast<bool>(node_state(state.replica, machine));
  const auto peer = state.members.peers.find(*node);
  return peer != state.members.peers.end() && peer->second.state != Peer::State::kReporting;
}

/// A guest without a connection cannot be probed, but its machine can (rule 8).
std::vector<Place> places_to_probe(const OperationContext& state, const Place& obstacle) {
  const auto row = state.ledger.rows.find(obstacle.machine);
  if (obstacle.resource.empty() || row == state.ledger.rows.end()) return {};
  std::vector<Place> hosts;
  for (const auto& [name, host] : state.ledger.rows) {
    const Place place{name, row->second.machine};
    if (!host.claims.contains(place.resource)) continue;
    const xml::Element record = record_at(state.replica, place);
    if (!record || !is_recorded_as_active(record)) hosts.push_back(place);
  }
  if (hosts.empty() || takes_operations(state, obstacle.machine)) return {obstacle};
  return hosts;
}

bool is_probe_due(Operations& operations, const Place& place, Milliseconds now) {
  ProbePause& last = operations.probe_pauses[place];
  if (now < last.until) return false;
  if (now > last.until + kLongestProbePause) last.length = {};
  last.length = std::clamp(2 * last.length, kFirstProbePause, kLongestProbePause);
  last.until = now + last.length;
  return true;
}

}  // namespace

void show_claims(const OperationContext& state, const std::string& resource) {
  if (!state.ledger.active) return;
  Doubts doubts(state);
  for (const auto& [machine, row] : state.ledger.rows) {
    const auto [begin, end] = resource.empty() ? std::pair(row.claims.cbegin(), row.claims.cend())
                                               : row.claims.equal_range(resource);
    if (begin == end || !has_settled_records(state, machine)) continue;
    for (auto claim = begin; claim != end; ++claim) {
      show_claim(state, {machine, claim->first}, claim->second, doubts);
    }
  }
  doubts.write();
}

void doubt_obstacles(const OperationContext& state, const message::Execute& refused,
                     const std::vector<Place>& obstacles) {
  Claim unclaimed;
  unclaimed.unsure = true;
  Doubts doubts(state);
  std::set<Place> places;
  for (const Place& obstacle : obstacles) {
    for (Place& place : places_to_probe(state, obstacle)) places.insert(std::move(place));
  }
  for (const Place& obstacle : places) {
    const Claim* const found = find_claim(state.ledger, obstacle);
    const Claim& claim = found != nullptr ? *found : unclaimed;
    // A doubt under the id of a deleted resource would have its service stopped.
    const bool by_new_id =
        claim.deleted || (claim.assumed && state.ledger.rules.of(obstacle.resource).unique);
    const Place place{obstacle.machine, by_new_id ? refused.operation.resource : obstacle.resource};
    const xml::Element record = record_at(state.replica, place);
    const bool can_probe = takes_operations(state, place.machine);
    const bool is_busy = claim.is_pinned() || (record && has_pending_entry(record));
    if ((can_probe && is_busy) || state.ledger.rules.find(place.resource) == nullptr) continue;
    if (!is_probe_due(state.operations, place, refused.now.steady)) continue;
    doubts.add(place, claim, record && (can_probe || !is_recorded_as_active(record)));
  }
  doubts.write();
}

bool has_unprobed_claims(const OperationContext& state, NodeNumber node) {
  const auto row = state.ledger.rows.find(node_name(state.replica, node));
  if (row == state.ledger.rows.end()) return false;
  return std::ranges::any_of(row->second.claims, [&](const auto& entry) {
    const xml::Element record = record_at(state.replica, {row->first, entry.first});
    return record && was_doubted(record) && !has_result(record);
  });
}

}  // namespace systole::crmd
