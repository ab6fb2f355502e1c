#pragma once

#include "crmd/admin/services/service.h"

/// The members of --optional-agent, whose failures stop no other member (decision 0076).
namespace systole::crmd::services {

bool is_optional(const Member& member);

/// Sets or removes the meta attributes. The caller puts an optional member last in its group.
void set_optional(Member& member, bool is_wanted);

/// Makes the operations of the primitive match is_optional().
void write_optional_operations(xml::Element primitive, const Member& member);

}  // namespace systole::crmd::services
