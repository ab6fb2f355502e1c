#pragma once

#include "crmd/cli/explain/explain_text.h"
#include "lib/cli/element.h"

namespace systole::policy {

/// Puts an explanation below `parent`, for XML and JSON. Scores are numbers; 1000000 is INFINITY.
void add_explanation(const ExplainView& view, cli::Element& parent);

}  // namespace systole::policy
