#include "agents/native/lvs/table/reconcile.h"

#include <algorithm>

namespace systole::lvs {

Destinations wanted_destinations(const VirtualService& service, const HealthMap& health,
                                 const Destinations& current) {
  Destinations wanted;
  std::uint64_t usable_weight = 0;
  for (const RealServer& server : service.servers) {
    ipvs::Destination destination = server.destination;
    const HealthState state = health_of(server, health).state;
    const auto present = current.find(destination.endpoint);
    const bool kept = state == HealthState::kUnknown && present != current.end();
    if (state != HealthState::kUp && !kept && !server.quiescent) continue;
    const bool usable = state == HealthState::kUp || (kept && present->second.weight > 0);
    if (!usable || server.drained) destination.weight = 0;
    usable_weight += destination.weight;
    wanted.emplace(destination.endpoint, destination);
  }
  const bool has_fallback = std::ranges::any_of(service.fallbacks, [](const RealServer& server) {
    return !server.drained && server.destination.weight > 0;
  });
  const bool falls_back = has_fallback && usable_weight < service.min_weight;
  if (falls_back) {
    for (auto& [endpoint, destination] : wanted) destination.weight = 0;
  }
  for (const RealServer& server : service.fallbacks) {
    ipvs::Destination destination = server.destination;
    if (falls_back && !server.drained) {
      wanted.insert_or_assign(destination.endpoint, destination);
    } else if (usable_weight < service.min_weight && current.contains(destination.endpoint)) {
      // A fallback server that was drained while in use keeps its connections.
      destination.weight = 0;
      wanted.emplace(destination.endpoint, destination);
    }
  }
  return wanted;
}

std::vector<DestinationChange> destination_changes(const Destinations& current,
                                                   const Destinations& wanted) {
  using Kind = DestinationChange::Kind;
  std::vector<DestinationChange> changes;
  for (const auto& [endpoint, destination] : wanted) {
    const auto present = current.find(endpoint);
    if (present == current.end()) {
      changes.push_back({Kind::kAdd, destination});
    } else if (present->second != destination) {
      changes.push_back({Kind::kEdit, destination});
    }
  }
  std::stable_partition(changes.begin(), changes.end(),
                        [](const auto& change) { return change.destination.weight > 0; });
  for (const auto& [endpoint, destination] : current) {
    if (!wanted.contains(endpoint)) changes.push_back({Kind::kRemove, destination});
  }
  return changes;
}

}  // namespace systole::lvs
