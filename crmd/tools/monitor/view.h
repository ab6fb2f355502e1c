#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "crmd/tools/monitor/sections.h"
#include "lib/base/result.h"
#include "lib/cli/local_time.h"
#include "lib/client/fencer_message.h"
#include "lib/client/supervisor_client.h"
#include "lib/xml/element.h"
#include "policy/render/options.h"
#include "policy/render/resource_text.h"
#include "policy/render/times.h"
#include "policy/status/status.h"

namespace systole::crmd::monitor {

enum class FenceDetail { kLatest, kFull };

/// Everything that a status page is made from.
struct View {
  const policy::Status* status = nullptr;
  xml::Element cib;
  std::int64_t now = 0;  ///< seconds since the epoch
  std::optional<client::SupervisorHealth> supervisor;
  std::string local_node;  ///< the node whose daemons were asked; empty if it is not known
  std::optional<base::Error> fencing_error;  ///< why there is no fencing history
  std::vector<client::FenceEvent> fencing;   ///< latest first

  policy::render::ResourceCounts counts;  ///< without what lost tickets do

  Sections sections;
  policy::render::ListOptions list;
  std::string bans_prefix;
  FenceDetail fence_detail = FenceDetail::kLatest;
  bool by_node = false;
  bool timing = false;
  bool headers = true;
};

using cli::local_time_text;
using cli::sortable_time_text;
using policy::render::seconds_text;

}  // namespace systole::crmd::monitor
