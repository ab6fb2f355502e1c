#pragma once

#include <optional>
#include <string_view>

#include "lib/client/attribute_client.h"

namespace systole::crmd {

/// Reads the value of --wait; nothing unless it is "no", "local" or "cluster".
inline std::optional<client::AttributeUpdate::Wait> sync_point_named(std::string_view name) {
  using Wait = client::AttributeUpdate::Wait;
  if (name == "local") return Wait::kLocal;
  if (name == "cluster") return Wait::kCluster;
  return name == "no" ? std::optional(Wait::kAccepted) : std::nullopt;
}

}  // namespace systole::crmd
