#pragma once

#include <string>
#include <vector>

#include "lib/import/report.h"

namespace systole::crmd::import_command {

/// The report and the paths of the `written` files, as schemas/api/import-1.schema.json describes.
std::string report_json(const importer::Report& report, const std::vector<std::string>& written);

}  // namespace systole::crmd::import_command
