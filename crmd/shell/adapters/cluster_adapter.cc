#include "crmd/shell/adapters/cluster_adapter.h"

#include <unistd.h>

#include <thread>
#include <utility>

#include "crmd/core/replication/silence.h"
#include "lib/process/thread_activity.h"
#include "lib/witness/held_marker.h"

namespace systole::crmd {
namespace {

std::vector<ConfiguredNode> translate(const std::vector<cluster::ConfiguredNode>& nodes) {
  std::vector<ConfiguredNode> out;
  out.reserve(nodes.size());
  for (const cluster::ConfiguredNode& node : nodes) {
    out.push_back({.number = node.number, .name = node.name, .votes = node.votes});
  }
  return out;
}

}  // namespace

std::vector<ConfiguredNode> ClusterAdapter::nodes() const {
  return translate(cluster_->nodes());
}

base::Result<void> ClusterAdapter::start() {
  cluster::Cluster::Handlers handlers;
  handlers.on_quorum = [this](const cluster::Quorum& quorum) {
    deliver_(
        event::QuorumChanged{quorum.quorate, quorum.members, quorum.expected_votes, quorum.ring});
  };
  handlers.on_nodes = [this](const std::vector<cluster::ConfiguredNode>& nodes) {
    deliver_(event::NodesConfigured{translate(nodes)});
  };
  // Corosync below a running controller stops only by force.
  handlers.may_stop = [] { return false; };
  handlers.on_lost = lost_;
  if (auto started = cluster_->start(std::move(handlers)); !started) return started;
  cluster::Group::Handlers group;
  group.on_view = [this](const cluster::View& view) { on_view(view); };
  group.on_message = [this](const cluster::Member& sender, std::string bytes) {
    show_life_if_busy();
    if (views_.is_current(sender)) deliver_(event::Delivered{sender.node, std::move(bytes)});
  };
  auto joined = cluster_->join(cluster::kControllerGroup, std::move(group));
  if (!joined) return joined.error();
  group_ = std::move(*joined);
  return {};
}

/// A controller that is behind has not yet read the message for which its peers await an answer.
void ClusterAdapter::show_life_if_busy() {
  constexpr std::chrono::seconds kInterval{5};
  const auto now = std::chrono::steady_clock::now();
  if (!group_ || now - load_read_at_ < kInterval) return;
  load_read_at_ = now;
  const base::ThreadActivity activity = process::thread_activity(gettid());
  const auto before = std::exchange(runnable_, activity.ran + activity.waited);
  // No replica depends on this message, so it may be lost.
  if (2 * (runnable_ - before) >= kInterval) (void)multicast(encode(sign_of_life())).ok();
}

void ClusterAdapter::on_view(const cluster::View& view) {
  // A held node learns within moments whether it was fenced, and then resets itself. If it reported
  // its services first, the winner would find them active twice, and restart its own.
  // After a long pause, systemd's watchdog restarts the guard first, which can take seconds.
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(10);
  while (view.members.size() > 1 && access(witness::kHeldMarker, F_OK) == 0 &&
         std::chrono::steady_clock::now() < deadline) {
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
  for (event::ViewChanged& change : views_.change(view)) deliver_(std::move(change));
}

}  // namespace systole::crmd
