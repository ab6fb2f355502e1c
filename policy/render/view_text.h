#pragma once

#include <string>

#include "lib/cli/terminal.h"
#include "policy/view/view.h"

namespace systole::policy::render {

/// The text of `systole status`: problems, next actions, then tables of resources and nodes. Times
/// are local. Control characters from the CIB are escaped, so they cannot affect a terminal.
std::string view_text(const view::View& view, const cli::Terminal& terminal = {});

/// Only the table of the services.
std::string services_text(const view::View& view, const cli::Terminal& terminal);

}  // namespace systole::policy::render
