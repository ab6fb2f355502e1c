#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "lib/base/duration.h"
#include "lib/base/strings.h"

namespace systole::model {

/// A transient node attribute: the timeouts that the node's units need, so that systemd gives up
/// before the cluster does. Blanks separate the entries, which are UNIT,START,STOP in milliseconds.
/// Zero stands for a unit without a limit, whose timeout is the administrator's choice.
inline constexpr std::string_view kUnitLimitsAttribute = "#systole-unit-limits-1";

inline std::string unit_limits_entry(std::string_view unit, base::Milliseconds start,
                                     base::Milliseconds stop) {
  return base::cat(unit, ",", start.count(), ",", stop.count());
}

/// Zero if `value` has none. `type` is a unit's name, in which ".service" may be missing.
inline base::Milliseconds unit_limit(std::string_view value, std::string_view type,
                                     std::string_view task) {
  if (task != "start" && task != "stop") return {};
  for (const std::string_view entry : base::split(value, " ")) {
    const std::vector<std::string_view> fields = base::split(entry, ",");
    if (fields.size() != 3 || (fields[0] != type && fields[0] != base::cat(type, ".service")))
      continue;
    return base::Milliseconds(
        base::parse_integer<std::int32_t>(fields[task == "start" ? 1 : 2]).value_or(0));
  }
  return {};
}

}  // namespace systole::model
