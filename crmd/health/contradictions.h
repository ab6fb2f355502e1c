#pragma once

#include <string_view>

/// The rules of the findings that come from the configuration itself. Each is the id of its row.
namespace systole::crmd::health {

inline constexpr std::string_view kOrderCycleRule = "order-cycle";      ///< of a constraint
inline constexpr std::string_view kManagedTwiceRule = "managed-twice";  ///< of a unit or an address

}  // namespace systole::crmd::health
