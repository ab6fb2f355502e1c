#pragma once

#include <cstdint>
#include <string_view>

namespace systole::model {

enum class AgentRole : std::uint8_t {
  kProgram,  ///< it serves clients; also every agent that the table does not know
  kMount,
  kVolume,  ///< a block device below a mount
  kMirror,
  kMirrorState,  ///< reports on a mirror of release 0.4
  kAddress,
  kExport,  ///< the NFS server
  kDirector,
  kCheck,  ///< tests the members before it
  kReach,  ///< tests whether the node reaches other hosts
  kFenceDevice,
};

/// What Systole knows about an agent. Other code asks for this, and compares no names of agents.
struct AgentTraits {
  AgentRole role = AgentRole::kProgram;
  /// The parameter that says what a resource manages, such as its address or its directory. It is
  /// empty if there is none, as for a mount unit.
  std::string_view identity{};
  /// Two active copies can corrupt data, so a resource with this agent is never stateless.
  bool shares_data = false;
  /// A clone of the agent belongs to the service whose name and this suffix make the clone's id.
  std::string_view companion_suffix{};
  bool is_native = false;  ///< one of ocf:systole

  bool is(AgentRole other) const { return role == other; }
  /// A mount with the parameters `device` and `directory`, unlike a mount unit.
  bool is_mount_agent() const { return role == AgentRole::kMount && !identity.empty(); }
};

AgentTraits traits_of(std::string_view standard, std::string_view provider, std::string_view type);

/// For an agent that is written as "ocf:heartbeat:IPaddr2" or "systemd:nginx".
AgentTraits traits_of_name(std::string_view name);

template <typename Agent>
AgentTraits traits_of(const Agent& agent) {
  return traits_of(agent.standard, agent.provider, agent.type);
}

}  // namespace systole::model
