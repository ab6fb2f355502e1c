#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "agents/native/common/parameter.h"

namespace systole::lvs {

/// Where a parameter may be written.
enum class Scope : std::uint8_t {
  kResource,  ///< only as a parameter of the resource
  kServer,    ///< also after a server in a list, for that server
  kCheck,     ///< also after a server in a list, for one check of that server
};

/// The parameters of ocf:systole:lvs. All of them are reloadable.
std::span<const native::Parameter> parameter_table();

/// Null if there is no such parameter.
const native::Parameter* find_parameter(std::string_view name);

/// kResource for an unknown name.
Scope scope_of(std::string_view name);

}  // namespace systole::lvs
