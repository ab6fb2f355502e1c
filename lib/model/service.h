#pragma once

#include <cstddef>
#include <span>
#include <string_view>
#include <vector>

#include "lib/model/agent_traits.h"

namespace systole::model {

/// A resource that is no part of another one.
struct TopLevelResource {
  enum class Shape : std::uint8_t { kGroup, kClonedPrimitive, kOther };

  std::string_view id;
  Shape shape = Shape::kOther;
  AgentTraits traits{};  ///< of a primitive, also of a cloned one
};

/// The top-level resources that make up one service, as positions in the list of find_services().
struct ServiceParts {
  std::size_t main = 0;  ///< its id is the name of the service
  /// The clones that exist only for it: its mirror, its directors and the probe of the hosts that
  /// it needs.
  std::vector<std::size_t> companions{};
};

/// The one definition of a service: each top-level resource is one, except for fence devices and
/// the companions of a group. The result has the order of `resources`.
std::vector<ServiceParts> find_services(std::span<const TopLevelResource> resources);

}  // namespace systole::model
