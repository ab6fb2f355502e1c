#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "lib/base/result.h"
#include "lib/xml/element.h"

namespace systole::crmd::dashboard {

/// What the dashboard serves for one version of the CIB.
struct ClusterState {
  std::string status_json;  ///< as `systole status --output-as=json` prints it
  /// When a rule or a failure timeout can change the state, in seconds since the epoch.
  std::optional<std::int64_t> recheck_by;
};

base::Result<ClusterState> evaluate(xml::Element cib);

}  // namespace systole::crmd::dashboard
