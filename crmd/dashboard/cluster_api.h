#pragma once

#include <functional>
#include <mutex>
#include <optional>

#include "crmd/dashboard/event_hub.h"
#include "crmd/dashboard/http.h"

namespace systole::crmd::dashboard {

/// The routes that read one cluster. Thread-safe.
class ClusterApi {
 public:
  using Scraper = std::function<Response()>;

  ClusterApi(EventHub& hub, Scraper scrape, Scraper what_if)
      : hub_(hub), scrape_(std::move(scrape)), what_if_(std::move(what_if)) {}

  /// Nothing for another path.
  std::optional<Response> answer(const Request& request);

 private:
  /// The status, or an explanation, of now or of the time in the parameter `at`.
  Response answer_from_state(Request request);

  EventHub& hub_;
  Scraper scrape_;
  Scraper what_if_;
  /// Clients get one core and the memory of one plan, however many of them ask.
  std::mutex planning_;
};

}  // namespace systole::crmd::dashboard
