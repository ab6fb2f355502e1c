#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "lib/ocf/agent.h"

namespace systole::crmd::machines {

/// With this parameter, an OCF agent runs a probe instead of validate-all.
inline constexpr std::string_view kProbeParameter = "CRM_meta_systole_probe";

/// A resource as one node would run it.
struct AgentRequest {
  ocf::AgentName agent;
  std::string resource;
  std::map<std::string, std::string, std::less<>> parameters{};
};

struct AgentReport {
  enum class State : std::uint8_t {
    kReady,
    kMissing,     ///< the agent, the unit or the unit's program is not installed
    kIncomplete,  ///< the agent says that something that it needs is not installed
    kInvalid,
    kProbeFails,  ///< the cluster would take the resource for failed, and stop it
  };
  State state = State::kReady;
  std::string reason{};     ///< without secrets
  std::string program{};    ///< the file of the agent or the unit
  bool is_enabled = false;  ///< a unit that starts at boot
  bool is_active = false;   ///< a unit that runs
};

/// Looks whether this machine has the agent or unit, and lets an OCF agent validate the resource.
AgentReport check_agent(const AgentRequest& request);

}  // namespace systole::crmd::machines
