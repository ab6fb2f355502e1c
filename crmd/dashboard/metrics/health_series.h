#pragma once

#include <string>

#include "policy/view/view.h"

namespace systole::crmd::dashboard {

/// Appends the systole_* series that describe the present state of the cluster.
void append_health_series(std::string& out, const policy::view::View& view);

}  // namespace systole::crmd::dashboard
