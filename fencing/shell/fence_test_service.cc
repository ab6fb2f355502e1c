#include "fencing/shell/fence_test_service.h"

#include <utility>

#include "fencing/shell/fence_test_codec.h"
#include "lib/base/log.h"

namespace systole::fencing {
namespace {

constexpr std::string_view kFenceTestGroup = "systole-fence-test";

}  // namespace

base::Result<void> FenceTestService::join(cluster::Cluster& cluster) {
  auto group =
      cluster.join(kFenceTestGroup,
                   {.on_view = [this](const cluster::View& view) { on_view(view); },
                    .on_message = [this](const cluster::Member& sender,
                                         const std::string& bytes) { on_message(sender, bytes); }});
  if (!group) return group.error();
  group_ = std::move(*group);
  return {};
}

base::Result<void> FenceTestService::request(fence_test::Ask ask) {
  if (!group_) return {Errc::kNotConnected, "this fencer is not in the group for fence tests"};
  const auto effects = tester_.request(handlers_.world(), std::move(ask));
  if (!effects) return effects.error();
  apply(*effects);
  return {};
}

void FenceTestService::on_reply(const ExecReply& reply) {
  // The fencer may answer from inside execute(). Reports must be sent in the order of their steps.
  replies_[reply.token] = loop_.call_after(milliseconds(0), [this, reply] {
    const fence_test::Effects effects = tester_.on_reply(handlers_.world(), reply);
    apply(effects);
    replies_.erase(Token(reply.token));
  });
}

void FenceTestService::on_view(const cluster::View& view) {
  std::set<NodeNumber> members;
  std::set<NodeNumber> left;
  for (const cluster::Member& member : view.members) members.insert(member.node);
  for (const cluster::Departure& departure : view.left) left.insert(departure.member.node);
  apply(tester_.on_view(handlers_.world(), std::move(members), left));
}

void FenceTestService::on_message(const cluster::Member& sender, const std::string& bytes) {
  const auto message = fence_test::decode_message(bytes);
  if (message) return apply(tester_.on_message(handlers_.world(), sender.node, *message));
  base::log(base::LogLevel::kWarning, "Cannot read a fence test message of node ",
            sender.node.value(), ": ", message.error().message, ", ignoring");
}

void FenceTestService::apply(const fence_test::Effects& effects) {
  for (const fence_test::Effect& effect : effects) {
    if (const auto* send = std::get_if<fence_test::Send>(&effect)) {
      if (!group_) continue;
      const auto sent = group_->multicast(fence_test::encode_message(send->message));
      if (sent) continue;
      base::log(base::LogLevel::kWarning,
                "Cannot send a fence test message: ", sent.error().message, ", ignoring");
    } else if (const auto* execute = std::get_if<fence_test::Execute>(&effect)) {
      handlers_.execute(execute->request);
    } else if (const auto* wait = std::get_if<fence_test::Wait>(&effect)) {
      timers_[wait->id] = loop_.call_after(
          wait->time, [this, id = wait->id] { apply(tester_.on_timeout(handlers_.world(), id)); });
      handlers_.waiting(*wait);
    } else if (const auto* finished = std::get_if<fence_test::Finished>(&effect)) {
      timers_.erase(finished->test.id);
      handlers_.finished(*finished);
    } else {
      handlers_.announce(std::get<fence_test::Announce>(effect));
    }
  }
}

}  // namespace systole::fencing
