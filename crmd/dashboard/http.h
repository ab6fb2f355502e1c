#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace systole::crmd::dashboard {

/// Only the paths below this one take POST.
inline constexpr std::string_view kActionsPath = "/api/v1/actions/";

/// A GET, HEAD or POST request. All text is percent-decoded, and may contain any byte.
struct Request {
  std::string path;
  std::map<std::string, std::string> query{};
  std::map<std::string, std::string> cookies{};
  std::string authorization{};
  std::string accept{};
  bool is_post = false;
  std::string body{};
  std::string content_type{};
  std::string login{};  ///< the header Systole-Login
  std::string host{};
  std::string origin{};
  std::string fetch_site{};  ///< the header Sec-Fetch-Site
};

/// Blocks until the next piece of an endless response is ready. Returns nothing at the end.
using Stream = std::function<std::optional<std::string>()>;

struct Response {
  unsigned status = 200;
  std::string content_type = "application/json";
  std::string body{};
  std::vector<std::pair<std::string, std::string>> headers{};
  Stream stream{};  ///< if set, it replaces `body`
};

/// {"error": message} on one line. Invalid UTF-8 becomes U+FFFD.
std::string error_json(const std::string& message);

Response error_response(unsigned status, const std::string& message);

/// The status 405. `allowed` lists the methods that the path takes.
Response wrong_method(const std::string& allowed);

}  // namespace systole::crmd::dashboard
