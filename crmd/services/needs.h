#pragma once

#include <string>

#include "crmd/services/members.h"

/// `service add --needs`: a clone of ocf:systole:reach, and a constraint on its node attribute.
namespace systole::crmd::services {

/// The primitive of the clone. Errors: kUsage.
base::Result<Member> plan_needs(const std::string& service, const ServiceOptions& options);

/// Adds the constraints and the stickiness to the first member of `group`.
void prefer_reaching_nodes(xml::Element configuration, xml::Element group);

/// Removes them, because another member may become the first. False if the group has none.
bool forget_reaching_nodes(xml::Element configuration, xml::Element group);

}  // namespace systole::crmd::services
