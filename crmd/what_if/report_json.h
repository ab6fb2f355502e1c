#pragma once

#include <string>

#include "crmd/what_if/report.h"

namespace systole::crmd::what_if {

/// The document that schemas/api/what-if-1.schema.json describes, with a final newline.
std::string report_json(const Report& report);

}  // namespace systole::crmd::what_if
