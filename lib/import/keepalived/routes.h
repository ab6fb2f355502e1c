#pragma once

#include <array>
#include <vector>

#include "lib/import/block.h"

namespace systole::importer {

/// A virtual route or rule.
struct RoutingEntry {
  /// Its keyword is "route" or "rule".
  Directive origin{};
  /// Its id is only a wish.
  Primitive resource{};
  /// The interfaces that keepalived tracks because of it.
  Words tracked_nics{};
};

/// Reads the routes and rules of one node.
class RoutingReader {
 public:
  explicit RoutingReader(Conversion& conversion) : conversion_(conversion) {}

  /// Takes virtual_routes and virtual_rules from `block`, the section of a VRRP instance.
  std::vector<RoutingEntry> read(Block& block);

 private:
  RoutingEntry read_entry(const Directive& line, bool is_route);

  Conversion& conversion_;
  /// What keepalived gives to the next rule without a priority, for IPv4 and for IPv6.
  std::array<int, 2> next_rule_priority_ = {16384, 16384};
};

}  // namespace systole::importer
