#pragma once

#include <string_view>

#include "fencing/witness/core/observation.h"
#include "lib/cib/witness_scope.h"

namespace systole::witness {

/// `scope` is passed in because it changes only with the configuration, and is slow to read.
Configuration read_configuration(xml::Element cib, std::string_view node,
                                 const cib::WitnessScope& scope);

}  // namespace systole::witness
