#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "crmd/shell/remote/request_log.h"
#include "lib/base/result.h"
#include "lib/client/executor_connection.h"
#include "lib/daemon/event_loop.h"
#include "lib/remote/client.h"
#include "lib/xml/document.h"

namespace systole::crmd {

/// The connection to a remote node's daemon, which hides a crash of Systole's daemon from its user:
/// it connects again, each request takes effect once, and each result is delivered once. If the
/// daemon does not return with its state in time, or is Pacemaker's, the connection ends as any
/// other does. Decision 0038 has the reasons.
class ResumableConnection final : public client::ExecutorConnection {
 public:
  using Dialled = std::function<void(base::Result<std::unique_ptr<remote::Client>>)>;

  struct Options {
    std::string node{};
    /// Connects to the daemon again, and calls its argument from the loop.
    std::function<void(Dialled)> dial{};
    /// The daemon's own clients are gone, whether or not the session is resumed.
    std::function<void()> on_interrupted{};
    /// How long the daemon has to come back. The recovery of a node that is dead waits this long.
    std::chrono::milliseconds resume_timeout{5000};
    /// A connection that ends after this much silence was not ended by a crash.
    std::chrono::milliseconds silence_max{8000};
  };

  ResumableConnection(std::unique_ptr<remote::Client> client, Options options);

  base::Result<void> attach(daemon::EventLoop& loop, Handlers handlers) override;
  base::Result<void> send(const std::string& text) override;

 private:
  enum class Phase {
    kRegistering,    ///< for the first time
    kPlain,          ///< the daemon grants no session; messages pass unread
    kConnected,      ///< with a session
    kDialling,       ///< after an interruption
    kReregistering,  ///< the daemon is asked for the session
    kListing,        ///< the daemon sends the results that it holds, and then its operations
    kEnded,
  };

  base::Result<void> attach_client();
  void on_message(const std::string& text);
  void on_registered(const xml::Document& reply);
  void on_resuming(xml::Document message);
  void finish_resuming(xml::Element listing);
  /// These two return false if the handler has destroyed this object.
  bool pass_on(const xml::Document& message);
  bool deliver(const std::string& text);
  void on_end();
  void dial();
  void on_dialled(base::Result<std::unique_ptr<remote::Client>> client);
  void give_up(std::string_view reason);
  base::Result<void> post(std::string_view text);

  std::unique_ptr<remote::Client> client_;
  Options options_;
  daemon::EventLoop* loop_ = nullptr;
  Handlers handlers_;
  Phase phase_ = Phase::kRegistering;
  std::string session_;
  /// The daemon has answered a request of the session, so its journal knows the session.
  bool resumable_ = false;
  xml::Document registration_;
  RequestLog unanswered_;
  std::uint64_t last_result_ = 0;    ///< results come in the order of their numbers
  std::vector<xml::Document> held_;  ///< results that came in kListing
  daemon::Timer deadline_;
  daemon::Timer retry_;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace systole::crmd
