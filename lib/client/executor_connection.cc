#include "lib/client/executor_connection.h"

#include <utility>

#include "lib/base/duration.h"
#include "lib/ipc/client.h"

namespace systole::client {
namespace {

using base::Result;

constexpr base::Milliseconds kExecutorConnectTimeout{1000};
constexpr base::Milliseconds kSendTimeout{1000};

class LocalConnection final : public ExecutorConnection {
 public:
  explicit LocalConnection(std::unique_ptr<ipc::Client> client) : client_(std::move(client)) {}

  Result<void> attach(daemon::EventLoop& loop, Handlers handlers) override {
    return client_->attach(loop, std::move(handlers.on_message), std::move(handlers.on_end));
  }

  Result<void> send(const std::string& text) override {
    const Result<std::int32_t> sent = client_->send(text, kSendTimeout);
    return sent ? Result<void>() : Result<void>(sent.error());
  }

 private:
  std::unique_ptr<ipc::Client> client_;
};

}  // namespace

Result<std::unique_ptr<ExecutorConnection>> connect_to_executor(const std::string& endpoint) {
  Result<std::unique_ptr<ipc::Client>> client =
      ipc::Client::connect(endpoint, {.connect_timeout = kExecutorConnectTimeout});
  if (!client) return client.error();
  return std::unique_ptr<ExecutorConnection>(new LocalConnection(std::move(*client)));
}

}  // namespace systole::client
