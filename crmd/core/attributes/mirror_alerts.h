#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "crmd/core/wire/alert_event.h"

namespace systole::crmd {

/// A new value of the attribute with a model::MirrorReport. An absent report is empty.
struct MirrorReportChange {
  std::string_view mirror;
  std::string node;
  std::string node_id;
  std::string_view before;
  std::string_view after;
  std::string_view of_peer{};
};

/// One alert for each problem that begins or ends. They have the kind "configuration", because
/// existing alert agents, and the copies that users have made of ours, already print its text.
std::vector<ConfigurationAlert> mirror_alerts(const MirrorReportChange& change);

}  // namespace systole::crmd
