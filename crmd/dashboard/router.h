#pragma once

#include <functional>
#include <optional>
#include <string>

#include "crmd/dashboard/assets.h"
#include "crmd/dashboard/http.h"

namespace systole::crmd::dashboard {

struct Access {
  std::string token;
  std::string cookie_name;
  bool tls = false;
  bool public_metrics = false;
};

/// Checks the token of a request, and answers it. Thread-safe.
class Router {
 public:
  /// Returns nothing for a path that it does not have.
  using Api = std::function<std::optional<Response>(const Request&)>;

  Router(Access access, Assets assets, Api api)
      : access_(std::move(access)), assets_(std::move(assets)), api_(std::move(api)) {}

  Response answer(const Request& request) const;

 private:
  bool is_authorized(const Request& request) const;
  Response log_in() const;
  Response route(const Request& request) const;

  Access access_;
  Assets assets_;
  Api api_;
};

}  // namespace systole::crmd::dashboard
