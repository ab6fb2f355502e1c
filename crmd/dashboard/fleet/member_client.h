#pragma once

#include <curl/curl.h>

#include <memory>
#include <stop_token>
#include <string>

#include "crmd/dashboard/fleet/fleet_file.h"
#include "lib/process/unique_fd.h"

namespace systole::crmd::dashboard {

/// Asks one dashboard, and keeps the connection for the next question. For one thread at a time.
class MemberClient {
 public:
  explicit MemberClient(Endpoint endpoint) : endpoint_(std::move(endpoint)) {}

  /// The body of the answer for a path below /api/v1/. It gives up after ten seconds, and within a
  /// second of `stop`.
  base::Result<std::string> get(const std::string& path, std::stop_token stop);

 private:
  base::Result<void> prepare();

  Endpoint endpoint_;
  process::UniqueFd certificates_;
  std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> handle_{nullptr, curl_easy_cleanup};
};

}  // namespace systole::crmd::dashboard
