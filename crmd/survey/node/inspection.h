#pragma once

#include <cstdint>

#include "crmd/survey/core/memory.h"
#include "crmd/survey/node/survey.h"

/// The two sides of the comparison, for the daemon and for the commands.
namespace systole::observer {

enum class Caller : std::uint8_t {
  kDaemon,
  kCommand,  ///< it may ask about a service that does not run
};

/// What this node prints for a verb of request.h. It reads the daemon's memory, but never writes
/// it. `address` is the node's own, or empty if that is unknown.
base::Result<std::string> answer(std::string_view verb, std::string_view input,
                                 const std::string& address);

/// Whether it has units or agents, whose processes use the files and accounts of the node.
bool has_watched_members(const Service& service);

/// What the service needs on this node. Adds the open files to `memory`, and removes those that
/// are gone.
Profile describe_service(Survey& survey, const Service& service, Caller caller, Memory& memory);

/// Appends the rows that follow kSettingsHeading. The service need not run.
void append_settings(Survey& survey, const Service& service, Memory& memory, std::string& rows);

/// The serving node's entry in a report.
inline model::ServiceReadiness own_readiness(const Profile& profile) {
  const std::string& gap = profile.needs.gap;
  return {profile.service, profile.node, gap.empty(), profile.findings, 0, gap};
}

/// Compares this node with the serving one, and remembers the files that the service reads there.
model::ServiceReadiness judge_standby(Survey& survey, const Service& service,
                                      const Profile& profile, Memory& memory);

/// Removes the files that are missing here, and those of former members.
void forget_obsolete(Survey& survey, const Service& service, Usage& usage);

/// A finding if the cluster's daemons cannot write their state. Corosync exits at the next change
/// of the membership then.
model::ReadinessFindings probe_system_disk(const std::string& node);

}  // namespace systole::observer
