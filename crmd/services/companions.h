#pragma once

#include "crmd/services/members.h"

/// The clones that belong to a service but run outside its group: the probe of --needs, the mirror,
/// and the directors. Their ids follow from its name.
namespace systole::crmd::services {

/// The id of the DRBD primitive.
std::string drbd_id(const std::string& service);

/// The primitive of the mirror; for one of release 0.4, also the one that reports its state.
std::vector<Member> plan_mirror(const std::string& service, const MirroredMount& mirror);

/// The clones that a service has.
std::vector<xml::Element> find_companions(xml::Element configuration, const std::string& service);

/// Adds an empty clone for `member` with its constraints, and returns it. `group` has its members.
/// Errors: kExists.
base::Result<xml::Element> put_companion(xml::Element configuration, xml::Element group,
                                         const Member& member);

/// Adds the operations that only a promotable resource has.
void add_promotion_operations(xml::Element configuration, xml::Element primitive);

}  // namespace systole::crmd::services
