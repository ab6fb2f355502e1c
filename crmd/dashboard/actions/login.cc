#include "crmd/dashboard/actions/login.h"

#include <utility>

#include "lib/base/strings.h"

namespace systole::crmd::dashboard {
namespace {

constexpr std::chrono::seconds kAnswerLimit{40};

}  // namespace

base::Result<std::shared_ptr<Login>> Login::open(const BrokerLink& broker, const std::string& user,
                                                 const std::string& password,
                                                 std::chrono::seconds duration) {
  auto channel = broker.connect();
  if (!channel) return {base::Errc::kNotConnected, channel.error().message};
  const auto sent =
      channel->send({kProtocol, user, password, base::cat(duration.count())}, kAnswerLimit);
  const auto answer = sent ? channel->receive(kAnswerLimit) : sent.error();
  if (answer && answer->front() == kAccepted) {
    return std::make_shared<Login>(*std::move(channel), user, Clock::now() + duration);
  }
  if (!answer || answer->front() != kRefused) {
    return {base::Errc::kNotConnected,
            "the broker could not check the password; see journalctl -u systole-actions"};
  }
  return {base::Errc::kPermission,
          "the name or the password is wrong, or the user is not in the group haclient"};
}

base::Result<void> Login::begin(const Action& action) {
  const std::lock_guard lock(mutex_);
  // Nobody has read the end of an action whose browser went away.
  while (!is_followed_ && is_running_ && next({}).progress) {
  }
  if (is_followed_ || is_running_)
    return {base::Errc::kBusy, base::cat("your '", last_verb_, "' is still running")};
  Message request = {kRun, action.plan, action.force ? "1" : "0", action.verb};
  request.insert(request.end(), action.arguments.begin(), action.arguments.end());
  if (auto sent = channel_.send(request, kAnswerLimit); !sent) return sent;
  is_followed_ = is_running_ = true;
  last_verb_ = action.verb;
  return {};
}

Step Login::next(std::chrono::milliseconds limit) {
  for (;;) {
    const auto message = channel_.receive(limit);
    if (!message && message.error().code == base::Errc::kTimeout) return {};
    if (message && message->front() == kProgress) return {.progress = message->back()};
    if (message && message->front() == kOutput) {
      output_ += message->back();
      continue;
    }
    is_running_ = false;
    return {.has_ended = true,
            .output = std::exchange(output_, {}),
            .error = message ? std::string(base::trim(message->back()))
                             : "the login has ended; look at the cluster to see what was done"};
  }
}

void Login::leave() {
  const std::lock_guard lock(mutex_);
  is_followed_ = false;
}

}  // namespace systole::crmd::dashboard
