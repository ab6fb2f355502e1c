#pragma once

#include <string_view>

#include "lib/xml/element.h"

namespace systole::crmd {

/// False only if no plan can depend on the node attribute `name`: the policy engine gives it no
/// meaning of its own, and nothing in the configuration names it. `cib` is the root element. The
/// cost is linear in the size of the configuration.
bool plans_may_read(xml::Element cib, std::string_view name);

}  // namespace systole::crmd
