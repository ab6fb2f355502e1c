#include "crmd/core/interlock/claims.h"

#include <algorithm>
#include <utility>

#include "crmd/core/interlock/definitions.h"
#include "lib/base/check.h"
#include "lib/model/execution.h"
#include "lib/model/plan_units.h"

namespace systole::crmd::interlock {
namespace {

using model::ExitCode;

/// Does nothing on a machine that is unknown.
template <typename Change>
void change_claim(Ledger& ledger, const Place& place, const Change& change) {
  const auto row = ledger.rows.find(place.machine);
  if (row == ledger.rows.end()) return;
  Claim& claim = row->second.claims[place.resource];
  change(claim);
  claim.deleted = ledger.rules.find(place.resource) == nullptr;
  commit_claim(ledger, place);
}

Level below(Level level) {
  return level == Level::kPromoted ? Level::kActive : Level::kNone;
}

bool is_remote(const Ledger& ledger, const std::string& machine) {
  const auto row = ledger.rows.find(machine);
  return row != ledger.rows.end() && row->second.state == Row::State::kRemote;
}

bool can_have_right(const Ledger& ledger, const Operation& operation) {
  return ledger.active && !is_remote(ledger, operation.node) &&
         ledger.rules.of(operation.resource).needs_fencing;
}

/// Only the right outlasts a stop.
void lower(Claim& claim, Level level) {
  claim.level = std::min(claim.level, level);
  if (level != Level::kNone) return;
  Claim stopped;
  stopped.right = claim.right;
  stopped.service = std::move(claim.service);
  stopped.distinct = std::move(claim.distinct);
  claim = std::move(stopped);
}

void take(Claim& claim, const Operation& operation) {
  const bool redefines = operation.task == "start" || operation.task == "migrate_from";
  if (redefines || claim.level == Level::kNone || claim.assumed)
    claim.service = service_of(operation);
  claim.level = std::max(claim.level, level_of(operation));
  drop_definition(claim, claim.service);
  claim.unsure = claim.assumed = claim.only_probed = false;
  claim.void_proofs = 0;
  claim.proofs.clear();
  if (redefines) claim.distinct.clear();
}

/// Rule 7. An order also waits behind an earlier one, which may have ended a right.
bool needs_saving(const Ledger& ledger, const Operation& operation, const Verdict& verdict) {
  const bool for_another = is_remote(ledger, operation.node) || operation.task == "migrate_to";
  const auto is_earlier = [&](const auto& entry) {
    return model::without_instance(entry.second.place.resource) ==
           model::without_instance(operation.resource);
  };
  return for_another || !verdict.rights.empty() || std::ranges::any_of(ledger.unsaved, is_earlier);
}

void grant(Ledger& ledger, const Operation& operation, const std::string& sender,
           const Verdict& verdict) {
  const Level level = level_of(operation);
  const bool departs = operation.task == "migrate_to";
  const bool waits = ledger.active && needs_saving(ledger, operation, verdict);
  const bool earns_right = can_have_right(ledger, operation) && verdict.passes() && !departs &&
                           (ledger.whole || !verdict.rights.empty());
  const Place destination{departs ? migration_target(operation) : operation.node,
                          operation.resource};
  for (const Place& place : verdict.rights) {
    change_claim(ledger, place,
                 [&](Claim& claim) { claim.right = std::min(claim.right, claim.level); });
  }
  change_claim(ledger, {operation.node, operation.resource}, [&](Claim& claim) {
    take(claim, operation);
    claim.pins[operation.transition_key] = {sender, operation.start_delay};
    claim.departing = departs;
    if (departs) claim.right = Level::kNone;
    if (earns_right && !waits) claim.right = std::max(claim.right, level);
  });
  if (departs) {
    change_claim(ledger, destination, [&](Claim& claim) {
      take(claim, operation);
      claim.source = operation.node;
      claim.arrived = false;
      claim.right = Level::kNone;
    });
  }
  if (is_remote(ledger, destination.machine)) ++ledger.rows.at(destination.machine).grants;
  if (!waits) return;
  Unsaved order{destination, earns_right ? level : Level::kNone, {}};
  for (const auto& [name, row] : ledger.rows) {
    if (row.state == Row::State::kPresent) order.missing.insert(name);
  }
  if (!order.missing.empty()) ledger.unsaved[operation.transition_key] = std::move(order);
}

/// The other claims on that machine of which a probe tells something: those of deleted resources,
/// and the one that is assumed for all instances of a clone.
std::vector<Place> aliases_of(const Ledger& ledger, const Operation& probe) {
  std::vector<Place> places;
  const auto row = ledger.rows.find(probe.node);
  if (row == ledger.rows.end() || !is_probe(probe)) return places;
  for (const auto& [id, claim] : row->second.claims) {
    const bool is_alias = claim.deleted
                              ? claim.service.agent.type == probe.type
                              : claim.assumed && id == model::without_instance(probe.resource);
    if (is_alias && id != probe.resource) places.push_back({probe.node, id});
  }
  return places;
}

/// Rules 5 and 15: notes whether the result of a stop, a demotion or a probe is going to count.
void expect_proof(Ledger& ledger, const Operation& operation, const std::string& sender) {
  const bool needs_fencing = ledger.rules.of(operation.resource).needs_fencing;
  if (is_remote(ledger, operation.node) && needs_fencing && !ledger.whole) {
    const auto row = ledger.rows.find(sender);
    if (row == ledger.rows.end() || !row->second.has_copy) return;
  }
  const Service service = service_of(operation);
  const auto expect = [&](Claim& claim) {
    const bool finds_it = claim.level == Level::kNone || claim.unsure || claim.assumed ||
                          operation.task == "demote" || is_same_service(claim.service, service);
    const bool is_early = claim.awaits_probe && operation.task == "stop" && !claim.deleted;
    if (finds_it && !is_early && !claim.is_pinned()) claim.proofs.insert(operation.transition_key);
  };
  for (const Place& alias : aliases_of(ledger, operation)) change_claim(ledger, alias, expect);
  change_claim(ledger, {operation.node, operation.resource}, [&](Claim& claim) {
    // The others may act on the result even if this node never receives it. A right without a
    // claim stays, and earlier orders stop counting: only this result shows that the node has saved
    // the end of its right.
    const Level ended = operation.task == "demote" ? Level::kPromoted : Level::kActive;
    if ((ledger.whole || !needs_fencing || !ledger.active) && claim.right >= ended &&
        claim.right <= claim.level) {
      claim.right = below(ended);
      claim.proofs.clear();
    }
    expect(claim);
  });
}

bool has_code(const OperationResult& result, ExitCode code) {
  return result.status == OpStatus::kDone && result.rc == static_cast<int>(code);
}

/// Whether a probe says that the resource cannot run there. It has not looked for the service.
bool is_blind_probe(const OperationResult& result) {
  return is_probe(result.operation) &&
         (has_code(result, ExitCode::kNotInstalled) ||
          has_code(result, ExitCode::kInvalidArgument) || result.status == OpStatus::kNotInstalled);
}

/// The level at which the service runs, as far as this result tells.
std::optional<Level> level_shown(const ResourceRule& rule, const OperationResult& result) {
  const Operation& operation = result.operation;
  const auto is = [&](ExitCode code) { return has_code(result, code); };
  if (result.status == OpStatus::kCancelled) return std::nullopt;
  if (operation.task == "stop" && (is(ExitCode::kOk) || rule.ignores_failed_stop))
    return Level::kNone;
  if (operation.task == "demote" && is(ExitCode::kOk)) return Level::kActive;
  if (operation.task != "monitor") return std::nullopt;
  if (is(ExitCode::kOk) || is(ExitCode::kDegraded)) return Level::kActive;
  if (is(ExitCode::kRunningPromoted) || is(ExitCode::kDegradedPromoted) ||
      is(ExitCode::kFailedPromoted)) {
    return Level::kPromoted;
  }
  const bool is_absent = is_probe(operation) && is(ExitCode::kNotRunning);
  return is_absent || is_blind_probe(result) ? std::optional(Level::kNone) : std::nullopt;
}

/// For a result that does not tell the level.
void note_other_result(Claim& claim, const ResourceRule& rule, const OperationResult& result) {
  const Operation& operation = result.operation;
  const bool answered =
      result.status == OpStatus::kDone || result.status == OpStatus::kNotInstalled;
  if (operation.task.starts_with("reload") && answered && result.rc == 0) {
    claim.service = service_of(operation);
    drop_definition(claim, claim.service);
  } else if (level_of(operation) != Level::kNone && has_code(result, ExitCode::kOk)) {
    claim.has_run = claim.level != Level::kNone;
  } else if (is_probe(operation) && claim.level == Level::kNone) {
    if (rule.ignores_failed_probe || (!answered && result.status != OpStatus::kTimeout)) return;
    claim.level = Level::kActive;
    claim.service = service_of(operation);
    claim.unsure = true;
  } else if ((is_probe(operation) || operation.task == "stop") && answered) {
    claim.unsure = true;
  }
}

/// Rule 3.
void note_found(Claim& claim, const Operation& operation, Level level, bool is_proof) {
  if (claim.level == Level::kNone || (is_proof && (claim.assumed || claim.unsure))) {
    claim.service = service_of(operation);
    claim.assumed = false;
    claim.unsure = !is_proof;
  }
  claim.level = std::max(claim.level, level);
  claim.has_run = true;
  claim.only_probed = false;
  prefer_definition(claim, service_of(operation));
}

/// Rule 17, for a result that counts. Returns whether the claim goes on with another definition. An
/// agent's error rules a definition out too: its paths may be gone, and another one is left.
bool turn_to_next_definition(Claim& claim, const OperationResult& result,
                             std::optional<Level> level) {
  const bool is_error = !level && is_probe(result.operation) && result.status == OpStatus::kDone;
  if (level != Level::kNone && !is_error) return false;
  // No probe would follow for a deleted resource.
  if (claim.deleted || !rule_out_definition(claim, service_of(result.operation))) return false;
  claim.has_run = claim.has_run && (is_error || is_blind_probe(result));
  return true;
}

/// Rule 9: a probe under the new id takes the claim over, or shows that it is another service.
void resolve_aliases(Ledger& ledger, const OperationResult& result, std::optional<Level> level) {
  const Operation& probe = result.operation;
  const Claim* const own = find_claim(ledger, {probe.node, probe.resource});
  const bool is_new = level > Level::kNone && (own == nullptr || own->level == Level::kNone);
  const std::string id(model::without_instance(probe.resource));
  for (const Place& alias : aliases_of(ledger, probe)) {
    change_claim(ledger, alias, [&](Claim& claim) {
      if (claim.proofs.erase(probe.transition_key) == 0 || !level) return;
      if (claim.has_run && is_blind_probe(result)) return;
      const bool was_open = claim.distinct.insert(id).second;
      if (!claim.deleted || (is_new && was_open && !claim.assumed && !claim.departing)) claim = {};
      ledger.eased = true;
    });
  }
}

void note_connection(Ledger& ledger, const OperationResult& result, const std::string& sender) {
  const Operation& operation = result.operation;
  if (result.status == OpStatus::kCancelled) return;
  if (is_remote(ledger, operation.node)) ledger.rows.at(operation.node).connected_by = sender;
  // The planner may give a bundle's node another name than the rules expect.
  const bool connects =
      operation.type == "remote" && !is_gated(ledger.rules, operation) && operation.task == "start";
  if (connects && ledger.active && !ledger.rows.contains(operation.resource) &&
      !ledger.nodes.contains(operation.resource)) {
    ledger.rows[operation.resource].state = Row::State::kRemote;
    commit_rows(ledger);
  }
  if (!is_remote(ledger, operation.resource)) return;
  std::string& holder = ledger.rows.at(operation.resource).connected_by;
  const bool works = result.status == OpStatus::kDone && result.rc == 0 && operation.task != "stop";
  if (works) {
    holder = sender;
  } else if (holder == sender) {
    holder.clear();
    settle(ledger);
  }
}

/// Whether no operation comes from that machine any more, or none that would count.
bool is_gone(const Ledger& ledger, const std::string& machine, const std::string& resource) {
  const auto row = ledger.rows.find(machine);
  if (row != ledger.rows.end() && row->second.state == Row::State::kDown) return true;
  return !ledger.rules.of(resource).needs_fencing && !is_reachable(ledger, machine);
}

/// Rule 6: a transfer can outlive its agent, but not the service on its source.
bool has_transfer_ended(const Ledger& ledger, const Place& source) {
  if (!ledger.rules.of(source.resource).needs_fencing && !is_reachable(ledger, source.machine))
    return true;
  if (!ledger.rows.contains(source.machine)) return ledger.whole;
  const Claim* const claim = find_claim(ledger, source);
  return claim == nullptr || !claim->departing;
}

/// Rule 8.
void empty_stopped_guests(Ledger& ledger) {
  for (auto& [name, row] : ledger.rows) {
    if (row.machine.empty() || row.claims.empty() || is_claimed(ledger, row.machine)) continue;
    if (!ledger.whole && ledger.rules.of(row.machine).needs_fencing) continue;
    row.claims.clear();
    commit_rows(ledger);
  }
}

}  // namespace

void note_order(Ledger& ledger, const Operation& operation, const std::string& sender,
                const Verdict& verdict) {
  if (!is_gated(ledger.rules, operation)) return;
  CHECK(verdict.passes() || !ledger.rules.enforced);
  if (level_of(operation) != Level::kNone) {
    grant(ledger, operation, sender, verdict);
  } else if (is_probe(operation) || operation.task == "stop" || operation.task == "demote") {
    expect_proof(ledger, operation, sender);
  }
}

void note_saved(Ledger& ledger, const std::string& key, const std::string& member) {
  const auto found = ledger.unsaved.find(key);
  if (found == ledger.unsaved.end()) return;
  Unsaved& order = found->second;
  order.missing.erase(member);
  if (!order.missing.empty()) return;
  change_claim(ledger, order.place, [&](Claim& claim) {
    if (claim.pins.contains(key)) claim.right = std::max(claim.right, order.right);
  });
  ledger.unsaved.erase(found);
}

void note_result(Ledger& ledger, const OperationResult& result, const std::string& sender) {
  const Operation& operation = result.operation;
  note_connection(ledger, result, sender);
  if (!is_gated(ledger.rules, operation) || is_notification(operation)) return;
  const ResourceRule& rule = ledger.rules.of(operation.resource);
  const std::optional<Level> level = level_shown(rule, result);
  if (is_recurring(operation) && !level) return;
  resolve_aliases(ledger, result, level);
  bool was_pinned = false;
  bool is_lowered = false;
  change_claim(ledger, {operation.node, operation.resource}, [&](Claim& claim) {
    was_pinned = claim.pins.erase(operation.transition_key) != 0;
    const bool is_proof = claim.proofs.erase(operation.transition_key) != 0;
    if (is_proof && turn_to_next_definition(claim, result, level)) return;
    if (!level) {
      const bool was_stopped = claim.level == Level::kNone;
      note_other_result(claim, rule, result);
      if (was_stopped) claim.only_probed = claim.level != Level::kNone;
      return;
    }
    if (operation.task == "monitor" && *level != Level::kNone) {
      note_found(claim, operation, *level, is_proof);
      claim.void_proofs = 0;
      if (is_proof && !claim.departing && can_have_right(ledger, operation)) {
        claim.right = std::max(claim.right, *level);
      }
    }
    is_lowered = is_proof && *level < claim.level && !(claim.has_run && is_blind_probe(result));
    if (is_lowered) {
      lower(claim, *level);
    } else if (*level == Level::kNone && !claim.is_pinned()) {
      // A probe that could not look would give the same answer again.
      const bool is_futile = claim.has_run && is_blind_probe(result);
      claim.void_proofs += is_futile ? kMostVoidProofs : 1;
    }
  });
  const bool has_migrated =
      operation.task == "migrate_to" && result.status == OpStatus::kDone && result.rc == 0;
  // A result can be delivered twice, and then must not end a later migration.
  if (has_migrated && (was_pinned || !ledger.active)) {
    change_claim(ledger, {migration_target(operation), operation.resource},
                 [&](Claim& claim) { claim.arrived = claim.source == operation.node; });
  }
  if (is_lowered) settle(ledger);
}

void unpin(Ledger& ledger, const Place& place, const std::string& key) {
  change_claim(ledger, place, [&](Claim& claim) { claim.pins.erase(key); });
  ledger.eased = true;
}

void note_end_of_maintenance(Ledger& ledger, const Place& place) {
  const ResourceRule& rule = ledger.rules.of(place.resource);
  // Only plans know the numbers of instances, and where a restricted resource may be probed.
  if (place.resource != model::without_instance(place.resource) || rule.unique) return;
  change_claim(ledger, place, [&](Claim& claim) {
    if (claim.level != Level::kNone) {
      claim.awaits_probe = claim.is_definite();
    } else if (rule.restricts_discovery || rule.ignores_failed_probe) {
      return;
    } else {
      claim.service = {rule.agent, {}};
      claim.assumed = claim.only_probed = true;
    }
    claim.level = std::max(claim.level, rule.promotable ? Level::kPromoted : Level::kActive);
    claim.proofs.clear();
  });
}

bool release(Ledger& ledger, const Place& place) {
  const Claim* const found = find_claim(ledger, place);
  if (found == nullptr || found->level == Level::kNone) return false;
  change_claim(ledger, place, [](Claim& claim) { claim = {}; });
  settle(ledger);
  return true;
}

void settle(Ledger& ledger) {
  if (!ledger.active) return;
  ledger.eased = true;
  empty_stopped_guests(ledger);
  std::vector<Place> changed;
  for (auto& [machine, row] : ledger.rows) {
    for (auto& [id, claim] : row.claims) {
      const auto is_over = [&, &resource = id](const auto& pin) {
        return pin.second.delay == Milliseconds::zero() &&
               is_gone(ledger, pin.second.sender, resource);
      };
      const bool unpinned =
          row.state == Row::State::kRemote && std::erase_if(claim.pins, is_over) != 0;
      const bool transferred =
          !claim.source.empty() && has_transfer_ended(ledger, {claim.source, id});
      if (transferred) {
        claim.source.clear();
        claim.arrived = false;
      }
      if (unpinned || transferred) changed.push_back({machine, id});
    }
  }
  for (const Place& place : changed) commit_claim(ledger, place);
}

bool is_claimed(const Ledger& ledger, const std::string& resource) {
  return std::ranges::any_of(ledger.rows, [&](const auto& row) {
    const Claim* const claim = find_claim(ledger, {row.first, resource});
    return claim != nullptr && claim->level != Level::kNone;
  });
}

}  // namespace systole::crmd::interlock
