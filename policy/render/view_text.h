#pragma once

#include <string>

#include "policy/view/view.h"

namespace systole::policy::render {

/// The text of `systole status`: problems, next actions, then tables of resources and nodes. Times
/// are local. Control characters from the CIB are replaced, so they cannot affect a terminal.
std::string view_text(const view::View& view);

}  // namespace systole::policy::render
