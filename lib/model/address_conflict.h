#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "lib/base/strings.h"

namespace systole::model {

/// A transient node attribute: the service addresses of the node that another machine uses too.
/// Each is written as RESOURCE,ADDRESS,MAC, and blanks separate them. The number in the name is the
/// format's version.
inline constexpr std::string_view kAddressConflictsAttribute = "#systole-address-conflicts-1";

struct AddressConflict {
  std::string resource;  ///< the configured id
  std::string address;
  std::string machine;  ///< the other machine's MAC address
};

inline std::string address_conflicts_value(const std::vector<AddressConflict>& conflicts) {
  std::string value;
  for (const AddressConflict& each : conflicts)
    value +=
        base::cat(value.empty() ? "" : " ", each.resource, ",", each.address, ",", each.machine);
  return value;
}

/// Leaves out the words that have another form.
inline std::vector<AddressConflict> parse_address_conflicts(std::string_view value) {
  std::vector<AddressConflict> conflicts;
  for (const std::string_view word : base::split(value, " ")) {
    const std::vector<std::string_view> fields = base::split(word, ",");
    if (fields.size() == 3)
      conflicts.push_back({std::string(fields[0]), std::string(fields[1]), std::string(fields[2])});
  }
  return conflicts;
}

}  // namespace systole::model
