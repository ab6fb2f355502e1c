#pragma once

#include <string>

#include "crmd/cli/plan/preview.h"
#include "lib/history/json_writer.h"

namespace systole::crmd::plan_command {

/// The preview for people: interruptions first, then other actions, then the configuration diff.
std::string preview_text(const Preview& preview);

/// Writes the preview as one object of schemas/api/plan-1.schema.json.
void write_preview(history::JsonWriter& json, const Preview& preview);

}  // namespace systole::crmd::plan_command
