#include "crmd/cli/import/report_json.h"

#include <nlohmann/json.hpp>

namespace systole::crmd::import_command {

std::string report_json(const importer::Report& report, const std::vector<std::string>& written) {
  using Json = nlohmann::ordered_json;
  Json directives = Json::array();
  for (const importer::ReportEntry& entry : report.entries) {
    directives.push_back({{"file", entry.file},
                          {"line", entry.line},
                          {"directive", entry.directive},
                          {"outcome", importer::to_string(entry.outcome)},
                          {"reason", entry.reason}});
  }
  const Json document = {{"version", 1},
                         {"directives", directives},
                         {"remaining_work", report.remaining_work},
                         {"files", written}};
  return document.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

}  // namespace systole::crmd::import_command
