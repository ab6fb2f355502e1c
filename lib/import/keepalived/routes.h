#pragma once

#include <vector>

#include "lib/import/block.h"

namespace systole::importer {

/// A virtual route or rule.
struct RoutingEntry {
  Directive origin{};
  /// Its id is only a wish.
  Primitive resource{};
};

/// Takes virtual_routes and virtual_rules from `block`, the section of a VRRP instance.
std::vector<RoutingEntry> read_routing(Conversion& conversion, Block& block);

}  // namespace systole::importer
