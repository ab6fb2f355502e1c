#pragma once

#include <map>
#include <string>

#include "lib/base/result.h"
#include "lib/ocf/agent.h"
#include "lib/ocf/metadata.h"

namespace systole::crmd::services {

/// The metadata of this machine's agents. Each agent runs once, however many members use it.
class MetadataCache {
 public:
  /// The error message names the agent.
  base::Result<ocf::Metadata> load(const ocf::AgentName& agent);

 private:
  std::map<std::string, ocf::Metadata> loaded_;
};

}  // namespace systole::crmd::services
