#pragma once

#include <set>
#include <string>
#include <vector>

#include "crmd/shell/carrier/address_resources.h"
#include "lib/base/result.h"

namespace systole::crmd {

/// The ids of the resources for which this machine has no usable link. A link that is set down
/// counts as usable, because a start sets it up. A network driver can block this call.
base::Result<std::set<std::string>> resources_without_carrier(
    const std::vector<AddressResource>& resources);

}  // namespace systole::crmd
