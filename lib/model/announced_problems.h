#pragma once

#include <string_view>

namespace systole::model {

/// A transient node attribute with the problems for which an alert was sent. No plan depends on it.
inline constexpr std::string_view kAnnouncedAttribute = "#systole-announced";

}  // namespace systole::model
