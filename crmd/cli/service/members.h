#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "crmd/cli/plan/editing.h"

/// The group that `systole service add` makes of its options.
namespace systole::crmd::service_command {

/// The values of the options, as they were typed.
struct ServiceOptions {
  std::vector<std::string> mounts{};
  std::vector<std::string> addresses{};
  std::vector<std::string> agents{};
  std::vector<std::string> units{};
  bool stateless = false;
  std::vector<std::string> checks{};
  std::vector<std::string> needs{};
};

struct Member {
  enum class Kind : std::uint8_t {
    kSupport,  ///< a mount or an address
    kProgram,  ///< an agent or a unit
    kCheck,    ///< its failure restarts the programs
    kNeeds,    ///< runs on all nodes, outside the group
  };
  std::string id;
  ocf::AgentName agent;
  plan_command::Parameters parameters{};
  ocf::Metadata metadata{};  ///< for the caller to fill in
  bool stateless = false;
  Kind kind = Kind::kSupport;
};

/// In the order in which they start. Errors: kUsage.
base::Result<std::vector<Member>> plan_members(const std::string& service,
                                               const ServiceOptions& options);

/// Refuses parameters that the agent does not have, and missing ones that it requires.
base::Result<void> check_parameters(const Member& member);

/// Adds the group, unless it is there with these members. Errors: kExists if the id is in use
/// otherwise, or if another resource has one of the addresses, folders or units.
base::Result<void> put_service(xml::Element configuration, const std::string& service,
                               const std::vector<Member>& members);

/// kExists if a resource already manages the member's unit, address or folder.
base::Result<void> check_unclaimed(xml::Element configuration, const Member& member);

}  // namespace systole::crmd::service_command
