#pragma once

#include <string>

#include "crmd/admin/change/preview.h"
#include "lib/cli/json.h"
#include "lib/cli/terminal.h"

namespace systole::crmd::change {

/// The preview for people: interruptions first, then other actions, then the configuration diff.
std::string preview_text(const Preview& preview, const cli::Terminal& terminal);

/// The preview as one object of schemas/api/plan-1.schema.json.
cli::Json preview_json(const Preview& preview);

}  // namespace systole::crmd::change
