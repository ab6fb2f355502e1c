#pragma once

#include <cstdint>
#include <string_view>

namespace systole::model {

/// What a resource can damage if it keeps running on a node that the cluster has given up.
/// Addresses, mounts, mirrors and exports are judged by their AgentRole instead.
enum class AgentHazard : std::uint8_t {
  kUnknown,  ///< also an agent that can run anything, such as a container
  kNone,     ///< it only reports, or changes only the network settings of its own node
  kProgram,  ///< it writes where its settings tell it to
  kGuest,
  kStorage,  ///< it manages, exports or locks disks
  kReplica,  ///< it replicates its data by itself
};

/// Of Debian's agents, only those for containers, arbitrary commands, interfaces and the addresses
/// of a cloud are unknown. A unit or an init script is a program, unless the table lists it.
AgentHazard hazard_of(std::string_view standard, std::string_view provider, std::string_view type);

}  // namespace systole::model
