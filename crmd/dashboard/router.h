#pragma once

#include <functional>
#include <mutex>
#include <string>

#include "crmd/dashboard/assets.h"
#include "crmd/dashboard/event_hub.h"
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
  using Scraper = std::function<Response()>;

  Router(Access access, Assets assets, EventHub& hub, Scraper scrape, Scraper what_if)
      : access_(std::move(access)),
        assets_(std::move(assets)),
        hub_(hub),
        scrape_(std::move(scrape)),
        what_if_(std::move(what_if)) {}

  Response answer(const Request& request);

 private:
  bool is_authorized(const Request& request) const;
  Response log_in() const;
  Response route(const Request& request);

  Access access_;
  Assets assets_;
  EventHub& hub_;
  Scraper scrape_;
  Scraper what_if_;
  /// Clients get one core and the memory of one plan, however many of them ask.
  std::mutex planning_;
};

}  // namespace systole::crmd::dashboard
