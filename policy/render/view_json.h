#pragma once

#include <string>

#include "policy/view/view.h"

namespace systole::policy::render {

/// The view as schemas/api/status-1.schema.json describes it, with a final newline. The result is
/// always valid UTF-8: invalid bytes in the view's text become U+FFFD.
std::string view_json(const view::View& view);

}  // namespace systole::policy::render
