#include "crmd/shell/endpoints/sync_points.h"

#include <chrono>
#include <utility>
#include <vector>

namespace systole::crmd {
namespace {

/// Questions and answers are lost when the members change.
constexpr std::chrono::seconds kAskAgainAfter{1};

std::set<std::string> other_controllers(const EndpointContext& context) {
  std::set<std::string> names;
  for (const NodeView& node : context.controller.nodes()) {
    if (node.controller && node.number != context.self) names.insert(node.name);
  }
  return names;
}

}  // namespace

void SyncPoints::await(ipc::ConnectionId client, SyncPoint point, std::function<void()> reached) {
  const CallToken token = context_.new_token();
  Wait& wait = waits_[token];
  wait.client = client;
  wait.point = point;
  wait.reached = std::move(reached);
  ask(token);
}

void SyncPoints::forget(ipc::ConnectionId client) {
  std::erase_if(waits_, [client](const auto& entry) { return entry.second.client == client; });
}

// The controller may answer before deliver() returns, and the wait is gone then.
void SyncPoints::ask(CallToken token) {
  const auto found = waits_.find(token);
  if (found == waits_.end()) return;
  Wait& wait = found->second;
  wait.retry = context_.loop.call_after(kAskAgainAfter, [this, token] { ask(token); });
  if (!context_.controller.synchronized()) return;
  if (!wait.is_applied_here) {
    context_.deliver(event::AttributeQueryCall{token, {}});
    return;
  }
  const std::set<std::string> present = other_controllers(context_);
  std::erase_if(wait.unconfirmed, [&](const std::string& node) { return !present.contains(node); });
  const std::vector<std::string> nodes(wait.unconfirmed.begin(), wait.unconfirmed.end());
  for (const std::string& node : nodes) context_.deliver(event::PingCall{token, node});
  finish_if_confirmed(token);
}

void SyncPoints::on_reply(const effect::ReplyAttributes& reply) {
  const auto found = waits_.find(reply.token);
  // While the members agree on a replica, queries are answered although changes still wait.
  if (found == waits_.end() || !context_.controller.synchronized()) return;
  Wait& wait = found->second;
  if (std::exchange(wait.is_applied_here, true)) return;
  if (wait.point == SyncPoint::kCluster) wait.unconfirmed = other_controllers(context_);
  ask(reply.token);
}

void SyncPoints::on_reply(const effect::ReplyPing& reply) {
  const auto found = waits_.find(reply.token);
  if (found == waits_.end()) return;
  found->second.unconfirmed.erase(reply.answer.node);
  finish_if_confirmed(reply.token);
}

void SyncPoints::finish_if_confirmed(CallToken token) {
  const auto found = waits_.find(token);
  if (found == waits_.end() || !found->second.unconfirmed.empty()) return;
  const std::function<void()> reached = std::move(found->second.reached);
  waits_.erase(found);
  reached();
}

}  // namespace systole::crmd
