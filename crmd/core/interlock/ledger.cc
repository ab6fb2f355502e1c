#include "crmd/core/interlock/ledger.h"

#include <algorithm>

#include "lib/base/check.h"

namespace systole::crmd::interlock {

Service service_of(const Operation& operation) {
  Service service{{operation.standard, operation.provider, operation.type}, {}};
  for (const auto& parameter : operation.parameters) {
    const std::string& name = parameter.first;
    if (!name.starts_with("CRM_meta_") && name != "OCF_CHECK_LEVEL") {
      service.parameters.push_back(parameter);
    }
  }
  return service;
}

bool is_same_service(const Service& a, const Service& b) {
  const auto includes = [](const Service& all, const Service& some) {
    return std::ranges::all_of(some.parameters, [&](const auto& parameter) {
      return parameter.first == "crm_feature_set" ||
             std::ranges::count(all.parameters, parameter) != 0;
    });
  };
  return a.agent == b.agent && includes(a, b) && includes(b, a);
}

bool is_gated(const Rules& rules, const Operation& operation) {
  return is_service({operation.standard, operation.provider, operation.type}) &&
         rules.of(operation.resource).gated;
}

Level level_of(const Operation& operation) {
  if (operation.task == "promote") return Level::kPromoted;
  const bool starts = operation.task == "start" || operation.task.starts_with("migrate_");
  return starts ? Level::kActive : Level::kNone;
}

std::string migration_target(const Operation& operation) {
  for (const auto& [name, value] : operation.parameters) {
    if (name == "CRM_meta_migrate_target") return value;
  }
  return {};
}

const Claim* find_claim(const Ledger& ledger, const Place& place) {
  const auto row = ledger.rows.find(place.machine);
  if (row == ledger.rows.end()) return nullptr;
  const auto claim = row->second.claims.find(place.resource);
  return claim == row->second.claims.end() ? nullptr : &claim->second;
}

bool is_reachable(const Ledger& ledger, const std::string& machine) {
  auto row = ledger.rows.find(machine);
  if (row != ledger.rows.end() && row->second.state == Row::State::kRemote) {
    row = ledger.rows.find(row->second.connected_by);
  }
  return row != ledger.rows.end() && row->second.state == Row::State::kPresent;
}

std::vector<std::string> unknown_nodes(const Ledger& ledger) {
  std::vector<std::string> names;
  for (const std::string& name : ledger.nodes) {
    if (!ledger.rows.contains(name)) names.push_back(name);
  }
  return names;
}

void commit_claim(Ledger& ledger, const Place& place) {
  Row& row = ledger.rows.at(place.machine);
  const Claim& claim = row.claims.at(place.resource);
  const bool is_empty = std::max(claim.level, claim.right) == Level::kNone && claim.proofs.empty();
  const bool is_copied = ledger.whole && row.belongs_in_copy();
  if (is_copied || place.machine == ledger.own.name) ledger.own.changed.insert(place);
  if (is_copied) {
    CHECK(ledger.own.copy.has_value());
    ledger.own.copy->serial = ++ledger.serial;
    auto& copied = ledger.own.copy->rows.at(place.machine).claims;
    copied[place.resource] = claim;
    if (is_empty) copied.erase(place.resource);
  }
  if (is_empty) row.claims.erase(place.resource);
}

void commit_rows(Ledger& ledger) {
  ledger.whole = ledger.active && ledger.quorate && unknown_nodes(ledger).empty();
  ledger.eased = true;
  ledger.own.changed_rows = true;
  if (!ledger.whole) return;
  Copy copy{++ledger.serial, {}};
  for (auto& [name, row] : ledger.rows) {
    row.tentative = row.confirmed = false;
    row.has_copy = row.state == Row::State::kPresent;
    if (row.belongs_in_copy()) copy.rows.emplace(name, row);
  }
  ledger.own.copy = std::move(copy);
}

void check_invariants(const Ledger& ledger) {
  CHECK(ledger.rows.contains(ledger.own.name));
  CHECK(ledger.active || (!ledger.whole && ledger.unsaved.empty()));
  for (const auto& [key, order] : ledger.unsaved) CHECK(!order.missing.empty());
  if (!ledger.whole) return;
  CHECK(ledger.quorate && ledger.own.copy.has_value());
  for (const std::string& name : ledger.nodes) CHECK(ledger.rows.contains(name));
  for (const auto& [name, row] : ledger.rows) {
    const auto copied = ledger.own.copy->rows.find(name);
    CHECK(row.belongs_in_copy() == (copied != ledger.own.copy->rows.end()));
    CHECK(!row.belongs_in_copy() || copied->second.claims.size() == row.claims.size());
  }
}

}  // namespace systole::crmd::interlock
