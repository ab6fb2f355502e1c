#pragma once

#include "crmd/services/members.h"

/// The group of a service in a configuration.
namespace systole::crmd::services {

/// Adds the group and its companions, unless they are there with these members. Errors: kExists if
/// the id is in use otherwise, or if another resource has one of the addresses, folders or units.
base::Result<void> put_service(xml::Element configuration, const std::string& service,
                               const std::vector<Member>& members);

/// Removes the members with these ids, addresses or units, and inserts each added one where `add`
/// would have put it. A member that is there already stays as it is.
base::Result<void> change_members(xml::Element configuration, xml::Element group,
                                  const std::vector<std::string>& removed,
                                  const std::vector<Member>& added);

/// kExists if a resource other than `except` already manages the member's unit, address or folder.
base::Result<void> check_unclaimed(xml::Element configuration, const Member& member,
                                   xml::Element except = {});

/// The id, the agent and the parameters that no rule governs.
Member member_of(xml::Element primitive);

bool is_stateless(xml::Element group);

}  // namespace systole::crmd::services
