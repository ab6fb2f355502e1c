#pragma once

#include <string_view>

namespace systole::model {

/// The meta attribute of a unit in a group that the later units do not need (decision 0090). They
/// start after it and stop before it, but go on running when it fails or restarts.
inline constexpr std::string_view kFailsAlone = "fails-alone";

}  // namespace systole::model
