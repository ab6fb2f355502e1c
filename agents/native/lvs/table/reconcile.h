#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "agents/native/lvs/table/config.h"
#include "agents/native/lvs/table/health.h"

namespace systole::lvs {

/// The destinations of one virtual service.
using Destinations = std::map<ipvs::Endpoint, ipvs::Destination>;

/// The destinations that the service should have. A server whose health is unknown stays in use
/// if it is in use in `current`, and is otherwise treated as down. A reload, or a start on an
/// existing table, therefore drops no connection while the first checks run.
Destinations wanted_destinations(const VirtualService& service, const HealthMap& health,
                                 const Destinations& current);

struct DestinationChange {
  enum class Kind : std::uint8_t { kAdd, kEdit, kRemove };
  Kind kind;
  ipvs::Destination destination;

  bool operator==(const DestinationChange&) const = default;
};

/// The changes that turn `current` into `wanted`. Those that put a server into use come first, so
/// that the service is never without a server in between.
std::vector<DestinationChange> destination_changes(const Destinations& current,
                                                   const Destinations& wanted);

}  // namespace systole::lvs
