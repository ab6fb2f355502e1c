#include "crmd/dashboard/http.h"

#include "lib/cli/json.h"

namespace systole::crmd::dashboard {

std::string error_json(const std::string& message) {
  const cli::Json document = {{"error", message}};
  return document.dump(-1, ' ', false, cli::Json::error_handler_t::replace);
}

Response error_response(unsigned status, const std::string& message) {
  return {.status = status, .body = error_json(message) + "\n"};
}

Response wrong_method(const std::string& allowed) {
  Response response = error_response(405, "this path takes only " + allowed);
  response.headers.emplace_back("Allow", allowed);
  return response;
}

}  // namespace systole::crmd::dashboard
