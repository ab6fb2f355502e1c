#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "crmd/dashboard/actions/login.h"
#include "crmd/dashboard/actions/throttle.h"
#include "crmd/dashboard/http.h"

namespace systole::crmd::dashboard {

/// The routes below /api/v1/actions/; see doc/api/http.md. Thread-safe.
class ActionApi {
 public:
  struct Settings {
    std::optional<BrokerLink> broker;  ///< nothing if actions are off
    std::chrono::seconds login_time{};
    /// Why the cluster must not be changed from this node now; empty if it may.
    std::function<std::string()> obstacle;
  };

  explicit ActionApi(Settings settings) : settings_(std::move(settings)) {}

  /// Nothing for another path.
  std::optional<Response> answer(const Request& request);
  /// Ends the streams of progress. The actions go on.
  void close() { is_closed_ = true; }

 private:
  Response post(const Request& request, std::string_view route, const BrokerLink& broker);
  Response log_in(const Request& request, const BrokerLink& broker);
  Response run(const std::shared_ptr<Login>& login, const Action& action);
  std::shared_ptr<Login> find_login(const std::string& key);
  void forget(const std::string& key);

  Settings settings_;
  std::atomic<bool> is_closed_ = false;
  std::mutex mutex_;
  Throttle throttle_;
  std::map<std::string, std::shared_ptr<Login>> logins_;  ///< by their secret keys
};

/// Whether a browser has sent the request for a page of another origin.
bool is_cross_origin(const Request& request);

}  // namespace systole::crmd::dashboard
