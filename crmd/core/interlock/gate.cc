#include "crmd/core/interlock/gate.h"

#include "lib/model/plan_units.h"

namespace systole::crmd::interlock {
namespace {

class Gate {
 public:
  Gate(const Ledger& ledger, const Operation& operation, std::string_view vacated)
      : ledger_(ledger),
        operation_(operation),
        rule_(ledger.rules.of(operation.resource)),
        service_(service_of(operation)),
        own_(find_claim(ledger, {operation.node, operation.resource})),
        has_arrived_(operation.task == "migrate_from" && own_ != nullptr && own_->arrived),
        vacated_(has_arrived_ ? std::string_view(own_->source) : vacated) {}

  Verdict judge() && {
    const Level level = level_of(operation_);
    check_level(level);
    if (level == Level::kPromoted && (own_ == nullptr || own_->level == Level::kNone)) {
      check_level(Level::kActive);
    }
    check_machine(operation_.node);
    if (operation_.task == "migrate_to") {
      check_machine(migration_target(operation_));
      if (own_ == nullptr || own_->level == Level::kNone || own_->is_pinned()) {
        verdict_.obstacles.push_back({operation_.node, operation_.resource});
      }
    }
    return std::move(verdict_);
  }

 private:
  /// Rule 9: one of the two ids is not configured, and they may name the same service.
  bool may_be_renamed(const Claim& claim) const {
    const bool is_configured = &rule_ != &ledger_.rules.unconfigured;
    if (claim.deleted != is_configured) return false;
    if (claim.distinct.contains(std::string(model::without_instance(operation_.resource)))) {
      return false;
    }
    return claim.assumed ? claim.service.agent == service_.agent
                         : is_same_service(claim.service, service_);
  }

  bool competes(const std::string& machine, const std::string& id, const Claim& claim,
                bool by_instance) const {
    const bool elsewhere = machine != operation_.node;
    if (id == operation_.resource) return elsewhere;
    if (model::without_instance(id) == model::without_instance(operation_.resource)) {
      return claim.assumed ? elsewhere : !by_instance && (elsewhere || rule_.unique);
    }
    return elsewhere && may_be_renamed(claim);
  }

  void check_level(Level level) {
    const bool by_instance = level == Level::kActive && rule_.unique &&
                             operation_.resource.find(':') != std::string::npos;
    const std::size_t most = level == Level::kPromoted ? rule_.most_promoted : rule_.most_active;
    const std::size_t limit = by_instance ? 1 : most;
    if (limit == kUnlimited) return;
    std::vector<Place> others;
    std::vector<Place> rights;
    for (const auto& [machine, row] : ledger_.rows) {
      if (!rule_.needs_fencing && !is_reachable(ledger_, machine)) continue;
      for (const auto& [id, claim] : row.claims) {
        if (!competes(machine, id, claim, by_instance)) continue;
        const bool is_vacated =
            !vacated_.empty() && (machine == vacated_ || claim.source == vacated_);
        if (claim.level >= level && !is_vacated) {
          others.push_back({machine, id});
        } else if (claim.right >= level) {
          (row.state == Row::State::kPresent ? rights : others).push_back({machine, id});
        }
      }
    }
    if (others.size() >= limit) {
      verdict_.obstacles = std::move(others);
    } else if (!ledger_.whole && rule_.needs_fencing && !has_arrived_) {
      check_right(level, rights);
    } else if (others.size() + rights.size() >= limit) {
      verdict_.rights = std::move(rights);
    }
  }

  /// Rule 15. A node that has a copy is not counted as down anywhere, so no other group can become
  /// whole without it. It may therefore take over the right of another member.
  void check_right(Level level, const std::vector<Place>& rights) {
    if (!operation_.task.starts_with("migrate_")) {
      if (own_ != nullptr && own_->right >= level) return;
      const auto row = ledger_.rows.find(operation_.node);
      if (!rights.empty() && row != ledger_.rows.end() && row->second.has_copy) {
        verdict_.rights.push_back(rights.front());
        return;
      }
    }
    for (std::string& node : unknown_nodes(ledger_))
      verdict_.obstacles.push_back({std::move(node), {}});
    if (!ledger_.quorate) verdict_.obstacles.emplace_back();
  }

  /// Rule 7: everybody who must save a claim on this machine is able to.
  void check_machine(const std::string& machine) {
    const auto row = ledger_.rows.find(machine);
    if (row != ledger_.rows.end() && row->second.state == Row::State::kPresent) return;
    if (row == ledger_.rows.end() || row->second.state != Row::State::kRemote) {
      verdict_.obstacles.push_back({machine, {}});
      return;
    }
    for (const auto& [name, other] : ledger_.rows) {
      if (other.state == Row::State::kSilent && rule_.needs_fencing) {
        verdict_.obstacles.push_back({name, {}});
      }
    }
  }

  const Ledger& ledger_;
  const Operation& operation_;
  const ResourceRule& rule_;
  const Service service_;
  const Claim* const own_;
  const bool has_arrived_;  ///< the migration has succeeded, so its source does not count
  const std::string_view vacated_;
  Verdict verdict_;
};

}  // namespace

Verdict judge(const Ledger& ledger, const Operation& operation, std::string_view vacated) {
  if (!ledger.active || level_of(operation) == Level::kNone || !is_gated(ledger.rules, operation)) {
    return {};
  }
  return Gate(ledger, operation, vacated).judge();
}

}  // namespace systole::crmd::interlock
