#include "crmd/core/interlock/members.h"

#include <algorithm>
#include <utility>

#include "crmd/core/interlock/claims.h"
#include "crmd/core/interlock/store.h"
#include "lib/base/strings.h"

namespace systole::crmd::interlock {
namespace {

using State = Row::State;

void assume(Row& row, const std::string& id, const ResourceRule& rule) {
  if (!rule.needs_fencing || !rule.gated || row.claims.contains(id)) return;
  Claim& claim = row.claims[id];
  claim.level = rule.promotable ? Level::kPromoted : Level::kActive;
  claim.service.agent = rule.agent;
  claim.assumed = true;
}

/// Gives each configured remote node a row. Rule 16: if other groups may have used the node, each
/// resource counts as running there until it is probed.
void add_remote_rows(Ledger& ledger, bool are_unused) {
  for (const auto& [name, remote] : ledger.rules.remotes) {
    const auto [entry, is_new] = ledger.rows.try_emplace(name);
    Row& row = entry->second;
    // A cluster node that is down may come back as a remote node.
    if (!is_new && !row.belongs_in_copy()) continue;
    row.state = State::kRemote;
    // A machine that was renamed still runs under its old id.
    if (!is_claimed(ledger, row.machine)) row.machine = remote.machine;
    if (!is_new || are_unused || !ledger.rules.startup_fencing) continue;
    for (const std::string& id : remote.candidates) assume(row, id, ledger.rules.of(id));
  }
}

void fit_claims_to_rules(Ledger& ledger) {
  const Rules& rules = ledger.rules;
  for (auto& [name, row] : ledger.rows) {
    for (auto& [id, claim] : row.claims) claim.deleted = rules.find(id) == nullptr;
    const auto remote = rules.remotes.find(name);
    const bool is_remote_row = row.state == State::kRemote;
    std::erase_if(row.claims, [&, &machine = name](const auto& entry) {
      const ResourceRule& rule = rules.of(entry.first);
      if (!rule.gated) return true;
      // Rule 19.
      if (entry.second.only_probed && !rule.is_discovered_on(machine)) return true;
      if (!is_remote_row || !entry.second.assumed) return false;
      return remote == rules.remotes.end() ||
             (!entry.second.deleted && !remote->second.candidates.contains(entry.first));
    });
  }
}

void forget_in_copy(Ledger& ledger, const std::string& member) {
  if (ledger.own.copy && ledger.own.copy->rows.erase(member) != 0) ledger.own.changed_rows = true;
}

Row down_row(bool confirmed) {
  Row row;
  row.state = State::kDown;
  row.tentative = true;
  row.confirmed = confirmed;
  return row;
}

/// Rule 12: after a join, only the copies tell of absent machines. Any of them would be safe.
void restart_from_copy(Ledger& ledger, const std::map<std::string, Offer>& offers,
                       const Rows& trusted) {
  const Copy* newest = nullptr;
  for (const auto& [name, offer] : offers) {
    if (offer.copy && (newest == nullptr || offer.copy->serial > newest->serial))
      newest = &*offer.copy;
  }
  ledger.rows = newest != nullptr ? newest->rows : trusted;
  ledger.serial = newest != nullptr ? newest->serial : 0;
  for (auto& [name, row] : ledger.rows) row.connected_by.clear();
  for (const auto& [name, offer] : offers) {
    for (const std::string& node : offer.confirmed) ledger.rows[node] = down_row(true);
  }
}

/// Rule 11. While this group had no quorum, another one may have used the nodes that it has fenced.
void void_tentative_rows(Ledger& ledger) {
  ledger.era += '+';
  std::erase_if(ledger.rows, [](const auto& entry) {
    const Row& row = entry.second;
    return row.state == State::kSilent || (row.tentative && !row.confirmed);
  });
  add_remote_rows(ledger, false);
}

}  // namespace

Offer make_offer(Ledger& ledger, const std::set<std::string>& members) {
  ledger.whole = false;
  for (const auto& [key, order] : std::exchange(ledger.unsaved, {})) {
    for (auto& [name, row] : ledger.rows) row.lags = row.lags || order.missing.contains(name);
  }
  for (const std::string& member : members) {
    forget_in_copy(ledger, member);
    if (member == ledger.own.name || is_reachable(ledger, member)) continue;
    ledger.rows.erase(member);
    ledger.own.saw_join = true;
  }
  Offer offer;
  if (!ledger.own.row_is_lost) offer.row = ledger.rows.at(ledger.own.name);
  offer.copy = ledger.own.copy;
  for (const auto& [name, row] : ledger.rows) {
    if (row.confirmed) offer.confirmed.insert(name);
  }
  if (ledger.active && !ledger.own.saw_join) offer.digest = digest_of(ledger);
  return offer;
}

void merge_offers(Ledger& ledger, const std::map<std::string, Offer>& offers, const Rows& trusted,
                  const std::string& round) {
  const bool continues = std::ranges::all_of(offers, [&](const auto& entry) {
    return !entry.second.digest.empty() && entry.second.digest == offers.begin()->second.digest;
  });
  if (!continues) {
    restart_from_copy(ledger, offers, trusted);
    ledger.era = round;
    ledger.quorate = true;
  }
  for (auto& [name, row] : ledger.rows) {
    if (row.state == State::kPresent) row.state = State::kSilent;
  }
  for (const auto& [name, offer] : offers) {
    forget_in_copy(ledger, name);
    Row& row = ledger.rows[name] = Row();
    row.has_copy = offer.copy.has_value();
    if (offer.row) {
      row.claims = offer.row->claims;
    } else {
      for (const auto& [id, rule] : ledger.rules.resources) {
        if (!rule.bundled) assume(row, id, rule);
      }
    }
  }
  add_remote_rows(ledger, false);
  fit_claims_to_rules(ledger);
  ledger.active = true;
  ledger.own.saw_join = ledger.own.row_is_lost = false;
}

void follow_roll(Ledger& ledger, const Roll& roll) {
  if (!ledger.active) return;
  const bool quorate = roll.quorate || ledger.rules.ignores_quorum;
  // One of two nodes cannot become whole without fencing the other.
  if (quorate && !ledger.quorate && roll.nodes.size() > 2) void_tentative_rows(ledger);
  ledger.quorate = quorate;
  ledger.nodes = roll.nodes;
  // Rule 10.
  std::erase_if(ledger.rows, [&](const auto& entry) {
    return entry.second.state == State::kSilent &&
           (entry.second.lags || !roll.silent.contains(entry.first));
  });
  commit_rows(ledger);
  settle(ledger);
}

void follow_rules(Ledger& ledger, Rules rules) {
  // A resource that was configured beside the deleted one is not its new name (rule 9).
  for (auto& [name, row] : ledger.rows) {
    for (auto& [id, claim] : row.claims) {
      if (claim.deleted || rules.find(id) != nullptr) continue;
      claim.distinct.clear();
      for (const auto& [other, rule] : rules.resources) {
        if (rule.agent == claim.service.agent && ledger.rules.resources.contains(other)) {
          claim.distinct.insert(other);
        }
      }
    }
  }
  ledger.rules = std::move(rules);
  if (ledger.active) add_remote_rows(ledger, ledger.whole);
  fit_claims_to_rules(ledger);
  commit_rows(ledger);
}

std::string fencing_stamp(const Ledger& ledger, const std::string& target) {
  if (!ledger.active) return {};
  const auto row = ledger.rows.find(target);
  return base::cat(ledger.era, " ", row == ledger.rows.end() ? 0 : row->second.grants);
}

bool is_void_fencing(const Ledger& ledger, const std::string& target, const std::string& stamp) {
  // It was requested before the first round.
  if (stamp.empty()) return false;
  if (!ledger.active) return true;
  if (!ledger.rules.enforced) return false;
  const auto row = ledger.rows.find(target);
  const bool is_no_news =
      row != ledger.rows.end() && row->second.belongs_in_copy() && row->second.claims.empty();
  return !is_no_news && stamp != kConfirmed && stamp != fencing_stamp(ledger, target);
}

void note_fencing(Ledger& ledger, const std::string& target, const std::string& stamp) {
  if (!ledger.active) return;
  Row& row = ledger.rows[target];
  // Rule 8: a plan "fences" a guest by stopping its machine, and only that stop counts.
  if (!row.machine.empty() && stamp != kConfirmed) return;
  if (row.belongs_in_copy() && row.claims.empty() && stamp != kConfirmed) return;
  if (row.state != State::kRemote) row.state = State::kDown;
  row.claims.clear();
  row.has_copy = false;
  row.tentative = true;
  row.confirmed = stamp == kConfirmed;
  commit_rows(ledger);
  settle(ledger);
}

std::optional<Row> say_goodbye(Ledger& ledger, bool may_keep_copy) {
  Row& row = ledger.rows.at(ledger.own.name);
  std::erase_if(row.claims, [](const auto& entry) { return entry.second.level == Level::kNone; });
  for (auto& [id, claim] : row.claims) claim.right = Level::kNone;
  const bool is_last = std::ranges::none_of(ledger.rows, [&](const auto& entry) {
    return entry.first != ledger.own.name && entry.second.state == State::kPresent;
  });
  if (!is_last || !may_keep_copy) ledger.own.copy.reset();
  ledger.whole = false;
  ledger.own.changed_rows = true;
  return is_last ? std::nullopt : std::optional(row);
}

void note_goodbye(Ledger& ledger, const std::string& member, Row row) {
  if (!ledger.active || member == ledger.own.name || !is_reachable(ledger, member)) return;
  Row& down = ledger.rows[member] = down_row(false);
  down.claims = std::move(row.claims);
  down.tentative = std::ranges::none_of(ledger.rows, [](const auto& entry) {
    return entry.second.state == State::kPresent && entry.second.has_copy;
  });
  fit_claims_to_rules(ledger);
  if (ledger.own.copy) {
    ledger.own.copy->rows[member] = down;
    ++ledger.own.copy->serial;
    ledger.own.changed_rows = true;
  }
  if (ledger.whole) commit_rows(ledger);
  std::vector<std::string> keys;
  for (const auto& [key, order] : ledger.unsaved) {
    if (order.place.machine != member) keys.push_back(key);
  }
  for (const std::string& key : keys) note_saved(ledger, key, member);
}

}  // namespace systole::crmd::interlock
