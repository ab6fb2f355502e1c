#pragma once

#include "lib/base/result.h"

namespace systole::mirror {

/// Gives each running mirror its private configuration, without touching DRBD.
///
/// Up to release 0.6, a mirror inherited the section `common` of DRBD's configuration. The first
/// call on a machine copies those settings into the resource files, because the nodes would refuse
/// to connect if only one of them lost a setting such as `after-sb-2pri`.
base::Result<void> adopt_mirrors();

}  // namespace systole::mirror
