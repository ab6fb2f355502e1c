#include "agents/native/lvs/checks/http_probe.h"

#include <curl/curl.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "lib/base/strings.h"

namespace systole::lvs {
namespace {

std::string url_host(const netlink::IpAddress& address) {
  return address.is_ipv6() ? base::cat("[", address.text(), "]") : address.text();
}

class HttpProbe final : public Probe {
 public:
  HttpProbe(CURLM* multi, const Check& check, Done done)
      : multi_(multi), check_(check), done_(std::move(done)), easy_(curl_easy_init()) {}

  ~HttpProbe() override {
    if (easy_ != nullptr) curl_multi_remove_handle(multi_, easy_);
    curl_easy_cleanup(easy_);
    curl_slist_free_all(connect_to_);
  }

  bool begin() {
    const std::string address = url_host(check_.target.address);
    // The URL has check_host, for the Host header and for TLS. The name is never resolved.
    connect_to_ =
        curl_slist_append(nullptr, base::cat("::", address, ":", check_.target.port).c_str());
    if (easy_ == nullptr || connect_to_ == nullptr) return false;
    const std::string url = base::cat(check_.kind == CheckKind::kHttps ? "https://" : "http://",
                                      check_.host.empty() ? address : check_.host, ":",
                                      check_.target.port, check_.path);
    if (curl_easy_setopt(easy_, CURLOPT_URL, url.c_str()) != CURLE_OK) return false;
    curl_easy_setopt(easy_, CURLOPT_CONNECT_TO, connect_to_);
    curl_easy_setopt(easy_, CURLOPT_PATH_AS_IS, 1L);
    curl_easy_setopt(easy_, CURLOPT_PROXY, "");
    curl_easy_setopt(easy_, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(easy_, CURLOPT_FRESH_CONNECT, 1L);
    curl_easy_setopt(easy_, CURLOPT_FORBID_REUSE, 1L);
    curl_easy_setopt(easy_, CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
    curl_easy_setopt(easy_, CURLOPT_NOBODY, check_.head ? 1L : 0L);
    curl_easy_setopt(easy_, CURLOPT_USERAGENT, "systole-lvs");
    curl_easy_setopt(easy_, CURLOPT_PRIVATE, this);
    curl_easy_setopt(easy_, CURLOPT_WRITEFUNCTION, &HttpProbe::on_body);
    curl_easy_setopt(easy_, CURLOPT_WRITEDATA, this);
    curl_easy_setopt(easy_, CURLOPT_OPENSOCKETFUNCTION, &HttpProbe::open_socket);
    curl_easy_setopt(easy_, CURLOPT_OPENSOCKETDATA, this);
    set_tls_options();
    return curl_multi_add_handle(multi_, easy_) == CURLM_OK;
  }

  void finish(CURLcode code) { std::exchange(done_, nullptr)(judge(code)); }

 private:
  void set_tls_options() {
    curl_easy_setopt(easy_, CURLOPT_SSL_VERIFYPEER, check_.verify ? 1L : 0L);
    curl_easy_setopt(easy_, CURLOPT_SSL_VERIFYHOST, check_.verify ? 2L : 0L);
    // A resumed session would hide a certificate that has been replaced or has expired.
    curl_easy_setopt(easy_, CURLOPT_SSL_SESSIONID_CACHE, 0L);
    if (check_.verify && check_.ca_file.empty()) return;
    // libcurl would otherwise read all the system's certificates for each connection.
    curl_easy_setopt(easy_, CURLOPT_CAINFO, check_.verify ? check_.ca_file.c_str() : nullptr);
    curl_easy_setopt(easy_, CURLOPT_CAPATH, static_cast<const char*>(nullptr));
  }

  /// libcurl reports a failure of socket() like a refused connection, without the errno.
  static curl_socket_t open_socket(void* self, curlsocktype /*purpose*/, curl_sockaddr* address) {
    const int fd = socket(address->family, address->socktype | SOCK_CLOEXEC, address->protocol);
    if (fd < 0) static_cast<HttpProbe*>(self)->socket_error_ = errno;
    return fd < 0 ? CURL_SOCKET_BAD : fd;
  }

  static std::size_t on_body(char* data, std::size_t /*one*/, std::size_t size, void* self) {
    std::string& body = static_cast<HttpProbe*>(self)->body_;
    body.append(data, size);
    // Any other count than `size` ends the transfer with CURLE_WRITE_ERROR.
    return body.size() < kLongestAnswer ? size : 0;
  }

  /// Many servers end a body of unstated length by closing the connection without TLS's
  /// close_notify. libcurl calls that an error, although it accepts the same answer without TLS.
  bool is_ended_by_close(CURLcode code) const {
    if (code != CURLE_RECV_ERROR || check_.kind != CheckKind::kHttps) return false;
    long status = 0;
    long error = 0;
    curl_easy_getinfo(easy_, CURLINFO_RESPONSE_CODE, &status);
    curl_easy_getinfo(easy_, CURLINFO_OS_ERRNO, &error);
    const auto has_header = [&](const char* name) {
      curl_header* header = nullptr;
      return curl_easy_header(easy_, name, 0, CURLH_HEADER, -1, &header) == CURLHE_OK;
    };
    return status != 0 && error == 0 && !has_header("Content-Length") &&
           !has_header("Transfer-Encoding");
  }

  Verdict judge(CURLcode code) const {
    if (code == CURLE_OUT_OF_MEMORY || code == CURLE_SSL_CACERT_BADFILE) {
      return {Outcome::kInconclusive, curl_easy_strerror(code)};
    }
    if (code != CURLE_OK && body_.size() < kLongestAnswer && !is_ended_by_close(code)) {
      long error = socket_error_;
      if (error == 0) curl_easy_getinfo(easy_, CURLINFO_OS_ERRNO, &error);
      if (error != 0 && code == CURLE_COULDNT_CONNECT) {
        return verdict_for_error(static_cast<int>(error));
      }
      return {Outcome::kFailed, curl_easy_strerror(code)};
    }
    long status = 0;
    curl_easy_getinfo(easy_, CURLINFO_RESPONSE_CODE, &status);
    const auto contains = [&](auto range) {
      return range.first <= status && status <= range.second;
    };
    if (std::ranges::none_of(check_.statuses, contains)) {
      return {Outcome::kFailed, base::cat("HTTP status ", status)};
    }
    return matches_expectation(check_, body_) ? Verdict{} : unexpected_answer(body_);
  }

  CURLM* multi_;
  const Check& check_;
  Done done_;
  CURL* easy_;
  curl_slist* connect_to_ = nullptr;
  std::string body_;
  int socket_error_ = 0;
};

}  // namespace

HttpProbes::HttpProbes(daemon::EventLoop& loop) : loop_(loop) {
  if (curl_global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK) return;
  multi_ = curl_multi_init();
  if (multi_ == nullptr) return;
  curl_multi_setopt(multi_, CURLMOPT_SOCKETFUNCTION, &HttpProbes::on_socket);
  curl_multi_setopt(multi_, CURLMOPT_SOCKETDATA, this);
  curl_multi_setopt(multi_, CURLMOPT_TIMERFUNCTION, &HttpProbes::on_timer);
  curl_multi_setopt(multi_, CURLMOPT_TIMERDATA, this);
}

HttpProbes::~HttpProbes() {
  if (multi_ != nullptr) curl_multi_cleanup(multi_);
  curl_global_cleanup();
}

StartedProbe HttpProbes::start(const Check& check, Probe::Done done) {
  if (multi_ != nullptr) {
    auto probe = std::make_unique<HttpProbe>(multi_, check, std::move(done));
    if (probe->begin()) return probe;
  }
  return Verdict{Outcome::kInconclusive, "libcurl could not start the request"};
}

int HttpProbes::on_socket(void* /*easy*/, int fd, int what, void* self, void* /*unused*/) {
  auto& probes = *static_cast<HttpProbes*>(self);
  if (what == CURL_POLL_REMOVE) {
    probes.watches_.erase(fd);
    return 0;
  }
  const daemon::Readiness interest{.readable = (what & CURL_POLL_IN) != 0,
                                   .writable = (what & CURL_POLL_OUT) != 0};
  if (const auto found = probes.watches_.find(fd); found != probes.watches_.end()) {
    found->second.set_interest(interest);
    return 0;
  }
  auto watch = probes.loop_.watch(fd, interest, [&probes, fd](daemon::Readiness ready) {
    probes.drive(fd, (ready.readable || ready.hang_up ? CURL_CSELECT_IN : 0) |
                         (ready.writable ? CURL_CSELECT_OUT : 0) |
                         (ready.error ? CURL_CSELECT_ERR : 0));
  });
  // An error result would abort all transfers. Without its watch, only this one times out.
  if (watch) probes.watches_.emplace(fd, *std::move(watch));
  return 0;
}

int HttpProbes::on_timer(void* /*multi*/, long milliseconds, void* self) {
  auto& probes = *static_cast<HttpProbes*>(self);
  probes.timer_.cancel();
  if (milliseconds >= 0) {
    probes.timer_ = probes.loop_.call_after(base::Milliseconds(milliseconds),
                                            [&probes] { probes.drive(CURL_SOCKET_TIMEOUT, 0); });
  }
  return 0;
}

void HttpProbes::drive(int fd, int events) {
  int count = 0;
  curl_multi_socket_action(multi_, fd, events, &count);
  while (const CURLMsg* message = curl_multi_info_read(multi_, &count)) {
    if (message->msg != CURLMSG_DONE) continue;
    void* probe = nullptr;
    curl_easy_getinfo(message->easy_handle, CURLINFO_PRIVATE, &probe);
    static_cast<HttpProbe*>(probe)->finish(message->data.result);
  }
}

}  // namespace systole::lvs
