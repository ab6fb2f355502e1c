#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "crmd/core/replication/replica.h"
#include "lib/history/event.h"

/// Where resources are active, as the status section shows it. This is for the history alone: it
/// reads the newest result of each resource and no configuration, so no decision may depend on it.
namespace systole::crmd {

history::Presence presence_of(const Replica& replica, std::string_view node_id,
                              std::string_view resource);

/// The resources that are active on a node at a change of that kind, without fence devices.
std::vector<history::HostedResource> hosted_resources(const Replica& replica,
                                                      std::string_view node_id,
                                                      history::NodeChange::Kind kind);

/// Its instances include those on the remote nodes whose connections the members hold.
history::RollCall roll_call(const Replica& replica, const std::vector<NodeNumber>& members);

}  // namespace systole::crmd
