#include "crmd/dashboard/router.h"

#include <strings.h>

#include <string_view>

#include "crmd/dashboard/credentials.h"
#include "crmd/dashboard/queries.h"
#include "lib/base/strings.h"

namespace systole::crmd::dashboard {
namespace {

constexpr std::string_view kBearer = "Bearer ";
constexpr std::string_view kExplainPath = "/api/v1/explain/";

Response unauthorized() {
  Response response =
      error_response(401,
                     "the token is missing or wrong; open the URL that systole dashboard printed "
                     "(/?token=TOKEN), or send the header 'Authorization: Bearer TOKEN'");
  response.headers.emplace_back("WWW-Authenticate", "Bearer");
  return response;
}

}  // namespace

Response Router::answer(const Request& request) {
  if (const auto token = request.query.find("token");
      request.path == "/" && token != request.query.end()) {
    return log_in(token->second);
  }
  const bool is_public = access_.public_metrics && request.path == "/metrics";
  return is_public || is_authorized(request) ? route(request) : unauthorized();
}

bool Router::is_authorized(const Request& request) const {
  const std::string& header = request.authorization;
  if (strncasecmp(header.c_str(), kBearer.data(), kBearer.size()) == 0) {
    return token_matches(access_.token,
                         base::trim(std::string_view(header).substr(kBearer.size())));
  }
  const auto cookie = request.cookies.find(access_.cookie_name);
  return cookie != request.cookies.end() && token_matches(access_.token, cookie->second);
}

/// The redirection takes the token out of the address bar.
Response Router::log_in(const std::string& token) const {
  if (!token_matches(access_.token, token)) return unauthorized();
  const std::string cookie =
      base::cat(access_.cookie_name, "=", access_.token, "; Path=/; HttpOnly; SameSite=Strict",
                access_.tls ? "; Secure" : "");
  return {.status = 303,
          .content_type = "text/plain",
          .headers = {{"Set-Cookie", cookie}, {"Location", "/"}}};
}

Response Router::route(const Request& request) {
  const std::string& path = request.path;
  if (path == "/metrics") return scrape_();
  if (path == "/api/v1/what-if") return what_if_();
  if (path == "/api/v1/history") return answer_history(request);
  if (path == "/api/v1/events") {
    return {.content_type = "text/event-stream",
            .headers = {{"X-Accel-Buffering", "no"}},
            .stream = hub_.subscribe(request.query.contains("what-if"))};
  }
  if (path == "/api/v1/status" || path.starts_with(kExplainPath)) {
    const SharedState state = hub_.current();
    if (!state) return error_response(503, state.error().message);
    if (!path.starts_with(kExplainPath)) return {.body = (*state)->status_json};
    const std::lock_guard lock(planning_);
    return answer_explain(request, path.substr(kExplainPath.size()), **state);
  }
  if (const auto asset = assets_.find(path); asset != assets_.end()) return asset->second;
  return error_response(404, base::cat("there is nothing at ", path));
}

}  // namespace systole::crmd::dashboard
