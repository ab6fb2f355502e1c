#pragma once

#include "crmd/admin/services/node_work.h"

namespace systole::crmd::services {

/// Compares the nodes for each service with a program among the candidates. The source is the node
/// that runs the application. A finding is a warning, unless Work::origins requires its subject.
/// With `may_copy`, the standbys get the settings of new programs; see settings_copy.h.
void review_standbys(const Takeover& takeover, bool may_copy);

}  // namespace systole::crmd::services
