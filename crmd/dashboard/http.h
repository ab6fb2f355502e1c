#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace systole::crmd::dashboard {

/// A GET or HEAD request. All text is percent-decoded, and may contain any byte.
struct Request {
  std::string path;
  std::map<std::string, std::string> query{};
  std::map<std::string, std::string> cookies{};
  std::string authorization{};
  std::string accept{};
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

}  // namespace systole::crmd::dashboard
