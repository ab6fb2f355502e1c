#include "crmd/dashboard/http.h"

#include "lib/cli/element.h"

namespace systole::crmd::dashboard {

Response error_response(unsigned status, const std::string& message) {
  cli::Element error("error");
  error.set_number("status", status).set("message", message);
  return {.status = status, .body = error.to_json()};
}

}  // namespace systole::crmd::dashboard
