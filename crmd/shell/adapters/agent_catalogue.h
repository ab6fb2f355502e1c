#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "crmd/core/wire/operation.h"
#include "lib/base/result.h"
#include "lib/ocf/agent.h"
#include "lib/ocf/metadata.h"
#include "lib/process/runner.h"

namespace systole::daemon {
class EventLoop;
}

namespace systole::crmd {

/// What the agents on this node say of themselves. The metadata is asked for beside the event loop,
/// once for each version of the agent's file.
class AgentCatalogue {
 public:
  using Known = std::function<void(const std::optional<AgentTraits>&)>;

  explicit AgentCatalogue(daemon::EventLoop& loop, ocf::AgentRoots roots = {})
      : runner_(loop), roots_(std::move(roots)) {}

  /// Begins to ask if the agent's traits are not known, or if its file has changed. An agent that
  /// could not tell is asked again.
  void prefetch(const ocf::AgentName& agent);

  /// Calls `known` with the agent's traits, now or later, in the order of the calls for one agent;
  /// with nothing where its metadata cannot be had (or its standard has none).
  void when_known(const ocf::AgentName& agent, Known known);

 private:
  struct Entry {
    bool asking = false;
    std::optional<AgentTraits> traits;
    std::string version;  ///< of the file that has given `traits`
    std::vector<Known> waiting;
  };

  void answered(const std::string& name, const base::Result<ocf::Metadata>& metadata);

  process::Runner runner_;
  ocf::AgentRoots roots_;
  std::map<std::string, Entry> entries_;  ///< by "standard:provider:type"
};

}  // namespace systole::crmd
