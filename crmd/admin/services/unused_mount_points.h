#pragma once

#include "crmd/admin/services/edit_review.h"

namespace systole::crmd::services {

/// Unlocks the mount points of mirrors that `before` has, and the present configuration lacks. A
/// node that cannot be reached keeps them until `mirror delete`.
void release_unused_mount_points(const facts::Source& source, xml::Element before,
                                 EditReview& review);

}  // namespace systole::crmd::services
