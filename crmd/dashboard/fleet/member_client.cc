#include "crmd/dashboard/fleet/member_client.h"

#include <array>

#include "crmd/dashboard/fleet/summary.h"
#include "lib/base/strings.h"
#include "lib/process/spawn.h"

namespace systole::crmd::dashboard {
namespace {

constexpr long kConnectSeconds = 4;
constexpr long kAnswerSeconds = 10;
constexpr std::size_t kLargestAnswer = std::size_t{32} << 20;

std::size_t append_piece(const char* piece, std::size_t /*unit*/, std::size_t size, void* context) {
  auto& body = *static_cast<std::string*>(context);
  if (body.size() + size > kLargestAnswer) return 0;
  body.append(piece, size);
  return size;
}

int is_stopped(void* context, curl_off_t /*expected*/, curl_off_t /*received*/,
               curl_off_t /*to_send*/, curl_off_t /*sent*/) {
  return static_cast<const std::stop_token*>(context)->stop_requested() ? 1 : 0;
}

}  // namespace

base::Result<void> MemberClient::prepare() {
  if (!endpoint_.certificates.empty()) {
    // With GnuTLS, libcurl takes certificates only from a path, and we may no longer read theirs.
    auto file = process::open_input(endpoint_.certificates);
    if (!file) return file.error();
    certificates_ = *std::move(file);
  }
  handle_.reset(curl_easy_init());
  CURL* handle = handle_.get();
  if (handle == nullptr) return {base::Errc::kInternal, "cannot start libcurl"};
  if (certificates_) {
    curl_easy_setopt(handle, CURLOPT_CAINFO,
                     base::cat("/proc/self/fd/", certificates_.get()).c_str());
    curl_easy_setopt(handle, CURLOPT_CAPATH, nullptr);
  }
  curl_easy_setopt(handle, CURLOPT_HTTPAUTH, CURLAUTH_BEARER);
  curl_easy_setopt(handle, CURLOPT_XOAUTH2_BEARER, endpoint_.token.c_str());
  // A proxy from the environment would see the token of a plain connection.
  curl_easy_setopt(handle, CURLOPT_PROXY, "");
  curl_easy_setopt(handle, CURLOPT_NOSIGNAL, 1L);
  curl_easy_setopt(handle, CURLOPT_CONNECTTIMEOUT, kConnectSeconds);
  curl_easy_setopt(handle, CURLOPT_TIMEOUT, kAnswerSeconds);
  curl_easy_setopt(handle, CURLOPT_WRITEFUNCTION, append_piece);
  curl_easy_setopt(handle, CURLOPT_XFERINFOFUNCTION, is_stopped);
  curl_easy_setopt(handle, CURLOPT_NOPROGRESS, 0L);
  return {};
}

base::Result<std::string> MemberClient::get(const std::string& path, std::stop_token stop) {
  if (auto ready = handle_ ? base::Result<void>() : prepare(); !ready) return ready.error();
  CURL* handle = handle_.get();
  std::string body;
  std::array<char, CURL_ERROR_SIZE> detail{};
  curl_easy_setopt(handle, CURLOPT_URL, base::cat(endpoint_.url, "api/v1/", path).c_str());
  curl_easy_setopt(handle, CURLOPT_WRITEDATA, &body);
  curl_easy_setopt(handle, CURLOPT_XFERINFODATA, &stop);
  curl_easy_setopt(handle, CURLOPT_ERRORBUFFER, detail.data());
  const CURLcode code = curl_easy_perform(handle);
  curl_easy_setopt(handle, CURLOPT_ERRORBUFFER, nullptr);
  if (code == CURLE_OPERATION_TIMEDOUT) return {base::Errc::kTimeout, "it does not answer"};
  if (code == CURLE_COULDNT_CONNECT) return {base::Errc::kNotConnected, "cannot connect"};
  if (code == CURLE_WRITE_ERROR) return {base::Errc::kTooLarge, "its answer is too large"};
  if (code == CURLE_PEER_FAILED_VERIFICATION) {
    return {base::Errc::kPermission,
            "its certificate is not trusted, has expired, or is for another name"};
  }
  if (code != CURLE_OK) {
    return {base::Errc::kIo, detail.front() != 0 ? detail.data() : curl_easy_strerror(code)};
  }
  long status = 0;
  curl_easy_getinfo(handle, CURLINFO_RESPONSE_CODE, &status);
  if (status == 200) return body;
  if (status == 401) return {base::Errc::kPermission, "it refuses the token"};
  const std::string reason = error_in(body);
  return {base::Errc::kProtocol, reason.empty() ? base::cat("HTTP status ", status) : reason};
}

}  // namespace systole::crmd::dashboard
