#pragma once

#include <chrono>

#include "crmd/tools/monitor/options.h"
#include "crmd/tools/monitor/view.h"
#include "lib/base/result.h"

namespace systole::crmd::monitor {

/// How long a page waits for what this node's daemons know.
inline constexpr std::chrono::seconds kPatience{5};

/// The error of a fencer that said nothing for so long.
base::Error no_fencer();

/// Asks this node's supervisor alone; false when it does not answer.
bool add_supervisor(View& view);

/// Asks this node's supervisor and fencer for what is not in the CIB, and adds it to `view`. A
/// fencer that does not answer is a remark on the page, not an error.
void add_live_sources(View& view);

/// Asks the controller for the name of this node. The view stays as it is without an answer.
void add_local_node(View& view);

}  // namespace systole::crmd::monitor
