#pragma once

#include <string>
#include <string_view>

#include "lib/base/strings.h"

/// How the controllers tell each other and ocf:systole:ip about lost carriers (decision 0051).
namespace systole::model {

/// A transient node attribute: the ids of the address resources for which the node has no link with
/// a carrier, separated by blanks.
inline constexpr std::string_view kNoCarrierAttribute = "#systole-no-carrier";

/// An empty file that exists while the address has no carrier here and no better node is known.
/// `resource` may be an instance of a clone. The number in the name is the format's version.
inline std::string keep_address_marker(std::string_view resource,
                                       std::string_view folder = "/run/crm") {
  return base::cat(folder, "/keep-address-1.", resource.substr(0, resource.find(':')));
}

/// The name of an empty file in the same folder begins like this, and ends with the id of an
/// address resource that is not managed. Its monitor then does not put a missing address back.
inline constexpr std::string_view kUnmanagedAddressPrefix = "unmanaged-address-1.";

}  // namespace systole::model
