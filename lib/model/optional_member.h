#pragma once

#include <string_view>

namespace systole::model {

/// The meta attribute of a member that `service add --optional-agent` has made (decision 0076). The
/// member also has critical=false, and on-fail=ignore for its monitor and its stop.
inline constexpr std::string_view kOptionalMember = "optional";
/// Every operation of such a member has this parameter.
inline constexpr std::string_view kOptionalParameter = "CRM_meta_optional";

}  // namespace systole::model
