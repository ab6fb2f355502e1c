#pragma once

#include <algorithm>
#include <cstdint>
#include <string_view>

#include "lib/base/strings.h"
#include "lib/model/execution.h"
#include "lib/xml/element.h"

/// What the status section of a CIB says about one resource on one node. The functions are inline,
/// because the controller's core uses them and links no part of the history.
namespace systole::history {

enum class Activity : std::uint8_t { kInactive, kActive, kPromoted };

/// `entry` is an `lrm_rsc_op` with a result. A resource that has failed is inactive.
inline Activity activity_after(xml::Element entry) {
  using model::ExitCode;
  const std::string_view operation = entry.attribute_or("operation", "");
  const auto code = static_cast<ExitCode>(
      base::parse_integer<int>(entry.attribute_or("rc-code", "")).value_or(1));
  if (code == ExitCode::kRunningPromoted || code == ExitCode::kDegradedPromoted) {
    return Activity::kPromoted;
  }
  if (operation == "stop" || (code != ExitCode::kOk && code != ExitCode::kDegraded)) {
    return Activity::kInactive;
  }
  return operation == "promote" ? Activity::kPromoted : Activity::kActive;
}

/// How a stop or demotion without a result counts.
enum class Pending : std::uint8_t { kIgnored, kDone };

/// By the newest result in an `lrm_resource`.
inline Activity activity_of(xml::Element lrm_resource, Pending pending = Pending::kIgnored) {
  bool demotes = false;
  Activity least = Activity::kInactive;
  xml::Element newest;
  std::int64_t newest_call = -1;
  for (const xml::Element entry : lrm_resource.children("lrm_rsc_op")) {
    const std::int64_t call =
        base::parse_integer<std::int64_t>(entry.attribute_or("call-id", "")).value_or(-1);
    // A pending operation has replaced the result of the operation before it.
    const std::string_view operation = call < 0 ? entry.attribute_or("operation", "") : "";
    if (pending == Pending::kDone && operation == "stop") return Activity::kInactive;
    if (operation == "start") return Activity::kInactive;
    demotes = demotes || operation == "demote";
    if (demotes && pending == Pending::kIgnored) return Activity::kPromoted;
    if (operation == "stop" || operation == "promote") return Activity::kActive;
    if (operation == "migrate_to") least = Activity::kActive;
    if (call > newest_call) {
      newest = entry;
      newest_call = call;
    }
  }
  if (!newest) return demotes ? Activity::kActive : least;
  return std::clamp(activity_after(newest), least,
                    demotes ? Activity::kActive : Activity::kPromoted);
}

}  // namespace systole::history
