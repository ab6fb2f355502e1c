#pragma once

#include <memory>

#include "crmd/dashboard/http.h"
#include "crmd/dashboard/socket_deadlines.h"
#include "lib/base/result.h"
#include "lib/process/unique_fd.h"

struct MHD_Daemon;

namespace systole::crmd::dashboard {

/// PEM text.
struct TlsIdentity {
  std::string certificate;
  std::string key;
};

/// An HTTP server with a thread for each of a bounded number of connections.
class HttpServer {
 public:
  /// Called from several threads at once.
  using Handler = std::function<Response(const Request&)>;

  explicit HttpServer(Handler handler) : handler_(std::move(handler)) {}
  /// Waits for the handlers and streams, so end the streams first.
  ~HttpServer();

  /// Call it once.
  base::Result<void> start(process::UniqueFd listener, const std::optional<TlsIdentity>& tls);

 private:
  struct Callbacks;

  Handler handler_;
  SocketDeadlines deadlines_;
  MHD_Daemon* daemon_ = nullptr;
};

}  // namespace systole::crmd::dashboard
