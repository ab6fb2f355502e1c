#include "crmd/dashboard/router.h"

#include <strings.h>

#include <string_view>

#include "crmd/dashboard/credentials.h"
#include "lib/base/strings.h"

namespace systole::crmd::dashboard {
namespace {

constexpr std::string_view kBearer = "Bearer ";

Response token_form(bool was_wrong) {
  return {.status = 401,
          .content_type = "text/html; charset=utf-8",
          .body = base::cat(R"(<!DOCTYPE html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Systole</title>
<link rel="stylesheet" href="style.css">
<script src="theme.js"></script>
<main id="token-page"><form class="card" action="./">
<h1>Systole</h1>
)",
                            was_wrong ? R"(<p role="alert"><b>The token is wrong.</b></p>)" : "",
                            R"(
<label>Token <input id="token" name="token" type="password" required autofocus></label>
<button>Open the dashboard</button>
<p class="muted">The token is in the URL that <code>systole dashboard</code> prints. The service
keeps it in <code>/var/lib/systole-dashboard/token</code>.</p>
</form></main>
</html>
)")};
}

Response unauthorized(const Request& request) {
  const bool is_browser =
      request.path == "/" && request.accept.find("text/html") != std::string::npos;
  Response response =
      is_browser ? token_form(request.query.contains("token"))
                 : error_response(
                       401,
                       "the token is missing or wrong; open the URL that systole dashboard printed "
                       "(/?token=TOKEN), or send the header 'Authorization: Bearer TOKEN'");
  response.headers.emplace_back("WWW-Authenticate", "Bearer");
  return response;
}

}  // namespace

Response Router::answer(const Request& request) const {
  if (const auto token = request.query.find("token");
      request.path == "/" && token != request.query.end()) {
    return token_matches(access_.token, base::trim(token->second)) ? log_in()
                                                                   : unauthorized(request);
  }
  // The form for the token needs the two files, which say nothing about the cluster.
  const bool is_public = request.path == "/style.css" || request.path == "/theme.js" ||
                         (access_.public_metrics && request.path == "/metrics");
  return is_public || is_authorized(request) ? route(request) : unauthorized(request);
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

/// The redirection takes the token out of the address bar. Neither it nor the cookie names a path,
/// so both work below the prefix of a proxy. With SameSite=Strict, a browser that came from another
/// site would withhold the cookie after the redirection; Lax is safe, as the token only reads.
Response Router::log_in() const {
  const std::string cookie = base::cat(access_.cookie_name, "=", access_.token,
                                       "; HttpOnly; SameSite=Lax", access_.tls ? "; Secure" : "");
  return {.status = 303,
          .content_type = "text/plain",
          .headers = {{"Set-Cookie", cookie}, {"Location", "./"}}};
}

Response Router::route(const Request& request) const {
  if (auto response = api_(request)) return *std::move(response);
  if (const auto asset = assets_.find(request.path); asset != assets_.end()) return asset->second;
  return error_response(404, base::cat("there is nothing at ", request.path));
}

}  // namespace systole::crmd::dashboard
