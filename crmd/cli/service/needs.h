#pragma once

#include <string>

#include "crmd/cli/service/members.h"

/// `service add --needs`: a clone of ocf:systole:reach, and a constraint on its node attribute.
namespace systole::crmd::service_command {

/// The primitive of the clone. Errors: kUsage.
base::Result<Member> plan_needs(const std::string& service, const ServiceOptions& options);

/// The clone that belongs to a service, or a null element.
xml::Element find_needs(xml::Element configuration, const std::string& service);

/// Adds the constraint and an empty clone for `group`, which has its members. Returns the clone.
/// Errors: kExists.
base::Result<xml::Element> put_needs(xml::Element configuration, xml::Element group);

}  // namespace systole::crmd::service_command
