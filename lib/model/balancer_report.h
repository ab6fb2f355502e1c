#pragma once

#include <string_view>

namespace systole::model {

/// With the id of a resource of ocf:systole:lvs, a transient node attribute. It lists the virtual
/// services for which that director has no working real server, separated by blanks, and is absent
/// if there are none.
inline constexpr std::string_view kUnservedAttributePrefix = "systole-unserved-";

}  // namespace systole::model
