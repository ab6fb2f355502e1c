#pragma once

#include <compare>
#include <string>
#include <vector>

#include "policy/view/view.h"

namespace systole::crmd::change {

/// A primitive resource that is active on a node.
struct Placement {
  /// Instances of an anonymous clone are interchangeable, so they have no number here.
  std::string resource;
  std::string node;
  bool promoted = false;

  auto operator<=>(const Placement&) const = default;
};

/// Sorted.
std::vector<Placement> placements_of(const policy::view::View& view);

}  // namespace systole::crmd::change
