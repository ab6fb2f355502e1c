#include "crmd/shell/remote/proxy_session.h"

#include <poll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <optional>
#include <utility>

#include "lib/base/log.h"

namespace systole::crmd {
namespace {

using base::log;
using base::LogLevel;

constexpr std::chrono::seconds kConnectTime{2};
/// Clients give up before.
constexpr std::chrono::seconds kAnswerTime{300};

}  // namespace

ProxySession::ProxySession(daemon::EventLoop& loop, std::string service, Handlers handlers)
    : loop_(loop),
      service_(std::move(service)),
      handlers_(std::move(handlers)),
      wake_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)),
      thread_([this] { run(); }) {}

ProxySession::~ProxySession() {
  alive_.reset();
  end();
  thread_.join();
}

void ProxySession::wake() {
  const std::uint64_t one = 1;
  // It only fails when it is awake already.
  if (::write(wake_.get(), &one, sizeof one) < 0) return;
}

void ProxySession::request(std::int32_t id, bool expects_response, std::string text) {
  {
    const std::lock_guard lock(mutex_);
    requests_.push_back({id, expects_response, std::move(text)});
  }
  wake();
}

void ProxySession::end() {
  {
    const std::lock_guard lock(mutex_);
    ending_ = true;
    if (client_ != nullptr) client_->abandon();
  }
  wake();
}

template <typename Call>
void ProxySession::post(Call call) {
  loop_.post([alive = watched_, call = std::move(call)] {
    if (!alive.expired()) call();
  });
}

void ProxySession::run() {
  auto client = ipc::Client::connect(service_, {.connect_timeout = kConnectTime});
  if (client) {
    {
      const std::lock_guard lock(mutex_);
      client_ = client->get();
    }
    while (wait(**client)) {
    }
    const std::lock_guard lock(mutex_);
    client_ = nullptr;
  } else {
    log(LogLevel::kWarning, "A client on a remote node cannot be connected to ", service_, ": ",
        client.error().message);
  }
  post([this] { handlers_.on_end(); });
}

/// Waits for one thing to do, and does it. False: the session is over.
bool ProxySession::wait(ipc::Client& client) {
  std::optional<Request> request;
  {
    const std::lock_guard lock(mutex_);
    if (ending_) return false;
    if (!requests_.empty()) {
      request = std::move(requests_.front());
      requests_.pop_front();
    }
  }
  if (request) return pass_on(client, *request) && pass_events(client);
  std::array<pollfd, 2> ready = {pollfd{.fd = wake_.get(), .events = POLLIN, .revents = 0},
                                 pollfd{.fd = client.fd(), .events = POLLIN, .revents = 0}};
  if (::poll(ready.data(), ready.size(), -1) < 0) return true;
  std::uint64_t count = 0;
  if (ready[0].revents != 0 && ::read(wake_.get(), &count, sizeof count) < 0) return true;
  return pass_events(client) && (ready[1].revents & (POLLHUP | POLLERR)) == 0;
}

bool ProxySession::pass_on(ipc::Client& client, const Request& request) {
  if (!request.expects_response) return client.send(request.text).ok();
  auto response = client.request(request.text, kAnswerTime);
  if (!response) return false;
  post([this, id = request.id, text = std::move(*response)] { handlers_.on_response(id, text); });
  return true;
}

bool ProxySession::pass_events(ipc::Client& client) {
  for (;;) {
    auto event = client.next_event(std::chrono::milliseconds(0));
    if (!event) return false;
    if (!event->has_value()) return true;
    post([this, text = std::move(**event)] { handlers_.on_event(text); });
  }
}

}  // namespace systole::crmd
