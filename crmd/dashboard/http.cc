#include "crmd/dashboard/http.h"

#include <nlohmann/json.hpp>

namespace systole::crmd::dashboard {

std::string error_json(const std::string& message) {
  const nlohmann::json document = {{"error", message}};
  return document.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

Response error_response(unsigned status, const std::string& message) {
  return {.status = status, .body = error_json(message) + "\n"};
}

}  // namespace systole::crmd::dashboard
