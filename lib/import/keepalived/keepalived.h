#pragma once

#include <vector>

#include "lib/import/conversion.h"

namespace systole::importer {

/// Converts the keepalived.conf of all nodes. There is one source for each node of the options, or
/// one source that all nodes share. Each VRRP instance or sync group becomes a group, and each
/// virtual server and tracked object a clone.
void convert_keepalived(Conversion& conversion, const std::vector<Source>& sources);

}  // namespace systole::importer
