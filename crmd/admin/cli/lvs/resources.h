#pragma once

#include <string>
#include <vector>

#include "agents/native/lvs/table/config.h"
#include "lib/base/result.h"
#include "lib/client/cib_client.h"
#include "lib/netlink/ipvs/table.h"
#include "lib/xml/element.h"

namespace systole::crmd::lvs_command {

/// A primitive of the agent ocf:systole:lvs.
struct Resource {
  std::string id;
  /// Its own parameters, then those of its template, group and clone. Rules are not evaluated.
  lvs::Parameters parameters;
};

/// The resources of a <configuration>, in document order.
std::vector<Resource> find_resources(xml::Element configuration);

/// lvs::read_config() with the resource's name in the error.
base::Result<lvs::Config> config_of(const Resource& resource);

enum class Direction { kDrain, kRestore };

/// Adds `server` to the parameter `drained` of a resource, or removes it, and returns whether that
/// was necessary. A change that somebody else makes to the list at the same time is not lost.
base::Result<bool> update_drained(client::CibClient& cib, const std::string& resource,
                                  const ipvs::Endpoint& server, Direction direction);

}  // namespace systole::crmd::lvs_command
