#include "crmd/core/interlock/definitions.h"

#include <utility>

#include "crmd/core/wire/running_parameters.h"

namespace systole::crmd::interlock {

void use_definition(const Service& service, Operation& operation) {
  operation.standard = service.agent.standard;
  operation.provider = service.agent.provider;
  operation.type = service.agent.type;
  stop_as_it_runs({{operation.resource, service.parameters}}, operation);
}

void note_configured(Ledger& ledger, const Operation& probe) {
  const Place place{probe.node, probe.resource};
  if (find_claim(ledger, place) == nullptr) return;
  Claim& claim = ledger.rows.at(place.machine).claims.at(place.resource);
  claim.awaits_probe = false;
  Service configured = service_of(probe);
  if (claim.is_definite() && !is_same_service(claim.service, configured)) {
    drop_definition(claim, configured);
    claim.others.push_back(std::move(configured));
  }
  commit_claim(ledger, place);
}

bool drop_definition(Claim& claim, const Service& service) {
  const auto is_same = [&](const Service& other) { return is_same_service(other, service); };
  return std::erase_if(claim.others, is_same) != 0;
}

void prefer_definition(Claim& claim, const Service& service) {
  if (!drop_definition(claim, service)) return;
  claim.others.push_back(std::exchange(claim.service, service));
  claim.proofs.clear();
}

bool rule_out_definition(Claim& claim, const Service& service) {
  drop_definition(claim, service);
  if (claim.others.empty()) return false;
  // The configured definition is the last. Each probe adds it again, so the others must go first.
  claim.service = std::move(claim.others.front());
  claim.others.erase(claim.others.begin());
  claim.proofs.clear();
  claim.unsure = false;
  claim.void_proofs = 0;
  return true;
}

}  // namespace systole::crmd::interlock
